//! `compare`: explores several scopes of a protocol, and shows their results side by side.

use checker::search::Cut;
use checker::{Limits, Options};
use models::registry::{Request, find};

use super::check::DEFAULT_TIME_LIMIT;
use crate::args::{CompareArgs, limits};
use crate::output::compare::ComparedScope;
use crate::runtime::command_context::Context;
use crate::runtime::error::{Exit, Failure};
use crate::runtime::interrupt::Watches;
use crate::{output, progress};

pub(crate) fn run(context: &Context, args: &CompareArgs) -> Result<Exit, Failure> {
    let protocol = find(context.registry, &args.protocol)?;
    let instance = |scope: &String| {
        protocol.questioned(&Request {
            scope: Some(scope.clone()),
            set: args.set.clone(),
            bug: None,
        })
    };
    // All scopes are looked up first, so that a wrong name is reported before anything is explored.
    let instances: Vec<_> = args.scopes.iter().map(instance).collect::<Result<_, _>>()?;
    let limits = Limits {
        time: args.time.limit.or(Some(DEFAULT_TIME_LIMIT)),
        ..limits(args.time, args.memory)
    };
    // The search continues after a violation, because the table needs a verdict on every property.
    let options = Options { keep_going: true, limits, ..Options::default() };
    let watches = Watches::new()?;
    let mut compared = Vec::new();
    for instance in instances {
        let watch = watches.next();
        let checked =
            progress::searching(&watch, &options.limits, || instance.check(&options, &watch))?;
        let is_interrupted = checked.report.cut == Some(Cut::Interrupt);
        compared.push(ComparedScope { instance, checked });
        if is_interrupted {
            break;
        }
    }
    let set: String =
        args.set.iter().map(|(name, value)| format!(" --set {name}={value}")).collect();
    let check = format!("{} check {}{set}", context.program(), protocol.name());
    let text = match args.output.format.is_json() {
        true => output::compare::json(protocol, &compared)?,
        false => output::compare::table(protocol, &compared, &check),
    };
    output::print_report(&text, args.output.format)?;
    Ok(exit(&compared, args.scopes.len()))
}

fn exit(compared: &[ComparedScope], scopes: usize) -> Exit {
    if compared.iter().any(|one| one.instance.is_wrong(&one.checked)) {
        return Exit::Violated;
    }
    let is_complete = |one: &ComparedScope| one.checked.report.complete;
    match compared.len() == scopes && compared.iter().all(is_complete) {
        true => Exit::Holds,
        false => Exit::Inconclusive,
    }
}
