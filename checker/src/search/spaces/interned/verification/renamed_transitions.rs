//! Verifies that interchangeable actors behave alike: each local transition is run again with renamed actors, and must
//! have the renamed result. These runs also yield the renamed local states and messages as values, of which symmetry
//! reduction otherwise knows only hashes.

use crate::fingerprint::Fingerprint;
use crate::search::common::untyped_values::Part;
use crate::search::spaces::interned::Interned;
use crate::search::spaces::interned::machines::actor_system_interface::{Input, Number, OwnEvent};
use crate::search::spaces::interned::symmetry::{Generators, Kind, Symmetry};
use crate::search::spaces::interned::tables::local_transitions::{LocalTransition, NONE};
use crate::system::CONTRADICTS_ITSELF;

/// What a number stands for.
#[derive(Clone, Copy)]
pub(crate) enum Item {
    Local,
    Message,
    Outcome,
}

/// The renamed forms of the local transitions that were verified so far.
pub(crate) struct Mirror<'s> {
    space: &'s Interned<'s>,
    symmetry: &'s Symmetry,
    generators: Generators,
    /// For each generator and each [`Item`], the renamed form of each number.
    forms: Vec<[Vec<Option<Number>>; 3]>,
    /// Hashes of local states and of messages without renaming.
    hashes: [Vec<Option<Fingerprint>>; 2],
    /// For each pair of a local state and an input in the table of outcomes, whether it is verified.
    verified: Vec<bool>,
    /// Index of the first pair that may not be verified.
    next: Number,
    counters: Part,
    mistake: Option<String>,
}

fn entry<T: Clone + Default>(list: &mut Vec<T>, number: Number) -> &mut T {
    list.resize(list.len().max(number as usize + 1), T::default());
    &mut list[number as usize]
}

impl<'s> Mirror<'s> {
    /// Returns `None` for a search without symmetry reduction.
    pub(crate) fn of(space: &'s Interned<'s>) -> Option<Self> {
        let symmetry = space.symmetry.as_ref()?;
        let initial = space.machine.take_apart(space.machine.initial().first()?);
        let generators = symmetry.generators();
        let mut mirror = Mirror {
            space,
            symmetry,
            forms: vec![Default::default(); generators.renamings.len()],
            generators,
            hashes: Default::default(),
            verified: Vec::new(),
            next: 0,
            counters: initial.counters,
            mistake: None,
        };
        let locals = initial.locals.into_iter().enumerate();
        let locals: Vec<_> =
            locals.map(|(slot, local)| space.number_of_local(slot, local)).collect();
        let messages: Vec<_> =
            initial.envelopes.into_iter().map(|one| space.number_of_message(one)).collect();
        for generator in 0..mirror.forms.len() {
            mirror.pair_up(generator, Item::Local, &locals, locals.clone());
            mirror.pair_up(generator, Item::Message, &messages, messages.clone());
            mirror.compare_crashes(generator, &locals);
        }
        Some(mirror)
    }

    /// Verifies the first `end` pairs of the table of outcomes, as long as `goes_on` returns true.
    ///
    /// # Errors
    /// Describes a transition in which two interchangeable actors differ.
    pub(crate) fn verify(&mut self, end: Number, goes_on: &dyn Fn() -> bool) -> Result<(), String> {
        while self.next < end && self.mistake.is_none() && goes_on() {
            self.verify_next();
        }
        self.mistake.clone().map_or(Ok(()), Err)
    }

    /// Returns the renamed form of something that the search has met.
    ///
    /// # Errors
    /// See [`Mirror::verify`].
    pub(crate) fn renamed(
        &mut self,
        item: Item,
        number: Number,
        renaming: usize,
    ) -> Result<Number, String> {
        while self.form(0, item, number).is_none() && self.mistake.is_none() {
            self.verify_next();
        }
        if let Some(mistake) = &self.mistake {
            return Err(mistake.clone());
        }
        let rename = |number, generator: &usize| self.form(*generator, item, number);
        Ok(self.generators.words[renaming]
            .iter()
            .try_fold(number, rename)
            .expect("all forms are verified together"))
    }

    fn form(&self, generator: usize, item: Item, number: Number) -> Option<Number> {
        *self.forms[generator][item as usize].get(number as usize)?
    }

    /// Verifies all renamed forms of one pair. Its local state and message are results of earlier pairs, so their
    /// forms are known.
    fn verify_next(&mut self) {
        let mut waiting = smallvec::SmallVec::<Number, 8>::from(&[self.next]);
        self.next += 1;
        while let Some(pair) = waiting.pop() {
            if !std::mem::replace(entry(&mut self.verified, pair), true) {
                waiting.extend(
                    (0..self.forms.len()).filter_map(|generator| self.run_renamed(generator, pair)),
                );
            }
        }
    }

    /// Runs the renamed form of a pair, and returns its index.
    fn run_renamed(&mut self, generator: usize, pair: Number) -> Option<Number> {
        let space = self.space;
        let (local, input, outcome) = space.tables.outcomes.pair(pair);
        let other = self.form(generator, Item::Local, local)?;
        let same = match input {
            Input::Message(message) => {
                Input::Message(self.form(generator, Item::Message, message)?)
            }
            own => own,
        };
        let attempt = |mirror: &mut Self, input| {
            let pair = space.pair_of(space.tables.locals.item(other).0.0, other, input);
            mirror.is_form(generator, outcome, space.tables.outcomes.pair(pair).2).then_some(pair)
        };
        let found = attempt(self, same).or_else(|| {
            // Timers and choices are sorted, so those that name an actor can change places.
            let is_alike = |one: &Input<Number>| {
                matches!(
                    (one, same),
                    (Input::Timeout(_), Input::Timeout(_)) | (Input::Random(..), Input::Random(..))
                )
            };
            self.own_events(other)
                .into_iter()
                .map(|event| event.input)
                .filter(is_alike)
                .find_map(|input| attempt(self, input))
        });
        if found.is_none() {
            self.refuse(&format!(
                "{}\n  but {}",
                self.describe(local, input),
                self.describe(other, same)
            ));
        }
        found
    }

    fn own_events(&self, local: Number) -> Vec<OwnEvent> {
        let (slot, local) = self.space.tables.locals.item(local).0;
        self.space.machine.own_events(*slot, local, &self.counters, false)
    }

    fn compare_crashes(&mut self, generator: usize, initial: &[Number]) {
        let by = &self.symmetry.renamings[self.generators.renamings[generator]];
        let may_crash = |slot: usize| {
            self.own_events(initial[slot])
                .iter()
                .any(|event| event.input == Input::Crash && event.counters.is_ok())
        };
        if let Some(slot) = (0..by.len()).find(|slot| may_crash(*slot) && !may_crash(by[*slot])) {
            self.refuse(&format!("actor {slot} may crash, but actor {} may not", by[slot]));
        }
    }

    /// Whether the outcome `other` is the renamed form of `one`.
    fn is_form(&mut self, generator: usize, one: u32, other: u32) -> bool {
        if one == NONE || other == NONE {
            return one == other;
        }
        let [first, second] =
            [one, other].map(|outcome| self.space.tables.outcomes.transition(outcome));
        let messages = |transition: &LocalTransition| {
            let closing = transition.broken.iter().filter_map(|(_, closing)| *closing);
            transition.sent.iter().copied().chain(closing).collect::<Vec<_>>()
        };
        let is_form = first.beyond == second.beyond
            && first.tells_clients == second.tells_clients
            && self.pair_up(generator, Item::Local, &[first.after], vec![second.after])
            && self.pair_up(generator, Item::Message, &messages(first), messages(second));
        if is_form {
            *entry(&mut self.forms[generator][Item::Outcome as usize], one) = Some(other);
        }
        is_form
    }

    /// Whether `others` are the renamed forms of `ones`, in any order. Remembers the forms that it finds.
    fn pair_up(
        &mut self,
        generator: usize,
        item: Item,
        ones: &[Number],
        mut others: Vec<Number>,
    ) -> bool {
        for &one in ones {
            let place = match self.form(generator, item, one) {
                Some(form) => others.iter().position(|other| *other == form),
                None => {
                    let wanted = self.hash(item, one, self.generators.renamings[generator]);
                    others.iter().position(|other| self.hash(item, *other, 0) == wanted)
                }
            };
            let Some(place) = place else { return false };
            *entry(&mut self.forms[generator][item as usize], one) =
                Some(others.swap_remove(place));
        }
        others.is_empty()
    }

    fn hash(&mut self, item: Item, number: Number, renaming: usize) -> Fingerprint {
        let kind = if let Item::Local = item { Kind::Local } else { Kind::Envelope };
        let hash = || {
            self.space
                .machine
                .renamed(&self.space.piece(kind, number), &self.symmetry.renamings[renaming])
        };
        match renaming {
            0 => *entry(&mut self.hashes[item as usize], number).get_or_insert_with(hash),
            _ => hash(),
        }
    }

    fn describe(&self, local: Number, input: Input<Number>) -> String {
        let space = self.space;
        let text = |kind, number| space.machine.describe(&space.piece(kind, number));
        let cause = match input {
            Input::Message(message) => text(Kind::Envelope, message),
            Input::Timeout(_) => "a timeout".to_owned(),
            Input::Random(..) => "a random choice".to_owned(),
            Input::Client(number) => format!("command {number}"),
            Input::Crash => "a crash".to_owned(),
            Input::Restart => "a restart".to_owned(),
        };
        let effect =
            space.tables.outcomes.find(local, input).map_or("does nothing".to_owned(), |outcome| {
                let LocalTransition { after, sent, .. } =
                    &**space.tables.outcomes.transition(outcome);
                let sent: Vec<_> =
                    sent.iter().map(|message| text(Kind::Envelope, *message)).collect();
                format!("becomes {} and sends [{}]", text(Kind::Local, *after), sent.join(", "))
            });
        let slot = space.tables.locals.item(local).0.0;
        format!("on {cause}, actor {slot} in the state {} {effect}", text(Kind::Local, local))
    }

    fn refuse(&mut self, difference: &str) {
        self.mistake.get_or_insert_with(|| {
            format!(
                "{CONTRADICTS_ITSELF}: actors that `interchangeable` returns behave differently:\n  {difference}\n\
                 Correct the handler or `interchangeable`, or search without symmetry. Indices of actors, and sets of \
                 them, have to be serialized with the marks of `renaming`"
            )
        });
    }
}
