//! The result of `list` as text: an overview of all protocols, or the details of one.

use checker::system::Kind;
use models::judge::Judge;
use models::registry::{Bug, Listed};
use traces::Format;

use super::check;
use super::formatting::{BOLD, DIM, and, counted, fitted_table, paragraph, width};
use crate::runtime::command_context::Context;

pub(crate) fn overview(context: &Context) -> String {
    let program = context.program();
    let Some(first) = context.registry.first() else {
        return format!("{program} has no protocols.\n{}", objects(context));
    };
    let mut text = format!("{BOLD}Protocols{BOLD:#}\n");
    for protocol in context.registry {
        text += &format!("\n  {BOLD}{}{BOLD:#}\n", protocol.name());
        text += &paragraph("    ", protocol.summary(), width());
        text += &paragraph("    paper       ", protocol.paper(), width());
        let scopes: Vec<_> = protocol.scopes().iter().map(|scope| scope.name).collect();
        text += &paragraph("    scopes      ", &scopes.join(", "), width());
        let properties = protocol.properties();
        let always = properties.iter().filter(|p| p.kind == Kind::Always).count();
        let mut counts = format!("{always} always, {} sometimes", properties.len() - always);
        if let goals @ 1.. = protocol.goals().len() {
            counts += &format!(", {goals} liveness");
        }
        text += &paragraph("    properties  ", &counts, width());
        let of_liveness = protocol.liveness_bugs().iter().map(|found| &found.bug);
        let bugs: Vec<_> = protocol.bugs().iter().chain(of_liveness).map(|bug| bug.name).collect();
        let bugs = if bugs.is_empty() { "none".to_owned() } else { bugs.join(", ") };
        text += &paragraph("    seeded bugs ", &bugs, width());
        let experiments: Vec<_> = protocol.experiments().iter().map(|one| one.name()).collect();
        if !experiments.is_empty() {
            text += &paragraph("    experiments ", &experiments.join(", "), width());
        }
    }
    text += &objects(context);
    let name = first.name();
    let next = format!(
        "`{program} list {name}` shows the details of a protocol, `{program} check {name}` checks it."
    );
    text + "\n" + &paragraph("", &next, width())
}

/// Lists the objects by which recordings can be judged, and the formats of recordings.
fn objects(context: &Context) -> String {
    let mut text = format!("\n{BOLD}Objects{BOLD:#} {DIM}(validate --object){DIM:#}\n");
    let row = |object: &&dyn Judge| vec![object.name().to_owned(), object.summary().to_owned()];
    let transactions = [
        models::isolation::OBJECT,
        "Lists or registers, of which one operation reads and changes several",
    ];
    let rows = context.objects.iter().map(row).chain([transactions.map(str::to_owned).to_vec()]);
    text += &fitted_table(&rows.collect::<Vec<_>>()).concat();
    let formats: Vec<_> = Format::ALL.into_iter().map(Format::name).collect();
    text +=
        &format!("\n{BOLD}Formats of recordings{BOLD:#} {DIM}(validate --input-format){DIM:#}\n");
    text + &paragraph("  ", &formats.join(", "), width())
}

pub(crate) fn detail(context: &Context, protocol: &'static dyn Listed) -> String {
    let (program, name) = (context.program(), protocol.name());
    let mut text = format!("{BOLD}{name}{BOLD:#}\n");
    text += &paragraph("  ", protocol.summary(), width());
    text += &paragraph("  paper: ", protocol.paper(), width());
    text += &scopes(protocol);
    text += &bounds(protocol);
    text += &properties(protocol);
    text += &bugs(protocol);
    text += &experiments(protocol);
    let mut next = format!("`{program} check {name}` checks the scope `default`");
    if let Some(bug) = protocol.bugs().first() {
        next += &format!(", `{program} check {name} --bug {}` finds a bug", bug.name);
    }
    if !protocol.experiments().is_empty() {
        next += &format!(
            ", `{program} measure {name}` simulates the protocol many times to estimate how fast it is and what it \
             costs"
        );
    }
    text + "\n" + &paragraph("", &(next + "."), width())
}

/// Lists the seeded bugs of a protocol, each with the property that it breaks.
pub(crate) fn only_bugs(context: &Context, protocol: &dyn Listed) -> String {
    let (program, name) = (context.program(), protocol.name());
    let row =
        |bug: &Bug, remark: &str| vec![bug.name.to_owned(), format!("{}{remark}", bug.breaks)];
    let mut rows = vec![vec!["bug".to_owned(), "breaks".to_owned()]];
    rows.extend(protocol.bugs().iter().map(|bug| row(bug, "")));
    let of_liveness = protocol.liveness_bugs().iter();
    rows.extend(of_liveness.map(|one| row(&one.bug, &format!(" (--network {})", one.network))));
    let Some(first) = rows.get(1) else { return format!("{name} has no seeded bugs.\n") };
    let next = format!(
        "`{program} check {name} --bug {}` finds a bug, `{program} list {name}` explains them all.",
        first[0]
    );
    let rows = fitted_table(&rows);
    format!(
        "{DIM}{}{DIM:#}\n{}\n{}",
        rows[0].trim_end(),
        rows[1..].concat(),
        paragraph("", &next, width())
    )
}

fn heading(title: &str, option: &str) -> String {
    format!("\n{BOLD}{title}{BOLD:#}{DIM}{option}{DIM:#}\n")
}

fn scopes(protocol: &dyn Listed) -> String {
    let mut text = heading("Scopes", " (--scope)");
    let mut part = None;
    for scope in protocol.scopes() {
        if scope.part != part {
            part = scope.part;
            let title = part.map_or("Scopes".to_owned(), |part| format!("Scopes: {part}"));
            text += &heading(&title, " (--scope)");
        }
        text += &format!("  {BOLD}{}{BOLD:#}\n", scope.name);
        text += &paragraph("    ", scope.summary, width());
        text += &paragraph("    bounds: ", &check::bounds(&scope.bounds), width());
        if scope.prefix_steps > 0 {
            let steps = counted(scope.prefix_steps as u64, "step");
            let behind = format!("the search begins after a fixed script of {steps}");
            text += &paragraph("    ", &behind, width());
        }
    }
    text
}

fn bounds(protocol: &dyn Listed) -> String {
    let mut rows = Vec::new();
    for spec in protocol.bounds() {
        let range = match spec.values {
            [] => format!("{} to {}", spec.min, spec.max),
            _ => "one of".to_owned(),
        };
        rows.push(vec![spec.name.to_owned(), range, spec.summary.to_owned()]);
        let values = spec.values.iter();
        rows.extend(values.map(|value| {
            vec![String::new(), value.name.to_owned(), format!("- {}", value.summary)]
        }));
    }
    let rest =
        "If a scope does not list a bound, its value is 0, or the first of its named values.";
    heading("Bounds", " (--set)") + &fitted_table(&rows).concat() + &paragraph("  ", rest, width())
}

fn properties(protocol: &'static dyn Listed) -> String {
    let mut text = heading("Properties", "");
    for property in protocol.properties() {
        text +=
            &format!("  {BOLD}{}{BOLD:#} {DIM}({}){DIM:#}\n", property.name, property.kind.name());
        text += &paragraph("    ", property.statement, width());
    }
    for goal in protocol.goals() {
        text += &format!("  {BOLD}{}{BOLD:#} {DIM}(liveness, with --network){DIM:#}\n", goal.name);
        text += &paragraph("    ", goal.statement, width());
    }
    text
}

fn bugs(protocol: &dyn Listed) -> String {
    if protocol.bugs().is_empty() && protocol.liveness_bugs().is_empty() {
        return String::new();
    }
    let mut text = heading("Seeded bugs", " (--bug)");
    let of_liveness = protocol
        .liveness_bugs()
        .iter()
        .map(|found| (&found.bug, format!(" with the network `{}`", found.network)));
    for (bug, network) in protocol.bugs().iter().map(|bug| (bug, String::new())).chain(of_liveness)
    {
        text += &format!("  {BOLD}{}{BOLD:#}\n", bug.name);
        text += &paragraph("    ", bug.summary, width());
        let breaks = format!("`{}`, found in the scope `{}`{network}", bug.breaks, bug.scope);
        text += &paragraph("    breaks  ", &breaks, width());
        if !bug.seen_in.is_empty() {
            text += &paragraph("    in practice ", bug.seen_in, width());
        }
    }
    text
}

fn experiments(protocol: &dyn Listed) -> String {
    let mut text = String::new();
    for experiment in explorer::experiments(protocol) {
        text += &heading(&format!("Experiment: {}", experiment.name), " (measure --set)");
        text += &paragraph("  ", experiment.summary, width());
        let rows = experiment.parameters.into_iter().map(|parameter| {
            let values = match parameter.values[..] {
                [] => format!("{} to {}", parameter.min, parameter.max),
                _ => parameter.values.join(", "),
            };
            vec![parameter.name.to_owned(), values, parameter.summary.to_owned()]
        });
        text += &fitted_table(&rows.collect::<Vec<_>>()).concat();
        let quantities: Vec<_> = experiment.quantities.iter().map(|one| one.name).collect();
        text += &paragraph("  measures ", &and(&quantities), width());
    }
    text
}
