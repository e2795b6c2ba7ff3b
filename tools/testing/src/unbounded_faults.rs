//! The oracles of the search with unbounded faults. They compare the reachable combinations of local states and history.

use std::any::Any;
use std::borrow::Cow;
use std::cell::RefCell;
use std::collections::HashSet;
use std::sync::Arc;

use checker::stateright::Model;
use checker::system::renaming::{renamed, renamings};
use checker::system::{
    Condition, Event, Local, Network, Property, Protocol, System, SystemState, View,
};
use checker::{Limits, Options, Watch, search_system};

type Combination<P> = (Vec<Arc<Local<<P as Protocol>::Actor>>>, Arc<<P as Protocol>::Aux>);
pub type Combinations<P> = HashSet<Combination<P>>;

thread_local! {
    /// What a property has seen. Conditions are plain functions, and have no other place for it.
    static SEEN: RefCell<Box<dyn Any>> = RefCell::new(Box::new(()));
}

/// Returns what a search on one thread evaluates, and whether it has found a path for each property.
fn searched<P: Protocol>(
    system: System<P>,
    symmetry: bool,
    limits: Limits,
) -> (Combinations<P>, Vec<bool>) {
    let collect = |view: &View<'_, P>| {
        let combination = (view.state.locals.clone(), view.state.aux.clone());
        SEEN.with_borrow_mut(|seen| {
            seen.downcast_mut::<Combinations<P>>().map(|seen| seen.insert(combination))
        })
        .is_some()
    };
    let system =
        Arc::new(system.with_property(Property::always("seen", "", Condition::System(collect))));
    SEEN.set(Box::new(Combinations::<P>::new()));
    let options = Options { threads: 1, keep_going: true, symmetry, limits, ..Options::default() };
    let report = search_system(&system, &options, &Watch::new()).expect("a report");
    assert!(report.complete || report.cut.is_some(), "the search has given up");
    let seen = SEEN.replace(Box::new(())).downcast().expect("combinations");
    (*seen, report.properties.iter().map(|property| property.path.is_some()).collect())
}

/// Number of states after which the oracle takes a step at once if it only adds messages. With all subsets of such
/// messages, the small scope of Basic Paxos would need many gigabytes.
const MOST_PLAIN: usize = 100_000;

/// Explores single states whose network is a growing set. Returns `None` if there are more than `most`.
fn with_growing_network<P: Protocol>(
    system: &System<P>,
    most: usize,
) -> Option<HashSet<SystemState<P>>> {
    let lifted = &system.unbounded_faults().expect("unbounded faults").lifted;
    let uncounted = |mut state: SystemState<P>| {
        let Network::Unordered(messages) = &mut state.network else { unreachable!() };
        messages.iter_mut().for_each(|(_, copies)| *copies = 1);
        let spent = &mut state.spent;
        let faults = [
            ("crashes", &mut spent.crashes),
            ("restarts", &mut spent.restarts),
            ("duplicates", &mut spent.duplicates),
        ];
        let timers =
            system.environment().timers.iter().map(|(name, _)| *name).zip(&mut spent.timers);
        timers
            .chain(faults)
            .filter(|(name, _)| lifted.contains(name))
            .for_each(|(_, count)| *count = 0);
        state
    };
    let mut open: Vec<_> = system.init_states().into_iter().map(uncounted).collect();
    let mut seen: HashSet<_> = open.iter().cloned().collect();
    while let Some(state) = open.pop() {
        let mut events = Vec::new();
        system.actions(&state, &mut events);
        events.retain(|event| !matches!(event, Event::Deliver(_) | Event::Drop(_)));
        let next =
            events.into_iter().filter_map(|event| system.next_state(&state, event)).map(uncounted);
        let mut next: Vec<_> = next.collect();
        let only_sends = |next: &SystemState<P>| {
            next.network != state.network
                && (&next.locals, &next.aux, &next.spent)
                    == (&state.locals, &state.aux, &state.spent)
        };
        if seen.len() > MOST_PLAIN
            && let Some(larger) = next.iter().position(only_sends)
        {
            next = vec![next.swap_remove(larger)];
        }
        open.extend(next.into_iter().filter(|next| seen.insert(next.clone())));
        if seen.len() > most {
            return None;
        }
    }
    Some(seen)
}

/// Removes from each history what concerns only the last event.
fn lasting<P: Protocol>(protocol: &P, all: &Combinations<P>) -> Combinations<P> {
    let forget = |(locals, history): &Combination<P>| {
        let mut history = Cow::Borrowed(&**history);
        protocol.begin_event(&mut history);
        (locals.clone(), Arc::new(history.into_owned()))
    };
    all.iter().map(forget).collect()
}

/// Counts combinations once if they differ only in names.
fn orbits<P: Protocol>(system: &System<P>, all: &Combinations<P>) -> usize {
    let renamings = renamings(&system.protocol().interchangeable(), system.actors());
    let form = |(locals, history): &Combination<P>, by: &[usize]| {
        let mut parts = vec![renamed(&**history, by); by.len() + 1];
        locals.iter().zip(by).for_each(|(local, slot)| parts[*slot] = renamed(&**local, by));
        parts
    };
    let least = all.iter().map(|one| renamings.iter().map(|by| form(one, by)).min());
    least.collect::<HashSet<_>>().len()
}

/// Asserts that the search of a system with unbounded faults equals one with a growing network, and returns what they
/// reach. Returns `None` if that has more than `most` states.
pub fn assert_exact<P: Protocol>(
    new: &dyn Fn() -> System<P>,
    most: usize,
    case: &str,
) -> Option<Combinations<P>> {
    let system = new();
    let protocol = system.protocol();
    let states = with_growing_network(&system, most)?;
    let truth: Combinations<P> =
        states.iter().map(|state| (state.locals.clone(), state.aux.clone())).collect();
    let (found, has_path) = searched(new(), false, Limits::default());
    assert_eq!(truth.difference(&found).next(), None, "{case}: missed");
    let truth = lasting(protocol, &truth);
    assert_eq!(lasting(protocol, &found).difference(&truth).next(), None, "{case}: invented");

    let undeclared = &system.unbounded_faults()?.undeclared;
    for (property, has_path) in system.described_properties().iter().zip(has_path) {
        let wanted = property.kind == checker::system::Kind::Sometimes;
        let is_shown =
            || states.iter().any(|state| property.is_satisfied(protocol, state) == wanted);
        assert!(
            undeclared.contains(&property.name) || has_path == is_shown(),
            "{case}: {}",
            property.name
        );
    }
    if !protocol.interchangeable().is_empty() {
        let reduced = lasting(protocol, &searched(new(), true, Limits::default()).0);
        assert!(reduced.is_subset(&truth), "{case}: invented with symmetry");
        assert_eq!(
            orbits(&system, &reduced),
            orbits(&system, &truth),
            "{case}: missed with symmetry"
        );
    }
    Some(truth)
}

/// Asserts that the first `most` states of a bounded search are among the result of [`assert_exact`].
pub fn assert_contains<P: Protocol>(
    unbounded: &Combinations<P>,
    new: &dyn Fn() -> System<P>,
    most: usize,
    case: &str,
) {
    let limits = Limits { states: Some(most as u64), depth: Some(60), ..Limits::default() };
    let found = lasting(new().protocol(), &searched(new(), false, limits).0);
    assert_eq!(
        found.difference(unbounded).next(),
        None,
        "{case}: only the bounded search reaches this"
    );
}
