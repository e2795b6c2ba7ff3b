//! Names a violation in the words of the field: a stale read, a lost write or a duplicate.
//!
//! Each name stands with the facts that earn it. Where they do not tell a lost write from a stale read, it is a stale
//! read, which claims less.

use consistency::judge::{Sources, found_by, has_failed, has_result, written_by};
use history::{Function, History, Operation, Outcome, Value};

use crate::differences::shortened;

/// Largest number of elements that are looked for in the whole history. Each takes a pass over it.
const MOST_ELEMENTS: usize = 40;

/// A kind of violation that users know by name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Anomaly {
    /// A read has missed a change that may still exist.
    StaleRead,
    /// An acknowledged change is gone.
    LostWrite,
    /// An element has come out more often than it went in.
    Duplicate,
}

impl Anomaly {
    /// Returns the name of a finding with this anomaly.
    pub fn name(self) -> &'static str {
        match self {
            Anomaly::StaleRead => "stale-read",
            Anomaly::LostWrite => "lost-write",
            Anomaly::Duplicate => "duplicate",
        }
    }

    fn because(self, facts: String) -> Named {
        let title = match self {
            Anomaly::StaleRead => "Stale read",
            Anomaly::LostWrite => "Lost write",
            Anomaly::Duplicate => "Duplicate",
        };
        (self, format!("{title}: {facts}."))
    }
}

/// An anomaly, with a sentence such as "Stale read: n3 returned 1 after 2 was acknowledged."
pub type Named = (Anomaly, String);

/// Looks for a lost write of a register in the whole history, whatever its first violation is. Returns it with the
/// operation that shows it. Each operation takes a pass over the history, so this ends once `is_late`.
pub fn any_lost_write(history: &History, is_late: &dyn Fn() -> bool) -> Option<(Named, u32)> {
    let places = (0..history.operations.len() as u32).take_while(|_| !is_late());
    let contradicted =
        places.filter_map(|place| Some((place, Sources::of(history, place)?.overwriter(history)?)));
    let mut named = contradicted
        .filter_map(|(place, other)| Some((of_operation(history, place, &[other], &[])?, place)));
    named.find(|((anomaly, _), _)| *anomaly == Anomaly::LostWrite)
}

/// Names what is wrong with the operation `last`, which contradicts the others in `core`. Of a register, the sentence has
/// only `preferred` ones. `None` if none of the names fits.
pub(crate) fn of_operation(
    history: &History,
    last: u32,
    preferred: &[u32],
    core: &[u32],
) -> Option<Named> {
    let of = |place: &u32| &history.operations[*place as usize];
    let own = of(&last);
    if history.is_verbatim() || !has_result(own) {
        return None;
    }
    let on_key = history.operations.iter().filter(|one| one.key == own.key && !has_failed(one));
    let object = Object { history, own, operations: on_key.collect() };
    let sources = Sources::among(history, last, |place| preferred.contains(&place));
    if let Some(other) = sources.and_then(|sources| sources.overwriter(history)) {
        return object.overwritten_by(of(&other));
    }
    // A text with a repeated part is impossible by itself, so its core has no additions.
    let recent = object.operations.iter().rev().copied().filter(|one| one.call <= own.end());
    let adds = core.iter().rev().map(of).chain(recent.filter(|_| core.len() == 1));
    let adds = adds.filter(|one| is_addition(one) && one.key == own.key && !has_failed(one));
    let adds = Vec::from_iter(adds.take(MOST_ELEMENTS));
    let mut elements = object.repeated().into_iter().chain(adds.iter().map(|add| add.argument));
    let duplicate = elements.find_map(|element| object.duplicate(element));
    duplicate.or_else(|| adds.iter().find_map(|add| object.missing(add)))
}

fn is_addition(operation: &Operation) -> bool {
    use Function::{Add, Append, Enqueue, Insert, Push};
    matches!(operation.function, Add | Append | Enqueue | Insert | Push)
}

fn takes(operation: &Operation) -> bool {
    use Function::{DeleteMin, Dequeue, Drain, Pop};
    matches!(operation.function, DeleteMin | Dequeue | Drain | Pop)
}

/// The operations on one key that may have taken effect, and the one among them that cannot be explained.
struct Object<'a> {
    history: &'a History,
    own: &'a Operation,
    operations: Vec<&'a Operation>,
}

impl Object<'_> {
    /// Describes that `own` has found a value of a register, although `other` had left a newer one.
    fn overwritten_by(&self, other: &Operation) -> Option<Named> {
        let (who, old) = (self.who(), self.show(found_by(self.history, self.own)?));
        let Some(new) = written_by(self.history, other) else {
            let new = self.show(found_by(self.history, other)?);
            return Some(
                Anomaly::StaleRead.because(format!("{who} {old} after a read had returned {new}")),
            );
        };
        let write = match other.function {
            Function::Delete => "a deletion".to_owned(),
            _ => self.show(new),
        };
        Some(match self.is_lost(other, new) {
            true => Anomaly::LostWrite.because(format!(
                "{write} was acknowledged, but then {who} {old}, and no later operation saw the write"
            )),
            false => Anomaly::StaleRead.because(format!("{who} {old} after {write} was acknowledged")),
        })
    }

    /// Whether the value of a write is gone for good, and not only unknown to one replica.
    fn is_lost(&self, write: &Operation, value: Value) -> bool {
        let found = |one: &Operation| found_by(self.history, one).filter(|_| has_result(one));
        let sightings = self.operations.iter().copied().filter(|one| found(one) == Some(value));
        let last_seen = sightings.chain([write]).max_by_key(|one| one.call).unwrap_or(write);
        let later = || self.operations.iter().filter(|one| last_seen.precedes(one));
        let is_built_on = written_by(self.history, self.own).is_some();
        // One of several nodes may pass a write on, and then answer from a copy that lags.
        let mut served = self.operations.iter().filter(|one| has_result(one));
        let is_only_node = self.own.node.is_some() && served.all(|one| one.node == self.own.node);
        let is_other_witness = |one: &Operation| match self.own.node {
            Some(_) => one.node != self.own.node,
            None => one.process != self.own.process,
        };
        let stays_old = later().any(|one| is_other_witness(one))
            && later().all(|one| one.function == Function::Read && found(one) == found(self.own));
        (is_built_on || is_only_node || stays_old) && !self.own.precedes(last_seen)
    }

    /// Returns an element that `own` has returned, and that it may not have been the first to return.
    fn repeated(&self) -> Option<Value> {
        let Value::List(list) = self.own.result else {
            return Some(self.own.result).filter(|one| takes(self.own) && *one != Value::Nil);
        };
        let mut seen = rustc_hash::FxHashSet::default();
        self.history.names.list(list).iter().copied().find(|element| !seen.insert(*element))
    }

    fn duplicate(&self, element: Value) -> Option<Named> {
        let so_far = || self.operations.iter().filter(|one| one.call <= self.own.end());
        let returned = match takes(self.own) {
            true => so_far().filter(|one| takes(one)).map(|one| self.count(one, element)).sum(),
            false => self.count(self.own, element),
        };
        // A text can also be a part of other texts, or be made of them.
        let overlaps = |one: &Operation| {
            let texts = self.text(one.argument).zip(self.text(element));
            let is_part = |(one, other): (&str, &str)| one.contains(other) || other.contains(one);
            self.text(self.own.result).is_some() && !takes(self.own) && texts.is_some_and(is_part)
        };
        let supplies = so_far().filter(|one| match one.function {
            Function::Write | Function::Cas => true,
            _ => is_addition(one) && (one.argument == element || overlaps(one)),
        });
        (returned > 1 && supplies.count() == 1).then(|| {
            let element = self.show(element);
            Anomaly::Duplicate
                .because(format!("{element} was added once, but was returned {returned} times"))
        })
    }

    /// Describes that `own` lacks the element of an acknowledged `add`, which nobody can have removed.
    fn missing(&self, add: &Operation) -> Option<Named> {
        let element = add.argument;
        let is_whole = match self.own.function {
            Function::Contains => self.own.argument == element,
            Function::Read | Function::Drain => !matches!(self.own.result, Value::Int(_)),
            _ => takes(self.own) && self.own.result == Value::Nil,
        };
        let may_remove = |one: &Operation| match one.function {
            Function::Write | Function::Cas | Function::Delete => !one.precedes(add),
            Function::Remove => one.argument == element,
            _ => takes(one) && (one.outcome == Outcome::Pending || self.count(one, element) > 0),
        };
        let mut so_far = self.operations.iter().filter(|one| one.call <= self.own.end());
        let is_lacking = is_whole && add.precedes(self.own) && self.count(self.own, element) == 0;
        if !is_lacking || so_far.any(|one| may_remove(one)) {
            return None;
        }
        let mut later = self.operations.iter().filter(|one| !one.precedes(self.own));
        let (is_back, element) =
            (later.any(|one| self.count(one, element) > 0), self.show(element));
        match is_back {
            false => Some(Anomaly::LostWrite.because(format!(
                "{element} was acknowledged, but is missing afterwards, and never comes back"
            ))),
            true if takes(self.own) => None,
            true => Some(Anomaly::StaleRead.because(format!(
                "{} a result without {element}, after {element} was acknowledged",
                self.who()
            ))),
        }
    }

    /// Counts how often the result of an operation has an element.
    fn count(&self, operation: &Operation, element: Value) -> usize {
        match (operation.function, operation.result) {
            _ if !has_result(operation) => 0,
            (Function::Contains, Value::Bool(true) | Value::Int(1)) => {
                usize::from(operation.argument == element)
            }
            (Function::Read | Function::Drain, Value::List(list)) => {
                self.history.names.list(list).iter().filter(|one| **one == element).count()
            }
            (Function::Read, result) => {
                let texts = self.text(result).zip(self.text(element));
                texts.map_or(0, |(whole, part)| whole.matches(part).count())
            }
            (_, result) => usize::from(takes(operation) && result == element),
        }
    }

    fn text(&self, value: Value) -> Option<&str> {
        let Value::Text(text) = value else { return None };
        Some(self.history.names.text(text))
    }

    /// Returns the subject and the verb for the result of `own`.
    fn who(&self) -> String {
        let names = &self.history.names;
        match (self.own.node, self.own.function) {
            (Some(node), Function::Read | Function::Contains) => {
                format!("{} returned", names.text(node))
            }
            (Some(node), _) => format!("{} found", names.text(node)),
            (None, _) => format!("process {} saw", names.show(names.process(self.own.process))),
        }
    }

    fn show(&self, value: Value) -> String {
        shortened(self.history, value)
    }
}
