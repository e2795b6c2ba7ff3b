//! Explores the kernel itself in small scopes, with every step that it allows. No property of ZAB may break, or else
//! the kernel would accept logs of a broken ensemble. Seeded bugs must break one.

use models::protocols::zab::single_step::{SeededBug, bug_named};
use rayon::prelude::*;

use super::kernel::{Call, Kernel, Step};
use super::state::{Network, State, Tree, last_zxid};
use crate::cluster::log_tree::{Index, Log};
use crate::cluster::servers::Server;
use crate::validation::small_scopes::explore;

/// For each epoch from 1 on: the servers that may lead it, and the number of transactions that they may propose.
type Scope = &'static [(&'static [Server], u64)];

const SCOPES: [Scope; 3] =
    [&[(&[0, 1], 0)], &[(&[0], 1), (&[1], 1)], &[(&[0], 1), (&[1], 0), (&[2], 0)]];

#[derive(Clone, Default, Hash)]
struct Ensemble {
    servers: [State; 3],
    network: Network,
    /// The longest history that was delivered, and the earliest epoch in which it was.
    delivered: (Log, u64),
}

fn steps(ensemble: &Ensemble, me: Server, scope: Scope) -> Vec<Step> {
    let state = &ensemble.servers[usize::from(me)];
    let longest: Index = scope.iter().map(|(_, transactions)| transactions).sum();
    let mut steps = vec![Step::CountPromises, Step::Establish((0..3).collect()), Step::Look];
    // Only one server crashes or delivers as a follower, because these steps multiply the states.
    steps.extend((me == 2).then_some(Step::Restart));
    for (epoch, (leaders, transactions)) in (1..).zip(scope) {
        steps.extend(leaders.iter().map(|leader| {
            if *leader == me { Step::Lead(epoch) } else { Step::Promise(*leader, epoch) }
        }));
        let may_propose = epoch == state.accepted
            && ensemble.network.offer(epoch, me).is_some_and(|led| led.history == led.initial);
        steps.extend(
            (1..=2 * transactions)
                .filter(|counter| may_propose && *counter <= state.history.last + 1)
                .map(Step::Propose),
        );
    }
    for last in 0..=longest + 1 {
        steps.extend([true, false].map(|is_complete| Step::Synchronize { last, is_complete }));
        steps.extend([Step::Accept(last), Step::Write(last), Step::Commit(last)]);
        steps.extend((me == 2).then_some(Step::Deliver(last)));
    }
    steps
}

/// Returns the property that the step of a server violates, and notes what the server has delivered.
fn check(tree: &Tree, ensemble: &mut Ensemble, after: &State) -> Result<(), &'static str> {
    let (own, (known, _)) = (tree.prefix(after.history, after.delivered), ensemble.delivered);
    if own.last > known.last || own == known && after.accepted < ensemble.delivered.1 {
        ensemble.delivered = (own, after.accepted);
    }
    let ((delivered, since), offers) = (ensemble.delivered, || ensemble.network.offers(0));
    let mut established = offers().filter(|(epoch, _, led)| led.is_established && *epoch > since);
    let properties = [
        ("one leader per epoch", offers().zip(offers().skip(1)).all(|(one, next)| one.0 != next.0)),
        ("total order", tree.contains(known, own) || tree.contains(own, known)),
        ("leader completeness", established.all(|(.., led)| tree.contains(led.initial, delivered))),
        (
            "counters begin at 1",
            last_zxid(tree, after.history).counter
                == after.history.last - tree.branch(after.history).parent.last,
        ),
    ];
    properties.into_iter().find(|(_, holds)| !holds).map_or(Ok(()), |(name, _)| Err(name))
}

fn explored(scope: Scope, bug: Option<SeededBug>) -> Result<usize, &'static str> {
    let mut kernel = Kernel::new(3, None);
    explore(Ensemble::default(), |ensemble, successors| {
        for (me, state) in (0..).zip(&ensemble.servers) {
            for step in steps(ensemble, me, scope) {
                let after = kernel.play(Call { me, state, network: &ensemble.network, bug }, step);
                let is_in_scope = |after: &State| {
                    after.history.last <= state.history.last + 1
                        || !matches!(step, Step::Propose(_))
                };
                let Some(after) = after.ok().filter(|after| after != state && is_in_scope(after))
                else {
                    continue;
                };
                let mut next = ensemble.clone();
                next.network.record(me, state, &after);
                next.servers[usize::from(me)] = after;
                check(&kernel.tree, &mut next, &after)?;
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
    assert_eq!(states, [1645, 101_957, 230_714].map(Ok));
}

#[test]
#[ignore = "slow"]
fn most_seeded_bugs_break_a_property_in_small_scopes() {
    // Each bug with the number of a scope that suffices for it.
    let bugs = [
        ("accepted-epoch-not-persisted", 0),
        ("quorum-too-small", 1),
        ("no-zxid-compared", 1),
        ("history-not-persisted", 1),
        ("current-epoch-not-persisted", 1),
        ("counter-not-reset", 1),
        ("no-truncation", 1),
        ("epoch-before-history", 2),
        ("acknowledges-before-history", 2),
        ("serves-too-early", 2),
    ];
    let harmless = bugs
        .into_par_iter()
        .filter(|(bug, scope)| explored(SCOPES[*scope], bug_named(bug)).is_ok());
    assert_eq!(harmless.collect::<Vec<_>>(), []);
}
