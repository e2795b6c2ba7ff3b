//! Explains an example of a `sometimes` property of gossip in one sentence, which names the sites that reach the
//! property, and the steps in which they act.

use checker::system::{Course, Place, Witness};
use stateright::actor::Id;

use super::Cluster;
use super::labels::all;
use super::properties::{differing, wrote_at_once};
use super::state::{Key, State};

/// The path that is explained.
type Run<'a> = Course<'a, Cluster>;

pub(super) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    match property {
        "an update has reached everybody" | "a deletion has reached everybody" => {
            let (_, first) = run.last().running().next()?;
            let places = run.last().running().flat_map(|site| has(run, site).0);
            Some(Witness::all(places).say(format!(" all have {}", all(&first.entries))))
        }
        "two sites write at once" => {
            let both = run.pair(|one, other| wrote_at_once(one.1, other.1))?;
            let sentence = Witness::each(both.map(|site| has(run, site)));
            Some(sentence.say(": neither writer knew of the other"))
        }
        "a value is written twice" => {
            let is_second = |state: &State| {
                state.entries.get(&Key(0)).is_some_and(|one| one.version.number == 2)
            };
            let (places, what) = has(run, run.who(|_, state| is_second(state))?);
            Some(Witness::all(places).say(format!(" {what}, a second version of the same value")))
        }
        "a rumour dies before all have heard it" => {
            let (one, other) = differing(run.last())?;
            let [one, other] =
                [one, other].map(|id| Some(has(run, (id, run.last().state_of(id)?))));
            Some(Witness::each([one?, other?]).say(", but no site tells a rumour any more"))
        }
        _ => None,
    }
}

/// Finds the step since which a site has its present entries, and says which entries these are.
fn has(run: &Run<'_>, (id, now): (Id, &State)) -> (Vec<Place>, String) {
    let what = match now.entries.is_empty() {
        true => "has nothing".to_owned(),
        false => format!("has {}", all(&now.entries)),
    };
    (Vec::from_iter(run.is(id, &what, |state| state.entries == now.entries)), what)
}
