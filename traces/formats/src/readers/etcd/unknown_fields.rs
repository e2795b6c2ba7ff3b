//! Collects the names of the fields that are set in a line of a report, at any depth, and that are not read.

use std::borrow::Cow;

use super::report_lines::{ReportLine, Step, Watch};
use crate::syntax::json_members::Members;

pub(super) fn of_request<'a>(line: &'a ReportLine<'a>) -> Vec<Cow<'a, str>> {
    let input = &line.input;
    let mut all = vec![&input.others];
    all.extend(input.range.iter().map(|range| &range.others));
    if let Some(txn) = &input.txn {
        all.push(&txn.others);
        all.extend(txn.conditions.iter().flatten().map(|condition| &condition.others));
        let steps = txn.operations_on_success.iter().chain(&txn.operations_on_failure);
        for Step { others, range, put, delete, .. } in steps.flatten() {
            all.extend([others, &range.others, &put.others, &put.value.others, &delete.others]);
        }
    }
    all.into_iter().flat_map(Members::set_in_go).collect()
}

pub(super) fn of_response<'a>(line: &'a ReportLine<'a>) -> Vec<Cow<'a, str>> {
    let output = &line.output;
    let mut all = vec![&line.others, &output.others];
    all.extend(output.txn.iter().map(|txn| &txn.others));
    let results = output.txn.iter().flat_map(|txn| txn.results.iter().flatten());
    for result in results.chain(&output.range) {
        all.push(&result.others);
        all.extend(result.kvs.iter().flatten().flat_map(|kv| [&kv.others, &kv.value.others]));
    }
    all.into_iter().flat_map(Members::set_in_go).collect()
}

pub(super) fn of_watch<'a>(watch: &'a Watch<'a>) -> Vec<Cow<'a, str>> {
    let mut all = vec![&watch.others];
    for response in watch.responses.iter().flatten() {
        all.push(&response.others);
        for event in response.events.iter().flatten() {
            all.extend([&event.others, &event.value.others]);
            all.extend(event.prev_value.iter().flat_map(|old| [&old.others, &old.value.others]));
        }
    }
    all.into_iter().flat_map(Members::set_in_go).collect()
}
