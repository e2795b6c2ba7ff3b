//! The outcome of a command: the checks that ran, and what was not checked. The exit code, the headline, the JSON, the
//! JUnit report and the page all take their verdict from here.

use std::cmp::Reverse;
use std::time::Duration;

use explorer::{CheckView, OutcomeView};

use super::formatting::{BAD, GOOD, OPEN, paragraph, width};
use super::style::{one_line, plain};
use crate::shared::runtime::error::{Exit, Failure, Kind};

/// The part that the reports of all commands have in common: the checks with their verdicts, and the text for people.
#[derive(Clone, Default)]
pub(crate) struct Outcome {
    /// What the reader must know before the verdict.
    pub(crate) warnings: Vec<String>,
    /// The subject and its worst verdict, in one line.
    pub(crate) headline: String,
    /// The class and the name of the check whose result the headline tells, so that a page does not repeat it.
    pub(crate) headline_check: Option<[String; 2]>,
    /// What shows a violation, if it is kept apart from `details`. It comes first.
    pub(crate) evidence: String,
    /// The report for people, below the headline.
    pub(crate) details: String,
    pub(crate) checks: Vec<Check>,
    pub(crate) not_checked: Vec<String>,
}

/// A property, a level or a model against which something was checked. In JUnit, it is a test case.
#[derive(Clone, Default)]
pub(crate) struct Check {
    pub(crate) suite: String,
    pub(crate) class: String,
    pub(crate) name: String,
    /// `None` if the check was skipped, or does not count.
    pub(crate) verdict: Option<Exit>,
    /// The type of the problem in JUnit, if that is not the name of the verdict.
    pub(crate) kind: Option<&'static str>,
    pub(crate) summary: String,
    /// Whether the summary says what was checked, and so needs no name before it.
    pub(crate) names_subject: bool,
    pub(crate) evidence: String,
    /// If one search has decided several checks, the first has its time.
    pub(crate) took: Duration,
}

impl Check {
    pub(crate) fn new(suite: &str, class: &str, name: &str, verdict: Option<Exit>) -> Check {
        let [suite, class, name] = [suite, class, name].map(str::to_owned);
        Check { suite, class, name, verdict, ..Check::default() }
    }

    /// Returns the check that a failure has prevented.
    pub(crate) fn failed(suite: &str, name: &str, failure: &Failure) -> Check {
        let verdict = if failure.kind == Kind::Stopped { Exit::Inconclusive } else { Exit::Failed };
        Check {
            kind: Some(failure.kind.name()),
            summary: failure.message.clone(),
            names_subject: true,
            evidence: failure.hint.clone().unwrap_or_default(),
            ..Check::new(suite, "", name, Some(verdict))
        }
    }
}

impl Outcome {
    pub(crate) fn new(headline: String, details: String) -> Outcome {
        Outcome { headline, details, ..Outcome::default() }
    }

    /// Adds a check whose evidence is the whole report.
    pub(crate) fn with(mut self, check: Check) -> Outcome {
        let evidence = format!("{}\n{}{}", self.headline, self.evidence, self.details);
        self.lead_with(Check {
            summary: self.headline.clone(),
            names_subject: true,
            evidence,
            ..check
        });
        self
    }

    /// Adds a check whose summary becomes the headline.
    pub(crate) fn lead_with(&mut self, check: Check) {
        self.headline.clone_from(&check.summary);
        self.headline_check = Some([check.class.clone(), check.name.clone()]);
        self.checks.push(check);
    }

    /// Returns the worst verdict.
    pub(crate) fn exit(&self) -> Exit {
        self.checks.iter().filter_map(|check| check.verdict).max().unwrap_or(Exit::Inconclusive)
    }

    /// Returns the headline in the colour of the verdict.
    pub(crate) fn title(&self) -> String {
        let style = match self.exit() {
            Exit::Holds => GOOD,
            Exit::Inconclusive => OPEN,
            Exit::Violated | Exit::Failed => BAD,
        };
        format!("{style}{}{style:#}", one_line(&self.headline))
    }

    pub fn text(&self) -> String {
        let warnings = self.warnings.iter().map(|text| paragraph("warning: ", text, width()));
        format!(
            "{}{}\n{}{}",
            String::from_iter(warnings),
            self.title(),
            self.evidence,
            self.details
        )
    }

    /// Returns the outcome as JSON and pages show it: without colours and details, and with the worst check first.
    pub(crate) fn view(&self) -> OutcomeView {
        let mut checks = Vec::from_iter(&self.checks);
        checks.sort_by_key(|check| Reverse(check.verdict));
        let checks = checks.into_iter().map(|check| {
            let is_this =
                |[class, name]: &[String; 2]| *class == check.class && *name == check.name;
            CheckView {
                name: check.name.clone(),
                class: check.class.clone(),
                verdict: check.verdict.map_or("skipped", Exit::name).to_owned(),
                summary: plain(&check.summary),
                names_subject: check.names_subject,
                in_headline: self.headline_check.as_ref().is_some_and(is_this),
            }
        });
        OutcomeView {
            verdict: self.exit().name().to_owned(),
            headline: plain(&self.headline),
            warnings: self.warnings.clone(),
            not_checked: self.not_checked.clone(),
            checks: checks.collect(),
        }
    }
}
