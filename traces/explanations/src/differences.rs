//! Says which part of a list or of a long value matters in a contradiction, because reports shorten such values.

use consistency::judge::{found_by, has_failed, has_result, written_by};
use history::{Function, History, Operation, Value};
use rustc_hash::{FxHashMap, FxHashSet};

/// Number of characters from which a value may be shortened.
const LONG: usize = 60;

/// Largest number of elements that a clause names, so that it stays a part of one sentence.
const MOST_NAMED: usize = 5;

/// Number of characters that are quoted from the place at which two values differ.
const QUOTED: usize = 20;

/// Largest number of operations with which a result is compared. These are the last ones.
const MOST_COMPARED: usize = 40;

/// Returns a clause such as `B lacks 121, which A has`, about the first of `subjects` for which there is one. `places`
/// are the operations of the contradiction, and `name` names one of them.
pub(crate) fn find(
    history: &History,
    subjects: &[u32],
    places: &[u32],
    name: &dyn Fn(u32) -> String,
) -> Option<String> {
    let of = |place: u32| &history.operations[place as usize];
    subjects.iter().take(MOST_COMPARED).find_map(|&subject| {
        let own = of(subject);
        let value = result(history, own)?;
        let others = places.iter().rev().map(|&place| (place, of(place)));
        let others = others.filter(|(place, other)| {
            *place != subject && other.key == own.key && !has_failed(other)
        });
        let others = others.take(MOST_COMPARED).collect();
        let predicate = Comparison { history, own, value, others, name }.predicate()?;
        Some(format!("{} {predicate}", name(subject)))
    })
}

/// Returns the content of the object that an operation has seen.
fn result(history: &History, operation: &Operation) -> Option<Value> {
    let drained = (operation.function == Function::Drain).then_some(operation.result);
    drained.or(found_by(history, operation)).filter(|_| has_result(operation))
}

fn adds(operation: &Operation) -> bool {
    matches!(operation.function, Function::Add | Function::Append | Function::Enqueue)
}

/// An operation with its result, and the other operations of the contradiction on its key.
struct Comparison<'a> {
    history: &'a History,
    own: &'a Operation,
    value: Value,
    others: Vec<(u32, &'a Operation)>,
    name: &'a dyn Fn(u32) -> String,
}

impl Comparison<'_> {
    fn predicate(&self) -> Option<String> {
        let is_long = self.show(self.value).chars().count() > LONG;
        match self.value {
            Value::List(_) if self.earlier().any(adds) => {
                let is_set = self.earlier().any(|one| one.function == Function::Add);
                let hidden = || {
                    self.surplus(is_set)
                        .or_else(|| self.other_order().filter(|_| !is_set))
                        .or_else(|| self.places_of_elements(is_set))
                };
                self.lost().or_else(|| is_long.then(hidden)?)
            }
            _ if is_long => self.appended_texts().or_else(|| self.other_text()),
            _ => None,
        }
    }

    /// Returns the operations on the key that may have taken effect before this one returned.
    fn earlier(&self) -> impl Iterator<Item = &Operation> {
        let all = self.history.operations.iter();
        all.filter(|one| one.key == self.own.key && one.call <= self.own.end() && !has_failed(one))
    }

    fn show(&self, value: Value) -> String {
        self.history.names.show(value).to_string()
    }

    /// Returns the elements that an operation has added, removed, asked for or returned.
    fn elements<'a>(&'a self, operation: &'a Operation) -> &'a [Value] {
        match (operation.function, operation.result) {
            (Function::Read | Function::Drain, Value::List(list)) => self.history.names.list(list),
            (Function::Read | Function::Drain, _) | (Function::Dequeue, Value::Nil) => &[],
            (Function::Dequeue, _) => std::slice::from_ref(&operation.result),
            _ => std::slice::from_ref(&operation.argument),
        }
    }

    /// Names the elements that another operation has added or seen, and that are missing although nobody took them.
    fn lost(&self) -> Option<String> {
        let takes = |one: &&Operation| {
            matches!(one.function, Function::Remove | Function::Dequeue | Function::Drain)
        };
        let excused: FxHashSet<_> = self
            .earlier()
            .filter(takes)
            .chain([self.own])
            .flat_map(|one| self.elements(one))
            .collect();
        self.others.iter().find_map(|&(place, other)| {
            let mut lost =
                self.elements(other).iter().filter(|one| !excused.contains(one)).peekable();
            lost.peek()?;
            let verb = match other.function {
                Function::Read if other.precedes(self.own) => "has".to_owned(),
                // Of two reads in any order, one must have all elements of the other.
                Function::Read => {
                    let theirs: FxHashSet<_> = self.elements(other).iter().collect();
                    let only_own =
                        self.elements(self.own).iter().filter(|one| !theirs.contains(one));
                    format!("has instead of {}", self.listed(only_own)?)
                }
                _ if !other.precedes(self.own) => return None,
                Function::Contains if matches!(other.result, Value::Bool(true) | Value::Int(1)) => {
                    "had found".to_owned()
                }
                _ => adds(other).then(|| "had added".to_owned())?,
            };
            Some(format!("lacks {}, which {} {verb}", self.listed(lost)?, (self.name)(place)))
        })
    }

    /// Names an element that was returned more often than it was added.
    fn surplus(&self, is_set: bool) -> Option<String> {
        let mut added: FxHashMap<Value, usize> = FxHashMap::default();
        self.earlier()
            .filter(|one| adds(one))
            .for_each(|one| *added.entry(one.argument).or_default() += 1);
        for &element in self.elements(self.own) {
            match added.get_mut(&element) {
                None => return Some(format!("has {}, which nobody had added", self.show(element))),
                Some(0) => {
                    return Some(format!(
                        "has {} more often than it was added",
                        self.show(element)
                    ));
                }
                Some(left) => *left -= usize::from(!is_set),
            }
        }
        None
    }

    /// Names the first index at which two reads of a list differ.
    fn other_order(&self) -> Option<String> {
        let mut reads = self.others.iter().filter(|(_, other)| other.function == Function::Read);
        reads.find_map(|&(place, other)| {
            let mut pairs = self.elements(self.own).iter().zip(self.elements(other)).enumerate();
            let (index, (own, theirs)) = pairs.find(|(_, (own, theirs))| own != theirs)?;
            let [own, theirs] = [own, theirs].map(|element| self.show(*element));
            Some(format!("has {own} at index {index}, where {} has {theirs}", (self.name)(place)))
        })
    }

    /// Says of the elements that the other operations are about whether the result has them, and where.
    fn places_of_elements(&self, is_set: bool) -> Option<String> {
        let own = self.elements(self.own);
        let indices: FxHashMap<_, _> = own.iter().zip(0_usize..).collect();
        let mut named: Vec<&Value> = Vec::new();
        for (_, other) in self.others.iter().rev() {
            let theirs = self.elements(other).iter();
            match other.function {
                Function::Drain => named.extend(theirs.filter(|one| indices.contains_key(one))),
                Function::Read => {
                    let all: FxHashSet<_> = theirs.clone().collect();
                    named.extend(theirs.filter(|one| !indices.contains_key(one)));
                    named.extend(own.iter().filter(|one| !all.contains(one)));
                }
                _ => named.extend(theirs),
            }
        }
        // An element that several operations are about is the most likely cause.
        let mut counts: FxHashMap<&Value, usize> = FxHashMap::default();
        named.iter().for_each(|element| *counts.entry(element).or_default() += 1);
        let most = counts.values().copied().max();
        named.retain(|element| counts.remove(element) == most);
        joined(named.into_iter().map(|element| match indices.get(element) {
            None => format!("lacks {}", self.show(*element)),
            Some(_) if is_set => format!("has {}", self.show(*element)),
            Some(index) => format!("has {} at index {index}", self.show(*element)),
        }))
    }

    /// Says of the texts that the other operations have appended whether the result has them, and where.
    fn appended_texts(&self) -> Option<String> {
        let text = |value| match value {
            Value::Text(text) => Some(self.history.names.text(text)),
            _ => None,
        };
        let own = text(self.value)?;
        let appends = self.others.iter().rev().filter(|(_, other)| adds(other));
        joined(appends.filter_map(|(_, other)| text(other.argument)).map(
            |part| match own.find(part) {
                None => format!("lacks {part:?}"),
                Some(at) => format!("has {part:?} after {} characters", own[..at].chars().count()),
            },
        ))
    }

    /// Quotes the place at which the value differs from a similar one.
    fn other_text(&self) -> Option<String> {
        let characters = |value| -> Vec<char> {
            match value {
                Value::Text(text) => self.history.names.text(text).chars().collect(),
                _ => self.show(value).chars().collect(),
            }
        };
        let own = characters(self.value);
        self.others.iter().find_map(|&(place, other)| {
            let theirs =
                characters(written_by(self.history, other).or(result(self.history, other))?);
            let equal = own.iter().zip(&theirs).take_while(|(one, other)| one == other).count();
            let rest = |all: &[char]| match &all[equal..] {
                [] => "ends".to_owned(),
                rest => format!("continues with {:?}", String::from_iter(rest.iter().take(QUOTED))),
            };
            (equal >= QUOTED && own != theirs).then(|| {
                format!(
                    "{} after {equal} characters, where {} {}",
                    rest(&own),
                    (self.name)(place),
                    rest(&theirs)
                )
            })
        })
    }

    fn listed<'a>(&self, elements: impl Iterator<Item = &'a Value>) -> Option<String> {
        joined(elements.map(|element| self.show(*element)))
    }
}

/// Lists the first few texts, and counts the others. Returns `None` if there are none.
fn joined(mut texts: impl Iterator<Item = String>) -> Option<String> {
    let mut named: Vec<_> = texts.by_ref().take(MOST_NAMED).collect();
    let last = match texts.count() {
        0 => named.pop()?,
        more => format!("{more} more"),
    };
    Some(if named.is_empty() { last } else { format!("{} and {last}", named.join(", ")) })
}

/// Formats a value, without the end of a long one.
pub(crate) fn shortened(history: &History, value: Value) -> String {
    let shown = history.names.show(value).to_string();
    shown.char_indices().nth(LONG).map_or(shown.clone(), |(end, _)| format!("{}…", &shown[..end]))
}
