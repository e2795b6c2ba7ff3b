//! The report on transactions that were judged against the isolation levels.

use std::path::Path;
use std::time::Duration;

use consistency::guarantees;
use consistency::isolation::{
    Anomaly, Finding, Isolation, IsolationReport, Level, OBJECT, Options, Timing, Undecided,
    Verdict,
};
use consistency::judge::JudgeOptions;
use explorer::HistoryPage;
use history::{Format, History, NilRead, Outcome, Value};

use super::judged::{self, Judged, WORDS};
use super::report::{AnomalyReport, AssumptionReport, Evidence, LevelReport, TransactionsReport};
use super::violation::{bars, has_several_files, recorded_place};
use crate::shared::output::formatting::{
    BOLD, DIM, and, counted, fact, fitted_table, padded, paragraph, thousands, width,
};
use crate::shared::output::json::Pairs;

/// The name by which reports call the checker of isolation levels.
const ENGINE: &str = "dependencies";

/// Largest number of transactions that are drawn for an example. The JSON has all of them.
const MOST_DRAWN: usize = 30;

/// Transactions with their verdicts.
pub(crate) struct Transactions {
    pub(crate) history: History,
    pub(crate) options: Options,
    pub(crate) report: IsolationReport,
    /// Options with which the level would be kept.
    pub(crate) depends_on: Vec<&'static str>,
}

impl Judged for Transactions {
    fn history(&self) -> &History {
        &self.history
    }

    fn verdict(&self) -> judged::Verdict {
        let level = self.options.level.name();
        match self.result() {
            Verdict::Kept => judged::Verdict::kept(level),
            Verdict::Broken => {
                let finding = self.report.main_finding(self.options.level);
                let because = finding
                    .map(|one| format!(": {}, in {}", titled(one), lines(&self.history, one)));
                judged::Verdict::broken(level, because.unwrap_or_default())
            }
            open => {
                let (name, text) = open.reason(&self.history).unwrap_or_default();
                judged::Verdict::unknown(level, name, text)
            }
        }
    }

    fn facts(&self) -> String {
        let (history, report) = (&self.history, &self.report);
        let (kinds, versions) = match self.workload() {
            "list-append" => ("lists", "the reads show their order, and nothing is assumed"),
            _ if self.options.assumptions.is_empty() => (
                "registers",
                "no order of a register's values is assumed; every order is considered",
            ),
            _ => (
                "registers",
                "every order of a register's values is considered that the assumptions allow",
            ),
        };
        let kinds = if self.workload() == "mixed" { "lists and registers" } else { kinds };
        let seen = (report.proved_by_reads > 0)
            .then(|| format!(" ({} seen by reads)", thousands(report.proved_by_reads as u64)));
        let counts = format!(
            "{}, {} failed, {} pending{}, {}",
            counted(history.operations.len() as u64, "transaction"),
            thousands(self.failed() as u64),
            thousands(history.pending() as u64),
            seen.unwrap_or_default(),
            counted(history.keys() as u64, "key"),
        );
        let mut text = fact("object", &format!("transactions on {kinds}"))
            + &fact("format", history.format.name());
        text += &fact("operations", &counts);
        text += &fact("versions", versions);
        text.extend(
            self.assumptions()
                .iter()
                .map(|(name, meaning)| fact("assumed", &format!("{name}: {meaning}"))),
        );
        text
    }

    fn engines(&self) -> String {
        ENGINE.to_owned()
    }

    fn elapsed(&self) -> Duration {
        self.report.elapsed
    }

    fn other_levels(&self) -> String {
        let strongest = Vec::from_iter(self.report.strongest_kept().into_iter().map(Level::name));
        match self.report.findings.is_empty() || strongest.is_empty() {
            true => String::new(),
            false => fact("strongest", &format!("keeps {}", and(&strongest))),
        }
    }

    fn notes(&self) -> Vec<String> {
        let name = self.options.level.name();
        let others = self.depends_on.iter().map(|option| {
            let condition = if *option == "--any-initial" {
                "; this is right only if the rows existed before it"
            } else {
                ""
            };
            format!("with {option}, the recording keeps {name}{condition}")
        });
        let has_initial =
            self.options.any_initial || self.history.conventions.initial != Value::Nil;
        let of_lists = (has_initial && self.report.lists > 0)
            .then(|| "initial values are only for registers; each list began empty".to_owned());
        let mut open = self.checked().filter_map(|(_, verdict)| verdict.reason(&self.history));
        let open = open.next().filter(|_| !matches!(self.result(), Verdict::Unknown(_))).map(|(name, text)| match name {
            "steps" | "time" => "the search for some levels was cut short; ask for one with --level, or allow more with --explain-time 1min".to_owned(),
            _ => format!("some levels are unknown: {text}"),
        });
        self.of_clock()
            .into_iter()
            .chain(self.of_earlier_rows())
            .chain(self.of_similar_level())
            .chain(of_lists)
            .chain(others)
            .chain(open)
            .collect()
    }

    #[cfg(feature = "record")]
    fn named_violations(&self) -> Vec<super::judged::NamedViolation> {
        self.named()
    }

    fn evidence(&self) -> String {
        let main = self.report.main_finding(self.options.level);
        main.map(|one| self.argument(one) + &self.further()).unwrap_or_default() + &self.levels()
    }

    fn report(&self, level: &'static str) -> LevelReport {
        let Transactions { history, report, .. } = self;
        let levels = report.verdicts.iter().map(|(level, verdict)| (level.name(), verdict.name()));
        let assumption = |(name, text)| AssumptionReport { name, text };
        LevelReport {
            object: OBJECT,
            operations: history.operations.len(),
            keys: history.keys(),
            engine: self.engines(),
            evidence: Evidence::Transactions(TransactionsReport {
                workload: self.workload(),
                level,
                levels: Pairs(levels.collect()),
                strongest: report.strongest_kept().into_iter().map(Level::name).collect(),
                anomalies: report
                    .findings
                    .iter()
                    .map(|one| AnomalyReport::of(history, one))
                    .collect(),
                assumptions: self.assumptions().into_iter().map(assumption).collect(),
                failed: self.failed(),
                pending_seen: report.proved_by_reads,
                depends_on: self.depends_on.clone(),
            }),
        }
    }

    fn witness(&self) -> Result<Vec<Vec<u32>>, &'static str> {
        match (&self.report.order, self.result()) {
            (Some(order), _) => Ok(vec![order.clone()]),
            (None, Verdict::Kept) => Err("--witness needs snapshot isolation or a stronger level"),
            (None, _) => Err("no order was found"),
        }
    }

    fn page(
        &self,
        store: &guarantees::GuaranteeReport,
        _: Option<&JudgeOptions<'_>>,
    ) -> HistoryPage {
        let Transactions { history, report, options, .. } = self;
        let mut page = HistoryPage::of_isolation(history, report, options.level, &WORDS, store);
        for one in &options.assumptions {
            page.warnings.push(format!("assumed: {}: {}", one.name(), one.summary()));
        }
        page
    }

    #[cfg(feature = "explore")]
    fn for_server(self: Box<Self>) -> explorer::Recording {
        explorer::Recording::of_transactions(self.history, &self.report, self.options.level, WORDS)
    }
}

impl Transactions {
    /// Returns the verdict for the level that the user asked for.
    pub(crate) fn result(&self) -> Verdict {
        self.report.verdict(self.options.level)
    }

    /// Returns the workload: `list-append`, `rw-register`, or `mixed` for both.
    fn workload(&self) -> &'static str {
        match (self.report.lists, self.report.registers) {
            (0, _) => "rw-register",
            (_, 0) => "list-append",
            _ => "mixed",
        }
    }

    fn failed(&self) -> usize {
        self.history
            .operations
            .iter()
            .filter(|one| matches!(one.outcome, Outcome::Failed { .. }))
            .count()
    }

    /// Returns each assumption on which the verdicts rest: its name, and its meaning with its option.
    fn assumptions(&self) -> Vec<(&'static str, String)> {
        let conventions = &self.history.conventions;
        if self.workload() == "list-append" && conventions.nil_read == NilRead::Value {
            return Vec::new();
        }
        let initial = match self.options.any_initial {
            true => "each register may have begun with any value (--any-initial)".to_owned(),
            false => format!(
                "each register began with {} (--initial, --any-initial)",
                self.history.names.show(conventions.initial)
            ),
        };
        let nil = match conventions.nil_read {
            NilRead::Value => "a read of nil has found no value (--nil-read)",
            NilRead::Wildcard => "a read of nil may have found any value (--nil-read)",
        };
        let named = self
            .options
            .assumptions
            .iter()
            .map(|one| (one.name(), format!("{} (--assume)", one.summary())));
        [("initial-state", initial), ("nil-read", nil.to_owned())]
            .into_iter()
            .chain(named)
            .collect()
    }

    /// Returns the verdicts without those on real time, if there is no clock.
    fn checked(&self) -> impl Iterator<Item = &(Level, Verdict)> {
        self.report
            .verdicts
            .iter()
            .filter(|(level, _)| Level::strongest_for(&self.history).implies(*level))
    }

    fn of_clock(&self) -> Option<String> {
        let has_lines = matches!(self.history.format, Format::JepsenEdn | Format::JepsenLog);
        let hint = if has_lines {
            "; if the lines are in the order of time, give --clock order"
        } else {
            ""
        };
        let note = "without a clock, only the order within each process counts, and real time is not checked";
        self.history.has_no_clock.then(|| format!("{note}{hint}"))
    }

    /// Returns a note if values that nobody wrote may be older than the recording.
    fn of_earlier_rows(&self) -> Option<String> {
        self.report.findings.iter().find(|finding| finding.anomaly == Anomaly::GarbageRead)?;
        let advice = match self.report.unwritten[..] {
            _ if self.report.registers == 0 && self.report.lists > 0 => {
                "record again with empty lists".to_owned()
            }
            _ if self.options.any_initial => return None,
            [value @ Value::Int(_)] if value != self.history.conventions.initial => {
                format!("add --initial {}", self.history.names.show(value))
            }
            _ => "use --any-initial".to_owned(),
        };
        Some(format!(
            "a read returned a value that nobody wrote; if the rows existed before the recording, {advice}; \
             if other files have the writes, name them all"
        ))
    }

    /// Returns a note if the name of the level often means another level, which has the opposite verdict.
    fn of_similar_level(&self) -> Option<String> {
        let level = self.options.level;
        let (name, other, verdict) = match (level.isolation, self.result()) {
            (Isolation::RepeatableRead, Verdict::Broken) => (
                "PostgreSQL's REPEATABLE READ",
                Level { isolation: Isolation::Snapshot, ..level },
                Verdict::Kept,
            ),
            (Isolation::Causal, Verdict::Kept) => (
                "causal consistency usually",
                Level { timing: Timing::Sessions, ..level },
                Verdict::Broken,
            ),
            _ => return None,
        };
        (self.report.verdict(other) == verdict)
            .then(|| format!("{name} means {}, which is {}", other.name(), verdict.name()))
    }

    /// Returns the table of all levels, unless they all have one verdict.
    fn levels(&self) -> String {
        if self.checked().all(|(_, verdict)| {
            verdict.name() == self.result().name()
                || *verdict == Verdict::Unknown(Undecided::NotAsked)
        }) {
            return String::new();
        }
        let mut rows =
            vec![["", "alone", "with sessions", "with real time"].map(str::to_owned).to_vec()];
        for &isolation in Isolation::ALL {
            let verdicts = Timing::ALL
                .iter()
                .map(|&timing| self.report.verdict(Level { timing, isolation }).name());
            rows.push(
                [Level { timing: Timing::Any, isolation }.name()]
                    .into_iter()
                    .chain(verdicts)
                    .map(str::to_owned)
                    .collect(),
            );
        }
        if self.history.has_no_clock {
            rows.iter_mut().for_each(|row| row.truncate(3));
        }
        format!("\n{}", fitted_table(&rows).concat())
    }

    /// Shows the transactions of a finding with bars for their times, and tells its argument.
    fn argument(&self, finding: &Finding) -> String {
        let history = &self.history;
        let head = format!(
            "Found: {}. This breaks {}.",
            titled(finding),
            broken_levels(self.options.level, finding.level)
        );
        let mut text = format!("\n{BOLD}{}{BOLD:#}\n\n", paragraph("", &head, width()).trim_end());
        let drawn = &finding.transactions[..finding.transactions.len().min(MOST_DRAWN)];
        let of = |place: &u32| &history.operations[*place as usize];
        let extents: Vec<_> = drawn.iter().map(of).map(|one| (one.call, one.end())).collect();
        for (index, (place, bar)) in drawn.iter().zip(bars(&extents)).enumerate() {
            let name = padded(&format!("T{}", index + 1), 1 + drawn.len().to_string().len());
            let bar = if history.has_no_clock { String::new() } else { format!("{bar}  ") };
            let process = history.names.show(history.names.process(of(place).process));
            let whereabouts = format!("process {process}{}", file_and_line(history, *place));
            text += &format!(
                "  {BOLD}{name}{BOLD:#}  {bar}{} {DIM}({whereabouts}){DIM:#}\n",
                finding.describe(history, *place)
            );
        }
        if let more @ 1.. = finding.transactions.len() - drawn.len() {
            text += &format!("  … and {}\n", counted(more as u64, "more transaction"));
        }
        text += "\n";
        text.extend(finding.sentences.iter().map(|sentence| paragraph("  ", sentence, width())));
        if !finding.is_minimal {
            text += &paragraph(
                "  ",
                "There was no time to find out whether all these transactions are needed.",
                width(),
            );
        }
        text
    }

    /// Lists the findings except for the main one, with one example each.
    fn further(&self) -> String {
        let others = self.report.further_findings(self.options.level).into_iter();
        let line = |other: &Finding| {
            let text = format!(
                "{}, in {}; breaks {}",
                titled(other),
                lines(&self.history, other),
                other.level.name()
            );
            paragraph("  - ", &text, width())
        };
        let list: String = others.map(line).collect();
        if list.is_empty() {
            return list;
        }
        format!(
            "\n{BOLD}Further anomalies{BOLD:#} {DIM}(--format json has their arguments){DIM:#}\n{list}"
        )
    }
}

/// Names the level that was asked for, if an example breaks it, and the weakest one that the example breaks.
fn broken_levels(asked: Level, weakest: Level) -> String {
    match (asked.implies(weakest), weakest.implies(asked)) {
        (true, true) => asked.name().to_owned(),
        (true, false) => format!("{}, and even {}", asked.name(), weakest.name()),
        (false, _) => weakest.name().to_owned(),
    }
}

/// Returns the name of a finding's anomaly with its meaning, and the number of its examples.
fn titled(finding: &Finding) -> String {
    let count = finding
        .count
        .filter(|count| *count > 1)
        .map(|count| format!(", {} times", thousands(count as u64)));
    finding.title() + &count.unwrap_or_default()
}

/// Returns the file and the line of a transaction, after a comma. The only file of a recording needs no directory.
fn file_and_line(history: &History, place: u32) -> String {
    match history.file_of(place as usize).map(Path::new).and_then(Path::file_name) {
        Some(name) if !has_several_files(history) => {
            format!(", {}:{}", name.display(), history.line_of(place as usize))
        }
        _ => recorded_place(history, place),
    }
}

/// Names the lines of the first transactions of a finding.
fn lines(history: &History, finding: &Finding) -> String {
    /// The names are part of a headline. The drawing below it has all transactions.
    const MOST_NAMED: usize = 5;
    let place = |place: &u32| recorded_place(history, *place).replacen(", ", "", 1);
    let mut all: Vec<String> = finding.transactions.iter().take(MOST_NAMED).map(place).collect();
    all.extend((finding.transactions.len() > MOST_NAMED).then(|| "others".to_owned()));
    and(&all.iter().map(String::as_str).collect::<Vec<_>>())
}
