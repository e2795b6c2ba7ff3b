//! Explains a violation of a property of Redis Cluster in one sentence, which names the nodes that cause the
//! violation, and the steps in which they act.

use checker::system::{Course, SystemState, View, Witness};
use stateright::actor::Id;

use super::Cluster;
use super::ghost_history::Rule;
use super::labels::letter;
use super::properties::end_of_run::{Flaw, disagreement, lasting_damage};
use super::properties::{
    conflicting_owners, forgives_early, is_behind, is_master_or_replica, lost_write, two_winners,
};
use super::state::{Node, Slots, State};

/// The path that is explained.
type Run<'a> = Course<'a, Cluster>;

pub(super) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    let view = View { protocol: run.protocol, state: run.last() };
    match property {
        "one winner for an epoch" => {
            let (epoch, winners) = two_winners(run.aux())?;
            let places = winners.iter().filter_map(|node| {
                Some(run.since(id(run, node)?, "was elected", |state| {
                    state.aux.winners.get(&epoch).is_some_and(|won| won.contains(node))
                }))
            });
            Some(Witness::all(places).say(format!(" were both elected in epoch {epoch}")))
        }
        "one owner of a slot for an epoch"
        | "old masters and their successors elect two replicas" => {
            let [one, other] =
                run.pair(|one, other| conflicting_owners(one.1, other.1).is_some())?;
            let (slots, first, second) = conflicting_owners(one.1, other.1)?;
            let places =
                [(one.0, first), (other.0, second)].into_iter().filter_map(|(id, owner)| {
                    run.is(id, "knows it so", |state| {
                        state.config.slots.get(&slots) == Some(&owner)
                    })
                });
            let (epoch, [a, b]) = (first.epoch, [first.node, second.node]);
            let text = format!(
                " know different owners of the slots {slots} in epoch {epoch}: {a} and {b}"
            );
            Some(Witness::all(places).say(text))
        }
        "no slot goes back to an older owner" => {
            let node = run.aux().went_back?;
            let place = run.since(id(run, node)?, "went back", |s| s.aux.went_back == Some(node));
            Some(
                Witness::of(place)
                    .say(" replaces the owner of a slot by an owner with a lower epoch"),
            )
        }
        "a node fails by a majority of the masters" => {
            let early = run.aux().failed_early?;
            let place = run.since(id(run, early.0)?, "marks the node as failed", |state| {
                state.aux.failed_early == Some(early)
            });
            let text = format!(
                " marks {} as failed without reports from a majority of the masters",
                early.1
            );
            Some(Witness::of(place).say(text))
        }
        "an acknowledged write is lost" => {
            let (id, number) = lost_write(&view)?;
            let told = run.made("told its client", |s| s.aux.acknowledged.contains(&number));
            let serves = run.is(id, "serves the slots", |state| {
                let owner = state.config.slots.get(&Slots(Node::A));
                owner.is_some_and(|owner| Some(owner.node) == run.protocol.actor.shared.node(id))
            })?;
            let text = format!(" told a client that write {} is done, but ", letter(number));
            let told = Witness::of(told).say(text);
            Some(told.and(serves).say(" serves the slots now and does not have the write"))
        }
        _ => broken_rule_or_end(property, run),
    }
}

/// Explains violations of the properties about single steps, and about how a run ends.
fn broken_rule_or_end(property: &str, run: &Run<'_>) -> Option<Witness> {
    match property {
        "a replica follows the owner of its slots" => {
            let is_wrong = |id, state: &State| {
                let me = run.protocol.actor.shared.node(id);
                me.is_some_and(|me| !is_master_or_replica(me, state))
            };
            let (id, state) = run.who(is_wrong)?;
            let place = run.is(id, "follows the wrong node", |state| is_wrong(id, state))?;
            let master =
                state.config.follows.map_or("nobody".to_owned(), |master| master.to_string());
            let text = format!(" follows {master}, but knows that another node owns the slots");
            Some(Witness::of(place).say(text))
        }
        "a node is in the latest epoch that it knows" => {
            single_node(run, is_behind, "knows an owner of slots with a later epoch than its own")
        }
        "only a failed node is forgiven" => {
            single_node(run, forgives_early, "would forgive the next failure of a node at once")
        }
        "only replicas of failed masters stand for election" => broken_rule(
            run,
            Rule::Candidacy,
            "stands for election, although it is no replica of a failed master",
        ),
        "no node is forgotten" => broken_rule(run, Rule::Memory, "forgets another node"),
        "a replica that answers has not failed" => broken_rule(
            run,
            Rule::Forgiveness,
            "still counts a replica as failed that has answered",
        ),
        "a replica takes only the slots of its master" => {
            broken_rule(run, Rule::Succession, "takes slots that its master did not own")
        }
        "only newer data replaces writes" => broken_rule(
            run,
            Rule::Erasure,
            "deletes writes, although it has received no newer data",
        ),
        "only failed masters are replaced" => broken_rule(
            run,
            Rule::Vote,
            "votes for a replica whose master works, or was replaced before",
        ),
        "a majority elects each replica" => broken_rule(
            run,
            Rule::Election,
            "is elected without the votes of a majority in this epoch",
        ),
        "one of two masters keeps its epoch" => broken_rule(
            run,
            Rule::Conflict,
            "takes a new epoch, although the other master has to do so",
        ),
        "only the owner of the slots writes" => broken_rule(
            run,
            Rule::Write,
            "answers a write that the owner of the slots does not have",
        ),
        "all nodes agree in the end" => lasting_flaw(run, disagreement),
        "the cluster recovers from a crash" => lasting_flaw(run, lasting_damage),
        _ => None,
    }
}

/// Names the node whose own state is wrong.
fn single_node(run: &Run<'_>, is_wrong: fn(&State) -> bool, what: &str) -> Option<Witness> {
    let (id, _) = run.who(|_, state| is_wrong(state))?;
    let place = run.is(id, what, is_wrong)?;
    Some(Witness::of(place).say(format!(" {what}")))
}

/// Names the node that has broken a rule about single steps.
fn broken_rule(run: &Run<'_>, rule: Rule, what: &str) -> Option<Witness> {
    let node = run.aux().broke(rule)?;
    let place = run.since(id(run, node)?, what, |state| state.aux.broke(rule).is_some());
    Some(Witness::of(place).say(format!(" {what}")))
}

/// Names a node that is in the wrong state at the end of the run, and the step since which this end is certain.
fn lasting_flaw(run: &Run<'_>, find: fn(&View<'_, Cluster>) -> Option<Flaw>) -> Option<Witness> {
    let at = |state: &SystemState<Cluster>| find(&View { protocol: run.protocol, state });
    let (id, flaw) = at(run.last())?;
    let place = run.since(id, "ends in a wrong state", |state| at(state).is_some());
    Some(
        Witness::of(place)
            .say(format!(" {flaw}, however long the nodes exchange heartbeats from now on")),
    )
}

fn id(run: &Run<'_>, node: Node) -> Option<Id> {
    run.protocol.actor.shared.id(node)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;
    use std::sync::Arc;

    use super::super::RedisCluster;
    use super::super::state::Nodes;
    use super::*;
    use crate::protocols::shared::Optional;
    use crate::protocols::shared::test_violation_explanation::witness;

    fn state_of(state: &mut SystemState<Cluster>, node: usize) -> &mut State {
        let running = &mut Arc::make_mut(&mut state.locals[node]).running;
        &mut running.as_mut().expect("a node").state
    }

    #[test]
    fn witness_names_nodes_in_a_wrong_state() {
        let said = witness(
            &RedisCluster,
            "small",
            "a node is in the latest epoch that it knows",
            |state| {
                state_of(state, 1).config.current_epoch = 0;
            },
        );
        assert_eq!(said, "1 (1) knows an owner of slots with a later epoch than its own");
        let said = witness(&RedisCluster, "takeover", "only a failed node is forgiven", |state| {
            state_of(state, 1).overdue = Optional::when(true, || Nodes::only(Node::A));
        });
        assert_eq!(said, "1 (1) would forgive the next failure of a node at once");
    }

    #[test]
    fn witness_names_nodes_that_have_broken_a_rule() {
        let rules = [
            (
                "only replicas of failed masters stand for election",
                Rule::Candidacy,
                "stands for election, although it is no replica of a failed master",
            ),
            ("no node is forgotten", Rule::Memory, "forgets another node"),
            (
                "a replica that answers has not failed",
                Rule::Forgiveness,
                "still counts a replica as failed that has answered",
            ),
            (
                "a replica takes only the slots of its master",
                Rule::Succession,
                "takes slots that its master did not own",
            ),
            (
                "only newer data replaces writes",
                Rule::Erasure,
                "deletes writes, although it has received no newer data",
            ),
        ];
        for (property, rule, text) in rules {
            let scope = if rule == Rule::Succession { "takeover" } else { "new-node" };
            let said = witness(&RedisCluster, scope, property, |state| {
                let broken = BTreeMap::from([(rule, Node::B)]);
                Arc::make_mut(&mut state.aux).broken = Optional::when(true, || broken);
            });
            assert_eq!(said, format!("1 (1) {text}"));
        }
    }
}
