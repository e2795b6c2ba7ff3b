//! Finds out which kinds of operations of a recording were acknowledged, and so whether the recording can prove
//! anything. If no write was acknowledged, a valid order of the operations says nothing about the recorded
//! system.

use history::{FailedCas, Function, History, NilRead, Operation, Outcome, Value};

/// The kinds of operations that were acknowledged.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Evidence {
    /// No operation was acknowledged.
    Nothing,
    /// Some operations were acknowledged, but none that changes the object.
    ReadsOnly,
    /// Some changes were acknowledged, but no answer says anything about the object.
    WritesOnly,
    /// Likewise, because all reads have returned nil, which may stand for any value.
    NilReadsOnly,
    /// Some operations were acknowledged that change the object, and some show it.
    Writes,
}

impl Evidence {
    /// Finds which kinds of operations of a recording were acknowledged.
    pub fn of(history: &History) -> Evidence {
        let is_told = |operation: &&Operation| matches!(operation.outcome, Outcome::Ok { .. });
        let mut told = history.operations.iter().filter(is_told);
        match told.next() {
            None => Evidence::Nothing,
            Some(first) if changes(first) || told.any(changes) => {
                let mut all = history.operations.iter();
                if !history.revisions.watches.is_empty()
                    || all.clone().any(|one| shows(history, one))
                {
                    Evidence::Writes
                } else if all.any(|one| one.is_ok() && one.function == Function::Read) {
                    Evidence::NilReadsOnly
                } else {
                    Evidence::WritesOnly
                }
            }
            Some(_) => Evidence::ReadsOnly,
        }
    }

    /// The reason why the recording proves nothing, or `None` if it can prove something.
    pub fn reason(self) -> Option<&'static str> {
        match self {
            Evidence::Nothing => {
                Some("no operation was acknowledged; the recording proves nothing")
            }
            Evidence::ReadsOnly => Some("no write was acknowledged; the recording proves nothing"),
            Evidence::WritesOnly => Some("no read was answered; the recording proves nothing"),
            Evidence::NilReadsOnly => Some(
                "every read returned nil, which may stand for any value; give --nil-read value if it means that there was none",
            ),
            Evidence::Writes => None,
        }
    }
}

/// The reason for [`Answer::Weakened`](super::Answer::Weakened).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Unproved<'a> {
    /// Name of the reason, for programs.
    pub name: &'static str,
    /// The reason for people. `None` if it is that some writes could only be judged approximately.
    pub message: Option<&'a str>,
}

impl Unproved<'_> {
    /// Finds out why a recording proves nothing.
    pub fn of(history: &History) -> Unproved<'_> {
        if let Some(doubt) = &history.why_inconclusive {
            return Unproved { name: doubt.name, message: Some(&doubt.message) };
        }
        let evidence = Evidence::of(history);
        let name = match evidence {
            Evidence::Nothing => "nothing-acknowledged",
            Evidence::ReadsOnly => "no-write-acknowledged",
            Evidence::WritesOnly | Evidence::NilReadsOnly => "no-read-answered",
            Evidence::Writes => "weakened",
        };
        Unproved { name, message: evidence.reason() }
    }
}

/// Whether all reads have found the object empty, such as `[]` for a set or 0 for a counter, and nobody has stated
/// another initial value. Without a write, nothing shows which object it is, so the reads are no violation.
pub(super) fn finds_only_nothing(history: &History) -> bool {
    let names = &history.names;
    let is_empty = |value: Value| names.is_zero(value) && value != Value::Bool(false);
    let is_wildcard = history.conventions.nil_read == NilRead::Wildcard;
    let told = || history.operations.iter().filter(|one| matches!(one.outcome, Outcome::Ok { .. }));
    let Some(empty) = told().map(|one| one.result).find(|value| *value != Value::Nil) else {
        return false;
    };
    // Collections accept nil as another way to write `[]`.
    let allows_nil = is_wildcard || matches!(empty, Value::List(_));
    history.is_initial_assumed
        && is_empty(empty)
        && told().all(|one| one.result == empty || allows_nil && one.result == Value::Nil)
}

/// Whether an acknowledged operation counts as a write. Every operation does, except reads and operations that
/// found no element to take.
fn changes(operation: &Operation) -> bool {
    use Function::{Contains, DeleteMin, Dequeue, Drain, Pop, Read};
    match operation.function {
        Read | Contains => false,
        Dequeue | Pop | DeleteMin | Drain => operation.result != Value::Nil,
        _ => true,
    }
}

/// Whether the end of an operation depends on the state of the object, so that it could be wrong.
fn shows(history: &History, operation: &Operation) -> bool {
    use Function::{
        Add, Append, Cas, Decrement, Delete, Enqueue, Increment, Insert, Push, Read, Remove, Write,
    };
    let has_result = operation.result != Value::Nil;
    match (operation.outcome, operation.function) {
        (Outcome::Pending, _) => false,
        (Outcome::Failed { .. }, function) => {
            function == Cas
                && history.conventions.failed_cas == FailedCas::Observed
                && history.names.refusal(operation.result).is_none()
        }
        (_, Read) => has_result || history.conventions.nil_read == NilRead::Value,
        (_, Write) => history.names.previous(operation.result).is_some(),
        (_, Enqueue | Push | Insert) => false,
        (_, Append | Delete | Add | Remove | Increment | Decrement) => has_result,
        _ => true,
    }
}
