//! Fuzzes the reader of Plume's text format. The checks are in the library of this crate.

#![no_main]

libfuzzer_sys::fuzz_target!(|bytes: &[u8]| quorate_fuzz::history(
    bytes,
    Some(history::Format::Plume)
));
