//! Finds each attempt of a server to be elected, with the answers that it got.

use std::collections::BTreeMap;

use base::pace::Pace;
use base::sort::SharedSort;
use rustc_hash::{FxHashMap, FxHashSet};
use smallvec::SmallVec;

use super::Outcome;
use crate::cluster::log_tree::Term;
use crate::input::timestamps::{SECOND, latest};
use crate::lines::observation::{Answer, Cluster, Id, Kind, Observation};

/// A few servers, each once.
#[derive(Clone, Default, PartialEq)]
pub(super) struct Peers(pub SmallVec<[Id; 4]>);

impl Peers {
    pub(super) fn add(&mut self, peers: impl IntoIterator<Item = Id>) {
        for peer in peers {
            self.0.binary_search(&peer).err().inspect(|at| self.0.insert(*at, peer));
        }
    }

    pub(super) fn except(&self, others: &Peers) -> Peers {
        Peers(self.0.iter().copied().filter(|peer| !others.0.contains(peer)).collect())
    }
}

#[derive(Clone)]
pub(super) struct Campaign<'a> {
    pub candidate: Id,
    pub term: Option<Term>,
    /// The first line, which is that of a voter if the candidate's log is missing.
    pub begin: &'a Observation,
    pub end: &'a Observation,
    /// The candidate's line that has led to it: a start, an order to take over, a lost quorum, or its last campaign.
    pub prelude: Option<&'a Observation>,
    pub is_pre: bool,
    /// Number of other voters, if the log names them and not each request.
    pub others: usize,
    pub asked: Peers,
    pub granted: Peers,
    /// The servers whose answer has arrived.
    pub heard: Peers,
    pub refusals: Vec<&'a Observation>,
    pub winner: Option<Id>,
    pub outcome: Outcome,
}

impl<'a> Campaign<'a> {
    fn new(candidate: Id, line: &'a Observation, prelude: Option<&'a Observation>) -> Self {
        let is_pre = matches!(line.kind, Kind::PreCandidate | Kind::Answers { is_pre: true, .. });
        let has_term = match line.kind {
            Kind::Answers { answer, .. } => !is_pre && answer != Answer::HasLeader,
            kind => matches!(kind, Kind::Candidate | Kind::Leader { .. }),
        };
        let (asked, granted, heard) = Default::default();
        Campaign {
            candidate,
            term: line.term.filter(|_| has_term),
            begin: line,
            end: line,
            prelude,
            is_pre,
            others: 0,
            asked,
            granted,
            heard,
            refusals: Vec::new(),
            winner: None,
            outcome: Outcome::Unknown,
        }
    }

    pub(super) fn is_own(&self) -> bool {
        self.begin.author == self.candidate && self.begin.leader().is_none()
    }

    /// Returns whether all servers take part as candidates, and agree on one of them.
    pub(super) fn is_joint(&self) -> bool {
        matches!(self.begin.kind, Kind::Looking(_) | Kind::Notified { .. })
    }

    pub(super) fn is_retry(&self) -> bool {
        self.prelude.is_some_and(|line| {
            !line.is_start() && !matches!(line.kind, Kind::TakesOver | Kind::LosesQuorum)
        })
    }

    /// Returns the servers that have answered, or have logged why they refuse.
    pub(super) fn reached(&self) -> Peers {
        let mut reached = self.heard.clone();
        reached.add(self.refusals.iter().map(|line| line.author));
        reached
    }

    pub(super) fn silent(&self) -> Peers {
        if matches!(self.outcome, Outcome::Won | Outcome::Outdated) {
            Peers::default()
        } else {
            self.asked.except(&self.reached())
        }
    }

    /// Takes a line of the candidate. Returns whether the campaign goes on.
    fn take(&mut self, line: &'a Observation, cluster: &Cluster) -> bool {
        let peer = line.peer.filter(|peer| *peer != self.candidate);
        match line.kind {
            Kind::Candidate if self.is_pre => {
                (self.is_pre, self.term, self.granted, self.heard) =
                    (false, line.term, Peers::default(), Peers::default());
            }
            Kind::Asks { .. } => {
                self.asked.add(peer);
                self.others = 0;
            }
            Kind::CannotAsk => self.asked.add(peer),
            Kind::Hears { is_granted, .. }
                if self.term.is_none() || line.term.is_none() || line.term == self.term =>
            {
                self.heard.add(peer);
                self.granted.add(peer.filter(|_| is_granted));
            }
            Kind::Notified { .. } => self.heard.add(peer),
            Kind::Leader { supporters } => {
                self.granted.add(
                    cluster
                        .glossary
                        .members(supporters)
                        .iter()
                        .copied()
                        .filter(|id| *id != line.author),
                );
                (self.term, self.winner, self.outcome) =
                    (line.term.or(self.term), Some(line.author), Outcome::Won);
                self.end = line;
                return false;
            }
            Kind::Starts { .. } => return false,
            kind if kind.role().is_some() => {
                self.end = line;
                return false;
            }
            Kind::TimesOut => {}
            _ => return true,
        }
        self.end = line;
        true
    }
}

/// Returns all campaigns, by their beginning; `None` after a stop.
pub(super) fn find<'a>(cluster: &'a Cluster, pace: &Pace<'_>) -> Option<Vec<Campaign<'a>>> {
    let mut by_candidate: BTreeMap<_, _> =
        cluster.logs.iter().map(|(id, lines)| (*id, own(lines, cluster, pace))).collect();
    let mut contested = FxHashSet::default();
    let answers = cluster.merged(pace, |line| matches!(line.kind, Kind::Answers { .. })).ok()?;
    for line in pace.over(answers) {
        match line.peer {
            Some(candidate) => {
                add_answer(by_candidate.entry(candidate).or_default(), candidate, line, cluster)
            }
            None => contested.extend(line.term),
        }
    }
    let mut all = pace.collect(by_candidate.into_values().flatten()).ok()?;
    all.sort_cold_by_key(|campaign| (campaign.begin.time, campaign.term));
    let winners: FxHashMap<_, _> =
        pace.over(cluster.lines()).filter_map(|line| line.term.zip(line.leader())).collect();
    for campaign in pace.over(&mut all).filter(|campaign| campaign.outcome != Outcome::Won) {
        let winner = campaign.term.and_then(|term| winners.get(&term)).copied();
        campaign.outcome =
            outcome(campaign, winner, campaign.term.is_some_and(|term| contested.contains(&term)));
        campaign.winner =
            winner.filter(|_| matches!(campaign.outcome, Outcome::Won | Outcome::Lost));
    }
    pace.check().ok()?;
    Some(join(all))
}

fn own<'a>(lines: &'a [Observation], cluster: &Cluster, pace: &Pace<'_>) -> Vec<Campaign<'a>> {
    let (mut all, mut open) = (Vec::new(), None::<Campaign<'_>>);
    let (mut prelude, mut voters, mut timeouts) = (None, None, 0);
    for line in pace.over(lines) {
        voters = line.voters().or(voters);
        if let Some(campaign) = &mut open {
            timeouts += u32::from(line.kind == Kind::TimesOut);
            // A joint election never fails, so a long wait for the first answer counts as one of its own.
            let is_answer =
                matches!(line.kind, Kind::Notified { .. }) && line.peer != Some(line.author);
            if is_answer && timeouts >= 2 && campaign.heard.0.is_empty() {
                let next = Campaign {
                    asked: campaign.asked.clone(),
                    ..Campaign::new(line.author, line, Some(campaign.begin))
                };
                all.push(Campaign { end: line, ..std::mem::replace(campaign, next) });
            }
            if campaign.take(line, cluster) {
                continue;
            }
            prelude = Some(campaign.begin).filter(|_| line.kind.role() == Some("candidate"));
            all.extend(open.take());
        } else if let Kind::Leader { .. } = line.kind {
            let mut campaign = Campaign::new(line.author, line, None);
            campaign.take(line, cluster);
            all.push(campaign);
        }
        match line.kind {
            kind if kind.role() == Some("candidate") => {
                (open, timeouts) = (
                    Some(Campaign {
                        others: cluster
                            .glossary
                            .members(voters)
                            .len()
                            .max(cluster.logs.len())
                            .saturating_sub(1),
                        ..Campaign::new(line.author, line, prelude.take())
                    }),
                    0,
                );
            }
            Kind::Starts { .. } | Kind::TakesOver | Kind::LosesQuorum => prelude = Some(line),
            Kind::Follows | Kind::TimesOut if line.peer.is_some() => prelude = None,
            Kind::Answers { answer: Answer::Granted, is_pre: false, .. } => prelude = None,
            _ => {}
        }
    }
    all.extend(open);
    all
}

/// Adds the line of a voter to the campaign that it answers, or begins one that no line of its candidate shows.
fn add_answer<'a>(
    campaigns: &mut Vec<Campaign<'a>>,
    candidate: Id,
    line: &'a Observation,
    cluster: &Cluster,
) {
    let new = Campaign::new(candidate, line, None);
    let next = campaigns.partition_point(|campaign| campaign.begin.time <= latest(line.time));
    let by_term = || {
        (next.saturating_sub(32)..campaigns.len().min(next + 32))
            .find(|at| campaigns[*at].term == new.term)
    };
    let by_time = next.checked_sub(1).filter(|at| {
        let last = &campaigns[*at];
        let has_answered =
            last.granted.0.contains(&line.author) || last.reached().0.contains(&line.author);
        let is_next = !last.is_own() && has_answered && (new.is_pre || !last.is_pre);
        line.time <= last.end.time + SECOND
            && !is_next
            && (new.term.is_none() || last.is_pre && !last.is_own())
    });
    let is_logged = cluster.logs.get(&candidate).is_some_and(|lines| {
        (lines[0].time..=lines[lines.len() - 1].time + 60 * SECOND).contains(&line.time)
    });
    let campaign = match new.term.and_then(|_| by_term()).or(by_time) {
        Some(at) => &mut campaigns[at],
        // A voter that was paused answers old requests.
        None if is_logged && new.term.is_none() => return,
        None => {
            campaigns.insert(next, new.clone());
            &mut campaigns[next]
        }
    };
    let is_granted = matches!(line.kind, Kind::Answers { answer: Answer::Granted, .. });
    if !campaign.is_own() && campaign.outcome != Outcome::Won {
        (campaign.term, campaign.is_pre, campaign.end) =
            (new.term.or(campaign.term), new.is_pre, line);
        campaign.granted.add(is_granted.then_some(line.author));
    }
    let is_in_time =
        line.time <= campaign.end.time + SECOND || campaign.heard.0.contains(&line.author);
    if !is_granted
        && is_in_time
        && campaign.refusals.iter().all(|known| known.author != line.author)
    {
        campaign.refusals.push(line);
    }
}

fn outcome(campaign: &Campaign<'_>, winner: Option<Id>, is_contested: bool) -> Outcome {
    let has = |wanted| {
        campaign
            .refusals
            .iter()
            .any(|line| matches!(line.kind, Kind::Answers { answer, .. } if answer == wanted))
    };
    let has_ended =
        campaign.end.kind.role().is_some() && campaign.end.place != campaign.begin.place;
    let has_waited = campaign.end.time - campaign.begin.time > SECOND / 2
        || campaign.is_retry()
        || campaign.end.kind == Kind::TimesOut
        || has_ended && campaign.end.kind.role() == Some("candidate");
    // Some libraries log only the requests that fail, and no votes.
    let shows_votes = campaign.is_joint() || campaign.asked.0.len() >= campaign.others.max(1);
    match winner {
        Some(winner) if winner == campaign.candidate && !(has_ended && campaign.is_own()) => {
            Outcome::Won
        }
        _ if campaign.is_joint() && campaign.end.kind == Kind::Follower => Outcome::HasLeader,
        _ if has(Answer::LogTooShort) => Outcome::LogTooShort,
        _ if has(Answer::HasLeader) => Outcome::HasLeader,
        _ if campaign.is_own() && has_waited && shows_votes && campaign.reached().0.is_empty() => {
            Outcome::NoAnswer
        }
        Some(winner) if winner != campaign.candidate => Outcome::Lost,
        _ if has(Answer::HasVoted) || is_contested => Outcome::SplitVote,
        _ if !has_waited
            && campaign.end.kind == Kind::Follower
            && campaign.end.term > campaign.begin.term =>
        {
            Outcome::Outdated
        }
        _ if campaign.is_own() && (has_ended || has_waited) => Outcome::NoMajority,
        _ => Outcome::Unknown,
    }
}

/// Makes one election of the joint campaigns that end with the same leader. The earliest of them has begun it.
fn join(mut all: Vec<Campaign<'_>>) -> Vec<Campaign<'_>> {
    let mut is_merged = vec![false; all.len()];
    for won in 0..all.len() {
        if all[won].outcome != Outcome::Won || !all[won].is_joint() {
            continue;
        }
        let (begin, end) = (all[won].begin.time, all[won].end.time);
        for other in won.saturating_sub(32)..all.len().min(won + 32) {
            let one = all[other].clone();
            let is_over = one.end.place != one.begin.place && one.outcome != Outcome::Unknown;
            let overlaps = one.begin.time <= end
                && (one.end.time >= begin || !is_over && one.begin.time >= begin - 10 * SECOND);
            let has_agreed = matches!(one.outcome, Outcome::HasLeader | Outcome::Unknown);
            if has_agreed
                && overlaps
                && !std::mem::replace(&mut is_merged[other], true)
                && one.begin.time < all[won].begin.time
            {
                (all[won].candidate, all[won].begin, all[won].prelude) =
                    (one.candidate, one.begin, one.prelude);
            }
        }
    }
    let mut is_merged = is_merged.into_iter();
    all.retain(|_| is_merged.next() == Some(false));
    all.sort_cold_by_key(|campaign| campaign.begin.time);
    all
}
