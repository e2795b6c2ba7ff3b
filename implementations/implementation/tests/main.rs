//! The tests of this crate. They are one program, because linking takes longer than most of the tests.

mod answers;
mod faults;
mod fitting;
mod invariants;
mod mistakes;
mod oracle;
mod progress;
mod random_runs;
mod second_look;
mod toy;
