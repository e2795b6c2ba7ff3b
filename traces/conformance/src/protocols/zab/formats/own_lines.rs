//! Reads Quorate's own lines, which engineers write from their servers. Messages and variables have the names of the
//! model; `docs/server-log-formats.md` describes them.

use std::collections::BTreeMap;

use base::spelling::{Fields, Spelled, field, resolve, whole_number};
use rustc_hash::FxHashMap;
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;

use super::super::line::{Event, Line, Message, Seen, Standing, Zxid};
use crate::census::{Census, STATE};
use crate::cluster::digests::digest_of_json;
use crate::cluster::servers::{Names, Server};
use crate::error::Error;
use crate::event_lines::{self, EventLine, Name, Whole, required, servers, variant};
use crate::input::files::File;
use crate::lines::evidence::Gaps;
use crate::lines::spool::Place;
use crate::logs::{Logs, Mistake};

/// The field `state` of a line: the variables of its server.
#[derive(Deserialize)]
struct RawState<'a> {
    accepted_epoch: Option<Whole<u32>>,
    current_epoch: Option<Whole<u32>>,
    last_zxid: Option<RawZxid>,
    delivered_zxid: Option<RawZxid>,
    /// The whole history with the number of delivered transactions, as the states of the model have them.
    #[serde(borrow)]
    history: Option<Vec<Spelled<'a, RawTransaction<'a>>>>,
    delivered: Option<Whole<usize>>,
    #[serde(borrow)]
    role: Option<&'a RawValue>,
    #[serde(borrow, default)]
    voters: Vec<Name<'a>>,
}

/// The details of a role.
#[derive(Default, Deserialize)]
struct RawRole<'a> {
    #[serde(borrow)]
    leader: Option<Name<'a>>,
    phase: Option<&'a str>,
}

/// An identifier: its two parts, or ZooKeeper's number, also in hexadecimal digits.
#[derive(Deserialize)]
#[serde(try_from = "Value")]
struct RawZxid {
    zxid: Zxid,
    unknown: Vec<String>,
}

impl RawZxid {
    fn count(&self, census: &mut Census) {
        census.add_unknown("zxid", &self.unknown);
    }
}

impl TryFrom<Value> for RawZxid {
    type Error = &'static str;

    fn try_from(raw: Value) -> Result<RawZxid, &'static str> {
        let part = |name| u32::try_from(whole_number(field(&raw, name)?)?).ok().map(u64::from);
        let number = (whole_number(&raw).and_then(|number| number.try_into().ok()))
            .or_else(|| u64::from_str_radix(raw.as_str()?.strip_prefix("0x")?, 16).ok())
            .or_else(|| Some(part("epoch")? << 32 | part("counter")?));
        let keys = raw.as_object().into_iter().flat_map(|fields| fields.keys());
        let unknown = keys
            .filter(|key| resolve(key, &["epoch", "counter"], &[]).is_none())
            .cloned()
            .collect();
        number
            .map(Zxid::of)
            .map(|zxid| RawZxid { zxid, unknown })
            .ok_or("expected a zxid: a number, or an object with `epoch` and `counter`")
    }
}

impl From<&RawZxid> for Zxid {
    fn from(raw: &RawZxid) -> Zxid {
        raw.zxid
    }
}

/// A transaction of a history, in a state or in a message.
#[derive(Deserialize)]
struct RawTransaction<'a> {
    zxid: RawZxid,
    #[serde(borrow)]
    command: Option<&'a RawValue>,
}

/// The fields of all messages.
#[derive(Default, Deserialize)]
struct RawMessage<'a> {
    epoch: Option<Whole<u32>>,
    zxid: Option<RawZxid>,
    #[serde(borrow)]
    transaction: Option<Spelled<'a, RawTransaction<'a>>>,
}

impl Fields for RawState<'_> {
    const SYNONYMS: &'static [(&'static str, &'static str)] =
        &[("last_logged_zxid", "last_zxid"), ("last_committed_zxid", "delivered_zxid")];
}

impl Fields for RawTransaction<'_> {
    const SYNONYMS: &'static [(&'static str, &'static str)] = &[("digest", "command")];
}

impl Fields for RawMessage<'_> {
    const SYNONYMS: &'static [(&'static str, &'static str)] =
        &[("last", "zxid"), ("committed", "zxid")];
}

impl Fields for RawRole<'_> {}

/// Recognises event lines, unless they have the variables or messages of another protocol.
pub(super) fn recognises(bytes: &[u8], text: &str) -> bool {
    event_lines::recognises(bytes, text)
        && !event_lines::mentions(
            text,
            &["\"currentterm\"", "\"requestvote\"", "\"appendentries\""],
        )
}

pub(super) fn read(files: &[&File], logs: &mut Logs<'_>) -> Result<(), Error> {
    let (mut omissions, mut follows, mut acknowledges) = (Omissions::default(), false, false);
    files.iter().try_for_each(|file| {
        event_lines::each_event(file, logs, |logs, place, text| {
            let Some(raw) = EventLine::parse(text)? else { return Ok(false) };
            let server = required(raw.node, "node", &mut logs.names)?;
            let line = parse(&raw, &mut logs.names, &mut logs.census)?;
            logs.census.add_unknown("", &raw.unknown);
            raw.state.iter().for_each(|state| logs.census.add_unknown(STATE, &state.unknown));
            let (is_start, fields) = (line.event == Event::Start, shown(&line.seen));
            logs.census.count_state(server, is_start, &fields);
            if raw.state.is_some() {
                omissions.add(server, is_start.then_some(place), &line.seen);
            }
            follows |=
                matches!(line.event, Event::Receive(_, Message::Propose(_) | Message::Commit(_)));
            acknowledges |= matches!(line.event, Event::Send(_, Message::Ack(_)));
            logs.push(server, place, &line)?;
            Ok(true)
        })
    })?;
    if follows && !acknowledges {
        logs.gaps = Gaps::Quorums("the acknowledgements are not logged");
    }
    if let Some(((_, variable), place)) =
        omissions.gaps.pop_first().filter(|_| !omissions.shows_zero)
    {
        logs.doubt_loss(place, variable);
    }
    Ok(())
}

/// Finds the variables that vanish at a restart. In a log that never writes 0, as with Go's `omitempty`, they may be lost.
#[derive(Default)]
struct Omissions {
    shows_zero: bool,
    latest: FxHashMap<Server, Seen>,
    gaps: BTreeMap<(Server, &'static str), Place>,
}

impl Omissions {
    /// Notes a `state`. `start` is the place of its line, if the server starts there.
    fn add(&mut self, server: Server, start: Option<Place>, seen: &Seen) {
        self.shows_zero |=
            [seen.accepted, seen.current].contains(&Some(0)) || seen.last == Some(Zxid::default());
        let before = self.latest.insert(server, *seen).unwrap_or_default();
        for ((name, is), (_, was)) in shown(seen).into_iter().zip(shown(&before)).take(3) {
            self.gaps.extend(start.filter(|_| was && !is).map(|place| ((server, name), place)));
        }
    }
}

fn shown(seen: &Seen) -> [(&'static str, bool); 5] {
    [
        ("accepted_epoch", seen.accepted.is_some()),
        ("current_epoch", seen.current.is_some()),
        ("last_zxid", seen.last.is_some()),
        ("delivered_zxid", seen.delivered.is_some()),
        ("role", seen.role.is_some()),
    ]
}

fn parse(
    raw: &EventLine<'_, Spelled<'_, RawState<'_>>>,
    names: &mut Names,
    census: &mut Census,
) -> Result<Line, Mistake> {
    let mut line = raw
        .state
        .as_ref()
        .map(|state| state_line(state, names, census))
        .transpose()?
        .unwrap_or_default();
    let read: &[_] = match raw.kind() {
        "send" => &["to", "value"],
        "receive" => &["from", "value"],
        "lead" => &["term"],
        _ => &[],
    };
    raw.count_unread(read, census);
    match raw.kind() {
        "state" | "persist" => {}
        "start" => line.event = Event::Start,
        "crash" => line.event = Event::Crash,
        "lead" => {
            let epoch = raw.term.map(|epoch| epoch.0).filter(|epoch| *epoch >> 32 == 0);
            (line.seen.role, line.seen.current) =
                (Some(Standing::Established), line.seen.current.or(epoch));
        }
        "send" => {
            line.event =
                Event::Send(required(raw.to, "to", names)?, message(raw.value, &mut line, census)?)
        }
        "receive" => {
            line.event = Event::Receive(
                required(raw.from, "from", names)?,
                message(raw.value, &mut line, census)?,
            )
        }
        other => {
            let known = "start, crash, state, send, receive, persist and lead";
            return Err(format!("`{other}` is no event; there are {known}").into());
        }
    }
    Ok(line)
}

fn count_transactions(all: &[Spelled<'_, RawTransaction<'_>>], census: &mut Census) {
    for transaction in all {
        census.add_unknown("transaction", &transaction.unknown);
        transaction.zxid.count(census);
    }
}

fn payload(transaction: &Spelled<'_, RawTransaction<'_>>) -> Option<(Zxid, u32)> {
    Some((Zxid::from(&transaction.zxid), digest_of_json(transaction.command?)))
}

fn state_line(
    state: &RawState<'_>,
    names: &mut Names,
    census: &mut Census,
) -> Result<Line, Mistake> {
    servers(&state.voters, names)?;
    let history = state.history.as_deref();
    count_transactions(history.unwrap_or_default(), census);
    state.last_zxid.iter().chain(&state.delivered_zxid).for_each(|zxid| zxid.count(census));
    if state.delivered.is_some() && history.is_none() {
        census.add_unknown(STATE, &["delivered"]);
    }
    let end = |length: usize| {
        history
            .and_then(|history| history.get(..length))
            .map(|part| part.last().map_or(Zxid::default(), |last| Zxid::from(&last.zxid)))
    };
    let seen = Seen {
        accepted: state.accepted_epoch.map(|epoch| epoch.0.into()),
        current: state.current_epoch.map(|epoch| epoch.0.into()),
        last: state
            .last_zxid
            .as_ref()
            .map(Zxid::from)
            .or(history.and_then(|history| end(history.len()))),
        delivered: state
            .delivered_zxid
            .as_ref()
            .map(Zxid::from)
            .or(state.delivered.and_then(|count| end(count.0))),
        role: state.role.map(|role| standing(role, names, census)).transpose()?,
    };
    let before = history.and_then(|history| end(history.len().checked_sub(1)?));
    let event = before.map_or(Event::State, |before| Event::Stored(Some(before)));
    Ok(Line { event, seen, digests: history.into_iter().flatten().filter_map(payload).collect() })
}

fn standing(role: &RawValue, names: &mut Names, census: &mut Census) -> Result<Standing, Mistake> {
    let (name, fields) = variant(role).unwrap_or((role.get(), None));
    let Spelled { fields: RawRole { leader, phase }, unknown } =
        fields.map(Spelled::<RawRole<'_>>::parse).transpose()?.unwrap_or_default();
    census.add_unknown("role", &unknown);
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

fn message(
    value: Option<&RawValue>,
    line: &mut Line,
    census: &mut Census,
) -> Result<Message, Mistake> {
    const KINDS: [&str; 7] =
        ["NewEpoch", "NewLeader", "AckLeader", "Ack", "Propose", "Commit", "UpToDate"];
    let Some((name, fields)) = value.and_then(variant) else {
        census.add_unknown("", value.map(|_| "value").as_slice());
        return Ok(Message::Other);
    };
    let Some(kind) = resolve(name, &KINDS, &[("Proposal", "Propose")]) else {
        census.add_unknown("value", &[name]);
        return Ok(Message::Other);
    };
    let raw = fields.map(Spelled::<RawMessage<'_>>::parse).transpose()?.unwrap_or_default();
    line.digests.extend(raw.transaction.as_ref().and_then(payload));
    let zxid = raw
        .transaction
        .as_ref()
        .map(|transaction| &transaction.zxid)
        .or(raw.zxid.as_ref())
        .map(Zxid::from);
    census.add_unknown(kind, &raw.unknown);
    count_transactions(raw.transaction.as_slice(), census);
    raw.zxid.iter().for_each(|zxid| zxid.count(census));
    let read = if kind.starts_with("New") { "epoch" } else { "zxid" };
    census.add_unread(
        kind,
        &[("epoch", raw.epoch.is_some()), ("zxid", raw.zxid.is_some())],
        &[read],
    );
    let message = match kind {
        "NewEpoch" => raw.epoch.map(|epoch| Message::NewEpoch(epoch.0.into())),
        "NewLeader" => raw.epoch.map(|epoch| Message::NewLeader(epoch.0.into())),
        "AckLeader" | "Ack" => zxid.map(Message::Ack),
        "Propose" => zxid.map(Message::Propose),
        _ => zxid.map(Message::Commit),
    };
    census.count(kind, &[(read, message.is_some())]);
    Ok(message.unwrap_or(Message::Other))
}
