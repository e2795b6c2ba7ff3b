//! The sentences about elections in the log of a stock etcd, or of another program on etcd-io/raft, as text or JSON.
//! They show terms, votes and the ends of logs, but no entries.

use base::pace::Pace;

use crate::input::timestamps::{SECOND, Slack, stamps};
use crate::lines::glossary::Id;
use crate::lines::observation::{Answer, End, Kind, Observation};
use crate::lines::trouble::Problem;
use crate::text_logs::{Complaint, Dialect, Rule, Sentence};

pub(super) static DIALECT: Dialect = Dialect {
    rules: RULES,
    complaints: COMPLAINTS,
    error_marks: &["fatal", "panic", "PANIC", " E | ", " C | "],
    searcher: std::sync::OnceLock::new(),
    author: |s| member(s, s.field("local-member-id")?, ""),
    complete,
    names_peers: true,
    unit: "term",
    one_leader: "election safety",
};

const RULES: &[Rule] = &[
    ("became ", role),
    ("newRaft ", start),
    ("switched to configuration voters=(", voters),
    ("[logterm: ", request),
    ("MsgVoteResp ", |s| response(s, false)),
    ("MsgPreVoteResp ", |s| response(s, true)),
    ("d vote ", |s| response(s, false)),
    ("raft.node: ", leader),
    ("higher term from ", |s| {
        let by_leader =
            matches!(Sentence::word(s.before, " a Msg"), Some("App" | "Heartbeat" | "Snap"));
        with_peer(s, Kind::Outdated { by_leader }, " [term")
    }),
    ("MsgTimeoutNow from ", |s| with_peer(s, Kind::TakesOver, " [term")),
    ("] starts to transfer leadership to ", |s| {
        s.implied.push(Kind::Led.seen());
        with_peer(s, Kind::HandsOver, " [term")
    }),
    ("stepped down to follower since quorum", |s| signed(s, Kind::LosesQuorum, " ")),
    ("tocommit(", |s| {
        let last = Sentence::number(s.after, "out of range [lastIndex(")?;
        Some(Kind::LacksEntries { wanted: Sentence::number(s.after, "")?, last }.seen())
    }),
    ("state.commit ", |s| {
        let last = Sentence::number(Sentence::rest(s.after, "is out of range [")?, ", ")?;
        let wanted = Sentence::number(s.after, "").filter(|wanted| *wanted > last)?;
        signed(s, Kind::LacksEntries { wanted, last }, " ")
    }),
    ("with committed entry [", |s| {
        Some(Kind::Conflicts(Sentence::number(s.before.rsplit_once("entry ")?.1, "")?).seen())
    }),
    ("permanently removed from the cluster", |s| {
        (s.before.contains("server error")
            || s.before.ends_with("etcdserver: the member has been "))
        .then(|| Kind::Removed.seen())
    }),
    ("g local member", |s| s.field("local-member-id").map(|_| Kind::Runs.seen())),
    ("forcing restart ", |s| Some(Kind::Forced.seen().by(member(s, s.after, "of member ")))),
    ("{Name:", |s| {
        let name = s.after.split_once(" ClientURLs").filter(|_| s.before.contains("published "))?.0;
        Some(Kind::Named(s.glossary.id(name)).seen())
    }),
    ("signal; shutting down", |_| Some(Kind::Stops.seen())),
    ("signal, shutting", |s| s.before.contains("osutil").then(|| Kind::Stops.seen())),
    ("signal to exit", |s| s.before.to_lowercase().ends_with("got ").then(|| Kind::Stops.seen())),
    ("g etcd server", |s| s.before.ends_with("closin").then(|| Kind::Stops.seen())),
    ("TCP streaming connection with ", |s| {
        lost_peer(s, s.before.ends_with("lost ") || s.before.ends_with("lost the "))
    }),
    ("unhealthy status", |s| lost_peer(s, true)),
    ("health check for peer ", |s| lost_peer(s, true)),
];

const ADVICE: &str = "`etcdctl endpoint hashkv --cluster` shows which member differs. The write-ahead logs may \
    conform nevertheless, because the databases can differ without them.";
const DIVERGENCE: &Problem =
    &Problem::alarm("diverged", "that the data of the members differ", ADVICE);
const CORRUPT: &Problem = &Problem::alarm("corrupt", "the alarm CORRUPT", ADVICE);

/// The alarms are those of `etcdserver/corrupt.go` and `apply.go`, in the words of zap and of the older logger, and
/// the panics about lost entries that, unlike those in `RULES`, do not show which invariant is broken.
const COMPLAINTS: &[Complaint] = &[
    (&["hash", "found different hash values from remote peer"], DIVERGENCE),
    (&["hash", "'s hash ", " != "], DIVERGENCE),
    (&["hash", "same compact revision then hashes must match"], DIVERGENCE),
    (&["hash", "failed compaction hash check"], DIVERGENCE),
    (&["hash", " from member ", ", expected hash "], DIVERGENCE),
    (&["hash", "Detected compaction hash mismatch"], DIVERGENCE),
    (&["hash", "found hash mismatch"], DIVERGENCE),
    (&["hash", "mismatched hashes ", " for revision "], DIVERGENCE),
    (&["must be less than or equal to leader's", "revision from follower"], DIVERGENCE),
    (&[", expected at most ", " from member "], DIVERGENCE),
    (&["y with peers", "found data inconsistency"], DIVERGENCE),
    (&["CORRUPT", "alarm", " raised"], CORRUPT),
    (&["CORRUPT", "alarm disarmed"], CORRUPT),
    (&["CORRUPT", "due to an alarm"], CORRUPT),
    (&["upt cluster", "etcdserver: corrupt cluster"], CORRUPT),
    (&["panic", "after(", ") is out of range [committed("], Problem::LOST_ENTRIES),
    (&["panic", ") is out of range [prevApplied("], Problem::LOST_ENTRIES),
    (&["panic", "entries[", ") is unavailable from storage"], Problem::LOST_ENTRIES),
    (&["panic", "missing log entry [last: "], Problem::LOST_ENTRIES),
    (&["panic", "failed to recover v3 backend from snapshot"], Problem::LOST_ENTRIES),
    (&["panic", "recovering backend from snapshot error"], Problem::LOST_ENTRIES),
    (&["state.commit ", " is out of range ["], Problem::LOST_ENTRIES),
    (&["signal; shutting down"], Problem::SIGNAL),
    (&["signal, shutting", "osutil"], Problem::SIGNAL),
    (&["signal to exit"], Problem::SIGNAL),
    (&["sync", "slow fdatasync"], Problem::SLOW_DISK),
    (&["sync", "sync duration of "], Problem::SLOW_DISK),
    (&["heartbeat on time"], Problem::LATE_HEARTBEAT),
    (&["A tick missed"], Problem::PAUSE),
    (&["buffer is full", "ternal "], Problem::FULL_BUFFER),
    (&["ID mismatch", "cluster ID"], Problem::CLUSTER_ID),
];

pub(super) fn recognises(_: &[u8], text: &str) -> bool {
    let own =
        ["\"caller\":\"etcdmain/", "\"caller\":\"etcdserver/", "| etcdmain: ", "| etcdserver: "];
    own.iter().any(|mark| text.contains(mark)) || DIALECT.has_sentence(text)
}

fn id(s: &mut Sentence<'_>, digits: &str) -> Option<Id> {
    u64::from_str_radix(digits, 16).ok().filter(|id| *id != 0)?;
    Some(s.glossary.id(digits))
}

fn member(s: &mut Sentence<'_>, text: &str, words: &str) -> Option<Id> {
    id(s, Sentence::word(text, words)?)
}

/// Returns a line of the member whose ID stands before the last `words` that precede the mark.
fn signed(s: &mut Sentence<'_>, kind: Kind, words: &str) -> Option<Observation> {
    let before = s.before.strip_suffix(words).or_else(|| Some(s.before.rsplit_once(words)?.0))?;
    let rest = before.trim_end_matches(|c: char| c.is_ascii_hexdigit());
    // rsyslog and JSON write a tab with digits.
    let tab = [("#", "011"), ("\\u", "0009")].into_iter().find(|(sign, _)| rest.ends_with(sign));
    let digits = before[rest.len()..].strip_prefix(tab.map_or("", |(_, code)| code))?;
    let is_in_word = rest.ends_with(|c: char| c.is_ascii_alphabetic())
        && !rest[..rest.len() - 1].ends_with('\\');
    Some(kind.seen().by(Some(id(s, digits).filter(|_| !is_in_word)?)))
}

fn with_peer(s: &mut Sentence<'_>, kind: Kind, words: &str) -> Option<Observation> {
    Some(signed(s, kind, words)?.about(member(s, s.after, "")?))
}

fn term(s: &Sentence<'_>) -> Option<u64> {
    let rest = Sentence::rest(s.after, " at term ")?;
    // After a crash, the next line may be glued to half of this one.
    let between = &s.after[..s.after.len() - rest.len()];
    Sentence::number(rest, "")
        .filter(|_| !between.contains('"') && stamps(between).next().is_none())
}

fn role(s: &mut Sentence<'_>) -> Option<Observation> {
    let kind = match s.after.split([' ', '"']).next()? {
        "follower" => Kind::Follower,
        "pre-candidate" => Kind::PreCandidate,
        "candidate" => Kind::Candidate,
        "leader" => Kind::Leader { supporters: None },
        other => return lost_peer(s, other == "inactive"),
    };
    Some(signed(s, kind, " ")?.in_term(term(s)?))
}

fn start(s: &mut Sentence<'_>) -> Option<Observation> {
    stamps(s.after.split("lastterm").next()?).next().is_none().then_some(())?;
    let [term, last, last_term] =
        [" term: ", "lastindex: ", "lastterm: "].map(|key| Sentence::number(s.after, key));
    let peers = Sentence::rest(s.after, "[peers: [")?.split_once(']')?.0;
    let peers = peers.split(',').filter_map(|peer| id(s, peer)).collect();
    let voters = s.glossary.set(peers);
    let kind = Kind::Starts {
        log: last_term.zip(last),
        voters,
        is_restored: term == Some(1) && voters.is_some(),
    };
    Some(kind.seen().by(Some(member(s, s.after, "")?)).in_term(term))
}

fn voters(s: &mut Sentence<'_>) -> Option<Observation> {
    let ids = s.after.split_once(')')?.0.split_whitespace();
    let ids =
        ids.map(|one| id(s, &format!("{:x}", one.parse::<u64>().ok()?))).collect::<Option<_>>()?;
    let voters = s.glossary.set(ids)?;
    signed(s, Kind::Voters(voters), " ")
}

pub(super) fn end(text: &str) -> Option<End> {
    Sentence::number(text, "").zip(Sentence::number(text, ", index: "))
}

/// Reads a request for a vote, or its answer. etcd 3.0 and older say `vote` and `voted` instead of `MsgVote`.
fn request(s: &mut Sentence<'_>) -> Option<Observation> {
    let (own, rest) = s.after.split_once(']')?;
    let mut words = rest.split(' ').skip(1);
    let (verb, object) = (words.next()?, words.next()?);
    if !matches!(object, "MsgVote" | "MsgPreVote" | "vote" | "for") {
        return None;
    }
    let peer = id(s, words.find(|word| !matches!(*word, "request" | "to" | "for" | "from"))?)?;
    let (is_pre, log) = (object == "MsgPreVote", end(own)?);
    let kind = if verb == "sent" {
        Kind::Asks { is_pre, log: Some(log) }
    } else {
        let (theirs, vote) =
            (end(Sentence::rest(rest, "[logterm: ")?)?, member(s, own, ", vote: "));
        answer(rest, is_pre, (log, theirs), vote)?
    };
    Some(signed(s, kind, " ")?.about(peer).in_term(term(s)?))
}

/// Reads an answer from its verb on. `logs` are the ends of the voter's log and of the candidate's.
pub(super) fn answer(text: &str, is_pre: bool, logs: (End, End), vote: Option<Id>) -> Option<Kind> {
    let answer = match Sentence::word(text, "")? {
        "cast" | "voted" => Answer::Granted,
        "ignored" if text.contains("lease") => Answer::HasLeader,
        "rejected" if logs.0 > logs.1 => Answer::LogTooShort,
        "rejected" if vote.is_some() && !is_pre => Answer::HasVoted,
        "rejected" => Answer::Refused,
        _ => return None,
    };
    Some(Kind::Answers { is_pre, answer, logs: Some(logs), vote })
}

fn response(s: &mut Sentence<'_>, is_pre: bool) -> Option<Observation> {
    let rest = s.after.trim_start_matches("rejection ");
    let peer = member(s, rest.strip_prefix("from ")?, "")?;
    let kind = Kind::Hears { is_pre, is_granted: rest == s.after };
    Some(signed(s, kind, " receive")?.about(peer).in_term(term(s)?))
}

fn leader(s: &mut Sentence<'_>) -> Option<Observation> {
    let leader = member(s, s.after, " elected leader ")
        .or_else(|| member(s, Sentence::rest(s.after, " changed leader ")?, " to "));
    let line = match leader {
        Some(leader) => Kind::Follows.seen().about(leader),
        None => Kind::LosesLeader.seen().about(member(s, s.after, " lost leader ")?),
    };
    let author = member(s, s.after, "")?;
    if s.after.contains(" changed ") && member(s, s.after, " from ") == Some(author) {
        s.implied.push(Kind::Led.seen());
    }
    // Versions whose lines do not spell out their level may be old enough for `remove_false_leaders`.
    let is_guessed = leader.is_some() && !s.line.contains("info") && !s.line.contains("INFO");
    Some(Observation { is_guessed, ..line }.by(Some(author)).in_term(term(s)?))
}

fn lost_peer(s: &mut Sentence<'_>, is_one: bool) -> Option<Observation> {
    is_one.then_some(())?;
    let peer = match s.field("remote-peer-id").or_else(|| s.field("peer-id")) {
        Some(field) => member(s, field, ""),
        None => ["peer ", "connection with "].iter().find_map(|words| member(s, s.line, words)),
    };
    Some(Kind::LosesPeer.seen().about(peer?))
}

/// etcd 3.1 calls any sender of a higher term its leader, even a candidate that only refuses a heartbeat.
fn remove_false_leaders(lines: &mut Vec<Observation>) {
    let (mut settled, mut news) = (None, None);
    let mut false_leader = None;
    let mut deposition = None;
    lines.retain_mut(|line| {
        match line.kind {
            Kind::Outdated { by_leader } => news = Some((line.peer, line.time, by_leader)),
            Kind::Follows if line.is_guessed => {
                let news = news
                    .take()
                    .filter(|(peer, time, _)| *peer == line.peer && line.time - time < SECOND / 10);
                let by_leader = if settled == line.term {
                    Some(true)
                } else {
                    // Only a leader gets such a refusal, so without the message its word does not count.
                    news.map(|(.., by_leader)| by_leader)
                        .or((deposition == Some(line.place)).then_some(false))
                };
                line.is_guessed = line.slack == Slack::UNKNOWN
                    || by_leader.is_none() && line.peer != Some(line.author);
                false_leader = line.peer.filter(|_| by_leader == Some(false));
                return false_leader.is_none();
            }
            Kind::LosesLeader if line.peer == false_leader => {
                line.peer = None;
                settled = line.term;
            }
            Kind::Led => deposition = Some(line.place),
            Kind::Follower => {}
            _ => settled = line.term.or(settled),
        }
        true
    });
}

fn complete(lines: &mut Vec<Observation>, _: &Pace<'_>) {
    remove_false_leaders(lines);
    merge_openings(lines);
}

/// A member becomes a follower just before it says that it starts. Makes one line of the two.
pub(super) fn merge_openings(lines: &mut Vec<Observation>) {
    lines.dedup_by(|next, line| {
        let is_opening = line.kind == Kind::Follower
            && next.is_start()
            && next.term.is_none_or(|term| Some(term) <= line.term);
        if is_opening {
            *line = *next;
        }
        is_opening
    });
}
