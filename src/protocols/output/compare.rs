//! The result of `compare`: a table of the verdicts in several scopes, as text and as JSON.

use checker::search::PropertyVerdict;
use checker::system::Kind;
use registry::{BoundSetting, CheckReport, Instance, Listed, PropertyInfo};
use serde::Serialize;

use super::check::{ignored, warnings};
use crate::shared::output::formatting::{
    BOLD, OPEN, counted, fitted_table, paragraph, shell_word, width,
};
use crate::shared::output::json::Pairs;
use crate::shared::output::next_steps;

/// A scope that was explored, with its result.
pub(crate) struct ComparedScope {
    pub(crate) instance: Box<dyn Instance>,
    pub(crate) checked: CheckReport,
}

/// The verdict on a property in one scope, and the number of steps in the path that shows this verdict.
struct Answer {
    verdict: PropertyVerdict,
    /// Least number of steps to a state that violates or reaches the property. `None` if no such state was
    /// found.
    steps: Option<usize>,
}

impl ComparedScope {
    /// Returns the verdict on the property `name`, or `None` if this scope has no such property.
    fn answer(&self, name: &str) -> Option<Answer> {
        let property = self.checked.report.property(name)?;
        let steps = property.path.as_ref().map(|path| path.len() - self.checked.prefix_steps);
        Some(Answer { verdict: property.verdict, steps })
    }
}

impl Answer {
    /// Returns the text of a cell in the table: whether an `always` property holds, or whether a `sometimes`
    /// property is reached.
    fn text(&self, kind: Kind) -> String {
        let word = match (kind, self.verdict) {
            (_, PropertyVerdict::Holds) => "holds",
            (_, PropertyVerdict::Reached) => "yes",
            (Kind::Always, PropertyVerdict::Violated) => "violated",
            (Kind::Sometimes, PropertyVerdict::Violated) => "no",
            _ => "unknown",
        };
        self.steps.map_or(word.to_owned(), |steps| format!("{word}, {steps}"))
    }
}

/// Returns two lists for all scopes together: the properties, and the questions. A question is a property
/// whose verdict never counts as a violation.
fn properties_and_questions(compared: &[ComparedScope]) -> (Vec<PropertyInfo>, Vec<PropertyInfo>) {
    let mut all: Vec<(bool, PropertyInfo)> = Vec::new();
    for one in compared {
        for property in one.instance.properties() {
            let is_question = one.instance.questions().contains(&property.name);
            if all.iter().all(|(_, known)| known.name != property.name) {
                all.push((is_question, property));
            }
        }
    }
    let (questions, properties): (Vec<_>, Vec<_>) = all.into_iter().partition(|(is_it, _)| *is_it);
    let named = |some: Vec<(bool, PropertyInfo)>| some.into_iter().map(|(_, property)| property);
    (named(properties).collect(), named(questions).collect())
}

/// Returns the bounds in which the scopes differ, with their value in each scope.
fn differing_bounds(compared: &[ComparedScope]) -> Vec<(&'static str, Vec<BoundSetting>)> {
    let bounds: Vec<_> = compared.iter().map(|one| one.instance.bounds()).collect();
    let first = bounds.first().into_iter().flatten().enumerate();
    let values = first.map(|(index, (name, _))| {
        (*name, bounds.iter().map(|bounds| bounds[index].1).collect::<Vec<_>>())
    });
    values.filter(|(_, values)| values.iter().any(|value| *value != values[0])).collect()
}

/// Returns the table. `check` is the command that checks the protocol with the same changed bounds.
pub(crate) fn table(protocol: &dyn Listed, compared: &[ComparedScope], check: &str) -> String {
    let (properties, questions) = properties_and_questions(compared);
    let row = |asked: &PropertyInfo| {
        let answers = compared.iter().map(|one| one.answer(asked.name));
        let answers =
            answers.map(|answer| answer.map_or("-".to_owned(), |known| known.text(asked.kind)));
        [asked.name.to_owned()].into_iter().chain(answers).collect::<Vec<_>>()
    };
    let scopes = compared.iter().map(|one| one.instance.scope().to_owned());
    let mut rows = vec![[protocol.name().to_owned()].into_iter().chain(scopes).collect()];
    let bounds = differing_bounds(compared).into_iter().map(|(name, values)| {
        let values = values.iter().map(ToString::to_string);
        [name.to_owned()].into_iter().chain(values).collect()
    });
    for group in [
        bounds.collect(),
        questions.iter().map(row).collect(),
        properties.iter().map(row).collect(),
    ] {
        let group: Vec<Vec<String>> = group;
        if !group.is_empty() {
            rows.push(Vec::new());
            rows.extend(group);
        }
    }
    let rows = fitted_table(&rows);
    let mut text = format!("{BOLD}{}{BOLD:#}\n{}\n", rows[0].trim_end(), rows[1..].concat());
    for one in compared.iter().filter(|one| !one.checked.report.complete) {
        let states = counted(one.checked.report.distinct, "state");
        let sentence = format!("{} was explored only in part: {states}.", one.instance.scope());
        text += &format!("{OPEN}{}{OPEN:#}", paragraph("  ", &sentence, width()));
    }
    for ComparedScope { instance, .. } in compared {
        text += &warnings(&format!("  ignored in {}: ", instance.scope()), &**instance);
    }
    let states: u64 = compared.iter().map(|one| one.checked.report.distinct).sum();
    let states = counted(states, "state");
    let explored = match compared.iter().all(|one| one.checked.report.complete) {
        true => format!("All scopes were explored completely: {states}."),
        false => format!("{states} were explored."),
    };
    let explained = format!(
        "{explored} A number is the least number of steps after which the property is violated or \
         reached. `no` means that the property is never reached within these bounds, and `-` that \
         the scope does not have this property."
    );
    text += &paragraph("  ", &explained, width());
    text + &how_to_see_a_path(compared, &[questions, properties].concat(), check)
        .unwrap_or_default()
}

/// Names the command that shows the path of one answer, if possible of one in which the scopes differ. `check` is the
/// beginning of the command.
fn how_to_see_a_path(
    compared: &[ComparedScope],
    asked: &[PropertyInfo],
    check: &str,
) -> Option<String> {
    let has_path =
        |one: &ComparedScope, name| one.answer(name).is_some_and(|known| known.steps.is_some());
    let cells = asked.iter().flat_map(|asked| compared.iter().map(|one| (one, asked.name)));
    let (one, name) = cells
        .filter(|(one, name)| has_path(one, name))
        .min_by_key(|(_, name)| compared.iter().all(|other| has_path(other, name)))?;
    let going = if one.instance.is_wrong(&one.checked) { " --keep-going" } else { "" };
    let command =
        format!("{check} --scope {}{going} --example {}", one.instance.scope(), shell_word(name));
    Some(next_steps::commands("To see the steps of an answer that has a number", &[command]))
}

#[derive(Serialize)]
struct Report<'a> {
    schema: u32,
    protocol: &'a str,
    scopes: Vec<Scope<'a>>,
}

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

#[derive(Serialize)]
struct Row<'a> {
    name: &'a str,
    kind: &'a str,
    /// Whether the property is only a question, so that neither verdict counts as a violation.
    question: bool,
    answer: String,
    #[serde(skip_serializing_if = "Option::is_none")]
    steps: Option<usize>,
}

pub(crate) fn json(protocol: &dyn Listed, compared: &[ComparedScope]) -> impl Serialize {
    let scopes = compared.iter().map(|one| {
        let answers = one.instance.properties().into_iter().filter_map(|asked| {
            let Answer { verdict, steps } = one.answer(asked.name)?;
            Some(Row {
                name: asked.name,
                kind: asked.kind.name(),
                question: one.instance.questions().contains(&asked.name),
                answer: Answer { verdict, steps: None }.text(asked.kind),
                steps,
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
    Report { schema: registry::SCHEMA, protocol: protocol.name(), scopes: scopes.collect() }
}
