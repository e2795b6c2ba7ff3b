//! Mistakes in protocols that call actors interchangeable. Both the bounded search and that with unbounded faults report
//! them.

use std::borrow::Cow;
use std::sync::Arc;

use crate::common::limited;
use checker::oracle::{self, Exploration};
use checker::system::{Environment, Event, Property, Protocol, System, SystemState};
use checker::{Engine, Limits, Report, SearchError, Watch, search_system};
use stateright::actor::{Actor, Id, Out};

/// Actor that greets all others when a client tells it to.
#[derive(Clone, Copy, Debug)]
struct Greeter {
    mistake: Mistake,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Mistake {
    /// The local state has a field that is not serialized.
    Skips,
    /// The local state has the index of an actor as a plain number, which a renaming of actors does not
    /// change.
    PlainIndex,
    /// Only the actor whose index is the number of the view reacts, as a primary does.
    PrimaryByIndex,
    /// Only the first actor may crash.
    OneCrashes,
    /// No mistake: the local state has the index of an actor as an `Id`.
    None,
    /// No mistake: an actor greets one of the others at random.
    NoneWithChoice,
}

const GREETERS: usize = 3;

#[derive(Clone, Debug, Default, PartialEq, Eq, Hash, serde::Serialize)]
struct Memory {
    #[serde(skip)]
    greeted: u8,
    greeter: Option<Id>,
    number: usize,
}

impl Actor for Greeter {
    type Msg = bool;
    type Timer = ();
    type State = Memory;
    type Storage = ();
    type Random = Id;

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Memory {
        Memory::default()
    }

    fn on_random(&self, _: Id, _: &mut Cow<Memory>, peer: &Id, o: &mut Out<Self>) {
        o.send(*peer, false);
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Memory>, src: Id, told: bool, o: &mut Out<Self>) {
        if told {
            let others = (0..GREETERS).map(Id::from).filter(|other| *other != id);
            match self.mistake {
                Mistake::NoneWithChoice => o.choose_random("peer", others.collect()),
                _ => others.for_each(|other| o.send(other, false)),
            }
        }
        match self.mistake {
            Mistake::Skips => state.to_mut().greeted += 1,
            Mistake::PlainIndex if !told => state.to_mut().number = usize::from(src) + 1,
            Mistake::PrimaryByIndex if usize::from(id) == state.number % GREETERS => {
                state.to_mut().number += 1
            }
            Mistake::None | Mistake::NoneWithChoice if !told => state.to_mut().greeter = Some(src),
            _ => {}
        }
    }
}

impl Protocol for Greeter {
    type Actor = Greeter;
    type Aux = ();

    fn actors(&self) -> Vec<Greeter> {
        vec![*self; GREETERS]
    }

    fn environment(&self) -> Environment {
        let crashes = u8::from(self.mistake == Mistake::OneCrashes);
        Environment { commands: 2, crashes, ..Environment::default() }
    }

    fn properties(&self) -> Vec<Property<Greeter>> {
        Vec::new()
    }

    fn initial_aux(&self) {}

    fn command(&self, _: u8) -> Option<bool> {
        Some(true)
    }

    fn may_crash(&self, actor: Id) -> bool {
        self.mistake != Mistake::OneCrashes || usize::from(actor) == 0
    }

    fn interchangeable(&self) -> Vec<usize> {
        (0..GREETERS).collect()
    }
}

type Found = Result<Report<SystemState<Greeter>, Event<Greeter>>, SearchError>;

fn explored(mistake: Mistake) -> (Found, Exploration) {
    let system = Arc::new(System::new(Greeter { mistake }).expect("a system"));
    let truth = oracle::explore(&*system, 10_000).expect("a small system");
    let options = limited(Engine::Quorate, Limits::default());
    (search_system(&system, &options, &Watch::new()), truth)
}

#[test]
fn symmetry_reduction_counts_all_states_of_a_correct_protocol() {
    for correct in [Mistake::None, Mistake::NoneWithChoice] {
        let (found, truth) = explored(correct);
        let report = found.expect("a report");
        assert_eq!(report.distinct, truth.distinct);
        assert!(report.explored * 4 < truth.distinct);
    }
}

#[test]
fn a_field_that_is_not_serialized_is_an_error() {
    let (found, _) = explored(Mistake::Skips);
    match found {
        Err(SearchError::Panicked { message }) => assert!(message.contains("serialize alike")),
        other => panic!("{other:?}"),
    }
}

#[test]
fn actors_that_differ_are_an_error_in_both_searches() {
    for mistake in [Mistake::PlainIndex, Mistake::PrimaryByIndex, Mistake::OneCrashes] {
        let unbounded = System::new(Greeter { mistake }).expect("a system").with_unbounded_faults();
        let options = limited(Engine::Quorate, Limits::default());
        let with_sets = search_system(
            &Arc::new(unbounded.expect("an unordered network")),
            &options,
            &Watch::new(),
        );
        for found in [explored(mistake).0, with_sets] {
            let error = found.expect_err("no verdict").to_string();
            assert!(
                error.contains("`interchangeable` returns behave differently"),
                "{mistake:?}: {error}"
            );
        }
    }
}
