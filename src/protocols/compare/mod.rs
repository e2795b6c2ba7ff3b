//! `compare`: explores several scopes of a protocol, and shows their results side by side.

mod json;
mod report;
mod text;

use checker::search::Cut;
use checker::{Limits, Options};
use registry::{Request, find};
use serde::Serialize;

use self::report::{CompareReport, ComparedScope};
use super::check::DEFAULT_TIME_LIMIT;
use crate::protocols::args::CompareArgs;
use crate::shared::args::limits;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::progress;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure};
use crate::shared::runtime::interrupt::Watches;
use crate::shared::telling::{Overruled, Report, Teller};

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
    Ok(teller.tell(&CompareReport { program: context.program(), args, protocol, compared }))
}

impl Report for CompareReport<'_> {
    /// Each scope is a check. The headline tells the first of the worst.
    fn outcome(&self) -> Outcome {
        let name = &self.args.protocol;
        let mut outcome = Outcome { details: text::details(self), ..Outcome::default() };
        for (index, scope) in self.args.scopes.iter().enumerate() {
            let verdict = self.verdict_on(index);
            let summary = text::summary(scope, verdict);
            if index == 0 || verdict > outcome.exit() {
                outcome.headline = format!("{name}: {summary}");
            }
            outcome.checks.push(Check { summary, ..Check::new(name, name, scope, Some(verdict)) });
        }
        outcome
    }

    fn json(&self, _: Overruled) -> impl Serialize {
        json::report(self)
    }
}
