//! `list`: shows the protocols, and the objects and formats of recordings.

use models::registry::find;

use crate::args::ListArgs;
use crate::output;
use crate::runtime::command_context::Context;
use crate::runtime::error::{Exit, Failure};

pub(crate) fn run(context: &Context, args: &ListArgs) -> Result<Exit, Failure> {
    let one = args.protocol.as_deref().map(|name| find(context.registry, name)).transpose()?;
    let listed = one.as_ref().map_or(context.registry, std::slice::from_ref);
    let text = match (args.output.format.is_json(), one) {
        (true, _) => output::json::list(listed, context.objects)?,
        (false, Some(protocol)) if args.bugs => output::list::only_bugs(context, protocol),
        (false, Some(protocol)) => output::list::detail(context, protocol),
        (false, None) => output::list::overview(context),
    };
    output::print_report(&text, args.output.format)?;
    Ok(Exit::Holds)
}
