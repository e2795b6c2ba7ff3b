//! The sentences about elections of hashicorp/raft, on which Consul, Vault and Nomad run. Version 1.1.2 and later
//! write fields, as text or JSON; older ones write prose. The name of a server is its address.

use base::pace::Pace;

use crate::input::timestamps::SECOND;
use crate::lines::observation::{Answer, Id, Kind, Observation, Warning};
use crate::text_logs::{Dialect, Rule, Sentence};

pub(super) static DIALECT: Dialect = Dialect {
    rules: RULES,
    searcher: std::sync::OnceLock::new(),
    author: |s| server(s, Sentence::rest(s.line, "Node at ")?),
    complete,
    names_peers: true,
    words: ("term", "election safety"),
};

/// Marks lack their first letter where older versions have a capital.
const RULES: &[Rule] = &[
    ("ollower state", |s| {
        is_entering(s).then(|| {
            Kind::Follower.seen().about(peer(s, &["leader-address", "leader"], "(Leader: "))
        })
    }),
    ("andidate state", |s| is_entering(s).then(|| Kind::Candidate.seen().in_term(term(s)))),
    ("eader state", |s| is_entering(s).then(|| Kind::Leader { supporters: None }.seen())),
    ("lection won", |s| {
        s.line.contains("ally").then(|| Kind::Leader { supporters: None }.seen().in_term(term(s)))
    }),
    ("nitial configuration", |s| {
        let index =
            Sentence::number(s.field("index").or_else(|| s.after.strip_prefix(" (index="))?, "")?;
        let kind = Kind::Starts { log: None, voters: voters(s), is_restored: false };
        Some(kind.seen().in_term((index == 0).then_some(0)))
    }),
    ("pdating configuration", |s| Some(Kind::Voters(voters(s)?).seen())),
    ("reached, starting election", |s| {
        Some(Kind::TimesOut.seen().about(peer(
            s,
            &["last-leader-addr", "last-leader"],
            "timeout from ",
        )))
    }),
    ("reached, restarting election", |_| Some(Kind::TimesOut.seen())),
    ("jecting vote request ", refusal),
    ("jecting pre-vote request ", refusal),
    ("Vote for same term", |s| {
        let kind =
            Kind::Answers { is_pre: false, answer: Answer::HasVoted, logs: None, vote: None };
        Some(kind.seen().in_term(term(s).or_else(|| Sentence::number(s.after, ":"))))
    }),
    ("ote granted", |s| {
        let kind = Kind::Hears { is_pre: s.before.ends_with("pre-v"), is_granted: true };
        Some(kind.seen().about(peer(s, &["from"], "granted from ")?))
    }),
    ("Vote RPC", |s| Some(Kind::CannotAsk.seen().about(peer(s, &["target"], "RPC to ")?))),
    ("emoved ourself, shutting", |_| Some(Kind::Removed.seen())),
    ("emoved ourself, transitioning", |_| Some(Kind::Removed.seen())),
    ("quorum of nodes, stepping down", |_| Some(Kind::LosesQuorum.seen())),
    ("has newer term, stopping", |s| {
        Some(Kind::Outdated { by_leader: false }.seen().about(peer(s, &["peer"], "peer ")))
    }),
    ("to contact", |s| {
        let is_about_peer = s.field("server-id").is_some()
            || s.before.ends_with("raft: Failed ") && !s.after.starts_with(" quorum");
        is_about_peer.then(|| {
            Kind::Warns(Warning::LostPeer).seen().about(peer(s, &["server-id"], "contact "))
        })
    }),
    ("heartbeat to", |s| {
        let lost =
            peer(s, &["peer"], "heartbeat to ").filter(|_| s.before.ends_with("ailed to "))?;
        Some(Kind::Warns(Warning::LostPeer).seen().about(lost))
    }),
    ("pipelining replication", |s| Some(Kind::Runs.seen().about(peer(s, &["peer"], "to peer ")?))),
];

pub(super) fn recognises(_: &[u8], text: &str) -> bool {
    DIALECT.has_sentence(text)
}

fn is_entering(s: &Sentence<'_>) -> bool {
    s.before.trim_end_matches(|c| c != ' ').ends_with("entering ")
}

fn term(s: &Sentence<'_>) -> Option<u64> {
    Sentence::number(s.field("term").or_else(|| s.after.strip_prefix(" in term "))?, "")
}

/// Reads an address or an ID, or both as `{Voter ID ADDRESS}` or as JSON.
fn server(s: &mut Sentence<'_>, text: &str) -> Option<Id> {
    let Some(both) = text.strip_prefix('{') else {
        let name = text.split([' ', '"', '\\', ',', '}', ')']).next()?.trim_end_matches(':');
        return (!name.is_empty()).then(|| s.glossary.id(name));
    };
    let both = both.split_once('}')?.0;
    let words = both.split([' ', '"', '\\', ',']).filter(|word| !matches!(*word, "" | ":"));
    let of_json = |key| words.clone().skip_while(|word| *word != key).nth(1);
    let mut last = words
        .clone()
        .rev()
        .map(|word| word.trim_start_matches("Address:").trim_start_matches("ID:"))
        .filter(|word| !word.is_empty());
    let (address, id) =
        of_json("Address").zip(of_json("ID")).or_else(|| last.next().zip(last.next()))?;
    let (address, id) = (s.glossary.id(address), s.glossary.id(id));
    // Vault sets a cluster up with the ID as the address.
    s.glossary.aliases.extend((id != address).then_some((id, address)));
    Some(address)
}

/// Reads the server in one of some fields, or after the words of older versions.
fn peer(s: &mut Sentence<'_>, keys: &[&str], words: &str) -> Option<Id> {
    let in_prose =
        || Sentence::rest(s.line, words).map(|rest| rest.strip_prefix('"').unwrap_or(rest));
    server(s, keys.iter().find_map(|key| s.field(key)).or_else(in_prose)?)
}

fn voters(s: &mut Sentence<'_>) -> Option<Id> {
    let line = s.line;
    let voters = line.match_indices("{Suffrage:").filter_map(|(at, _)| {
        server(s, &line[at..]).filter(|_| line[at..].starts_with("{Suffrage:Voter"))
    });
    let voters = voters.collect();
    s.glossary.set(voters)
}

fn refusal(s: &mut Sentence<'_>) -> Option<Observation> {
    let answer = match Sentence::word(s.after, "since ")? {
        "we" => Answer::HasLeader,
        "our" => Answer::LogTooShort,
        _ => Answer::Refused,
    };
    let kind =
        Kind::Answers { is_pre: s.line.contains("pre-vote"), answer, logs: None, vote: None };
    Some(kind.seen().about(peer(s, &["from", "candidate"], "request from ")?))
}

/// Gives leaders their terms, and adds what other sentences imply: the leader of a follower, and transfers.
fn complete(lines: &mut Vec<Observation>, pace: &Pace<'_>) {
    let mut role: Option<Observation> = None;
    let (mut has_timed_out, shows_timeouts) =
        (true, lines.iter().any(|line| line.kind == Kind::TimesOut));
    let shows_start = lines.iter().any(Observation::is_start);
    for mut line in pace.over(std::mem::take(lines)) {
        match (line.kind, role) {
            (Kind::Leader { .. }, Some(won)) if won.kind == line.kind && line.term.is_none() => {
                continue;
            }
            (Kind::Leader { .. }, Some(asked))
                if asked.kind == Kind::Candidate && line.term.is_none() =>
            {
                // After an election timeout, the line with the right term may be missing.
                line.is_guessed |= line.time == 0 || line.time - asked.time > SECOND / 2;
                line.term = asked.term;
            }
            // The library says nothing when it is told to take over.
            (Kind::Candidate, Some(before))
                if before.kind == Kind::Follower
                    && !has_timed_out
                    && (shows_timeouts || shows_start) =>
            {
                lines.push(Observation { kind: Kind::TakesOver, term: None, ..line });
            }
            _ => {}
        }
        lines.push(line);
        if line.kind == Kind::Follower && line.peer.is_some() {
            lines.push(Observation { kind: Kind::Follows, ..line });
        }
        has_timed_out = line.kind == Kind::TimesOut || has_timed_out && line.kind.role().is_none();
        role = line.kind.role().map_or(role, |_| Some(line));
    }
}
