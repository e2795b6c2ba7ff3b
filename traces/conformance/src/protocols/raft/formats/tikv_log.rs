//! The sentences about elections in the log of a stock TiKV, which its library raft-rs writes. Each region is a
//! consensus group, and a server is a peer of that region. Old versions write a tag instead of fields.

use base::pace::Pace;

use super::etcd_log::{self, end};
use crate::lines::glossary::Id;
use crate::lines::observation::{Kind, Observation};
use crate::lines::trouble::Problem;
use crate::text_logs::{Complaint, Dialect, Rule, Sentence};

pub(super) static DIALECT: Dialect = Dialect {
    rules: RULES,
    complaints: COMPLAINTS,
    error_marks: &["[err="],
    author,
    complete,
    names_peers: false,
    unit: "term",
    one_leader: "election safety",
    searcher: std::sync::OnceLock::new(),
};

/// Each sentence has one of these words.
pub(super) const MARKS: [&str; 2] = ["raft_id", "[region "];

const RULES: &[Rule] = &[
    ("became follower at term ", |s| role(s, Kind::Follower)),
    ("became pre-candidate at term ", |s| role(s, Kind::PreCandidate)),
    ("became candidate at term ", |s| role(s, Kind::Candidate)),
    ("became leader at term ", |s| role(s, Kind::Leader { supporters: None })),
    // A peer is also created anew by a split or a snapshot, so its term and its log promise nothing.
    ("newRaft", |s| signed(s, Kind::START)),
    ("switched to configuration", |s| {
        let voters = s.all_numbered(
            Sentence::rest(s.after, "incoming: Configuration { voters: {")?.split_once('}')?.0,
        );
        let voters = s.glossary.set(voters)?;
        signed(s, Kind::Voters(voters))
    }),
    ("broadcasting vote request", |s| {
        let asks = in_term(s, Kind::Asks { is_pre: is_pre(s), log: None })?;
        let voters = s.all_numbered(s.field("to")?.split_once(']')?.0);
        s.implied.extend(voters.into_iter().map(|voter| asks.about(voter)));
        s.implied.pop()
    }),
    (" request to ", |s| {
        s.before.contains("] sent").then_some(())?;
        Some(
            in_term(s, Kind::Asks { is_pre: is_pre(s), log: None })?
                .about(s.numbered(s.after, "")?),
        )
    }),
    (", vote: ", answer),
    ("received votes response", |s| {
        response(s, s.field("from")?, s.field("vote")?.starts_with("true"))
    }),
    ("VoteResponse ", |s| response(s, s.after.trim_start().strip_prefix("from ")?, true)),
    ("received from ", |s| response(s, s.after, true)),
    ("rejection from ", |s| response(s, s.after, false)),
    ("higher term from ", higher_term),
    ("MsgTimeoutNow from ", |s| {
        let leader = s.numbered(s.after, "").filter(|_| s.after.contains("starts an election"))?;
        s.implied.push(Kind::Led.seen().about(leader).in_term(term(s)));
        Some(signed(s, Kind::TakesOver)?.about(leader))
    }),
    ("starts to transfer leadership to ", handover),
    ("MsgTimeoutNow to ", handover),
    ("stepped down to follower since quorum", |s| signed(s, Kind::LosesQuorum)),
    ("starts destroy", |s| signed(s, Kind::Removed)),
];

const DIVERGENCE: &Problem = &Problem::alarm(
    "diverged",
    "that the data of a region's peers differ",
    "The consistency check has failed; the message names the region and the peer.",
);

/// Entries are missed by `raft_log.rs` and `raft.rs` of raft-rs, and by TiKV's `validate_states`.
const COMPLAINTS: &[Complaint] = &[
    (&[" not correct, want ", " hash at "], DIVERGENCE),
    (&["out of range [", "to_commit "], Problem::LOST_ENTRIES),
    (&["out of range [", "hs.commit "], Problem::LOST_ENTRIES),
    (&["out of range [", "after ", "[committed "], Problem::LOST_ENTRIES),
    (&["out of range [", "[prev_applied("], Problem::LOST_ENTRIES),
    (&["committed entry ", " conflict with ", "region"], Problem::LOST_ENTRIES),
    (&["committed entry ", " conflict with ", "raft_id"], Problem::LOST_ENTRIES),
    (&["committed entry ", "last committed entry at ", " is missing"], Problem::LOST_ENTRIES),
    (&["] is unavailable from storage"], Problem::LOST_ENTRIES),
    (&["recorded commit index", "may lose data"], Problem::LOST_ENTRIES),
    (&["recorded commit index", ") > last index"], Problem::LOST_ENTRIES),
    (&[", stopping server...", "receive signal "], Problem::SIGNAL),
    (&["' panicked '"], Problem::EXIT),
    (&["->AlreadyFull"], Problem::FULL_DISK),
    (&["connection abort"], Problem::CONNECTION),
    (&["broadcasting unreachable"], Problem::CONNECTION),
    (&["send raftmessage to ", " failed"], Problem::CONNECTION),
];

pub(super) fn recognises(_: &[u8], text: &str) -> bool {
    let is_about_region = |line: &str| {
        line.contains(".rs:") && (line.contains("[region_id=") || line.contains("[region "))
    };
    text.contains("Welcome to TiKV")
        || text.lines().any(is_about_region)
        || MARKS.iter().any(|mark| text.contains(mark)) && DIALECT.has_sentence(text)
        || DIALECT.has_alarm(text)
}

/// A line that has lost its region is left out, because peers of different regions may lead the same term.
fn author(s: &mut Sentence<'_>) -> Option<Id> {
    let in_fields = s.field("region_id").and(s.field("raft_id").or_else(|| s.field("peer_id")));
    let in_tag = || Sentence::rest(Sentence::rest(s.before, "[region ")?, "] ");
    s.numbered(in_fields.or_else(in_tag)?, "")
}

fn signed(s: &mut Sentence<'_>, kind: Kind) -> Option<Observation> {
    let is_torn = match s.before.matches("[region ").count() {
        0 => s.may_be_torn() || s.before.contains("_id="),
        // These sentences end with their term.
        tags => tags > 1 || s.is_glued(),
    };
    Some(kind.seen().by(Some(author(s).filter(|_| !is_torn)?)))
}

fn term(s: &Sentence<'_>) -> Option<u64> {
    let in_prose = [" at term ", "[term "].iter().find_map(|words| Sentence::number(s.line, words));
    in_prose.or_else(|| Sentence::number(s.field("term")?, ""))
}

fn in_term(s: &mut Sentence<'_>, kind: Kind) -> Option<Observation> {
    Some(signed(s, kind)?.in_term(term(s)?))
}

fn role(s: &mut Sentence<'_>, kind: Kind) -> Option<Observation> {
    // An empty peer that waits for a split has term 0, which does not mean that the region begins anew.
    let term = Sentence::number(s.after, "")?;
    Some(signed(s, kind)?.in_term((term > 0).then_some(term)))
}

fn handover(s: &mut Sentence<'_>) -> Option<Observation> {
    s.implied.push(Kind::Led.seen().in_term(term(s)));
    Some(signed(s, Kind::HandsOver)?.about(s.numbered(s.after, "")?))
}

fn is_pre(s: &Sentence<'_>) -> bool {
    s.line.contains("PreVote")
}

fn answer(s: &mut Sentence<'_>) -> Option<Observation> {
    // Without the type of the request, a pre-vote would look like a second vote.
    s.line.contains("MsgRequest").then_some(())?;
    let own = end(s.before.rsplit_once("term: ")?.1)?;
    let (vote, rest) = s.after.split_once("] ")?;
    let (words, theirs) = rest.split_once(" [log")?;
    let logs = (own, end(Sentence::rest(theirs, "term: ")?)?);
    let vote = if vote == "0" { None } else { s.numbered(vote, "") };
    let candidate = s.numbered(words.rsplit(' ').next()?, "")?;
    let kind = etcd_log::answer(rest, is_pre(s), logs, vote)?;
    Some(in_term(s, kind)?.about(candidate))
}

fn response(s: &mut Sentence<'_>, voter: &str, is_granted: bool) -> Option<Observation> {
    let voter = s.numbered(voter, "").filter(|_| s.line.contains("VoteResponse"))?;
    Some(in_term(s, Kind::Hears { is_pre: is_pre(s), is_granted })?.about(voter))
}

/// A follower names its leader only if a message of that leader raises its term.
fn higher_term(s: &mut Sentence<'_>) -> Option<Observation> {
    let sender = s.numbered(s.after, "")?;
    let by_leader =
        matches!(Sentence::word(s.line, "Msg"), Some("Append" | "Heartbeat" | "Snapshot"));
    if by_leader {
        let term = s.field("message_term").or_else(|| Sentence::rest(s.after, "[term: "))?;
        s.implied.push(Kind::Led.seen().about(sender).in_term(Sentence::number(term, "")));
    }
    Some(signed(s, Kind::Outdated { by_leader })?.about(sender))
}

fn complete(lines: &mut Vec<Observation>, _: &Pace<'_>) {
    etcd_log::merge_openings(lines);
}
