//! The results of `bench` as text and as JSON, and the report of the hidden verb `workload`, which explores one
//! model.

mod histories;

use checker::Engine;
use registry::SCHEMA;
use serde::Serialize;

use super::Measured;
use super::process::{NoMeasurement, Run, RunResult};
use super::statistics::{Comparison, Row, Spread};
use super::tasks::Competitor;
use crate::commands::args::WorkloadArgs;
use crate::suite::EngineSettings;
use quorate::shared::output::formatting::{
    BOLD, bytes, counted, paragraph, seconds, shell_word, table, thousands, width,
};
use quorate::shared::output::json;
use quorate::shared::runtime::error::Failure;
use theirs::Counts;

pub(super) use histories::{Judgements, judgements, judgements_json};

const COLUMNS: [&str; 8] = [
    "engine",
    "threads",
    "distinct states",
    "time",
    "states/s",
    "bytes/state",
    "time ratio",
    "memory ratio",
];

const EXPLANATION: &str = "Each ratio divides the number of a row by that of the first row, both \
                           from the same round. All numbers are medians of the rounds, with the \
                           smallest and the largest value in brackets.";

const EXPLANATION_OF_MEMORY: &str =
    "The bytes per state do not include the memory that the program needs even for a single state.";

pub(super) fn human(program: &str, measured: &Measured) -> String {
    let mut text = String::new();
    for comparison in &measured.comparisons {
        text += &comparison_text(program, comparison);
        text += "\n";
    }
    if measured.is_interrupted {
        text += "Interrupted: the tables contain only the runs that were completed.\n";
    }
    let has = |is_history| measured.comparisons.iter().any(|c| c.task.is_history == is_history);
    let kinds = [(false, EXPLANATION_OF_MEMORY), (true, histories::EXPLANATION)];
    let explained = kinds.into_iter().filter(|(kind, _)| has(*kind)).map(|(_, text)| text);
    let explained: Vec<_> = [EXPLANATION].into_iter().chain(explained).collect();
    text += &paragraph("", &explained.join(" "), width());
    if let Some(left_out) = measured.left_out {
        text += &paragraph("", &format!("{left_out}."), width());
    }
    text
}

fn comparison_text(program: &str, comparison: &Comparison) -> String {
    let task = &comparison.task;
    let command: Vec<_> = task.subject.iter().map(|word| shell_word(word)).collect();
    let rounds = counted(comparison.rounds() as u64, "round");
    let mut text = paragraph("", &format!("{}: {}", task.name, task.title), width());
    text = text.replacen(&task.name, &format!("{BOLD}{}{BOLD:#}", task.name), 1);
    text += &format!("  {}, {rounds}: {program} {}\n\n", task.instance, command.join(" "));
    let head = if task.is_history { &histories::COLUMNS[..] } else { &COLUMNS };
    let rows = comparison.rows.iter().map(|row| match task.is_history {
        true => histories::cells(comparison, row),
        false => cells(comparison, row),
    });
    let head = head.iter().map(|&word| word.to_owned()).collect();
    text += &table(&std::iter::once(head).chain(rows).collect::<Vec<_>>());
    text += &stateright_remark(program, comparison);
    if !comparison.agrees() {
        let (who, what) = match task.is_history {
            true => ("judges", "came to different verdicts"),
            false => ("engines", "found different numbers of states"),
        };
        text += &format!("  The {who} {what}: at least one of them is wrong.\n");
    }
    text
}

/// Returns a remark on a comparison in which engines of stateright explored a protocol, and an empty text for
/// any other comparison. These engines are faster with a model that uses the protocol's own Rust types. If
/// they explored such a model, the remark shows the command for it. Otherwise, the remark says why they were
/// at a disadvantage.
fn stateright_remark(program: &str, comparison: &Comparison) -> String {
    let task = &comparison.task;
    let peers =
        comparison.rows.iter().filter_map(engine_settings).filter(|one| !one.engine.is_ours());
    let Some(command) = peers.map(|one| task.command(Competitor::Engine(one))).next() else {
        return String::new();
    };
    let text = if command != task.subject {
        let command = command.join(" ");
        format!(
            "The engines of stateright explored the same system with a model that uses the \
             protocol's own Rust types, because this is faster for them: {program} {command}"
        )
    } else if task.protocol.is_some() {
        "The engines of stateright are at a disadvantage here: they call the protocol for each \
         state through an interface that hides its Rust types. This code is also slow unless the \
         program was built with --profile dist. The suite has models without this disadvantage."
            .to_owned()
    } else {
        return String::new();
    };
    paragraph("  ", &text, width())
}

/// Returns the reason why an engine or a judge was not measured, for the row of the table.
pub(super) fn reason(missing: &NoMeasurement) -> String {
    match missing {
        NoMeasurement::Interrupted => "interrupted".to_owned(),
        NoMeasurement::Failed(error) => format!("no figures: {error}"),
        NoMeasurement::Unfinished { limit, seconds: after } => {
            let limit = if limit == "time" { "" } else { " and reached the memory limit" };
            format!("did not finish in {}{limit}", seconds(*after))
        }
    }
}

/// Returns the engine of a row, or `None` if the row belongs to a judge of histories.
fn engine_settings(row: &Row) -> Option<EngineSettings> {
    match row.competitor {
        Competitor::Engine(engine_settings) => Some(engine_settings),
        Competitor::Judge(_) => None,
    }
}

fn states(row: &Row) -> Option<u64> {
    row.found().map(RunResult::size)
}

fn cells(comparison: &Comparison, row: &Row) -> Vec<String> {
    let mut cells: Vec<String> = engine_settings(row)
        .map(|one| vec![one.name(), one.threads.to_string()])
        .unwrap_or_default();
    if let Some(missing) = &row.missing {
        cells.push(reason(missing));
        return cells;
    }
    let whole = |number: f64| thousands(number as u64);
    let ratio = |number: f64| format!("{number:.2}");
    cells.extend([
        states(row).map_or_else(|| "-".to_owned(), thousands),
        spread(row.seconds(), short),
        row.rate().map_or_else(|| "-".to_owned(), |rate| whole(rate.median)),
        spread(row.bytes_per_state(), whole),
        spread(comparison.time_ratio(row), ratio),
        spread(comparison.memory_ratio(row), ratio),
    ]);
    cells
}

/// Formats a time in seconds, or in milliseconds if it is less than a second.
fn short(time: f64) -> String {
    if time < 1.0 { format!("{:.2} ms", time * 1e3) } else { seconds(time) }
}

pub(super) fn spread(spread: Option<Spread>, show: impl Fn(f64) -> String) -> String {
    let Some(Spread { median, least, most }) = spread else { return "-".to_owned() };
    let (median, least, most) = (show(median), show(least), show(most));
    if least == most { median } else { format!("{median} ({least}-{most})") }
}

/// The JSON report of the suite.
#[derive(Serialize)]
struct Bench<'a> {
    schema: u32,
    runs: u32,
    interrupted: bool,
    models: Vec<ModelJson<'a>>,
    histories: Vec<histories::HistoryJson<'a>>,
    left_out: Option<&'a str>,
}

/// A comparison on a model, in the JSON report.
#[derive(Serialize)]
struct ModelJson<'a> {
    name: &'a str,
    title: &'a str,
    protocol: Option<&'a str>,
    scope: Option<&'a str>,
    instance: &'a str,
    command: String,
    engines: Vec<EngineJson<'a>>,
}

/// The figures of one engine, in the JSON report.
#[derive(Serialize)]
struct EngineJson<'a> {
    engine: &'a str,
    threads: usize,
    no_symmetry: bool,
    command: String,
    distinct_states: Option<u64>,
    seconds: Option<f64>,
    states_per_second: Option<f64>,
    bytes_per_state: Option<f64>,
    ratio_to_stateright_bfs: Option<f64>,
    time_ratio: Option<SpreadJson>,
    memory_ratio: Option<SpreadJson>,
    runs: Vec<RunJson>,
    error: Option<String>,
}

/// The median and the extremes of a figure over all rounds.
#[derive(Serialize)]
pub(super) struct SpreadJson {
    median: f64,
    least: f64,
    most: f64,
}

impl From<Spread> for SpreadJson {
    fn from(Spread { median, least, most }: Spread) -> Self {
        SpreadJson { median, least, most }
    }
}

/// The time and memory of one run.
#[derive(Serialize)]
struct RunJson {
    seconds: f64,
    bytes: u64,
}

pub(super) fn json(measured: &Measured) -> Result<String, Failure> {
    let (histories, models): (Vec<_>, Vec<_>) =
        measured.comparisons.iter().partition(|comparison| comparison.task.is_history);
    let models = models.into_iter().map(|comparison| ModelJson {
        name: &comparison.task.name,
        title: &comparison.task.title,
        protocol: comparison.task.protocol.as_ref().map(|(name, _)| name.as_str()),
        scope: comparison.task.protocol.as_ref().map(|(_, scope)| scope.as_str()),
        instance: &comparison.task.instance,
        command: comparison.task.subject.join(" "),
        engines: comparison.rows.iter().map(|row| engine(comparison, row)).collect(),
    });
    let interrupted = measured.is_interrupted;
    json::text(&Bench {
        schema: SCHEMA,
        runs: measured.runs,
        interrupted,
        models: models.collect(),
        histories: histories.into_iter().map(histories::json).collect(),
        left_out: measured.left_out,
    })
}

fn engine(comparison: &Comparison, row: &Row) -> EngineJson<'static> {
    let EngineSettings { engine, threads, no_symmetry } =
        engine_settings(row).unwrap_or(EngineSettings::on(Engine::Quorate, 0));
    EngineJson {
        engine: engine.name(),
        threads,
        no_symmetry,
        command: comparison.task.command(row.competitor).join(" "),
        distinct_states: states(row),
        seconds: row.seconds().map(|spread| spread.median),
        states_per_second: row.rate().map(|spread| spread.median),
        bytes_per_state: row.bytes_per_state().map(|spread| spread.median),
        ratio_to_stateright_bfs: ratio_to_stateright_bfs(comparison, row),
        time_ratio: comparison.time_ratio(row).map(SpreadJson::from),
        memory_ratio: comparison.memory_ratio(row).map(SpreadJson::from),
        runs: runs(row),
        error: row.missing.as_ref().map(error),
    }
}

fn runs(row: &Row) -> Vec<RunJson> {
    let run = |run: &Run| RunJson { seconds: run.seconds, bytes: run.bytes as u64 };
    row.runs.iter().map(run).collect()
}

pub(super) fn error(missing: &NoMeasurement) -> String {
    match missing {
        NoMeasurement::Failed(error) => error.clone(),
        other => reason(other),
    }
}

/// Returns the states per second as a multiple of those of stateright's breadth-first checker.
fn ratio_to_stateright_bfs(comparison: &Comparison, row: &Row) -> Option<f64> {
    let is_peer =
        |row: &&Row| engine_settings(row).is_some_and(|one| one.engine == Engine::StaterightBfs);
    let peer = comparison.rows.iter().find(is_peer)?;
    Some(row.rate()?.median / peer.rate()?.median)
}

/// Returns the report of `workload` as text.
pub(super) fn workload(args: &WorkloadArgs, report: &Counts, peak: u64) -> String {
    let Counts { verdict, distinct, generated, depth, engine, elapsed, .. } = report;
    let threads = counted(report.threads as u64, "thread");
    format!(
        "{} of size {}: {}\n  {} distinct states, {} generated, depth {depth}\n  {}, {} at the \
         peak, {threads}, engine {engine}\n",
        args.model,
        args.size,
        verdict.name(),
        thousands(*distinct),
        thousands(*generated),
        seconds(elapsed.as_secs_f64()),
        bytes(peak),
    )
}

/// The JSON report of `workload`.
#[derive(Serialize)]
struct Workload<'a> {
    schema: u32,
    model: &'a str,
    size: u8,
    engine: &'a str,
    threads: usize,
    verdict: &'a str,
    distinct_states: u64,
    generated_states: u64,
    depth: u32,
    complete: bool,
    limit_reached: Option<&'a str>,
    seconds: f64,
    peak_memory_bytes: u64,
}

/// Returns the report of `workload` as JSON. Its fields have the same names as in the report of `check`.
pub(super) fn workload_json(
    args: &WorkloadArgs,
    report: &Counts,
    peak: u64,
) -> Result<String, Failure> {
    json::text(&Workload {
        schema: SCHEMA,
        model: &args.model,
        size: args.size,
        engine: report.engine.name(),
        threads: report.threads,
        verdict: report.verdict.name(),
        distinct_states: report.distinct,
        generated_states: report.generated,
        depth: report.depth,
        complete: report.complete,
        limit_reached: report.cut.map(|cut| cut.name()),
        seconds: report.elapsed.as_secs_f64(),
        peak_memory_bytes: peak,
    })
}
