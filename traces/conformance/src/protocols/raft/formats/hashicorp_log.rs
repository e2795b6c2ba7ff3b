//! The sentences about elections of hashicorp/raft, on which Consul, Vault and Nomad run. Version 1.1.2 and later
//! write fields, as text or JSON; older ones write prose. The name of a server is its address.

use base::pace::Pace;

use crate::input::timestamps::SECOND;
use crate::lines::glossary::Id;
use crate::lines::observation::{Answer, Kind, Observation};
use crate::lines::trouble::Problem;
use crate::text_logs::{Complaint, Dialect, Rule, Sentence};

pub(super) static DIALECT: Dialect = Dialect {
    rules: RULES,
    complaints: COMPLAINTS,
    error_marks: &["[ERR]", "Error", "panic"],
    searcher: std::sync::OnceLock::new(),
    author: |s| server(s, Sentence::rest(s.line, "Node at ")?),
    complete,
    names_peers: true,
    unit: "term",
    one_leader: "election safety",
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
    ("voting for self", |s| Some(Kind::Identifies(server(s, s.field("id")?)?).seen())),
    ("ote granted", |s| {
        // The first vote is the server's own, under a name that no other line may tie to it.
        let tally = s.field("tally").or_else(|| Sentence::rest(s.after, "Tally:"))?;
        Sentence::number(tally, "").filter(|tally| *tally > 1)?;
        let kind = Kind::Hears { is_pre: s.before.ends_with("pre-v"), is_granted: true };
        Some(kind.seen().about(peer(s, &["from"], "granted from ")?))
    }),
    ("Vote RPC", |s| Some(Kind::CannotAsk.seen().about(peer(s, &["target"], "RPC to ")?))),
    ("emoved ourself, shutting", |_| Some(Kind::Removed.seen())),
    ("emoved ourself, transitioning", |_| Some(Kind::Removed.seen())),
    ("quorum of nodes, stepping down", |_| Some(Kind::LosesQuorum.seen())),
    ("has newer term, stopping", |s| {
        let outdated = OUTDATED.seen().about(peer(s, &["peer"], "peer "));
        of_leader(s, outdated)
    }),
    ("ew leader elected, stepping down", |s| of_leader(s, OUTDATED.seen())),
    ("found newer term, falling back", |_| Some(OUTDATED.seen())),
    ("ewer term discovered, fallback", |_| Some(OUTDATED.seen())),
    ("ailed to commit logs", |_| Some(Kind::CannotStore.seen())),
    ("to contact", |s| {
        let is_about_peer = s.field("server-id").is_some()
            || s.before.ends_with("raft: Failed ") && !s.after.starts_with(" quorum");
        let lost = is_about_peer.then(|| peer(s, &["server-id"], "contact "))?;
        of_leader(s, Kind::LosesPeer.seen().about(lost))
    }),
    ("heartbeat to", |s| {
        let lost =
            peer(s, &["peer"], "heartbeat to ").filter(|_| s.before.ends_with("ailed to "))?;
        of_leader(s, Kind::LosesPeer.seen().about(lost))
    }),
    ("pipelining replication", |s| {
        let follower = peer(s, &["peer"], "to peer ")?;
        of_leader(s, Kind::Runs.seen().about(follower))
    }),
    // The rest is written by Consul, Nomad, Vault and rqlite around the library.
    ("cluster leadership ", |s| match Sentence::word(s.after, "")? {
        "acquired" => Some(Kind::Led.seen()),
        "lost" if !s.after.contains("gained") => of_leader(s, Kind::LosesLeader.seen()),
        _ => None,
    }),
    ("New leader elected", |s| Some(Kind::Led.seen().about(peer(s, &["payload"], "elected: ")?))),
    (" (Addr: tcp/", learn_name_of_node),
    ("shutting down server", |s| {
        ["agent.server", "consul", "nomad"]
            .iter()
            .any(|name| s.line.contains(name))
            .then(|| Kind::Stops.seen())
    }),
    ("marked as sealed", |_| Some(Kind::Stops.seen())),
    ("stepping down as Leader before shutdown", |s| of_leader(s, Kind::HandsOver.seen())),
];

const OUTDATED: Kind = Kind::Outdated { by_leader: false };

const CHECKSUM: &Problem = &Problem::alarm(
    "diverged",
    "entries that differ from those that the leader wrote",
    "The message tells whether the network or the disk has changed them.",
);

/// Other signals only reload the configuration. JSON has their numbers.
const COMPLAINTS: &[Complaint] = &[
    (&["verification checksum FAILED"], CHECKSUM),
    // Without a panic, "log not found" only makes a leader send a snapshot.
    (&["panic", "panic: log not found"], Problem::LOST_ENTRIES),
    (&["any existing snapshots", "failed to load any"], Problem::LOST_ENTRIES),
    (&["Caught", "signal", "terminated"], Problem::SIGNAL),
    (&["Caught", "signal", "interrupt"], Problem::SIGNAL),
    (&["Caught", "\"signal\":15}"], Problem::SIGNAL),
    (&["Caught", "\"signal\":2}"], Problem::SIGNAL),
    (&["received signal", "shutting down"], Problem::SIGNAL),
    (&["Vault shutdown triggered"], Problem::SIGNAL),
    (&["server starting leave"], Problem::LEAVE),
    (&["aborting election"], Problem::MEMBERSHIP),
    (&["not triggering a leader election"], Problem::MEMBERSHIP),
    (&["since node is not "], Problem::MEMBERSHIP),
];

pub(super) fn recognises(_: &[u8], text: &str) -> bool {
    let loggers = [" agent.server.raft: ", " storage.raft: ", " nomad.raft: "];
    loggers.iter().any(|name| text.contains(name)) || DIALECT.has_sentence(text)
}

/// Marks a sentence that only a leader writes.
fn of_leader(s: &mut Sentence<'_>, seen: Observation) -> Option<Observation> {
    s.implied.push(Kind::Led.seen());
    Some(seen)
}

/// Consul announces a leader by the name of its node, and this line ties the name to the address.
fn learn_name_of_node(s: &mut Sentence<'_>) -> Option<Observation> {
    let name = server(s, s.before.rsplit([' ', '"']).next()?)?;
    let address = server(s, s.after)?;
    s.glossary.aliases.entry(name).or_insert(address);
    None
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
        return (!name.is_empty() && !name.contains('=')).then(|| s.glossary.id(name));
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
    let name = server(s, keys.iter().find_map(|key| s.field(key)).or_else(in_prose)?)?;
    // Newer versions write the ID of a leader beside its address.
    if keys[0].contains("leader")
        && let Some(id) = s.field("leader-id").or_else(|| s.field("last-leader-id"))
        && let Some(id) = server(s, id).filter(|id| *id != name)
    {
        s.glossary.aliases.entry(id).or_insert(name);
    }
    Some(name)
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
    if answer == Answer::HasLeader
        && let Some(leader) = peer(s, &["leader"], "a leader: ")
    {
        s.implied.push(Kind::Led.seen().about(leader));
    }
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
            // The program reports the loss of its leadership after the library, whose line may be missing.
            (Kind::LosesLeader, None) => line.kind = Kind::Follower,
            (Kind::LosesLeader, Some(_)) => continue,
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
            lines.push(Observation { kind: Kind::Led, ..line });
        }
        has_timed_out = line.kind == Kind::TimesOut || has_timed_out && line.kind.role().is_none();
        role = line.kind.role().map_or(role, |_| Some(line));
    }
}
