//! The account of a cluster: who led when, and why each election began and how it ended. It has no part in the
//! verdict, and unlike the verdict it trusts the clocks of the servers.
//!
//! It knows no system: it reads the `Observation`s into which the table of each system translates its sentences.
//! `timeline.rs` says how much of the cluster they show. `reigns.rs`, `endings.rs` and `vacancies.rs` make the periods;
//! `campaigns.rs`, `elections.rs` and `motives.rs` make the elections; `evidence.rs` adds possible causes to both.

mod campaigns;
mod clock;
mod desertion;
mod elections;
mod endings;
mod evidence;
mod holes;
mod lanes;
mod lengths;
mod motives;
mod networks;
mod peers;
mod reigns;
mod telling;
mod timeline;
mod vacancies;
mod words;

use serde::Serialize;

use conformance::Location;
pub(crate) use telling::tell;

/// Leaders and elections, as the logs tell them.
#[derive(Clone, Debug, Serialize)]
pub struct Account {
    /// The whole in a sentence or two.
    pub summary: String,
    /// `utc`, `as-written`, or `none` if the lines have no times.
    pub clock: &'static str,
    /// The last line about elections.
    pub end: Moment,
    /// The time for which the lines show that nobody led.
    pub leaderless_seconds: Option<f64>,
    /// The time between reigns for which they do not show whether anybody led.
    pub unknown_seconds: Option<f64>,
    /// The periods with and without a leader.
    pub leaders: Vec<Period>,
    /// The elections, by their beginning.
    pub elections: Vec<Election>,
    /// Number of earlier periods and elections that were left out.
    pub omitted: u64,
    /// Networks that would explain repeated elections.
    pub patterns: Vec<Pattern>,
    /// The roles of each server, as it saw them itself.
    pub lanes: Vec<Lane>,
}

/// A line with its time.
#[derive(Clone, Debug, Serialize)]
pub struct Moment {
    /// The time, with as much of the date as the log has.
    pub time: Option<String>,
    /// Seconds since the first line. Without times, only an order.
    pub offset: f64,
    /// Place of the line.
    #[serde(flatten)]
    pub at: Location,
}

/// The time during which one server led, or no leader is known.
#[derive(Clone, Debug, Serialize)]
pub struct Period {
    /// The leader.
    pub server: Option<String>,
    /// Its term or epoch.
    pub term: Option<u64>,
    /// The beginning.
    pub from: Moment,
    /// The end; `None` if the logs end first.
    pub until: Option<Moment>,
    /// The length, if the period has ended.
    pub seconds: Option<f64>,
    /// The least length that the times of the two lines allow, which may have only whole seconds.
    pub least_seconds: Option<f64>,
    /// The greatest such length; `None` also if the last line has no time.
    pub most_seconds: Option<f64>,
    /// Without a leader: whether the lines show that nobody led. With one: whether `from` and `until` are the ends of
    /// its reign, and not only the times at which somebody noticed them.
    pub is_certain: bool,
    /// How the leader lost its office.
    pub ended: Option<Cause>,
    /// All this in words.
    pub sentence: String,
    /// The errors and warnings that explain the end, or may do so.
    pub evidence: Vec<Clue>,
}

/// An election, or consecutive ones of a candidate that failed in the same way.
#[derive(Clone, Debug, Serialize)]
pub struct Election {
    /// The server that began it.
    pub candidate: String,
    /// The term or epoch of the first one.
    pub term: Option<u64>,
    /// Number of elections.
    pub count: u64,
    /// The beginning.
    pub from: Moment,
    /// The end.
    pub until: Moment,
    /// Why it began.
    pub cause: Cause,
    /// How it ended.
    pub outcome: ElectionOutcome,
    /// The server that won it.
    pub winner: Option<String>,
    /// The other servers whose votes the lines show.
    pub voters: Vec<String>,
    /// Servers from which no answer reached a candidate that failed.
    pub silent: Vec<String>,
    /// All this in words.
    pub sentence: String,
    /// The lines behind the sentence, and the warnings just before.
    pub evidence: Vec<Clue>,
}

/// Why an election began, or a leader lost its office.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Cause {
    /// The candidate had just started or restarted.
    Start,
    /// The leader handed its office over.
    Transfer,
    /// The leader no longer reached a majority.
    LostQuorum,
    /// The leader was shut down, or says nothing more before its next start.
    LeaderDown,
    /// The leader was removed from the cluster.
    Removed,
    /// The leader heard of a higher term.
    Deposed,
    /// The leader was not heard any more.
    Timeout,
    /// The candidate's last election had failed.
    Retry,
    /// The logs do not say.
    Unknown,
    /// The leader could not write its log, and stepped down.
    Storage,
}

/// How an election ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum ElectionOutcome {
    /// It made a leader.
    Won,
    /// Another candidate won the term.
    Lost,
    /// No answer reached the candidate.
    NoAnswer,
    /// Too few votes reached the candidate.
    NoMajority,
    /// A voter had a more up-to-date log.
    LogTooShort,
    /// Voters had voted for others, and no line shows a winner.
    SplitVote,
    /// The candidate heard of a higher term.
    Outdated,
    /// The others still had a leader.
    HasLeader,
    /// The logs do not say.
    Unknown,
    /// A server won the vote, but no line shows that it took office.
    Elected,
}

/// A line that bears on an election, or on the end of a reign.
#[derive(Clone, Debug, Serialize)]
pub struct Clue {
    /// The line.
    #[serde(flatten)]
    pub moment: Moment,
    /// Whether it is a warning, which need not be the cause.
    pub is_warning: bool,
    /// Name of the problem in the line, such as `full-disk`, if Quorate knows it.
    pub problem: Option<&'static str>,
    /// The line in words.
    pub sentence: String,
}

/// A partial network that fits repeated elections.
#[derive(Clone, Debug, Serialize)]
pub struct Pattern {
    /// Its name for `check --network`.
    pub network: &'static str,
    /// The first of these elections.
    pub from: Moment,
    /// Who reached whom.
    pub sentence: String,
    /// The options of `check` with which the model recovers, and the same settings in words.
    pub remedy: Option<(&'static str, &'static str)>,
}

/// The roles of one server.
#[derive(Clone, Debug, Serialize)]
pub struct Lane {
    /// Name of the server in the logs.
    pub server: String,
    /// Its name in the sentences.
    pub label: String,
    /// Each role lasts until the next one.
    pub roles: Vec<RoleChange>,
}

/// The beginning of a role.
#[derive(Clone, Debug, Serialize)]
pub struct RoleChange {
    /// `leader`, `candidate`, `follower`, `observer`, `down`, or `unknown` after the end of the log.
    pub role: &'static str,
    /// The line that shows it.
    #[serde(flatten)]
    pub from: Moment,
}
