//! Short texts for lines, steps and states, and the picture of the servers.

use registry::{LogEntry, LogOf, Picture};

use super::kernel::{Fault, Kernel, State, Step};
use super::line::{Detail, Envelope, Event, Line, Message, Role, Seen};
use crate::cluster::log_tree::Index;
use crate::cluster::servers::{Names, Server};
use crate::validation::protocol::Passage;

/// Number of entries at the end of the logs that a picture shows, so that it fits beside the lines.
const SHOWN_ENTRIES: Index = 10;

pub(super) fn role(role: Role) -> &'static str {
    match role {
        Role::Follower => "follower",
        Role::Candidate => "candidate",
        Role::Leader => "leader",
    }
}

fn range(first: Index, last: Index) -> String {
    if first == last { format!("entry {last}") } else { format!("entries {first} to {last}") }
}

/// Returns the kind of a message, and its fields in a few words.
fn parts(message: Message, detail: Detail) -> (&'static str, String) {
    let term = message.term();
    let (kind, rest) = match (message, detail) {
        (_, Detail::VoteRefused) => ("VoteReply", ", refused".to_owned()),
        (_, Detail::EntriesRefused) => ("AppendReply", ", refused".to_owned()),
        (_, Detail::HeartbeatReply) => ("HeartbeatReply", String::new()),
        (_, Detail::PreVote) => ("PreVote", String::new()),
        (Message::Term { .. }, _) => ("Message", String::new()),
        (Message::RequestVote { .. }, Detail::Partial) => ("RequestVote", String::new()),
        (Message::RequestVote { last, last_term, .. }, _) => {
            ("RequestVote", format!(", last entry {last}@{last_term}"))
        }
        (Message::Vote { .. }, _) => ("VoteReply", ", granted".to_owned()),
        (Message::Ack { .. }, Detail::Partial) => ("AppendReply", ", stored".to_owned()),
        (Message::Ack { index, .. }, _) => ("AppendReply", format!(", stored up to {index}")),
        (Message::Append { commit, .. }, Detail::Heartbeat) => {
            ("Heartbeat", format!(", commit {commit}"))
        }
        (Message::Append { last, is_snapshot: true, .. }, _) => {
            ("InstallSnapshot", format!(", up to {last}"))
        }
        (Message::Append { prev, last, commit, .. }, _) => {
            let entries =
                if last > prev { range(prev + 1, last) } else { format!("nothing after {prev}") };
            ("AppendEntries", format!(", {entries}, commit {commit}"))
        }
    };
    (kind, if term == 0 { kind.to_owned() } else { format!("{kind}(term {term}{rest})") })
}

pub(super) fn message(envelope: &Envelope) -> String {
    parts(envelope.message, envelope.detail).1
}

pub(super) fn passage(line: &Line) -> Option<Passage> {
    let envelope = line.envelope()?;
    let (kind, label) = parts(envelope.message, envelope.detail);
    Some(Passage {
        peer: envelope.peer,
        is_sent: matches!(line.event, Event::Send(_)),
        kind,
        label,
    })
}

fn variables(seen: &Seen, names: &Names) -> String {
    let last = seen.last.map(|last| match seen.last_term.filter(|_| last > 0) {
        Some(term) => format!("last entry {last}@{term}"),
        None => format!("last entry {last}"),
    });
    let parts = [
        seen.role.map(|known| role(known).to_owned()),
        seen.term.map(|term| format!("term {term}")),
        seen.vote.map(|vote| {
            vote.map_or("no vote".to_owned(), |vote| format!("vote {}", names.of(vote)))
        }),
        last,
        seen.commit.map(|commit| format!("commit {commit}")),
    ];
    let mut parts: Vec<_> = parts.into_iter().flatten().collect();
    if let Some(voters) = seen.voters.filter(|_| parts.len() < 2) {
        parts.push(format!("voters {}", names.list(voters)));
    }
    if parts.is_empty() { String::new() } else { format!(": {}", parts.join(", ")) }
}

/// Describes a line as a sentence without its subject.
pub(super) fn line(line: &Line, names: &Names) -> String {
    let variables = variables(&line.seen, names);
    match &line.event {
        Event::State => format!("reports{variables}"),
        Event::Begin => format!("begins{variables}"),
        Event::Start => format!("starts{variables}"),
        Event::Crash => "crashes".to_owned(),
        Event::Send(sent) => format!("sends {} to {}", message(sent), names.of(sent.peer)),
        Event::Receive(received) => {
            format!("receives {} from {}", message(received), names.of(received.peer))
        }
        Event::Persist { log: Some(index), .. } if variables.is_empty() => {
            format!("writes its log up to {index}")
        }
        Event::Persist { .. } => format!("writes to its disk{variables}"),
        Event::Apply(index) => format!("applies entry {index}"),
        Event::Propose => "is asked to change the members".to_owned(),
    }
}

pub(super) fn step(step: Step, names: &Names) -> String {
    match step {
        Step::Deliver(_, Message::Term { term }) => format!("hear of term {term}"),
        Step::Deliver(from, message) => {
            format!("handle {} from {}", parts(message, Detail::Whole).1, names.of(from))
        }
        Step::Timeout(term) => format!("stand for election in term {term}"),
        Step::CountVotes => "become leader".to_owned(),
        Step::Append(last) => format!("append up to entry {last}"),
        Step::Change(members) => format!("change the voters to {}", names.list(members.voters)),
        Step::Commit(index) => format!("commit entry {index}"),
        Step::Learn(index) => format!("learn that entry {index} is committed"),
        Step::Apply => "apply the new configuration".to_owned(),
        Step::Resign => "step down".to_owned(),
        Step::Cut(_, last) => format!("cut conflicting entries after entry {last}"),
        Step::NoteLeader(leader) => format!("note the leader {} as its vote", names.of(leader)),
        Step::Restart(found, _) => format!("restart with its log up to entry {}", found.log.last),
        Step::Believe(last, term) => {
            format!("have had the entry {last}@{term} before the logs begin")
        }
    }
}

/// Describes why a step from a state is impossible.
pub(super) fn fault(
    fault: Fault,
    step: Step,
    (kernel, state): (&Kernel, &State),
    names: &Names,
) -> String {
    let voters = || names.list(kernel.members(state).all());
    match (fault, step) {
        (Fault::Down, _) => "the server is down".to_owned(),
        (Fault::WrongRole, _) => {
            format!("impossible for a {} of term {}", role(state.role), state.term)
        }
        (Fault::NotSaid, _) => "the sender has not said this".to_owned(),
        (Fault::NotReceived, _) => "no message that says so has arrived".to_owned(),
        (Fault::NoMajority(servers), Step::CountVotes) => {
            format!(
                "it has only the votes of {}, and the voters are {}",
                names.list(servers),
                voters()
            )
        }
        (Fault::NoMajority(servers), _) => {
            format!(
                "it knows only of {} to have the entry, and the voters are {}",
                names.list(servers),
                voters()
            )
        }
        (Fault::EarlierTerm, _) => {
            format!("the entry is not of term {}, so its copies do not count", state.term)
        }
        (Fault::NotCommitted, _) => "no leader has committed this server's entry there".to_owned(),
        (Fault::NotOnDisk, _) => {
            format!("it has promised its log up to entry {}", state.disk.log.last)
        }
        (Fault::NotBelieved, _) => "the logs show where such entries come from".to_owned(),
        (Fault::TooManyServers, _) => {
            "the step involves more servers than the model can name".to_owned()
        }
        (Fault::Ignored, Step::Timeout(_)) => format!("it is not among the voters {}", voters()),
        (Fault::Ignored, Step::Change(_)) => {
            "a leader changes one voter at a time, or begins a joint consensus, \
                                              and only after its earlier entries are committed"
                .to_owned()
        }
        (Fault::Ignored, Step::Learn(_) | Step::Commit(_)) => {
            format!("its log ends at entry {}", state.log.last)
        }
        (Fault::Ignored, _) => "the handler of the model does nothing".to_owned(),
    }
}

/// Returns all variables of a state.
pub(super) fn seen(kernel: &Kernel, state: &State) -> Seen {
    Seen {
        term: Some(state.term),
        vote: Some(state.vote),
        role: Some(state.role),
        commit: Some(state.commit),
        last: Some(state.log.last),
        last_term: Some(kernel.tree.branch(state.log).term),
        voters: None,
    }
}

/// Returns the variables that a line reports, with the names of Quorate's own lines.
pub(super) fn json(seen: &Seen, names: &Names) -> serde_json::Value {
    let fields: [(&str, Option<serde_json::Value>); 6] = [
        ("current_term", seen.term.map(Into::into)),
        ("voted_for", seen.vote.map(|vote| vote.map(|vote| names.of(vote)).into())),
        ("role", seen.role.map(|known| role(known).into())),
        ("commit_index", seen.commit.map(Into::into)),
        ("last_log_index", seen.last.map(Into::into)),
        ("last_log_term", seen.last_term.map(Into::into)),
    ];
    fields.into_iter().filter_map(|(name, value)| Some((name, value?))).collect()
}

pub(super) fn fields(
    kernel: &Kernel,
    state: &State,
    names: &Names,
) -> Option<Vec<(String, String)>> {
    let fields = [
        ("role", role(state.role).to_owned()),
        ("term", state.term.to_string()),
        ("vote", state.vote.map_or("-", |vote| names.of(vote)).to_owned()),
        ("last entry", format!("{}@{}", state.log.last, kernel.tree.branch(state.log).term)),
        ("commit", state.commit.to_string()),
        ("on disk", format!("term {}, log up to {}", state.disk.term, state.disk.log.last)),
        ("voters", names.list(kernel.members(state).all())),
    ];
    (!state.is_down).then(|| fields.map(|(name, value)| (name.to_owned(), value)).to_vec())
}

pub(super) fn picture(kernel: &Kernel, states: &[(Server, State)], names: &Names) -> Picture {
    let end = states.iter().map(|(_, state)| state.log.last).max().unwrap_or(0);
    let log_of = |(server, state): &(Server, State)| {
        let entry = |index| {
            let term = kernel.tree.at(state.log, index).map(|entry| entry.term);
            LogEntry {
                index,
                term,
                label: String::new(),
                committed: index <= state.commit && !state.is_down,
            }
        };
        LogOf {
            name: names.of(*server).to_owned(),
            role: if state.is_down { "down" } else { role(state.role) }.to_owned(),
            term: state.term,
            vote: state.vote.map(|vote| names.of(vote).to_owned()),
            commit: (!state.is_down).then_some(state.commit),
            entries: (end.saturating_sub(SHOWN_ENTRIES) + 1..=state.log.last).map(entry).collect(),
            votes: Vec::new(),
        }
    };
    Picture::Logs { servers: states.iter().map(log_of).collect() }
}
