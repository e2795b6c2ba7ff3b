//! Names the violations of a history by what has happened, for the findings of a search.

use std::time::{Duration, Instant};

use consistency::workloads::{self, WorkloadReport};
use explanations::{Anomaly, ShortReason, WorkloadWords};
use history::History;

use super::contradiction_explanation::describe;
use super::judged::NamedViolation;
use super::{Operations, Transactions, Workload, workload};

/// Time for which a history is searched for a lost write. That of a usual run takes some milliseconds.
const SEARCH_TIME: Duration = Duration::from_secs(5);

impl Operations {
    pub(super) fn named(&self) -> Vec<NamedViolation> {
        let Operations { history, judgement, reason, remarks, .. } = self;
        let reason = reason.clone().or_else(|| explanations::summary(judgement, history, describe));
        let mut all = Vec::new();
        if let Some(ShortReason { anomaly: Some((anomaly, sentence)), rows, .. }) = reason {
            let operations = rows.into_iter().flat_map(|row| row.operations).collect();
            let name = anomaly.name().to_owned();
            all.push(NamedViolation { name, sentence, operations, is_main: true });
        }
        // This report exists if a built-in object is not linearizable.
        let Some(losses) = &remarks.losses else { return all };
        let began = Instant::now();
        let lost = explanations::any_lost_write(history, &|| began.elapsed() > SEARCH_TIME);
        all.extend(lost.map(|((anomaly, sentence), place)| NamedViolation {
            name: anomaly.name().to_owned(),
            sentence,
            operations: vec![place],
            is_main: false,
        }));
        // A last read that is not final may only be stale, and so may a final one that differs from the others.
        let is_proven = |finding: &&workloads::Finding| match finding.anomaly {
            workloads::Anomaly::Lost => !workload::takes_last_reads(history, losses),
            other => {
                [workloads::Anomaly::Unexpected, workloads::Anomaly::Duplicated].contains(&other)
            }
        };
        for finding in losses.findings.iter().filter(is_proven) {
            let stale = all.iter().position(|one| is_effect_of(history, one, finding));
            let is_main = stale.is_some_and(|place| all.remove(place).is_main);
            all.push(counted(history, losses, finding, is_main));
        }
        all
    }
}

/// Whether a stale read has found the same as a final read that proves a loss, so that it was not stale at all.
fn is_effect_of(history: &History, read: &NamedViolation, loss: &workloads::Finding) -> bool {
    let seen = |place: u32| {
        let operation = &history.operations[place as usize];
        (operation.key, operation.result)
    };
    let is_final = |place: &u32| loss.items.iter().any(|item| seen(item.shown_by) == seen(*place));
    read.name == Anomaly::StaleRead.name()
        && loss.anomaly == workloads::Anomaly::Lost
        && read.operations.last().is_some_and(is_final)
}

impl Workload {
    pub(super) fn named(&self) -> Vec<NamedViolation> {
        let violations = self.report.violations();
        violations.map(|finding| counted(&self.history, &self.report, finding, true)).collect()
    }
}

impl Transactions {
    pub(super) fn named(&self) -> Vec<NamedViolation> {
        let findings = self.report.findings.iter();
        let breaking = findings.filter(|finding| self.options.level.implies(finding.level));
        let named = breaking.map(|finding| NamedViolation {
            name: finding.common_name.map_or_else(|| finding.name(), |name| name.replace(' ', "-")),
            sentence: format!("the transactions have a {}", finding.title()),
            operations: finding.transactions.clone(),
            is_main: true,
        });
        named.collect()
    }
}

fn counted(
    history: &History,
    report: &WorkloadReport,
    finding: &workloads::Finding,
    is_main: bool,
) -> NamedViolation {
    let words = WorkloadWords::new(history, report);
    let name = match finding.anomaly {
        workloads::Anomaly::Lost => Anomaly::LostWrite.name(),
        workloads::Anomaly::Duplicated => Anomaly::Duplicate.name(),
        workloads::Anomaly::Unexpected => "unexpected-value",
        other => other.name(),
    };
    NamedViolation {
        name: name.to_owned(),
        sentence: words.sentence(finding) + ".",
        operations: words.operations(finding),
        is_main,
    }
}
