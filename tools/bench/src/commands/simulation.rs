//! `bench --simulation`: how many seeded bugs `simulate` finds, and how fast it steps, beside uniform random walks.
//!
//! The walks cannot draw bounds, so they get those that `simulate` draws, each for a slice of the time.

use std::time::{Duration, Instant};

use checker::search::Cut;
use checker::{Engine, Limits, Options, Watch};
use registry::{Listed, Request, SCHEMA, find};
use serde::Serialize;
use simulation::{Settings, Simulation};

use super::statistics::Spread;
use crate::commands::args::BenchArgs;
use crate::commands::step_bar::StepBar;
use quorate::shared::output::formatting::{counted, paragraph, seconds, table, thousands, width};
use quorate::shared::output::{json, print};
use quorate::shared::runtime::error::{Exit, Failure};
use quorate::shared::runtime::interrupt::{self, Watches};

/// `None` is `simulate`.
const SEARCHES: [Option<Engine>; 3] =
    [None, Some(Engine::QuorateSimulation), Some(Engine::StaterightSimulation)];
const NAMES: [&str; 3] = ["simulate", "uniform walks", "stateright"];

/// Time for each draw of bounds.
const SLICE: Duration = Duration::from_millis(200);
/// Length of a walk, which is that of a long run of `simulate`.
const DEPTH: u32 = 200;

/// The measurements of this comparison, as they are printed in JSON.
#[derive(Serialize)]
struct Report {
    schema: u32,
    interrupted: bool,
    seeds: u64,
    time_limit_seconds: f64,
    searches: &'static [&'static str],
    protocols: Vec<Row>,
}

/// The results of all searches on one protocol.
#[derive(Serialize)]
struct Row {
    protocol: &'static str,
    /// For each search, the median over the same draws of bounds.
    steps_per_second: Vec<u64>,
    /// For each bug and search, the median time; `None` if most seeds miss the bug.
    bugs: Vec<(&'static str, Vec<Option<f64>>)>,
}

/// The settings of the comparison, and whether Ctrl-C has ended it.
struct Bench {
    watches: Watches,
    threads: usize,
    seeds: u64,
    time: Duration,
    is_interrupted: bool,
}

pub(super) fn run(args: &BenchArgs) -> Result<Exit, Failure> {
    let protocols = match &args.protocol {
        Some(name) => vec![find(models::PROTOCOLS, name)?],
        None => models::PROTOCOLS.to_vec(),
    };
    let (seeds, time) =
        (args.runs.unwrap_or(super::DEFAULT_RUNS).into(), args.time.limit.unwrap_or_default());
    let mut bench = Bench {
        watches: Watches::new()?,
        threads: args.threads.or_all_cores(),
        seeds,
        time,
        is_interrupted: false,
    };
    let hunting = &SEARCHES[..if args.alone { 1 } else { SEARCHES.len() }];
    let steps = StepBar::new(protocols.iter().map(|protocol| protocol.bugs().len() as u64).sum());
    let mut rows = Vec::new();
    for protocol in protocols {
        let mut row = Row {
            protocol: protocol.name(),
            steps_per_second: bench.speeds(protocol)?,
            bugs: Vec::new(),
        };
        for bug in protocol.bugs().iter().take_while(|_| !interrupt::is_requested()) {
            steps.next(&format!("{} {}", protocol.name(), bug.name));
            let request = Request { bug: Some(bug.name.to_owned()), ..Request::default() };
            let times =
                hunting.iter().map(|engine| bench.median_time((protocol, &request), *engine));
            row.bugs.push((bug.name, times.collect::<Result<_, _>>()?));
        }
        bench.is_interrupted |= interrupt::is_requested();
        if bench.is_interrupted {
            break;
        }
        rows.push(row);
    }
    steps.finish();
    let (interrupted, time_limit_seconds) = (bench.is_interrupted, time.as_secs_f64());
    let report = Report {
        schema: SCHEMA,
        interrupted,
        seeds,
        time_limit_seconds,
        searches: &NAMES,
        protocols: rows,
    };
    print(&if args.output.format.is_json() { json::text(&report)? } else { human(&report) })?;
    Ok(if interrupted { Exit::Inconclusive } else { Exit::Holds })
}

type Subject<'a> = (&'static dyn Listed, &'a Request);

impl Bench {
    /// Returns whether a search finds a violation in this time, and its steps a second.
    fn search(
        &mut self,
        (protocol, request): Subject<'_>,
        engine: Option<Engine>,
        (seed, time): (u64, Duration),
    ) -> Result<(bool, f64), Failure> {
        if self.is_interrupted {
            return Ok((false, 0.0));
        }
        let (watch, threads, time): (&Watch, _, _) =
            (&self.watches.next(), self.threads, Some(time));
        let (is_found, steps, elapsed) = if let Some(engine) = engine {
            let limits = Limits { time, depth: Some(DEPTH), ..Limits::default() };
            let options = Options { engine, threads, seed, limits, ..Options::default() };
            let report = protocol.instance(request)?.check(&options, watch)?.report;
            (report.counterexample().is_some(), report.generated, report.elapsed)
        } else {
            let mut settings = Settings::default();
            (settings.seed, settings.threads, settings.time, settings.shrinks) =
                (seed, threads, time, false);
            let outcome = Simulation::new(protocol, request)?.run(&settings, watch)?;
            (
                outcome.verdict == checker::Verdict::Violated,
                outcome.summary.steps,
                outcome.summary.elapsed,
            )
        };
        self.is_interrupted |= watch.stopped() == Some(Cut::Interrupt);
        Ok((is_found, steps as f64 / elapsed.as_secs_f64().max(1e-6)))
    }

    fn speeds(&mut self, protocol: &'static dyn Listed) -> Result<Vec<u64>, Failure> {
        let simulation = Simulation::new(protocol, &Request::default())?;
        let mut rates = SEARCHES.map(|_| Vec::new());
        for seed in 0..2 * self.seeds - 1 {
            for (engine, rates) in SEARCHES.into_iter().zip(&mut rates) {
                rates.push(
                    self.search((protocol, &simulation.draw(seed)), engine, (seed, SLICE))?.1,
                );
            }
        }
        Ok(rates.map(|rates| Spread::of(rates).map_or(0, |rates| rates.median as u64)).to_vec())
    }

    fn median_time(
        &mut self,
        subject: Subject<'_>,
        engine: Option<Engine>,
    ) -> Result<Option<f64>, Failure> {
        let (middle, mut times) = (self.seeds as usize / 2, Vec::new());
        for seed in 0..self.seeds {
            // A seed cannot change the median once it has taken longer than most others, or most have missed the bug.
            if !self.is_interrupted && times.len() + (self.seeds - seed) as usize > middle {
                times.extend(self.time_to_find(
                    subject,
                    engine,
                    (seed, *times.get(middle).unwrap_or(&self.time)),
                )?);
                times.sort();
            }
        }
        Ok(times.get(middle).map(Duration::as_secs_f64))
    }

    fn time_to_find(
        &mut self,
        subject: Subject<'_>,
        engine: Option<Engine>,
        (seed, time): (u64, Duration),
    ) -> Result<Option<Duration>, Failure> {
        let (simulation, began) = (Simulation::new(subject.0, subject.1)?, Instant::now());
        if engine.is_none() {
            return Ok(self.search(subject, None, (seed, time))?.0.then(|| began.elapsed()));
        }
        for slice in (seed << 32..).take_while(|_| began.elapsed() < time) {
            let is_found =
                self.search((subject.0, &simulation.draw(slice)), engine, (slice, SLICE))?.0;
            if is_found || self.is_interrupted {
                return Ok(is_found.then(|| began.elapsed()));
            }
        }
        Ok(None)
    }
}

fn human(report: &Report) -> String {
    let head = |title: &str| {
        vec![[title].iter().chain(&NAMES).map(|cell| (*cell).to_owned()).collect::<Vec<_>>()]
    };
    let (mut found, mut speeds, mut hard) =
        (head("bugs found"), head("steps a second"), head("bugs that some search misses"));
    for Row { protocol, steps_per_second, bugs } in &report.protocols {
        let searches = 0..bugs.first().map_or(0, |(_, times)| times.len());
        let count = |search: usize| {
            format!(
                "{} of {}",
                bugs.iter().filter(|(_, times)| times[search].is_some()).count(),
                bugs.len()
            )
        };
        found.push([protocol.to_string()].into_iter().chain(searches.map(count)).collect());
        let rate = |rate: &u64| {
            format!(
                "{} ({:.1})",
                thousands(*rate),
                *rate as f64 / steps_per_second[1].max(1) as f64
            )
        };
        speeds.push(
            [protocol.to_string()].into_iter().chain(steps_per_second.iter().map(rate)).collect(),
        );
        for (bug, times) in bugs.iter().filter(|(_, times)| times.contains(&None)) {
            let times = times.iter().map(|time| time.map_or("missed".to_owned(), seconds));
            hard.push([format!("{protocol} {bug}")].into_iter().chain(times).collect());
        }
    }
    let explanation = format!(
        "Medians of {}, with {} for each bug. Uniform walks and stateright's simulation get the bounds that `simulate` \
         draws, anew every {}. Speeds are those of the correct protocol within equal bounds, and in brackets a multiple \
         of that of uniform walks.",
        counted(report.seeds, "seed"),
        seconds(report.time_limit_seconds),
        seconds(SLICE.as_secs_f64())
    );
    let tables = [found, speeds, hard].into_iter().filter(|rows| rows.len() > 1);
    tables.map(|rows| table(&rows) + "\n").collect::<String>()
        + &paragraph("", &explanation, width())
}
