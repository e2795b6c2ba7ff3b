//! Works out the options of `validate` once, so that no later step has to interpret the command line.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use base::limits::{Meter, Resource};
use conformance::Listed;
use consistency::isolation::{self, Assumption};
use consistency::judge::JudgeOptions;
use consistency::workloads;
use formats::directory::RecordingFiles;
use formats::{Keys, PutReturns};
use history::{Clock, FailedCas, NilRead};
use linearize::{Attention, Level, Limits, Reason};

use super::running_model::OwnModel;
use crate::shared::args::Format;
use crate::shared::files::ResultFile;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Failure, Kind};
use crate::shared::runtime::{batch, memory, waiting};
use crate::shared::telling::Teller;
use crate::traces::args::{
    ClockArg, FailedCasArg, JudgingArgs, KeysArg, NilReadArg, PutReturnsArg,
};

/// Time for the work after a verdict, unless judging took longer. A little less than half a second, because a step
/// notices only after a moment that its time is over.
const USUAL_EXPLAIN_TIME: Duration = Duration::from_millis(450);

/// Minimum time for the work after a verdict, even if the verdict has used up `--time-limit`.
const LEAST_EXPLAIN_TIME: Duration = Duration::from_millis(300);

/// Time after its limit in which a search can end by itself, with its verification and the trials of other readings.
const OVERRUN_TIME: Duration = Duration::from_secs(1);

/// Memory that any search may take, because it looks at its limit only now and then.
const OVERRUN_BYTES: u64 = 32 << 20;

/// Estimated memory in bytes that judging needs for each operation, in addition to the memory of a search.
const BYTES_PER_OPERATION: u64 = 160;

/// Everything that the steps of `validate` need to know of the command line.
#[derive(Clone)]
pub(crate) struct Plan {
    pub(super) context: Arc<Context>,
    pub(super) args: Arc<JudgingArgs>,
    /// The model against which logs are checked.
    pub(super) protocol: Option<&'static dyn Listed>,
    /// Lets Ctrl-C end the work, and shows its progress.
    pub(crate) attention: Arc<Attention>,
    /// The files and directories that the user named.
    pub(super) paths: Arc<[PathBuf]>,
    /// The beginning of paths that the user does not know.
    pub(super) hidden_folder: PathBuf,
    pub(super) is_separate: bool,
    pub(super) reading: formats::Options,
    /// Name of the object, if the user has chosen one.
    pub(crate) object: Option<String>,
    pub(crate) model: Option<Arc<OwnModel>>,
    pub(super) level: Level,
    /// The isolation level, if the user has asked for one.
    pub(super) isolation: Option<isolation::Level>,
    /// The level that is checked by counting, if the user has asked for one.
    pub(super) counted_level: Option<workloads::Level>,
    pub(super) assumptions: Vec<Assumption>,
    /// Maximum time for reading and judging each recording.
    pub(crate) time_limit: Option<Duration>,
    /// Maximum memory of the process in bytes: the user's limit, or the default.
    pub(super) memory_limit: Option<u64>,
    pub(super) explain_time: Option<Duration>,
    pub(crate) format: Format,
    /// Whether the result will be written as a page.
    pub(crate) has_page: bool,
    /// Whether the explorer will show the result.
    pub(crate) is_served: bool,
    /// Whether Ctrl-C has ended the recording that this command has made.
    pub(crate) was_interrupted: bool,
}

impl Plan {
    pub(crate) fn new(
        context: &Context,
        args: &JudgingArgs,
        paths: Vec<PathBuf>,
    ) -> Result<Plan, Failure> {
        let isolation = args.level.as_deref().and_then(isolation::Level::named);
        if args.any_initial && args.level.is_some() && isolation.is_none() {
            let message = "the argument '--any-initial' cannot be used with a consistency level of single operations";
            return Err(
                Failure::new(Kind::Usage, message).hint("leave --level out, or give --initial")
            );
        }
        let is_named = |one: &Assumption| args.assume.iter().any(|name| name == one.name());
        Ok(Plan {
            context: Arc::new(context.clone()),
            args: Arc::new(args.clone()),
            protocol: args.protocol.as_deref().map(|name| protocol(context, name)).transpose()?,
            attention: Arc::default(),
            paths: paths.into(),
            hidden_folder: PathBuf::new(),
            is_separate: false,
            reading: reading_options(context, args),
            object: None,
            model: None,
            level: args.level.as_deref().and_then(Level::named).unwrap_or(Level::Linearizable),
            isolation,
            counted_level: args.level.as_deref().and_then(workloads::Level::named),
            assumptions: Assumption::ALL.iter().copied().filter(is_named).collect(),
            time_limit: args.time.limit,
            memory_limit: memory::limit(args.memory.limit),
            explain_time: args.explain_time,
            format: Format::Human,
            has_page: args.reports.report.is_some(),
            is_served: false,
            was_interrupted: false,
        })
    }

    /// Whether a file in JUnit's format will have the whole report on each history.
    pub(super) fn has_junit(&self) -> bool {
        self.args.reports.junit.is_some()
    }

    /// Returns a path as the user knows it.
    pub(super) fn name(&self, path: &Path) -> PathBuf {
        match path.strip_prefix(&self.hidden_folder) {
            _ if path == Path::new("-") => "standard input".into(),
            _ if self.hidden_folder == Path::new("") => path.to_owned(),
            Ok(rest) if rest != Path::new("") => rest.to_owned(),
            _ => "the recording".into(),
        }
    }

    /// Names the paths that have led to this history, in reading order. The others have logs or no operations.
    pub(super) fn title(&self, files: &RecordingFiles) -> String {
        let is_upload = self.hidden_folder != Path::new("");
        let title =
            |name: &PathBuf| if is_upload { name.display().to_string() } else { title(name) };
        let names = Vec::from_iter(self.paths.iter().map(|path| self.name(path)));
        let rank = |path: &PathBuf| files.paths().position(|file| file.starts_with(path));
        let read =
            self.paths.iter().zip(&names).filter_map(|(path, name)| Some((rank(path)?, name)));
        let read = BTreeMap::from_iter(read);
        // The files of an archive lie elsewhere.
        let shown =
            if read.is_empty() { Vec::from_iter(&names) } else { read.into_values().collect() };
        Vec::from_iter(shown.into_iter().map(title)).join(", ")
    }

    /// Starts the clock, and returns a function that says why work must not go on.
    pub(super) fn stop(&self) -> impl Fn() -> Option<Reason> + use<> {
        let meter = Meter::start(self.time_limit, self.memory_limit);
        let attention = Arc::clone(&self.attention);
        move || match meter.exceeded() {
            _ if attention.interrupt.load(Ordering::Relaxed) => Some(Reason::Interrupt),
            Some(Resource::Time) => Some(Reason::Time),
            Some(Resource::Memory) => Some(Reason::Memory),
            None => None,
        }
    }

    /// Leaves a moment for a quick check, even if a search has used up the time.
    pub(super) fn with_grace(&self) -> Plan {
        Plan { time_limit: self.time_limit.map(|left| left.max(waiting::GRACE)), ..self.clone() }
    }

    /// Returns the limits for a search through a recording with this many operations.
    pub(super) fn limits(&self, operations: usize, time: Option<Duration>) -> Limits {
        // Engines need memory besides that of their search, so the limit for the search is lower than that for
        // the whole process.
        let needed = operations as u64 * BYTES_PER_OPERATION;
        let memory = self.memory_limit.map(|most| most.saturating_sub(needed).max(1));
        Limits { time, memory, steps: None }
    }

    /// Returns the options for judging within `limits`. A core and the weaker levels may each take `explain_time`.
    pub(super) fn options<'b>(
        &'b self,
        limits: &'b Limits,
        explain_time: Duration,
    ) -> JudgeOptions<'b> {
        JudgeOptions {
            level: self.level,
            limits,
            core_time: explain_time,
            weaker_time: explain_time,
            attention: &self.attention,
        }
    }

    /// Returns the time for all work after a verdict that took `judging`.
    pub(super) fn explain_time(&self, judging: Duration) -> Duration {
        let usual = judging.max(USUAL_EXPLAIN_TIME);
        let left = |most: Duration| most.saturating_sub(judging).max(LEAST_EXPLAIN_TIME);
        self.explain_time.unwrap_or(self.time_limit.map_or(usual, |most| usual.min(left(most))))
    }

    /// Says why reading that has begun at this time must not go on.
    pub(super) fn stops_reading(&self, began: Instant) -> Option<Reason> {
        let is_late =
            self.time_limit.is_some_and(|most| began.elapsed() >= most.max(waiting::GRACE));
        self.attention
            .interrupt
            .load(Ordering::Relaxed)
            .then_some(Reason::Interrupt)
            .or(is_late.then_some(Reason::Time))
    }

    /// Starts the clock, and returns a function that says when to give up a search for a verdict that has missed its limits.
    pub(super) fn overrun(&self) -> impl Fn() -> Option<Reason> + use<> {
        let slack = self.explain_time.unwrap_or_default().saturating_add(OVERRUN_TIME);
        let least = if batch::is_within() { 0 } else { memory::resident() + OVERRUN_BYTES };
        let meter = Meter::start(
            self.time_limit.map(|most| most.saturating_add(slack)),
            self.memory_limit.map(|most| most.saturating_add(most / 8).max(least)),
        );
        move || match meter.exceeded()? {
            Resource::Time => Some(Reason::Time),
            Resource::Memory => Some(Reason::Memory),
        }
    }

    /// Returns the plan for the rest of a work that has begun at this time.
    pub(super) fn since(&self, began: Instant) -> Plan {
        let time_limit = self.time_limit.map(|most| most.saturating_sub(began.elapsed()));
        Plan { time_limit, ..self.clone() }
    }

    /// Says why a history with this many operations must not be drawn, which cannot be stopped once it has begun.
    pub(super) fn why_not_drawn(&self, operations: usize) -> Option<&'static str> {
        /// A page with so few operations takes no noticeable time, even after Ctrl-C.
        const QUICKLY_DRAWN: usize = 5_000;
        /// The explorer puts no more operations on a page.
        const MOST_DRAWN: usize = 50_000;
        /// Estimated memory for an operation on the page: its view, and its JSON.
        const BYTES_PER_DRAWN: usize = 1_500;
        /// Estimated memory for the indices over all operations.
        const BYTES_PER_OTHER: usize = 32;
        let needed = operations.min(MOST_DRAWN) * BYTES_PER_DRAWN + operations * BYTES_PER_OTHER;
        if self.memory_limit.is_some_and(|most| memory::resident() + needed as u64 > most) {
            return Some("the memory limit is near");
        }
        let is_interrupted = self.attention.interrupt.load(Ordering::Relaxed);
        (is_interrupted && operations > QUICKLY_DRAWN).then_some("interrupted")
    }

    /// Explains why a recording was given up.
    pub(super) fn why_stopped(&self, reason: Reason, is_read: bool) -> &'static str {
        match (reason, self.args.memory.limit.is_some()) {
            (Reason::Interrupt, _) => "interrupted while reading",
            (Reason::Time, _) if is_read => "the time limit was reached",
            (Reason::Time, _) => "--time-limit was reached while reading",
            (_, true) => "the recording takes more memory than --memory-limit allows",
            (_, false) => "the recording takes more than three quarters of the available memory",
        }
    }
}

/// Returns the teller of a command that checks recordings.
pub(crate) fn teller(format: Format, args: &JudgingArgs) -> Result<Teller<'_>, Failure> {
    let witness = (&args.witness, ResultFile::Witness);
    Ok(Teller::new(format, &args.reports, &[witness])?.with_whole_lines())
}

fn reading_options(context: &Context, args: &JudgingArgs) -> formats::Options {
    let named = context.objects.iter().flat_map(|object| object.named_functions());
    formats::Options {
        format: args.input_format.as_deref().and_then(history::Format::named),
        nil_read: args.nil_read.map(|meaning| match meaning {
            NilReadArg::Wildcard => NilRead::Wildcard,
            NilReadArg::Value => NilRead::Value,
        }),
        failed_cas: args.failed_cas.map(|meaning| match meaning {
            FailedCasArg::Absent => FailedCas::Absent,
            FailedCasArg::Observed => FailedCas::Observed,
        }),
        initial: args.initial.clone(),
        functions: named.map(|name| (*name).to_owned()).collect(),
        keys: args.keys.map_or(Keys::Detect, |keys| match keys {
            KeysArg::Tuples => Keys::Tuples,
            KeysArg::None => Keys::None,
        }),
        clock: args.clock.map(|clock| match clock {
            ClockArg::Order | ClockArg::None => Clock::Order,
            ClockArg::Time => Clock::Nanoseconds,
        }),
        put_returns: args.put_returns.map(|meaning| match meaning {
            PutReturnsArg::Old => PutReturns::Old,
            PutReturnsArg::Nothing => PutReturns::Nothing,
        }),
        operation_numbers: args.op_numbers.clone(),
        fields: args.field.clone(),
        outcomes: args.outcome.clone(),
        has_no_clock: args.clock == Some(ClockArg::None),
        counter: None,
    }
}

fn protocol(context: &Context, name: &str) -> Result<&'static dyn Listed, Failure> {
    let names: Vec<_> = conformance::PROTOCOLS.iter().map(|protocol| protocol.name()).collect();
    let found = conformance::PROTOCOLS.iter().find(|protocol| protocol.name() == name);
    found.copied().ok_or_else(|| {
        let has_model = context.registry.iter().any(|protocol| protocol.name() == name);
        let what = if has_model {
            "there is no trace validation for the protocol"
        } else {
            "there is no protocol"
        };
        let hint = match registry::nearest(name, names.iter().copied()) {
            Some(nearest) => format!("did you mean `{nearest}`?"),
            None => format!("--protocol can be {}", names.join(" or ")),
        };
        Failure::new(Kind::UnknownName, format!("{what} `{name}`")).hint(hint)
    })
}

/// Returns the name of a recording for the title of its page: the path as the user named it. For a
/// directory, this is the path of the directory, however many files it has.
fn title(path: &Path) -> String {
    // Paths such as `.` say nothing in a title, so they are replaced by the full path.
    let is_nameless = path.file_name().is_none();
    let whole = is_nameless.then(|| std::fs::canonicalize(path).ok()).flatten();
    // Jepsen calls every recording `history`, so only the folder tells them apart.
    let folder = || Some(PathBuf::from(std::env::current_dir().ok()?.file_name()?).join(path));
    let is_bare =
        path.parent() == Some(Path::new("")) && path.to_string_lossy().starts_with("history.");
    whole.or_else(|| is_bare.then(folder)?).as_deref().unwrap_or(path).display().to_string()
}
