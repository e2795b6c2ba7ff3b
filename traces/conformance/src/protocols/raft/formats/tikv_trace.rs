//! Reads traces of servers on TiKV's `raft`: a line of JSON for each event, with the state of its server.

use base::spelling::{self, Spelled};
use serde::Deserialize;

use super::super::line::{Entry, Event, Line, Role, Seen};
use super::library_messages::{self, Fields, envelope};
use crate::census::{Census, STATE};
use crate::cluster::digests::digest_of_json;
use crate::cluster::servers::{Names, Server};
use crate::error::Error;
use crate::event_lines::{Name, Number, number};
use crate::input::files::File;
use crate::logs::{Logs, Mistake};

/// A line of a trace: one event of one server.
#[derive(Deserialize)]
struct Raw<'a> {
    name: &'a str,
    #[serde(borrow)]
    nid: Name<'a>,
    #[serde(borrow, default)]
    state: Spelled<'a, RawState<'a>>,
    #[serde(borrow)]
    msg: Option<Spelled<'a, RawMessage<'a>>>,
    /// For `Apply`: the index, the term and the payload of the entry.
    index: Option<Number>,
    eterm: Option<Number>,
    #[serde(borrow)]
    value: Option<&'a serde_json::value::RawValue>,
    /// The number of the line, which its position gives, too.
    #[serde(default, rename = "seq")]
    _seq: serde::de::IgnoredAny,
}

/// The variables of the server at an event.
#[derive(Default, Deserialize)]
struct RawState<'a> {
    term: Option<Number>,
    #[serde(borrow)]
    vote: Option<Name<'a>>,
    commit: Option<Number>,
    role: Option<&'a str>,
    last: Option<Number>,
    #[serde(rename = "lastTerm")]
    last_term: Option<Number>,
}

/// A message with the term and the index of each of its entries.
type RawMessage<'a> = library_messages::RawMessage<'a, Vec<(Number, Number)>>;

impl spelling::Fields for Raw<'_> {}
impl spelling::Fields for RawState<'_> {}

pub(super) fn recognises(_: &[u8], text: &str) -> bool {
    text.lines()
        .any(|line| line.contains("\"nid\"") && serde_json::from_str::<Raw<'_>>(line).is_ok())
}

pub(super) fn read(files: &[&File], logs: &mut Logs<'_>) -> Result<(), Error> {
    files.iter().try_for_each(|file| {
        logs.each_line(file, |logs, place, text| {
            if !text.starts_with('{') && !text.contains("\"nid\"") {
                return Ok(false);
            }
            let raw = Spelled::parse(text)?;
            count_unread(&raw, &mut logs.census);
            let (server, line) = parse(raw.fields, &mut logs.names)?;
            logs.push(server, place, &line)?;
            Ok(true)
        })
    })
}

fn count_unread(raw: &Spelled<'_, Raw<'_>>, census: &mut Census) {
    census.add_unknown("", &raw.unknown);
    census.add_unknown(STATE, &raw.state.unknown);
    raw.msg.iter().for_each(|message| census.add_unknown("msg", &message.unknown));
    let read: &[_] = match raw.name {
        "Apply" => &["index", "eterm", "value"],
        "Send" | "Receive" => &["msg"],
        _ => &[],
    };
    let fields = [
        ("msg", raw.msg.is_some()),
        ("index", raw.index.is_some()),
        ("eterm", raw.eterm.is_some()),
        ("value", raw.value.is_some()),
    ];
    census.add_unread("", &fields, read);
}

fn parse(raw: Raw<'_>, names: &mut Names) -> Result<(Server, Line), Mistake> {
    let Raw { name, nid, state, msg, index, eterm, value, .. } = raw;
    let server = nid.server(names)?;
    let role = state.role.map(|role| match role {
        "F" | "P" => Ok(Role::Follower),
        "C" => Ok(Role::Candidate),
        "L" => Ok(Role::Leader),
        other => Err(format!("`{other}` is no role; expected F, P, C or L")),
    });
    let seen = Seen {
        term: number(state.term),
        vote: state.vote.map(|vote| vote.or_nobody(true, names)).transpose()?,
        role: role.transpose()?,
        commit: number(state.commit),
        last: number(state.last),
        last_term: number(state.last_term),
        voters: None,
    };
    let mut line = Line::new(Event::State, seen);
    line.event = match (name, msg.map(|message| message.fields)) {
        ("InitState", _) => Event::Start,
        ("Crash", _) => Event::Crash,
        ("Ready", _) => Event::Persist { vote: true, log: seen.last },
        ("Apply", _) => {
            let index = number(index).ok_or_else(|| "the field `index` is missing".to_owned())?;
            let digest = value.map(digest_of_json);
            line.entries.push(Entry { index, term: number(eterm), digest, change: None });
            Event::Apply(index)
        }
        ("Send" | "Receive", Some(message)) => {
            let RawMessage { kind, term: Number(term), index: Number(index), entries, .. } =
                message;
            let (log_term, commit, is_rejected) =
                (message.log_term.0, message.commit.0, message.reject);
            let fields = Fields {
                kind,
                term,
                index,
                log_term,
                commit,
                is_rejected,
                entries: entries.len() as u64,
            };
            let entry = |(term, index): &(Number, Number)| Entry {
                index: index.0,
                term: Some(term.0),
                ..Entry::default()
            };
            line.entries.extend(entries.iter().map(entry).filter(|_| kind == "MsgAppend"));
            match name {
                "Send" => Event::Send(envelope(message.to.server(names)?, &fields)),
                _ => Event::Receive(envelope(message.from.server(names)?, &fields)),
            }
        }
        ("Send" | "Receive", None) => return Err("the field `msg` is missing".to_owned().into()),
        _ => Event::State,
    };
    Ok((server, line))
}
