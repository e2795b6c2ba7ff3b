//! The report of `compare` as text: a table with a row for each property, and a column for each scope.

use checker::system::Kind;
use registry::{BoundSetting, PropertyInfo};

use super::report::{Answer, CompareReport, ComparedScope};
use crate::protocols::output::instance::warnings;
use crate::shared::output::formatting::{
    BOLD, OPEN, counted, fitted_table, paragraph, shell_word, width,
};
use crate::shared::output::next_steps;
use crate::shared::runtime::error::Exit;

/// Says in a few words what the verdict on a scope is.
pub(super) fn summary(scope: &str, verdict: Exit) -> String {
    match verdict {
        Exit::Holds => "no unexpected violation".to_owned(),
        Exit::Violated => format!("a property is violated in the scope {scope}"),
        Exit::Inconclusive | Exit::Failed => {
            format!("inconclusive, the scope {scope} was not exhausted")
        }
    }
}

fn cell(answer: &Answer, kind: Kind) -> String {
    let word = answer.word(kind);
    answer.steps.map_or(word.to_owned(), |steps| format!("{word}, {steps}"))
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

/// Returns the text below the headline.
pub(super) fn details(report: &CompareReport<'_>) -> String {
    let CompareReport { protocol, compared, .. } = report;
    let (properties, questions) = properties_and_questions(compared);
    let row = |asked: &PropertyInfo| {
        let answers = compared.iter().map(|one| one.answer(asked.name));
        let answers =
            answers.map(|answer| answer.map_or("-".to_owned(), |known| cell(&known, asked.kind)));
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
    let mut text = format!("\n{BOLD}{}{BOLD:#}\n{}\n", rows[0].trim_end(), rows[1..].concat());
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
    text + &how_to_see_a_path(report, &[questions, properties].concat()).unwrap_or_default()
}

/// Names the command that shows the path of one answer, if possible of one in which the scopes differ.
fn how_to_see_a_path(report: &CompareReport<'_>, asked: &[PropertyInfo]) -> Option<String> {
    let CompareReport { program, args, protocol, compared } = report;
    let set: String =
        args.set.iter().map(|(name, value)| format!(" --set {name}={value}")).collect();
    let check = format!("{program} check {}{set}", protocol.name());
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
