//! The record of what a check has tried.

use std::time::Duration;

use checker::search::{PropertyReport, PropertyVerdict, Report};
use checker::system::Kind;
use checker::{Engine, Verdict};
use registry::{CheckReport, Instance, Request, UNBOUNDED_FAULTS};
use serde::{Serialize, Serializer};
use simulation::{Finding, Outcome};
use stateright::Expectation;

use crate::servers::node::Step;

/// What the choice of the bounds leaves to the check that follows.
#[derive(Default)]
pub(crate) struct Fitted {
    /// The result for the chosen bounds, if they were searched.
    pub(crate) checked: Option<(Request, CheckReport)>,
    /// The steps of the searches that have ended. Only their dumps need a test.
    pub(crate) relied_on: Option<Vec<Step>>,
    pub(crate) time: Duration,
    pub(crate) stages: Vec<Stage>,
    /// An invariant that only duplicates have violated, so that bounded faults were chosen.
    pub(crate) violated_by_duplicates: Option<&'static str>,
    /// What random runs have seen in place of progress.
    pub(crate) suspicion: Option<String>,
    pub(crate) suspicious_run: Option<String>,
    /// Whether no search with enough elections for a change of leader has ended.
    pub(crate) lacks_new_leader: bool,
    /// Whether a random run was judged with its faults healed.
    pub(crate) has_healed: bool,
}

/// A simulation or a search within a check.
#[derive(Clone, Debug, Serialize)]
#[non_exhaustive]
pub struct Stage {
    /// `sampled`, `exhausted`, `unfinished` or `violated`.
    pub result: &'static str,
    /// The bounds on events that a search has had.
    #[serde(serialize_with = "as_object")]
    pub bounds: Vec<(&'static str, u8)>,
    /// The events of which it has allowed any number.
    pub unbounded: Vec<&'static str>,
    /// Number of [units](Stage::unit).
    pub size: u64,
    /// `run`, `state` or `set-state`.
    pub unit: &'static str,
    /// Time of the stage.
    pub seconds: f64,
}

fn as_object<S: Serializer>(pairs: &[(&str, u8)], serializer: S) -> Result<S::Ok, S::Error> {
    serializer.collect_map(pairs.iter().copied())
}

impl Stage {
    pub(crate) fn of_runs(Outcome { verdict, summary, .. }: &Outcome) -> Stage {
        Stage {
            result: if *verdict == Verdict::Violated { "violated" } else { "sampled" },
            bounds: Vec::new(),
            unbounded: Vec::new(),
            size: summary.runs,
            unit: "run",
            seconds: summary.elapsed.as_secs_f64(),
        }
    }

    pub(crate) fn of_search(
        instance: &dyn Instance,
        CheckReport { report, .. }: &CheckReport,
    ) -> Stage {
        let mut unbounded =
            instance.unbounded_faults().map_or(Vec::new(), |faults| faults.lifted.clone());
        unbounded.retain(|name| *name != "restarts");
        let bounds = instance.bounds().into_iter().map(|(name, value)| (name, value.number));
        let is_told = |(name, value): &(&str, u8)| match *name {
            "servers" | "network" | UNBOUNDED_FAULTS => false,
            "stale" => *value == 0,
            "duplicates" | "disconnects" | "terms" if *value == 0 => false,
            _ => !unbounded.contains(name),
        };
        Stage {
            result: match report.counterexample() {
                Some(_) => "violated",
                None if report.complete => "exhausted",
                None => "unfinished",
            },
            bounds: bounds.filter(is_told).collect(),
            size: report.explored,
            unit: if unbounded.is_empty() { "state" } else { "set-state" },
            unbounded,
            seconds: report.elapsed.as_secs_f64(),
        }
    }
}

/// Returns a violation that random runs have found as the report of a check.
pub(crate) fn report_of(finding: &Finding, outcome: &Outcome, threads: usize) -> CheckReport {
    let properties = finding.instance.properties().into_iter().map(|property| {
        let path = (Some(property.name) == finding.violated()).then(|| finding.path.clone());
        PropertyReport {
            name: property.name,
            expectation: match property.kind {
                Kind::Always => Expectation::Always,
                Kind::Sometimes => Expectation::Sometimes,
            },
            verdict: if path.is_some() {
                PropertyVerdict::Violated
            } else {
                PropertyVerdict::Inconclusive
            },
            path,
        }
    });
    let report = Report {
        engine: Engine::QuorateSimulation,
        threads,
        verdict: Verdict::Violated,
        properties: properties.collect(),
        distinct: 0,
        explored: 0,
        renamings: 1,
        generated: outcome.summary.steps,
        depth: finding.path.len() as u32,
        complete: false,
        cut: None,
        elapsed: outcome.summary.elapsed,
        coverage: Vec::new(),
        exact: false,
        collision_probability: 0.0,
    };
    CheckReport {
        report,
        prefix_steps: 0,
        bounds_reached: Vec::new(),
        coverage: outcome.summary.events.clone(),
    }
}
