//! Reads Quorate's own lines, which engineers write from their servers. Messages and variables have the names of the
//! model; `docs/server-logs.md` describes them.

use serde::Deserialize;
use serde_json::value::RawValue;

use super::super::line::{Event, Line, Message, Seen, Standing, Zxid};
use crate::digests::digest;
use crate::error::Error;
use crate::event_lines::{self, EventLine, Name, required, servers, variant};
use crate::files::File;
use crate::logs::{Logs, Mistake};
use crate::servers::Names;

#[derive(Deserialize)]
struct RawState<'a> {
    accepted_epoch: Option<u32>,
    current_epoch: Option<u32>,
    last_zxid: Option<RawZxid>,
    delivered_zxid: Option<RawZxid>,
    /// The whole history with the number of delivered transactions, as the states of the model have them.
    #[serde(borrow)]
    history: Option<Vec<RawTransaction<'a>>>,
    delivered: Option<usize>,
    #[serde(borrow)]
    role: Option<&'a RawValue>,
    #[serde(borrow, default)]
    voters: Vec<Name<'a>>,
}

#[derive(Default, Deserialize)]
struct RawRole<'a> {
    #[serde(borrow)]
    leader: Option<Name<'a>>,
    phase: Option<&'a str>,
}

/// An identifier: its two parts, or ZooKeeper's number.
#[derive(Clone, Copy, Deserialize)]
#[serde(untagged, expecting = "a zxid: a number, or an object with `epoch` and `counter`")]
enum RawZxid {
    Parts { epoch: u32, counter: u32 },
    Number(u64),
}

impl From<RawZxid> for Zxid {
    fn from(raw: RawZxid) -> Zxid {
        match raw {
            RawZxid::Parts { epoch, counter } => {
                Zxid { epoch: epoch.into(), counter: counter.into() }
            }
            RawZxid::Number(number) => Zxid::of(number),
        }
    }
}

#[derive(Deserialize)]
struct RawTransaction<'a> {
    zxid: RawZxid,
    #[serde(borrow, alias = "digest")]
    command: Option<&'a RawValue>,
}

/// The fields of all messages.
#[derive(Default, Deserialize)]
struct RawMessage<'a> {
    epoch: Option<u32>,
    #[serde(alias = "last", alias = "committed")]
    zxid: Option<RawZxid>,
    #[serde(borrow)]
    transaction: Option<RawTransaction<'a>>,
}

/// Recognises event lines, unless they have the variables or messages of another protocol.
pub(super) fn recognises(bytes: &[u8], text: &str) -> bool {
    event_lines::recognises(bytes, text)
        && !["\"current_term\"", "\"RequestVote\"", "\"AppendEntries\""]
            .iter()
            .any(|word| text.contains(word))
}

pub(super) fn read(files: &[&File], logs: &mut Logs<'_, Line>) -> Result<(), Error> {
    files.iter().try_for_each(|file| {
        logs.each_line(file, |logs, place, text| {
            let Some(raw) = EventLine::parse(text)? else { return Ok(false) };
            let server = required(raw.node, "node", &mut logs.names)?;
            let line = parse(&raw, &mut logs.names)?;
            logs.push(server, place, &line)?;
            Ok(true)
        })
    })
}

fn parse(raw: &EventLine<'_, RawState<'_>>, names: &mut Names) -> Result<Line, Mistake> {
    let mut line =
        raw.state.as_ref().map(|state| state_line(state, names)).transpose()?.unwrap_or_default();
    match raw.event.as_deref().unwrap_or_default() {
        "state" | "persist" => {}
        "start" => line.event = Event::Start,
        "crash" => line.event = Event::Crash,
        "lead" => {
            let epoch = raw.term.map(|epoch| epoch.0).filter(|epoch| *epoch >> 32 == 0);
            (line.seen.role, line.seen.current) =
                (Some(Standing::Established), line.seen.current.or(epoch));
        }
        "send" => {
            line.event = Event::Send(required(raw.to, "to", names)?, message(raw.value, &mut line)?)
        }
        "receive" => {
            line.event =
                Event::Receive(required(raw.from, "from", names)?, message(raw.value, &mut line)?)
        }
        other => {
            let known = "start, crash, state, send, receive, persist and lead";
            return Err(format!("`{other}` is no event; there are {known}").into());
        }
    }
    Ok(line)
}

fn payload(transaction: &RawTransaction<'_>) -> Option<(Zxid, u32)> {
    Some((transaction.zxid.into(), digest(transaction.command?.get().as_bytes())))
}

fn state_line(state: &RawState<'_>, names: &mut Names) -> Result<Line, Mistake> {
    servers(&state.voters, names)?;
    let history = state.history.as_deref();
    let end = |length: usize| {
        history
            .and_then(|history| history.get(..length))
            .map(|part| part.last().map_or(Zxid::default(), |last| last.zxid.into()))
    };
    let seen = Seen {
        accepted: state.accepted_epoch.map(u64::from),
        current: state.current_epoch.map(u64::from),
        last: state.last_zxid.map(Zxid::from).or(history.and_then(|history| end(history.len()))),
        delivered: state.delivered_zxid.map(Zxid::from).or(state.delivered.and_then(end)),
        role: state.role.map(|role| standing(role, names)).transpose()?,
    };
    let before = history.and_then(|history| end(history.len().checked_sub(1)?));
    let event = before.map_or(Event::State, |before| Event::Stored(Some(before)));
    Ok(Line { event, seen, digests: history.into_iter().flatten().filter_map(payload).collect() })
}

fn standing(role: &RawValue, names: &mut Names) -> Result<Standing, Mistake> {
    let (name, fields) = variant(role).unwrap_or((role.get(), None));
    let RawRole { leader, phase } =
        fields.map(serde_json::from_str).transpose()?.unwrap_or_default();
    Ok(match (&*name.to_lowercase(), phase) {
        ("looking", _) => Standing::Looking,
        ("following", _) => {
            Standing::Following(leader.map(|leader| leader.server(names)).transpose()?)
        }
        ("leading", Some("broadcast")) => Standing::Established,
        ("leading", _) => Standing::Prospective,
        _ => {
            return Err(
                format!("`{name}` is no role; there are looking, following and leading").into()
            );
        }
    })
}

fn message(value: Option<&RawValue>, line: &mut Line) -> Result<Message, Mistake> {
    const KINDS: [&str; 7] =
        ["NewEpoch", "NewLeader", "AckLeader", "Ack", "Propose", "Commit", "UpToDate"];
    let Some((kind, Some(fields))) =
        value.and_then(variant).filter(|(kind, _)| KINDS.contains(kind))
    else {
        return Ok(Message::Other);
    };
    let raw: RawMessage<'_> = serde_json::from_str(fields)?;
    line.digests.extend(raw.transaction.as_ref().and_then(payload));
    let zxid = raw.transaction.map(|transaction| transaction.zxid).or(raw.zxid).map(Zxid::from);
    let message = match kind {
        "NewEpoch" => raw.epoch.map(|epoch| Message::NewEpoch(epoch.into())),
        "NewLeader" => raw.epoch.map(|epoch| Message::NewLeader(epoch.into())),
        "AckLeader" | "Ack" => zxid.map(Message::Ack),
        "Propose" => zxid.map(Message::Propose),
        _ => zxid.map(Message::Commit),
    };
    Ok(message.unwrap_or(Message::Other))
}
