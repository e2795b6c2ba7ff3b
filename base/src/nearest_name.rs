//! Finds the known name that a user has probably misspelled, or has typed only in part.

/// Largest number of wrong characters that count as a slip, which is more likely than a part of another name.
const SLIP: usize = 2;

/// Returns the known name that is most similar to `name`, for a hint such as "did you mean …?". `None` if all
/// of them differ from `name` in more than a third of the characters, and none contains it as a word.
pub fn nearest<'a>(name: &str, names: impl IntoIterator<Item = &'a str>) -> Option<&'a str> {
    let names: Vec<&str> = names.into_iter().collect();
    let third = |known: &str| (known.len().max(name.len()) + 1) / 3;
    closest(name, &names, |known| third(known).min(SLIP))
        .or_else(|| names.iter().copied().find(|known| has_word(known, name)))
        .or_else(|| closest(name, &names, third))
}

/// Returns the name with the smallest edit distance to `name`. `most` gives the largest distance for each known name.
pub fn closest<'a>(name: &str, names: &[&'a str], most: impl Fn(&str) -> usize) -> Option<&'a str> {
    let distances = names.iter().map(|known| (strsim::damerau_levenshtein(name, known), *known));
    distances.filter(|(distance, known)| *distance <= most(known)).min().map(|(_, known)| known)
}

/// Whether a word of the name `known` begins with `part`. Parts of one or two letters fit too many names to count.
pub fn has_word(known: &str, part: &str) -> bool {
    let begins_word = |at: usize| at == 0 || known[..at].ends_with(['-', ' ']);
    part.len() > 2 && known.match_indices(part).any(|(at, _)| begins_word(at))
}
