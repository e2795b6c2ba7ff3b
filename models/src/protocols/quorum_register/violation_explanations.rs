//! Explains a violation of a property of the register on quorums in one sentence, which names the actors that
//! cause the violation, and the steps in which they act.

use checker::system::{Course, Place, View, Witness};
use stateright::actor::Id;

use super::Register;
use super::ghost_history::{History, client_of};
use super::properties::{
    answered_alone, differing, has_hints, invented, left_with_hints, lost_record, state_at_end,
    unanswered, unrepaired,
};
use super::state::{Record, Value};
use registry::register_histories::{self, Call};

/// The path that is explained.
type Run<'a> = Course<'a, Register>;

pub(super) fn witness(property: &str, run: &Run<'_>) -> Option<Witness> {
    let history = run.aux();
    let view = View { protocol: run.protocol, state: run.last() };
    match property {
        "validity" => {
            let (name, value) = invented(history)?;
            let text = format!(" has read {value}, but no client has written this value");
            Some(Witness::of(answered(run, name, "read")).say(text))
        }
        "linearizability" | "a new value is read before an old one" | "not linearizable" => {
            unexplained(run, &history.register)
        }
        "regularity" | "a read misses an acknowledged write" => {
            let reads = history.register.returned().filter(|(_, read)| read.is_some());
            let mut alone = reads.map(|(name, _)| history.register.with_gets(|get| get == *name));
            let wrong =
                alone.find(|one| !one.is_linearizable(register_histories::Register::ReadWrite))?;
            unexplained(run, &wrong)
        }
        "nothing acknowledged is lost" | "an acknowledged write is lost" => {
            let newest = lost_record(&view)?;
            let writes = history.register.operations().into_iter();
            let dropped = writes.filter(|write| *write.call != Call::Put(newest.value));
            let returned = dropped.filter_map(|write| Some((write.returned?.0, write)));
            let (_, last) =
                returned.filter(|(_, write)| *write.call != Call::Get).max_by_key(|w| w.0)?;
            let text = match last.call {
                Call::Put(Value(0)) => " has deleted it".to_owned(),
                Call::Put(value) => format!(" has written {value}"),
                Call::Get => return None,
            };
            let text = format!("{text}, but the newest record in the end is {newest}");
            Some(Witness::of(answered(run, last.name, "was answered")).say(text))
        }
        "who reaches too few is not answered" => {
            let alone = answered_alone(run.protocol, history)?;
            let what = if alone.wrote { "wrote" } else { "read" };
            let place = run.made(what, |state| {
                let partition = state.aux.partition.get();
                partition.is_some_and(|known| known.answered.contains(&alone))
            });
            Some(
                Witness::of(place)
                    .say(format!(" {what}, although this client reaches only one replica")),
            )
        }
        "an operation with enough replicas returns" => {
            let client = unanswered(&view)?;
            let place = run.since(client, "does its last step", |state| {
                state.state_of(client) == run.last().state_of(client)
            });
            Some(Witness::of(place).say(" waits for ever, although it reaches enough replicas"))
        }
        "no hint stays for good" => {
            let id = left_with_hints(&state_at_end(&view))?;
            let place =
                run.since(id, "has a hint", |state| state.state_of(id).is_some_and(has_hints));
            Some(Witness::of(place).say(" never gets rid of this hint"))
        }
        "replicas converge" | "a replica stays behind for good" => {
            Some(unequal(run, differing(&state_at_end(&view))?))
        }
        "a read repairs all replicas" => Some(unequal(run, unrepaired(&view)?)),
        _ => None,
    }
}

/// Names two replicas that end with different records, with the steps in which they stored these records.
fn unequal(run: &Run<'_>, replicas: [(usize, Record); 2]) -> Witness {
    Witness::each(replicas.map(|(replica, record)| {
        let id = Id::from(replica);
        let place = run.since(id, "holds it", |state| {
            let held = state.state_of(id).and_then(|state| state.replica());
            held.is_some_and(|held| held.record == record)
        });
        (vec![place], format!("ends with {record}"))
    }))
}

/// Names the clients whose results contradict each other, with the steps in which their operations returned.
/// The write at the beginning of the history is left out, because no client made it.
fn unexplained(run: &Run<'_>, register: &register_histories::History<Value>) -> Option<Witness> {
    let returns = register.contradictory(register_histories::Register::ReadWrite).into_iter();
    let told = returns.filter(|(name, ..)| *name > 0).map(|(name, call, read)| {
        let text = match call {
            Call::Put(value) => format!("{value} is written"),
            Call::Get => format!("read {}", read.unwrap_or_default()),
        };
        (answered(run, name, &text), text)
    });
    register_histories::contradiction(told.collect())
}

/// Finds the client that called the operation `name`, and the step in which the operation returned. `what`
/// describes the operation.
fn answered(run: &Run<'_>, name: u8, what: &str) -> Place {
    let has_returned = |history: &History| history.register.has_returned(name);
    let Some(client) = client_of(name) else {
        return run.made(what, |_| true);
    };
    let index = usize::from(run.protocol.node.bounds.replicas + client - 1);
    run.since(Id::from(index), what, |state| has_returned(&state.aux))
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::protocols::quorum_register::QuorumRegister;
    use crate::protocols::quorum_register::ghost_history::{Answered, name};
    use crate::protocols::shared::test_violation_explanation;

    #[test]
    fn witness_names_an_operation_completed_with_too_few_replicas() {
        let property = "who reaches too few is not answered";
        let text =
            test_violation_explanation::witness(&QuorumRegister, "consistent", property, |state| {
                let partition = Arc::make_mut(&mut state.aux).partition.get_mut();
                let answered = Answered { apart: true, wrote: true };
                partition.expect("a partition").answered.push(answered);
            });
        assert_eq!(text, "0 (1) wrote, although this client reaches only one replica");
    }

    #[test]
    fn witness_names_a_read_of_a_value_that_no_client_has_written() {
        let text =
            test_violation_explanation::witness(&QuorumRegister, "small", "validity", |state| {
                let register = &mut Arc::make_mut(&mut state.aux).register;
                register.call(name(2, 1), Call::Get);
                register.returns(name(2, 1), Some(Value(3)));
            });
        assert_eq!(text, "4 (1) has read c, but no client has written this value");
    }
}
