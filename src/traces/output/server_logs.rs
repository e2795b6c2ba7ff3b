//! The report of `validate --protocol`, as text and as JSON.

use std::cmp::Reverse;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use conformance::{Quote, UncheckedFields};
use diagnosis::{ClusterReport, Coverage, Refusal, Suspect, Verdict};
use linearize::Reason;
use registry::{SCHEMA, compact};

use super::account;
use super::joined::Joined;
use super::report::{HistoryReport, LogsReport};
use super::section::{Section, check, why_stopped};
use crate::shared::output::formatting::{
    BOLD, and, bytes, counted, fact, listed, paragraph, seconds, table, thousands, width,
};
use crate::shared::output::next_steps::commands;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::runtime::error::Exit;
use crate::shared::runtime::memory;

/// Greatest number of seeded bugs that the text names after the best ones. They share one sentence.
const MOST_OTHER_SUSPECTS: usize = 3;

/// Greatest number of reports in the terminal and on the page. A store of TiKV has thousands of regions.
pub(super) const MOST_SHOWN: usize = 10;

/// Shorter names can be read, and would also match parts of other words.
const SHORTEST_ID: usize = 12;

pub(super) const NO_INVARIANT: &str =
    "This alone breaks no invariant: it may be a bug, or a safe design that the model lacks.";

/// The verdicts on the logs of the servers of one run.
pub(crate) struct ServerLogs {
    /// The command that starts this program.
    pub(crate) program: String,
    pub(crate) protocol: &'static str,
    /// The logs and directories that the user named.
    pub(crate) paths: Vec<PathBuf>,
    /// One report for each format; empty if reading was stopped.
    pub(crate) reports: Arc<[ClusterReport]>,
    /// The violation in the history of the clients, if there is one.
    pub(crate) joined: Option<Joined>,
    /// The reason why the work has ended early.
    pub(crate) stopped: Option<Reason>,
    pub(crate) took: Duration,
}

impl ServerLogs {
    pub(crate) fn is_refused(&self) -> bool {
        self.reports.iter().any(|report| report.verdict == Verdict::Refused)
    }

    /// Returns the reports with refusals and alarms first. Of too many, those with the most elections come next.
    pub(super) fn by_urgency(&self) -> Vec<&ClusterReport> {
        let unrest = |report: &ClusterReport| {
            let elections = report.account.iter().flat_map(|account| &account.elections);
            (!report.errors.is_empty(), elections.map(|one| one.count).sum::<u64>())
        };
        let are_many = self.reports.len() > MOST_SHOWN;
        let mut reports = Vec::from_iter(self.reports.iter());
        reports.sort_by_cached_key(|one| {
            Reverse((
                one.refusal.is_some(),
                !one.alarms.is_empty(),
                are_many.then(|| (one.verdict, unrest(one))),
            ))
        });
        reports
    }

    /// Returns an outcome for each format and cluster. The last one that is shown has the checks of the rest.
    pub(super) fn outcomes(&self) -> Vec<Outcome> {
        // Logs in several formats tell the same run, so a format that suffices for a verdict outweighs one that does
        // not. But a limit may have kept a format from showing a violation.
        let mut formats = self.reports.chunk_by(|one, next| one.format == next.format);
        let suffices = formats.any(|all| all.iter().all(|one| one.verdict == Verdict::Conforms));
        let outcome = |(rank, report): (usize, &ClusterReport)| {
            let verdict = match report.verdict {
                Verdict::Conforms => Some(Exit::Holds),
                Verdict::Refused => Some(Exit::Violated),
                _ if !report.alarms.is_empty() => Some(Exit::Inconclusive),
                _ => (!suffices || self.stopped.is_some()).then_some(Exit::Inconclusive),
            };
            let [class, name] = self.class_and_name(report);
            let took = self.took / self.reports.len() as u32;
            let mut outcome = Outcome::new(self.headline(report), String::new());
            if rank < MOST_SHOWN {
                (outcome.evidence, outcome.details) = (self.evidence(report), self.details(report));
            }
            Outcome { not_checked: report.missing.clone(), ..outcome }
                .with(Check { took, ..check(&class, &name, verdict) })
        };
        let mut all = Vec::from_iter(self.by_urgency().into_iter().enumerate().map(outcome));
        let rest = all.split_off(all.len().min(MOST_SHOWN));
        if let Some(last) = all.last_mut().filter(|_| !rest.is_empty()) {
            let more = counted(rest.len() as u64, "more report");
            last.details += &format!("\n--format json has {more}, with no worse verdict.\n");
            for one in rest {
                last.checks.extend(one.checks);
                last.not_checked.extend(one.not_checked);
            }
        }
        if let Some(reason) =
            self.stopped.filter(|_| all.iter().all(|one| one.exit() == Exit::Holds))
        {
            let when = if all.is_empty() { " while reading" } else { "" };
            all.push(Section::unread(self.name(), reason, &(why_stopped(reason) + when)).outcome);
        }
        all
    }

    /// Identifies the check of a report in the outcome.
    pub(super) fn class_and_name(&self, report: &ClusterReport) -> [String; 2] {
        let cluster = report.cluster.as_ref().map(|cluster| format!(" ({cluster})"));
        [format!("{}.{}", self.protocol, report.format), self.name() + &cluster.unwrap_or_default()]
    }

    /// Names the fields that the verdicts do not cover.
    pub(super) fn unchecked_fields(&self) -> impl Iterator<Item = String> {
        let rows = self.reports.iter().flat_map(|report| unchecked(&report.fields));
        rows.filter(|(_, row)| !row.is_empty()).map(|(_, row)| format!("fields that are {row}"))
    }

    /// `exit` is the verdict on the logs and the `history` together.
    pub(super) fn report(&self, exit: Exit, history: Option<HistoryReport>) -> LogsReport {
        LogsReport {
            schema: SCHEMA,
            protocol: self.protocol,
            verdict: if exit == Exit::Inconclusive { "unknown" } else { exit.name() },
            stopped: self.stopped.map(why_stopped),
            logs: Arc::clone(&self.reports),
            history,
            explanations: self.explanations(),
            seconds: self.took.as_secs_f64(),
            peak_memory_bytes: memory::peak(),
            error: None,
        }
    }

    /// Returns the sentences that explain the violation in the history of the clients.
    pub(super) fn explanations(&self) -> Vec<String> {
        let all = self
            .joined
            .iter()
            .flat_map(|joined| self.reports.iter().map(move |report| (joined, &report.commits)))
            .map(|(joined, commits)| joined.sentences(commits, &|server| self.labelled(server)));
        all.max_by_key(Vec::len).unwrap_or_default()
    }

    /// Replaces the IDs of servers, such as etcd's, by the names that their logs or their clients give them.
    pub(super) fn labelled(&self, text: &str) -> String {
        let lanes =
            self.reports.iter().flat_map(|report| &report.account).flat_map(|one| &one.lanes);
        let is_id =
            |name: &str| name.len() >= SHORTEST_ID && name.bytes().all(|c| c.is_ascii_hexdigit());
        let named = lanes.filter(|lane| is_id(&lane.server) && !lane.label.contains(&lane.server));
        named.fold(text.to_owned(), |text, lane| text.replace(&lane.server, &lane.label))
    }

    /// Returns a name for the files.
    pub(crate) fn name(&self) -> String {
        let name = |path: &PathBuf| path.display().to_string();
        match &self.paths[..] {
            [first, _, _, _, ..] => format!(
                "{} and {}",
                name(first),
                counted(self.paths.len() as u64 - 1, "other file")
            ),
            paths => paths.iter().map(name).collect::<Vec<_>>().join(", "),
        }
    }

    /// Returns the verdict on the logs in one format, as a line without colours.
    pub(crate) fn headline(&self, report: &ClusterReport) -> String {
        let has_formats = [self.reports.first(), self.reports.last()]
            .iter()
            .flatten()
            .any(|other| other.format != report.format);
        let parts: Vec<_> = has_formats
            .then_some(report.format)
            .into_iter()
            .chain(report.cluster.as_deref())
            .collect();
        let format =
            if parts.is_empty() { String::new() } else { format!(" ({})", parts.join(", ")) };
        let verdict = match (report.verdict, &report.unknown) {
            (Verdict::Conforms, _) => format!("conforms to {}", self.protocol),
            (Verdict::Refused, _) => format!("does not conform to {}", self.protocol),
            (_, reason) => {
                let is_stopped = report.explained < report.lines && report.alarms.is_empty();
                format!(
                    "unknown, {}",
                    self.stopped
                        .filter(|_| is_stopped)
                        .map(why_stopped)
                        .or(reason.clone())
                        .unwrap_or_default()
                )
            }
        };
        format!("{}{format}: {verdict}", self.name())
    }

    /// Returns the alarms of the logs in one format, and the line that was refused.
    fn evidence(&self, report: &ClusterReport) -> String {
        let mut text = account::quotes("Alarms", &Vec::from_iter(&report.alarms));
        let Some(refusal) = &report.refusal else { return text };
        text += &refused(refusal, report.unit, &|sentence| self.labelled(sentence));
        let diagnosis = diagnosis(report);
        text += if diagnosis.is_empty() { "" } else { "\n" };
        text.extend(diagnosis.iter().map(|sentence| paragraph("  ", sentence, width())));
        text
    }

    /// Returns the rest of the report on the logs in one format.
    fn details(&self, report: &ClusterReport) -> String {
        let servers = report.servers.iter().filter(|server| server.lines > 0);
        let servers = servers.map(|server| match self.labelled(&server.name) {
            label if label == server.name => label,
            label => format!("{label} ({})", server.name),
        });
        let servers = Vec::from_iter(servers);
        let servers = Vec::from_iter(servers.iter().map(String::as_str));
        let explained = if report.explained == report.lines {
            "all".to_owned()
        } else {
            thousands(report.explained)
        };
        let of = if servers.is_empty() { String::new() } else { format!(" of {}", and(&servers)) };
        let mut text = fact("format", report.format);
        let logs = match report.lines {
            0 => format!("no {} was checked", report.unit),
            lines => format!("{}{of}; {explained} explained", counted(lines, report.unit)),
        };
        text += &fact("logs", &logs);
        if report.skipped > 0 {
            let others = counted(report.skipped, &format!("other {}", report.unit));
            text += &fact("skipped", &format!("{others}, about nothing that the model has"));
        }
        if report.verdict != Verdict::Refused {
            coverage(&report.coverage).iter().for_each(|(name, said)| text += &fact(name, said));
        }
        unchecked(&report.fields).iter().for_each(|(name, said)| text += &fact(name, said));
        if report.verdict == Verdict::Conforms {
            text += &fact("not checked", NOT_IN_LOGS);
        }
        let notes = report.notes.iter().filter(|note| !report.missing.contains(note));
        text.extend(notes.map(|note| fact("note", note)));
        text += &fact(
            "took",
            &format!("{}, peak memory {}", seconds(self.took.as_secs_f64()), bytes(memory::peak())),
        );
        let check = format!("{} check {}", self.program, self.protocol);
        let (told, cited) =
            report.account.as_ref().map(|told| account::text(told, &check)).unwrap_or_default();
        let is_cited = |error: &Quote| {
            cited.iter().any(|clue| {
                clue.moment.at == error.at
                    || clue.problem.is_some() && clue.problem == error.problem
            })
        };
        let errors = Vec::from_iter(report.errors.iter().filter(|error| !is_cited(error)));
        text += &(told + &account::quotes("Errors and warnings that may matter", &errors));
        let suspect = report.refusal.as_ref().and(report.suspects.first());
        let command = suspect.map(|best| [format!("{check} --bug {}", best.bug)]);
        text.extend(command.map(|one| commands("To see what this mistake can lead to", &one)));
        text
    }
}

/// What no log of a server is checked for.
const NOT_IN_LOGS: &str = "reads, leases, and how a candidate is chosen";

fn coverage(coverage: &Coverage) -> Vec<(&'static str, String)> {
    let (taken, untaken): (Vec<_>, Vec<_>) =
        coverage.actions.iter().partition(|action| action.steps > 0);
    let taken: Vec<_> =
        taken.iter().map(|action| format!("{} {}", action.name, thousands(action.steps))).collect();
    let untaken: Vec<_> = untaken.iter().map(|action| action.name).collect();
    let exposed: Vec<_> = coverage.bugs_exposed.iter().map(|exposed| exposed.bug).collect();
    let all = exposed.len() + coverage.bugs_not_exposed.len() + coverage.bugs_beyond_logs.len();
    let bugs = format!("{} of the {all} seeded bugs would have shown in these logs", exposed.len());
    vec![
        ("steps", taken.join(", ")),
        ("never", untaken.join(", ")),
        (
            "coverage",
            if exposed.is_empty() { bugs } else { format!("{bugs}: {}", exposed.join(", ")) },
        ),
    ]
}

/// Returns the rows about the fields that the verdict does not cover. Empty rows are not printed.
fn unchecked(fields: &UncheckedFields) -> [(&'static str, String); 3] {
    let row = |why: &str, names: &[String]| {
        if names.is_empty() { String::new() } else { format!("{why}: {}", listed(names.to_vec())) }
    };
    [
        ("not shown", row("in no line, so not checked", &fields.left_out)),
        ("incomplete", row("missing in some lines", &fields.incomplete)),
        ("ignored", row("not in the format", &fields.unknown)),
    ]
}

/// Returns the kind of a refusal in words.
pub(super) fn charge(refusal: &Refusal, unit: &str) -> String {
    match refusal.invariant {
        Some(invariant) => format!("This {unit} breaks the invariant `{invariant}`"),
        None => format!("No step of the model explains this {unit}"),
    }
}

/// `labelled` replaces the IDs of servers in a sentence.
fn refused(refusal: &Refusal, unit: &str, labelled: &dyn Fn(&str) -> String) -> String {
    let mut text = format!("\n  {BOLD}{}:{BOLD:#}\n    {}\n", charge(refusal, unit), refusal.at);
    text += &paragraph(
        "    ",
        &labelled(&format!(
            "{} {}",
            conformance::subject(&labelled(&refusal.server)),
            refusal.label
        )),
        width(),
    );
    text += "\n";
    text += &paragraph("  ", &format!("Reason: {}.", labelled(&refusal.reason)), width());
    text.extend(refusal.earlier.iter().map(|earlier| format!("  Compare {earlier}.\n")));
    if refusal.invariant.is_none() {
        text += &paragraph("  ", NO_INVARIANT, width());
    }
    if !refusal.fields.is_empty() {
        let head = ["  field", "in the log", "in the model"].map(str::to_owned).to_vec();
        let rows = refusal
            .fields
            .iter()
            .map(|one| vec![format!("  {}", one.field), compact(&one.seen), compact(&one.model)]);
        text += &format!("\n{}", table(&[head].into_iter().chain(rows).collect::<Vec<_>>()));
    }
    if !refusal.nearest.is_empty() {
        text += "\n  Nearest steps:\n";
        refusal.nearest.iter().for_each(|near| {
            text += &paragraph("    - ", &format!("{}: {}", near.step, near.fault), width())
        });
    }
    text
}

/// Returns the sentences about the seeded bugs that explain a refused line.
pub(super) fn diagnosis(report: &ClusterReport) -> Vec<String> {
    let unit = report.unit;
    if report.diagnosis_stopped {
        return vec![format!(
            "The search for a seeded bug that explains this {unit} was stopped before its end."
        )];
    }
    let (best, others) =
        report.suspects.split_at(report.suspects.partition_point(|suspect| suspect.rank == 1));
    let Some(first) = best.first() else {
        if report.refusal.as_ref().is_some_and(|refusal| refusal.invariant.is_some()) {
            return Vec::new();
        }
        return vec![format!("No seeded bug of the model explains this {unit}.")];
    };
    let files: std::collections::BTreeSet<_> =
        report.servers.iter().flat_map(|server| &server.files).collect();
    let at = |place: &conformance::Location| {
        if files.len() == 1 { format!("{unit} {}", place.line) } else { place.to_string() }
    };
    let times = |suspect: &Suspect| {
        if suspect.flawed_steps == 1 {
            "once".to_owned()
        } else {
            format!("{} times", thousands(suspect.flawed_steps))
        }
    };
    let reach = |suspect: &Suspect| match &suspect.until {
        None => format!("all {}", counted(report.lines, unit)),
        Some(until) => format!("the {unit}s before {}", at(until)),
    };
    let names: Vec<_> = best.iter().map(|suspect| format!("`{}`", suspect.bug)).collect();
    let (tie, subject) = if best.len() > 1 {
        (", which explain it equally well", "Each of these mistakes")
    } else {
        ("", "This mistake")
    };
    let place = if first.flawed_steps == 1 { "at" } else { "first at" };
    let mut sentences = vec![format!(
        "This looks like {}{tie}: {}, {place} {}. {subject} explains {}.",
        names.join(" or "),
        times(first),
        at(&first.first),
        reach(first)
    )];
    sentences.extend(best.iter().map(|suspect| format!("`{}`: {}", suspect.bug, suspect.summary)));
    let other = |suspect: &Suspect| {
        format!("`{}` ({}, explains {})", suspect.bug, times(suspect), reach(suspect))
    };
    let others: Vec<_> = others.iter().take(MOST_OTHER_SUSPECTS).map(other).collect();
    sentences.extend((!others.is_empty()).then(|| format!("Less likely: {}.", others.join(", "))));
    sentences
}
