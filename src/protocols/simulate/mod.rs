//! `simulate`: looks for violations by random runs of a protocol or of real code.

mod json;
pub(crate) mod report;
pub(crate) mod text;

use checker::{Verdict, Watch};
use explorer::Page;
use registry::{Listed, Request, find};
use serde::Serialize;
use simulation::{Settings, Simulation};

use self::report::{AdapterFacts, SimulateReport};
use super::real_code::RealCode;
use crate::protocols::args::SimulateArgs;
use crate::shared::files::{self, ResultFile, html_report};
use crate::shared::output::formatting::shell_word;
use crate::shared::output::next_steps::{SavedPath, simulate_command};
use crate::shared::output::outcome::{Check, Outcome};
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure};
use crate::shared::runtime::{interrupt, memory};
use crate::shared::telling::{Overruled, Report, Teller};
use crate::shared::{kit, progress};

pub(crate) fn run(context: &Context, args: &SimulateArgs) -> Result<Exit, Failure> {
    let others = [
        (&args.save, ResultFile::Counterexample),
        (&args.adapter.export, ResultFile::CodeTest),
        (&args.adapter.transcript, ResultFile::Transcript),
    ];
    let teller = Teller::new(args.output.format, &args.reports, &others)?;
    let watch = interrupt::watch()?;
    if let Some(name) = &args.protocol {
        return simulate(context, args, (find(context.registry, name)?, None), &watch, teller);
    }
    let folder = args.kit.folder.as_deref();
    folder.map_or(Ok(()), kit::clear)?;
    let adapter = (&args.adapter, &*args.skip.invariants, folder);
    let real = RealCode::connect(context, adapter, &request(args), watch)?;
    let result =
        simulate(&real.context, args, (real.code.listed(), Some(&real)), &real.watch, teller);
    real.finish(result)
}

fn request(args: &SimulateArgs) -> Request {
    Request { scope: None, set: args.set.clone(), bug: args.bug.clone() }
}

fn settings(args: &SimulateArgs) -> Settings {
    let mut settings = Settings::default();
    (settings.seed, settings.runs, settings.run) = (args.seed, args.runs, args.run);
    settings.time = args.time.limit.or(settings.time.filter(|_| args.runs.or(args.run).is_none()));
    settings.memory = memory::limit(args.memory.limit);
    settings.threads = args.threads.or_all_cores();
    settings
}

fn simulate(
    context: &Context,
    args: &SimulateArgs,
    (protocol, real): (&'static dyn Listed, Option<&RealCode<'_>>),
    watch: &Watch,
    mut teller: Teller<'_>,
) -> Result<Exit, Failure> {
    let (simulation, mut settings) = (Simulation::new(protocol, &request(args))?, settings(args));
    settings.time = real.map_or(settings.time, |real| real.time_left(settings.time));
    let mut outcome = progress::simulating(watch, || simulation.run(&settings, watch))?;
    context.design.iter().try_for_each(|design| design.review(&mut outcome))?;
    let finding = outcome.finding.as_ref();
    let saved = finding.and_then(|finding| finding.saved().or_else(|| finding.saved_suspicion()));
    let found = finding.map(|finding| &*finding.instance).zip(saved.as_ref());
    let counterexample = found.filter(|_| outcome.verdict == Verdict::Violated);
    let is_stored = teller.wrote(files::save_counterexample(&args.save, found));
    teller.wrote(real.and_then(|real| real.export(counterexample)));

    let (program, adapter) = (context.program(), real.map(RealCode::suffix).unwrap_or_default());
    let command = simulate_command(&program, args.protocol.as_deref(), &request(args));
    let skipped: String =
        args.skip.invariants.iter().map(|name| format!(" --skip {}", shell_word(name))).collect();
    let check = format!(
        "{command}{skipped} --seed {} --run {}",
        args.seed,
        finding.map_or(1, |finding| finding.run)
    );
    let file =
        args.save.as_ref().filter(|_| is_stored).map(|path| shell_word(&path.to_string_lossy()));
    let is_for_kit = real.is_some_and(|real| real.kit.is_some());
    let path = SavedPath {
        program,
        check,
        file,
        adapter,
        design: super::design::suffix(context),
        is_for_kit,
    };
    let mut report = SimulateReport {
        registry: context.registry,
        protocol,
        result: &outcome,
        figures: simulation.report(&settings, &outcome),
        saved: saved.as_ref(),
        counterexample: counterexample.map(|(instance, saved)| instance.explained(saved)),
        real: real.map(|real| AdapterFacts::of(&real.code, &outcome)),
        peak_memory_bytes: memory::peak(),
        replay: path,
        has_page: args.reports.report.is_some(),
        kit_advice: None,
    };
    report.kit_advice = real.and_then(|real| real.keep_for_kit(found, &report, &mut teller));
    Ok(teller.tell(&report))
}

impl Report for SimulateReport<'_> {
    /// The simulation is one check, because the properties differ between runs.
    fn outcome(&self) -> Outcome {
        let (subject, verdict) = (self.subject(), self.result.verdict.into());
        let check = Check::new(&subject, self.figures.protocol, "simulation", Some(verdict));
        let mut outcome = Outcome::new(format!("{subject}: {}", self.headline()), self.details())
            .with(Check { took: self.result.summary.elapsed, ..check });
        outcome.not_checked = self.not_checked();
        outcome.details += &self.advice();
        outcome.details.extend(self.kit_advice.as_deref());
        outcome
    }

    fn json(&self, overruled: Overruled) -> impl Serialize {
        json::report(self, overruled)
    }

    fn page(&self) -> Result<Page, Failure> {
        html_report::counterexample(self.registry, self.saved)
    }
}
