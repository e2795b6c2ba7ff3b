//! Deterministic recordings. The program starts itself again under the supervisor, where it records as usual.

mod drawing;
mod drawing_faults;
mod inside;
mod liberties;
mod outside;
mod recipe;
mod replay;
mod shrinking;
pub use self::drawing::{Parameter, SearchSpace};
pub use self::inside::{LogSizes, serve_if_asked};
pub use self::outside::{REPLAY, SeededRun};
pub use self::recipe::Recipe;
pub use self::replay::{Difference, Replayed};
pub use supervisor::Liberty;
