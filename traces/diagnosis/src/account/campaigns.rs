//! Finds each attempt of a server to be elected, with the answers that it got.

use base::pace::Pace;

use super::ElectionOutcome;
use super::holes::is_hole;
use super::peers::Peers;
use super::timeline::DETECTION;
use conformance::observed::{Answer, Cluster, Id, Kind, Observation, SECOND, Term, Time};

/// A server that starts or steps down, and then hears of no leader, campaigns within this time.
const STARTUP: Time = 120 * SECOND;

/// Number of timeouts after which a joint election has waited in vain.
const TIMEOUTS_IN_VAIN: u32 = 2;

/// One attempt of a server to be elected, or several equal ones after they were merged.
#[derive(Clone)]
pub(super) struct Campaign<'a> {
    pub candidate: Id,
    pub term: Option<Term>,
    /// The first line, which is that of a voter if the candidate's log is missing.
    pub begin: &'a Observation,
    pub end: &'a Observation,
    /// The candidate's line that has led to it: a start, an order to take over, a lost quorum, or its last campaign.
    pub prelude: Option<&'a Observation>,
    /// The leader that the candidate has named last.
    pub last_leader: Option<Id>,
    /// Whether the candidate was a follower, so that nothing but a timeout or its prelude can have woken it.
    pub has_timed_out: bool,
    /// The candidate's latest change of roles.
    role: &'a Observation,
    timeouts: u32,
    /// Whether the candidate's log shows the end.
    pub has_ended: bool,
    pub is_outdated: bool,
    /// Number of consecutive campaigns that this one stands for.
    pub count: u64,
    pub is_pre: bool,
    /// Number of other voters, if the log shows it.
    pub others: Option<usize>,
    pub asked: Peers,
    pub granted: Peers,
    pub denied: Peers,
    /// The servers whose answer has arrived.
    pub heard: Peers,
    pub refusals: Vec<&'a Observation>,
    pub winner: Option<Id>,
    pub outcome: ElectionOutcome,
}

impl<'a> Campaign<'a> {
    pub(super) fn new(
        candidate: Id,
        line: &'a Observation,
        prelude: Option<&'a Observation>,
    ) -> Self {
        let is_pre = matches!(
            line.kind,
            Kind::PreCandidate
                | Kind::Answers { is_pre: true, .. }
                | Kind::Asks { is_pre: true, .. }
        );
        let has_term = match line.kind {
            Kind::Answers { answer, .. } => !is_pre && answer != Answer::HasLeader,
            Kind::Asks { .. } => !is_pre,
            kind => matches!(kind, Kind::Candidate | Kind::Leader { .. }),
        };
        let (asked, granted, denied, heard) = Default::default();
        Campaign {
            candidate,
            term: line.term.filter(|_| has_term),
            begin: line,
            end: line,
            prelude,
            is_pre,
            others: None,
            last_leader: None,
            has_timed_out: false,
            role: line,
            timeouts: 0,
            has_ended: false,
            is_outdated: false,
            count: 1,
            asked,
            granted,
            denied,
            heard,
            refusals: Vec::new(),
            winner: (line.kind == Kind::Elected).then_some(candidate),
            outcome: ElectionOutcome::Unknown,
        }
    }

    /// Takes the beginning of another server's campaign in the same joint election.
    pub(super) fn begin_with(&mut self, first: &Campaign<'a>) {
        self.candidate = first.candidate;
        self.begin = first.begin;
        self.prelude = first.prelude;
        self.last_leader = first.last_leader;
        self.has_timed_out = first.has_timed_out;
    }

    pub(super) fn is_own(&self) -> bool {
        self.begin.author == self.candidate && self.begin.leader().is_none()
    }

    /// Returns whether all servers take part as candidates, and agree on one of them.
    pub(super) fn is_joint(&self) -> bool {
        matches!(self.begin.kind, Kind::Looking(_) | Kind::Notified { .. } | Kind::Elected)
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

    /// Returns the servers whose answers the candidate has waited for in vain.
    pub(super) fn silent(&self) -> Peers {
        let has_waited = match self.outcome {
            ElectionOutcome::Won
            | ElectionOutcome::Elected
            | ElectionOutcome::Outdated
            | ElectionOutcome::Unknown => false,
            outcome if self.is_joint() => outcome != ElectionOutcome::HasLeader,
            _ => self.has_ended,
        };
        if has_waited { self.asked.except(&self.reached()) } else { Peers::default() }
    }

    pub(super) fn refusers(&self, answer: Answer) -> Peers {
        let lines = self.refusals.iter().filter(|line| line.answer() == Some(answer));
        Peers(lines.map(|line| line.author).collect())
    }

    /// Returns whether the result may have been in lines that are missing between two others.
    fn lacks_end(&self, previous: &Observation, line: &Observation) -> bool {
        let wins_next_term =
            self.is_pre && line.is_claim() && line.term == self.role.term.map(|term| term + 1);
        if line.kind.role().is_none() || self.role.kind == Kind::Elected || wins_next_term {
            return false;
        }
        // A candidate does not wait this long without a word.
        let is_late = line.kind == Kind::Follower
            && !self.is_joint()
            && line.time - self.end.time > DETECTION;
        is_late || is_hole(self.role, previous, line)
    }

    /// A joint election never fails, so a long wait for its first answer counts as one of its own.
    fn split_off_wait(&mut self, line: &'a Observation) -> Option<Campaign<'a>> {
        let is_answer =
            matches!(line.kind, Kind::Notified { .. }) && line.peer != Some(line.author);
        (is_answer && self.timeouts >= TIMEOUTS_IN_VAIN && self.heard.0.is_empty()).then(|| {
            let next = Campaign {
                asked: self.asked.clone(),
                role: self.role,
                ..Campaign::new(line.author, line, Some(self.begin))
            };
            Campaign { end: line, has_ended: true, ..std::mem::replace(self, next) }
        })
    }

    fn win(&mut self, line: &'a Observation, supporters: Option<Id>, cluster: &Cluster) {
        if std::mem::take(&mut self.is_pre) {
            self.granted.0.clear();
        }
        // The supporters include the winner, which cannot be left out if no line names it.
        let supporters = supporters.filter(|_| !cluster.glossary.files.contains(&line.author));
        self.granted.add(
            cluster.glossary.members(supporters).iter().copied().filter(|id| *id != line.author),
        );
        self.term = line.term.or(self.term.filter(|_| !line.is_guessed));
        self.winner = Some(line.author);
        self.outcome = ElectionOutcome::Won;
        self.end = line;
    }

    /// Takes a line of the candidate. Returns whether the campaign goes on.
    fn take(&mut self, line: &'a Observation, cluster: &Cluster) -> bool {
        let peer = line.peer.filter(|peer| *peer != self.candidate);
        match line.kind {
            Kind::Candidate if self.is_pre => {
                self.is_pre = false;
                self.term = line.term;
                self.role = line;
                (self.granted, self.heard) = Default::default();
            }
            Kind::Asks { .. } | Kind::Misses => {
                self.asked.add(peer);
                self.others = Some(self.asked.0.len());
            }
            Kind::CannotAsk => self.asked.add(peer),
            // Some libraries go from the pre-vote to the election without a change of roles.
            Kind::Hears { is_pre: true, .. } if !self.is_pre => self.heard.add(peer),
            Kind::Hears { is_granted, .. }
                if self.term.is_none() || line.term.is_none() || line.term == self.term =>
            {
                self.heard.add(peer);
                self.granted.add(peer.filter(|_| is_granted));
                self.denied.add(peer.filter(|_| !is_granted));
            }
            Kind::Notified { .. } => self.heard.add(peer),
            Kind::Leader { supporters } => {
                self.win(line, supporters, cluster);
                return false;
            }
            Kind::Starts { .. } => return false,
            kind if kind.role().is_some() => {
                self.end = line;
                return false;
            }
            Kind::TimesOut => self.timeouts += 1,
            Kind::Elected => self.winner = Some(line.author),
            Kind::Outdated { .. } if line.peer.is_none() => self.is_outdated = true,
            Kind::LosesLeader => self.last_leader = peer.or(self.last_leader),
            _ => return true,
        }
        self.end = line;
        true
    }
}

/// What a server has said since its last campaign.
#[derive(Default)]
struct Past<'a> {
    prelude: Option<&'a Observation>,
    leader: Option<Id>,
    has_waited: bool,
}

impl<'a> Past<'a> {
    fn note(&mut self, line: &'a Observation) {
        match (line.kind, line.peer) {
            (Kind::Starts { .. }, _) => *self = Past { prelude: Some(line), ..Past::default() },
            (Kind::TakesOver | Kind::LosesQuorum, _) => self.prelude = Some(line),
            (Kind::Leader { .. }, _) => {
                *self = Past { leader: Some(line.author), ..Past::default() }
            }
            (Kind::Follows | Kind::TimesOut | Kind::Led, Some(leader)) if leader != line.author => {
                *self = Past { prelude: None, leader: Some(leader), has_waited: true };
            }
            (Kind::Answers { answer: Answer::Granted, is_pre: false, .. }, _) => {
                *self = Past { has_waited: true, ..Past::default() };
            }
            (Kind::Follower | Kind::LosesLeader, _) => self.has_waited = true,
            _ => {}
        }
    }

    fn begin_campaign(self, line: &'a Observation, others: Option<usize>) -> Campaign<'a> {
        // A follower may have had a leader for days without a word.
        let prelude = self
            .prelude
            .filter(|before| before.is_candidacy() || line.time - before.time <= STARTUP);
        Campaign {
            others,
            last_leader: self.leader,
            has_timed_out: self.has_waited,
            ..Campaign::new(line.author, line, prelude)
        }
    }
}

/// Returns the campaigns that a server's own lines show.
pub(super) fn own<'a>(
    lines: &'a [Observation],
    cluster: &Cluster,
    pace: &Pace<'_>,
) -> Vec<Campaign<'a>> {
    let mut all = Vec::new();
    let mut open = None::<Campaign<'_>>;
    let mut past = Past::default();
    let mut voters = None;
    for (index, line) in pace.over(lines).enumerate() {
        voters = line.voters().or(voters);
        all.extend(
            open.take_if(|campaign| {
                cluster.is_text() && campaign.lacks_end(&lines[index - 1], line)
            }),
        );
        // An excerpt may begin within an election.
        if open.is_none()
            && all.is_empty()
            && !past.has_waited
            && matches!(line.kind, Kind::Asks { .. })
        {
            open = Some(Campaign::new(line.author, line, None));
        }
        if let Some(campaign) = &mut open {
            all.extend(campaign.split_off_wait(line));
            if campaign.take(line, cluster) {
                continue;
            }
            campaign.has_ended = true;
            past.prelude = line.is_candidacy().then_some(campaign.begin);
            all.extend(open.take());
        } else if line.is_claim() {
            let mut campaign = Campaign::new(line.author, line, None);
            campaign.take(line, cluster);
            all.push(campaign);
        }
        if line.is_candidacy() || line.kind == Kind::Elected {
            let others =
                voters.map(|_| cluster.glossary.members(voters).len().max(cluster.logs.len()) - 1);
            open = Some(std::mem::take(&mut past).begin_campaign(line, others));
        }
        past.note(line);
    }
    all.extend(open);
    all
}
