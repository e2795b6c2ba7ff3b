//! `compare`: explores several scopes of a protocol, and shows their results side by side.

use checker::search::Cut;
use checker::{Limits, Options};
use registry::{Request, find};

use super::check::DEFAULT_TIME_LIMIT;
use crate::protocols::args::CompareArgs;
use crate::protocols::output::compare::ComparedScope;
use crate::shared::args::limits;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::progress;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure};
use crate::shared::runtime::interrupt::Watches;
use crate::shared::telling::Teller;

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
    let teller = Teller::new(args.output.format, &args.reports, &[])?;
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
    let table = crate::protocols::output::compare::table(protocol, &compared, &check);
    let outcome = outcome(args, &compared, format!("\n{table}"));
    let json = crate::protocols::output::compare::json(protocol, &compared);
    Ok(teller.tell(outcome, &json, || Ok(explorer::Page::default())))
}

/// Each scope is a check.
fn outcome(args: &CompareArgs, compared: &[ComparedScope], details: String) -> Outcome {
    let (name, mut outcome) = (&args.protocol, Outcome { details, ..Outcome::default() });
    for (index, scope) in args.scopes.iter().enumerate() {
        let (verdict, summary) = match compared.get(index) {
            Some(one) if one.instance.is_wrong(&one.checked) => {
                (Exit::Violated, format!("a property is violated in the scope {scope}"))
            }
            Some(one) if one.checked.report.complete => {
                (Exit::Holds, "no unexpected violation".to_owned())
            }
            _ => (Exit::Inconclusive, format!("inconclusive, the scope {scope} was not exhausted")),
        };
        if index == 0 || verdict > outcome.exit() {
            outcome.headline = format!("{name}: {summary}");
        }
        outcome.checks.push(Check { summary, ..Check::new(name, name, scope, Some(verdict)) });
    }
    outcome
}
