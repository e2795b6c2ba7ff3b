//! The sentences about elections in the log of a Kafka controller or broker in the mode KRaft. `RaftManager` writes
//! each change of its state, and `QuorumController` each new leader, often into another file.

use base::pace::Pace;
use rustc_hash::FxHashSet;

use crate::input::timestamps::{SECOND, Time};
use crate::lines::glossary::Id;
use crate::lines::observation::{Answer, Kind, Observation};
use crate::lines::trouble::Problem;
use crate::text_logs::{Complaint, Dialect, Rule, Sentence};

pub(super) static DIALECT: Dialect = Dialect {
    rules: RULES,
    complaints: COMPLAINTS,
    error_marks: &["Exception", "Error"],
    author,
    complete,
    names_peers: false,
    unit: "epoch",
    one_leader: "election safety",
    searcher: std::sync::OnceLock::new(),
};

/// Each sentence has one of these words, before the ID of its node.
pub(super) const MARKS: [&str; 3] = ["[RaftManager ", "[QuorumController ", "[Controller "];

/// The controller follows `RaftManager` within this time.
const LONGEST_LAG: Time = 60 * SECOND;

const RULES: &[Rule] = &[
    ("Completed transition to ", transition),
    ("Vote request VoteRequestData(", answer),
    ("Insufficient remaining votes", |s| {
        let refusers = s.all_numbered(Sentence::rest(s.after, "rejected by [")?.split_once(']')?.0);
        let refusal = signed(s, Kind::Hears { is_pre: false, is_granted: false })?;
        s.implied.extend(refusers.into_iter().map(|voter| refusal.about(voter)));
        s.implied.pop()
    }),
    ("due to fetch timeout", |s| signed(s, Kind::LosesLeader)),
    ("Election has timed out", |s| signed(s, Kind::TimesOut)),
    ("Election timed out before", |s| signed(s, Kind::TimesOut)),
    ("Re-elect as candidate", |s| signed(s, Kind::TimesOut)),
    ("Did not receive fetch request from the majority", |s| signed(s, Kind::LosesQuorum)),
    ("Beginning graceful shutdown", |s| signed(s, Kind::Stops)),
    ("Connection to node ", lost_peer),
    ("Error connecting to node ", |s| {
        s.after = Sentence::rest(s.after, "(id: ")?;
        lost_peer(s)
    }),
    ("Becoming the active controller at epoch ", |s| {
        // The node has led for some time when its controller learns of it.
        controller(s, Kind::Follows).map(|seen| seen.about(seen.author))
    }),
    ("In the new epoch ", new_epoch),
    ("We were the leader at epoch ", |s| {
        s.implied.push(Kind::Led.seen().in_term(Sentence::number(s.after, "")?));
        s.after = Sentence::rest(s.after, "in the new epoch ")?;
        let follower = controller(s, Kind::Follower)?;
        s.implied.push(follower);
        new_epoch(s)
    }),
];

const DISPUTED_LEADER: &Problem = &Problem::alarm(
    "disputed-leader",
    "that a peer names another leader",
    "An epoch may have two leaders, or a node has lost its state. Compare the files `quorum-state` of all controllers.",
);

/// The alarms are those of `KafkaRaftClient`, `KafkaMetadataLog`, `FollowerState` and `LeaderState`.
const COMPLAINTS: &[Complaint] = &[
    (&["which is ", "truncat", "which is below the current high watermark"], Problem::LOST_ENTRIES),
    (
        &["-monotonic update of ", "Non-monotonic update of high watermark from "],
        Problem::LOST_ENTRIES,
    ),
    (&["-monotonic update of ", "of local end offset"], Problem::LOST_ENTRIES),
    (&["Inconsistent snapshot state"], Problem::LOST_ENTRIES),
    (&["which is ", "which is inconsistent with current leader"], DISPUTED_LEADER),
    (&["Terminating process due to signal"], Problem::SIGNAL),
    (&["Encountered fatal fault"], Problem::EXIT),
    (&["Exiting Kafka due to fatal exception"], Problem::EXIT),
    (&["INCONSISTENT_CLUSTER_ID"], Problem::CLUSTER_ID),
    (&["could not be established"], Problem::CONNECTION),
];

pub(super) fn recognises(_: &[u8], text: &str) -> bool {
    [MARKS[0], MARKS[1], "[BrokerServer ", "[ControllerServer "]
        .iter()
        .any(|mark| text.contains(mark))
        || text.contains(MARKS[2]) && DIALECT.has_sentence(text)
        || DIALECT.has_alarm(text)
}

/// Takes the ID nearest to the message, because half a line of another node may stand before it.
fn author(s: &mut Sentence<'_>) -> Option<Id> {
    let rest = MARKS
        .iter()
        .filter_map(|mark| Some(s.before.rsplit_once(mark)?.1))
        .min_by_key(|rest| rest.len())?;
    s.numbered(rest.trim_start_matches("nodeId=").trim_start_matches("id="), "")
}

/// Takes only lines of `RaftManager`. Clients write some of the same sentences about brokers.
fn signed(s: &mut Sentence<'_>, kind: Kind) -> Option<Observation> {
    (s.before.contains(MARKS[0]) && !s.is_glued()).then(|| kind.seen())
}

fn lost_peer(s: &mut Sentence<'_>) -> Option<Observation> {
    Some(signed(s, Kind::LosesPeer)?.about(s.numbered(s.after, "")?))
}

fn controller(s: &mut Sentence<'_>, kind: Kind) -> Option<Observation> {
    let epoch = Sentence::number(s.after, "").filter(|_| !s.may_be_torn())?;
    Some(kind.seen().by(Some(author(s)?)).in_term(epoch))
}

fn new_epoch(s: &mut Sentence<'_>) -> Option<Observation> {
    let rest = Sentence::rest(s.after, "the leader is ")?;
    match s.numbered(rest, "") {
        Some(leader) => Some(controller(s, Kind::Follows)?.about(leader)),
        None => controller(s, Kind::LosesLeader).filter(|_| rest.starts_with("(none)")),
    }
}

/// Reads a state such as `FollowerState(epoch=3, leaderId=1, …)`.
fn state(s: &mut Sentence<'_>, text: &str) -> Option<Observation> {
    let (name, fields) = text.split_once('(')?;
    let epoch = Sentence::number(fields, "epoch=")?;
    let seen = match name.trim_end_matches("State") {
        "Leader" => Kind::Leader { supporters: None }.seen(),
        "Candidate" => Kind::Candidate.seen(),
        "Prospective" => Kind::PreCandidate.seen(),
        "Follower" => {
            let leader = [" leaderId=", " leader="].iter().find_map(|key| s.numbered(fields, key));
            Kind::Follows.seen().about(leader?)
        }
        "Unattached" | "Voted" | "Resigned" => Kind::Follower.seen(),
        _ => return None,
    };
    Some(seen.in_term(epoch))
}

/// Newer versions also write the state before, which is `null` at a start.
fn transition(s: &mut Sentence<'_>) -> Option<Observation> {
    // These lines are long, and often cut. The last number may then lack digits.
    let text = s.after.trim_end_matches(|c: char| c.is_ascii_digit());
    let (new, old) = text.split_once(") from ").unwrap_or((text, ""));
    let seen = state(s, new).filter(|_| !s.is_glued())?;
    if let Some((voters, _)) =
        Sentence::rest(new, " voters=[").and_then(|rest| rest.split_once(']'))
    {
        let voters = s.all_numbered(voters);
        s.implied.extend(s.glossary.set(voters).map(|voters| Kind::Voters(voters).seen()));
    }
    if old.starts_with("null") {
        // The leader on its disk may be long gone.
        s.implied.push(Kind::START.seen().in_term(seen.term));
        return if seen.is_candidacy() { Some(seen) } else { s.implied.pop() };
    }
    let before = state(s, old);
    // Its epoch reveals a missing line.
    s.implied.extend(before.map(|before| Kind::Runs.seen().in_term(before.term)));
    match before {
        Some(before) if before.is_candidacy() => add_responses(s, old, before),
        Some(before) if before.leader().is_some() => {
            s.implied.push(Observation { kind: Kind::Led, ..before });
            if before.is_claim() && seen.term > before.term {
                s.implied.push(
                    Kind::Outdated { by_leader: seen.peer.is_some() }.seen().about(seen.peer),
                );
            }
        }
        _ => {}
    }
    if seen.kind == Kind::Follows {
        s.implied.push(Kind::Follower.seen().in_term(seen.term));
    }
    let votes = ["votedId=", "votedKey=ReplicaKey(id=", "votedKey=Optional[ReplicaKey(id="];
    match votes.iter().find_map(|key| s.numbered(new, key)) {
        Some(candidate) if seen.kind == Kind::Follower && Some(candidate) != author(s) => {
            s.implied.push(seen);
            Some(answers(Answer::Granted, false).seen().about(candidate).in_term(seen.term))
        }
        _ => Some(seen),
    }
}

fn answers(answer: Answer, is_pre: bool) -> Kind {
    Kind::Answers { is_pre, answer, logs: None, vote: None }
}

/// Reads the last state of a candidate, which has `{1=GRANTED, 2=UNRECORDED}` or a longer form of that.
fn add_responses(s: &mut Sentence<'_>, state: &str, candidacy: Observation) {
    let is_pre = candidacy.kind == Kind::PreCandidate;
    let states = Sentence::rest(state, "States={").and_then(|rest| rest.split_once('}'));
    let mut voter = None;
    for (key, value) in
        states.iter().flat_map(|(all, _)| all.split(", ")).filter_map(|part| part.split_once('='))
    {
        voter = s.numbered(key, "").or(voter);
        let kind = match Sentence::word(value, "") {
            Some("GRANTED") => Kind::Hears { is_pre, is_granted: true },
            Some("REJECTED") => Kind::Hears { is_pre, is_granted: false },
            Some("UNRECORDED") => Kind::Misses,
            _ => continue,
        };
        s.implied.push(Observation { kind, peer: voter, ..candidacy });
    }
}

fn answer(s: &mut Sentence<'_>) -> Option<Observation> {
    let (request, result) = s.after.rsplit_once(" with epoch ")?;
    let candidate =
        ["candidateId=", "replicaId="].iter().find_map(|key| s.numbered(request, key))?;
    let answer = match Sentence::word(result, " is ")? {
        "granted" => Answer::Granted,
        "rejected" => Answer::Refused,
        _ => return None,
    };
    let kind = answers(answer, request.contains("preVote=true"));
    Some(signed(s, kind)?.about(candidate).in_term(Sentence::number(result, "")?))
}

/// Removes what the controller only repeats, which it may do several epochs late. A vote, or a leader that the node
/// has not named before, stays however old its epoch is, because it may contradict another line.
fn complete(lines: &mut Vec<Observation>, _: &Pace<'_>) {
    let mut latest = None;
    let mut since = 0;
    let mut leaders = FxHashSet::default();
    lines.retain(|line| {
        if line.is_start()
            || line.kind == Kind::Follower
                && line.term < latest
                && line.term.is_some()
                && line.time - since > LONGEST_LAG
        {
            latest = line.term;
            leaders.clear();
        }
        let is_repeat = match line.kind {
            _ if line.term.is_none() => return true,
            Kind::LosesLeader => line.term <= latest,
            Kind::Leader { .. } | Kind::Follows => !leaders.insert((line.term, line.leader())),
            Kind::Answers { is_pre: false, answer: Answer::Granted, .. } => false,
            _ => line.term < latest,
        };
        if line.term > latest {
            (latest, since) = (line.term, line.time);
        }
        !is_repeat
    });
}
