//! Explains a violation of a property of gossip in one sentence, which names the sites that cause the
//! violation, and the steps in which they act.

use checker::system::{Course, Place, View, Witness};
use stateright::actor::Id;

use super::Cluster;
use super::properties::{
    conflicting_version, deaf_at_end, different_at_end, differing, outdated_at_end,
    unordered_entries, wrong_rumour,
};
use super::state::State;
use crate::protocols::shared::Name;

/// The path that is explained.
type Run<'a> = Course<'a, Cluster>;

pub(super) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    let view = View { protocol: run.protocol, state: run.last() };
    match property {
        "no version goes back" => {
            let place = done(run, run.aux().went_back?, "went back");
            Some(Witness::of(place).say(" has an older version than it had before"))
        }
        "no rumour goes back to whom it came from" => {
            let place = done(run, run.aux().told_back?, "told it back");
            Some(
                Witness::of(place)
                    .say(" tells a rumour to the site from which it first heard this rumour"),
            )
        }
        "a version has one value" => {
            let [one, other] =
                run.pair(|one, other| conflicting_version(one.1, other.1).is_some())?;
            let version = conflicting_version(one.1, other.1)?;
            let both = [one, other].into_iter().filter_map(|(id, now)| has(run, id, now));
            Some(
                Witness::all(both)
                    .say(format!(" have different values for the same version {version}")),
            )
        }
        "two that have compared are equal" => {
            let (one, other) = run.aux().compared?;
            Some(differ(
                run,
                (one.id(), other.id()),
                " have compared their databases, but still have different entries",
            ))
        }
        "of two entries one is newer" => {
            let [one, other] =
                run.pair(|one, other| unordered_entries(run.protocol, one.1, other.1).is_some())?;
            let (mine, theirs) = unordered_entries(run.protocol, one.1, other.1)?;
            let both = [one, other].into_iter().filter_map(|(id, now)| has(run, id, now));
            let text = format!(" have {mine} and {theirs}, and neither entry replaces the other");
            Some(Witness::all(both).say(text))
        }
        "anti-entropy mends what rumours have missed" => {
            let text = " keep different entries, however often all sites compare their databases from now on";
            Some(differ(run, different_at_end(&view)?, text))
        }
        "the newest entries win everywhere" => {
            let text = " does not get the newest entries, however often all sites compare their databases from now on";
            Some(Witness::of(has_entries(run, outdated_at_end(&view)?)).say(text))
        }
        "a rumour lasts as long as it should" => {
            let wrong = |id, state: &State| wrong_rumour(id, state, run.aux());
            let (id, (key, mistake)) =
                run.last().running().find_map(|(id, state)| Some((id, wrong(id, state)?)))?;
            let place = run.since(id, "breaks the rule", |state| {
                let site = state.state_of(id);
                site.is_some_and(|site| wrong_rumour(id, site, &state.aux).is_some())
            });
            Some(Witness::of(place).say(format!(" {mistake} the rumour about {key}")))
        }
        "a new rumour is heard" => {
            let text = " never hears a rumour that another site still tells";
            Some(Witness::of(has_entries(run, deaf_at_end(&view)?)).say(text))
        }
        "a ring converges in time and not before" => {
            let text = format!(" after {} pushes", run.aux().pushes);
            Some(match differing(run.last()) {
                Some(two) => differ(run, two, &format!(" have different entries{text}")),
                None => Witness::of(run.made("the last push", |state| differing(state).is_none()))
                    .say(format!(" gives all sites the same entries{text}, but n sites in a ring need 2(n - 1)")),
            })
        }
        _ => None,
    }
}

/// Finds the step in which `site` went back to an older version, or told a rumour back to its source. Since
/// this step, the history names the site in `went_back` or `told_back`. `what` describes the violation in a few
/// words.
fn done(run: &Run<'_>, site: Name, what: &str) -> Place {
    run.since(site.id(), what, |state| {
        [state.aux.went_back, state.aux.told_back].contains(&Some(site))
    })
}

/// Finds the step since which a site has its present entries. `now` is its present state.
fn has(run: &Run<'_>, id: Id, now: &State) -> Option<Place> {
    run.is(id, "has it", |state| state.entries == now.entries)
}

/// Finds the step since which a site has its present entries, or since which it is down.
fn has_entries(run: &Run<'_>, id: Id) -> Place {
    let place = run.last().state_of(id).and_then(|now| has(run, id, now));
    place.unwrap_or_else(|| run.since(id, "is down", |state| state.state_of(id).is_none()))
}

fn differ(run: &Run<'_>, (one, other): (Id, Id), text: &str) -> Witness {
    Witness::all([one, other].map(|id| has_entries(run, id))).say(text)
}
