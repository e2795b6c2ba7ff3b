//! The result of checking logs against a model. The JSON of these types is that of `validate --protocol`.

use conformance::{Action, Location, NearStep, Quote, UncheckedFields};
use registry::Picture;
use serde::Serialize;

use crate::account::Account;
use base::fields::Difference;

/// Whether servers did what the model allows.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Verdict {
    /// Steps of the model explain every line.
    Conforms,
    /// No line was refused, but the logs do not suffice for a verdict.
    Unknown,
    /// No step of the model explains some line.
    Refused,
}

/// The verdict on the logs of one cluster in one format.
#[derive(Clone, Debug, Serialize)]
pub struct ClusterReport {
    /// Name of the format of the logs.
    pub format: &'static str,
    /// Tells the cluster, group or run from the others, if the files have several.
    pub cluster: Option<String>,
    /// Word for one part of a file: `line` or `record`.
    pub unit: &'static str,
    /// The verdict.
    pub verdict: Verdict,
    /// The reason for the verdict *unknown*.
    pub unknown: Option<String>,
    /// The first line of each kind in which a server doubts the replicated data. Such logs never conform.
    pub alarms: Vec<Quote>,
    /// The first line of each of the gravest kinds of errors. They have no part in the verdict.
    pub errors: Vec<Quote>,
    /// Number of lines about the protocol.
    pub lines: u64,
    /// Number of lines that steps of the model explain.
    pub explained: u64,
    /// Number of other lines.
    pub skipped: u64,
    /// The servers, by name.
    pub servers: Vec<ServerReport>,
    /// The first line that no step explains.
    pub refusal: Option<Refusal>,
    /// Seeded bugs that explain the refused line, the best one first.
    pub suspects: Vec<Suspect>,
    /// Whether a limit or an interrupt has ended the search for such bugs, so that `suspects` says nothing.
    pub diagnosis_stopped: bool,
    /// Fields of event lines that the verdict does not cover.
    pub fields: UncheckedFields,
    /// The parts of the model that the logs have used.
    pub coverage: Coverage,
    /// Sentences about everything that was believed, left out, or not judged.
    pub notes: Vec<String>,
    /// Sentences about evidence that the logs lack, such as a file that is cut off. Some are also in `notes`.
    pub missing: Vec<String>,
    /// For each version that the caller has asked for: how the servers committed it.
    pub commits: Vec<Commit>,
    /// Who led when, and why; `None` if the logs show neither leaders nor elections.
    pub account: Option<Account>,
    /// The last lines before the refusal, if the caller has asked for them.
    #[serde(skip)]
    pub excerpt: Option<Excerpt>,
}

/// The log of one server.
#[derive(Clone, Debug, Serialize)]
pub struct ServerReport {
    /// Name of the server in the logs.
    pub name: String,
    /// Files with lines of the server; empty if only other servers name it.
    pub files: Vec<String>,
    /// Number of lines of the server.
    pub lines: u64,
    /// Number of these lines that are explained.
    pub explained: u64,
}

/// A line that no step of the model explains.
#[derive(Clone, Debug, Serialize)]
pub struct Refusal {
    /// Place of the line.
    #[serde(flatten)]
    pub at: Location,
    /// Name of the line's server.
    pub server: String,
    /// The line in a few words.
    pub label: String,
    /// The invariant that the line breaks; `None` if the model only has no such step.
    pub invariant: Option<&'static str>,
    /// The line that this one contradicts, or that has set the first of `fields` in the model.
    pub earlier: Option<Location>,
    /// The reason as a sentence.
    pub reason: String,
    /// Fields in which the line differs from the state of the model.
    pub fields: Vec<Difference>,
    /// Steps that come nearest to the line.
    pub nearest: Vec<NearStep>,
}

/// A seeded bug with which the model explains the refused line.
#[derive(Clone, Debug, Serialize)]
pub struct Suspect {
    /// Name of the bug, as for `check --bug`.
    pub bug: &'static str,
    /// Description of the mistake.
    pub summary: &'static str,
    /// Rank from 1. Bugs that explain as many lines with as many flawed steps have the same rank.
    pub rank: usize,
    /// Number of lines that are explained with this bug.
    pub explained: u64,
    /// Number of steps that have the bug.
    pub flawed_steps: u64,
    /// The line of the first step that has the bug.
    pub first: Location,
    /// The line that is refused even with this bug.
    pub until: Option<Location>,
}

/// The parts of the model that logs have used.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Coverage {
    /// All kinds of steps.
    pub actions: Vec<Action>,
    /// Seeded bugs that would have changed something that these lines show.
    pub bugs_exposed: Vec<Exposed>,
    /// Seeded bugs that other logs can show, but for which these logs have no occasion.
    pub bugs_not_exposed: Vec<&'static str>,
    /// Seeded bugs that no log of servers shows, such as those of reads.
    pub bugs_beyond_logs: Vec<&'static str>,
}

/// A seeded bug that would have changed a step.
#[derive(Clone, Debug, Serialize)]
pub struct Exposed {
    /// Name of the bug.
    pub bug: &'static str,
    /// The first line that has such a step.
    pub first: Location,
}

/// The entry of the log behind a version that clients saw.
#[derive(Clone, Debug, Serialize)]
pub struct Commit {
    /// The version in the history of the clients: an index or a revision.
    pub version: u64,
    /// Index of the entry.
    pub index: u64,
    /// The servers that knew the entry to be committed. The first one has committed it.
    pub known: Vec<Knowledge>,
}

/// The line at which a server first knows that an entry is committed.
#[derive(Clone, Debug, Serialize)]
pub struct Knowledge {
    /// Name of the server.
    pub server: String,
    /// Term of the server at this line.
    pub term: u64,
    /// Place of the line.
    #[serde(flatten)]
    pub at: Location,
}

/// Some consecutive lines with the states of the model, for the explorer.
#[derive(Clone, Debug)]
pub struct Excerpt {
    /// Names of the servers.
    pub servers: Vec<String>,
    /// Number of explained lines before the first line of the excerpt.
    pub before: u64,
    /// State before the first line.
    pub initial: Snapshot,
    /// The lines, in an order in which each message is sent before it is received.
    pub lines: Vec<ShownLine>,
}

/// The state of all servers in the model.
#[derive(Clone, Debug)]
pub struct Snapshot {
    /// Variables of each server, as pairs of name and value; `None` for a server that is down.
    pub fields: Vec<Option<Vec<(String, String)>>>,
    /// Picture of the servers.
    pub picture: Picture,
}

/// A line with the state after it.
#[derive(Clone, Debug)]
pub struct ShownLine {
    /// Place of the line.
    pub at: Location,
    /// Name of the line's server.
    pub server: String,
    /// The line in a few words.
    pub label: String,
    /// The message that the line sends or receives.
    pub message: Option<ShownMessage>,
    /// Whether no step explains the line.
    pub is_refused: bool,
    /// State after the line.
    pub after: Snapshot,
}

/// A message between two servers.
#[derive(Clone, Debug)]
pub struct ShownMessage {
    /// Name of the sender.
    pub from: String,
    /// Name of the receiver.
    pub to: String,
    /// Kind of the message.
    pub kind: &'static str,
    /// The message in a few words.
    pub label: String,
}
