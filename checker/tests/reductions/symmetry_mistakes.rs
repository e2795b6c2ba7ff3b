//! Mistakes in how a protocol serializes its states for symmetry reduction. A search reports a field
//! that is not serialized. An index that is not marked as an actor only shows in a comparison with a
//! search without symmetry reduction.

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
    /// No mistake: the local state has the index of an actor as an `Id`.
    None,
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
    type Random = ();

    fn on_start(&self, _: Id, _: &Option<()>, _: &mut Out<Self>) -> Memory {
        Memory::default()
    }

    fn on_msg(&self, id: Id, state: &mut Cow<Memory>, src: Id, told: bool, o: &mut Out<Self>) {
        if told {
            let others = (0..GREETERS).map(Id::from).filter(|other| *other != id);
            others.for_each(|other| o.send(other, false));
        }
        match self.mistake {
            Mistake::Skips => state.to_mut().greeted += 1,
            Mistake::PlainIndex if !told => state.to_mut().number = usize::from(src) + 1,
            Mistake::None if !told => state.to_mut().greeter = Some(src),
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
        Environment { commands: 2, ..Environment::default() }
    }

    fn properties(&self) -> Vec<Property<Greeter>> {
        Vec::new()
    }

    fn initial_aux(&self) {}

    fn command(&self, _: u8) -> Option<bool> {
        Some(true)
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
    let (found, truth) = explored(Mistake::None);
    let report = found.expect("a report");
    assert_eq!(report.distinct, truth.distinct);
    assert!(report.explored * 4 < truth.distinct);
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
fn an_actor_index_that_is_not_marked_changes_the_number_of_states() {
    let (found, truth) = explored(Mistake::PlainIndex);
    assert_ne!(found.expect("a report").distinct, truth.distinct);
}
