//! The names that rotation gives to the older files of a log.

use std::cmp::Reverse;

/// Returns the name of a log without what rotation and compression have added: `a.log` for `a.log.2.gz`.
pub(crate) fn family(name: &str) -> &str {
    let name = name.trim_end_matches(".gz").trim_end_matches(".old");
    let stem = name.trim_end_matches(|c: char| c.is_ascii_digit() || c == '.' || c == '-');
    let is_log =
        ["log", ".out", ".txt", "json", "jsonl", "messages"].iter().any(|end| stem.ends_with(end));
    if is_log && name[stem.len()..].starts_with(['.', '-']) { stem } else { name }
}

/// Returns a key that puts the files of a log in the order in which they were written.
pub(crate) fn age(name: &str) -> impl Ord + use<> {
    let suffix = name[family(name).len()..].trim_end_matches(".gz");
    // A higher number is older, but a later date is newer.
    let number = suffix.get(1..).and_then(|digits| digits.parse::<u16>().ok());
    let family = family(name).replace("previous", "\0");
    let parts =
        family.as_bytes().chunk_by(|one, next| one.is_ascii_digit() && next.is_ascii_digit());
    let natural: Vec<_> = parts.map(|part| (part.len(), part.to_vec())).collect();
    (natural, suffix.is_empty(), Reverse(number), suffix.to_owned())
}

/// Returns whether two names differ only in a number, by 1, or as `previous` and `current` do.
pub(crate) fn is_next(older: &str, newer: &str) -> bool {
    let [older, newer] = [older, newer].map(|name| name.trim_end_matches(".gz"));
    let numbers = |name: &str| {
        Vec::<u64>::from_iter(name.split(|c: char| !c.is_ascii_digit()).flat_map(str::parse))
    };
    let distance = numbers(older)
        .into_iter()
        .zip(numbers(newer))
        .fold(0_u64, |sum, (one, other)| sum.saturating_add(one.abs_diff(other)));
    let letters = |name: &str| name.replace(|c: char| c.is_ascii_digit(), "");
    matches!(older.strip_prefix(newer), Some(".0" | ".1" | ".old"))
        || older.replace("previous", "current") == newer
        || letters(older) == letters(newer) && distance == 1
}

#[cfg(test)]
mod tests {
    #[test]
    fn older_files_come_first() {
        for names in [
            &["a.log.10.gz", "a.log.2.gz", "a.log.1", "a.log", "b.log.1"][..],
            &["a.log-20260301", "a.log-20260302.gz", "a.log"],
            &["a/previous.jsonl", "a/current.jsonl"],
            &["pod/9.log", "pod/10.log"],
        ] {
            assert!(names.is_sorted_by_key(|name| super::age(name)), "{names:?}");
        }
    }
}
