//! Texts for lines, steps and states, the picture of the servers, and the description of a line that no step explains.

use registry::{EpochEntry, EpochsOf, Picture};
use serde_json::{Value, json};

use super::goal::Goal;
use super::kernel::{Call, Fault, Step};
use super::line::{Event, Line, Message, Seen, Standing};
use super::run::{Path, Run, Stuck};
use super::state::{Role, State, last_zxid};
use crate::cluster::servers::{Names, Server, Servers};
use crate::lines::spool::Place;
use crate::validation::protocol::{Mismatch, NearStep, Passage};
use crate::validation::search::Steps;
use base::fields::differences;

/// Number of transactions at the end of each history that a picture shows, so that it fits beside the lines.
const SHOWN_TRANSACTIONS: u64 = 8;

fn message(message: Message) -> (&'static str, String) {
    let (kind, content) = match message {
        Message::NewEpoch(epoch) => ("NewEpoch", format!("({epoch})")),
        Message::NewLeader(epoch) => ("NewLeader", format!("({epoch})")),
        Message::Ack(zxid) => ("Ack", format!("({zxid})")),
        Message::Propose(zxid) => ("Propose", format!("({zxid})")),
        Message::Commit(zxid) => ("Commit", format!("({zxid})")),
        Message::Other => ("Message", String::new()),
    };
    (kind, format!("{kind}{content}"))
}

pub(super) fn passage(line: &Line) -> Option<Passage> {
    let (Event::Send(peer, content) | Event::Receive(peer, content)) = line.event else {
        return None;
    };
    let (kind, label) = message(content);
    Some(Passage { peer, is_sent: matches!(line.event, Event::Send(..)), kind, label })
}

/// Returns the variables that a line reports, with the names of Quorate's own lines.
fn variables(seen: &Seen) -> Value {
    let role = seen.role.map(|role| match role {
        Standing::Looking => "looking",
        Standing::Following(_) => "following",
        Standing::Prospective => "prospective leader",
        Standing::Established => "established leader",
    });
    let fields = [
        ("role", role.map(Value::from)),
        ("accepted_epoch", seen.accepted.map(Value::from)),
        ("current_epoch", seen.current.map(Value::from)),
        ("last_zxid", seen.last.map(|zxid| json!(zxid.to_string()))),
        ("delivered_zxid", seen.delivered.map(|zxid| json!(zxid.to_string()))),
    ];
    fields.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
}

fn seen(run: &Run<'_>, state: &State) -> Seen {
    let role = match state.role {
        Role::Looking => Standing::Looking,
        Role::Promised(leader) | Role::Following(leader, _) => Standing::Following(Some(leader)),
        Role::Discovering | Role::Synchronizing => Standing::Prospective,
        Role::Established => Standing::Established,
    };
    let tree = &run.kernel.tree;
    let (last, delivered) = (
        last_zxid(tree, state.written),
        last_zxid(tree, tree.prefix(state.history, state.delivered)),
    );
    Seen {
        accepted: Some(state.accepted),
        current: Some(state.current),
        last: Some(last),
        delivered: Some(delivered),
        role: Some(role),
    }
}

fn pairs(seen: &Seen) -> Vec<(String, String)> {
    let pair =
        |(name, value): (&String, &Value)| (name.replace('_', " "), registry::compact(value));
    variables(seen).as_object().into_iter().flatten().map(pair).collect()
}

/// Describes a line as a sentence without its subject.
pub(super) fn line(line: &Line, names: &Names) -> String {
    let shown: Vec<_> = pairs(&line.seen)
        .into_iter()
        .map(|(name, value)| if name == "role" { value } else { format!("{name} {value}") })
        .collect();
    let (shown, last) = (shown.join(", "), line.seen.last.unwrap_or_default());
    match line.event {
        Event::State => format!("reports: {shown}"),
        Event::Stored(_) if line.seen.role.is_some() => format!("reports: {shown}"),
        Event::Start => format!("starts: {shown}"),
        Event::Crash => "crashes".to_owned(),
        Event::Reconfigured => "changes the voters".to_owned(),
        Event::Election => format!("begins an election: {shown}"),
        Event::Stored(Some(before)) => format!("stores {last} directly after {before}"),
        Event::Stored(None) => format!("stores {last}"),
        Event::Snapshot(zxid) => format!("saves a snapshot at {zxid}"),
        Event::Proposed(zxid) => format!("proposes {zxid}"),
        Event::Supported(servers) => {
            format!("leads epoch {} with the support of {}", line.epoch(), names.list(servers))
        }
        Event::Send(to, sent) => format!("sends {} to {}", message(sent).1, names.of(to)),
        Event::Receive(from, received) => {
            format!("receives {} from {}", message(received).1, names.of(from))
        }
    }
}

pub(super) fn fields(run: &Run<'_>, server: Server) -> Option<Vec<(String, String)>> {
    Some(run.state(server)).filter(|state| !state.is_down).map(|state| pairs(&seen(run, state)))
}

pub(super) fn picture(run: &Run<'_>, servers: &[Server]) -> Picture {
    let of = |server: &Server| {
        let (state, tree) = (run.state(*server), &run.kernel.tree);
        let hidden = state.written.last.saturating_sub(SHOWN_TRANSACTIONS);
        let entry = |index| {
            let zxid = last_zxid(tree, tree.prefix(state.written, index));
            EpochEntry { epoch: zxid.epoch, counter: zxid.counter, label: String::new() }
        };
        let role = match state.role {
            _ if state.is_down => "down",
            Role::Looking => "looking",
            Role::Promised(_) | Role::Following(..) => "following",
            _ => "leading",
        };
        EpochsOf {
            name: run.names.of(*server).to_owned(),
            role: role.to_owned(),
            accepted_epoch: state.accepted,
            current_epoch: state.current,
            commit: state.delivered.saturating_sub(hidden),
            entries: (hidden + 1..=state.written.last).map(entry).collect(),
        }
    };
    Picture::Epochs { servers: servers.iter().map(of).collect() }
}

fn near_step(run: &Run<'_>, step: Step, fault: Fault) -> Option<NearStep> {
    let step = match step {
        Step::Lead(epoch) => format!("propose epoch {epoch}"),
        Step::Promise(leader, epoch) => {
            format!("follow {} in epoch {epoch}", run.names.subject(leader))
        }
        Step::CountPromises => "begin the epoch".to_owned(),
        Step::Establish(_) => "become the established leader".to_owned(),
        Step::Commit(_) => "commit the transaction".to_owned(),
        Step::Deliver(_) => "deliver the transaction".to_owned(),
        _ => return None,
    };
    let fault = match fault {
        Fault::NotSaid => "the leader has not said this".to_owned(),
        Fault::Promised => "it has promised this epoch or a later one before".to_owned(),
        Fault::NoQuorum(servers) => {
            format!(
                "it has the support of only {}, and the servers are {}",
                run.names.list(servers),
                run.names.list(run.names.all())
            )
        }
        Fault::Behind => "a server of its quorum has a later history".to_owned(),
        Fault::WrongRole | Fault::NotBelieved => return None,
    };
    Some(NearStep { step, fault })
}

/// Returns the steps towards a goal that the kernel refuses, among the first few that are proposed.
fn nearest(run: &mut Run<'_>, me: Server, line: &Line, goal: &Goal) -> Vec<NearStep> {
    let (mut states, mut near) = (vec![run.before(me, line)], Vec::new());
    for position in 0..12 {
        let (Some(&state), mut steps) = (states.get(position), Vec::new()) else { break };
        run.proposals(me, line, false).propose(&Path::at(state), goal, &mut steps);
        for step in steps {
            match run
                .kernel
                .play(Call { me, state: &state, network: &run.network, bug: None }, step)
            {
                Ok(after) => states.extend((!states.contains(&after)).then_some(after)),
                Err(fault) => {
                    near.extend(near_step(run, step, fault).filter(|step| !near.contains(step)))
                }
            }
        }
    }
    near.truncate(3);
    near
}

pub(super) fn mismatch(run: &mut Run<'_>, me: Server, place: Place, line: &Line) -> Mismatch {
    let stuck = run.explain(me, place, line, true).err().unwrap_or(Stuck::NoSteps);
    let (goal, state, name) = (run.goal(me, line), *run.state(me), run.names.subject(me));
    let (epoch, model) = (line.epoch().max(state.accepted), seen(run, &state));
    let offer =
        run.network.offers(line.epoch()).next().filter(|(offered, ..)| *offered == line.epoch());
    let has_lost =
        goal.seen.last < model.last && goal.seen.last.is_some() && line.epoch() <= state.accepted;
    let goes_back = |seen: Option<u64>, own| seen.is_some_and(|seen| seen < own);
    let has_fallen = goes_back(goal.seen.accepted, state.accepted)
        || goes_back(goal.seen.current, state.current);
    let (reason, waits_for) = match (stuck, goal.after, offer) {
        (Stuck::NotSaid(from), ..) => {
            (format!("{} has not said this", run.names.subject(from)), Servers::only(from))
        }
        (Stuck::OtherContent(zxid), ..) => {
            (format!("an earlier line shows {zxid} with another content"), Servers::NONE)
        }
        _ if has_fallen => (format!("an epoch of {name} goes back"), Servers::NONE),
        _ if has_lost => {
            (format!("{name} has lost transactions that were on its disk"), Servers::NONE)
        }
        (_, Some(_), Some((_, _, led))) => {
            let index = goal
                .seen
                .last
                .and_then(|last| run.histories().index(led.history, last))
                .unwrap_or(1);
            let before = last_zxid(
                &run.kernel.tree,
                run.kernel.tree.prefix(led.history, index.saturating_sub(1)),
            );
            (
                format!("in the history of the leader, this transaction follows {before}"),
                Servers::NONE,
            )
        }
        (.., None) if line.epoch() > 0 => (
            format!(
                "no quorum can have begun epoch {} with a history that agrees with all logs",
                line.epoch()
            ),
            run.names.all().without(me),
        ),
        _ => (
            format!("no steps of the model lead {name} from its previous line to this one"),
            run.names.all().without(me),
        ),
    };
    run.broken = match stuck {
        Stuck::OtherContent(_) => Some("zxid unique and increasing"),
        Stuck::NoSteps if has_fallen => Some("no promise is broken"),
        Stuck::NoSteps if has_lost => Some(crate::lines::evidence::ENTRIES_ARE_KEPT),
        _ => None,
    };
    let is_about_state = stuck == Stuck::NoSteps;
    Mismatch {
        reason,
        fields: if is_about_state {
            differences(&variables(&goal.seen), &variables(&model))
        } else {
            Vec::new()
        },
        nearest: if is_about_state { nearest(run, me, line, &goal) } else { Vec::new() },
        waits_for,
        term: 2 * epoch + 1,
    }
}
