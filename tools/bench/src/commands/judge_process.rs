//! `judge`: runs one judge, which is a program that checks linearizability, on a generated history or on the
//! recordings of a directory, and reports its time and memory. This hidden verb runs in the processes that
//! `bench` starts.

use std::path::Path;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::mpsc::{Receiver, RecvTimeoutError, channel};
use std::time::{Duration, Instant};

use formats::Source;
use history::History;
use registry::{RequestError, nearest};

use super::output::{self, Judgements};
use super::tasks::recordings_in;
use crate::commands::args::JudgeArgs;
use crate::suite::{Judged, Prepared};
use quorate::shared::runtime::error::{Exit, Failure, Kind};
use quorate::shared::runtime::{interrupt, memory};

/// Time between two checks whether a limit was reached.
const LOOK_EVERY: Duration = Duration::from_millis(10);

/// Stack of the thread that judges, in bytes. The tester of stateright recurses once for each operation, so
/// it needs a large stack. Other judges leave most of the stack untouched, and untouched pages use no memory.
const STACK_BYTES: usize = 1 << 30;

pub(crate) fn run(args: &JudgeArgs) -> Result<Exit, Failure> {
    let interrupted = interrupt::flag()?;
    let judges = crate::SUITE.judges;
    let judge = judges.iter().find(|judge| judge.name == args.by);
    let judge = judge.ok_or_else(|| {
        unknown("judge", &args.by, judges.iter().map(|judge| judge.name).collect())
    })?;
    let mut judgements = Judgements::default();
    let mut prepared = Vec::new();
    for (name, history) in histories(args)? {
        judgements.histories += 1;
        judgements.operations += history.operations.len();
        prepared.push((judge.prepare)(&history).map_err(|problem| {
            Failure::new(
                Kind::File,
                format!(
                    "{name}: the judge {} does not support this history: {problem}",
                    judge.name
                ),
            )
        })?);
    }
    measure(prepared, args, &interrupted, &mut judgements)?;
    quorate::shared::output::print(&if args.output.format.is_json() {
        output::judgements_json(args, &judgements)?
    } else {
        output::judgements(args, &judgements)
    })?;
    Ok(if judgements.limit.is_some() { Exit::Inconclusive } else { Exit::Holds })
}

fn unknown(what: &'static str, name: &str, names: Vec<&'static str>) -> Failure {
    let known = if names.is_empty() { "none".to_owned() } else { names.join(", ") };
    let nearest = nearest(name, names).map(str::to_owned);
    RequestError::Unknown { what, name: name.to_owned(), known, nearest }.into()
}

/// Judges the histories one after the other, until a limit is reached. Writes the results to `judgements`.
fn measure(
    prepared: Vec<Prepared>,
    args: &JudgeArgs,
    interrupted: &AtomicBool,
    judgements: &mut Judgements,
) -> Result<(), Failure> {
    judgements.history_bytes = memory::resident();
    forget_peak();
    let (sender, receiver) = channel();
    let work = move || {
        for judge in prepared {
            let began = Instant::now();
            let judged = judge();
            // Sending fails only if the receiver has stopped at a limit. The process then ends, so the result
            // is not needed.
            let _ = sender.send((judged, began.elapsed()));
        }
    };
    let failed = |what: String| Failure::new(Kind::Internal, what);
    let thread = std::thread::Builder::new().stack_size(STACK_BYTES).spawn(work);
    let thread = thread.map_err(|error| failed(format!("no thread can be started: {error}")))?;
    judgements.limit = collect_verdicts(&receiver, args, interrupted, judgements);
    if judgements.limit.is_none() && thread.join().is_err() {
        let what = quorate::shared::runtime::panics::last()
            .unwrap_or_else(|| "a panic without a message".to_owned());
        return Err(failed(format!("the judge {} panicked: {what}", args.by)));
    }
    judgements.bytes = memory::peak().saturating_sub(judgements.history_bytes);
    Ok(())
}

/// Receives the verdict on each history from the thread that judges, and adds up the verdicts and times.
/// Returns the name of the limit that was reached, or `None` if every history was judged.
fn collect_verdicts(
    receiver: &Receiver<(Judged, Duration)>,
    args: &JudgeArgs,
    interrupted: &AtomicBool,
    judgements: &mut Judgements,
) -> Option<&'static str> {
    let mut began = Instant::now();
    loop {
        match receiver.recv_timeout(LOOK_EVERY) {
            Ok((judged, elapsed)) => {
                *match judged {
                    Judged::Linearizable => &mut judgements.linearizable,
                    Judged::NotLinearizable => &mut judgements.not_linearizable,
                    Judged::Unknown => &mut judgements.unknown,
                } += 1;
                judgements.elapsed += elapsed;
                began = Instant::now();
            }
            Err(RecvTimeoutError::Disconnected) => return None,
            Err(RecvTimeoutError::Timeout) => {}
        }
        let elapsed = judgements.elapsed + began.elapsed();
        let limit = if interrupted.load(Ordering::Relaxed) {
            "interrupt"
        } else if args.time.limit.is_some_and(|most| elapsed > most) {
            "time"
        } else if args.memory.limit.is_some_and(|most| memory::resident() > most) {
            "memory"
        } else {
            continue;
        };
        judgements.elapsed = elapsed;
        return Some(limit);
    }
}

/// Returns the histories to judge, each with its name: either the recordings of a directory, or one generated
/// history of the suite.
fn histories(args: &JudgeArgs) -> Result<Vec<(String, History)>, Failure> {
    if let Some(directory) = &args.histories {
        return recordings_in(directory)?.iter().map(|path| read(path)).collect();
    }
    let lines = crate::SUITE.recordings;
    let name = args.line.as_deref().unwrap_or_default();
    let line = lines.iter().find(|line| line.name == name);
    let line = line.ok_or_else(|| {
        unknown("history of the suite", name, lines.iter().map(|line| line.name).collect())
    })?;
    let recipe = if args.quick { &line.quick } else { &line.recipe };
    Ok(vec![(line.name.to_owned(), recipe.generate())])
}

fn read(path: &Path) -> Result<(String, History), Failure> {
    let failure = |error: formats::Error| Failure::new(Kind::File, error.to_string());
    let source = Source::open(path).map_err(failure)?;
    let history = formats::read([source], &formats::Options::default()).map_err(failure)?;
    Ok((path.display().to_string(), history))
}

/// Resets the peak that [`memory::peak`] returns. On systems that cannot do that, the old peak stays.
fn forget_peak() {
    // Writing 5 resets the peak, see proc(5). An error is ignored: the old peak then stays, and a peak that
    // is too high never makes a result look better than it is.
    #[cfg(target_os = "linux")]
    let _ = std::fs::write("/proc/self/clear_refs", "5");
}
