//! The sentences of an account.

use std::collections::BTreeMap;

use super::campaigns::{Campaign, Peers};
use super::networks::Star;
use super::reigns::Reign;
use super::{Cause, Outcome};
use crate::cluster::log_tree::Term;
use crate::input::timestamps::{SECOND, Time};
use crate::lines::observation::{Answer, Cluster, Id, Kind, Observation, Warning};

pub(super) struct Words<'a> {
    cluster: &'a Cluster,
    /// The protocol's word for a term.
    unit: &'static str,
    nicknames: BTreeMap<Id, Id>,
    pub has_times: bool,
}

pub(super) fn duration(time: Time) -> String {
    match time.max(0) as f64 / SECOND as f64 {
        0.0 => "a moment".to_owned(),
        seconds @ ..0.9995 => format!("{:.0} ms", (seconds * 1000.0).max(1.0)),
        seconds @ ..10.0 => format!("{seconds:.1} s"),
        seconds @ ..120.0 => format!("{seconds:.0} s"),
        seconds @ ..7200.0 => format!("{:.0} minutes", seconds / 60.0),
        seconds @ ..172_800.0 => format!("{:.0} hours", seconds / 3600.0),
        seconds => format!("{:.0} days", seconds / 86_400.0),
    }
}

impl<'a> Words<'a> {
    pub(super) fn new(cluster: &'a Cluster, unit: &'static str, has_times: bool) -> Self {
        let nickname = |line: &Observation| match line.kind {
            Kind::Named(name) if !line.is_guessed => Some((line.author, name)),
            _ => None,
        };
        Words {
            cluster,
            unit,
            nicknames: cluster.lines().filter_map(nickname).collect(),
            has_times,
        }
    }

    pub(super) fn name(&self, server: Id) -> String {
        let glossary = &self.cluster.glossary;
        match self.nicknames.get(&server) {
            Some(name) if self.nicknames.values().filter(|other| *other == name).count() == 1 => {
                glossary.name(*name).to_owned()
            }
            Some(name) => format!("{} ({:.4})", glossary.name(*name), glossary.name(server)),
            None => self.cluster.subject(server),
        }
    }

    fn list(&self, servers: &Peers) -> String {
        let mut names: Vec<_> = servers.0.iter().map(|server| self.name(*server)).collect();
        names.sort_unstable();
        match names.split_last() {
            Some((last, most @ [_, ..])) => format!("{} and {last}", most.join(", ")),
            _ => names.concat(),
        }
    }

    fn term(&self, term: Option<Term>) -> String {
        term.map(|term| format!(" {} {term}", self.unit)).unwrap_or_default()
    }

    pub(super) fn lasting(
        &self,
        word: &str,
        from: &Observation,
        until: Option<&Observation>,
    ) -> String {
        match until {
            Some(until) if self.has_times => {
                format!(" {word} {}", duration(until.time - from.time))
            }
            Some(_) => String::new(),
            None => " until the logs end".to_owned(),
        }
    }

    pub(super) fn reign(&self, reign: &Reign<'_>) -> String {
        let end = match (reign.cause, reign.clue) {
            _ if reign.end.is_none() => String::new(),
            (Cause::Transfer, _) => ", and handed over".to_owned(),
            (Cause::LostQuorum, _) => ", and lost its quorum".to_owned(),
            (Cause::LeaderDown, Some(line)) if line.kind == Kind::Stops => {
                ", and was stopped".to_owned()
            }
            (Cause::Removed, _) => ", and was removed".to_owned(),
            (Cause::LeaderDown, _) => ", and went down".to_owned(),
            (Cause::Deposed, Some(line)) => {
                let whose = line.peer.map_or("a peer".to_owned(), |peer| self.name(peer));
                format!(", and was deposed by the higher {} of {whose}", self.unit)
            }
            (Cause::Timeout, _) => ", and was no longer heard".to_owned(),
            _ => String::new(),
        };
        let (name, term) = (self.name(reign.leader), self.term(reign.term));
        let length = match reign.end {
            _ if reign.begin.leader().is_none() => " when the logs begin".to_owned(),
            Some(end) if end.is_start() => self.lasting("for at most", reign.begin, reign.end),
            _ => self.lasting("for", reign.begin, reign.end),
        };
        format!("{name} led{term}{length}{end}")
    }

    /// Tells of one campaign, or of `count` that failed in the same way.
    pub(super) fn election(
        &self,
        campaign: &Campaign<'_>,
        count: u64,
        cause: Cause,
        former: Option<Id>,
    ) -> String {
        let former = match former {
            Some(leader) if leader == campaign.candidate => "it".to_owned(),
            Some(leader) => self.name(leader),
            None => "a leader".to_owned(),
        };
        let why = match cause {
            Cause::Start => " after its start".to_owned(),
            Cause::Transfer => format!(" because {former} handed over"),
            Cause::LostQuorum => format!(" after {former} lost its quorum"),
            Cause::LeaderDown => format!(" after {former} went down"),
            Cause::Removed => format!(" after {former} was removed"),
            Cause::Deposed => format!(" after {former} was deposed"),
            Cause::Timeout => format!(" after it lost touch with {former}"),
            Cause::Retry | Cause::Unknown => String::new(),
        };
        let kind = if campaign.is_pre { "pre-vote" } else { "election" };
        let what = match (count, cause) {
            (1, Cause::Retry) if matches!(campaign.begin.kind, Kind::Notified { .. }) => {
                "got an answer at last".to_owned()
            }
            (1, Cause::Retry) => "tried again".to_owned(),
            (1, _) => format!("began {} {kind}", if campaign.is_pre { "a" } else { "an" }),
            _ => format!(
                "began {count} {kind}s{}",
                self.lasting("in", campaign.begin, Some(campaign.end))
            ),
        };
        format!("{} {what}{why}{}", self.name(campaign.candidate), self.outcome(campaign, count))
    }

    fn outcome(&self, campaign: &Campaign<'_>, count: u64) -> String {
        let clause = |words: &str, servers: &Peers| {
            if servers.0.is_empty() {
                String::new()
            } else {
                format!("{words} {}", self.list(servers))
            }
        };
        let refusers = |wanted| {
            let is_one = |line: &&&Observation| matches!(line.kind, Kind::Answers { answer, .. } if answer == wanted);
            Peers(campaign.refusals.iter().filter(is_one).map(|line| line.author).collect())
        };
        let (term, winner) = (
            self.term(campaign.term.filter(|_| count == 1)),
            campaign.winner.unwrap_or(campaign.candidate),
        );
        let main = match campaign.outcome {
            Outcome::Won => {
                let who = if winner == campaign.candidate {
                    String::new()
                } else {
                    self.name(winner) + " "
                };
                format!(", and {who}won{term}{}", clause(" with", &campaign.granted))
            }
            Outcome::Lost => format!(", and lost{term} to {}", self.name(winner)),
            Outcome::NoAnswer => {
                let wait = campaign
                    .is_joint()
                    .then(|| self.lasting("for", campaign.begin, Some(campaign.end)));
                return format!(
                    ", and no answer reached it{}{}",
                    clause(" from", &campaign.silent()),
                    wait.unwrap_or_default()
                );
            }
            Outcome::NoMajority if campaign.is_joint() => ", and no quorum formed".to_owned(),
            Outcome::NoMajority => {
                let refused =
                    clause("; it was refused by", &campaign.reached().except(&campaign.granted));
                format!(", and got no majority{}{refused}", clause(" with", &campaign.granted))
            }
            Outcome::LogTooShort => {
                clause(", but its log was too short for", &refusers(Answer::LogTooShort))
            }
            Outcome::Outdated => format!(", and gave up when it heard of a higher {}", self.unit),
            Outcome::SplitVote => ", and the vote was split".to_owned(),
            Outcome::HasLeader if campaign.is_joint() => {
                return ", and followed the leader that the others named".to_owned();
            }
            Outcome::HasLeader => {
                clause(", but", &refusers(Answer::HasLeader)) + " still had a leader"
            }
            Outcome::Unknown => return "; the logs do not show the result".to_owned(),
        };
        main + &clause("; no answer came from", &campaign.silent())
    }

    pub(super) fn clue(&self, line: &Observation) -> String {
        let peer = line.peer.map_or("a peer".to_owned(), |peer| self.name(peer));
        let what = match line.kind {
            Kind::Starts { .. } => "is silent until its next start".to_owned(),
            Kind::Stops => "stops".to_owned(),
            Kind::Removed => "learns that it is removed".to_owned(),
            Kind::LacksEntries { .. } | Kind::Conflicts(_) => "panics".to_owned(),
            Kind::LosesQuorum => "steps down for lack of a quorum".to_owned(),
            Kind::TakesOver => "is told to take over".to_owned(),
            Kind::HandsOver => format!("names {peer} as the next leader"),
            Kind::Outdated { .. } => format!("hears of a higher {} from {peer}", self.unit),
            Kind::Answers { answer: Answer::LogTooShort, logs: Some((own, theirs)), .. } => {
                format!(
                    "refuses: its log ends at {}@{}, and the candidate's at {}@{}",
                    own.1, own.0, theirs.1, theirs.0
                )
            }
            Kind::Answers { answer: Answer::LogTooShort, .. } => {
                "refuses: its log is more up to date".to_owned()
            }
            Kind::Answers { answer: Answer::HasVoted, .. } => {
                "refuses: it has voted already".to_owned()
            }
            Kind::Answers { answer: Answer::HasLeader, .. } => {
                "refuses: it has a leader".to_owned()
            }
            Kind::Warns(Warning::SlowDisk) => "warns of a slow disk".to_owned(),
            Kind::Warns(Warning::LateHeartbeat) => "warns of a late heartbeat".to_owned(),
            Kind::Warns(Warning::LostPeer) => format!("warns that it lost {peer}"),
            Kind::Warns(Warning::FullBuffer) => format!("warns of a full buffer for {peer}"),
            Kind::Warns(Warning::Pause) => "warns that it was stalled".to_owned(),
            _ => "refuses".to_owned(),
        };
        format!("{} {what}", self.name(line.author))
    }

    pub(super) fn star(&self, star: &Star<'_>) -> String {
        let (spokes, hub) = (self.list(&star.spokes), self.name(star.hub));
        format!(
            "In {} elections, {spokes} reached only {hub}. This fits the partial network `{}`",
            star.elections, star.network
        )
    }
}
