//! The tests of the command line, of the documents and of the source tree. They are one program, because
//! linking takes longer than most of the tests. `cargo test --test quorate examples` runs only the tests
//! of one file.

mod architecture;
mod command_line;
mod common;
mod compatibility;
mod fault_injection;
mod implementations;
mod manual;
mod protocols;
mod validation;
