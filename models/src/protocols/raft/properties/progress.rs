//! Progress of clients and operators: how a run ends if no further fault happens. Properties of single states show that
//! a server did something wrong, but not that it failed to do something. Therefore these properties continue a run
//! without faults. That takes time for each state, so that they are off unless the bound `progress` is 1.

use checker::system::{Condition, Course, Property, Returning, SystemState, View, Witness};

use crate::protocols::raft::extensions::sessions;
use crate::protocols::raft::labels::command;
use crate::protocols::raft::state::{Name, Role, Servers, State, Timer};
use crate::protocols::raft::{Bounds, Cluster};

/// A state of the whole system.
type StateOfCluster = SystemState<Cluster>;

const COMMITS: &str = "a leader commits what a majority has";

/// Returns the properties about progress that hold within these bounds.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Cluster>> {
    if bounds.progress == 0 {
        return Vec::new();
    }
    let Bounds { changes, checks, transfers, .. } = *bounds;
    let asked = [
        (
            transfers > 0 && checks == 0 && changes == 0 && bounds.elections_end_in_event(),
            Property::always(
                "a leader hands over when asked",
                "if all servers run and no message is lost, a leader hands over to any server that an operator \
                 chooses (Ongaro 2014, 3.10)",
                Condition::System(|view| !is_led_by_all(view) || clinging(view).is_none()),
            ),
        ),
        (
            bounds.disk == 0,
            Property::always(
                COMMITS,
                "a leader commits an entry of its term as soon as it knows that a majority has it, also when the \
                 members have just changed",
                Condition::Actor(|cluster, id, state| {
                    !holds_commit_back(cluster, Name::of(id), state)
                }),
            ),
        ),
        (
            loses_no_request(bounds),
            Property::always(
                "every request is answered",
                "if no fault happens and the leader stays, every client whose request a server has accepted gets \
                 an answer",
                Condition::System(|view| {
                    waiting(view.state).is_none()
                        || leader(view.state).is_none()
                        || !view.is_quiet()
                        || waiting(&view.after_calm(Returning::Nobody, is_regular)).is_none()
                }),
            ),
        ),
    ];
    asked.into_iter().filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

/// Returns whether clients get an answer to every request within these bounds. If a leader or the follower that has
/// received a read can fail, or if the message in which the follower passes the read on can get lost, the client has
/// to send its request again.
fn loses_no_request(bounds: &Bounds) -> bool {
    let Bounds { terms, crashes, changes, transfers, disk, cuts, .. } = *bounds;
    let is_passed_on = bounds.anywhere == 0 || bounds.rounds == 0 && bounds.losses == 0;
    // A leader answers reads only after it has committed an entry of its own term.
    let commits = bounds.blank == 1;
    let is_calm = [crashes, changes, transfers, disk, cuts] == [0; 5];
    bounds.has_answers() && terms == 1 && commits && is_calm && is_passed_on
}

fn holds_commit_back(cluster: &Cluster, me: Name, state: &State) -> bool {
    let Role::Leader { match_index, .. } = &state.role else { return false };
    let mut open = state.commit_index + 1..=state.last_index();
    open.find(|index| state.term_at(*index) == Some(state.persistent.current_term)).is_some_and(
        |index| {
            let copies = (0..).map(Name).zip(match_index).filter(|(_, matched)| **matched >= index);
            let copies = copies.map(|(name, _)| name).fold(Servers::only(me), Servers::with);
            cluster.server().configuration(state).is_majority(copies, false)
        },
    )
}

/// Returns the running leader of the latest term, with its name.
fn leader(state: &StateOfCluster) -> Option<(Name, &State)> {
    let leaders = state.running().filter(|(_, server)| server.is_leader());
    let latest = leaders.max_by_key(|(_, server)| server.persistent.current_term)?;
    Some((Name::of(latest.0), latest.1))
}

/// Returns whether this timer fires without any fault: a leader sends messages again that may have been lost, or a
/// server applies committed entries.
fn is_regular(timer: &Timer) -> bool {
    matches!(timer, Timer::Heartbeat | Timer::Retry | Timer::Apply)
}

/// Returns whether all servers run, and none has a later term than the leader.
fn is_led_by_all(view: &View<'_, Cluster>) -> bool {
    let Some((_, leader)) = leader(view.state) else { return false };
    let term = leader.persistent.current_term;
    let followers =
        view.state.running().filter(|(_, server)| server.persistent.current_term <= term);
    followers.count() == view.state.locals.len()
}

/// Accepts the request of an operator to hand over to the server `TO`.
fn asks_for<const TO: u8>(timer: &Timer) -> bool {
    *timer == Timer::Transfer(Name(TO))
}

/// For each server, the function that accepts the request to hand over to it.
const REQUESTS: [fn(&Timer) -> bool; 7] = [
    asks_for::<0>,
    asks_for::<1>,
    asks_for::<2>,
    asks_for::<3>,
    asks_for::<4>,
    asks_for::<5>,
    asks_for::<6>,
];

/// Finds a server that does not lead in the end, although an operator has asked for it and no message was lost.
fn clinging(view: &View<'_, Cluster>) -> Option<Name> {
    // An earlier transfer first succeeds, or the leader gives it up after a timeout.
    let state = view.after_calm(Returning::Nobody, |timer| matches!(timer, Timer::Check));
    let view = View { protocol: view.protocol, state: &state };
    let requests = (0..).map(Name).zip(REQUESTS).take(view.state.locals.len());
    let mut failed = requests.filter(|(to, request)| {
        let after = view.after_calm(Returning::Nobody, *request);
        leader(&after).is_none_or(|(leader, _)| leader != *to)
    });
    failed.next().map(|(to, _)| to)
}

/// Finds a request whose client waits for an answer.
fn waiting(state: &StateOfCluster) -> Option<u8> {
    let clients = sessions::client_history(&state.aux)?;
    let mut calls = clients.calls().map(|(request, _)| *request);
    calls.find(|request| !clients.has_returned(*request))
}

/// Explains a violation of a property of this file: says how the run ends without further faults, and names the server
/// whose step has led to this.
pub(super) fn witness(property: &str, run: &Course<'_, Cluster>) -> Option<Witness> {
    let view = View { protocol: run.protocol, state: run.last() };
    let text = match property {
        "a leader hands over when asked" => {
            format!("no leader hands over to {}, although every message arrives", clinging(&view)?)
        }
        "every request is answered" => {
            let request = waiting(&view.after_calm(Returning::Nobody, is_regular))?;
            format!(
                "no client gets an answer to {}, although every message arrives",
                command(request)
            )
        }
        COMMITS => "a majority has an entry that the leader has not committed".to_owned(),
        _ => return None,
    };
    let properties = properties(&run.protocol.bounds);
    let violated = properties.iter().find(|known| known.name == property)?;
    let place = run.made(&*text, |state| !violated.is_satisfied(run.protocol, state));
    Some(Witness::default().say("after the step of ").and(place).say(format!(", {text}")))
}
