//! Explains an example of a `sometimes` property of Raft in one sentence, which names the servers that reach the
//! property, and the steps in which they act.

use checker::system::{Course, SystemState, Witness};

use crate::protocols::raft::Cluster;
use crate::protocols::raft::extensions::lease::has_lease;
use crate::protocols::raft::ghost_history::Commit;
use crate::protocols::raft::labels::{command, configuration, entries, entry};
use crate::protocols::raft::state::{Configuration, Entry, Role, State};
use crate::protocols::shared::reached;

/// The path that is explained.
type Run<'a> = Course<'a, Cluster>;

pub(crate) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    match property {
        "a leader is elected" => server(run, State::is_leader, |state| {
            format!("was elected in term {}", state.persistent.current_term)
        }),
        "a leader has a lease" => server(
            run,
            |state| state.is_leader() && has_lease(state),
            |state| format!("has a lease in term {}", state.persistent.current_term),
        ),
        "two leaders of different terms" => two_leaders(run),
        "a crashed leader restarts and follows" => restarted_leader(run, property),
        "a leader that is heard is deposed" => {
            steps_down(run, "although a majority still heard it")
        }
        "a removed server deposes the leader" => {
            steps_down(run, "because a removed server stood for election")
        }
        "a leader without a quorum steps down" => {
            steps_down(run, "because no majority answered it")
        }
        "a leader hands over" => steps_down(run, "in favour of the successor that it chose"),
        "a removed leader steps down" => steps_down(run, "because it committed its own removal"),
        "no leader is possible" => Some(
            Witness::of(reached(run, property, "leaves no possible leader")?)
                .say(" made a step after which no server can be elected, although a majority runs"),
        ),
        _ => of_commits(property, run).or_else(|| of_logs(property, run)),
    }
}

/// Explains the properties that a leader reaches by committing an entry.
fn of_commits(property: &str, run: &Run<'_>) -> Option<Witness> {
    let find = |is_so: &dyn Fn(&Commit) -> bool| run.aux().committed.iter().find(|one| is_so(one));
    let change =
        |is_so: fn(Configuration) -> bool| find(&|one| one.entry.members.is_some_and(is_so));
    let first = Entry::command(1, 1);
    let (commit, remark) = match property {
        "an entry is committed" => (find(&|_| true)?, String::new()),
        "an earlier entry is committed by way of a later one" => {
            let earlier = find(&|one| one.entry.term < one.term)?;
            let own = find(&|own| own.index > earlier.index && own.entry.term == earlier.term)?;
            (earlier, format!(", together with its own entry {}", entry(own.entry)))
        }
        "the entry survives" => {
            (find(&|one| one.entry == first)?, ", which was stored before the crash".to_owned())
        }
        "the entry is overwritten" => {
            let other = find(&|one| one.index == 1 && one.entry != first)?;
            (other, format!(", where the crashed leader had stored {}", entry(first)))
        }
        "the membership changes" => (change(|_| true)?, ", which changes the members".to_owned()),
        "a joint consensus ends" => {
            (change(|members| members.outgoing.len() == 0)?, ", without the old members".to_owned())
        }
        "a server learns" => {
            let commit = change(|members| members.learners.len() > 0)?;
            (commit, format!(": {} has a learner", configuration(commit.entry.members?)))
        }
        _ => return None,
    };
    let leader = run.aux().leaders.iter().find(|leader| leader.term == commit.term)?;
    let what = format!("committed {} at index {}", entry(commit.entry), commit.index);
    let place = run.since(leader.server.id(), &what, |state| state.aux.committed.contains(commit));
    Some(Witness::of(place).say(format!(" {what} in term {}{remark}", commit.term)))
}

/// Explains the properties about what servers store, apply and answer.
fn of_logs(property: &str, run: &Run<'_>) -> Option<Witness> {
    match property {
        "a follower applies an entry" => server(
            run,
            |state| state.role == Role::Follower && state.last_applied >= 1,
            |state| format!("applied {} as a follower", entries(applied(state))),
        ),
        "a command is applied twice" => server(
            run,
            |state| repeated(state).is_some(),
            |state| format!("applied {} twice", repeated(state).map_or_else(String::new, command)),
        ),
        "a conflicting suffix is overwritten" => {
            let (place, before, after) = run.change("replaced entries", |before, after| {
                !after.persistent.log.starts_with(&before.persistent.log)
            })?;
            let [before, after] = [before, after].map(|state| entries(&state.persistent.log));
            Some(Witness::of(place).say(format!(" replaced its log {before} by {after}")))
        }
        "a follower goes on from a snapshot" => {
            let (place, _, after) = run.change("installed a snapshot", |before, after| {
                !after.is_leader() && after.snapshot_index() > before.snapshot_index()
            })?;
            let end = after.snapshot_index();
            Some(Witness::of(place).say(format!(" installed a snapshot up to index {end}")))
        }
        "a leader that is cut off takes a command" => {
            let (_, taken) = *run.aux().parts.get()?.cut_off.taken.first()?;
            let what = format!("appended {}", entry(taken));
            let place = run.first(&what, |_, state| state.persistent.log.contains(&taken))?;
            Some(Witness::of(place).say(format!(" {what}, although it reaches no majority")))
        }
        "a read sees a command" => {
            let read = |state: &SystemState<Cluster>| {
                let mut returned = state.aux.parts.get()?.clients.returned();
                returned.find_map(|(_, value)| *value)
            };
            let what = format!("answered a read with {}", command(read(run.last())?));
            let place = run.made(&what, |state| read(state).is_some());
            Some(Witness::of(place).say(format!(" {what}, which another request had written")))
        }
        _ => None,
    }
}

/// Names a server whose state satisfies `is_so`, and says what `told` returns for this state.
fn server(
    run: &Run<'_>,
    is_so: fn(&State) -> bool,
    told: impl Fn(&State) -> String,
) -> Option<Witness> {
    let (id, state) = run.who(|_, state| is_so(state))?;
    let what = told(state);
    Some(Witness::of(run.is(id, &what, is_so)?).say(format!(" {what}")))
}

fn applied(state: &State) -> &[Entry] {
    let log = &state.persistent.log;
    &log[..log.len().min(state.last_applied.into())]
}

/// Finds a command that is in two of the entries that a server has applied.
fn repeated(state: &State) -> Option<u8> {
    let commands = || applied(state).iter().map(|entry| entry.command).filter(|one| *one > 0);
    commands().find(|one| commands().filter(|other| other == one).count() > 1)
}

fn two_leaders(run: &Run<'_>) -> Option<Witness> {
    let both = run.pair(|one, other| one.1.is_leader() && other.1.is_leader())?;
    Some(Witness::each(both.map(|(id, state)| {
        let what = format!("leads in term {}", state.persistent.current_term);
        (Vec::from_iter(run.is(id, &what, State::is_leader)), what)
    })))
}

fn restarted_leader(run: &Run<'_>, property: &str) -> Option<Witness> {
    run.aux().leaders.iter().find_map(|leader| {
        let id = leader.server.id();
        let restart = run.is(id, "restarted", |_| true).filter(|place| place.state > 0)?;
        let term = run.last().state_of(id)?.persistent.current_term;
        let what = format!("follows the leader of term {term}");
        let mut follows = reached(run, property, &what)?;
        follows.actor = Some(id);
        let text = format!(" restarted after it had led term {}, and ", leader.term);
        let witness = Witness::of(restart).say(text).and(follows).say(format!(" {what}"));
        (term > leader.term).then_some(witness)
    })
}

/// Names the last leader that stepped down, and adds `why`.
fn steps_down(run: &Run<'_>, why: &str) -> Option<Witness> {
    let is_so = |before: &State, after: &State| before.is_leader() && !after.is_leader();
    let (place, before, _) = run.change("stepped down", is_so)?;
    let term = before.persistent.current_term;
    Some(Witness::of(place).say(format!(" stepped down as leader of term {term}, {why}")))
}
