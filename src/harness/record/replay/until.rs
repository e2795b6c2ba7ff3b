//! `replay --until`: stops the cluster of a recording at a moment, keeps its files, and hands its nodes to gdb.

use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};
use std::time::Duration;

use recorder::seeded::{Recipe, Replayed, SeededRun, StoppedCluster, StoppedProcess, Timeline};
use recorder::{Plan, Progress};
use serde::Serialize;

use super::debugger;
use super::moments::{FINDING, Moment, Moments};
use crate::harness::output::finding::{LogLine, logs_section};
use crate::harness::output::record::SCHEMA;
use crate::harness::record::examiner::Examiner;
use crate::harness::record::node_logs::NodeLogs;
use crate::harness::record::{progress, unknown};
use crate::protocols::args::{RecordingArgs, ReplayArgs};
use crate::shared::output::formatting::{BOLD, fact, shell_word, table};
use crate::shared::output::style::one_line;
use crate::shared::output::{self, next_steps};
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::waiting;

/// A cluster at the moment at which it was stopped.
#[derive(Serialize)]
struct StopReport {
    schema: u32,
    directory: PathBuf,
    at_ns: i64,
    /// The line or the crash at which it was stopped.
    place: Option<String>,
    /// The folder with its files, unless it was only handed to gdb.
    files: Option<PathBuf>,
    processes: Vec<StoppedProcess>,
    cores: Vec<Core>,
    logs: Vec<LogLine>,
}

/// The file with the memory of a process.
#[derive(Serialize)]
struct Core {
    program: PathBuf,
    file: PathBuf,
}

/// Returns the folder in which the files of a stopped cluster are kept, if they are.
pub(super) fn folder(args: &RecordingArgs) -> Option<PathBuf> {
    let mut numbered = (1..).map(|number| PathBuf::from(format!("stopped-{number}")));
    let is_wanted = args.gdb.is_none() || !args.core.is_empty();
    args.out.clone().or_else(|| numbered.find(|path| !path.exists()).filter(|_| is_wanted))
}

/// `place` is the empty directory for the run, which `is_kept` or temporary.
pub(super) fn run(
    examiner: &Examiner<'_>,
    args: &ReplayArgs,
    (saved, recipe): (&SeededRun, &Recipe),
    (place, is_kept): (&Path, bool),
) -> Result<Exit, Failure> {
    let RecordingArgs { until, gdb, core, .. } = &args.recording;
    let until = until.as_deref().unwrap_or_default();
    let moment = find_moment(examiner, &args.file, (saved, recipe), until)?;
    let wanted = Vec::from_iter(core.iter().chain(gdb));
    wanted.iter().try_for_each(|name| node_named(name, recipe).map(drop))?;
    if !wanted.is_empty() {
        debugger::check_installed()?;
    }
    let replay = examiner.replay_command(&args.file, recipe);
    let cluster = stop(&moment, (saved, recipe), [&args.file, place], &replay)?;
    let process = |name: &String| process_named(name, &cluster, recipe);
    let write_core = |name| {
        let process = process(name)?;
        Ok(Core { file: debugger::write_core(process, place)?, program: process.program.clone() })
    };
    let logs = NodeLogs::new(&args.file);
    let report = StopReport {
        schema: SCHEMA,
        directory: args.file.clone(),
        at_ns: moment.at_ns,
        place: moment.place,
        files: is_kept.then(|| place.to_owned()),
        processes: cluster.processes.clone(),
        cores: core.iter().map(write_core).collect::<Result<_, Failure>>()?,
        logs: logs.last_of_copy(place, recipe.processes()),
    };
    let for_gdb = gdb.as_ref().map(process).transpose()?;
    output::print(&match args.output.format.is_json() {
        true => output::json::text(&report)?,
        false if gdb.is_some() => report.text(recipe) + "\n",
        false => report.text(recipe) + &report.advice(&replay, until),
    })?;
    for_gdb.map(|process| debugger::attach(process, &args.adapter.command)).transpose()?;
    Ok(Exit::Holds)
}

fn find_moment(
    examiner: &Examiner<'_>,
    directory: &Path,
    (saved, recipe): (&SeededRun, &Recipe),
    until: &str,
) -> Result<Moment, Failure> {
    let Some(timeline) = &Timeline::read(directory)? else {
        let failure = Failure::new(Kind::File, "has no timeline, which --until needs");
        return Err(failure.in_file(directory).hint("`replay --out NEW` makes a run that has one"));
    };
    let moments = Moments { directory, recipe, timeline };
    if until != FINDING {
        return moments.named(until);
    }
    match super::finding_of(examiner, directory, saved, recipe) {
        Some(symptom) => moments.of_symptom(&symptom),
        None => Err(Failure::new(Kind::Usage, "has no finding").in_file(directory)),
    }
}

/// Fails unless the new run has been the recorded one until the moment. `directories` has the files of both.
fn stop(
    moment: &Moment,
    (saved, recipe): (&SeededRun, &Recipe),
    directories @ [_, place]: [&Path; 2],
    replay: &str,
) -> Result<StoppedCluster, Failure> {
    let (progress, length) = (&Progress::default(), moment.at_ns.max(1).cast_unsigned());
    let is_over = || waiting::why_over().is_some();
    let record = || recipe.record_until(&moment.halt, place, progress);
    let cluster = progress::with_bar_only(is_over, progress, Duration::from_nanos(length), record);
    // The data and the memory of a node can have secrets that nothing masks.
    drop(std::fs::set_permissions(place, Permissions::from_mode(0o700)));
    waiting::given_up("the replay").map_or(Ok(()), Err)?;
    let cluster = cluster?;
    let comparison = cluster.as_ref().map(|cluster| saved.compared_until(cluster, directories));
    if let Some(cluster) = cluster.filter(|_| comparison.as_ref().is_some_and(Replayed::is_same)) {
        return Ok(cluster);
    }
    let comparison =
        Replayed { changed_inputs: saved.changed_inputs(), ..comparison.unwrap_or_default() };
    let message =
        "the replay differs from the recording before that moment, so it would show another run";
    let message = format!("{message}\n{}", super::details(&comparison));
    Err(Failure::new(Kind::NotConfirmed, message.trim_end())
        .hint(format!("`{replay} --out NEW` finds a run of today's programs, which you can stop")))
}

/// Returns the index of the node with a name, or `None` for the id of a process.
fn node_named(name: &str, recipe: &Recipe) -> Result<Option<usize>, Failure> {
    let numbered = Vec::from_iter((0..recipe.processes()).map(Plan::node_name));
    let place = |names: &[String]| names.iter().position(|known| known == name);
    match place(&recipe.hosts).or(place(&numbered)) {
        None if name.parse::<i32>().is_err() => {
            let known = recipe.hosts.iter().chain(&numbered).map(String::as_str);
            Err(unknown("node", name, &Vec::from_iter(known)))
        }
        node => Ok(node),
    }
}

/// Returns the process that has caused the stop, or else the busiest of a node.
fn most_telling<'a>(
    processes: impl Iterator<Item = &'a StoppedProcess>,
) -> Option<&'a StoppedProcess> {
    processes.max_by_key(|process| (process.is_cause, process.node.is_some(), process.used_ns))
}

fn process_named<'a>(
    name: &str,
    cluster: &'a StoppedCluster,
    recipe: &Recipe,
) -> Result<&'a StoppedProcess, Failure> {
    let node = node_named(name, recipe)?;
    let meant = cluster.processes.iter().filter(|process| match node {
        Some(_) => process.node == node,
        None => name.parse() == Ok(process.id),
    });
    most_telling(meant).ok_or_else(|| {
        let failure = Failure::new(Kind::Usage, format!("{name} does not run at that moment"));
        failure.hint("without --gdb and --core, the report lists the processes that do")
    })
}

impl StopReport {
    fn text(&self, recipe: &Recipe) -> String {
        let place = self.place.as_ref().map(|place| format!(", at {place}")).unwrap_or_default();
        let (directory, at) = (self.directory.display(), self.at_ns as f64 / 1e9);
        let files = self.files.iter().map(|path| {
            format!("in {}, with the data of each node as it was then", path.display())
        });
        let row = |process: &StoppedProcess| {
            let node = process.node.map_or("no node".to_owned(), Plan::node_name);
            let cause = if process.is_cause { "has caused the stop" } else { "" };
            vec![
                format!("  {}", recorder::with_host_names(&node, &recipe.hosts)),
                process.id.to_string(),
                one_line(&process.name),
                cause.to_owned(),
            ]
        };
        // Several shells surround each server.
        let mut shown =
            Vec::from_iter(self.processes.iter().filter(|one| one.name != "sh" || one.is_cause));
        shown.sort_by_key(|process| process.node.unwrap_or(usize::MAX));
        format!("{BOLD}{directory}: stopped at {at:.6} s{place}{BOLD:#}\n")
            + &fact("files", &String::from_iter(files))
            + &format!("\n  {BOLD}Processes{BOLD:#}\n")
            + &table(&Vec::from_iter(shown.into_iter().map(row)))
            + &logs_section(&self.logs)
    }

    fn advice(&self, replay: &str, until: &str) -> String {
        let word = |path: &Path| shell_word(&path.to_string_lossy());
        if !self.cores.is_empty() {
            let open = |core: &Core| format!("gdb {} {}", word(&core.program), word(&core.file));
            return next_steps::commands(
                "To open a core",
                &Vec::from_iter(self.cores.iter().map(open)),
            );
        }
        let Some(process) = most_telling(self.processes.iter()) else { return String::new() };
        let name = process.node.map_or(process.id.to_string(), Plan::node_name);
        let command = format!("{replay} --until {} --gdb {name}", shell_word(until));
        next_steps::commands("To look inside a process", &[command])
    }
}
