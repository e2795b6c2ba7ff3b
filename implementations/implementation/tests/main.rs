//! The tests of this crate. They are one program, because linking takes longer than most of the tests.

mod answers;
mod faults;
mod invariants;
mod oracle;
mod random_runs;
mod second_look;
mod toy;
