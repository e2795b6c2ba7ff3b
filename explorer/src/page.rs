//! All that a command shows on one page: its outcome, and the evidence for it.

use serde::Serialize;
use serde_json::Value;

use crate::{HistoryPage, MeasuredView, Trace};

/// The outcome of a command with its evidence. Each part may be absent.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct Page {
    /// The outcome as the command's JSON has it, or null. It decides the page's verdict.
    pub outcome: Value,
    /// The history of the clients.
    pub history: Option<HistoryPage>,
    /// A counterexample, or the logs of servers.
    pub trace: Option<Trace>,
    /// The results of an experiment.
    pub measured: Option<MeasuredView>,
    /// Whether the logs have a worse verdict than the history, and so are shown first.
    pub begins_with_trace: bool,
    /// Reading of the logs' clock in seconds at time 0 of the history; `None` if it is unknown.
    pub logs_clock: Option<f64>,
}

/// The JSON of a [`Page`]. `kind` names the part that is shown first.
#[derive(Serialize)]
pub(crate) struct PageView<'a> {
    kind: &'static str,
    #[serde(skip_serializing_if = "Value::is_null")]
    outcome: &'a Value,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) history: Option<&'a HistoryPage>,
    #[serde(skip_serializing_if = "Option::is_none")]
    trace: Option<&'a Trace>,
    #[serde(skip_serializing_if = "Option::is_none")]
    measured: Option<&'a MeasuredView>,
    #[serde(skip_serializing_if = "Option::is_none")]
    logs_clock: Option<f64>,
}

impl Page {
    pub(crate) fn view(&self) -> PageView<'_> {
        let kind = match (&self.history, &self.trace, &self.measured) {
            (_, Some(_), _) if self.begins_with_trace => "trace",
            (Some(_), _, _) => "history",
            (None, Some(_), _) => "trace",
            (None, None, Some(_)) => "measured",
            (None, None, None) => "outcome",
        };
        PageView {
            kind,
            outcome: &self.outcome,
            history: self.history.as_ref(),
            trace: self.trace.as_ref(),
            measured: self.measured.as_ref(),
            logs_clock: self.logs_clock,
        }
    }
}
