//! All that a command shows on one page: its outcome, and the evidence for it.

use serde::{Deserialize, Serialize};

use crate::{FindingLink, HistoryPage, MeasuredView, RunView, Trace};

/// The outcome of a command with its evidence. Each part may be absent.
#[derive(Clone, Debug, Default)]
pub struct Page {
    /// The outcome of the command, which decides the page's verdict.
    pub outcome: Option<OutcomeView>,
    /// The history of the clients.
    pub history: Option<HistoryPage>,
    /// A counterexample, or the logs of servers.
    pub trace: Option<Trace>,
    /// The results of an experiment.
    pub measured: Option<MeasuredView>,
    /// What the nodes of a deterministic run did and logged.
    pub run: Option<RunView>,
    /// The findings of a search that has several.
    pub findings: Vec<FindingLink>,
    /// Whether the logs have a worse verdict than the history, and so are shown first.
    pub begins_with_trace: bool,
    /// Reading of the logs' clock in seconds at time 0 of the history; `None` if it is unknown.
    pub logs_clock: Option<f64>,
}

/// The verdict of a command with its checks. It is also the field `outcome` of every report in JSON.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct OutcomeView {
    /// The worst verdict of all checks: `error`, `violated`, `inconclusive` or `holds`.
    pub verdict: String,
    /// The subject and its verdict, in one line.
    pub headline: String,
    /// What the reader must know before the verdict.
    pub warnings: Vec<String>,
    /// What the verdict leaves out.
    pub not_checked: Vec<String>,
    /// The checks, with the worst verdict first.
    pub checks: Vec<CheckView>,
}

/// One check of an [`OutcomeView`], such as a property or a consistency level.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub struct CheckView {
    /// Name of the test case in JUnit.
    pub name: String,
    /// Name of its class in JUnit, such as a protocol with its scope.
    pub class: String,
    /// A verdict as in [`OutcomeView::verdict`], or `skipped`.
    pub verdict: String,
    /// The result in a few words.
    pub summary: String,
    /// Whether the summary says what was checked, and so needs no name before it.
    pub names_subject: bool,
    /// Whether the headline tells the result of this check, so that a page need not repeat it.
    pub in_headline: bool,
}

/// The JSON of a [`Page`]. `kind` names the part that is shown first.
#[derive(Serialize)]
pub(crate) struct PageView<'a> {
    kind: &'static str,
    #[serde(skip_serializing_if = "Option::is_none")]
    outcome: Option<&'a OutcomeView>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) history: Option<&'a HistoryPage>,
    #[serde(skip_serializing_if = "Option::is_none")]
    trace: Option<&'a Trace>,
    #[serde(skip_serializing_if = "Option::is_none")]
    measured: Option<&'a MeasuredView>,
    #[serde(skip_serializing_if = "Option::is_none")]
    run: Option<&'a RunView>,
    #[serde(skip_serializing_if = "<[_]>::is_empty")]
    findings: &'a [FindingLink],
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
            outcome: self.outcome.as_ref(),
            history: self.history.as_ref(),
            trace: self.trace.as_ref(),
            measured: self.measured.as_ref(),
            run: self.run.as_ref(),
            findings: &self.findings,
            logs_clock: self.logs_clock,
        }
    }
}
