//! Deterministic recordings. The program starts itself again under the supervisor, where it records as usual.

mod changes;
mod drawing;
mod drawing_faults;
mod drawing_tests;
mod inside;
mod liberties;
mod masking;
mod outside;
mod recipe;
mod replay;
mod sdk_output;
mod shrinking;
mod stopping;
mod test_suite;
mod timeline;

pub use self::changes::Changes;
pub use self::drawing::{Lesson, Parameter, SearchSpace};
pub use self::inside::serve_if_asked;
pub use self::outside::{REPLAY, SeededRun};
pub use self::recipe::Recipe;
pub use self::replay::{Difference, Replayed};
pub use self::sdk_output::{SDK_OUTPUT, SdkLine};
pub use self::stopping::{StoppedCluster, StoppedProcess};
pub use self::test_suite::TestSuite;
pub use self::timeline::{Syncs, Timeline, Traffic};
pub use supervisor::{Halt, Liberty};
