//! Notes and warnings about a recording: the assumptions on which its verdict depends, the parts that are not
//! judged, and the work for which there was no time. The terminal, the JSON and the page use these texts.

use std::collections::BTreeMap;

use history::{FailedCas, History, LeftOut, NilRead, Outcome, WarningKind};
use linearize::Level;

use crate::shared::output::formatting::{and, counted, thousands};

/// Facts about a verdict that were found after it.
#[derive(Clone, Debug, Default)]
pub(crate) struct Remarks {
    /// The states of a user's model, up to the first operation that does not fit.
    pub(crate) states: Option<consistency::judge::KeyStates>,
    /// Number of keys for which `--any-initial` has assumed another initial value than the usual one of the
    /// object.
    pub(crate) first_values: usize,
    pub(crate) nil_reads: Option<NilReads>,
    /// Conventions under which the verdict would be the opposite.
    pub(crate) depends_on: Vec<OtherConventions>,
    /// Option that allows another initial value, with which the recording would be linearizable. `None` if
    /// there is no such option.
    pub(crate) better_initial: Option<&'static str>,
    pub(crate) undone: Vec<Undone>,
    /// After a violation, what is lost in the end.
    pub(crate) losses: Option<consistency::workloads::WorkloadReport>,
}

/// Reads that returned nil, in a recording where such a read may have found any value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct NilReads {
    pub(crate) count: u64,
    /// Whether the recording would also be linearizable if nil meant that there was no value. `None` if the
    /// time was too short to find out.
    pub(crate) holds_strictly: Option<bool>,
}

/// Conventions that differ from those by which a recording was judged. `None` stands for no difference.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct OtherConventions {
    pub(crate) nil_read: Option<NilRead>,
    pub(crate) failed_cas: Option<FailedCas>,
}

impl OtherConventions {
    /// Returns the options that choose these conventions.
    pub(super) fn options(self) -> String {
        let of_nil = self.nil_read.map(|meaning| format!("--nil-read {}", nil_read(meaning)));
        let of_cas = self.failed_cas.map(|meaning| format!("--failed-cas {}", failed_cas(meaning)));
        of_nil.into_iter().chain(of_cas).collect::<Vec<_>>().join(" ")
    }

    fn meaning(self) -> String {
        let of_nil = self.nil_read.map(|meaning| match meaning {
            NilRead::Wildcard => "a read of nil may stand for any value",
            NilRead::Value => "a read of nil means that there was no value",
        });
        let of_cas = self.failed_cas.map(|meaning| match meaning {
            FailedCas::Absent => "a failed compare-and-set proves nothing",
            FailedCas::Observed => "a failed compare-and-set has found another value",
        });
        and(&of_nil.into_iter().chain(of_cas).collect::<Vec<_>>())
    }
}

/// Returns the name of a convention, as `--nil-read` takes it.
pub(super) fn nil_read(meaning: NilRead) -> &'static str {
    match meaning {
        NilRead::Wildcard => "wildcard",
        NilRead::Value => "value",
    }
}

/// Returns the name of a convention, as `--failed-cas` takes it.
pub(super) fn failed_cas(meaning: FailedCas) -> &'static str {
    match meaning {
        FailedCas::Absent => "absent",
        FailedCas::Observed => "observed",
    }
}

/// Work after the verdict for which there was no time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Undone {
    FirstViolation,
    MinimalCore,
    Conventions,
    InitialValues,
    WeakerLevels,
}

impl Undone {
    /// Returns the name in the JSON, and the words for people.
    pub(super) fn words(self) -> (&'static str, &'static str) {
        match self {
            Undone::FirstViolation => ("first-violation", "find the first line without an order"),
            Undone::MinimalCore => {
                ("minimal-core", "find the fewest operations that contradict each other")
            }
            Undone::Conventions => {
                ("conventions", "try other values of --nil-read and --failed-cas")
            }
            Undone::InitialValues => ("initial-values", "try other initial values"),
            Undone::WeakerLevels => ("weaker-levels", "judge all weaker levels"),
        }
    }
}

impl Remarks {
    /// Returns notes about the assumptions on which a verdict on `level` depends. `holds` says that the recording
    /// keeps the level.
    pub(super) fn notes(&self, level: Level, holds: bool) -> Vec<String> {
        let verdict = |holds: bool| match (level, holds) {
            (Level::Linearizable, true) => "is linearizable".to_owned(),
            (Level::Linearizable, false) => "is not linearizable".to_owned(),
            (_, true) => format!("keeps {}", level.name()),
            (_, false) => format!("breaks {}", level.name()),
        };
        let first = (self.first_values > 0).then(|| {
            let keys = counted(self.first_values as u64, "key");
            format!(
                "the operations show that {keys} had another initial value than usual, which \
                 --any-initial allows"
            )
        });
        let nil = self.nil_reads.map(|NilReads { count, holds_strictly }| {
            let strictly = match holds_strictly {
                Some(true) => "the verdict is the same".to_owned(),
                Some(false) => format!("the recording {}", verdict(false)),
                None => "the verdict is unknown, because judging took too long".to_owned(),
            };
            format!(
                "{} returned nil, which may stand for any value; if it means that there was no \
                 value (--nil-read value), {strictly}",
                counted(count, "read")
            )
        });
        let is_told =
            |other: &&OtherConventions| self.nil_reads.is_some() && other.failed_cas.is_none();
        let others = self.depends_on.iter().filter(|other| !is_told(other)).map(|other| {
            format!(
                "if {} ({}), the recording {}",
                other.meaning(),
                other.options(),
                verdict(!holds)
            )
        });
        first.into_iter().chain(nil).chain(others).collect()
    }

    /// Says for which work there was no time, and how to get it done.
    pub(super) fn undone(&self) -> Option<String> {
        let all: Vec<_> = self.undone.iter().map(|undone| undone.words().1).collect();
        let all = (!all.is_empty()).then(|| all.join(", or to "))?;
        Some(format!("there was no time to {all}; allow more with --explain-time 1min"))
    }
}

/// A warning about a recording, or a notice about a part of it that is not judged.
#[derive(Clone, serde::Serialize)]
pub(crate) struct Warning {
    file: String,
    line: u32,
    count: u64,
    pub message: String,
}

impl Warning {
    /// Returns a warning if the system has refused most operations, because the verdict then covers only the rest.
    pub fn of_refusals(history: &History) -> Option<Warning> {
        let mut errors: BTreeMap<&str, (u64, usize)> = BTreeMap::new();
        for (index, operation) in history.operations.iter().enumerate() {
            if matches!(operation.outcome, Outcome::Failed { .. })
                && let Some(error) = history.names.refusal(operation.result)
            {
                errors.entry(error).or_insert((0, index)).0 += 1;
            }
        }
        let refused = errors.values().map(|(times, _)| times).sum();
        let (error, &(_, first)) = errors.iter().max_by_key(|(_, (times, _))| *times)?;
        Some(Warning {
            file: history.file_of(first).unwrap_or_default().to_owned(),
            line: history.operations[first].line,
            count: refused,
            message: mostly_refused(refused, history.operations.len() as u64, error)?,
        })
    }

    pub fn of_reader(history: &History) -> Vec<Warning> {
        // These are left out of the operations, but held against the guarantees of the store.
        let checked = [LeftOut::Watch, LeftOut::OldRevision].map(WarningKind::LeftOut);
        let warnings =
            history.warnings.iter().filter(|warning| !checked.contains(&warning.kind)).map(
                |warning| {
                    let (file, line, count) = (warning.file.clone(), warning.line, warning.count);
                    Warning { file, line, count, message: describe(warning.kind) }
                },
            );
        let notices = history.notices.iter().map(|notice| {
            let (file, line, count) = (notice.file.clone(), notice.line, notice.count);
            Warning { file, line, count, message: notice.message.clone() }
        });
        warnings.chain(notices).collect()
    }
}

fn describe(kind: WarningKind) -> String {
    let what = match kind {
        WarningKind::UsedAfterUnknown => {
            "a process calls an operation, although the outcome of its previous one is unknown"
        }
        WarningKind::Overlap => "a process has two operations at once",
        WarningKind::Tie => {
            "an operation returns at the same time at which another one is called; the two are \
             judged as concurrent"
        }
        WarningKind::OtherLine => "a line is not about an operation",
        WarningKind::LeftOut(_) | WarningKind::Weakened(_) => &kind.to_string(),
    };
    what.to_owned()
}

/// Returns the warnings about a recording, one line for each kind, with its first place and its frequency.
pub(crate) fn warnings(history: &History) -> Vec<String> {
    let line = |Warning { file, line, count, message }| match count {
        1 => format!("{file}:{line}: {message}"),
        _ => format!("{file}:{line}: {message} ({} times)", thousands(count)),
    };
    Warning::of_reader(history).into_iter().map(line).collect()
}

/// Returns a sentence if more than half of `all` operations were refused. `error` is the most common reason.
pub(crate) fn mostly_refused(refused: u64, all: u64, error: &str) -> Option<String> {
    (refused > all / 2).then(|| {
        format!(
            "most operations were refused ({} of {}), and a verdict covers only the others; most common error: \
             `{error}`",
            thousands(refused),
            thousands(all)
        )
    })
}
