//! `list`: shows the protocols, and the objects and formats of recordings.

use registry::{Listed, find, nearest};

use crate::protocols::args::ListArgs;
use crate::protocols::output::list::entries::{self, Entry, Section};
use crate::shared::output;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};

pub(crate) fn run(context: &Context, args: &ListArgs) -> Result<Exit, Failure> {
    let text = match &args.protocol {
        Some(name) => one_protocol(context, find(context.registry, name)?, args)?,
        None if args.output.format.is_json() => {
            crate::protocols::output::json::list(context.registry, context.objects, None)?
        }
        None => crate::protocols::output::list::overview(context),
    };
    output::print_report(&text, args.output.format)?;
    Ok(Exit::Holds)
}

fn one_protocol(
    context: &Context,
    protocol: &'static dyn Listed,
    args: &ListArgs,
) -> Result<String, Failure> {
    let sections = sections(args);
    let mut entries = entries::of(protocol);
    entries.retain(|entry| sections.is_empty() || sections.contains(&entry.section));
    if let Some(name) = &args.name {
        entries = look_up(context, protocol, entries, name)?;
    }
    if args.output.format.is_json() {
        let only = args.name.as_ref().map(|_| &entries[..]);
        return crate::protocols::output::json::list(&[protocol], context.objects, only);
    }
    Ok(match (&args.name, &sections[..]) {
        (None, []) => crate::protocols::output::list::summary(context, protocol),
        (None, [Section::Bugs]) => crate::protocols::output::list::only_bugs(context, protocol),
        (None, _) => crate::protocols::output::list::title(protocol) + &entries::text(&entries),
        (Some(_), _) => entries::text(&entries).trim_start().to_owned(),
    })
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
