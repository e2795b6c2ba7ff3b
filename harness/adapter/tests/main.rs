//! The tests of this crate. They are one program, because linking takes longer than most of the tests.

mod all_parts;
mod answers;
mod calls;
mod clocks;
mod faults;
mod fitting;
mod invariants;
mod judges;
mod mistakes;
mod oracle;
mod progress;
mod random_runs;
mod second_look;
mod syncs;
mod ties;
mod toy;
