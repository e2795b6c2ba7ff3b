//! The report on single operations that were judged against a consistency level.

use std::time::Duration;

use consistency::guarantees;
use consistency::judge::{Answer, Judge, JudgeOptions, Judgement, Unproved, Weaker};
use explanations::ShortReason;
use explorer::HistoryPage;
use history::{FailedCas, History, NilRead};

use super::contradiction_explanation::describe;
use super::judged::{Judged, Verdict, WORDS};
use super::remarks::{NilReads, Remarks, failed_cas};
use super::report::{
    CoreReport, Evidence, LevelReport, NilReadsReport, OperationReport, OperationsReport,
};
use super::section::why_stopped;
use super::{violation, workload};
use crate::shared::output::formatting::{and, counted, fact, paragraph, thousands, width};
use crate::shared::output::json::Pairs;

/// Verdict on a recording in which no violation was found, although one is possible: some writes could not be
/// judged exactly, and were replaced by operations that allow more results.
const WEAKENED: &str = "because some writes could only be judged approximately; no violation \
                        was found";

/// Single operations with their verdict.
pub(crate) struct Operations {
    /// The recording. After the recorded operations come writes that stand for assumed initial values of keys.
    pub(crate) history: History,
    /// Number of recorded operations.
    pub(crate) recorded: usize,
    pub(crate) object: &'static dyn Judge,
    pub(crate) judgement: Judgement,
    /// The reason for a violation in one sentence, if its core is too large to be read.
    pub(crate) reason: Option<ShortReason>,
    pub(crate) remarks: Remarks,
}

impl Operations {
    /// Returns the name of the object if it is built in. A user's object may have the name of a built-in one.
    pub(crate) fn built_in_name(&self) -> Option<&'static str> {
        let built_in =
            consistency::OBJECTS.iter().find(|one| one.summary() == self.object.summary());
        built_in.map(|one| one.name())
    }

    fn losses(&self) -> Option<String> {
        self.remarks.losses.as_ref().map(|report| workload::losses(&self.history, report))
    }
}

impl Judged for Operations {
    fn history(&self) -> &History {
        &self.history
    }

    fn verdict(&self) -> Verdict {
        let level = self.judgement.level.name();
        let because = |operations: &[u32]| match &self.reason {
            Some(reason) => format!(". {}", reason.sentence),
            None => violation::in_one_line(&self.history, operations),
        };
        match &self.judgement.answer {
            Answer::Linearizable(_) => Verdict { level, ..Verdict::kept("linearizable") },
            Answer::Kept(_) => Verdict::kept(level),
            Answer::NotLinearizable(core) => Verdict::broken(level, because(&core.operations)),
            Answer::Broken(operations) => Verdict::broken(level, because(operations)),
            Answer::Unknown(reason) => {
                Verdict::cut_short(level, reason.name(), &why_stopped(*reason))
            }
            Answer::Contradictory(mistake) => Verdict::cut_short(level, "error", mistake),
            Answer::Weakened => match Unproved::of(&self.history) {
                Unproved { name, message: Some(why), .. } => {
                    Verdict::unknown(level, name, why.into())
                }
                Unproved { name, .. } => Verdict::cut_short(level, name, WEAKENED),
            },
        }
    }

    fn facts(&self) -> String {
        let Operations { history, recorded, judgement, .. } = self;
        let initial = history.names.show(history.conventions.initial);
        let object = format!("{}, initial value {initial}", self.object.name());
        let format = format!(
            "{}; a read of nil means {}, a failed compare-and-set {}",
            history.format.name(),
            match history.conventions.nil_read {
                NilRead::Wildcard => "any value",
                NilRead::Value => "no value",
            },
            match history.conventions.failed_cas {
                FailedCas::Absent => "is ignored",
                FailedCas::Observed => "found another value",
            },
        );
        let operations = format!(
            "{}, {} pending, {}",
            thousands(*recorded as u64),
            thousands(history.pending() as u64),
            counted(judgement.keys.unwrap_or(1) as u64, "key"),
        );
        let (object, format) = match history.is_verbatim() {
            true => (self.object.summary().to_owned(), String::new()),
            false => (object, format),
        };
        fact("object", &object) + &fact("format", &format) + &fact("operations", &operations)
    }

    fn engines(&self) -> String {
        let judgement = &self.judgement;
        match (&judgement.engines[..], &judgement.answer) {
            ([], Answer::Unknown(_)) => "no engine, because a limit was reached first,".to_owned(),
            ([], _) if self.history.why_inconclusive.is_some() => {
                "no engine, because the meaning is in doubt,".to_owned()
            }
            ([], _) => "no engine, because there is nothing to order,".to_owned(),
            (engines, _) => engines.join(" and "),
        }
    }

    fn elapsed(&self) -> Duration {
        self.judgement.elapsed
    }

    fn other_levels(&self) -> String {
        fact("weaker", &weaker(&self.judgement))
            + &fact("in the end", &self.losses().unwrap_or_default())
    }

    fn notes(&self) -> Vec<String> {
        let Judgement { answer, level, .. } = &self.judgement;
        self.remarks.notes(*level, matches!(answer, Answer::Linearizable(_) | Answer::Kept(_)))
    }

    fn remarks(&self) -> Vec<String> {
        let options = self.remarks.depends_on.iter().map(|other| other.options());
        let options = options.chain(self.remarks.better_initial.map(str::to_owned));
        options.map(|option| format!("the verdict is the opposite with {option}")).collect()
    }

    fn undone(&self) -> Option<String> {
        self.remarks.undone()
    }

    fn judgement(&self) -> Option<&Judgement> {
        Some(&self.judgement)
    }

    #[cfg(feature = "record")]
    fn named_violations(&self) -> Vec<super::judged::NamedViolation> {
        self.named()
    }

    fn evidence(&self) -> String {
        let Operations { history, judgement, remarks, .. } = self;
        let mut text = String::new();
        if self.reason.is_none() {
            let summary = explanations::summary(judgement, history, describe);
            text.extend(summary.as_ref().map(violation::sentence));
        }
        match &judgement.answer {
            Answer::NotLinearizable(core) => {
                text += &match &self.reason {
                    Some(reason) => violation::short_reason(history, reason),
                    None => violation::contradiction(history, core),
                };
                text.extend(
                    remarks
                        .states
                        .iter()
                        .filter_map(|states| violation::last_steps(history, states)),
                );
                if let Some(option) = remarks.better_initial {
                    let advice = format!(
                        "If keys had another initial value than {}, judge the recording with {option}: \
                     it is then linearizable.",
                        history.names.show(history.conventions.initial)
                    );
                    text += &paragraph("  ", &advice, width());
                }
            }
            Answer::Broken(operations) => text += &violation::broken_level(history, operations),
            _ => {}
        }
        text
    }

    fn report(&self, level: &'static str) -> LevelReport {
        let Operations { history, judgement, reason, remarks, .. } = self;
        let (core, broken_by) = match &judgement.answer {
            Answer::NotLinearizable(core) => {
                (Some(CoreReport::of(history, core, reason.as_ref())), None)
            }
            Answer::Broken(operations) => (None, Some(OperationReport::all(history, operations))),
            _ => (None, None),
        };
        let weaker = judgement.weaker.iter().map(|(level, weaker)| match weaker {
            Weaker::Kept => (level.name(), "kept"),
            Weaker::Broken => (level.name(), "broken"),
            Weaker::Unknown(_) => (level.name(), "unknown"),
        });
        let nil_reads = |NilReads { count, holds_strictly }| NilReadsReport {
            count,
            strict_verdict: match holds_strictly {
                Some(true) => "linearizable",
                Some(false) => "not-linearizable",
                None => "unknown",
            },
        };
        LevelReport {
            object: self.object.name(),
            operations: self.recorded,
            keys: judgement.keys.unwrap_or(1),
            engine: judgement.engines.join("+"),
            evidence: Evidence::Operations(OperationsReport {
                core,
                level,
                weaker: (!judgement.weaker.is_empty()).then(|| Pairs(weaker.collect())),
                broken_by,
                in_the_end: self.losses(),
                failed_cas: failed_cas(history.conventions.failed_cas),
                protocol_events: history.events.len(),
                first_values: remarks.first_values,
                nil_reads: remarks.nil_reads.map(nil_reads),
                better_initial: remarks.better_initial,
                depends_on: remarks.depends_on.iter().map(|other| other.options()).collect(),
                undone: remarks.undone.iter().map(|undone| undone.words().0).collect(),
            }),
        }
    }

    fn witness(&self) -> Result<Vec<Vec<u32>>, &'static str> {
        let mut orders = match &self.judgement.answer {
            Answer::Linearizable(orders) => orders.clone(),
            Answer::Kept(Some(order)) => vec![order.clone()],
            Answer::Kept(None) => {
                return Err(
                    "--witness is only possible for the levels linearizable and sequential",
                );
            }
            _ => return Err("no order was found"),
        };
        for order in &mut orders {
            order.retain(|&place| (place as usize) < self.recorded);
        }
        Ok(orders)
    }

    fn page(
        &self,
        store: &guarantees::GuaranteeReport,
        for_states: Option<&JudgeOptions<'_>>,
    ) -> HistoryPage {
        let Operations { history, object, judgement, .. } = self;
        let mut page = HistoryPage::of_judgement(
            history,
            *object,
            judgement,
            self.reason.as_ref(),
            &WORDS,
            store,
        );
        page.in_the_end = self.losses();
        if let Some(options) = for_states {
            page.add_states(history, *object, options);
        }
        page
    }

    #[cfg(feature = "explore")]
    fn for_server(self: Box<Self>) -> explorer::Recording {
        explorer::Recording::new(self.history, self.object, &self.judgement, WORDS)
    }
}

/// Lists the consistency levels that are weaker than linearizability: those that the recording satisfies,
/// those that it violates, and those that were not decided.
fn weaker(judgement: &Judgement) -> String {
    let of = |wanted: fn(&Weaker) -> bool| -> Vec<&str> {
        let known = judgement.weaker.iter().filter(|(_, weaker)| wanted(weaker));
        known.map(|(level, _)| level.name()).collect()
    };
    let kept = of(|weaker| *weaker == Weaker::Kept);
    let broken = of(|weaker| *weaker == Weaker::Broken);
    let unknown = of(|weaker| matches!(weaker, Weaker::Unknown(_)));
    let parts = [("keeps", kept), ("breaks", broken), ("unknown:", unknown)];
    let parts = parts.iter().filter(|(_, levels)| !levels.is_empty());
    let parts: Vec<_> = parts.map(|(what, levels)| format!("{what} {}", and(levels))).collect();
    parts.join("; ")
}
