//! Splits each text into its words: the text that was written first, and the texts that were appended to it.

use std::collections::BTreeSet;

use rustc_hash::{FxHashMap, FxHashSet};

/// The beginning of a text up to some position, and the ways to compose it. The beginning can be composed of a
/// text that was written, followed by texts that were appended.
#[derive(Clone, Copy, Default)]
struct Beginning {
    /// Number of ways to compose this beginning: 0, 1, or 2 for two or more.
    ways: u8,
    /// Position at which the last word of this beginning starts, and the number of this word.
    last: (usize, u32),
}

/// Splits each text into words. Returns the numbers of the words by the number of the text. The first word of a
/// text was written as a whole, and the other words were appended. A text that cannot have been composed in
/// this way counts as a single word, which no operation appends. Texts that can be composed in several ways are
/// left out.
///
/// `texts` has all texts by their numbers. `written` has the numbers of the texts that were written as a whole,
/// and `added` has the numbers of those that were appended.
pub(super) fn words(
    texts: &FxHashMap<u32, String>,
    written: &FxHashSet<u32>,
    added: &FxHashSet<u32>,
) -> FxHashMap<u32, Box<[u32]>> {
    let by_text = |numbers: &FxHashSet<u32>| -> FxHashMap<&[u8], u32> {
        numbers.iter().map(|number| (texts[number].as_bytes(), *number)).collect()
    };
    let (written, added) = (by_text(written), by_text(added));
    let lengths = |texts: &FxHashMap<&[u8], u32>| -> BTreeSet<usize> {
        texts.keys().map(|text| text.len()).collect()
    };
    let (written_lengths, added_lengths) = (lengths(&written), lengths(&added));
    let mut sorted: Vec<(&[u8], u32)> =
        texts.iter().map(|(number, text)| (text.as_bytes(), *number)).collect();
    sorted.sort_unstable();
    let is_empty_possible = written.contains_key(&b""[..]);
    let mut beginnings =
        vec![Beginning { ways: u8::from(is_empty_possible), ..Beginning::default() }];
    let mut before: &[u8] = &[];
    let mut words = FxHashMap::default();
    for (text, number) in sorted {
        // Keeps the results for the beginning that this text shares with the previous one. The texts are
        // sorted, so this beginning is usually long.
        let shared = text.iter().zip(before).take_while(|(one, other)| one == other).count();
        beginnings.truncate(shared + 1);
        for end in shared + 1..=text.len() {
            let mut found = Beginning::default();
            let is_long_enough = written_lengths.contains(&end);
            let whole = is_long_enough.then(|| written.get(&text[..end])).flatten();
            if let Some(&word) = whole {
                found = Beginning { ways: 1, last: (0, word) };
            }
            for length in added_lengths.range(..=end) {
                let start = end - length;
                let ways = beginnings[start].ways;
                // If the same text was written as a whole and also appended to an empty text, this counts as
                // one way to compose the text, and not as two.
                if ways > 0
                    && !(start == 0 && whole.is_some())
                    && let Some(&word) = added.get(&text[start..end])
                {
                    found = Beginning { ways: 2.min(found.ways + ways), last: (start, word) };
                }
            }
            beginnings.push(found);
        }
        before = text;
        if let Some(own) = words_of(&beginnings, text.len(), number) {
            words.insert(number, own);
        }
    }
    words
}

/// Returns the numbers of the words of a text, or the number of the text itself if it cannot have been
/// composed of words. Returns `None` if there are several ways to compose the text.
fn words_of(beginnings: &[Beginning], length: usize, number: u32) -> Option<Box<[u32]>> {
    let mut words = Vec::new();
    let mut end = length;
    while end > 0 {
        let Beginning { ways, last: (start, word) } = beginnings[end];
        match ways {
            0 => return Some(Box::new([number])),
            1 => words.push(word),
            _ => return None,
        }
        end = start;
    }
    words.reverse();
    Some(words.into_boxed_slice())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn of(texts: &[&str], written: &[u32], added: &[u32]) -> Vec<Option<Vec<u32>>> {
        let all = texts.iter().zip(0..).map(|(text, number)| (number, (*text).to_owned()));
        let set = |numbers: &[u32]| numbers.iter().copied().collect();
        let words = words(&all.collect(), &set(written), &set(added));
        (0..texts.len() as u32).map(|number| words.get(&number).map(|w| w.to_vec())).collect()
    }

    #[test]
    fn texts_are_split_into_their_words() {
        let texts = ["", "1 ", "12 ", "12 1 ", "1 1 12 ", "3 1 "];
        let words = [vec![], vec![1], vec![2], vec![2, 1], vec![1, 1, 2], vec![5]];
        assert_eq!(of(&texts, &[0], &[1, 2]), words.map(Some));
        // Here the text "1 " was written, and not the empty text. Only texts that begin with "1 " can then be
        // composed of words, and every other text counts as a single word.
        let words = [vec![], vec![1], vec![2], vec![3], vec![1, 1, 2], vec![5]];
        assert_eq!(of(&texts, &[1], &[1, 2]), words.map(Some));
    }

    #[test]
    fn texts_that_can_be_split_in_several_ways_are_left_out() {
        let texts = ["", "a", "ab", "b", "abb", "ba"];
        let words = [Some(vec![]), Some(vec![1]), None, Some(vec![3]), None, Some(vec![3, 1])];
        assert_eq!(of(&texts, &[0], &[1, 2, 3]), words);
    }
}
