//! The sentences of an account.

use super::campaigns::Campaign;
use super::endings::{Dating, End, Tenure};
use super::lengths::Length;
use super::motives::Motive;
use super::networks::Star;
use super::peers::Peers;
use super::vacancies::Office;
use super::{Cause, ElectionOutcome};
use conformance::observed::{Answer, Cluster, Id, Kind, Labels, Observation, Problem, Term};

/// Makes the sentences about one cluster.
pub(super) struct Words<'a> {
    labels: Labels<'a>,
    /// The protocol's word for a term.
    unit: &'static str,
    has_times: bool,
    may_lack_lines: bool,
}

impl<'a> Words<'a> {
    pub(super) fn new(cluster: &'a Cluster, unit: &'static str, has_times: bool) -> Self {
        Words { labels: cluster.labels(), unit, has_times, may_lack_lines: cluster.is_text() }
    }

    pub(super) fn name(&self, server: Id) -> String {
        self.labels.of(server)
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

    /// Returns a duration after some words, if the lines have times.
    pub(super) fn lasting(&self, words: &str, length: Length) -> String {
        if self.has_times { format!(" {words} {length}") } else { String::new() }
    }

    /// Returns some words with a list of servers, if there are any.
    fn clause(&self, words: &str, servers: &Peers) -> String {
        if servers.0.is_empty() { String::new() } else { format!("{words} {}", self.list(servers)) }
    }

    pub(super) fn gap(&self, office: Office<'_>, length: Option<Length>) -> String {
        let length =
            length.map_or(" until the logs end".to_owned(), |length| self.lasting("for", length));
        match office {
            Office::SeenVacant if self.may_lack_lines => {
                format!("nobody led{length}, unless lines were removed")
            }
            Office::SeenVacant | Office::Vacant => format!("nobody led{length}"),
            _ => format!("no leader is known{length}"),
        }
    }

    pub(super) fn reign(&self, Tenure { reign, end }: &Tenure<'_>) -> String {
        let begin = reign.begin;
        let source = match begin.author {
            _ if begin.is_claim() => String::new(),
            witness if witness == reign.leader => " since an unknown time".to_owned(),
            witness => format!(" according to {}", self.name(witness)),
        };
        let head = format!("{} led{}{source}", self.name(reign.leader), self.term(reign.term));
        let Some(end) = end else {
            return head
                + if begin.is_claim() {
                    " until its log ends"
                } else {
                    "; no line shows until when"
                };
        };
        let length = Length::between(begin, end.at);
        let how = self.ending(end);
        let later = if length.nominal > 0 { self.lasting("after", length) } else { String::new() };
        match end.dating {
            Dating::Exact if begin.is_claim() => head + &self.lasting("for", length) + &how,
            Dating::AtLatest if begin.is_claim() && length.most == Some(0) => {
                head + " briefly" + &how
            }
            Dating::AtLatest if begin.is_claim() => {
                head + &self.lasting("for", Length { least: 0, ..length }) + &how
            }
            Dating::Exact | Dating::AtLatest if how.is_empty() => {
                format!("{head}, and lost its office")
            }
            Dating::Exact | Dating::AtLatest => head + &how,
            Dating::MissedBy(line) if line.author == begin.author && how.is_empty() => {
                format!("{head}, which {}{later}", self.loss(line))
            }
            Dating::MissedBy(line) => {
                format!("{head}{how}; {} {}{later}", self.name(line.author), self.loss(line))
            }
            Dating::LastSeen if how.is_empty() => head + "; no line shows until when",
            Dating::LastSeen => head + &how,
        }
    }

    fn loss(&self, line: &Observation) -> String {
        match (line.kind, line.peer) {
            (Kind::Outdated { .. }, Some(peer)) => {
                format!("heard of the higher {} of {}", self.unit, self.name(peer))
            }
            _ => "had lost touch with it".to_owned(),
        }
    }

    fn ending(&self, end: &End<'_>) -> String {
        let is_stopped = match end.death {
            Some((_, trouble)) => trouble.problem == Some(Problem::SIGNAL),
            None => end.clue.is_some_and(|line| line.kind == Kind::Stops),
        };
        let how = match end.cause {
            Cause::Transfer if is_stopped => "handed over when it was stopped",
            Cause::Transfer => "handed over",
            Cause::LostQuorum => "lost its quorum",
            Cause::LeaderDown if is_stopped => "was stopped",
            Cause::LeaderDown => "went down",
            Cause::Removed => "was removed",
            Cause::Storage => "stepped down because it could not write its log",
            Cause::Deposed => {
                let whose = end
                    .clue
                    .and_then(|line| line.peer)
                    .map_or("a peer".to_owned(), |peer| self.name(peer));
                &format!("was deposed by the higher {} of {whose}", self.unit)
            }
            Cause::Timeout => "was no longer heard",
            Cause::Start | Cause::Retry | Cause::Unknown => return String::new(),
        };
        format!(", and {how}")
    }

    /// Tells of one campaign, or of several that failed in the same way.
    pub(super) fn election(&self, campaign: &Campaign<'_>, motive: Motive<'_>) -> String {
        let former = match motive.former {
            Some(leader) if leader == campaign.candidate => "it".to_owned(),
            Some(leader) => self.name(leader),
            None => "a leader".to_owned(),
        };
        let why = match motive.cause {
            Cause::Start => " after its start".to_owned(),
            Cause::Transfer => format!(" because {former} handed over"),
            Cause::LostQuorum => format!(" after {former} lost its quorum"),
            Cause::LeaderDown => format!(" after {former} went down"),
            Cause::Removed => format!(" after {former} was removed"),
            Cause::Storage => format!(" after {former} could not write its log"),
            Cause::Deposed => format!(" after {former} was deposed"),
            Cause::Timeout if motive.former.is_none() => " when it heard no leader".to_owned(),
            Cause::Timeout => format!(" after it lost touch with {former}"),
            Cause::Retry | Cause::Unknown => String::new(),
        };
        let (article, kind) = if campaign.is_pre { ("a", "pre-vote") } else { ("an", "election") };
        let what = match (campaign.count, motive.cause) {
            (1, Cause::Retry) if matches!(campaign.begin.kind, Kind::Notified { .. }) => {
                "got an answer at last".to_owned()
            }
            (1, Cause::Retry) => "tried again".to_owned(),
            (1, _) => format!("began {article} {kind}"),
            (count, _) => {
                let first = if why.is_empty() { "" } else { ", the first" };
                format!(
                    "began {count} {kind}s{}{first}",
                    self.lasting("in", Length::between(campaign.begin, campaign.end))
                )
            }
        };
        format!("{} {what}{why}{}", self.name(campaign.candidate), self.outcome(campaign))
    }

    fn outcome(&self, campaign: &Campaign<'_>) -> String {
        let term = self.term(campaign.term.filter(|_| campaign.count == 1));
        let winner = campaign.winner.unwrap_or(campaign.candidate);
        let who =
            if winner == campaign.candidate { String::new() } else { self.name(winner) + " " };
        let votes = self.clause(" with", &campaign.granted);
        let wait = match campaign.is_joint() {
            true => self.lasting("for", Length::between(campaign.begin, campaign.end)),
            false => String::new(),
        };
        let main = match campaign.outcome {
            ElectionOutcome::Won => format!(", and {who}won{term}{votes}"),
            ElectionOutcome::Elected => {
                format!(", and {who}was elected, but no line shows that it took office")
            }
            ElectionOutcome::Lost => format!(", and lost{term} to {}", self.name(winner)),
            ElectionOutcome::NoAnswer => {
                return format!(
                    ", and no answer reached it{}{wait}",
                    self.clause(" from", &campaign.silent())
                );
            }
            ElectionOutcome::NoMajority if campaign.is_joint() => {
                format!(", and found no quorum{wait}")
            }
            ElectionOutcome::NoMajority => {
                format!(", and got no majority{votes}{}", self.refusals(campaign))
            }
            ElectionOutcome::Outdated => {
                format!(", and gave up when it heard of a higher {}", self.unit)
            }
            ElectionOutcome::SplitVote => ", but votes had gone to another candidate".to_owned(),
            ElectionOutcome::HasLeader if campaign.is_joint() => match campaign.end.peer {
                Some(choice) => format!(", and chose {} as its leader", self.name(choice)),
                None => ", and became a follower".to_owned(),
            },
            ElectionOutcome::LogTooShort | ElectionOutcome::HasLeader => self.refusals(campaign),
            ElectionOutcome::Unknown => {
                self.clause(", and got the vote of", &campaign.granted)
                    + &self.refusals(campaign)
                    + "; the logs do not show the result"
            }
        };
        main + &self.clause("; no answer came from", &campaign.silent())
    }

    fn refusals(&self, campaign: &Campaign<'_>) -> String {
        let [ahead, loyal] =
            [Answer::LogTooShort, Answer::HasLeader].map(|why| campaign.refusers(why));
        if !ahead.0.is_empty() {
            self.clause(", but its log was too short for", &ahead)
        } else if !loyal.0.is_empty() {
            self.clause(", but", &loyal) + " still had a leader"
        } else {
            let mut all = campaign.denied.clone();
            all.add(campaign.refusals.iter().map(|line| line.author));
            self.clause("; it was refused by", &all.except(&campaign.granted))
        }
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
            Kind::HandsOver if line.peer.is_none() => "hands over its leadership".to_owned(),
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
            Kind::CannotStore => "cannot write its log".to_owned(),
            Kind::LosesPeer => format!("warns that it lost {peer}"),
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
