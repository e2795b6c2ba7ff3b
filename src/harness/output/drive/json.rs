//! The report of `drive` as JSON.

use std::collections::BTreeMap;

use checker::Verdict;
use drive::{Compared, EventTally, Paths, Repeated, SavedFailure};
use registry::{BoundSetting, SCHEMA};
use serde::Serialize;

use super::DriveRun;
use crate::shared::output::json::Pairs;

#[derive(Serialize)]
struct Driven<'a> {
    schema: u32,
    protocol: &'a str,
    scope: &'a str,
    bounds: Pairs<&'a str, BoundSetting>,
    bug: Option<&'a str>,
    verdict: &'a str,
    limit_reached: Option<&'a str>,
    doubt: Option<String>,
    questions: u64,
    asked: u64,
    stale_deliveries: u64,
    ignored_events: u64,
    paths: Paths,
    walks: Paths,
    never_sent: &'a BTreeMap<String, u64>,
    unreached: &'a BTreeMap<String, u64>,
    events: &'a BTreeMap<String, EventTally>,
    compared_messages: u64,
    compared_values: u64,
    fields: Compared,
    allowed: Pairs<String, u64>,
    planning_seconds: f64,
    adapter_seconds: f64,
    total_seconds: f64,
    peak_memory_bytes: u64,
    deterministic: Option<bool>,
    failure: Option<&'a SavedFailure>,
}

pub(crate) fn json(run: &DriveRun<'_>) -> impl Serialize {
    let (report, tally) = (run.report, &run.report.tally);
    let times = |rule| tally.allowed.get(rule).copied().unwrap_or(0);
    let rules: BTreeMap<_, _> =
        run.allowed.0.iter().map(|rule| (rule.to_string(), times(rule))).collect();
    Driven {
        schema: SCHEMA,
        protocol: run.instance.protocol(),
        scope: run.instance.scope(),
        bounds: Pairs(run.instance.bounds()),
        bug: run.bug,
        verdict: match report.verdict() {
            Verdict::Holds => "same",
            Verdict::Violated => "differs",
            Verdict::Inconclusive => "inconclusive",
        },
        limit_reached: report.cut.map(|cut| cut.name()),
        doubt: tally.doubt(),
        questions: report.questions,
        asked: report.asked,
        stale_deliveries: report.stale_deliveries,
        ignored_events: report.ignored_events,
        paths: report.paths,
        walks: report.walks,
        never_sent: &report.never_sent,
        unreached: &report.unreached,
        events: &tally.events,
        compared_messages: tally.messages,
        compared_values: tally.values,
        fields: tally.fields(),
        allowed: Pairs(rules.into_iter().collect()),
        planning_seconds: report.planning.as_secs_f64(),
        adapter_seconds: report.waiting.as_secs_f64(),
        total_seconds: run.total_seconds,
        peak_memory_bytes: run.peak_memory,
        deterministic: report.failure.as_ref().and_then(|failure| match failure.repeated {
            Repeated::Same => Some(true),
            Repeated::Changed(_) => Some(false),
            _ => None,
        }),
        failure: run.saved.as_ref(),
    }
}
