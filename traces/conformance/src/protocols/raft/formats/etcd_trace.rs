//! Reads the NDJSON that etcd-io/raft writes if it is built with the tag `with_tla`.
//!
//! The library writes a line when it queues a message, and `Ready` when it hands its state to the application, which
//! writes the state to the disk afterwards. The reader therefore takes a `Ready` as written only when the next one
//! comes.

use base::spelling::{self, Spelled};
use serde::Deserialize;

use super::super::line::{Change, Entry, Envelope, Event, Line, Message, Role, Seen};
use super::library_messages::{self, Fields, envelope};
use crate::census::{Census, STATE};
use crate::cluster::servers::{Names, Server, Servers};
use crate::error::Error;
use crate::event_lines::{Name, Number, servers};
use crate::input::files::File;
use crate::lines::spool::Place;
use crate::logs::{Logs, Mistake};

/// Greatest number of lines of a server that wait for its next `Ready`. It bounds the memory if none comes.
const MOST_HELD: usize = 1000;

/// A line of the logger, which has the event in one of its fields.
#[derive(Deserialize)]
struct Logged<'a> {
    #[serde(borrow)]
    event: Spelled<'a, Raw<'a>>,
}

/// An event, with the names of the library's `TracingEvent`.
#[derive(Deserialize)]
struct Raw<'a> {
    name: &'a str,
    #[serde(borrow)]
    nid: Name<'a>,
    #[serde(borrow)]
    state: Option<Spelled<'a, RawState<'a>>>,
    role: Option<&'a str>,
    log: Option<Number>,
    #[serde(borrow, default)]
    conf: Vec<Vec<Name<'a>>>,
    #[serde(borrow)]
    msg: Option<Spelled<'a, RawMessage<'a>>>,
    #[serde(borrow)]
    prop: Option<Spelled<'a, Properties<'a>>>,
}

/// The hard state of the server at an event.
#[derive(Deserialize)]
struct RawState<'a> {
    term: Option<Number>,
    #[serde(borrow)]
    vote: Option<Name<'a>>,
    commit: Option<Number>,
}

/// A message with the number of its entries.
type RawMessage<'a> = library_messages::RawMessage<'a, Number>;

/// The details that only some kinds of events have.
#[derive(Deserialize)]
struct Properties<'a> {
    #[serde(borrow)]
    cc: Option<Spelled<'a, RawChange<'a>>>,
}

/// A change of the configuration, or the voters after it.
#[derive(Deserialize)]
struct RawChange<'a> {
    #[serde(borrow, default)]
    changes: Vec<Spelled<'a, SingleChange<'a>>>,
    #[serde(borrow)]
    newconf: Option<Vec<Name<'a>>>,
}

/// The change of one member.
#[derive(Deserialize)]
struct SingleChange<'a> {
    #[serde(borrow)]
    nid: Name<'a>,
    action: &'a str,
}

impl spelling::Fields for Logged<'_> {}
impl spelling::Fields for Raw<'_> {}
impl spelling::Fields for RawState<'_> {}
impl spelling::Fields for Properties<'_> {}
impl spelling::Fields for RawChange<'_> {}
impl spelling::Fields for SingleChange<'_> {}

pub(super) fn recognises(_: &[u8], text: &str) -> bool {
    let is_event = |line: &str| {
        line.contains("\"nid\"") && (line.contains("\"event\"") || line.contains("\"conf\""))
    };
    text.lines().any(|line| is_event(line) && raw(line.trim(), &mut Census::default()).is_ok())
}

/// Parses an event, with or without the object of the logger around it, and notes its unknown fields.
fn raw<'a>(text: &'a str, census: &mut Census) -> Result<Raw<'a>, serde_json::Error> {
    let raw = if text.contains("\"event\"") {
        let logged = Spelled::<Logged<'_>>::parse(text)?;
        census.add_unknown("", &logged.unknown);
        logged.fields.event
    } else {
        Spelled::parse(text)?
    };
    census.add_unknown("event", &raw.unknown);
    raw.state.iter().for_each(|state| census.add_unknown(STATE, &state.unknown));
    raw.msg.iter().for_each(|message| census.add_unknown("msg", &message.unknown));
    raw.prop.iter().for_each(|properties| census.add_unknown("prop", &properties.unknown));
    if let Some(change) = raw.prop.as_ref().and_then(|properties| properties.cc.as_ref()) {
        census.add_unknown("cc", &change.unknown);
        change.changes.iter().for_each(|single| census.add_unknown("changes", &single.unknown));
    }
    Ok(raw.fields)
}

pub(super) fn read(files: &[&File], logs: &mut Logs<'_>) -> Result<(), Error> {
    let mut held: Vec<Held> = Vec::new();
    for file in files {
        logs.each_line(file, |logs, place, text| {
            let is_event =
                text.contains("\"nid\"") || text.starts_with('{') && !text.ends_with('}');
            if !is_event {
                return Ok(false);
            }
            let raw = raw(text, &mut logs.census)?;
            let (server, line) = parse(&raw, &mut logs.names)?;
            held.resize_with(held.len().max(usize::from(server) + 1), Held::default);
            Ok(held[usize::from(server)].add(logs, server, raw.name, (place, line))?)
        })?;
    }
    (0..).zip(&mut held).try_for_each(|(server, held)| held.flush(logs, server, held.lines.len()))
}

/// Lines of one server whose meaning depends on its next lines.
#[derive(Default)]
struct Held {
    /// The lines after the last `Ready` that is known to be written.
    lines: Vec<(Place, Line)>,
    /// Position of the latest `Ready` in `lines`.
    ready: Option<usize>,
    /// Whether the last of `lines` is an `InitState` before the server has loaded its state.
    is_loading: bool,
}

impl Held {
    /// Adds a line with the event `name`. Returns whether the line says something about the protocol.
    fn add(
        &mut self,
        logs: &mut Logs<'_>,
        server: Server,
        name: &str,
        (place, mut line): (Place, Line),
    ) -> Result<bool, Error> {
        match name {
            // The library writes `InitState` before it loads its term and vote, and becomes a follower after that.
            "ApplyConfChange" if self.is_loading => return Ok(false),
            // A second `InitState` follows if the server has crashed in between.
            "BecomeFollower" | "InitState" if self.is_loading => {
                self.lines.pop();
                logs.skip()?;
                line.event = Event::Start;
            }
            "Ready" => {
                if let Some(position) = self.ready {
                    let ready = &mut self.lines[position].1;
                    ready.event = Event::Persist { vote: true, log: ready.seen.last };
                    self.flush(logs, server, position + 1)?;
                }
                self.ready = Some(self.lines.len());
            }
            _ if self.lines.len() >= MOST_HELD => self.flush(logs, server, self.lines.len())?,
            _ => {}
        }
        self.is_loading = name == "InitState" && line.seen.term == Some(0);
        if self.is_loading {
            // The trace may end here, and this state is not that of the disk.
            line.seen = Seen::default();
        } else if line.event == Event::Start {
            self.drop_unwritten_promises(&line.seen);
            self.flush(logs, server, self.lines.len())?;
        }
        self.lines.push((place, line));
        Ok(true)
    }

    /// Takes back the queued promises that the disk lacks at a start: the server has crashed before it could send them.
    fn drop_unwritten_promises(&mut self, disk: &Seen) {
        let (Some(kept), Some(last)) = (disk.term, disk.last) else { return };
        let lacks_vote = |term| kept < term || kept == term && disk.vote == Some(None);
        for (_, line) in &mut self.lines {
            let Event::Send(envelope) = line.event else { continue };
            let is_lost = match envelope.message {
                Message::RequestVote { term, .. } | Message::Vote { term } => lacks_vote(term),
                Message::Ack { term, index } => kept < term || last < index,
                Message::Append { .. } | Message::Term { .. } => false,
            };
            if is_lost {
                line.event = Event::State;
            }
        }
    }

    /// Passes the first `count` lines on, which include the `Ready`.
    fn flush(&mut self, logs: &mut Logs<'_>, server: Server, count: usize) -> Result<(), Error> {
        self.ready = None;
        self.lines.drain(..count).try_for_each(|(place, line)| logs.push(server, place, &line))
    }
}

fn parse(raw: &Raw<'_>, names: &mut Names) -> Result<(Server, Line), Mistake> {
    let server = raw.nid.server(names)?;
    let change = raw.prop.as_ref().and_then(|properties| properties.cc.as_ref());
    let voters = change.and_then(|change| change.newconf.as_ref()).or(raw.conf.first());
    let role = raw.role.map(|role| match role {
        "StateFollower" | "StatePreCandidate" => Ok(Role::Follower),
        "StateCandidate" => Ok(Role::Candidate),
        "StateLeader" => Ok(Role::Leader),
        other => Err(format!("`{other}` is no role of etcd-io/raft")),
    });
    let state = raw.state.as_ref();
    // The library writes this event before it notes the vote.
    let vote = state.and_then(|state| state.vote).filter(|_| raw.name != "SendRequestVoteResponse");
    let seen = Seen {
        term: state.and_then(|state| state.term).map(|term| term.0),
        vote: vote.map(|vote| vote.or_nobody(true, names)).transpose()?,
        role: role.transpose()?,
        commit: state.and_then(|state| state.commit).map(|commit| commit.0),
        last: raw.log.map(|last| last.0),
        last_term: None,
        voters: voters
            .map(|voters| servers(voters, names))
            .transpose()?
            .filter(|voters| !voters.is_empty()),
    };
    let mut line =
        Line::new(if raw.name == "InitState" { Event::Start } else { Event::State }, seen);
    if let Some(message) = &raw.msg {
        line.event = message_event(raw.name.starts_with("Send"), message, names)?;
    } else if let Some(change) = change.filter(|_| raw.name == "ChangeConf") {
        let [single] = &change.changes[..] else {
            let problem =
                "the trace does not show where a joint consensus ends, so it cannot be judged";
            return Err(problem.to_owned().into());
        };
        let changed = Servers::only(single.nid.server(names)?);
        let (added, removed) = if single.action == "AddNewServer" {
            (changed, Servers::NONE)
        } else {
            (Servers::NONE, changed)
        };
        let (index, change) =
            (seen.last.unwrap_or(0) + 1, Some(Change::By { added, removed, is_joint: false }));
        line.entries.push(Entry { index, term: seen.term, digest: None, change });
        line.event = Event::Propose;
    }
    Ok((server, line))
}

fn message_event(
    is_sent: bool,
    message: &RawMessage<'_>,
    names: &mut Names,
) -> Result<Event, String> {
    let (from, to) = (message.from.server(names)?, message.to.server(names)?);
    let fields = Fields {
        kind: message.kind,
        term: message.term.0,
        index: message.index.0,
        log_term: message.log_term.0,
        commit: message.commit.0,
        is_rejected: message.reject,
        entries: message.entries.0,
    };
    let envelope = envelope(if is_sent { to } else { from }, &fields);
    Ok(match (from == to, is_sent) {
        // A server answers itself to learn when its disk has written a vote or an entry.
        (true, _) => Event::State,
        (false, true) => Event::Send(Envelope {
            is_queued: !matches!(envelope.message, Message::Append { .. }),
            ..envelope
        }),
        (false, false) => Event::Receive(envelope),
    })
}
