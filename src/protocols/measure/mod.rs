//! `measure`: simulates a protocol many times, and estimates quantities such as its delay and its traffic.

mod report;
mod text;

use std::time::{Duration, Instant};

use explorer::{MeasuredView, Page};
use registry::find;
use registry::measure::{self, Plan, WrongSetting};
use serde::Serialize;

use self::report::MeasureReport;
use crate::protocols::args::MeasureArgs;
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::progress;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::interrupt;
use crate::shared::telling::{Overruled, Report, Teller};

/// Time limit if the user sets none: about as long as a person waits at a terminal.
const DEFAULT_TIME_LIMIT: Duration = Duration::from_secs(60);

pub(crate) fn run(context: &Context, args: &MeasureArgs) -> Result<Exit, Failure> {
    let protocol = find(context.registry, &args.protocol)?;
    let experiment = protocol.experiment(args.experiment.as_deref())?;
    // Parameters that are named like a bound have its aliases.
    let real_name = |typed: &str| {
        let (bounds, parameters) = (protocol.bounds(), experiment.parameters());
        let name = bounds[protocol.naming().bound(bounds, typed)?].name;
        parameters.iter().all(|one| one.name != typed).then_some(name)
    };
    let set = args
        .set
        .iter()
        .map(|(name, value)| (real_name(name).unwrap_or(name).to_owned(), value.clone()));
    let cases = measure::cases(experiment, &set.collect::<Vec<_>>(), args.published)?;
    if cases.is_empty() {
        let message = format!(
            "there are no published results with which `{}` could be compared",
            experiment.name()
        );
        return Err(Failure::new(Kind::Usage, message).hint("leave out `--published`"));
    }
    let teller = Teller::new(args.output.format, &args.reports, &[])?.with_whole_lines();
    let began = Instant::now();
    let plan = Plan {
        runs: args.runs,
        seed: args.seed,
        threads: args.threads.or_all_cores(),
        until: began.checked_add(args.time.limit.unwrap_or(DEFAULT_TIME_LIMIT)),
    };
    let stop = interrupt::flag()?;
    let measured =
        progress::during("measuring", || measure::measure_each(experiment, &cases, &plan, &stop))?;
    let view = MeasuredView::new(protocol.name(), experiment, &plan, &cases, &measured);
    Ok(teller.tell(&MeasureReport { view, plan, took: began.elapsed() }))
}

impl Report for MeasureReport {
    fn outcome(&self) -> Outcome {
        let MeasuredView { protocol, experiment, .. } = self.view;
        let check = Check::new(protocol, protocol, experiment, Some(self.verdict()));
        Outcome::new(text::headline(self), text::details(self))
            .with(Check { took: self.took, ..check })
    }

    fn json(&self, _: Overruled) -> impl Serialize {
        &self.view
    }

    fn page(&self) -> Result<Page, Failure> {
        Ok(Page { measured: Some(self.view.clone()), ..Page::default() })
    }
}

impl From<WrongSetting> for Failure {
    fn from(wrong: WrongSetting) -> Failure {
        let kind = if wrong.is_unknown { Kind::UnknownName } else { Kind::Bounds };
        Failure { kind, message: wrong.to_string(), hint: wrong.hint(), cause: None }
    }
}
