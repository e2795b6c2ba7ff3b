//! The example programs of this folder as a library, for `quorate bench`.

#![allow(
    dead_code,
    missing_docs,
    reason = "the modules are programs, whose `main` is not called here"
)]

pub mod paxos;
pub mod two_phase_commit;

// The programs import from the crate `quorate`, so this crate takes that name and offers the same modules.
extern crate self as quorate;
use checker::stateright;

mod model_checking {
    pub(crate) use checker::search::*;
}
