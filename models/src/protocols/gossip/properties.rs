//! Properties of gossip. `sometimes` properties make sure that the model reaches the interesting situations,
//! because a model that does nothing would violate no other property.

use std::sync::Arc;

use checker::system::{Condition, Network, Property, Returning, SystemState, View};
use stateright::actor::Id;

use super::algorithm::versions;
use super::ghost_history::History;
use super::scopes::{Answer, Direction, Partners};
use super::state::{Entries, Entry, Key, Message, Rumours, State, Timer, Version, Versions};
use super::{Bounds, Cluster};
use crate::protocols::shared::Name;

/// Returns the properties that are checked in scopes with these bounds.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Cluster>> {
    let mut properties = version_properties();
    let compares = bounds.has_anti_entropy() && bounds.partners == Partners::Anybody;
    if compares && bounds.contacts_are_atomic() && bounds.direction == Direction::PushPull {
        properties.push(Property::always(
            "two that have compared are equal",
            "after a push-pull, both sites have the same entries",
            Condition::System(|view: &View<'_, Cluster>| {
                let Some((one, other)) = view.state.aux.compared else { return true };
                let entries = |id| view.state.state_of(id).map(|state| &state.entries);
                entries(one.id()) == entries(other.id())
            }),
        ));
    }
    if bounds.has_rumours() {
        properties.push(Property::always(
            "no rumour goes back to whom it came from",
            "no site tells a rumour to the site from which it first heard this rumour",
            Condition::Aux(|_, history: &History| history.told_back.is_none()),
        ));
    }
    if compares {
        properties.push(Property::always(
            "of two entries one is newer",
            "if two sites have different entries for a key, one of the entries is newer, and replaces the other",
            Condition::Pair(
                |cluster: &Cluster, (_, one): (Id, &State), (_, other): (Id, &State)| {
                    unordered_entries(cluster, one, other).is_none()
                },
            ),
        ));
    }
    if compares && bounds.has_rumours() {
        properties.push(Property::always(
            "anti-entropy mends what rumours have missed",
            "when no site tells a rumour any more, crashed sites have restarted, and every site has \
             compared with every other one, all sites have the same entries",
            Condition::System(|view| different_at_end(view).is_none()),
        ));
    }
    if bounds.is_closed_ring() {
        properties.push(Property::always(
            "a ring converges in time and not before",
            "in a ring of n sites that push in turn, all have the same entries after 2(n - 1) pushes, and not earlier",
            Condition::System(|view| {
                let needed = view.protocol.site.bounds.pushes_until_equal();
                let is_time = view.state.aux.pushes >= needed;
                is_time == differing(view.state).is_none()
            }),
        ));
    }
    // If a comparison gives entries to only one of two sites, their databases can differ afterwards. Only the end of a
    // run shows whether the comparisons work.
    let is_one_way = compares && bounds.direction != Direction::PushPull;
    if is_one_way || (bounds.audit == 1 && bounds.has_anti_entropy()) {
        properties.push(Property::always(
            "the newest entries win everywhere",
            "when every site has compared with every other one, and no further fault happens, all sites have the \
             newest version of each key",
            Condition::System(|view| outdated_at_end(view).is_none()),
        ));
    }
    if bounds.audit == 1 && bounds.has_rumours() {
        properties.extend(audited_rumours(bounds));
    }
    properties.extend(reachability(bounds));
    properties
}

/// Returns the properties about the versions of entries, which hold within all bounds.
fn version_properties() -> Vec<Property<Cluster>> {
    vec![
        Property::always(
            "a version has one value",
            "two sites with the same version of a key have the same value for it",
            Condition::Pair(|_, (_, one), (_, other): (Id, &State)| {
                conflicting_version(one, other).is_none()
            }),
        ),
        Property::always(
            "no version goes back",
            "no site replaces its version of a key by an older version; a deletion is a version, too",
            Condition::Aux(|_, history: &History| history.went_back.is_none()),
        ),
    ]
}

/// Returns the properties about rumours that only the bound `audit` adds.
fn audited_rumours(bounds: &Bounds) -> Vec<Property<Cluster>> {
    let mut properties = vec![Property::always(
        "a rumour lasts as long as it should",
        "a site tells each update that is new to it, until k contacts in a row were needless, a coin toss ends the \
         rumour, or a newer entry replaces it",
        Condition::ActorAndAux(|_, id, state: &State, history: &History| {
            wrong_rumour(id, state, history).is_none()
        }),
    )];
    // With more sites, a rumour can end before all have heard it, even if no fault happens.
    if bounds.answer == Answer::Feedback && bounds.sites <= 3 {
        properties.push(Property::always(
            "a new rumour is heard",
            "if a site tells an update that only this site and its source know, and no further fault happens, rumours \
             without anti-entropy bring it to all of at most three sites",
            Condition::System(|view| deaf_at_end(view).is_none()),
        ));
    }
    properties
}

fn reachability(bounds: &Bounds) -> Vec<Property<Cluster>> {
    let Bounds { sites, writes, deletes, rewrites, crashes, restarts, .. } = *bounds;
    let is_ring = bounds.partners == Partners::Ring;
    let is_whole = bounds.contacts_are_atomic();
    // Decides whether a rumour can die before all sites know it. If sites answer, and there are at most three
    // sites, a rumour can die only by a crash. A site that has heard the rumour does not tell it back, so the
    // third site is the only one that it can tell, and it continues until that site answers.
    let may_die = bounds.answer == Answer::Blind
        || sites >= 4
        || (crashes >= 1 && (restarts >= 1 || sites >= 3));
    let asked = [
        (
            is_ring || (is_whole && writes >= 1),
            Property::sometimes(
                "an update has reached everybody",
                "all sites run, and have the same entries",
                Condition::System(|view: &View<'_, Cluster>| {
                    let all = view.state.running().count() == view.state.locals.len();
                    let mut states = view.state.running();
                    all && states.any(|(_, state)| !state.entries.is_empty())
                        && differing(view.state).is_none()
                }),
            ),
        ),
        (
            writes >= 2 && bounds.keys == 1,
            Property::sometimes(
                "two sites write at once",
                "two updates of a key have the same number, since neither writer knew of the other",
                Condition::Pair(|_, (_, one), (_, other)| wrote_at_once(one, other)),
            ),
        ),
        (
            is_whole && writes >= 1 && deletes >= 1,
            Property::sometimes(
                "a deletion has reached everybody",
                "a client has deleted a value, and all sites have the same tombstone",
                Condition::System(|view| {
                    // The first version of a key that had a value cannot be a deletion.
                    let is_deleted = |state: &State| {
                        let entry = state.entries.get(&Key(0));
                        entry.is_some_and(|entry| entry.value.is_none() && entry.version.number > 1)
                    };
                    view.state.running().all(|(_, state)| is_deleted(state))
                        && view.state.running().count() == view.state.locals.len()
                }),
            ),
        ),
        (
            rewrites >= 1 && deletes == 0 && (1..=bounds.keys).contains(&writes),
            Property::sometimes(
                "a value is written twice",
                "a client writes the value that a key already has, which makes a second version of it",
                Condition::Actor(|_, _, state: &State| {
                    let is_second = |entry: &Entry| entry.version.number == 2;
                    state.entries.get(&Key(0)).is_some_and(is_second)
                }),
            ),
        ),
        (
            bounds.has_rumours() && is_whole && writes >= 1 && may_die,
            Property::sometimes(
                "a rumour dies before all have heard it",
                "no site tells a rumour any more, and two sites have different entries",
                Condition::System(|view| !is_told(view) && differing(view.state).is_some()),
            ),
        ),
    ];
    asked.into_iter().filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

/// Finds a version for which two sites have different values, although a version should have one value only.
pub(super) fn conflicting_version(one: &State, other: &State) -> Option<Version> {
    let found = one.entries.iter().find(|(key, entry)| {
        let same = other.entries.get(*key).filter(|same| same.version == entry.version);
        same.is_some_and(|same| same.value != entry.value)
    });
    found.map(|(_, entry)| entry.version)
}

pub(super) fn wrote_at_once(one: &State, other: &State) -> bool {
    one.entries.iter().any(|(key, entry)| {
        let other = other.entries.get(key).map(|other| other.version);
        other.is_some_and(|other| other.number == entry.version.number && other != entry.version)
    })
}

/// Finds two running sites whose databases differ.
pub(super) fn differing(state: &SystemState<Cluster>) -> Option<(Id, Id)> {
    let mut running = state.running();
    let (first, one) = running.next()?;
    running.find(|(_, other)| other.entries != one.entries).map(|(id, _)| (first, id))
}

/// Finds a key for which two sites have different entries, although neither entry counts as newer. The two
/// sites would keep these entries for ever. Returns both entries.
pub(super) fn unordered_entries(
    cluster: &Cluster,
    one: &State,
    other: &State,
) -> Option<(Entry, Entry)> {
    let site = &cluster.site;
    one.entries.iter().find_map(|(key, mine)| {
        let theirs = other.entries.get(key).filter(|theirs| *theirs != mine)?;
        let is_decided = site.is_newer(mine.version, Some(theirs.version))
            || site.is_newer(theirs.version, Some(mine.version));
        (!is_decided).then_some((*mine, *theirs))
    })
}

/// Returns whether any running site still tells a rumour.
fn is_told(view: &View<'_, Cluster>) -> bool {
    let tells = |state: &State| state.rumours.get().is_some_and(|rumours| !rumours.is_empty());
    view.state.running().any(|(_, state)| tells(state))
}

/// Finds two sites that stay different even if all sites compare their databases again and again. Returns
/// `None` while a site still tells a rumour.
pub(super) fn different_at_end(view: &View<'_, Cluster>) -> Option<(Id, Id)> {
    let is_down = view.state.running().count() < view.state.locals.len();
    if is_told(view) || (!is_down && differing(view.state).is_none()) || !view.is_quiet() {
        return None;
    }
    let after = view.after_calm(Returning::Everybody, |timer| matches!(timer, Timer::Compare(_)));
    differing(&after)
}

/// Returns the newest version of each key that any site has ever had.
fn newest(history: &History) -> Versions {
    let mut newest = Versions::new();
    for (key, version) in history.highest.iter().flatten() {
        let known = newest.entry(*key).or_insert(*version);
        *known = (*known).max(*version);
    }
    newest
}

/// Finds a running site that lacks the newest version of a key.
fn outdated(state: &SystemState<Cluster>) -> Option<Id> {
    let newest = newest(&state.aux);
    state.running().find(|(_, site)| versions(&site.entries) != newest).map(|(id, _)| id)
}

/// Finds a site that lacks the newest version of a key even if all sites compare their databases again and again.
pub(super) fn outdated_at_end(view: &View<'_, Cluster>) -> Option<Id> {
    let is_down = view.state.running().count() < view.state.locals.len();
    if (!is_down && outdated(view.state).is_none()) || !view.is_quiet() {
        return None;
    }
    let mut state = view.state.clone();
    if view.protocol.site.bounds.partners == Partners::Ring {
        replace_lost_turn(&mut state);
    }
    let view = View { protocol: view.protocol, state: &state };
    outdated(&view.after_calm(Returning::Everybody, |timer| matches!(timer, Timer::Compare(_))))
}

/// Lets the first site of a ring begin again if no site has its turn, because a push was lost.
fn replace_lost_turn(state: &mut SystemState<Cluster>) {
    let mut running = state.locals.iter().filter_map(|local| local.running.as_ref());
    if running.all(|site| site.timers.is_empty())
        && let Some(first) = &mut Arc::make_mut(&mut state.locals[0]).running
    {
        first.timers.push(Timer::Compare(Name(1)));
    }
}

/// Finds a rumour that a site tells although it should not, or does not tell although it should. Returns its key, and
/// the mistake in a few words.
pub(super) fn wrong_rumour(
    id: Id,
    state: &State,
    history: &History,
) -> Option<(Key, &'static str)> {
    let expected = history.expected.get()?.0.get(usize::from(id))?;
    let nothing = Rumours::new();
    let told = state.rumours.get().unwrap_or(&nothing);
    let keys = expected.keys().chain(told.keys());
    keys.copied().find_map(|key| match (expected.get(&key), told.get(&key)) {
        (expected, told) if expected == told => None,
        (Some(_), None) => Some((key, "does not tell")),
        (None, _) => Some((key, "still tells")),
        (Some(_), Some(_)) => {
            Some((key, "has miscounted the needless contacts or mistaken the source of"))
        }
    })
}

/// Finds a site that misses a new rumour even if no further fault happens. A rumour is new if only the site that tells
/// it has the entry, or only this site and the one from which it came. Every contact then reaches a site that does not
/// know the rumour, so the rumour cannot end.
pub(super) fn deaf_at_end(view: &View<'_, Cluster>) -> Option<Id> {
    let mut new = newest(&view.state.aux);
    new.retain(|key, version| is_new_rumour(view.state, *key, *version));
    if new.is_empty() || !view.is_quiet() {
        return None;
    }
    let view = View { protocol: view.protocol, state: &without_anti_entropy(view.state) };
    let after = view.after_calm(Returning::Everybody, |timer| matches!(timer, Timer::Tell(_)));
    let misses = |entries: &Entries| {
        new.iter().any(|(key, version)| entries.get(key).is_none_or(|has| has.version != *version))
    };
    after.running().find(|(_, site)| misses(&site.entries)).map(|(id, _)| id)
}

/// Returns the same state without the comparisons that are under way. A site that learns an update from one does not
/// tell it, and answers that the rumour is no news, so the rumour may rightly end before the third site has heard it.
fn without_anti_entropy(state: &SystemState<Cluster>) -> SystemState<Cluster> {
    let mut state = state.clone();
    if let Network::Unordered(in_flight) = &mut state.network {
        in_flight.retain(|(sent, _)| {
            matches!(sent.message, Message::Rumour { .. } | Message::Heard { .. })
        });
    }
    state
}

fn is_new_rumour(state: &SystemState<Cluster>, key: Key, version: Version) -> bool {
    let has = |id: Id| {
        let local = &state.locals[usize::from(id)];
        let running = local.running.as_ref().map(|running| &running.state.entries);
        let entry = running.or(local.storage.as_ref()).and_then(|entries| entries.get(&key));
        entry.is_some_and(|entry| entry.version == version)
    };
    let mut running = state.running();
    running.any(|(id, site)| {
        let Some(rumour) = site.rumours.get().and_then(|rumours| rumours.get(&key)) else {
            return false;
        };
        let others = (0..state.locals.len()).map(Id::from).filter(|other| *other != id);
        let mut listeners = others.filter(|other| rumour.from != Some(Name::of(*other)));
        has(id) && !listeners.any(has)
    })
}
