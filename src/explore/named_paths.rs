//! The paths that `explore` opens by name: `--scenario` and `--example`.

use std::time::Instant;

use checker::search::Cut;
use checker::{Limits, Options};
use explorer::Trace;
use registry::{find, instance_with_property};

use crate::explore::args::ExploreArgs;
use crate::protocols::check::example::find_example;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Failure, Kind};
use crate::shared::runtime::interrupt::Watches;
use crate::shared::runtime::memory;

/// Depth of the first search for an example, which most scopes reach at once. Each further search goes half as deep again.
const FIRST_DEPTH: u32 = 6;

pub(super) fn scenario(
    context: &Context,
    args: &ExploreArgs,
    name: &str,
) -> Result<Trace, Failure> {
    let protocol = find(context.registry, &args.what[0])?.name();
    // A file has no server to ask for the possible events.
    let with_next = args.judging.reports.report.is_some();
    explorer::scenario_trace(context.registry, protocol, name, with_next).map_err(|problem| {
        let list = || {
            format!("`{} list {protocol}` names its scenarios, if it has any", context.program())
        };
        let hint = problem.hint().unwrap_or_else(list);
        Failure::from(problem).hint(hint)
    })
}

/// Searches with a growing limit on the depth, because a search does not end when it reaches a `sometimes` property.
pub(super) fn example(
    context: &Context,
    args: &ExploreArgs,
    name: &str,
    watches: &Watches,
) -> Result<Trace, Failure> {
    let (protocol, request) = (find(context.registry, &args.what[0])?, args.instance.request());
    let instance = instance_with_property(protocol, &request, Some(name))?;
    find_example(protocol, (&*instance, &request), name)?;
    let (began, mut depth) = (Instant::now(), FIRST_DEPTH);
    loop {
        let limits = Limits {
            depth: Some(depth),
            time: args.judging.time.limit.map(|limit| limit.saturating_sub(began.elapsed())),
            memory: memory::limit(args.judging.memory.limit),
            states: None,
        };
        let options = Options { keep_going: true, limits, ..Options::default() };
        let checked = instance.check(&options, &watches.next())?;
        if let Some(path) = checked.report.property(name).and_then(|found| found.path.as_ref()) {
            let saved = instance.save(name, checked.prefix_steps, path);
            return Ok(explorer::saved_trace(context.registry, &saved, false)?);
        }
        match checked.report.cut {
            Some(Cut::Depth) => depth += depth / 2,
            Some(_) => {
                let message =
                    format!("the search was stopped before it found an example of `{name}`");
                return Err(Failure::new(Kind::Stopped, message));
            }
            None => {
                let message =
                    format!("the scope `{}` has no example of `{name}`", instance.scope());
                return Err(Failure::new(Kind::Usage, message)
                    .hint("try another --scope, or for an invariant a --bug"));
            }
        }
    }
}
