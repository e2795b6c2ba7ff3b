//! Adds a run to the figures of a search.

use recorder::Fault;

use crate::harness::output::cluster_search::{SearchReport, Unread};
use crate::harness::record::examiner::Examined;

pub(super) fn count(report: &mut SearchReport, run: &Examined) {
    report.runs += 1;
    report.version.clone_from(&run.recorded.cluster.version);
    report.operations += run.operations();
    report.ok += run.recorded.counts.ok;
    report.acknowledged_writes += run.progress.acknowledged_writes();
    report.virtual_seconds += run.seeded.virtual_seconds;
    report.processor_seconds += run.seeded.processor_seconds;
    report.note_refusals(run.progress.refusals());
    report.note_remarks(&run.seeded.remarks);
    report.assertions.add(&run.diagnosis.assertions.observed);
    if let (Some(all), Some(test)) = (&mut report.test, &run.diagnosis.test) {
        all.passed += test.passed.len() as u64;
        all.failed += test.failures.len() as u64;
        all.requests += run.seeded.requests;
        all.judged_runs += u64::from(run.is_telling());
        all.has_checked_a_node |= run.diagnosis.assertions.has_checked_a_node;
        all.never_passed.retain(|command| !test.passed.contains(command));
        all.ever_failed.extend(test.failures.iter().map(|one| one.command.clone()));
    }
    if let Some(node) = run.diagnosis.unread.first() {
        report.unread.get_or_insert_with(|| Unread { runs: 0, first: node.clone() }).runs += 1;
    }
    report.unserved += u64::from(run.diagnosis.unread.len() == run.recipe.nodes);
    let has = |kind| run.diagnosis.faults.iter().any(|fault| fault.fault == kind);
    if has(recorder::STOP) && !has(recorder::ABORT) {
        let remark = match run.diagnosis.has_broken_disk {
            true => "a node has stopped after a fault of a disk, which is no finding",
            false => "a node has stopped while a clock was wrong, and was started again",
        };
        report.remarks.insert(remark.to_owned());
    }
    // A fault waits for its moment, and a short test can end meanwhile.
    let test = run.diagnosis.test.as_ref().filter(|test| !test.has_passed_finally);
    let end = test.and_then(|test| test.single_end_ns).unwrap_or(u64::MAX);
    let has_final_failure = test.is_some_and(|test| test.failures.iter().any(|one| one.is_final));
    for fault in run.diagnosis.injected().filter(|fault| fault.from_ns <= end || has_final_failure)
    {
        *report.faults.entry(fault.fault.clone()).or_default() += 1;
        report.has_effect |= run.seeded.has_hit_a_call
            || Fault::parse(&fault.fault).is_some_and(|kind| !kind.can_miss());
    }
}
