//! Explains a violation of a property of ZAB in one sentence, which names the servers that cause the
//! violation, and the steps in which they act.

use checker::system::{Course, Place, Witness};

use super::Ensemble;
use super::ghost_history::{Broadcast, Commit, Leadership, NotableEvent};
use super::labels::{history, transaction, zxid};
use super::properties::{
    Disorder, agreement_violation, broadcast_too_early, disorder_of_one_primary,
    disorder_of_two_primaries, elected_wrongly, histories_agree, lost_commit, misnumbered,
    never_broadcast, total_order_violation, two_leaders_of_an_epoch,
};
use super::state::{State, Transaction};

/// The path that is explained.
type Run<'a> = Course<'a, Ensemble>;

pub(super) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    let past = run.aux();
    match property {
        "integrity" => {
            let wrong = never_broadcast(past)?;
            let text = format!(
                " delivered {}, but no server has broadcast this transaction",
                transaction(&wrong)
            );
            let place = delivered(run, text.trim(), |known| known.contains(&wrong));
            Some(Witness::of(place).say(text))
        }
        "total order" => {
            let (sequence, wrong) = total_order_violation(past)?;
            let end = sequence.iter().position(|known| *known == wrong.second)? + 1;
            Some(Witness::each([delivered_so(run, &sequence[..end]), out_of_order(run, &wrong)?]))
        }
        "agreement" => {
            let both = agreement_violation(past)?;
            Some(Witness::each(both.map(|(sequence, _)| delivered_so(run, sequence))))
        }
        "local primary order" => primary_order(run, &disorder_of_one_primary(past)?),
        "global primary order" => primary_order(run, &disorder_of_two_primaries(past)?),
        "primary integrity" => {
            let (early, missed) = broadcast_too_early(past)?;
            let text = format!("delivered {}", transaction(&missed));
            let place = delivered(run, &text, |known| known.contains(&missed));
            let early_text = format!(
                "broadcast {} without having delivered a transaction of an earlier leader",
                transaction(&early.transaction)
            );
            Some(Witness::each([(vec![place], text), (vec![broadcast(run, early)], early_text)]))
        }
        "one leader per epoch" => {
            let [one, other] = two_leaders_of_an_epoch(past)?;
            // If one server was established twice with the same history, `one` and `other` are equal. Then
            // the second entry of `places` is the step in which the server was established for the second
            // time.
            let places = [
                established(run, one, 1),
                established(run, other, if one == other { 2 } else { 1 }),
            ];
            let text = format!(" were both established as leader of epoch {}", one.epoch);
            Some(Witness::all(places).say(text))
        }
        "no promise is broken" => {
            let Some(NotableEvent::BrokenPromise { server }) = past.notable_event else {
                return None;
            };
            let place = run.since(server.id(), "broke its promise", |state| {
                state.aux.notable_event == past.notable_event
            });
            let text = " follows the leader of an earlier epoch than it has promised";
            Some(Witness::of(place).say(text))
        }
        "leader completeness" => leader_completeness(run),
        "histories agree up to commit" => histories(run),
        "what is delivered is in the history" => {
            let is_so = |state: &State| usize::from(state.delivered) > state.history().len();
            let (id, state) = run.who(|_, state| is_so(state))?;
            let (count, known) = (state.delivered, history(state.history()));
            let place = run.is(id, format!("delivered {count}"), is_so)?;
            Some(
                Witness::of(place).say(format!(
                    " has delivered {count} transactions, but its history is {known}"
                )),
            )
        }
        "zxid unique and increasing" => {
            let (wrong, expected) = misnumbered(past)?;
            let text = transaction(&wrong.transaction);
            let text = format!(" broadcast {text}, and its zxid should be {}", zxid(expected));
            Some(Witness::of(broadcast(run, wrong)).say(text))
        }
        "histories are in order of zxid" => zxids_fall(run),
        "the elected leader is the best of a quorum" => wrong_election(run),
        _ => misconduct(property, run),
    }
}

fn misconduct(property: &str, run: &Run<'_>) -> Option<Witness> {
    let event @ Some(NotableEvent::Broke(rule)) = run.aux().notable_event else { return None };
    let [name, _, deed] = rule.texts();
    let place = run.made(deed, |state| state.aux.notable_event == event);
    (name == property).then(|| Witness::of(place).say(format!(" {deed}")))
}

fn wrong_election(run: &Run<'_>) -> Option<Witness> {
    let (leader, ahead) = elected_wrongly(run.protocol, run.aux())?;
    let why = ahead.map_or("without a quorum of votes".to_owned(), |ahead| {
        format!("although {ahead}, which voted for it, is better")
    });
    let place = run.made(format!("elected {leader}"), |state| {
        elected_wrongly(run.protocol, &state.aux).is_some()
    });
    Some(Witness::of(place).say(format!(" decided that {leader} leads, {why}")))
}

/// Returns the first step after which the deliveries of some server begin with `sequence`, and a text that
/// lists the transactions in `sequence`.
fn delivered_so(run: &Run<'_>, sequence: &[Transaction]) -> (Vec<Place>, String) {
    let text = format!("delivered {}", history(sequence));
    (vec![delivered(run, &text, |known| known.starts_with(sequence))], text)
}

/// Returns the first step after which the deliveries of some server satisfy `is_so`. If no server's state
/// shows such deliveries, returns the step in which the auxiliary history recorded them. `what` says in words
/// what `is_so` means.
fn delivered(run: &Run<'_>, what: &str, is_so: impl Fn(&[Transaction]) -> bool) -> Place {
    let found = run.first(what, |_, state| is_so(state.delivered()));
    found.unwrap_or_else(|| {
        run.made(what, |state| state.aux.delivered.iter().any(|known| is_so(known)))
    })
}

/// Describes a server that delivered the second of two transactions without the first one before it.
fn out_of_order(run: &Run<'_>, wrong: &Disorder<'_>) -> Option<(Vec<Place>, String)> {
    let end = wrong.sequence.iter().position(|known| *known == wrong.second)? + 1;
    let (places, text) = delivered_so(run, &wrong.sequence[..end]);
    Some((places, format!("{text} without {} before it", transaction(&wrong.first))))
}

fn primary_order(run: &Run<'_>, wrong: &Disorder<'_>) -> Option<Witness> {
    let both = [wrong.first, wrong.second];
    let broadcasts = &run.aux().broadcasts;
    let find = |wanted| broadcasts.iter().find(|known| known.transaction == wanted);
    let places = both.into_iter().filter_map(|one| Some(broadcast(run, find(one)?)));
    let (who, text) = out_of_order(run, wrong)?;
    let first = Witness::all(places).say(format!(" broadcast {}, and ", history(&both)));
    Some(first.and_all(who).say(format!(" {text}")))
}

/// Returns the step in which a leader made this broadcast; if it did so several times, the last of these
/// steps.
fn broadcast(run: &Run<'_>, wanted: &Broadcast) -> Place {
    let count = |known: &[Broadcast]| known.iter().filter(|known| *known == wanted).count();
    let all = count(&run.aux().broadcasts);
    run.made(format!("broadcast {}", transaction(&wanted.transaction)), |state| {
        count(&state.aux.broadcasts) == all
    })
}

/// Returns the step in which a leader was established with its history for the `times`-th time.
fn established(run: &Run<'_>, leader: &Leadership, times: usize) -> Place {
    let what = format!("leader of epoch {}", leader.epoch);
    run.since(leader.server.id(), what, |state| {
        state.aux.leaders.iter().filter(|known| *known == leader).count() >= times
    })
}

fn leader_completeness(run: &Run<'_>) -> Option<Witness> {
    let (commit, leader) = lost_commit(run.aux())?;
    let committed = commit.transaction;
    let what = format!("committed {} in epoch {}", transaction(&committed), commit.epoch);
    let place = run
        .first(&*what, |_, state| state.is_established() && state.delivered().contains(&committed));
    let place = place.unwrap_or_else(|| {
        let is_it = |known: &Commit| known.transaction == committed;
        run.made(&*what, |state| state.aux.commits.iter().any(is_it))
    });
    let (epoch, known) = (leader.epoch, history(&leader.history));
    let elected = format!("became leader of epoch {epoch} with the history {known}");
    Some(Witness::each([(vec![place], what), (vec![established(run, leader, 1)], elected)]))
}

fn histories(run: &Run<'_>) -> Option<Witness> {
    let both = run.pair(|one, other| !histories_agree(run.protocol, one, other))?;
    let both = both.map(|(id, state)| {
        let now = state.delivered();
        let text = format!("has delivered {}", history(now));
        (run.is(id, &*text, |state| state.delivered() == now).into_iter().collect(), text)
    });
    Some(Witness::each(both))
}

fn zxids_fall(run: &Run<'_>) -> Option<Witness> {
    let falls = |state: &State| {
        let mut pairs = state.history().windows(2).map(|pair| [pair[0], pair[1]]);
        pairs.find(|[before, after]| before.zxid >= after.zxid)
    };
    let (id, state) = run.who(|_, state| falls(state).is_some())?;
    let [before, after] = falls(state)?.map(|one| transaction(&one));
    let place = run.is(id, format!("{after} after {before}"), |state| falls(state).is_some())?;
    Some(
        Witness::of(place).say(format!(
            " has {after} after {before} in its history, where zxids have to increase"
        )),
    )
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::super::Zab;
    use super::super::conduct::Rule;
    use super::super::ghost_history::NotableEvent;
    use super::super::state::{Name, Phase, Role, Zxid};
    use super::*;
    use crate::protocols::shared::test_violation_explanation::witness;

    fn sent(epoch: u8, counter: u8, command: u8) -> Transaction {
        Transaction { zxid: Zxid { epoch, counter }, command }
    }

    fn by(epoch: u8, transaction: Transaction) -> Broadcast {
        Broadcast { epoch, transaction, delivered: Vec::new() }
    }

    #[test]
    fn witness_names_a_delivery_without_a_broadcast() {
        let said = witness(&Zab, "small", "integrity", |state| {
            Arc::make_mut(&mut state.aux).delivered = vec![vec![sent(1, 1, 1)]];
        });
        assert_eq!(said, "0 (1) delivered a@1.1, but no server has broadcast this transaction");
    }

    #[test]
    fn witness_names_deliveries_against_the_order_of_leaders() {
        let said = witness(&Zab, "small", "global primary order", |state| {
            let (first, second) = (sent(1, 1, 1), sent(2, 1, 2));
            let past = Arc::make_mut(&mut state.aux);
            past.broadcasts = vec![by(1, first), by(2, second)];
            past.delivered = vec![vec![second, first]];
        });
        let expected = "0 (1) and 0 (1) broadcast [a@1.1 b@2.1], and 0 (1) delivered [b@2.1] \
                        without a@1.1 before it";
        assert_eq!(said, expected);
    }

    #[test]
    fn witness_names_transactions_out_of_zxid_order() {
        let said = witness(&Zab, "small", "histories are in order of zxid", |state| {
            let running = &mut Arc::make_mut(&mut state.locals[1]).running;
            let known = &mut running.as_mut().expect("a server").state.persistent.history;
            *known = vec![sent(2, 1, 1), sent(1, 1, 2)];
        });
        assert_eq!(
            said,
            "1 (1) has b@1.1 after a@2.1 in its history, where zxids have to increase"
        );
    }

    #[test]
    fn witness_names_a_voter_that_is_better_than_the_elected_leader() {
        let property = "the elected leader is the best of a quorum";
        let said = witness(&Zab, "election", property, |state| {
            let elected = NotableEvent::Elected { leader: Name(2), voters: 0b101 };
            Arc::make_mut(&mut state.aux).notable_event = Some(elected);
        });
        assert_eq!(said, "0 (1) decided that S3 leads, although S1, which voted for it, is better");
    }

    #[test]
    fn witness_names_a_server_that_has_broken_its_promise() {
        let said = witness(&Zab, "small", "no promise is broken", |state| {
            let broken = NotableEvent::BrokenPromise { server: Name(1) };
            Arc::make_mut(&mut state.aux).notable_event = Some(broken);
        });
        assert_eq!(said, "1 (1) follows the leader of an earlier epoch than it has promised");
    }

    #[test]
    fn witness_names_a_step_against_the_rules_for_epochs_and_votes() {
        let said = |property, rule| {
            witness(&Zab, "election", property, |state| {
                Arc::make_mut(&mut state.aux).notable_event = Some(NotableEvent::Broke(rule));
            })
        };
        assert_eq!(
            said("a new epoch is later than all promises", Rule::LaterEpoch),
            "0 (1) proposed an epoch that one of its followers can no longer promise"
        );
        assert_eq!(
            said("every vote counts", Rule::BestVote),
            "0 (1) ignored a vote, or kept the worse of two"
        );
    }

    #[test]
    fn witness_names_a_delivery_without_a_quorum() {
        let said = witness(&Zab, "goes-on", "what is delivered is on a quorum", |state| {
            Arc::make_mut(&mut state.aux).delivered = vec![vec![sent(1, 1, 1)]];
            let running = &mut Arc::make_mut(&mut state.locals[1]).running;
            let server = &mut running.as_mut().expect("a server").state;
            (server.persistent.history, server.delivered) = (vec![sent(1, 1, 1)], 1);
        });
        assert_eq!(said, "1 (1) delivered a@1.1, which is not on the disks of a majority");
    }

    #[test]
    fn witness_names_a_server_that_would_wait_for_ever() {
        let said = witness(&Zab, "goes-on", "every server can give up a silent one", |state| {
            let running = &mut Arc::make_mut(&mut state.locals[2]).running;
            let role =
                Role::Following { leader: Name(0), phase: Phase::Discovery, unwritten: None };
            running.as_mut().expect("a server").state.role = role;
        });
        assert_eq!(said, "2 (1) would wait for S1 for ever");
    }

    #[test]
    fn witness_names_a_server_that_is_left_behind() {
        let property = "everybody goes on without further faults";
        let said = witness(&Zab, "goes-on", property, |state| {
            let running = &mut Arc::make_mut(&mut state.locals[0]).running;
            running.as_mut().expect("a server").state.delivered = 9;
        });
        let why = "although no further fault happens";
        assert_eq!(said, format!("0 (1) never works with the others again, {why}"));
    }
}
