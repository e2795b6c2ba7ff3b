//! A key-value store with texts or other values. At first, keys are absent (nil), unless the recording states
//! another initial value.

use history::{Function, History, Value};
use linearize::{Access, Edit, Object};
use rustc_hash::{FxHashMap, FxHashSet};

use super::split_appended_texts::words;
use crate::judge::{
    Misuse, Numbers, Recorded, StateWords, Translated, has_failed, has_get_and_set, key,
    operations, without_expectation,
};

/// The object: values by key, with get, put, append, delete and compare-and-set.
#[derive(Clone, Debug)]
pub struct KeyValue {
    initial: u32,
    /// The texts among the recorded values, by the numbers of these values. Nil counts as an empty text. This
    /// map has no entries if no operation appends a text.
    texts: FxHashMap<u32, String>,
    /// The number of each text in `texts`, except for nil.
    numbers: FxHashMap<String, u32>,
    /// Whether [`may_lead_to`](Object::may_lead_to) can tell that a read will stay impossible, however many texts
    /// are appended. The method can tell if texts are appended, all values are texts, and there is no
    /// compare-and-set.
    is_of_texts: bool,
    /// For each text, the numbers of its words: first the text that was written, then the texts that were
    /// appended to it. Texts that can be composed in several ways are missing. The map is empty if
    /// `is_of_texts` is false, or if different texts could have the same words.
    words: FxHashMap<u32, Box<[u32]>>,
    /// Whether some compare-and-sets stand for writes that have returned the previous value.
    has_get_and_set: bool,
}

impl KeyValue {
    /// Returns the text of a stored value, or `None` if the value is not a text.
    fn text<'a>(&'a self, stored: &'a Stored) -> Option<&'a str> {
        match stored {
            Stored::Text(text) => Some(text),
            Stored::Value(number) => self.texts.get(number).map(String::as_str),
        }
    }
}

/// The value of one key.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Stored {
    /// Number of a value that occurs in the recording.
    Value(u32),
    /// A text that is the result of appending, and that does not occur in the recording.
    Text(String),
}

/// An operation on one key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Call {
    /// An operation that reads or replaces the whole value.
    Access {
        /// Number of the key.
        key: u32,
        /// The effect on the value.
        access: Access,
    },
    /// An operation that appends a text to the value.
    Append {
        /// Number of the key.
        key: u32,
        /// Number of the appended text.
        text: u32,
    },
}

impl Object for KeyValue {
    type State = Stored;
    type Operation = Call;

    fn initial(&self) -> Stored {
        Stored::Value(self.initial)
    }

    fn step(&self, state: &Stored, call: &Call) -> Option<Stored> {
        let is = |value: u32| *state == Stored::Value(value);
        match *call {
            Call::Access { access, .. } => match access {
                Access::Nothing => Some(state.clone()),
                Access::Read(value) => is(value).then(|| state.clone()),
                Access::Differs(value) => (!is(value)).then(|| state.clone()),
                Access::Write(value) => Some(Stored::Value(value)),
                Access::Cas(from, to) => is(from).then_some(Stored::Value(to)),
            },
            Call::Append { text, .. } => {
                let text = [self.text(state)?, self.texts.get(&text)?].concat();
                let number = self.numbers.get(&text);
                Some(number.map_or(Stored::Text(text), |&number| Stored::Value(number)))
            }
        }
    }

    fn is_read_only(&self, call: &Call) -> bool {
        matches!(call, Call::Access { access, .. } if access.is_read_only())
    }

    fn without_result(&self, call: &Call) -> Option<Call> {
        let call = match *call {
            Call::Access { key, access } if self.has_get_and_set => {
                Call::Access { key, access: without_expectation(access) }
            }
            other => other,
        };
        (!self.is_read_only(&call)).then_some(call)
    }

    fn foresees(&self) -> bool {
        self.is_of_texts
    }

    /// Whether `read` is possible now, or can become possible after texts are appended. Appending never changes
    /// the beginning of a text, so the text that `read` returned must begin with the current text.
    fn may_lead_to(&self, state: &Stored, read: &Call) -> bool {
        let Call::Access { access: Access::Read(value), .. } = *read else { return true };
        match (self.text(state), self.texts.get(&value)) {
            (Some(text), Some(wanted)) => wanted.starts_with(text),
            _ => true,
        }
    }

    fn replaces(&self, call: &Call) -> bool {
        matches!(call, Call::Access { access: Access::Write(_), .. })
    }

    fn key(&self, call: &Call) -> Option<u32> {
        let (Call::Access { key, .. } | Call::Append { key, .. }) = *call;
        Some(key)
    }

    fn initial_value(&self) -> Option<u32> {
        Some(self.initial)
    }

    fn access(&self, call: &Call) -> Option<Access> {
        match *call {
            Call::Access { access, .. } => Some(access),
            Call::Append { .. } => None,
        }
    }

    fn initial_words(&self) -> Option<&[u32]> {
        self.words.get(&self.initial).map(|words| &words[..])
    }

    fn edit<'a>(&'a self, call: &'a Call) -> Option<Edit<'a>> {
        let words = |value| self.words.get(&value).map(|words| &words[..]);
        match *call {
            Call::Access { access, .. } => match access {
                Access::Nothing => Some(Edit::Nothing),
                Access::Read(value) => words(value).map(Edit::Read),
                Access::Write(value) => words(value).map(Edit::Write),
                Access::Differs(_) | Access::Cas(..) => None,
            },
            Call::Append { text, .. } => Some(Edit::Append(text, None)),
        }
    }
}

impl Recorded for KeyValue {
    const NAME: &'static str = "kv";
    const SUMMARY: &'static str =
        "values by key: get, put, append to a text, delete, compare-and-set";
    const FUNCTIONS: &'static [Function] =
        &[Function::Read, Function::Write, Function::Append, Function::Delete, Function::Cas];
    const IS_ABSENT_AT_FIRST: bool = true;

    fn describe_state(state: &Stored, words: &StateWords<'_>) -> Option<String> {
        Some(match state {
            Stored::Value(number) => words.value(*number),
            Stored::Text(text) => words.text(text),
        })
    }

    fn translate(history: &History) -> Result<Translated<Self>, Misuse> {
        Self::translate_with(history, &mut Numbers::default())
    }

    fn translate_with(
        history: &History,
        numbers: &mut Numbers,
    ) -> Result<Translated<Self>, Misuse> {
        let initial = numbers.of(history.conventions.initial);
        let mut compares = false;
        let mut written: FxHashSet<u32> = FxHashSet::from_iter([initial]);
        let mut added: FxHashSet<u32> = FxHashSet::default();
        let (entries, places) = operations(history, Self::FUNCTIONS, |operation| {
            let key = key(operation);
            if operation.function != Function::Append {
                let access = numbers.access(history, operation)?;
                compares |= matches!(access, Some(Access::Cas(..) | Access::Differs(_)));
                written.extend(access.and_then(Access::written));
                return Ok(access.map(|access| Call::Access { key, access }));
            }
            match operation.argument {
                _ if has_failed(operation) => Ok(None),
                Value::Text(_) if history.names.large_number(operation.argument).is_none() => {
                    let text = numbers.of(operation.argument);
                    added.insert(text);
                    Ok(Some(Call::Append { key, text }))
                }
                other => {
                    Err(format!("only texts can be appended, not {}", history.names.show(other)))
                }
            }
        })?;
        let text = |(value, number)| match value {
            Value::Text(text) => Some((number, history.names.text(text).to_owned())),
            Value::Nil => Some((number, String::new())),
            _ => None,
        };
        let mut texts: FxHashMap<u32, String> = FxHashMap::default();
        if !added.is_empty() {
            texts = numbers.all().filter_map(text).collect();
        }
        let is_of_texts = !added.is_empty() && !compares && texts.len() == numbers.len();
        // Represents texts by their words only if different texts have different words. Nil and the empty text
        // both have no words, so at most one of them may occur. The empty text may not be appended either,
        // because it would be a word that does not change the text.
        let is_clear = texts.values().filter(|text| text.is_empty()).count() < 2
            && !added.iter().any(|text| texts.get(text).is_none_or(String::is_empty));
        let words = match is_of_texts && is_clear {
            true => words(&texts, &written, &added),
            false => FxHashMap::default(),
        };
        let nil = numbers.of(Value::Nil);
        let known = texts.iter().filter(|(number, _)| **number != nil);
        let numbers = known.map(|(&number, text)| (text.clone(), number)).collect();
        Ok(Translated {
            object: KeyValue {
                initial,
                texts,
                numbers,
                is_of_texts,
                words,
                has_get_and_set: has_get_and_set(history),
            },
            entries,
            places,
        })
    }
}
