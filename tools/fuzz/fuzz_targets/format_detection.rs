//! Fuzzes the reader of recordings, which has to detect the format. The checks are in the library of this
//! crate.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| quorate_fuzz::history(bytes, None));
