//! Deterministic recordings. The program starts itself again under the supervisor, where it records as usual.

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
mod test_suite;

pub use self::drawing::{Lesson, Parameter, SearchSpace};
pub use self::inside::{LogSizes, serve_if_asked};
pub use self::outside::{REPLAY, SeededRun};
pub use self::recipe::Recipe;
pub use self::replay::{Difference, Replayed};
pub use self::sdk_output::{SDK_OUTPUT, SdkLine};
pub use self::test_suite::TestSuite;
pub use supervisor::Liberty;
