//! Finds the comparisons that `bench` runs: those that the user asked for, or else those of the benchmark suite.
//! Each comparison becomes a [`Task`].

use std::path::{Path, PathBuf};

use checker::Engine;
use registry::{Listed, Request, RequestError, find, nearest};

use crate::commands::args::BenchArgs;
use crate::suite::{EngineSettings, HistoryComparison, ModelComparison, Subject, Suite};
use quorate::shared::output::formatting::{counted, thousands};
use quorate::shared::runtime::error::{Failure, Kind};

/// A comparison: a model with the engines that explore it, or histories with the judges that judge them.
#[derive(Clone, Debug, Default)]
pub(super) struct Task {
    /// Name of the comparison, for `--only`.
    pub(super) name: String,
    /// Description of the comparison in a few words.
    pub(super) title: String,
    /// Names of the protocol and the scope, if the model is a protocol of the registry.
    pub(super) protocol: Option<(String, String)>,
    /// Description of the size: a scope, the size of a model, or numbers of operations and clients.
    pub(super) instance: String,
    /// Arguments with which this program explores the model or judges the histories.
    pub(super) subject: Vec<String>,
    /// Arguments with which the engines of stateright explore the same protocol faster, because the model
    /// uses the protocol's own Rust types. `None` if the suite has no such model.
    typed: Option<[String; 2]>,
    pub(super) competitors: Vec<Competitor>,
    /// Whether the task judges histories. If not, the task explores a model.
    pub(super) is_history: bool,
}

impl Task {
    /// Returns the arguments with which this program runs the task for a competitor.
    pub(super) fn command(&self, competitor: Competitor) -> &[String] {
        match (&self.typed, competitor) {
            (Some(typed), Competitor::Engine(one)) if !one.engine.is_ours() => typed,
            _ => &self.subject,
        }
    }
}

/// An engine or a judge that is measured.
#[derive(Clone, Copy, Debug)]
pub(super) enum Competitor {
    /// An engine with its number of threads.
    Engine(EngineSettings),
    /// Name of a judge of histories.
    Judge(&'static str),
}

impl std::fmt::Display for Competitor {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self {
            Competitor::Engine(one) => write!(formatter, "{} ×{}", one.name(), one.threads),
            Competitor::Judge(name) => formatter.write_str(name),
        }
    }
}

/// Returns the comparisons to run: those that the arguments name, or else those of the suite.
pub(super) fn tasks(args: &BenchArgs) -> Result<Vec<Task>, Failure> {
    let suite = &crate::SUITE;
    if let Some(directory) = &args.histories {
        return directory_task(suite, directory, args).map(|task| vec![task]);
    }
    let is_asked = args.protocol.is_some() || args.scope.is_some() || args.threads.count.is_some();
    for name in &args.only {
        if !suite.names().any(|(known, _)| known == name) {
            return Err(unknown_comparison(name, suite));
        }
    }
    if is_asked {
        let one = args.protocol.as_deref().map(|name| find(models::PROTOCOLS, name)).transpose()?;
        let protocols = one.as_ref().map_or(models::PROTOCOLS, std::slice::from_ref);
        return protocols.iter().map(|protocol| protocol_task(suite, *protocol, args)).collect();
    }
    let models = suite.lines.iter().map(|line| model_task(suite, line, args.quick));
    let histories = suite.recordings.iter().map(|line| history_task(suite, line, args));
    let is_wanted = |task: &Task| args.only.is_empty() || args.only.contains(&task.name);
    Ok(models.chain(histories).filter(is_wanted).collect())
}

fn unknown_comparison(name: &str, suite: &Suite) -> Failure {
    let names: Vec<_> = suite.names().map(|(name, _)| name).collect();
    let known = names.join(", ");
    let nearest = nearest(name, names).map(str::to_owned);
    RequestError::Unknown { what: "comparison", name: name.to_owned(), known, nearest }.into()
}

/// Creates the task that compares the exhaustive engines on a protocol of the registry.
fn protocol_task(
    suite: &Suite,
    protocol: &'static dyn Listed,
    args: &BenchArgs,
) -> Result<Task, Failure> {
    let scope = args.scope.as_deref().unwrap_or("default");
    // A wrong scope is reported here, before it makes every engine fail.
    protocol.instance(&Request { scope: Some(scope.to_owned()), ..Default::default() })?;
    let threads = args.threads.or_all_cores();
    // Random walks never end, so they cannot be compared. Quorate takes part with its default engine only.
    let is_compared = |engine: &Engine| !engine.is_random() && *engine != Engine::QuorateDfs;
    let engines = Engine::ALL.into_iter().filter(is_compared);
    Ok(Task {
        name: protocol.name().to_owned(),
        title: protocol.summary().to_owned(),
        protocol: Some((protocol.name().to_owned(), scope.to_owned())),
        instance: format!("scope {scope}"),
        subject: ["check", protocol.name(), "--scope", scope].map(str::to_owned).to_vec(),
        typed: typed_model(suite, protocol.name(), scope),
        competitors: engines
            .map(|engine| Competitor::Engine(EngineSettings::on(engine, threads)))
            .collect(),
        is_history: false,
    })
}

/// Returns the arguments that explore a scope through a model of the suite, which uses the protocol's own
/// Rust types. `None` if the suite has no model for this scope.
fn typed_model(suite: &Suite, protocol: &str, scope: &str) -> Option<[String; 2]> {
    let name = format!("{protocol}/{scope}");
    let is_there = suite.models.iter().any(|model| model.name == name);
    is_there.then(|| ["workload".to_owned(), name])
}

/// Creates the task for a comparison in which engines explore a model or a protocol.
fn model_task(suite: &Suite, line: &ModelComparison, quick: bool) -> Task {
    let task = Task {
        name: line.name.to_owned(),
        title: line.title.to_owned(),
        competitors: line.contestants.iter().copied().map(Competitor::Engine).collect(),
        ..Task::default()
    };
    match if quick { line.quick } else { line.subject } {
        Subject::Protocol { name, scope, set } => {
            let mut instance = format!("scope {scope}");
            let mut subject = ["check", name, "--scope", scope].map(str::to_owned).to_vec();
            for (bound, number) in set {
                instance += &format!(", {bound} {number}");
                subject.extend(["--set".to_owned(), format!("{bound}={number}")]);
            }
            let protocol = Some((name.to_owned(), scope.to_owned()));
            // The model with the protocol's own types always has the bounds of the scope, so a comparison
            // that changes a bound cannot use this model.
            let typed = if set.is_empty() { typed_model(suite, name, scope) } else { None };
            Task { protocol, instance, subject, typed, ..task }
        }
        Subject::Model { name, size } => {
            let size = size.to_string();
            let subject = ["workload", name, "--size", &size].map(str::to_owned).to_vec();
            let model = suite.models.iter().find(|model| model.name == name);
            let instance = format!("{} {size}", model.map_or("size", |model| model.unit));
            Task { instance, subject, ..task }
        }
    }
}

/// Creates the task that compares all judges on a generated history of the suite.
fn history_task(suite: &Suite, line: &HistoryComparison, args: &BenchArgs) -> Task {
    let recipe = if args.quick { &line.quick } else { &line.recipe };
    let quick = args.quick.then_some("--quick");
    let keys = (recipe.keys > 1).then(|| format!(", {} keys", thousands(recipe.keys as u64)));
    let instance = format!(
        "{} by {}{}",
        counted(recipe.operations as u64, "operation"),
        counted(recipe.clients as u64, "client"),
        keys.unwrap_or_default()
    );
    let subject = ["judge", line.name].into_iter().chain(quick).map(str::to_owned);
    let title = line.title.to_owned();
    Task { title, instance, ..judges_task(suite, line.name, subject.collect(), args) }
}

/// Creates the task that compares all judges on the recordings of a directory.
fn directory_task(suite: &Suite, directory: &Path, args: &BenchArgs) -> Result<Task, Failure> {
    let count = recordings_in(directory)?.len();
    let shown = directory.display().to_string();
    let subject = vec!["judge".to_owned(), "--histories".to_owned(), shown.clone()];
    Ok(Task {
        title: format!("all recordings in {shown} together"),
        instance: counted(count as u64, "recording"),
        ..judges_task(suite, "histories", subject, args)
    })
}

/// Creates a task in which all judges run with the arguments `subject`. Adds the time limit and the memory
/// limit to these arguments.
fn judges_task(suite: &Suite, name: &str, mut subject: Vec<String>, args: &BenchArgs) -> Task {
    let time = args.time.limit.expect("the option has a default");
    let time = humantime::format_duration(time).to_string().replace(' ', "");
    let limits = ["--time-limit".to_owned(), time, "--memory-limit".to_owned()];
    const GIB: u64 = 1 << 30;
    let usual = quorate::shared::runtime::memory::limit(None)
        .map_or(4 * GIB, |available| available.min(4 * GIB));
    let memory = match args.memory.limit.unwrap_or(usual) {
        whole if whole.is_multiple_of(GIB) => format!("{}GiB", whole / GIB),
        bytes => format!("{bytes}B"),
    };
    subject.extend(limits.into_iter().chain([memory]));
    Task {
        name: name.to_owned(),
        subject,
        competitors: suite.judges.iter().map(|judge| Competitor::Judge(judge.name)).collect(),
        is_history: true,
        ..Task::default()
    }
}

/// Endings of the names of recordings. A compressed recording has `.gz` after the ending.
const ENDINGS: [&str; 5] = ["log", "jsonl", "json", "edn", "txt"];

/// Returns the recordings of a directory, sorted by name. Other files are ignored.
///
/// # Errors
/// The directory cannot be read, or has no recordings.
pub(super) fn recordings_in(directory: &Path) -> Result<Vec<PathBuf>, Failure> {
    let failure =
        |what: String| Failure::new(Kind::File, format!("{}: {what}", directory.display()));
    let unreadable = |error: std::io::Error| failure(format!("cannot be read: {error}"));
    let mut paths = Vec::new();
    for entry in std::fs::read_dir(directory).map_err(unreadable)? {
        let path = entry.map_err(unreadable)?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let name = name.strip_suffix(".gz").unwrap_or(&name);
        let is_recording = name.rsplit_once('.').is_some_and(|(_, end)| ENDINGS.contains(&end));
        if is_recording && path.is_file() {
            paths.push(path);
        }
    }
    if paths.is_empty() {
        let endings = ENDINGS.map(|ending| format!(".{ending}")).join(", ");
        let hint = format!(
            "a recording is a file whose name ends with one of {endings}, perhaps followed by .gz"
        );
        return Err(failure("the directory has no recordings".to_owned()).hint(hint));
    }
    paths.sort();
    Ok(paths)
}
