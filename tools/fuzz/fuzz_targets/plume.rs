//! Fuzzes the reader of Plume's text format, which the first line selects. The checks are in the library of this crate.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| quorate_fuzz::history(
    &[b"\0w(0,0,0,0)\n", bytes].concat(),
    None
));
