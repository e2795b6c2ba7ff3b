//! Types, models and judges for the comparisons of `quorate bench`. [`suite_types`] has the types with which any
//! program describes its comparisons. With the feature `figures`, the crate also has the models and judges that
//! the program `quorate` compares, except Raft. The list of comparisons is in the crate `figures`, so a change
//! to Raft does not compile this crate again.
//!
//! Nothing here depends on a protocol of Quorate.

pub mod suite_types;

#[cfg(feature = "figures")]
mod judges;
#[cfg(feature = "figures")]
pub mod models;

/// Whether this build has optimised the engines and judges that Quorate is compared with.
#[doc(hidden)]
pub const IS_OPTIMISED: bool = cfg!(optimised);

// The name under which programs import the types. `quorate` exports it as well.
#[doc(hidden)]
pub use suite_types as suite;

#[cfg(feature = "figures")]
pub use judges::{JUDGES, LEFT_OUT};

// Released programs may import these crates from here.
#[cfg(feature = "figures")]
#[doc(hidden)]
pub use {checker, stateright};
