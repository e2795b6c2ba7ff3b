//! Reads the sentences about elections in the log file of a stock etcd, as text or as JSON. They show terms, votes and
//! the ends of logs, but no entries.

use super::super::line::{Detail, Envelope, Event, Line, Message, Role, Seen};
use super::etcd_wal::named;
use crate::error::Error;
use crate::files::File;
use crate::logs::{GREATEST_NUMBER, Logs};
use crate::servers::{Names, Server};
use crate::spool::Place;

/// Words that only the sentences of the library contain.
const MARKS: [&str; 8] = [
    " became follower at term ",
    " became candidate at term ",
    " became leader at term ",
    "newRaft ",
    " MsgVote ",
    " received MsgVoteResp from ",
    " switched to configuration voters=(",
    " elected leader ",
];

pub(super) fn recognises(_: &[u8], text: &str) -> bool {
    MARKS.iter().any(|mark| text.contains(mark))
        || text.contains("\"caller\":\"etcdmain/")
        || text.contains("| etcdmain: ")
}

pub(super) fn read(files: &[&File], logs: &mut Logs<'_, Line>) -> Result<(), Error> {
    // A member becomes a follower just before it says that it starts, so that line waits for the next one.
    let mut followers: Vec<(Server, Place, Line)> = Vec::new();
    for file in files {
        logs.each_line(file, |logs, place, text| {
            let Some((server, lines)) = parse(text, &mut logs.names)? else { return Ok(false) };
            if let Some(position) = followers.iter().position(|(known, ..)| *known == server) {
                let (_, place, follower) = followers.swap_remove(position);
                if lines[0].event == Event::Start {
                    logs.skip()
                } else {
                    logs.push(server, place, &follower)
                }?;
            }
            for line in lines {
                match line.seen.role == Some(Role::Follower) && line.event == Event::State {
                    true => followers.push((server, place, line)),
                    false => logs.push(server, place, &line)?,
                }
            }
            Ok(true)
        })?;
    }
    followers.iter().try_for_each(|(server, place, line)| logs.push(*server, *place, line))
}

/// A sentence of the library.
struct Sentence<'a>(&'a str);

impl Sentence<'_> {
    /// Returns the digits after the first occurrence of some words.
    fn digits_after(&self, words: &str, radix: u32) -> Option<u64> {
        let rest = self.0.split_once(words)?.1;
        u64::from_str_radix(
            &rest[..rest.find(|c: char| !c.is_digit(radix)).unwrap_or(rest.len())],
            radix,
        )
        .ok()
    }

    fn number(&self, words: &str) -> Option<u64> {
        self.digits_after(words, 10).filter(|number| *number <= GREATEST_NUMBER)
    }

    fn id(&self, words: &str) -> Option<u64> {
        self.digits_after(words, 16)
    }

    /// Returns the index and the term of the first last entry that the sentence names.
    fn log(&self) -> Option<(u64, u64)> {
        self.number(", index: ").zip(self.number("[logterm: "))
    }

    /// Returns the ID of the member that has written the sentence, which stands before `mark` and any brackets.
    fn author(&self, mark: &str) -> Option<u64> {
        let before = self.0.split_once(mark)?.0;
        let before = before.rsplit_once(" [logterm: ").map_or(before, |(before, _)| before);
        u64::from_str_radix(before.rsplit(|c: char| !c.is_ascii_hexdigit()).next()?, 16).ok()
    }
}

/// Returns the member that has written a sentence, and one or two lines for it.
fn parse(text: &str, names: &mut Names) -> Result<Option<(Server, Vec<Line>)>, String> {
    let mut failure = None;
    let mut member = |id: u64| named(id, names).map_err(|problem| failure = Some(problem)).ok();
    let parsed = state(&Sentence(text), &mut member).or_else(|| vote(&Sentence(text), &mut member));
    failure.map_or(Ok(parsed), Err)
}

fn state(
    sentence: &Sentence<'_>,
    member: &mut impl FnMut(u64) -> Option<Server>,
) -> Option<(Server, Vec<Line>)> {
    let roles = [Role::Follower, Role::Candidate, Role::Leader];
    let (author, line) = if let Some(id) = sentence.id("newRaft ") {
        let (term, last, last_term) = (
            sentence.number(" term: "),
            sentence.number("lastindex: "),
            sentence.number("lastterm: "),
        );
        (
            id,
            Line::new(
                Event::Start,
                Seen { term, role: Some(Role::Follower), last, last_term, ..Seen::default() },
            ),
        )
    } else if let Some((mark, role)) =
        MARKS.into_iter().zip(roles).find(|(mark, _)| sentence.0.contains(mark))
    {
        let seen = Seen { term: Some(sentence.number(mark)?), role: Some(role), ..Seen::default() };
        (sentence.author(mark)?, Line::new(Event::State, seen))
    } else {
        let mark = " switched to configuration voters=(";
        let ids = sentence.0.split_once(mark)?.1.split_once(')')?.0.split_whitespace();
        let voters: crate::servers::Servers =
            ids.map(|id| member(id.parse().ok()?)).collect::<Option<_>>()?;
        let seen =
            Seen { voters: Some(voters).filter(|voters| !voters.is_empty()), ..Seen::default() };
        (
            sentence.author(mark)?,
            Line::new(Event::State, Seen { voters: Some(seen.voters?), ..seen }),
        )
    };
    Some((member(author)?, vec![line]))
}

fn vote(
    sentence: &Sentence<'_>,
    member: &mut impl FnMut(u64) -> Option<Server>,
) -> Option<(Server, Vec<Line>)> {
    let marks = [
        " sent MsgVote request to ",
        " cast MsgVote for ",
        " rejected MsgVote from ",
        " received MsgVoteResp from ",
    ];
    let kind = marks.iter().position(|mark| sentence.0.contains(mark))?;
    let (me, peer) = (member(sentence.author(marks[kind])?)?, member(sentence.id(marks[kind])?)?);
    let (term, own) = (sentence.number(" at term ")?, sentence.log());
    let vote = match sentence.id(", vote: ") {
        Some(0) => Some(None),
        Some(id) => Some(Some(member(id)?)),
        None => None,
    };
    let seen = Seen {
        term: Some(term),
        last: own.map(|own| own.0),
        last_term: own.map(|own| own.1),
        ..Seen::default()
    };
    let request = |(last, last_term)| {
        Envelope::new(peer, Message::RequestVote { term, last_term, last }, Detail::Whole)
    };
    let granted = Envelope::new(peer, Message::Vote { term }, Detail::Whole);
    let queued = |envelope| Line::new(Event::Send(Envelope { is_queued: true, ..envelope }), seen);
    let received = || {
        let theirs = Sentence(sentence.0.split_once(marks[kind])?.1).log()?;
        Some(Line::new(Event::Receive(request(theirs)), Seen { vote, ..seen }))
    };
    let lines = match kind {
        _ if peer == me => vec![Line::new(Event::State, seen)],
        0 => vec![queued(request(own?))],
        1 => vec![received()?, queued(granted)],
        2 => vec![received()?],
        _ => vec![Line::new(Event::Receive(granted), seen)],
    };
    Some((me, lines))
}
