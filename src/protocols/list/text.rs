//! The result of `list` as text: an overview of all protocols, or a summary of one. `entries.rs` has the details.

use checker::system::Kind;
use consistency::judge::Judge;
use consistency::workloads::Object;
use history::Format;
use registry::{BoundSpec, Bug, Listed, Request, SHORT_LIST};

use super::entries::{self, Section};
use super::report::{ListReport, Selection};
use crate::shared::output::formatting::{BOLD, DIM, fitted_table, paragraph, width};
use crate::shared::runtime::command_context::Context;

pub(super) fn report(ListReport { context, selection }: &ListReport<'_>) -> String {
    match selection {
        Selection::Overview => overview(context),
        Selection::Sections(protocol, sections) => match sections[..] {
            [] => summary(context, *protocol),
            [Section::Bugs] => only_bugs(context, *protocol),
            _ => title(*protocol) + &entries::text(&entries::of(*protocol, sections)),
        },
        Selection::Named(_, named) => entries::text(named).trim_start().to_owned(),
    }
}

fn overview(context: &Context) -> String {
    let program = context.program();
    let Some(first) = context.registry.first() else {
        return format!("{program} has no protocols.\n{}", objects(context));
    };
    let mut text = format!("{BOLD}Protocols{BOLD:#}\n");
    let row = |one: &&dyn Listed| vec![one.name().to_owned(), one.summary().to_owned()];
    text += &fitted_table(&context.registry.iter().map(row).collect::<Vec<_>>()).concat();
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
    let others = [
        [Object::UniqueIds.name(), "identifiers, of which `generate` must give out each only once"],
        [Object::Bank.name(), "accounts, whose total no `transfer` may change"],
        [
            consistency::isolation::OBJECT,
            "lists or registers, of which one operation reads and changes several",
        ],
    ];
    let rows =
        context.objects.iter().map(row).chain(others.map(|row| row.map(str::to_owned).to_vec()));
    text += &fitted_table(&rows.collect::<Vec<_>>()).concat();
    let formats = Format::names();
    text +=
        &format!("\n{BOLD}Formats of recordings{BOLD:#} {DIM}(validate --input-format){DIM:#}\n");
    text + &paragraph("  ", &formats.join(", "), width())
}

fn title(protocol: &dyn Listed) -> String {
    format!("{BOLD}{}{BOLD:#}\n", protocol.name())
        + &paragraph("  ", protocol.summary(), width())
        + &paragraph("  paper: ", protocol.paper(), width())
}

/// Shows what a user needs first, and how to ask for the rest.
fn summary(context: &Context, protocol: &'static dyn Listed) -> String {
    let (program, name) = (context.program(), protocol.name());
    let mut text = title(protocol) + &scopes(protocol) + &bounds(protocol) + &properties(protocol);
    let of_liveness = protocol.liveness_bugs().iter().map(|found| &found.bug);
    let bugs: Vec<_> = protocol.bugs().iter().chain(of_liveness).map(|bug| bug.name).collect();
    let experiments = protocol.experiments().iter().map(|one| one.name()).collect();
    let scenarios = protocol.teaching_scenarios().iter().map(|one| one.name).collect();
    let sections = [
        (Section::Bugs, bugs),
        (Section::Experiments, experiments),
        (Section::Scenarios, scenarios),
    ];
    for (section, names) in sections {
        if !names.is_empty() {
            text += &(section.heading() + &paragraph("  ", &names.join(", "), width()));
        }
    }
    let next = format!(
        "`{program} check {name}` checks the scope `default`. `{program} list {name} NAME` explains one of these \
         names, and --all explains all."
    );
    text + "\n" + &paragraph("", &next, width())
}

/// Returns the line that ends a shortened list; nothing if the list is whole.
fn more(count: usize, text: &str) -> String {
    if count == 0 {
        String::new()
    } else {
        paragraph("  ", &format!("{count} more{text}"), width())
    }
}

fn scopes(protocol: &dyn Listed) -> String {
    let all = protocol.scopes_for_users();
    let shown = all.iter().take(SHORT_LIST);
    let rows: Vec<_> = shown.map(|one| vec![one.name.to_owned(), one.summary.to_owned()]).collect();
    Section::Scopes.heading()
        + &fitted_table(&rows).concat()
        + &more(all.len() - rows.len(), " for special cases; --scopes lists all")
}

/// Explains the first bounds and those with an alias, and names the others.
fn bounds(protocol: &dyn Listed) -> String {
    let aliases = |spec: &BoundSpec| protocol.naming().aliases(spec.name);
    let (mut rows, mut others) = (Vec::new(), Vec::new());
    for (index, spec) in protocol.bounds().iter().enumerate() {
        let values = match spec.values.iter().map(|value| value.name).collect::<Vec<_>>() {
            names if names.is_empty() => format!("{} to {}", spec.min, spec.max),
            names => names.join(", "),
        };
        let summary = match &aliases(spec)[..] {
            [] if index >= SHORT_LIST => {
                others.push(spec.name);
                continue;
            }
            [] => spec.summary.to_owned(),
            aliases => format!("{} (also called {})", spec.summary, aliases.join(", ")),
        };
        rows.push(vec![spec.name.to_owned(), values, summary]);
    }
    let rest = "A bound that a scope does not list is 0, or has its first named value.";
    Section::Bounds.heading()
        + &fitted_table(&rows).concat()
        + &more(others.len(), &format!(", which --bounds explains: {}", others.join(", ")))
        + &paragraph("  ", rest, width())
}

/// Names the properties of the scope `default`.
fn properties(protocol: &'static dyn Listed) -> String {
    let own =
        protocol.instance(&Request::default()).map(|one| one.properties()).unwrap_or_default();
    let of_kind = |kind| own.iter().filter(|one| one.kind == kind).map(|one| one.name).collect();
    let kinds: [(_, Vec<_>); 3] = [
        ("  invariants    ", of_kind(Kind::Always)),
        ("  reachability  ", of_kind(Kind::Sometimes)),
        ("  liveness      ", protocol.goals().iter().map(|goal| goal.name).collect()),
    ];
    let others = protocol.properties().len().saturating_sub(own.len());
    Section::Properties.heading()
        + &kinds.map(|(title, names)| paragraph(title, &names.join("; "), width())).concat()
        + &more(others, " in other scopes; --properties explains all")
}

/// Lists the seeded bugs of a protocol, each with the property that it breaks.
fn only_bugs(context: &Context, protocol: &dyn Listed) -> String {
    let (program, name) = (context.program(), protocol.name());
    let row =
        |bug: &Bug, remark: &str| vec![bug.name.to_owned(), format!("{}{remark}", bug.breaks)];
    let mut rows = vec![vec!["bug".to_owned(), "breaks".to_owned()]];
    rows.extend(protocol.bugs().iter().map(|bug| row(bug, "")));
    let of_liveness = protocol.liveness_bugs().iter();
    rows.extend(of_liveness.map(|one| row(&one.bug, &format!(" (--network {})", one.network))));
    let Some(first) = rows.get(1) else { return format!("{name} has no seeded bugs.\n") };
    let next = format!(
        "`{program} check {name} --bug {0}` finds a bug, `{program} list {name} {0}` explains it.",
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
