//! The sentences in the log of a ZooKeeper server. At the level INFO, they show the history at each election, and the
//! epochs that the server has led. At the level DEBUG, they also show the currentEpoch, and each proposal and commit.

use base::pace::Pace;

use super::super::line::Zxid;
use crate::lines::glossary::Id;
use crate::lines::observation::{End, Kind, Observation};
use crate::lines::trouble::Problem;
use crate::text_logs::{Complaint, Dialect, Rule, Sentence};

pub(super) static DIALECT: Dialect = Dialect {
    rules: RULES,
    complaints: COMPLAINTS,
    error_marks: &["Exception", "Error"],
    searcher: std::sync::OnceLock::new(),
    author,
    complete,
    names_peers: false,
    unit: "epoch",
    one_leader: "one leader per epoch",
};

const RULES: &[Rule] = &[
    ("New election. My id =", |s| {
        let last = zxid(Sentence::word(s.after, "proposed zxid=")?);
        let line = Kind::Looking(last).seen().in_term(last.map(|(epoch, _)| epoch));
        Some(line.by(server(s, Sentence::word(s.after, ""))))
    }),
    ("Have quorum of supporters", |s| {
        let (ids, rest) = s.after.split_once(';')?;
        let ids = s.all_numbered(ids);
        let (epoch, _) =
            zxid(Sentence::word(rest, "processed zxid:")?).filter(|(epoch, _)| *epoch > 0)?;
        Some(Kind::Leader { supporters: s.glossary.set(ids) }.seen().in_term(epoch))
    }),
    ("Notification: ", notification),
    ("Notification time out", |_| Some(Kind::TimesOut.seen())),
    ("FOLLOWING - LEADER ELECTION TOOK", |_| Some(Kind::Follower.seen())),
    ("FOLLOWING", |s| is_whole(s).then(|| Kind::Follower.seen())),
    ("LEADING - LEADER ELECTION TOOK", |_| Some(Kind::Elected.seen())),
    ("LEADING", |s| is_whole(s).then(|| Kind::Elected.seen())),
    ("Getting a diff from the leader", |_| Some(Kind::Synchronises.seen())),
    ("Getting a snapshot from leader", |_| Some(Kind::Synchronises.seen())),
    ("Truncating log to get in sync", |_| Some(Kind::Synchronises.seen())),
    ("following - broadcast", |_| Some(Kind::Synchronises.seen())),
    ("OBSERVING", |s| is_whole(s).then(|| Kind::Observer.seen())),
    ("Committing request:: ", |s| {
        Some(Kind::Commits(zxid(Sentence::word(s.after, " zxid:")?)?).seen())
    }),
    ("Proposing:: ", |s| Some(Kind::Proposes(zxid(Sentence::word(s.after, " zxid:")?)?).seen())),
    ("Starting quorum peer", |_| Some(Kind::START.seen())),
    ("standalone mode", |s| s.before.contains("no quorum").then(|| Kind::Standalone.seen())),
    ("Restarting Leader Election", |_| Some(Kind::Reconfigures.seen())),
    ("Suggested leader: ", |s| {
        Some(Kind::HandsOver.seen().about(server(s, Sentence::word(s.after, ""))?))
    }),
    ("Not sufficient followers synced", |_| Some(Kind::LosesQuorum.seen())),
    ("Leader! reason: Only ", |_| Some(Kind::LosesQuorum.seen())),
    ("when following the leader", |_| Some(Kind::LosesLeader.seen())),
    ("Cannot open channel to ", |s| {
        Some(Kind::CannotAsk.seen().about(server(s, Sentence::word(s.after, ""))?))
    }),
    ("broken for id ", |s| {
        // A health check that connects to the port for elections looks like a server with a huge ID.
        let peer = server(s, Sentence::word(s.after, "").filter(|id| id.len() < 10))?;
        Some(Kind::LosesPeer.seen().about(peer).by(server(s, Sentence::word(s.after, "my id ="))))
    }),
];

const DIGEST: &Problem = &Problem::alarm(
    "diverged",
    "that its data do not match the leader's digest",
    "Validate the transaction logs (version-2) of all servers. They show whether transactions were lost, or only \
     logged twice, which causes the same line.",
);

const DEAD_WRITER: &Problem = &Problem::alarm(
    "dead-log-writer",
    "that the thread which writes its log has died",
    "Transactions that were only in memory may be lost at the next restart, as in ZOOKEEPER-4409. Validate the \
     transaction logs (version-2) of all servers.",
);

/// The alarms are those of `DataTree`, `FollowerZooKeeperServer`, `FileTxnSnapLog`, `ZooKeeperCriticalThread` and
/// `ZooKeeperServerListenerImpl`.
const COMPLAINTS: &[Complaint] = &[
    (&["Digests are not matching"], DIGEST),
    (&["First digest mismatch on txn"], DIGEST),
    (&["Committing zxid ", " but next pending txn "], Problem::LOST_ENTRIES),
    (&["No snapshot found, but there are log entries. Something is broken"], Problem::LOST_ENTRIES),
    (&["Severe unrecoverable error", "from thread : SyncThread"], DEAD_WRITER),
    (&["Thread SyncThread", " exits, error code"], DEAD_WRITER),
    (&["Severe unrecoverable error", ", exiting"], Problem::EXIT),
    (&[", exiting abnormally"], Problem::EXIT),
    (&["Couldn't bind to "], Problem::BIND),
    (&["fsync-ing the write ahead log"], Problem::SLOW_DISK),
    (&["Detected pause in JVM"], Problem::PAUSE),
];

pub(super) fn recognises(_: &[u8], text: &str) -> bool {
    ["QuorumPeerConfig", "[myid:", "zookeeper.server.quorum."]
        .iter()
        .any(|mark| text.contains(mark))
        || DIALECT.has_sentence(text)
}

/// Takes the ID nearest to the message, because half a line of another server may stand before it.
fn author(s: &mut Sentence<'_>) -> Option<Id> {
    let ids = s
        .before
        .rmatch_indices("myid")
        .map(|(at, _)| &s.line[at + 4..])
        .chain(s.after.match_indices("myid").map(|(at, _)| &s.after[at + 4..]));
    ids.filter_map(|rest| rest.strip_prefix(['=', ':']))
        .find_map(|rest| server(s, Sentence::word(rest, "")))
}

/// Returns whether the mark is the whole message.
fn is_whole(s: &Sentence<'_>) -> bool {
    s.line.contains("QuorumPeer")
        && s.before.ends_with([' ', '"'])
        && !s.before.ends_with("to ")
        && (s.after.is_empty() || s.after.starts_with(['"', '\\']) || s.after.starts_with(" (org."))
}

fn server(s: &mut Sentence<'_>, id: Option<&str>) -> Option<Id> {
    id.filter(|id| id.parse::<u64>().is_ok()).map(|id| s.glossary.id(id))
}

fn hexadecimal(word: &str) -> Option<u64> {
    u64::from_str_radix(word.strip_prefix("0x")?, 16).ok()
}

/// Negative numbers stand for requests without a zxid, and for observers.
fn zxid(word: &str) -> Option<End> {
    let Zxid { epoch, counter } = Zxid::of(hexadecimal(word).filter(|number| *number >> 63 == 0)?);
    Some((epoch, counter))
}

/// Reads a vote, whose fields are `name:value` or `value (name)`.
fn notification(s: &mut Sentence<'_>) -> Option<Observation> {
    let text = s.after;
    let field = |name: &str| {
        let rest = Sentence::rest(text, name)?;
        match rest.strip_prefix(':') {
            Some(value) => Sentence::word(value, ""),
            None => text[..text.len() - rest.len()].rsplit(' ').nth(1),
        }
    };
    if s.before.ends_with("Sending ") {
        let is_own = field("n.leader") == field("myid");
        let epoch =
            field("n.peerEpoch").and_then(hexadecimal).filter(|epoch| is_own && *epoch >> 32 == 0);
        return Some(Kind::Notifies(epoch).seen().about(server(s, field("recipient"))?));
    }
    let state = field("n.state").filter(|state| *state != "OBSERVING")?;
    let kind =
        Kind::Notified { choice: server(s, field("n.leader"))?, is_settled: state != "LOOKING" };
    Some(kind.seen().about(server(s, field("n.sid"))?))
}

/// Adds whom a server follows, which is its last choice in the election.
fn complete(lines: &mut Vec<Observation>, pace: &Pace<'_>) {
    let all = std::mem::take(lines);
    let mut choice = None;
    let mut role = None;
    for (index, mut line) in pace.over(&all).copied().enumerate() {
        match line.kind {
            Kind::Looking(_) => choice = None,
            Kind::Notified { choice: leader, is_settled }
                if (is_settled || line.peer == Some(line.author)) && leader != line.author =>
            {
                choice = Some((leader, is_settled));
            }
            Kind::Follower if role == Some(Kind::Follower) => continue,
            Kind::Follower => line.peer = choice.map(|(leader, _)| leader),
            _ => {}
        }
        lines.push(line);
        role = line.kind.role().map_or(role, |_| Some(line.kind));
        if line.kind == Kind::Follower
            && let Some((_, is_settled)) = choice.take()
            && reaches_leader(&all[index + 1..]).unwrap_or(is_settled)
        {
            lines.push(Observation { kind: Kind::Follows, ..line });
        }
    }
}

/// Returns whether the lines after a choice show a working leader. The winner of an election may never take office.
fn reaches_leader(later: &[Observation]) -> Option<bool> {
    later.iter().find_map(|line| match line.kind {
        Kind::Synchronises | Kind::Commits(_) => Some(true),
        Kind::LosesLeader | Kind::Looking(_) => Some(false),
        _ => None,
    })
}
