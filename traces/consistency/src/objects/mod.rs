//! The objects that recordings are judged by, each in a file of its own or together with a similar one. An
//! object defines what its operations do when they run one after the other, and how they are recorded. Objects
//! do not depend on engines or on file formats.

mod counter;
mod key_value;
mod lock;
mod log;
mod priority_queue;
mod queue_and_stack;
mod register;
mod set;
mod split_appended_texts;

pub use counter::Counter;
pub use key_value::{KeyValue, Stored};
pub use lock::Lock;
pub use log::Log;
pub use priority_queue::PriorityQueue;
pub use queue_and_stack::{Queue, Sequence, Stack};
pub use register::{Call as RegisterCall, CasRegister, Register};
pub use set::Set;
