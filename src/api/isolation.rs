//! Checks which isolation levels a history of transactions keeps.
//!
//! In this write skew, each transaction misses the write of the other:
//!
//! ```
//! use std::sync::atomic::AtomicBool;
//!
//! use quorate::history::{ReadOptions, Source, read};
//! use quorate::isolation::{IsolationOptions, IsolationVerdict, Level, check};
//!
//! let edn = "{:process 0, :type :invoke, :f :txn, :value [[:r :x nil] [:w :y 1]]}
//!            {:process 1, :type :invoke, :f :txn, :value [[:r :y nil] [:w :x 1]]}
//!            {:process 0, :type :ok, :f :txn, :value [[:r :x nil] [:w :y 1]]}
//!            {:process 1, :type :ok, :f :txn, :value [[:r :y nil] [:w :x 1]]}";
//! let history = read([Source::bytes("history.edn", edn)], &ReadOptions::default())?;
//! let report = check(&history, &IsolationOptions::default(), &AtomicBool::new(false));
//! let verdict = |name| Level::named(name).map(|level| report.verdict(level));
//! assert_eq!(verdict("snapshot-isolation"), Some(IsolationVerdict::Kept));
//! assert_eq!(verdict("serializable"), Some(IsolationVerdict::Broken));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#[doc(inline)]
pub use consistency::isolation::{
    Anomaly, Assumption, Dependency, DependencyKind, Finding, Isolation, IsolationReport, Level,
    Options as IsolationOptions, Timing, Undecided, Verdict as IsolationVerdict, judge as check,
};
