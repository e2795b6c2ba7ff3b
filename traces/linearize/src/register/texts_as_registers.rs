//! Translates texts to which words are appended into registers, so that the engines for registers can check
//! them.
//!
//! A text is a sequence of words. An operation reads it, replaces it, or appends a word. The values of the
//! register are the texts that were read, and all their beginnings, because a text can only grow word by
//! word. An append is translated in one of three ways:
//!
//! - If only one operation appends the word, and no initial or written text ends with it, at most one text
//!   that ends with the word can have existed. The append becomes a compare-and-set that leads to this text.
//! - If the word was never read, nobody saw the text after the append. The append becomes a write of a value
//!   that nobody needs.
//! - Otherwise the append may lead to several texts, and becomes an [`Effect::Append`].
//!
//! A text can also be a log, in which an append returns the index of the new entry. Together, these indices
//! show which entries the log had. If no append returned some index, the entry there must come from an append
//! whose result is missing. Such appends get the missing indices in the order of their calls.

use rustc_hash::{FxHashMap, FxHashSet};

use super::{Effect, Operation, Register};
use crate::common::history::Entry;
use crate::common::object::Edit;
use crate::common::untyped_object::Untyped;

/// The number that stands for the text without words.
const EMPTY: u32 = 0;

/// Translates operations to those of a register. Returns `None` if the object does not say what the
/// operations do to a text.
pub(super) fn register(
    object: &dyn Untyped,
    history: &[Entry<u32>],
    members: &[u32],
) -> Option<Register> {
    let first = object.initial_words()?;
    let mut edits = Vec::with_capacity(members.len());
    for &place in members {
        let entry = &history[place as usize];
        match object.edit(entry.operation)? {
            Edit::Nothing => {}
            Edit::Read(_) if entry.is_pending() => {}
            edit => edits.push((place, edit)),
        }
    }
    let mut texts = Texts::default();
    let initial = texts.add(first);
    for (_, edit) in &edits {
        if let Edit::Read(words) = edit {
            texts.add(words);
        }
    }
    let log = Log::new(&edits, history, first, &mut texts)?;
    let made = |(_, edit): &(u32, Edit<'_>)| match *edit {
        Edit::Write(words) => texts.find(words),
        Edit::Append(word, Some(place)) => texts.longer(log.texts[place as usize], word),
        _ => None,
    };
    let made: FxHashSet<u32> = edits.iter().filter_map(made).chain([initial]).collect();
    let words = Words::new(&edits, &texts, &made);
    let nobody = texts.before.len() as u32 + 1;
    let mut operations = Vec::with_capacity(edits.len());
    for &(place, edit) in &edits {
        let effect = match edit {
            Edit::Nothing => continue,
            Edit::Read(words) => Effect::Read(texts.find(words)?),
            Edit::Write(words) => Effect::Write(texts.find(words).unwrap_or(nobody)),
            Edit::Append(word, None) => words.effect(word, nobody),
            Edit::Append(word, Some(place)) => {
                let before = log.texts[place as usize];
                Effect::Cas(before, texts.longer(before, word)?)
            }
        };
        operations.extend(Operation::new(effect, &history[place as usize], place));
    }
    Some(Register { additions: words.additions, ..Register::of(operations, initial, nobody + 1) })
}

/// A table that assigns a number to each text. Each text but the empty one is stored as a shorter text and
/// one more word.
#[derive(Debug, Default)]
struct Texts {
    /// The texts whose number is not the next after that of their shorter text. A log has few of them, so reading it
    /// needs no lookups in a large table.
    branches: FxHashMap<(u32, u32), u32>,
    /// For each text but the empty one, the number of the text without its last word, and this word.
    before: Vec<(u32, u32)>,
}

impl Texts {
    /// Adds a text and all of its beginnings, and returns the number of the text.
    fn add(&mut self, words: &[u32]) -> u32 {
        words.iter().fold(EMPTY, |text, &word| self.with(text, word))
    }

    /// Returns the number of the text that results when `word` is appended to `text`. Adds this text if it is
    /// new.
    fn with(&mut self, text: u32, word: u32) -> u32 {
        self.longer(text, word).unwrap_or_else(|| {
            self.before.push((text, word));
            let longer = self.before.len() as u32;
            if longer != text + 1 {
                self.branches.insert((text, word), longer);
            }
            longer
        })
    }

    /// Like [`Texts::with`], but returns `None` if the text is new.
    fn longer(&self, text: u32, word: u32) -> Option<u32> {
        let is_next = self.before.get(text as usize) == Some(&(text, word));
        if is_next { Some(text + 1) } else { self.branches.get(&(text, word)).copied() }
    }

    /// Returns the number of a text, if it is known.
    fn find(&self, words: &[u32]) -> Option<u32> {
        words.iter().try_fold(EMPTY, |text, &word| self.longer(text, word))
    }
}

/// For each appended word, the operation of the register into which the append is translated.
struct Words {
    of_word: FxHashMap<u32, Effect>,
    /// For each [`Effect::Append`], the texts before and after it; see [`Register::additions`].
    additions: Vec<Vec<(u32, u32)>>,
}

impl Words {
    /// Translates appends. `made` has the texts that can exist without an append of unknown index: the
    /// initial text, texts that are written, and texts after appends that returned their index.
    fn new(edits: &[(u32, Edit<'_>)], texts: &Texts, made: &FxHashSet<u32>) -> Words {
        // For each word, how often it is appended, and the pairs of texts before and after it.
        let mut added: FxHashMap<u32, (u32, Vec<(u32, u32)>)> = FxHashMap::default();
        for (_, edit) in edits {
            if let Edit::Append(word, None) = edit {
                added.entry(*word).or_default().0 += 1;
            }
        }
        for (&(before, word), text) in texts.before.iter().zip(1..) {
            // A word can follow the empty text only if the text was empty at some time.
            if before != EMPTY || made.contains(&EMPTY) {
                added.entry(word).and_modify(|(_, places)| places.push((before, text)));
            }
        }
        let mut words = Words { of_word: FxHashMap::default(), additions: Vec::new() };
        for (word, (count, places)) in added {
            let is_made = places.iter().any(|(_, text)| made.contains(text));
            let effect = match places[..] {
                [] => continue,
                // If a word is appended only once, only one of the texts that end with it can have existed.
                // Assumes the first of them. If another one was read, the history has a violation, which is
                // found because no operation writes this other text.
                [(before, text), ..] if count == 1 && !is_made => Effect::Cas(before, text),
                _ => {
                    words.additions.push(places);
                    Effect::Append(words.additions.len() as u32 - 1)
                }
            };
            words.of_word.insert(word, effect);
        }
        words
    }

    fn effect(&self, word: u32, nobody: u32) -> Effect {
        self.of_word.get(&word).copied().unwrap_or(Effect::Write(nobody))
    }
}

/// The texts that a log had, one after the other. They follow from the indices that appends returned. The
/// list is empty if no append returned an index.
#[derive(Default)]
struct Log {
    /// For each index in the log, the number of the text that the log had before the entry at this index was
    /// appended.
    texts: Vec<u32>,
}

impl Log {
    /// Finds the texts of the log, and adds them to `texts`. `first` has the initial entries. Returns `None`
    /// if appends returned indices, but the texts remain unknown: an operation replaced the whole text, or
    /// the entry at some index cannot be determined.
    fn new(
        edits: &[(u32, Edit<'_>)],
        history: &[Entry<u32>],
        first: &[u32],
        texts: &mut Texts,
    ) -> Option<Log> {
        let placed = |(_, edit): &(u32, Edit<'_>)| match *edit {
            Edit::Append(word, Some(place)) => Some((place as usize, word)),
            _ => None,
        };
        let Some(last) = edits.iter().filter_map(placed).map(|(place, _)| place).max() else {
            return Some(Log::default());
        };
        let is_written = edits.iter().any(|(_, edit)| matches!(edit, Edit::Write(_)));
        if is_written || last >= first.len() + edits.len() {
            return None;
        }
        let reads = edits.iter().filter_map(|(_, edit)| match *edit {
            Edit::Read(words) => Some(words),
            _ => None,
        });
        let longest = reads.chain([first]).max_by_key(|words| words.len()).unwrap_or_default();
        let mut entries: Vec<Option<u32>> = longest.iter().copied().map(Some).collect();
        entries.resize(entries.len().max(last + 1), None);
        for (place, word) in edits.iter().filter_map(placed) {
            entries[place].get_or_insert(word);
        }
        let known: FxHashSet<u32> = entries.iter().flatten().copied().collect();
        let unplaced = edits.iter().filter_map(|&(place, edit)| match edit {
            Edit::Append(word, None) if !known.contains(&word) => {
                Some((&history[place as usize], word))
            }
            _ => None,
        });
        if entries.contains(&None) {
            let mut added = FxHashSet::default();
            let is_new = |(_, edit): &(u32, Edit<'_>)| match edit {
                Edit::Append(word, _) => added.insert(*word),
                _ => true,
            };
            let is_clear = edits.iter().all(is_new);
            if !is_clear || unplaced.clone().any(|(entry, _)| !entry.is_pending()) {
                return None;
            }
        }
        let mut unplaced: Vec<(u64, u32)> = unplaced.map(|(entry, w)| (entry.call, w)).collect();
        unplaced.sort_unstable();
        let mut unplaced = unplaced.into_iter();
        let mut log = Log { texts: vec![EMPTY] };
        for entry in entries {
            let word = entry.or_else(|| unplaced.next().map(|(_, word)| word))?;
            let before = log.texts[log.texts.len() - 1];
            log.texts.push(texts.with(before, word));
        }
        // Several appends may have returned the same index. Each of them then produces a different text, and
        // each text gets its own register value.
        for (place, word) in edits.iter().filter_map(placed) {
            texts.with(log.texts[place], word);
        }
        Some(log)
    }
}
