//! Model-checks real code, with no model to write.
//!
//! A search calls a handler only once for each pair of local state and input, so the handler can be a question to an
//! *adapter*, behind which the real servers run. `adapter/` has the lines of this conversation, `servers/` makes a pure
//! function of it, and `model/` a protocol like those that are built in. `instance.rs` adds the tests without which no
//! verdict is given.

mod adapter;
mod check;
mod connect;
mod error;
mod exported_test;
mod fitting;
mod instance;
mod json;
mod model;
mod replay;
mod servers;
mod steps;

pub use adapter::in_process::{Event, Outbox, Server};
pub use check::{Check, Outcome};
pub use connect::{Facts, Implementation, Settings};
pub use error::Error;
pub use exported_test::EXPORTED;
pub use model::description::NAME;
pub use model::invariants::Unchecked;
pub use replay::Rerun;
pub use servers::LargestField;

/// Adapters to begin with, by the names of their languages.
pub const SKELETONS: [(&str, &str); 3] = [
    ("python", include_str!("../skeletons/adapter.py")),
    ("go", include_str!("../skeletons/adapter.go")),
    ("rust", include_str!("../skeletons/adapter.rs")),
];
