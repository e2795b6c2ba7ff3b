//! The report of `compare` as JSON, as `docs/json.md` describes it.

use registry::{BoundSetting, SCHEMA};
use serde::Serialize;

use super::report::CompareReport;
use crate::protocols::output::instance::ignored;
use crate::shared::output::json::Pairs;

/// The fields of the report, in their order.
#[derive(Serialize)]
struct CompareJson<'a> {
    schema: u32,
    protocol: &'a str,
    scopes: Vec<Scope<'a>>,
}

/// A scope with its answers.
#[derive(Serialize)]
struct Scope<'a> {
    scope: &'a str,
    bounds: Pairs<&'a str, BoundSetting>,
    complete: bool,
    distinct_states: u64,
    answers: Vec<Row<'a>>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    ignored: Vec<&'static str>,
}

/// The answer of one scope about one property.
#[derive(Serialize)]
struct Row<'a> {
    name: &'a str,
    kind: &'a str,
    /// Whether the property is only a question, so that neither verdict counts as a violation.
    question: bool,
    answer: &'a str,
    #[serde(skip_serializing_if = "Option::is_none")]
    steps: Option<usize>,
}

pub(super) fn report(report: &CompareReport<'_>) -> impl Serialize {
    let scopes = report.compared.iter().map(|one| {
        let answers = one.instance.properties().into_iter().filter_map(|asked| {
            let answer = one.answer(asked.name)?;
            Some(Row {
                name: asked.name,
                kind: asked.kind.name(),
                question: one.instance.questions().contains(&asked.name),
                answer: answer.word(asked.kind),
                steps: answer.steps,
            })
        });
        Scope {
            scope: one.instance.scope(),
            bounds: Pairs(one.instance.bounds()),
            complete: one.checked.report.complete,
            distinct_states: one.checked.report.distinct,
            answers: answers.collect(),
            ignored: ignored(&*one.instance),
        }
    });
    CompareJson { schema: SCHEMA, protocol: report.protocol.name(), scopes: scopes.collect() }
}
