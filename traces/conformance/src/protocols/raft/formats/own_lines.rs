//! Reads Quorate's own lines, which engineers write from their servers. Messages and variables have the names of the
//! model; `docs/server-log-formats.md` describes them.

use std::collections::BTreeMap;

use base::spelling::{Spelled, is_same};
use serde::de::IgnoredAny;
use serde_json::value::RawValue;

use super::super::line::{
    Change, Detail, Entry, Envelope, Event, Line, Members, Message, Role, Seen,
};
use super::empty_values::{Evidence, Habits};
use super::own_fields::{RawEntry, RawMessage, RawState, RawStored, count_entries, kind_named};
use crate::census::{Census, STATE};
use crate::cluster::digests::digest_of_json;
use crate::cluster::log_tree::Term;
use crate::cluster::servers::{Names, Server};
use crate::error::Error;
use crate::event_lines::{self, EventLine, number, required, servers, variant};
use crate::input::files::File;
use crate::logs::{Logs, Mistake};

/// What the functions that read one line share.
struct Reader<'a> {
    names: &'a mut Names,
    census: &'a mut Census,
    habits: &'a Habits,
    evidence: &'a mut Evidence,
}

/// Recognises event lines, unless they have the variables of another protocol.
pub(super) fn recognises(bytes: &[u8], text: &str) -> bool {
    event_lines::recognises(bytes, text)
        && !event_lines::mentions(text, &["acceptedepoch\"", "currentepoch\"", "zxid\""])
}

pub(super) fn read(files: &[&File], logs: &mut Logs<'_>) -> Result<(), Error> {
    let evidence = read_with(&Habits::default(), files, logs)?;
    let zero = logs.names.find("0").filter(|zero| !logs.logged().contains(*zero));
    let (habits, unclear) = evidence.conclude(zero);
    let notes = habits.notes();
    if !notes.is_empty() {
        logs.clear();
        read_with(&habits, files, logs)?;
        logs.notes.extend(notes);
    }
    if let Some((place, variable)) = unclear {
        logs.doubt_loss(place, variable);
    }
    Ok(())
}

fn read_with(habits: &Habits, files: &[&File], logs: &mut Logs<'_>) -> Result<Evidence, Error> {
    let mut evidence = Evidence::default();
    for file in files {
        event_lines::each_event(file, logs, |logs, place, text| {
            let Some(raw) = EventLine::parse(text)? else { return Ok(false) };
            let server = required(raw.node, "node", &mut logs.names)?;
            let (names, census) = (&mut logs.names, &mut logs.census);
            let mut line = parse(
                &raw,
                server,
                &mut Reader { names, census, habits, evidence: &mut evidence },
            )?;
            census.add_unknown("", &raw.unknown);
            if raw.state.is_some() {
                evidence.add_state(server, place, &line);
            }
            if line.event == Event::Start {
                habits.complete(place, &mut line.seen);
            }
            count(server, &line, census);
            logs.push(server, place, &line)?;
            Ok(true)
        })?;
    }
    Ok(evidence)
}

fn count(server: Server, line: &Line, census: &mut Census) {
    let (seen, entry) = (&line.seen, line.own_entry());
    let fields = [
        ("current_term", seen.term.is_some()),
        ("voted_for", seen.vote.is_some()),
        ("last_log_index", seen.last.is_some() || entry.is_some()),
        ("role", seen.role.is_some()),
        ("commit_index", seen.commit.is_some()),
        ("last_log_term", seen.last_term.or(entry.and_then(|entry| entry.term)).is_some()),
    ];
    census.count_state(server, line.event == Event::Start, &fields);
}

fn parse(
    raw: &EventLine<'_, Spelled<'_, RawState<'_>>>,
    server: Server,
    reader: &mut Reader<'_>,
) -> Result<Line, Mistake> {
    let mut line = Line::new(
        Event::State,
        raw.state.as_ref().map(|state| seen(state, reader)).transpose()?.unwrap_or_default(),
    );
    let (event, term) = (raw.kind(), number(raw.term));
    let read: &[_] = match event {
        "send" => &["to", "message", "term", "value"],
        "receive" => &["from", "message", "term", "value"],
        "persist" if raw.value.is_some_and(|value| value.get().starts_with('{')) => {
            &["term", "value"]
        }
        "apply" => &["value"],
        _ => &["term"],
    };
    raw.count_unread(read, reader.census);
    if !matches!(event, "send" | "receive" | "apply") {
        line.seen.term = line.seen.term.or(term);
    }
    match event {
        "state" => {}
        "start" => line.event = Event::Start,
        "crash" => line.event = Event::Crash,
        "lead" => line.seen.role = Some(Role::Leader),
        "send" | "receive" => {
            let (field, peer) = if event == "send" { ("to", raw.to) } else { ("from", raw.from) };
            let peer = required(peer, field, reader.names)?;
            let envelope = Envelope {
                number: raw.message.map(|number| number.0),
                ..message(raw, (peer, event == "send"), &mut line.entries, reader)?
            };
            line.event = match event {
                _ if peer == server => Event::State,
                "send" => Event::Send(envelope),
                _ => Event::Receive(envelope),
            };
        }
        "persist" => persisted(raw.value, &mut line, reader)?,
        "apply" => {
            let value = raw
                .value
                .ok_or_else(|| "the field `value` with the applied entry is missing".to_owned())?;
            let applied = serde_json::from_str(value.get())?;
            count_entries([&applied], reader.census);
            line.entries.push(entry(&applied, None, reader)?);
            line.event = Event::Apply(line.entries[0].index);
        }
        other => {
            let known = "start, crash, state, send, receive, persist, lead and apply";
            return Err(format!("`{other}` is no event; there are {known}").into());
        }
    }
    if line.event == Event::State {
        line.entries.clear();
    }
    if line.entries.is_empty() && line.envelope().is_none() {
        for (index, raw) in (1..).zip(raw.state.iter().flat_map(|state| state.log.iter().flatten()))
        {
            line.entries.push(entry(raw, Some(index), reader)?);
        }
    }
    Ok(line)
}

/// Reads a role, which may be written like `leader`, `StateLeader`, `Role.LEADER` or `{"Leader":{…}}`.
fn role(raw: &RawValue) -> Result<Role, String> {
    let role = variant(raw).map_or(raw.get(), |(name, _)| name);
    let word = role.rsplit(['.', ':']).next().unwrap_or(role);
    let is = |name: &str| is_same(word.trim_start_matches("State"), name);
    match () {
        () if is("leader") => Ok(Role::Leader),
        () if is("candidate") => Ok(Role::Candidate),
        () if ["follower", "precandidate", "learner"].into_iter().any(is) => Ok(Role::Follower),
        () => Err(format!(
            "`{role}` is no role; there are follower, precandidate, candidate and leader"
        )),
    }
}

fn seen(state: &Spelled<'_, RawState<'_>>, reader: &mut Reader<'_>) -> Result<Seen, String> {
    reader.census.add_unknown(STATE, &state.unknown);
    count_entries(state.log.iter().flatten(), reader.census);
    if state.role.is_some() && state.state.is_some() {
        reader.census.add_unknown(STATE, &["state"]);
    }
    let inner = state.role.or(state.state).and_then(variant).and_then(|(_, fields)| fields);
    if let Some(Ok(fields)) = inner.map(serde_json::from_str::<BTreeMap<String, IgnoredAny>>) {
        reader.census.add_unknown("role", &Vec::from_iter(fields.keys()));
    }
    let as_state =
        || role(state.state?).inspect_err(|_| reader.census.add_unknown(STATE, &["state"])).ok();
    let role = state.role.map(role).transpose()?.or_else(as_state);
    Ok(Seen {
        term: number(state.current_term),
        vote: state
            .voted_for
            .map(|vote| vote.or_nobody(reader.habits.zero_is_nobody, reader.names))
            .transpose()?,
        role,
        commit: number(state.commit_index),
        last: number(state.last_log_index).or(state.log.as_ref().map(|log| log.len() as u64)),
        last_term: number(
            state.last_log_term.or(state.log.as_ref().and_then(|log| log.last()?.term)),
        ),
        voters: state
            .voters
            .as_ref()
            .map(|voters| servers(voters, reader.names))
            .transpose()?
            .filter(|voters| !voters.is_empty()),
    })
}

/// Reads an entry, whose index is `implied` by its position unless it names one.
fn entry(
    raw: &Spelled<'_, RawEntry<'_>>,
    implied: Option<u64>,
    reader: &mut Reader<'_>,
) -> Result<Entry, String> {
    let index = number(raw.index).or(implied).ok_or("an entry lacks the field `index`")?;
    let change = raw.members.as_ref().map(|members| match &members.voters {
        _ if raw.term.is_none() => Err("an entry with `members` lacks the field `term`".to_owned()),
        Some(voters) => Ok(Change::To(Members {
            voters: servers(voters, reader.names)?,
            outgoing: servers(&members.outgoing, reader.names)?,
        })),
        None => Ok(Change::By {
            added: servers(&members.add, reader.names)?,
            removed: servers(&members.remove, reader.names)?,
            is_joint: false,
        }),
    });
    let payload = raw.command.map(digest_of_json);
    Ok(Entry { index, term: number(raw.term), digest: payload, change: change.transpose()? })
}

fn persisted(
    value: Option<&RawValue>,
    line: &mut Line,
    reader: &mut Reader<'_>,
) -> Result<(), Mistake> {
    let value = value.map(RawValue::get).filter(|value| value.starts_with('{'));
    let stored = value.map(Spelled::<RawStored<'_>>::parse).transpose()?.unwrap_or_default();
    reader.census.add_unknown("persist", &stored.unknown);
    count_entries(&stored.entries, reader.census);
    if stored.last_log_term.is_some() && stored.last_log_index.is_none() {
        reader.census.add_unknown("persist", &["last_log_term"]);
    }
    for raw in &stored.entries {
        line.entries.push(entry(raw, line.entries.last().map(|before| before.index + 1), reader)?);
    }
    if let Some(index) = number(stored.last_log_index) {
        line.entries.push(Entry { index, term: number(stored.last_log_term), ..Entry::default() });
    }
    let vote = stored
        .voted_for
        .map(|vote| vote.or_nobody(reader.habits.zero_is_nobody, reader.names))
        .transpose()?;
    line.seen.term = line.seen.term.or(number(stored.current_term));
    line.seen.vote = line.seen.vote.or(vote);
    // Without a value, the line says that the whole state is on the disk.
    let log =
        line.entries.last().map(|entry| entry.index).or(line.seen.last.filter(|_| value.is_none()));
    line.event = Event::Persist { vote: value.is_none() || vote.is_some(), log };
    Ok(())
}

/// Reads the message of a line, and adds its entries to `entries`.
fn message(
    line: &EventLine<'_, Spelled<'_, RawState<'_>>>,
    (peer, is_sent): (Server, bool),
    entries: &mut Vec<Entry>,
    reader: &mut Reader<'_>,
) -> Result<Envelope, Mistake> {
    let only_term = |detail| {
        Ok(Envelope::new(peer, Message::Term { term: number(line.term).unwrap_or(0) }, detail))
    };
    let Some((name, fields)) = line.value.and_then(variant) else {
        reader.census.add_unknown("", line.value.map(|_| "value").as_slice());
        return only_term(Detail::Unknown);
    };
    let Some(kind) = kind_named(name) else {
        reader.census.add_unknown("value", &[name]);
        return only_term(if name.starts_with(char::is_uppercase) {
            Detail::Other
        } else {
            Detail::Unknown
        });
    };
    let Spelled { fields: mut raw, unknown } =
        fields.map(Spelled::<RawMessage<'_>>::parse).transpose()?.unwrap_or_default();
    if let ("VoteReply", answer, _) | ("AppendReply", _, answer) =
        (kind, &mut raw.granted, &mut raw.success)
        && fields.is_some()
    {
        reader.evidence.add_answer((is_sent, kind == "VoteReply"), *answer);
        *answer = answer.or(reader.habits.omits_false.then_some(false));
    }
    raw.term = raw.term.or(line.term);
    raw.count(kind, reader.census);
    raw.count_unread(kind, reader.census);
    reader.census.add_unknown(kind, &unknown);
    let Some(term) = number(raw.term) else { return only_term(Detail::Unknown) };
    envelope((kind, &raw), (peer, term), entries, reader)
}

/// Translates a message of a known kind for the model.
fn envelope(
    (kind, raw): (&str, &RawMessage<'_>),
    (peer, term): (Server, Term),
    entries: &mut Vec<Entry>,
    reader: &mut Reader<'_>,
) -> Result<Envelope, Mistake> {
    let commit = number(raw.leader_commit).unwrap_or(0);
    let (message, detail) = match kind {
        "RequestVote" | "TransferVote" => {
            match number(raw.last_log_index).zip(number(raw.last_log_term)) {
                Some((last, last_term)) => {
                    (Message::RequestVote { term, last_term, last }, Detail::Whole)
                }
                None => (Message::RequestVote { term, last_term: 0, last: 0 }, Detail::Partial),
            }
        }
        "VoteReply" if raw.granted == Some(true) => (Message::Vote { term }, Detail::Whole),
        "VoteReply" if raw.granted == Some(false) => (Message::Term { term }, Detail::VoteRefused),
        "AppendReply" if raw.success == Some(true) => match number(raw.match_index) {
            Some(index) => (Message::Ack { term, index }, Detail::Whole),
            None => (Message::Ack { term, index: 0 }, Detail::Partial),
        },
        "AppendReply" | "AppendConflict"
            if raw.success == Some(false) || kind == "AppendConflict" =>
        {
            (Message::Term { term }, Detail::EntriesRefused)
        }
        "Heartbeat" => (Message::heartbeat(term, commit), Detail::Heartbeat),
        "HeartbeatReply" => (Message::Term { term }, Detail::HeartbeatReply),
        "AppendEntries" => appended(raw, term, entries, reader)?,
        "InstallSnapshot" => match number(raw.index) {
            Some(last) => {
                entries.push(Entry {
                    index: last,
                    term: number(raw.last_term),
                    ..Entry::default()
                });
                (
                    Message::Append { term, prev: 0, last, commit: last, is_snapshot: true },
                    Detail::Whole,
                )
            }
            None => (Message::heartbeat(term, 0), Detail::Partial),
        },
        "ReadIndexReply" => (Message::Term { term }, Detail::Other),
        "PreVoteReply" if raw.granted == Some(false) => (Message::Term { term }, Detail::PreVote),
        "PreVote" | "PreVoteReply" => (Message::Term { term: 0 }, Detail::PreVote),
        _ => (Message::Term { term }, Detail::Unknown),
    };
    let prev_term = number(raw.prev_log_term).filter(|_| detail == Detail::Whole);
    Ok(Envelope {
        commit: number(raw.commit_index).unwrap_or(0),
        prev_term,
        ..Envelope::new(peer, message, detail)
    })
}

/// Reads the message `AppendEntries`, and adds its entries to `entries`.
fn appended(
    raw: &RawMessage<'_>,
    term: Term,
    entries: &mut Vec<Entry>,
    reader: &mut Reader<'_>,
) -> Result<(Message, Detail), Mistake> {
    let commit = number(raw.leader_commit);
    let (Some(prev), Some(new), Some(commit)) = (number(raw.prev_log_index), &raw.entries, commit)
    else {
        return Ok((Message::heartbeat(term, commit.unwrap_or(0)), Detail::Partial));
    };
    let new = new.as_deref().unwrap_or_default();
    for (index, raw) in (prev + 1..).zip(new) {
        if let Some(named) = number(raw.index).filter(|named| *named != index) {
            return Err(format!(
                "an entry has the index {named}, but `prev_log_index` puts it at {index}"
            )
            .into());
        }
        entries.push(entry(raw, Some(index), reader)?);
    }
    let last = prev + new.len() as u64;
    Ok((Message::Append { term, prev, last, commit, is_snapshot: false }, Detail::Whole))
}
