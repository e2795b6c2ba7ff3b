//! Recognises the file of one client that was taken out of its report. The writes of the other clients are missing
//! then, and reads of their values would look like violations.

use rustc_hash::FxHashSet;

use history::{Function, History, Inconclusive, Operation, Value};

/// Returns a reason against a verdict if the history has a single client, which has read a value and a revision that it
/// did not write.
pub(super) fn why_inconclusive(history: &History) -> Option<Inconclusive> {
    let names = &history.names;
    let is_client =
        |operation: &&Operation| matches!(names.process(operation.process), Value::Int(_));
    let mut clients = history.operations.iter().filter(is_client).map(|one| one.process);
    let first = clients.next()?;
    if clients.any(|other| other != first) {
        return None;
    }
    let (reads, writes): (Vec<&Operation>, Vec<&Operation>) =
        history.operations.iter().partition(|operation| operation.function == Function::Read);
    let written = |write: &&Operation| {
        (write.key, names.pair(write.argument).map_or(write.argument, |(_, new)| new))
    };
    let values: FxHashSet<_> = writes.iter().map(written).collect();
    let revisions: FxHashSet<_> = writes.iter().filter_map(|write| write.version).collect();
    let foreign = reads.iter().find(|read| {
        read.version.is_some_and(|revision| !revisions.contains(&revision))
            && !values.contains(&(read.key, read.result))
    })?;
    let message = format!(
        "these are the requests of one client, which reads a write of another one in line {}; name the \
         directory of the report, which contains client-1, client-2 and so on",
        foreign.line
    );
    Some(Inconclusive { name: "incomplete", message })
}
