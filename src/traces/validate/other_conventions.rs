//! Judges a recording a second time under other assumptions, such as another meaning of nil, to find out
//! whether the verdict depends on them.

use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use consistency::judge::{Answer, Judge, Judgement, decide_as, has_failed, has_result};
use history::{Conventions, FailedCas, Function, History, NilRead, Operation, Value};
use linearize::Reason;

use super::plan::Plan;
use crate::traces::output::{NilReads, OtherConventions, Remarks, Undone};

/// Judges variants of a recording, as long as time is left.
#[derive(Clone, Copy)]
pub(super) struct Retrial<'a> {
    pub plan: &'a Plan,
    pub object: &'static dyn Judge,
    pub began: Instant,
    /// Time from `began` on for all variants together, or `None` for no limit.
    pub time: Option<Duration>,
}

impl Retrial<'_> {
    /// Returns the time that is left.
    pub fn left(&self) -> Option<Duration> {
        self.time.map(|time| time.saturating_sub(self.began.elapsed()))
    }

    /// Returns [`Reason::Interrupt`] if the user has pressed Ctrl-C.
    pub fn interruption(&self) -> Option<Reason> {
        self.plan.attention.interrupt.load(Ordering::Relaxed).then_some(Reason::Interrupt)
    }

    /// Judges a variant. Returns `None` if no time is left.
    pub fn decide(&self, history: &mut History) -> Option<Judgement> {
        if self.left() == Some(Duration::ZERO) {
            return None;
        }
        let limits = self.plan.limits(history.operations.len(), self.left());
        let options = self.plan.options(&limits, Duration::ZERO);
        let name = Some(self.object.name());
        Some(decide_as(self.plan.context.objects, name, history, &options).ok()?.1)
    }

    /// Whether a variant keeps the level of the plan. `None` if this was not decided in time.
    pub fn holds(&self, history: &mut History) -> Option<bool> {
        self.decide(history)?.answer.is_explained()
    }
}

/// Finds out whether `answer` would be the opposite with another meaning of a read of nil or of a failed
/// compare-and-set, and adds the result to `remarks`.
pub(super) fn compare(
    retrial: &Retrial<'_>,
    history: &mut History,
    answer: &Answer,
    remarks: &mut Remarks,
) {
    let (holds, core): (bool, &[u32]) = match answer {
        Answer::Linearizable(_) | Answer::Kept(_) => (true, &[]),
        Answer::NotLinearizable(core) => (false, &core.operations),
        Answer::Broken(operations) => (false, operations),
        _ => return,
    };
    // A violation remains under conventions that concern no operation of its core.
    let core = core.iter().map(|&place| &history.operations[place as usize]);
    if core.len() > 0 && opposite(history, holds, core) == OtherConventions::default() {
        return;
    }
    let (own, both) = (history.conventions, opposite(history, holds, history.operations.iter()));
    if both == OtherConventions::default() {
        return;
    }
    let mut changes_verdict = |other: OtherConventions| {
        let nil_read = other.nil_read.unwrap_or(own.nil_read);
        let failed_cas = other.failed_cas.unwrap_or(own.failed_cas);
        history.conventions = Conventions { nil_read, failed_cas, ..own };
        let changes = retrial.holds(history).map(|now| now != holds);
        history.conventions = own;
        changes
    };
    // If both conventions together leave the verdict as it is, so does each of them.
    let together = changes_verdict(both);
    let alone = [
        OtherConventions { failed_cas: None, ..both },
        OtherConventions { nil_read: None, ..both },
    ];
    let changes = alone.map(|other| match together {
        _ if other == OtherConventions::default() => Some(false),
        Some(true) | None if other != both => changes_verdict(other),
        _ => together,
    });
    remarks.depends_on.extend((0..2).filter(|&i| changes[i] == Some(true)).map(|i| alone[i]));
    if remarks.depends_on.is_empty() && together == Some(true) {
        remarks.depends_on.push(both);
    }
    if together.is_none() || changes.contains(&None) {
        remarks.undone.push(Undone::Conventions);
    }
    if holds && both.nil_read.is_some() {
        let holds_strictly = changes[0].map(|changes| !changes);
        let count = history.operations.iter().filter(|one| is_nil_read(one)).count() as u64;
        remarks.nil_reads = Some(NilReads { count, holds_strictly });
    }
}

/// Returns the conventions that concern some of `operations`, and could change a verdict. If the verdict `holds`,
/// these are the stricter ones, and otherwise the more lenient ones.
fn opposite<'a>(
    history: &History,
    holds: bool,
    operations: impl Iterator<Item = &'a Operation> + Clone,
) -> OtherConventions {
    let (nil_read, failed_cas) = match holds {
        true => (NilRead::Value, FailedCas::Observed),
        false => (NilRead::Wildcard, FailedCas::Absent),
    };
    let has_compared = |one: &Operation| {
        one.function == Function::Cas
            && has_failed(one)
            && history.names.refusal(one.result).is_none()
    };
    let own = history.conventions;
    OtherConventions {
        nil_read: (nil_read != own.nil_read && operations.clone().any(is_nil_read))
            .then_some(nil_read),
        failed_cas: (failed_cas != own.failed_cas && operations.clone().any(has_compared))
            .then_some(failed_cas),
    }
}

fn is_nil_read(operation: &Operation) -> bool {
    operation.function == Function::Read && has_result(operation) && operation.result == Value::Nil
}
