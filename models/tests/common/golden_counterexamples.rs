//! Golden files with a shortest counterexample for every seeded bug, event by event, in a form that people
//! can read.
//!
//! `UPDATE=1` rewrites them, as it does the golden counts.

use std::collections::BTreeMap;
use std::path::PathBuf;

use registry::{CheckReport, Instance};

use super::golden_counts::{Golden, Key, is_updating};
use super::protocol_contract::assert_none;
use super::{Protocol, Selection, explored, instance};

/// Counterexamples of a protocol as lines of text, by the name of the seeded bug. The first line is a
/// heading, and the others show the events.
type Counterexamples = BTreeMap<String, Vec<String>>;

fn path(protocol: &str) -> PathBuf {
    let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("counterexamples");
    folder.join(format!("{protocol}.txt"))
}

fn read(protocol: &str) -> Counterexamples {
    let text = std::fs::read_to_string(path(protocol)).unwrap_or_default();
    let blocks = text.split("\n\n").filter(|block| !block.starts_with('#'));
    let lines = blocks.map(|block| block.trim_end().lines().map(str::to_owned).collect());
    lines.filter_map(|lines: Vec<String>| Some((name(lines.first()?), lines))).collect()
}

/// Returns the name of the seeded bug from the heading of a counterexample.
fn name(heading: &str) -> String {
    heading.split(',').next().unwrap_or_default().to_owned()
}

fn write(protocol: Protocol, told: &Counterexamples) {
    let header = format!(
        "# A shortest counterexample for every seeded bug of `{}`. If a scope begins with a fixed script of steps,\n\
         # these steps are left out.\n",
        protocol.name()
    );
    let blocks = protocol.bugs().iter().filter_map(|bug| told.get(bug.name));
    let blocks = blocks.map(|lines| lines.join("\n") + "\n");
    let text = std::iter::once(header).chain(blocks).collect::<Vec<_>>().join("\n");
    std::fs::write(path(protocol.name()), text).expect("the counterexamples can be written");
}

fn lines(instance: &dyn Instance, bug: &str, found: &CheckReport) -> Option<Vec<String>> {
    let (property, path) = found.report.counterexample()?;
    let heading = format!("{bug}, scope {}: {property}", instance.scope());
    let actions: Vec<_> =
        path.steps[found.prefix_steps..].iter().map(|(event, _)| event.clone()).collect();
    let witness = instance.witness(property, &actions).map(|witness| witness.sentence);
    let events = path.steps[found.prefix_steps..].iter().zip(1..);
    let lines = events.flat_map(|((event, _), number)| {
        let numbers = std::iter::once(number.to_string()).chain(std::iter::repeat(String::new()));
        event.lines().into_iter().zip(numbers).map(|(line, number)| format!("{number:>4}  {line}"))
    });
    let last = witness.map(|sentence| format!("      {sentence}"));
    Some(std::iter::once(heading).chain(lines).chain(last).collect())
}

/// Returns the counterexamples that the searches of a selection find, as text.
fn found(protocol: Protocol, selection: Selection) -> Counterexamples {
    let golden = Golden::read(protocol.name());
    let bugs = protocol.bugs().iter();
    let bugs = bugs.filter(|bug| golden.selects(&Key::bug(bug.name), selection));
    let told = bugs.filter_map(|bug| {
        let found = explored(protocol, bug.scope, Some(bug.name), selection);
        // With `UPDATE=1`, leaves out searches that were cut by a limit, because they may find another
        // counterexample of the same length in the next run.
        if is_updating() && found.report.cut.is_some() {
            return None;
        }
        let instance = instance(protocol, bug.scope, Some(bug.name), &[]);
        Some((bug.name.to_owned(), lines(&*instance, bug.name, &found)?))
    });
    told.collect()
}

/// Compares the counterexamples of a selection with the golden files, or rewrites these files if `UPDATE=1`
/// is set.
pub fn check(selection: Selection) {
    let mut wrong = Vec::new();
    for &protocol in models::PROTOCOLS {
        let mut told = read(protocol.name());
        let found = found(protocol, selection);
        if is_updating() {
            told.extend(found);
            write(protocol, &told);
            continue;
        }
        let name = protocol.name();
        for (bug, lines) in &found {
            if told.get(bug) != Some(lines) {
                wrong.push(format!(
                    "{name}: this counterexample differs from the golden file:\n{}",
                    lines.join("\n")
                ));
            }
        }
        let is_bug = |told: &&String| protocol.bugs().iter().any(|bug| bug.name == told.as_str());
        let strays = told.keys().filter(|told| !is_bug(told));
        wrong.extend(strays.map(|bug| format!("{name}: no such bug: {bug}")));
    }
    assert_none(&wrong);
}
