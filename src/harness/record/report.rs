//! The report of one recording, from which its text and its JSON are made.

use std::collections::BTreeSet;
use std::path::PathBuf;

use explorer::Page;
use recorder::seeded::SeededRun;
use recorder::{FinalReads, Plan, Progress, ReadMode, Recorded, Sessions, System};
use serde::Serialize;

use super::symptoms::Symptom;
use crate::harness::output::record::{NOT_EXPLORED, SCHEMA, UNREAD, rate};
use crate::shared::output::formatting::{
    BOLD, counted, paragraph, seconds, shell_word, thousands, width,
};
use crate::shared::output::outcome::Outcome;
use crate::shared::runtime::error::Failure;
use crate::shared::telling::{Overruled, Report};
use crate::traces::output::mostly_refused;
use crate::traces::validate::Validated;

/// What was recorded, and what the clients have seen.
#[derive(Serialize)]
pub(super) struct RecordReport {
    schema: u32,
    system: &'static str,
    version: String,
    directory: PathBuf,
    nodes: usize,
    reads: &'static str,
    object: &'static str,
    sessions: Sessions,
    clients: usize,
    bug: Option<&'static str>,
    seed: u64,
    operations: u64,
    ok: u64,
    failed: u64,
    /// Those among the `failed` that were never executed.
    refused: u64,
    pending: u64,
    faults: u64,
    final_reads: Option<FinalReads>,
    seconds: f64,
    total_seconds: f64,
    interrupted: bool,
    prefix: Option<String>,
    left_behind: Option<String>,
    #[serde(skip)]
    deterministic: Option<Deterministic>,
    #[serde(skip)]
    most_common_error: Option<String>,
    #[serde(skip)]
    has_virtual_time: bool,
    /// The model with which the logs of the servers can be validated.
    #[serde(skip)]
    protocol: Option<&'static str>,
}

/// The JSON of a recording, with the results of `--validate` if there are any.
#[derive(Serialize)]
struct RecordJson<'a, V> {
    #[serde(flatten)]
    recording: &'a RecordReport,
    validation: Option<V>,
    #[serde(skip_serializing_if = "Option::is_none")]
    deterministic: Option<&'a Deterministic>,
    #[serde(skip_serializing_if = "Option::is_none")]
    findings: Option<&'a [Symptom]>,
}

/// The part of a report that only a deterministic recording has.
#[derive(Serialize)]
struct Deterministic {
    virtual_seconds: f64,
    processor_seconds: f64,
    not_explored: [&'static str; 2],
    remarks: BTreeSet<String>,
    #[serde(skip)]
    replay: String,
}

impl RecordReport {
    /// Returns the report of a recording that has not been checked. A `seeded` one comes with the command that repeats it.
    pub(super) fn new(
        system: &dyn System,
        plan: &Plan,
        progress: &Progress,
        recorded: Recorded,
        seeded: Option<(SeededRun, String)>,
    ) -> RecordReport {
        let Recorded { directory, cluster, counts, .. } = recorded;
        let refusals = progress.refusals();
        RecordReport {
            schema: SCHEMA,
            system: system.name(),
            version: cluster.version,
            directory,
            nodes: plan.nodes,
            reads: plan.reads.name,
            object: plan.object_name(),
            sessions: plan.sessions,
            clients: plan.clients,
            bug: plan.bug,
            seed: plan.seed,
            operations: counts.operations,
            ok: counts.ok,
            failed: counts.failed,
            refused: refusals.as_ref().map_or(0, |refusals| refusals.count),
            pending: counts.pending,
            faults: counts.faults,
            final_reads: progress.final_reads().cloned(),
            seconds: recorded.seconds,
            total_seconds: recorded.wall_seconds,
            interrupted: recorded.is_interrupted,
            prefix: cluster.prefix,
            left_behind: cluster.left_behind,

            most_common_error: refusals.map(|refusals| refusals.error),
            has_virtual_time: system.is_embedded() || seeded.is_some(),
            protocol: system.protocol().filter(|_| plan.endpoints.is_empty()),
            deterministic: seeded.map(|(run, replay)| Deterministic {
                replay,
                virtual_seconds: run.virtual_seconds,
                processor_seconds: run.processor_seconds,
                not_explored: NOT_EXPLORED,
                remarks: run.remarks,
            }),
        }
    }

    /// Returns the JSON, with the report of `validate` and the symptoms of the nodes if the recording was checked.
    pub(super) fn json<'a>(
        &'a self,
        validation: Option<impl Serialize + 'a>,
        findings: Option<&'a [Symptom]>,
    ) -> impl Serialize + 'a {
        RecordJson {
            recording: self,
            validation,
            deterministic: self.deterministic.as_ref(),
            findings,
        }
    }

    /// Whether the seed repeats the run, so that the machine cannot have caused what it shows.
    pub(super) fn is_repeatable(&self) -> bool {
        self.has_virtual_time
    }

    /// Returns the text about the recording itself. It is printed before the check, which can take a minute, so
    /// `is_validated` says whether that follows.
    pub(super) fn text(&self, program: &str, is_validated: bool) -> String {
        let (operations, place) = (counted(self.operations, "operation"), self.directory.display());
        let ended = if self.interrupted { ", interrupted" } else { "" };
        let mut text =
            format!("{BOLD}{}: {operations} recorded in {place}{ended}{BOLD:#}\n\n", self.system);
        for (name, fact) in self.facts(is_validated) {
            text += &paragraph(&format!("  {name:11} "), &fact, width());
        }
        if is_validated {
            return text + "\n";
        }
        let place = shell_word(&place.to_string());
        text += &format!("\n{BOLD}To check it:{BOLD:#}\n  {program} validate {place}\n");
        if let Some(protocol) = self.protocol {
            text += &format!("\n{BOLD}To check what its servers did, too:{BOLD:#}\n");
            text += &format!("  {program} validate --protocol {protocol} {place}\n");
        }
        text
    }

    /// Returns the lines below the headline, each with its name.
    fn facts(&self, is_validated: bool) -> Vec<(&'static str, String)> {
        let RecordReport { version, clients, object, reads, .. } = self;
        let bug = self.bug.map(|bug| format!(", with the bug `{bug}`")).unwrap_or_default();
        let sessions = self.sessions.name();
        let mut facts = vec![
            ("system", format!("{version}, {}{bug}", counted(self.nodes as u64, "node"))),
            ("clients", format!("{clients}, sessions {sessions}, object {object}, reads {reads}")),
            ("operations", self.outcomes()),
        ];
        // Leaves the warning to the report of `validate`, if there is one, which begins with it.
        let error = self.most_common_error.as_ref().filter(|_| !is_validated);
        let warning = error.and_then(|error| mostly_refused(self.refused, self.operations, error));
        facts.extend(warning.map(|warning| ("warning", warning)));
        let (faults, place) = (thousands(self.faults), self.directory.to_string_lossy());
        facts.push(("faults", format!("{faults}, in {place}/{}", recorder::FAULTS)));
        facts.push(("final reads", final_reads(self.final_reads.as_ref(), self.nodes)));
        if self.reads == ReadMode::FINAL.name {
            facts.push(("not checked", UNREAD.to_owned()));
        }
        facts.push(("seed", self.seed.to_string()));
        facts.push(("took", seconds(self.total_seconds)));
        if let Some(run) = &self.deterministic {
            facts.push(("unexplored", run.not_explored.join(", and ")));
            facts.extend(run.remarks.iter().map(|remark| ("remark", remark.clone())));
            facts.extend((!self.interrupted).then(|| ("repeat it", run.replay.clone())));
        }
        if let (Some(prefix), Some(why)) = (&self.prefix, &self.left_behind) {
            let what = format!("the keys that begin with {prefix}/ could not be deleted: {why}");
            facts.push(("left behind", what));
        }
        facts
    }

    fn outcomes(&self) -> String {
        let rate = rate(self.operations, self.seconds) as u64;
        let [ok, failed, unknown, rate] = [self.ok, self.failed, self.pending, rate].map(thousands);
        let kind = if self.has_virtual_time { " of virtual time" } else { "" };
        let length = seconds(self.seconds);
        format!(
            "{ok} ok, {failed} failed, {unknown} of unknown outcome; {rate}/s for {length}{kind}"
        )
    }
}

fn final_reads(reads: Option<&FinalReads>, nodes: usize) -> String {
    let Some(FinalReads { keys, unread, .. }) = reads else {
        return "none, because the recording was interrupted".to_owned();
    };
    let keys = counted(*keys as u64, "key");
    let reasons: Vec<_> = unread.iter().map(|(node, why)| format!("{node}: {why}")).collect();
    match nodes - unread.len() {
        all if all == nodes => format!("{keys} at each node"),
        some => {
            format!("{keys} at {some} of {}; {}", counted(nodes as u64, "node"), reasons.join("; "))
        }
    }
}

/// A recording together with the verdicts on its history and on its nodes.
pub(super) struct CheckedRecording<'a> {
    pub(super) recording: &'a RecordReport,
    pub(super) validated: Validated<'a>,
    pub(super) symptoms: &'a [Symptom],
}

impl Report for CheckedRecording<'_> {
    fn outcome(&self) -> Outcome {
        self.validated.outcome()
    }

    fn json(&self, overruled: Overruled) -> impl Serialize {
        self.recording.json(Some(self.validated.json(overruled)), Some(self.symptoms))
    }

    fn page(&self) -> Result<Page, Failure> {
        self.validated.page()
    }
}
