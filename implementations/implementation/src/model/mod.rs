//! The servers of an adapter as a protocol, like those that are built in: actors, bounds, invariants and texts.

/// Lists a generic function for each index below [`invariants::MOST`]. A condition is a plain function, so each property
/// needs its own.
macro_rules! for_each_index {
    ($function:ident) => {
        for_each_index!($function: 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16 17 18 19 20 21 22 23 24 25 26 27 28 29 30 31)
    };
    ($function:ident: $($index:literal)*) => { [$($function::<$index>),*] };
}

pub(crate) mod actor;
pub(crate) mod bounds;
mod clocks;
pub(crate) mod description;
pub(crate) mod events;
mod explanations;
mod ghost;
mod goals;
pub(crate) mod invariants;
mod progress;
pub(crate) mod protocol;
mod recording;
pub(crate) mod server_state;
mod tickets;
pub(crate) mod timers;
pub(crate) mod transition;
