//! Scenarios: paths through a protocol that teach it, with a note on each decisive step.
//!
//! A protocol writes them as text, with an empty line between two scenarios:
//!
//! ```text
//! name: lost-ping
//! title: A lost ping
//! summary: What the scenario shows.
//! scope: small
//! set: losses=1 retries=1
//! - the label of an event, as reports print it
//!     A note on this step. Indented lines also continue a summary.
//! ```

use serde::Serialize;

/// A path through a protocol that teaches it. Its JSON has only what a list shows.
#[derive(Clone, Debug, Default, Serialize)]
pub struct Scenario {
    /// Name for `--scenario`.
    pub name: &'static str,
    /// Heading of its page.
    pub title: &'static str,
    /// What it shows, in a sentence or two.
    pub summary: String,
    /// Name of the scope in which the steps are possible.
    #[serde(skip)]
    pub scope: &'static str,
    /// Bounds to change in that scope, as pairs of name and value.
    #[serde(skip)]
    pub set: Vec<(&'static str, &'static str)>,
    /// The steps after the scope's script.
    #[serde(skip)]
    pub steps: Vec<ScenarioStep>,
}

/// One step of a [`Scenario`].
#[derive(Clone, Debug)]
pub struct ScenarioStep {
    /// Label of the event.
    pub label: &'static str,
    /// Explanation of the step; empty if it needs none.
    pub note: String,
}

/// Parses the scenarios of a protocol. The text is a part of the program, so a mistake in it panics.
pub(crate) fn parse(text: &'static str) -> Vec<Scenario> {
    let lines: Vec<_> = text.lines().collect();
    let blocks = lines.split(|line| line.is_empty()).filter(|block| !block.is_empty());
    blocks.map(parse_one).collect()
}

fn parse_one(lines: &[&'static str]) -> Scenario {
    let mut scenario = Scenario::default();
    for line in lines {
        if let Some(label) = line.strip_prefix("- ") {
            scenario.steps.push(ScenarioStep { label, note: String::new() });
        } else if line.starts_with(' ') {
            let text =
                scenario.steps.last_mut().map_or(&mut scenario.summary, |step| &mut step.note);
            if !text.is_empty() {
                text.push(' ');
            }
            text.push_str(line.trim());
        } else {
            match line.split_once(": ") {
                Some(("name", name)) => scenario.name = name,
                Some(("title", title)) => scenario.title = title,
                Some(("summary", summary)) => scenario.summary = summary.to_owned(),
                Some(("scope", scope)) => scenario.scope = scope,
                Some(("set", set)) => {
                    let pair = |one: &'static str| one.split_once('=').expect("BOUND=VALUE");
                    scenario.set = set.split(' ').map(pair).collect();
                }
                _ => panic!("a scenario has the unknown line `{line}`"),
            }
        }
    }
    scenario
}
