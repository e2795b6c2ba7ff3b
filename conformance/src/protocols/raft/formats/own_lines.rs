//! Reads Quorate's own lines, which engineers write from their servers. Messages and variables have the names of the
//! model; `docs/server-logs.md` describes them.

use serde::Deserialize;
use serde_json::value::RawValue;

use super::super::line::{
    Change, Detail, Entry, Envelope, Event, Line, Members, Message, Role, Seen,
};
use crate::digests::digest;
use crate::error::Error;
use crate::event_lines::{EventLine, Name, Number, even_null, number, required, servers, variant};
use crate::files::File;
use crate::log_tree::Term;
use crate::logs::{Logs, Mistake};
use crate::servers::{Names, Server};

#[derive(Default, Deserialize)]
struct RawState<'a> {
    #[serde(alias = "term")]
    current_term: Option<Number>,
    #[serde(borrow, default, deserialize_with = "even_null")]
    voted_for: Option<Name<'a>>,
    #[serde(borrow)]
    role: Option<&'a RawValue>,
    /// The whole log, as the states of the model have it.
    #[serde(borrow)]
    log: Option<Vec<RawEntry<'a>>>,
    commit_index: Option<Number>,
    last_log_index: Option<Number>,
    last_log_term: Option<Number>,
    #[serde(borrow)]
    voters: Option<Vec<Name<'a>>>,
}

/// The fields of all messages.
#[derive(Default, Deserialize)]
struct RawMessage<'a> {
    term: Option<Number>,
    last_log_index: Option<Number>,
    last_log_term: Option<Number>,
    granted: Option<bool>,
    prev_log_index: Option<Number>,
    prev_log_term: Option<Number>,
    #[serde(borrow)]
    entries: Option<Vec<RawEntry<'a>>>,
    leader_commit: Option<Number>,
    success: Option<bool>,
    match_index: Option<Number>,
    index: Option<Number>,
    last_term: Option<Number>,
    /// An index up to which the sender of any message knows that the log is committed.
    commit_index: Option<Number>,
}

/// The value of the events `persist` and `apply`.
#[derive(Default, Deserialize)]
struct RawStored<'a> {
    #[serde(alias = "term")]
    current_term: Option<Number>,
    #[serde(borrow, default, deserialize_with = "even_null")]
    voted_for: Option<Name<'a>>,
    #[serde(alias = "log")]
    last_log_index: Option<Number>,
    last_log_term: Option<Number>,
    #[serde(borrow, default)]
    entries: Vec<RawEntry<'a>>,
}

#[derive(Deserialize)]
struct RawEntry<'a> {
    index: Option<Number>,
    term: Option<Number>,
    #[serde(borrow, alias = "digest")]
    command: Option<&'a RawValue>,
    #[serde(borrow)]
    members: Option<RawMembers<'a>>,
}

#[derive(Deserialize)]
struct RawMembers<'a> {
    #[serde(borrow)]
    voters: Option<Vec<Name<'a>>>,
    #[serde(borrow, default)]
    outgoing: Vec<Name<'a>>,
    #[serde(borrow, default)]
    add: Vec<Name<'a>>,
    #[serde(borrow, default)]
    remove: Vec<Name<'a>>,
}

/// Recognises event lines, unless they have the variables of another protocol.
pub(super) fn recognises(bytes: &[u8], text: &str) -> bool {
    crate::event_lines::recognises(bytes, text)
        && !text.contains("_epoch\"")
        && !text.contains("zxid\"")
}

pub(super) fn read(files: &[&File], logs: &mut Logs<'_, Line>) -> Result<(), Error> {
    files.iter().try_for_each(|file| {
        logs.each_line(file, |logs, place, text| {
            let Some(raw) = EventLine::parse(text)? else { return Ok(false) };
            let server = required(raw.node, "node", &mut logs.names)?;
            let line = parse(&raw, server, &mut logs.names)?;
            logs.push(server, place, &line)?;
            Ok(true)
        })
    })
}

fn parse(
    raw: &EventLine<'_, RawState<'_>>,
    server: Server,
    names: &mut Names,
) -> Result<Line, Mistake> {
    let mut line = Line::new(
        Event::State,
        raw.state.as_ref().map(|state| seen(state, names)).transpose()?.unwrap_or_default(),
    );
    let (event, term) = (raw.event.as_deref().unwrap_or_default(), number(raw.term));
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
            let peer = required(peer, field, names)?;
            let envelope = Envelope {
                number: raw.message,
                ..message(raw.value, (peer, term), &mut line.entries, names)?
            };
            line.event = match event {
                _ if peer == server => Event::State,
                "send" => Event::Send(envelope),
                _ => Event::Receive(envelope),
            };
        }
        "persist" => persisted(raw.value, &mut line, names)?,
        "apply" => {
            let value = raw
                .value
                .ok_or_else(|| "the field `value` with the applied entry is missing".to_owned())?;
            line.entries.push(entry(&serde_json::from_str(value.get())?, None, names)?);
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
            line.entries.push(entry(raw, Some(index), names)?);
        }
    }
    Ok(line)
}

fn seen(state: &RawState<'_>, names: &mut Names) -> Result<Seen, String> {
    let role = state.role.map(|role| {
        let role = variant(role).map_or(role.get(), |(name, _)| name);
        let is = |name: &str| role.eq_ignore_ascii_case(name);
        match () {
            () if is("leader") => Ok(Role::Leader),
            () if is("candidate") => Ok(Role::Candidate),
            () if ["follower", "precandidate", "pre-candidate", "learner"].into_iter().any(is) => {
                Ok(Role::Follower)
            }
            () => Err(format!(
                "`{role}` is no role; there are follower, precandidate, candidate and leader"
            )),
        }
    });
    Ok(Seen {
        term: number(state.current_term),
        vote: state.voted_for.map(|vote| vote.or_nobody(false, names)).transpose()?,
        role: role.transpose()?,
        commit: number(state.commit_index),
        last: number(state.last_log_index).or(state.log.as_ref().map(|log| log.len() as u64)),
        last_term: number(
            state.last_log_term.or(state.log.as_ref().and_then(|log| log.last()?.term)),
        ),
        voters: state
            .voters
            .as_ref()
            .map(|voters| servers(voters, names))
            .transpose()?
            .filter(|voters| !voters.is_empty()),
    })
}

/// Reads an entry, whose index is `implied` by its position unless it names one.
fn entry(raw: &RawEntry<'_>, implied: Option<u64>, names: &mut Names) -> Result<Entry, String> {
    let index = number(raw.index).or(implied).ok_or("an entry lacks the field `index`")?;
    let change = raw.members.as_ref().map(|members| match &members.voters {
        _ if raw.term.is_none() => Err("an entry with `members` lacks the field `term`".to_owned()),
        Some(voters) => Ok(Change::To(Members {
            voters: servers(voters, names)?,
            outgoing: servers(&members.outgoing, names)?,
        })),
        None => Ok(Change::By {
            added: servers(&members.add, names)?,
            removed: servers(&members.remove, names)?,
            is_joint: false,
        }),
    });
    let payload = raw.command.map(|command| match command.get().as_bytes() {
        // Servers may write the fields of an object in different orders.
        [b'{' | b'[', ..] => {
            serde_json::from_str::<serde_json::Value>(command.get()).map_or(0, |mut value| {
                value.sort_all_objects();
                digest(value.to_string().as_bytes())
            })
        }
        text => digest(text),
    });
    Ok(Entry { index, term: number(raw.term), digest: payload, change: change.transpose()? })
}

fn persisted(value: Option<&RawValue>, line: &mut Line, names: &mut Names) -> Result<(), Mistake> {
    let value = value.map(RawValue::get).filter(|value| value.starts_with('{'));
    let stored: RawStored<'_> = value.map(serde_json::from_str).transpose()?.unwrap_or_default();
    for raw in &stored.entries {
        line.entries.push(entry(raw, line.entries.last().map(|before| before.index + 1), names)?);
    }
    if let Some(index) = number(stored.last_log_index) {
        line.entries.push(Entry { index, term: number(stored.last_log_term), ..Entry::default() });
    }
    let vote = stored.voted_for.map(|vote| vote.or_nobody(false, names)).transpose()?;
    line.seen.term = line.seen.term.or(number(stored.current_term));
    line.seen.vote = line.seen.vote.or(vote);
    // Without a value, the line says that the whole state is on the disk.
    let log =
        line.entries.last().map(|entry| entry.index).or(line.seen.last.filter(|_| value.is_none()));
    line.event = Event::Persist { vote: value.is_none() || vote.is_some(), log };
    Ok(())
}

/// Reads a message, and adds its entries to `entries`. `term` is the field of that name beside the message.
fn message(
    value: Option<&RawValue>,
    (peer, term): (Server, Option<Term>),
    entries: &mut Vec<Entry>,
    names: &mut Names,
) -> Result<Envelope, Mistake> {
    let only_term = |term: Option<Term>, detail| {
        Envelope::new(peer, Message::Term { term: term.unwrap_or(0) }, detail)
    };
    let Some((kind, fields)) = value.and_then(variant).filter(|(kind, _)| KINDS.contains(kind))
    else {
        let is_named =
            value.and_then(variant).is_some_and(|(kind, _)| kind.starts_with(char::is_uppercase));
        return Ok(only_term(term, if is_named { Detail::Other } else { Detail::Unknown }));
    };
    let raw: RawMessage<'_> = fields.map(serde_json::from_str).transpose()?.unwrap_or_default();
    let Some(term) = number(raw.term).or(term) else { return Ok(only_term(None, Detail::Unknown)) };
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
        "AppendEntries" => appended(&raw, term, entries, names)?,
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
    names: &mut Names,
) -> Result<(Message, Detail), Mistake> {
    let commit = number(raw.leader_commit);
    let (Some(prev), Some(new), Some(commit)) = (number(raw.prev_log_index), &raw.entries, commit)
    else {
        return Ok((Message::heartbeat(term, commit.unwrap_or(0)), Detail::Partial));
    };
    for (index, raw) in (prev + 1..).zip(new) {
        if let Some(named) = number(raw.index).filter(|named| *named != index) {
            return Err(format!(
                "an entry has the index {named}, but `prev_log_index` puts it at {index}"
            )
            .into());
        }
        entries.push(entry(raw, Some(index), names)?);
    }
    let last = prev + new.len() as u64;
    Ok((Message::Append { term, prev, last, commit, is_snapshot: false }, Detail::Whole))
}

/// The messages that matter for safety. Messages with other names say at most a term.
const KINDS: [&str; 12] = [
    "AppendEntries",
    "AppendReply",
    "Heartbeat",
    "HeartbeatReply",
    "RequestVote",
    "VoteReply",
    "TransferVote",
    "AppendConflict",
    "InstallSnapshot",
    "PreVote",
    "PreVoteReply",
    "ReadIndexReply",
];
