//! Merges the options that a kit gives for a test: its own, those behind each `--then`, and `QUORATE_OPTIONS`.

use std::ffi::OsString;

use crate::shared::runtime::error::{Failure, Kind};

const VARIABLE: &str = "QUORATE_OPTIONS";

/// Returns the command line without the options that a later layer replaces. Any other than a kit's stays as it is.
pub(crate) fn merged(typed: &[OsString]) -> Result<Vec<OsString>, Failure> {
    let (own, adapter) = typed.split_at(typed.iter().take_while(|word| *word != "--").count());
    let is_replay = typed.get(1).is_some_and(|verb| verb == "replay");
    let runs_code =
        is_replay || typed.get(1).is_some_and(|verb| verb == "check" || verb == "simulate");
    if !runs_code || options(own).all(|option| subject(option) != "--kit") {
        return Ok(typed.to_vec());
    }
    let text = std::env::var(VARIABLE).unwrap_or_default();
    let words = shlex::split(&text).ok_or_else(|| {
        Failure::new(Kind::Usage, format!("{VARIABLE} ends within quotes: {text}"))
    })?;
    let words: Vec<OsString> = words.into_iter().map(Into::into).collect();
    let mut kept: Vec<&[OsString]> = Vec::new();
    for layer in own.split(|word| word == "--then").chain([&words[..]]) {
        kept.retain(|earlier| options(layer).all(|later| subject(later) != subject(earlier)));
        kept.extend(options(layer));
    }
    // A test has one set of options for its runs and for their replay.
    kept.retain(|option| {
        let subject = subject(option);
        let applies = ["--kit", "--skip", "--answer-time"].map(|name| subject.starts_with(name));
        !is_replay || !subject.starts_with("--") || applies.contains(&true)
    });
    Ok([&kept.concat(), adapter].concat())
}

/// Iterates over the options, each with its values.
fn options(words: &[OsString]) -> impl Iterator<Item = &[OsString]> {
    words.chunk_by(|_, next| !next.as_encoded_bytes().starts_with(b"--"))
}

/// Returns a text that is equal for options which replace each other.
fn subject(option: &[OsString]) -> String {
    let text = Vec::from_iter(option.iter().map(|word| word.to_string_lossy())).join("=");
    let mut parts = text.split('=');
    match parts.next().unwrap_or_default() {
        "--runs" | "--run" | "--time-limit" => "--runs".to_owned(),
        name @ ("--set" | "--skip") => format!("{name} {}", parts.next().unwrap_or_default()),
        name => name.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    fn merged(line: &str) -> String {
        let words: Vec<_> = line.split(' ').map(Into::into).collect();
        let Ok(merged) = super::merged(&words) else { panic!("a quote is open") };
        Vec::from_iter(merged.iter().map(|word| word.to_string_lossy())).join(" ")
    }

    #[test]
    fn a_later_layer_replaces_what_is_about_the_same_thing() {
        let line = "q simulate --kit d --runs=300 --set=a=1 --set b=1 --skip x \
                    --then --set a=2 --skip y --time-limit 1s --run 3 -- test --then --run";
        let expected = "q simulate --kit d --set b=1 --skip x --set a=2 --skip y --time-limit 1s --run 3 \
                        -- test --then --run";
        assert_eq!(merged(line), expected);
    }

    #[test]
    fn a_replay_keeps_only_what_applies_to_it() {
        let line =
            "q replay file --kit=d --runs=3 --skip x --then --seed 1 --answer-time 1s -- test";
        assert_eq!(merged(line), "q replay file --kit=d --skip x --answer-time 1s -- test");
    }

    #[test]
    fn a_command_without_a_kit_stays() {
        let line = "q simulate --runs 1 --then --runs 2 -- test --kit d";
        assert_eq!(merged(line), line);
    }
}
