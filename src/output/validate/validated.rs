//! A recording that was judged, with everything that its reports need.

use models::judge::{Answer, Decision, Judge, Judgement, ShortReason};
use traces::History;

use super::remarks::Remarks;
use super::survey::Survey;
use crate::runtime::command_context::Context;

/// A recording with its verdict, the reason, and the facts that were found after the verdict.
pub(crate) struct Validated<'a> {
    pub(crate) context: &'a Context,
    pub(crate) history: &'a History,
    pub(crate) object: &'static dyn Judge,
    /// The verdict with its explanation, of which the next two fields are parts.
    pub(crate) decision: &'a Decision,
    pub(crate) judgement: &'a Judgement,
    /// The reason for a violation whose core is too large to be read.
    pub(crate) reason: Option<&'a ShortReason>,
    /// Number of operations in the recording. `history` can have more operations: after the recorded ones
    /// come writes that stand for assumed initial values of keys.
    pub(crate) recorded: usize,
    pub(crate) memory_limit: Option<u64>,
    /// The directory of a report of etcd, if the user named only one of its clients.
    pub(crate) completed_from: Option<&'a str>,
    pub(crate) remarks: &'a Remarks,
    pub(crate) survey: Survey<'a>,
}

impl Validated<'_> {
    /// Returns the names of the files.
    pub(crate) fn file(&self) -> String {
        let names: Vec<_> = self.history.files.iter().map(|span| span.name.as_str()).collect();
        names.join(", ")
    }

    /// Returns notes about the files and the assumptions on which the verdict depends.
    pub(crate) fn notes(&self) -> Vec<String> {
        let holds = matches!(self.judgement.answer, Answer::Linearizable(_) | Answer::Kept(_));
        let completed = self.completed_from.map(all_clients);
        completed.into_iter().chain(self.remarks.notes(self.judgement.level, holds)).collect()
    }

    /// Says for which work there was no time, if any.
    pub(crate) fn undone(&self) -> Option<String> {
        self.remarks.undone()
    }
}

/// Returns the note for a report of etcd in the directory `report`, of which the user has named only one client.
pub(super) fn all_clients(report: &str) -> String {
    format!(
        "all clients of the report in {report} are judged together, because each reads the writes of the others"
    )
}
