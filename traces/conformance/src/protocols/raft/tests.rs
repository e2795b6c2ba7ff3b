//! Explores the kernel itself in small scopes, with every step and every weaker message that it allows. No property of
//! Raft may break, or else the kernel would accept logs of a broken cluster. Seeded bugs must break one.

use models::protocols::raft::single_step::{SeededBug, bug_named};
use rayon::prelude::*;

use super::kernel::{Belief, Disk, Inbox, Kernel, Network, State, Step, Surroundings, Tree};
use super::line::{Members, Message, Role};
use crate::cluster::log_tree::{Index, Log, Term};
use crate::cluster::servers::{Server, Servers};
use crate::validation::search::Outbox;
use crate::validation::small_scopes::explore;

/// The bounds of an exploration of three servers.
#[derive(Clone, Copy, Debug)]
struct Scope {
    /// The servers that may stand for election in the terms 1, 2, and so on.
    candidates: &'static [&'static [Server]],
    /// For each term, the length up to which its leader may append.
    entries: &'static [Index],
    /// The servers that may crash.
    crashing: &'static [Server],
    /// The configurations that the leader of each term may append. The first voters are all three servers.
    changes: &'static [&'static [&'static [Server]]],
    configures_when_applied: bool,
}

const PLAIN: Scope = Scope {
    candidates: &[],
    entries: &[],
    crashing: &[],
    changes: &[],
    configures_when_applied: true,
};
const CHANGES: Scope =
    Scope { candidates: &[&[0], &[2]], changes: &[&[&[0, 1], &[0]], &[]], ..PLAIN };

const SCOPES: [Scope; 6] = [
    Scope { candidates: &[&[0, 1], &[0, 1]], crashing: &[2], ..PLAIN },
    Scope { candidates: &[&[0]], entries: &[2], crashing: &[1], ..PLAIN },
    Scope { candidates: &[&[0], &[1]], entries: &[1, 1], crashing: &[2], ..PLAIN },
    Scope { candidates: &[&[0], &[1]], entries: &[1, 2], ..PLAIN },
    CHANGES,
    Scope { entries: &[1, 0], configures_when_applied: false, ..CHANGES },
];

#[derive(Clone, Hash)]
struct Cluster {
    servers: [State; 3],
    network: Network,
    /// The longest log that was committed, and the earliest term in which it was.
    committed: (Log, Term),
}

/// Returns all messages that a server has said, and all weaker ones.
fn messages(network: &Network, from: Server, terms: Term) -> Vec<Message> {
    let mut messages = Vec::new();
    for term in 1..=terms {
        messages.push(Message::Term { term });
        if let Some((most_term, most)) = network.promises.get(from, term).asked {
            let logs =
                (0..=most_term).flat_map(|last_term| (0..=3).map(move |last| (last_term, last)));
            let weaker = logs.filter(|log| *log <= (most_term, most));
            messages.extend(weaker.map(|(last_term, last)| Message::RequestVote {
                term,
                last_term,
                last,
            }));
        }
        let Some(led) = network.leaders.get(&(term, from)) else { continue };
        for (prev, last) in
            (0..=led.log.last).flat_map(|last| (0..=last).map(move |prev| (prev, last)))
        {
            messages.extend((0..=led.commit).map(|commit| Message::Append {
                term,
                prev,
                last,
                commit,
                is_snapshot: false,
            }));
            let snapshot = Message::Append { term, prev, last, commit: last, is_snapshot: true };
            messages.extend((prev == 0 && last > 0).then_some(snapshot));
        }
    }
    messages
}

fn steps(tree: &Tree, cluster: &Cluster, me: Server, scope: &Scope) -> Vec<Step> {
    let (state, terms) = (&cluster.servers[usize::from(me)], scope.candidates.len() as Term);
    let of_term = (state.term as usize).wrapping_sub(1);
    let mut steps =
        vec![Step::CountVotes, if scope.changes.is_empty() { Step::Resign } else { Step::Apply }];
    steps.extend(
        (1..)
            .zip(scope.candidates)
            .filter(|(_, candidates)| candidates.contains(&me))
            .map(|(term, _)| Step::Timeout(term)),
    );
    steps.extend(
        (1..=scope.entries.get(of_term).copied().unwrap_or(0))
            .filter(|last| *last > state.commit)
            .map(Step::Append),
    );
    let has_entries = state.log.last >= scope.entries.get(of_term).copied().unwrap_or(0);
    let changes = scope
        .changes
        .get(of_term)
        .copied()
        .unwrap_or_default()
        .iter()
        .map(|voters| Members::of(voters.iter().copied().collect()));
    steps.extend(
        changes
            .filter(|members| {
                has_entries
                    && members.voters.len() < tree.branch(state.log).facts.members.voters.len()
            })
            .map(Step::Change),
    );
    steps.extend((1..=state.log.last).flat_map(|index| [Step::Commit(index), Step::Learn(index)]));
    for from in (0..3).filter(|from| *from != me) {
        steps.push(Step::NoteLeader(from));
        steps.extend((0..state.log.last).map(|last| Step::Cut(from, last)));
        steps.extend(
            messages(&cluster.network, from, terms)
                .into_iter()
                .map(|message| Step::Deliver(from, message)),
        );
    }
    for term in (0..=state.term).filter(|_| scope.crashing.contains(&me)) {
        let logs = [state.log, state.replaced, state.disk.log]
            .into_iter()
            .flat_map(|log| (0..=log.last).map(move |last| tree.prefix(log, last)));
        for (log, vote) in
            logs.flat_map(|log| [(log, None), (log, state.vote), (log, state.disk.vote)])
        {
            steps.extend(
                (0..=state.knew).map(|commit| Step::Restart(Disk { term, vote, log }, commit)),
            );
        }
    }
    steps
}

/// Returns the property that a step violates, and notes its commit.
fn check(
    tree: &Tree,
    cluster: &mut Cluster,
    before: &State,
    (me, step): (Server, Step),
) -> Result<(), &'static str> {
    let after = cluster.servers[usize::from(me)];
    let (own, (known, _)) = (tree.prefix(after.log, after.commit), cluster.committed);
    if own.last > known.last || own == known && after.term < cluster.committed.1 {
        cluster.committed = (own, after.term);
    }
    let (committed, since) = cluster.committed;
    let leaders = || cluster.network.leaders(0, Term::MAX);
    let is_matching = |other: &State| {
        let last = other.log.last.min(after.log.last);
        tree.at(other.log, last).map(|entry| entry.term)
            != tree.at(after.log, last).map(|entry| entry.term)
            || tree.prefix(other.log, last) == tree.prefix(after.log, last)
    };
    let is_restart = matches!(step, Step::Restart(..));
    let still_leads = before.role == Role::Leader && after.role == Role::Leader;
    let properties = [
        ("election safety", leaders().zip(leaders().skip(1)).all(|(one, next)| one.0 != next.0)),
        ("leader append-only", !still_leads || tree.contains(after.log, before.log)),
        ("log matching", cluster.servers.iter().all(is_matching)),
        (
            "leader completeness",
            leaders().all(|(term, _, led)| term <= since || tree.contains(led.log, committed)),
        ),
        ("state machine safety", tree.contains(known, own) || tree.contains(own, known)),
        ("commit index is within the log", after.commit <= after.log.last),
        ("commit index never decreases", is_restart || after.commit >= before.commit),
        ("term never decreases", is_restart || after.term >= before.term),
    ];
    properties.into_iter().find(|(_, holds)| !holds).map_or(Ok(()), |(name, _)| Err(name))
}

fn explored(scope: &Scope, bug: Option<SeededBug>) -> Result<usize, &'static str> {
    let mut kernel =
        Kernel::new((0..3).collect::<Servers>(), Belief::default(), scope.configures_when_applied);
    let initial = Cluster {
        servers: [State::default(); 3],
        network: Network::new(3),
        committed: (Log::default(), 0),
    };
    // Each server has been told every commit index, so that it may learn as much as the kernel ever allows.
    let mut inbox = Inbox::default();
    inbox.commit = Index::MAX;
    explore(initial, |cluster, successors| {
        for (me, before) in (0..).zip(&cluster.servers) {
            for step in steps(&kernel.tree, cluster, me, scope) {
                let (around, mut said) =
                    (Surroundings { me, network: &cluster.network, inbox: &inbox }, Outbox::new());
                let Ok(mut after) = kernel.play(around, before, step, bug, &mut said) else {
                    continue;
                };
                said.retain(|(_, message)| {
                    !matches!(message, Message::Ack { index: 0, .. }) || bug.is_some()
                });
                if after == *before
                    && said.iter().all(|(to, message)| cluster.network.covers(me, *to, *message))
                {
                    continue;
                }
                let mut next = cluster.clone();
                for (to, message) in said {
                    after.write_promise(&kernel.tree, (me, to), message);
                    next.network.promises.add(me, to, message);
                }
                // Resets the variables that make no difference in this scope.
                if !scope.crashing.contains(&me) {
                    (after.disk, after.replaced) = Default::default();
                }
                (after.knew, after.applied) =
                    (after.commit, if scope.changes.is_empty() { 0 } else { after.applied });
                next.network.record(&kernel.tree, me, [&after].into_iter());
                next.network.reached[usize::from(me)].1 = 0;
                next.servers[usize::from(me)] = after;
                check(&kernel.tree, &mut next, before, (me, step))?;
                successors.push(next);
            }
        }
        Ok(())
    })
}

#[test]
#[ignore = "slow"]
fn no_property_breaks_in_small_scopes() {
    let states: Vec<_> = SCOPES.par_iter().map(|scope| explored(scope, None)).collect();
    assert_eq!(states, [5753, 1147, 8801, 18967, 6062, 22492].map(Ok));
}

#[test]
#[ignore = "slow"]
fn most_seeded_bugs_break_a_property_in_small_scopes() {
    // Each bug with the number of a scope that suffices for it. The other six bugs need more servers or terms.
    let bugs = [
        ("quorum-too-small", 0),
        ("votes-twice", 0),
        ("vote-not-persisted", 0),
        ("term-not-persisted", 0),
        ("stale-votes-counted", 0),
        ("votes-kept-across-terms", 0),
        ("adopts-any-term", 0),
        ("blank-disk", 0),
        ("truncates-always", 1),
        ("leader-overwrites", 1),
        ("commit-index-goes-back", 1),
        ("no-up-to-date-check", 2),
        ("log-not-persisted", 2),
        ("acknowledges-before-sync", 2),
        ("match-index-from-sent", 2),
        ("commits-unverified", 2),
        ("no-consistency-check", 3),
        ("direct-change", 5),
    ];
    let harmless = bugs
        .into_par_iter()
        .filter(|(bug, scope)| explored(&SCOPES[*scope], bug_named(bug)).is_ok());
    assert_eq!(harmless.collect::<Vec<_>>(), []);
}
