//! Fuzzes the readers of `check -- COMMAND`. The checks are in the library of this crate.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| quorate_fuzz::real_code_answers(bytes));
