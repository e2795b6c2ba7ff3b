//! Clients that receive answers, and repeat a request if no answer comes (§8; Ongaro 2014, 6.3).
//!
//! The state machine is a register. Its value and all its answers follow from the applied entries of the
//! log. Therefore the model computes them when needed, instead of storing them in each server's state. With
//! sessions, the state machine recognises a repeated request by its number: it does not execute the request
//! again, and returns the original answer.

use checker::system::{Cause, Condition, Course, Property, Step, Witness};
use stateright::actor::Id;

use super::lease::has_lease;
use crate::protocols::raft::Cluster;
use crate::protocols::raft::algorithm::Handler;
use crate::protocols::raft::bugs::SeededBug;
use crate::protocols::raft::ghost_history::History;
use crate::protocols::raft::labels::command;
use crate::protocols::raft::scopes::{Bounds, Reading};
use crate::protocols::raft::state::{Entry, FIRST_READ, Index, Message, Name, State};
use registry::register_histories::{self, Call, Register};

/// Returns the operation of a request: a command writes its own number, and a read is a get.
pub fn operation(request: u8) -> Call<u8> {
    if request >= FIRST_READ { Call::Get } else { Call::Put(request) }
}

impl Bounds {
    /// Returns how many pairs of a command and a read come first in the sequence of requests that clients send.
    fn pairs(&self) -> u8 {
        self.commands.min(self.reads).saturating_sub(1)
    }

    /// Returns how many commands are uncommitted at the same time in at least one run. Some `sometimes`
    /// properties need two such commands. The requests of clients begin with pairs of a command and a read. A
    /// read that bypasses the log may have to wait until the command before it is committed. Therefore only the
    /// commands after these pairs count.
    pub(crate) fn free_commands(&self) -> u8 {
        if self.reading == Reading::Log { self.commands } else { self.commands - self.pairs() }
    }

    /// Returns the request that clients send as the `number`-th, counted from 1. Commands and reads
    /// alternate at first. Then come the remaining commands, and last the remaining reads. After that,
    /// clients repeat the whole sequence.
    pub(crate) fn request(&self, number: u8) -> Message {
        let Bounds { commands, reads, resends, .. } = *self;
        let all = commands + reads;
        let nth = match number.checked_sub(all + 1) {
            Some(again) if all > 0 && resends > 0 => again % all,
            _ => number - 1,
        };
        let pairs = self.pairs();
        let read = match nth.checked_sub(2 * pairs) {
            None => (nth % 2 == 1).then_some(nth / 2),
            Some(rest) => rest.checked_sub(commands - pairs).map(|read| read + pairs),
        };
        match read.filter(|read| *read < reads) {
            Some(read) if self.reading == Reading::Log => {
                Message::ClientCommand { command: FIRST_READ + read }
            }
            Some(read) => Message::ClientRead { read: FIRST_READ + read },
            None if nth < 2 * pairs => Message::ClientCommand { command: 1 + nth / 2 },
            None => Message::ClientCommand { command: 1 + nth - pairs },
        }
    }
}

/// The state machine of a server, with a record of the requests that it has executed.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Machine {
    /// The value of the register; `None` before the first write.
    pub value: Option<u8>,
    /// The executed requests in their order, each with its answer: the value that was read, or `None` for a
    /// command and for a read before the first write.
    pub executed: Vec<(u8, Option<u8>)>,
    /// Number of executed requests, from the first one on, that the state machine does not recognise any
    /// more. Above 0 only with a seeded bug.
    pub forgotten: usize,
}

impl Machine {
    /// Computes the state machine from the entries that a server has applied.
    fn of(state: &State, has_sessions: bool) -> Machine {
        let mut machine = Machine::default();
        let forgotten = state.snapshot().map_or(0, |snapshot| snapshot.forgotten);
        for (index, entry) in (1..).zip(applied(state)) {
            let is_request = entry.command > 0;
            if is_request && (!has_sessions || machine.answer(entry.command).is_none()) {
                machine.execute(entry.command);
            }
            if index == forgotten {
                machine.forgotten = machine.executed.len();
            }
        }
        machine
    }

    fn execute(&mut self, request: u8) {
        let answer = match operation(request) {
            Call::Put(value) => {
                self.value = Some(value);
                None
            }
            Call::Get => self.value,
        };
        self.executed.push((request, answer));
    }

    /// Returns the answer to a request, as in `executed`. The outer `None` means that the state machine does
    /// not recognise the request, and would execute it.
    fn answer(&self, request: u8) -> Option<Option<u8>> {
        let mut known = self.executed[self.forgotten..].iter();
        known.find(|(known, _)| *known == request).map(|(_, answer)| *answer)
    }

    /// Returns whether any request was executed twice.
    fn repeats(&self) -> bool {
        let mut requests: Vec<u8> = self.executed.iter().map(|(request, _)| *request).collect();
        requests.sort_unstable();
        requests.windows(2).any(|pair| pair[0] == pair[1])
    }
}

/// Returns the entries that a server has applied.
fn applied(state: &State) -> &[Entry] {
    let log = &state.persistent.log;
    log.get(..state.last_applied.into()).unwrap_or(log)
}

impl Handler<'_> {
    /// Computes the server's state machine as it is now.
    pub(crate) fn machine(&self) -> Machine {
        let has_sessions = self.server.parts.sessions && !self.has(SeededBug::NoDeduplication);
        Machine::of(self.state, has_sessions)
    }

    /// Answers the clients whose commands were applied after the index `applied_before`. "Respond after
    /// entry applied to state machine" (Figure 2). A leader answers only commands that it has received
    /// itself. Clients of an earlier leader have to repeat their requests.
    pub(crate) fn answer_commands(&mut self, applied_before: Index) {
        let newly = applied_before + 1..=self.state.last_applied;
        if !self.server.parts.answers || !self.state.is_leader() || newly.is_empty() {
            return;
        }
        let machine = self.machine();
        for index in newly {
            let is_own = |entry: &Entry| entry.term == self.term() && entry.command > 0;
            let own = self.state.entry(index).filter(is_own);
            if let Some(Entry { command: request, .. }) = own {
                self.answer(request, machine.answer(request).flatten());
            }
        }
    }

    /// Sends an answer to the client, whose name is the first number after those of the servers.
    pub(crate) fn answer(&mut self, request: u8, value: Option<u8>) {
        self.send(Name(self.server.cluster), Message::Answer { request, value });
    }
}

/// Returns whether a server answers a command in this step that it has not applied, or with a result that does not follow
/// from its log. Does not use [`Machine`], because a mistake there would hide itself.
pub(crate) fn answers_wrongly(cluster: &Cluster, step: &Step<'_, Cluster>, after: &State) -> bool {
    // Reads that bypass the log are not among its entries.
    let is_in_log = |request: &u8| *request < FIRST_READ || cluster.bounds.reading == Reading::Log;
    let mut answers = step.sent.iter().filter_map(|sent| match sent.message {
        Message::Answer { request, value } if is_in_log(&request) => Some((request, value)),
        _ => None,
    });
    let has_sessions = cluster.bounds.sessions == 1;
    let result_of = |request: u8| {
        let (mut value, mut seen) = (None, Vec::new());
        for entry in applied(after).iter().filter(|entry| entry.command > 0) {
            let is_read = entry.command >= FIRST_READ;
            if entry.command == request {
                return Some(value.filter(|_| is_read));
            }
            let is_repeated = has_sessions && seen.contains(&entry.command);
            if !is_read && !is_repeated {
                value = Some(entry.command);
            }
            seen.push(entry.command);
        }
        None
    };
    answers.any(|(request, value)| result_of(request) != Some(value))
}

/// Records the calls of clients and the answers to them, as clients see them.
pub(crate) fn record(clients: &mut register_histories::History<u8>, step: &Step<'_, Cluster>) {
    if let Cause::Message {
        message: Message::ClientCommand { command: request } | Message::ClientRead { read: request },
        ..
    } = step.cause
        // Records the call when the request arrives at a server, and not when the client sends it. With more
        // time between call and return, more histories would count as linearizable.
        && !clients.has_called(*request)
    {
        clients.call(*request, operation(*request));
    }
    for sent in step.sent {
        // Records the return when the server sends the answer, and not when the answer arrives. With more
        // time between call and return, more histories would count as linearizable.
        let Message::Answer { request, value } = sent.message else { continue };
        // A client uses only the first answer to a request.
        if clients.has_called(request) && !clients.has_returned(request) {
            clients.returns(request, value);
        }
    }
}

/// Returns the calls and returns that clients have seen; `None` in scopes that do not record them.
pub(crate) fn client_history(history: &History) -> Option<&register_histories::History<u8>> {
    Some(&history.parts.get()?.clients)
}

/// Returns the properties about clients and their answers.
pub(crate) fn properties(bounds: &Bounds) -> Vec<Property<Cluster>> {
    let (has_sessions, is_repeated) = (bounds.sessions == 1, bounds.resends > 0);
    let is_linearizable = |_: &Cluster, history: &History| {
        client_history(history).is_none_or(|clients| clients.is_linearizable(Register::ReadWrite))
    };
    let asked = [
        (
            // Without sessions, a repeated command may restore a value that another command has replaced. No
            // linearizable register does that, and therefore the property is left out then.
            bounds.has_answers() && (has_sessions || !is_repeated),
            Property::always(
                "what clients see is linearizable",
                "clients see a single register, in which each operation takes effect at one moment \
                 between its call and its return (§8)",
                Condition::Aux(is_linearizable),
            ),
        ),
        (
            bounds.reads > 0 && bounds.reading != Reading::Log,
            Property::always(
                "a confirmed read does not wait",
                "a leader answers a read as soon as a majority has confirmed that it still leads (Ongaro 2014, 6.4)",
                Condition::Actor(|cluster, _, state| confirmed_read(cluster, state).is_none()),
            ),
        ),
        (
            has_sessions,
            Property::always(
                "each command is applied once",
                "no state machine executes a command twice, even if a client sends it again (Ongaro 2014, 6.3)",
                Condition::Actor(applies_once),
            ),
        ),
        (
            !has_sessions && is_repeated && bounds.commands >= 1,
            Property::sometimes(
                "a command is applied twice",
                "a client sends a command again, and a state machine executes it a second time (§8)",
                Condition::Actor(|cluster, id, state| !applies_once(cluster, id, state)),
            ),
        ),
        (
            bounds.has_clocks(),
            Property::sometimes(
                "a leader has a lease",
                "a leader may answer reads for some time without asking other servers (Ongaro 2014, 6.4.1)",
                Condition::Actor(|_, _, state: &State| state.is_leader() && has_lease(state)),
            ),
        ),
        (
            bounds.reads > 0 && bounds.commands > 0,
            Property::sometimes(
                "a read sees a command",
                "a client reads a value that another client has written",
                Condition::Aux(|_, history: &History| {
                    let mut returned = client_history(history)
                        .into_iter()
                        .flat_map(register_histories::History::returned);
                    returned.any(|(_, value)| value.is_some())
                }),
            ),
        ),
    ];
    asked.into_iter().filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

/// Finds a read that a leader keeps waiting, although a majority has confirmed that it still leads.
fn confirmed_read(cluster: &Cluster, state: &State) -> Option<u8> {
    let members = cluster.server().configuration(state);
    let mut reads = state.parts.get().into_iter().flat_map(|parts| &parts.reads.unconfirmed);
    reads.find(|read| members.is_majority(read.heard, false)).map(|read| read.read)
}

/// Returns whether the server's state machine has executed no request twice.
fn applies_once(cluster: &Cluster, _: Id, state: &State) -> bool {
    let has_sessions =
        cluster.bounds.sessions == 1 && cluster.bug != Some(SeededBug::NoDeduplication);
    !Machine::of(state, has_sessions).repeats()
}

/// Explains a violation of a property of this file: names the answers that contradict each other, or the
/// request that was applied twice.
pub(crate) fn witness(property: &str, run: &Course<'_, Cluster>) -> Option<Witness> {
    match property {
        "what clients see is linearizable" => register_histories::unexplained(
            client_history(run.aux())?,
            Register::ReadWrite,
            |request, call, value| {
                let what = match (call, value) {
                    (Call::Put(_), _) => format!("{} is written", command(request)),
                    (Call::Get, Some(value)) => format!("the register contains {}", command(value)),
                    (Call::Get, None) => "the register is empty".to_owned(),
                };
                let is_so = |state: &checker::system::SystemState<Cluster>| {
                    client_history(&state.aux).is_some_and(|clients| clients.has_returned(request))
                };
                (run.made(format!("answered \"{what}\""), is_so), what)
            },
        ),
        "a confirmed read does not wait" => {
            let waits = |state: &State| confirmed_read(run.protocol, state);
            let (id, state) = run.who(|_, state| waits(state).is_some())?;
            let read = command(waits(state)?);
            let place =
                run.is(id, format!("keeps {read} waiting"), |state| waits(state).is_some())?;
            let reason = "although a majority has confirmed that it still leads";
            Some(Witness::of(place).say(format!(" does not answer {read}, {reason}")))
        }
        "each command is applied once" => {
            let (id, state) = run.who(|id, state| !applies_once(run.protocol, id, state))?;
            let twice = applied(state).iter().enumerate().find_map(|(at, entry)| {
                let first = applied(state)[..at].iter().position(|e| e.command == entry.command)?;
                Some((entry.command, first + 1, at + 1))
            });
            let (request, first, second) = twice?;
            let request = command(request);
            let what = format!("applied {request} twice");
            let place = run.is(id, what, |state| !applies_once(run.protocol, id, state))?;
            Some(
                Witness::of(place).say(format!(
                    " applied {request} twice, at index {first} and at index {second}"
                )),
            )
        }
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::protocols::raft::labels::message;

    #[test]
    fn bounds_determine_the_order_of_commands_reads_and_resends() {
        for (commands, reads, resends, expected) in [
            (2, 0, 0, "a b c"),
            (1, 1, 0, "a r1"),
            (2, 1, 0, "a b r1"),
            (2, 2, 0, "a r1 b r2"),
            (3, 2, 0, "a r1 b c r2"),
            (1, 2, 0, "a r1 r2"),
            (0, 1, 1, "r1 r1"),
            (1, 1, 3, "a r1 a r1 a"),
        ] {
            let bounds = Bounds { commands, reads, resends, ..Bounds::default() };
            let number = expected.split(' ').count() as u8;
            let asked = (1..=number).map(|number| message(&bounds.request(number)));
            let asked: Vec<_> = asked.collect();
            let names: Vec<_> =
                asked.iter().filter_map(|text| text.split(' ').next_back()).collect();
            assert_eq!(names.join(" "), expected, "{commands} commands, {reads} reads");
        }
    }
}
