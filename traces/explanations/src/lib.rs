//! Explains why a history is not linearizable, after the crate `consistency` has reached that verdict.
//!
//! [`explain`] shrinks the operations that contradict each other, the *core*, within a time limit. If the core stays too
//! large to be read, it returns a [`ShortReason`]; [`summary`] makes one for a small core. The searches themselves run in
//! `consistency`. This crate runs once for a report, so a first build need not optimise it. It knows no object and no
//! file, and never changes a verdict.
//!
//! # In reading order
//!
//! 1. `core_search.rs` divides the time among the searches for a core and for the first violation.
//! 2. `short_reason.rs` makes the sentence, and the rows of operations that it names.
//! 3. `anomalies.rs` names the violation: a stale read, a lost write or a duplicate.
//! 4. `differences.rs` says which part of a list or of a long value matters.
//! 5. `workloads.rs` has the sentences for the checks that count, which need no core.
//!
//! # Invariants
//!
//! The tests are in `traces/consistency/tests`, because they share its histories.
//!
//! - The history has an order up to the line that a reason names, and none with it: `first_violations.rs`.
//! - A limit or an interrupt leaves the violation as it is: `limits.rs`.

mod anomalies;
mod core_search;
mod differences;
mod short_reason;
mod workloads;

pub use anomalies::{Anomaly, any_lost_write};
pub use core_search::{explain, summary};
pub use short_reason::{Describe, Row, ShortReason};
pub use workloads::WorkloadWords;
