//! Finds lines that break an invariant, whatever lines are missing around them.
//!
//! A server logs a term or a vote before its disk has it, so a crash may undo the line. A vote counts only when its
//! candidate has received it.

use std::collections::{BTreeMap, BTreeSet};

use base::pace::Pace;
use base::sort::SharedSort;
use rustc_hash::{FxHashMap, FxHashSet};

use super::eras::{self, Fall};
use crate::cluster::log_tree::Term;
use crate::error::Error;
use crate::input::timestamps::{SECOND, Time};
use crate::lines::evidence::{
    Contradiction, ENTRIES_ARE_KEPT, ONE_VOTE, Suspicion, TERM_NEVER_DECREASES,
};
use crate::lines::glossary::Id;
use crate::lines::observation::{Answer, Kind, Observation};
use crate::lines::observed_cluster::Cluster;

/// No cluster is set up anew, and reaches the same term again, within this time.
const MOMENT: Time = 10 * SECOND;
/// Lines within this time are taken for one incident, such as a crash with its restart.
const MINUTE: Time = 60 * SECOND;

/// Every short run has these terms, so lines about them need more to show that they are of one run.
const FIRST_TERMS: Term = 5;

/// The search for a contradiction in one cluster, with the tables that all its rules use.
struct Search<'a> {
    cluster: &'a Cluster,
    pace: &'a Pace<'a>,
    falls: Vec<Fall>,
    /// The votes that have arrived, as voter, term and candidate.
    received: FxHashSet<(Id, Term, Id)>,
    /// For each term, the first time at which a line has it.
    reached: BTreeMap<Term, Time>,
    /// Lines after which terms may be used again.
    resets: Vec<&'a Observation>,
}

/// A contradiction with its time, by which the first one is chosen.
type Found = Option<(Time, Contradiction)>;

/// Returns the earliest contradiction and suspicion. Fails if the lines are evidently of several clusters. After a
/// stop, returns what it has found until then.
pub(super) fn first(
    cluster: &Cluster,
    words: (&str, &'static str),
    files: &[String],
    pace: &Pace<'_>,
) -> Result<(Option<Contradiction>, Option<Suspicion>), Error> {
    let mut reached = BTreeMap::<_, Time>::new();
    for (term, time) in pace.over(cluster.lines()).filter_map(|line| Some((line.term?, line.time)))
    {
        reached.entry(term).and_modify(|first| *first = time.min(*first)).or_insert(time);
    }
    let search = Search {
        cluster,
        pace,
        falls: cluster.logs.values().flat_map(|lines| eras::falls(lines)).collect(),
        received: pace.over(cluster.lines()).filter_map(received_vote).collect(),
        reached,
        resets: cluster.merged(pace, &|line| {
            line.kind == Kind::Forced || line.is_fresh() || line.is_start() && line.term.is_none()
        })?,
    };
    if let Some(lines) = search.mixed() {
        return Err(mixture(lines, files));
    }
    pace.check()?;
    let mut named = FxHashMap::default();
    let mut claims = pace.over(cluster.lines()).filter_map(|line| line.term.zip(line.leader()));
    let is_disputed = claims.any(|(term, leader)| *named.entry(term).or_insert(leader) != leader);
    let doubtful = is_disputed.then(|| search.two_leaders(words, &|_, _| true)).flatten();
    let is_plain = |one: &Observation, later: &Observation| !one.is_guessed && !later.is_guessed;
    let plain = doubtful.as_ref().and_then(|_| search.two_leaders(words, &is_plain));
    let leaders = plain
        .as_ref()
        .and_then(|_| search.two_leaders(words, &|one, later| search.are_of_one_era(one, later)));
    let needs_gap = plain.is_some() && search.falls.is_empty();
    let suspicion = plain.or(doubtful).map(|(_, found)| Suspicion { found, needs_gap });
    let in_one_line = cluster
        .logs
        .values()
        .map(|lines| pace.over(lines).find_map(|line| search.in_one_line(line)));
    let lost = search
        .falls
        .iter()
        .take(1000)
        .take_while(|_| pace.check().is_ok())
        .map(|fall| search.lost_term(fall));
    let all = [leaders, search.two_votes()].into_iter().chain(in_one_line).chain(lost);
    Ok((all.flatten().min_by_key(|(time, _)| *time).map(|(_, found)| found), suspicion))
}

pub(super) fn mixture(lines: [&Observation; 2], files: &[String]) -> Error {
    let [one, other] =
        lines.map(|line| format!("{}:{}", files[line.place.file as usize], line.place.line));
    Error::Logs(format!(
        "{one} and {other} seem to be of different clusters, groups or runs whose servers have the same \
         names; give the lines of each separately"
    ))
}

/// Returns whether the server that lacks entries in this line has only just been added, and so has lost nothing.
pub(super) fn is_newcomer(cluster: &Cluster, panic: &Observation) -> bool {
    let Kind::LacksEntries { last: 0, .. } = panic.kind else { return false };
    let names_it =
        |line: &&Observation| cluster.glossary.members(line.voters()).contains(&panic.author);
    let Some(added) = cluster.lines().filter(names_it).min_by_key(|line| line.time) else {
        return false;
    };
    let until = |end: &Observation| {
        let place = end.place;
        cluster.logs[&end.author].iter().take_while(move |line| line.place != place)
    };
    // A server that starts repeats old changes before it knows a leader.
    let latest = until(added).filter(|line| line.is_start() || line.leader().is_some()).last();
    let has_lived = until(panic).skip_while(|line| line.term <= Some(1)).any(Observation::is_start);
    let is_starting = cluster.logs[&added.author]
        .get(until(added).count() + 1)
        .is_some_and(Observation::is_start);
    !is_starting
        && latest.is_none_or(|line| !line.is_start())
        && !has_lived
        && (panic.time - added.time).abs() <= MINUTE
}

fn received_vote(line: &Observation) -> Option<(Id, Term, Id)> {
    let is_vote = line.kind == Kind::Hears { is_pre: false, is_granted: true };
    Some((line.peer.filter(|peer| is_vote && *peer != line.author)?, line.term?, line.author))
}

impl Search<'_> {
    fn found(
        &self,
        (earlier, line): (Option<&Observation>, &Observation),
        invariant: &'static str,
        label: String,
        reason: String,
    ) -> Found {
        let (server, earlier) =
            (self.cluster.glossary.name(line.author).to_owned(), earlier.map(|line| line.place));
        Some((
            line.time,
            Contradiction { place: line.place, earlier, server, invariant, label, reason },
        ))
    }

    /// Returns whether two names are of different servers. A file that is cut within a line leaves part of a long ID.
    fn differ(&self, one: Id, other: Id) -> bool {
        let mut names = [one, other].map(|id| self.cluster.glossary.name(id));
        names.sort_cold_by_key(|name| name.len());
        let [short, long] = names;
        let is_id = long.len() >= 14 && long.bytes().all(|byte| byte.is_ascii_hexdigit());
        one != other
            && !(is_id && (long.starts_with(short) || long.ends_with(short) || short.len() < 10))
    }

    /// Returns whether two lines mean the same term by its number: no restore can lie between them.
    fn are_of_one_era(&self, one: &Observation, later: &Observation) -> bool {
        let is_soon = later.time - one.time <= MOMENT;
        let has_reset =
            self.resets.iter().take_while(|reset| reset.time <= later.time).any(|reset| {
                reset.kind == Kind::Forced
                    || reset.time > one.time && (reset.is_fresh() || reset.author == one.author)
            });
        let is_restore =
            |line: &&Observation| matches!(line.kind, Kind::Starts { is_restored: true, .. });
        let is_unordered = one.time == 0 && (later.time != 0 || self.resets.iter().any(is_restore));
        let has_fall =
            self.falls.iter().any(|fall| fall.since <= later.time && fall.line.time >= one.time);
        if one.is_guessed
            || later.is_guessed
            || has_reset
            || is_unordered
            || self.cluster.is_doubtful
        {
            return false;
        }
        if has_fall {
            return self.is_relapse(one, later);
        }
        let term = one.term.unwrap_or(0);
        let is_over =
            self.reached.range(term + 1..).take(100).any(|(_, time)| *time < later.time - MOMENT);
        let [first, second] = [one, later].map(|line| &self.cluster.logs[&line.author]);
        let spans = [first[first.len() - 1].time >= later.time, second[0].time <= one.time];
        let resumes = |line: &Observation| {
            line.is_start() && line.term == one.term && (one.time..=later.time).contains(&line.time)
        };
        let is_linked = || later.time - one.time <= MINUTE || second.iter().any(resumes);
        is_soon
            || !is_over
                && if term > FIRST_TERMS {
                    spans != [false; 2]
                } else {
                    spans == [true; 2] && is_linked()
                }
    }

    /// Returns whether a running server has gone back to the term of `one`, too soon for a new run to have got there
    /// without a trace in any log.
    fn is_relapse(&self, one: &Observation, later: &Observation) -> bool {
        let [fall] = &self.falls[..] else { return false };
        let lines = &self.cluster.logs[&fall.line.author];
        let restarts =
            |line: &Observation| line.is_start() && (fall.since..=later.time).contains(&line.time);
        fall.line.author == later.author
            && fall.line.term > Some(FIRST_TERMS)
            && lines[fall.index - 1].place.file == later.place.file
            && (lines[0].time..fall.since).contains(&one.time)
            && later.time - fall.since <= MINUTE
            && !lines.iter().any(restarts)
    }

    /// Returns two lines in which a server names different leaders of a term, if its peers do so, too.
    fn mixed(&self) -> Option<[&Observation; 2]> {
        let torn = self.cluster.logs.values().filter_map(|lines| {
            let mut claims = FxHashMap::default();
            self.pace
                .over(lines)
                .filter(|line| line.leader().is_some() && !line.is_guessed)
                .find_map(|line| {
                    let first: &Observation = claims.entry(line.term?).or_insert(line);
                    (first.leader() != line.leader() && self.are_of_one_era(first, line))
                        .then_some([first, line])
                })
        });
        torn.into_iter().nth(usize::from(self.cluster.logs.len() > 1))
    }

    fn two_leaders(
        &self,
        (unit, invariant): (&str, &'static str),
        counts: &dyn Fn(&Observation, &Observation) -> bool,
    ) -> Found {
        let (mut claims, mut known) =
            (FxHashMap::<_, Vec<&Observation>>::default(), BTreeSet::new());
        let lines = self
            .cluster
            .merged(self.pace, &|line| line.leader().is_some() && line.term.is_some())
            .ok()?;
        for line in self.pace.over(lines) {
            let (term, leader) = (line.term?, line.leader()?);
            let claims = claims.entry(term).or_default();
            // Two copies of a line that names no author may be ascribed to different servers.
            let is_copy = |one: &Observation| {
                (one.kind, one.peer) == (line.kind, line.peer)
                    && line.time - one.time < SECOND / 100
                    && !(one.is_signed && line.is_signed)
            };
            let is_rival = |one: &&&Observation| {
                one.leader().is_some_and(|rival| self.differ(rival, leader))
                    && !is_copy(one)
                    && counts(one, line)
            };
            if let Some(rival) = claims.iter().find(is_rival) {
                let [first, second] =
                    [rival.leader()?, leader].map(|leader| self.cluster.subject(leader));
                let label = match leader == line.author {
                    true => format!("leads {unit} {term}"),
                    false => format!("follows {second} in {unit} {term}"),
                };
                let reason = format!("{unit} {term} has two leaders, {first} and {second}");
                return self.found((Some(rival), line), invariant, label, reason);
            }
            claims.extend(known.insert((term, line.author, leader)).then_some(line));
        }
        None
    }

    fn two_votes(&self) -> Found {
        let given = |line: &Observation| match line.kind {
            Kind::Answers { is_pre: false, answer: Answer::Granted, .. } => {
                Some((line.author, line.term?, line.peer?))
            }
            _ => None,
        };
        let vote = |line: &Observation| given(line).or_else(|| received_vote(line));
        let mut kept = FxHashMap::<_, (Id, &Observation)>::default();
        let lines =
            self.cluster.merged(self.pace, &|line| line.is_signed && vote(line).is_some()).ok()?;
        for line in self.pace.over(lines) {
            let (voter, term, candidate) = vote(line)?;
            let has_arrived = self.received.contains(&(voter, term, candidate));
            let Some(&(first, earlier)) = kept.get(&(voter, term)) else {
                kept.extend(has_arrived.then_some(((voter, term), (candidate, line))));
                continue;
            };
            let is_certain = has_arrived || earlier.author == line.author;
            if self.differ(first, candidate) && is_certain && self.are_of_one_era(earlier, line) {
                let [name, first, second] =
                    [voter, first, candidate].map(|server| self.cluster.subject(server));
                let label = match line.author == voter {
                    true => format!("votes for {second} in term {term}"),
                    false => format!("receives the vote of {name} in term {term}"),
                };
                let reason = format!("{name} has already voted for {first} in term {term}");
                return self.found((Some(earlier), line), ONE_VOTE, label, reason);
            }
        }
        None
    }

    fn in_one_line(&self, line: &Observation) -> Found {
        let name = |server| self.cluster.subject(server);
        let (invariant, reason) = match line.kind {
            Kind::Conflicts(index) => {
                let reason =
                    format!("the leader lacks an entry that {} has committed", name(line.author));
                return self.found(
                    (None, line),
                    "leader completeness",
                    format!("is told to replace entry {index}"),
                    reason,
                );
            }
            _ if is_newcomer(self.cluster, line) => return None,
            Kind::LacksEntries { wanted, last } => {
                let or = if last == 0 {
                    ", or answers at the address of a member that had them"
                } else {
                    ""
                };
                let label =
                    format!("has to commit entry {wanted}, but its log ends at entry {last}");
                let reason =
                    format!("{} has lost entries that it had stored{or}", name(line.author));
                return self.found((None, line), ENTRIES_ARE_KEPT, label, reason);
            }
            Kind::Answers {
                is_pre: false,
                answer: Answer::Granted,
                logs: Some((own, theirs)),
                vote,
            } => match vote {
                Some(first) if vote != line.peer => (
                    ONE_VOTE,
                    format!(
                        "{} has already voted for {} in this term",
                        name(line.author),
                        name(first)
                    ),
                ),
                _ if own > theirs => (
                    "votes go to up-to-date logs",
                    format!(
                        "the candidate's log ends at {}@{}, and the voter's at {}@{}",
                        theirs.1, theirs.0, own.1, own.0
                    ),
                ),
                _ => return None,
            },
            _ => return None,
        };
        self.found(
            (None, line),
            invariant,
            format!("votes for {} in term {}", name(line.peer?), line.term?),
            reason,
        )
    }

    /// Finds a server that starts without a term that was on its disk, while its cluster goes on.
    fn lost_term(&self, fall: &Fall) -> Found {
        let Kind::Starts { log: Some(_), is_restored: false, .. } = fall.line.kind else {
            return None;
        };
        let (me, found) = (fall.line.author, fall.line.term?);
        let (before, after) = self.cluster.logs[&me].split_at(fall.index);
        let is_written = |line: &&Observation| match line.kind {
            Kind::Starts { .. } | Kind::Leader { .. } => true,
            Kind::Follows => found == 0 && fall.line.time - line.time > SECOND,
            Kind::Answers { .. } => line
                .term
                .zip(line.peer)
                .is_some_and(|(term, to)| self.received.contains(&(me, term, to))),
            _ => false,
        };
        let higher = before.iter().rev().filter(|line| line.term.is_some());
        let promise = higher.take_while(|line| line.term > Some(found.max(1))).find(is_written)?;
        let term = promise.term?;
        let rejoins =
            after.iter().find(|line| line.term > Some(found.max(1))).is_some_and(|next| {
                next.term >= Some(term.max(found + 2).max(3))
                    && next.time - fall.line.time <= MOMENT
            });
        let may_be_new_run =
            found == 0 && term <= FIRST_TERMS && fall.line.time - fall.since > MINUTE;
        let is_only = self.falls.iter().all(|other| other.line.author == me)
            && !self
                .resets
                .iter()
                .any(|line| line.is_fresh() && line.author != me && line.time > promise.time);
        if fall.line.time == 0
            || fall.line.is_guessed
            || promise.is_guessed
            || promise.time == 0
            || promise.time / SECOND == fall.line.time / SECOND
            || self.cluster.is_doubtful && self.cluster.logs.len() > 1
            || !(is_only
                && (rejoins || !may_be_new_run && eras::is_alone(self.cluster, fall, fall.from)))
        {
            return None;
        }
        let reason = format!(
            "{} has lost its term: its disk must have term {term} or a later one",
            self.cluster.subject(me)
        );
        self.found(
            (Some(promise), &fall.line),
            TERM_NEVER_DECREASES,
            format!("starts in term {found}"),
            reason,
        )
    }
}
