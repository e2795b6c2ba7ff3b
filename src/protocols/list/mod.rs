//! `list`: shows the protocols, and the objects and formats of recordings.

mod entries;
mod json;
mod report;
mod text;

use registry::{Listed, find, nearest};

use self::entries::{Entry, Section};
use self::report::{ListReport, Selection};
use crate::protocols::args::ListArgs;
use crate::shared::output;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};

pub(crate) fn run(context: &Context, args: &ListArgs) -> Result<Exit, Failure> {
    let report = ListReport { context, selection: selection(context, args)? };
    let text = match args.output.format.is_json() {
        true => output::json::text(&json::report(&report))?,
        false => text::report(&report),
    };
    output::print_report(&text, args.output.format)?;
    Ok(Exit::Holds)
}

fn selection(context: &Context, args: &ListArgs) -> Result<Selection, Failure> {
    let Some(protocol) = &args.protocol else { return Ok(Selection::Overview) };
    let (protocol, sections) = (find(context.registry, protocol)?, sections(args));
    let Some(name) = &args.name else { return Ok(Selection::Sections(protocol, sections)) };
    let entries = entries::of(protocol, &sections);
    Ok(Selection::Named(protocol, look_up(context, protocol, entries, name)?))
}

fn sections(args: &ListArgs) -> Vec<Section> {
    let asked = [
        (Section::Scopes, args.scopes),
        (Section::Bounds, args.bounds),
        (Section::Properties, args.properties),
        (Section::Bugs, args.bugs),
        (Section::Experiments, false),
        (Section::Scenarios, args.scenarios),
    ];
    asked.into_iter().filter_map(|(one, is_asked)| (is_asked || args.all).then_some(one)).collect()
}

/// Keeps the entries of this name. A scope and a bound may share one.
fn look_up(
    context: &Context,
    protocol: &dyn Listed,
    entries: Vec<Entry>,
    name: &str,
) -> Result<Vec<Entry>, Failure> {
    let specs = protocol.bounds();
    let bound = protocol.naming().bound(specs, name).map(|index| specs[index].name);
    let (found, others): (Vec<_>, Vec<_>) = entries.into_iter().partition(|entry| {
        entry.name == name || (entry.section == Section::Bounds && Some(entry.name) == bound)
    });
    if !found.is_empty() {
        return Ok(found);
    }
    let hint = match nearest(name, others.iter().map(|entry| entry.name)) {
        Some(nearest) => format!("did you mean `{nearest}`?"),
        None => format!("`{} list {} --all` shows everything", context.program(), protocol.name()),
    };
    let message = format!("`{name}` is not in this list of `{}`", protocol.name());
    Err(Failure::new(Kind::UnknownName, message).hint(hint))
}
