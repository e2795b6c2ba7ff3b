//! Fuzzes the search for passwords in the command line of `run.json`, and their masking.

#![no_main]

use formats::passwords::Passwords;

libfuzzer_sys::fuzz_target!(|text: &str| {
    let words: Vec<String> = text.split('\0').map(str::to_owned).collect();
    let mut passwords = Passwords::default();
    passwords.add_from_arguments(&words);
    passwords.add(&words[0]);
    let masked = passwords.masked(text);
    assert!(
        words[0].is_empty() || words[0].contains('*') || !masked.contains(&words[0]),
        "{masked:?}"
    );
});
