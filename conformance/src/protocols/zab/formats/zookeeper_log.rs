//! Reads the log file of a ZooKeeper server. At the level INFO, it shows the history at each election, and the epochs
//! that the server has led. At the level DEBUG, it also shows the currentEpoch, and each proposal and commit.

use super::super::line::{Event, Line, Seen, Standing, Zxid};
use crate::error::Error;
use crate::files::File;
use crate::logs::{Logs, Mistake};
use crate::servers::{Names, Server, Servers};
use crate::spool::Place;

const ELECTION: &str = "New election. My id = ";

pub(super) fn recognises(_: &[u8], text: &str) -> bool {
    [ELECTION, "QuorumPeerConfig", "Starting quorum peer", "Committing request:: "]
        .iter()
        .any(|mark| text.contains(mark))
}

pub(super) fn read(files: &[&File], logs: &mut Logs<'_, Line>) -> Result<(), Error> {
    for file in files {
        let mut log = ServerLog::default();
        logs.each_line(file, |logs, place, text| log.read(logs, place, text))?;
        log.flush(logs)?;
    }
    Ok(())
}

/// The file of one server.
#[derive(Default)]
struct ServerLog {
    /// The server, as soon as a line has named it.
    server: Option<Server>,
    /// An election, whose first vote will show the currentEpoch.
    election: Option<(Place, Line)>,
}

/// Returns the letters and digits after some words.
fn word_after<'a>(text: &'a str, words: &str) -> Option<&'a str> {
    let rest = text.split_once(words)?.1.trim_start();
    Some(&rest[..rest.find(|c: char| !c.is_ascii_alphanumeric()).unwrap_or(rest.len())])
        .filter(|word| !word.is_empty())
}

/// Returns the word before some words.
fn word_before<'a>(text: &'a str, words: &str) -> Option<&'a str> {
    text.split_once(words)?.0.rsplit(' ').next()
}

fn hexadecimal(word: &str) -> Option<u64> {
    u64::from_str_radix(word.strip_prefix("0x")?, 16).ok()
}

fn zxid_after(text: &str, words: &str) -> Option<Zxid> {
    // Negative numbers stand for requests that have no zxid yet.
    hexadecimal(word_after(text, words)?).filter(|number| *number >> 63 == 0).map(Zxid::of)
}

impl ServerLog {
    fn read(
        &mut self,
        logs: &mut Logs<'_, Line>,
        place: Place,
        text: &str,
    ) -> Result<bool, Mistake> {
        if self.server.is_none() {
            let id = word_after(text, "myid=")
                .or_else(|| word_after(text, "myid:"))
                .or_else(|| word_after(text, "My id ="));
            self.server = id.map(|id| logs.names.server(id)).transpose()?;
        }
        let Some(server) = self.server else { return Ok(false) };
        if text.contains("Notification: ") {
            self.vote(text, server, &mut logs.names)?;
            return Ok(false);
        }
        let Some(line) = parse(text, &mut logs.names)? else { return Ok(false) };
        self.flush(logs)?;
        match line.event {
            Event::Election => self.election = Some((place, line)),
            _ => logs.push(server, place, &line)?,
        }
        Ok(true)
    }

    /// Reads a vote, which names other servers. The first vote that a server sends in an election is for itself.
    fn vote(&mut self, text: &str, server: Server, names: &mut Names) -> Result<(), String> {
        if !text.contains("OBSERVING") {
            let other = word_after(text, "n.sid:")
                .or_else(|| word_before(text, " (recipient)"))
                .or_else(|| word_before(text, " (n.sid)"));
            other.map(|other| names.server(other)).transpose()?;
        }
        let is_own = text.contains("Sending Notification: ")
            && word_before(text, " (n.leader)") == Some(names.of(server));
        if let Some((_, election)) = self.election.as_mut().filter(|_| is_own) {
            let epoch = word_before(text, " (n.peerEpoch)")
                .and_then(hexadecimal)
                .filter(|epoch| *epoch >> 32 == 0);
            election.seen.current = election.seen.current.or(epoch);
        }
        Ok(())
    }

    fn flush(&mut self, logs: &mut Logs<'_, Line>) -> Result<(), Error> {
        self.server
            .zip(self.election.take())
            .map_or(Ok(()), |(server, (place, line))| logs.push(server, place, &line))
    }
}

fn parse(text: &str, names: &mut Names) -> Result<Option<Line>, String> {
    let nothing = Seen::default();
    Ok(if text.contains("Committing request:: ") {
        zxid_after(text, " zxid:")
            .map(|zxid| Line::new(Event::State, Seen { delivered: Some(zxid), ..nothing }))
    } else if text.contains("Proposing:: ") {
        zxid_after(text, " zxid:").map(|zxid| Line::new(Event::Proposed(zxid), nothing))
    } else if text.contains(ELECTION.trim_end()) {
        let seen = |last| Seen { last: Some(last), role: Some(Standing::Looking), ..nothing };
        zxid_after(text, "proposed zxid=").map(|last| Line::new(Event::Election, seen(last)))
    } else if let Some((_, rest)) = text.split_once("Have quorum of supporters, sids: ") {
        let ids = rest
            .split(';')
            .next()
            .unwrap_or_default()
            .split(|c: char| !c.is_ascii_digit())
            .filter(|id| !id.is_empty());
        let supporters: Servers = ids.map(|id| names.server(id)).collect::<Result<_, _>>()?;
        let seen = |zxid: Zxid| Seen {
            current: Some(zxid.epoch),
            role: Some(Standing::Established),
            ..nothing
        };
        zxid_after(rest, "processed zxid:")
            .map(|zxid| Line::new(Event::Supported(supporters), seen(zxid)))
    } else {
        None
    })
}
