//! The things that `list` can explain about a protocol, each with its full text.

use checker::system::Kind;
use registry::{BoundSpec, Bug, Listed, Naming, Scenario, ScopeInfo};

use crate::protocols::output::instance;
use crate::shared::output::formatting::{BOLD, DIM, and, counted, fitted_table, paragraph, width};

/// A kind of entries, which stand below one heading.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Section {
    Scopes,
    Bounds,
    Properties,
    Bugs,
    Experiments,
    Scenarios,
}

impl Section {
    pub(super) fn heading(self) -> String {
        let (title, option) = match self {
            Section::Scopes => ("Scopes", " (--scope)"),
            Section::Bounds => ("Bounds", " (--set)"),
            Section::Properties => ("Properties", ""),
            Section::Bugs => ("Seeded bugs", " (--bug)"),
            Section::Experiments => ("Experiments", " (measure)"),
            Section::Scenarios => ("Scenarios", " (explore --scenario)"),
        };
        format!("\n{BOLD}{title}{BOLD:#}{DIM}{option}{DIM:#}\n")
    }
}

/// A scope, bound, property, bug, experiment or scenario, with its explanation.
pub(super) struct Entry {
    pub(super) section: Section,
    pub(super) name: &'static str,
    /// A few words beside the name.
    remark: String,
    lines: String,
}

/// Returns the entries of a protocol in these sections, or all entries if no section is named.
pub(super) fn of(protocol: &'static dyn Listed, sections: &[Section]) -> Vec<Entry> {
    let mut entries: Vec<_> = protocol.scopes_for_users().iter().map(scope).collect();
    entries.extend(protocol.bounds().iter().map(|spec| bound(spec, protocol.naming())));
    entries.extend(protocol.properties().iter().map(|one| {
        let kind = if one.kind == Kind::Always { "invariant" } else { "reachability" };
        property(one.name, kind, one.statement)
    }));
    let goals = protocol.goals().into_iter();
    entries.extend(goals.map(|one| property(one.name, "liveness, with --network", one.statement)));
    entries.extend(protocol.bugs().iter().map(|one| bug(one, None)));
    entries.extend(protocol.liveness_bugs().iter().map(|one| bug(&one.bug, Some(one.network))));
    entries.extend(explorer::experiments(protocol).into_iter().map(experiment));
    entries.extend(protocol.teaching_scenarios().iter().map(scenario));
    entries.retain(|entry| sections.is_empty() || sections.contains(&entry.section));
    entries
}

pub(super) fn text(entries: &[Entry]) -> String {
    let mut text = String::new();
    for section in entries.chunk_by(|one, next| one.section == next.section) {
        text += &section[0].section.heading();
        for Entry { name, remark, lines, .. } in section {
            let remark = if remark.is_empty() { "" } else { &format!(" {DIM}({remark}){DIM:#}") };
            text += &format!("  {BOLD}{name}{BOLD:#}{remark}\n{lines}");
        }
    }
    text
}

fn indented(text: &str) -> String {
    paragraph("    ", text, width())
}

fn scope(scope: &ScopeInfo) -> Entry {
    let mut lines = indented(scope.summary);
    lines += &paragraph("    bounds: ", &instance::bounds(&scope.bounds), width());
    if scope.prefix_steps > 0 {
        let steps = counted(scope.prefix_steps as u64, "step");
        lines += &indented(&format!("the search begins after a fixed script of {steps}"));
    }
    let remark = scope.part.unwrap_or_default().to_owned();
    Entry { section: Section::Scopes, name: scope.name, remark, lines }
}

fn bound(spec: &BoundSpec, naming: Naming) -> Entry {
    let mut lines = indented(spec.summary);
    for value in spec.values {
        lines += &paragraph(&format!("    - {}: ", value.name), value.summary, width());
    }
    let range = spec.values.is_empty().then(|| format!("{} to {}", spec.min, spec.max));
    let aliases = naming.aliases(spec.name);
    let aliases = (!aliases.is_empty()).then(|| format!("also called {}", and(&aliases)));
    let remark = range.into_iter().chain(aliases).collect::<Vec<_>>().join("; ");
    Entry { section: Section::Bounds, name: spec.name, remark, lines }
}

fn property(name: &'static str, kind: &str, statement: &str) -> Entry {
    Entry {
        section: Section::Properties,
        name,
        remark: kind.to_owned(),
        lines: indented(statement),
    }
}

fn bug(bug: &Bug, network: Option<&str>) -> Entry {
    let network = network.map_or_else(String::new, |name| format!(" with the network `{name}`"));
    let breaks = format!("`{}`, found in the scope `{}`{network}", bug.breaks, bug.scope);
    let lines = indented(bug.summary)
        + &paragraph("    breaks: ", &breaks, width())
        + &paragraph("    in practice: ", bug.seen_in, width());
    Entry { section: Section::Bugs, name: bug.name, remark: String::new(), lines }
}

fn scenario(scenario: &Scenario) -> Entry {
    let (remark, lines) = (scenario.title.to_owned(), indented(&scenario.summary));
    Entry { section: Section::Scenarios, name: scenario.name, remark, lines }
}

fn experiment(experiment: explorer::ExperimentView) -> Entry {
    let rows = experiment.parameters.into_iter().map(|parameter| {
        let values = match parameter.values[..] {
            [] => format!("{} to {}", parameter.min, parameter.max),
            _ => parameter.values.join(", "),
        };
        vec![String::new(), parameter.name.to_owned(), values, parameter.summary.to_owned()]
    });
    let quantities: Vec<_> = experiment.quantities.iter().map(|one| one.name).collect();
    let lines = indented(experiment.summary)
        + &fitted_table(&rows.collect::<Vec<_>>()).concat()
        + &paragraph("    measures: ", &and(&quantities), width());
    Entry { section: Section::Experiments, name: experiment.name, remark: String::new(), lines }
}
