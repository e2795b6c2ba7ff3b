//! Explores the states of a model, and checks its invariants.
//!
//! [`model.quorate()`](crate::Quorate::quorate) returns a [`CheckerBuilder`]. [`search`] takes the same settings as
//! [`Options`]. A search that reaches a limit is inconclusive, and never "holds":
//!
//! ```
//! use quorate::Quorate;
//! use quorate::model_checking::{Cut, Verdict};
//! use quorate::stateright::{Model, Property};
//!
//! struct Clock;
//!
//! impl Model for Clock {
//!     type State = u8;
//!     type Action = ();
//!     fn init_states(&self) -> Vec<u8> { vec![0] }
//!     fn actions(&self, _: &u8, actions: &mut Vec<()>) { actions.push(()) }
//!     fn next_state(&self, hour: &u8, _: ()) -> Option<u8> { Some((hour + 1) % 24) }
//!     fn properties(&self) -> Vec<Property<Clock>> {
//!         vec![Property::always("an hour of the day", |_, hour| *hour < 24)]
//!     }
//! }
//!
//! let whole = Clock.quorate().report()?;
//! assert_eq!((whole.verdict, whole.distinct), (Verdict::Holds, 24));
//! let part = Clock.quorate().max_depth(12).report()?;
//! assert_eq!((part.verdict, part.cut), (Verdict::Inconclusive, Some(Cut::Depth)));
//! # Ok::<(), Box<dyn std::error::Error>>(())
//! ```

#[doc(inline)]
pub use checker::library::{CheckerBuilder, Checking, Plain};
#[doc(inline)]
pub use checker::search::{
    ActorReport, Cut, Declared, Engine, Limits, Options, Path, Progress, PropertyReport,
    PropertyVerdict, Report, SearchError, SharedActor, Verdict, Watch, search, search_actors,
    search_system,
};
