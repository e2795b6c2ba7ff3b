//! `validate --protocol`: holds the logs of servers against a model. If the history of the clients is among the files,
//! judges that, too, and explains its violation by what the servers did.

use std::path::PathBuf;
use std::sync::OnceLock;
use std::sync::atomic::Ordering;
use std::time::{Duration, Instant};

use base::limits::{Meter, Resource};
use checker::linearize::Reason;
use conformance::{Found, Listed, Verdict};

use super::finding;
use super::plan::Plan;
use super::reading::{self, Read};
use super::telling::{self, Outcome, Verdicts};
use super::verdict::{self, Decided};
use crate::files::ResultFile;
use crate::output::validate::{Joined, Printed, ServerLogs};
use crate::runtime::error::{Exit, Failure, Kind};
use crate::runtime::waiting;
use crate::{files, output, progress};

/// The history of the clients, with its verdict.
struct Clients {
    decided: Decided,
    exit: Exit,
    printed: Printed,
    case: Option<quick_junit::TestCase>,
}

/// Judges the logs and the history that a plan names, and writes the page of `--report`.
pub(super) fn judge_all(plan: &Plan<'_>, protocol: &str) -> Result<Verdicts, Failure> {
    let (logs, clients) = judge(plan, protocol, plan.report.is_some())?;
    if let Some(path) = plan.report.as_ref().filter(|_| !logs.reports.is_empty()) {
        files::write_text(
            path,
            ResultFile::Page,
            &explorer::report_on_trace(&output::validate::page(&logs)?)?,
        )?;
    }
    let formats = logs.reports.chunk_by(|one, next| one.format == next.format);
    let worst = formats.filter_map(|clusters| clusters.iter().map(|report| report.verdict).max());
    let exits = worst.map(|verdict| match verdict {
        Verdict::Conforms => Exit::Holds,
        Verdict::Refused => Exit::Violated,
        _ => Exit::Inconclusive,
    });
    // Logs in several formats tell the same run, so a format that suffices for a verdict outweighs one that does not.
    let rank = |exit: &Exit| {
        [Exit::Violated, Exit::Holds].iter().position(|known| known == exit).unwrap_or(2)
    };
    let of_servers = exits.min_by_key(rank).unwrap_or(Exit::Inconclusive);
    let exit = match clients.as_ref().map(|clients| clients.exit) {
        Some(exit) if exit == Exit::Violated || of_servers == Exit::Holds => exit,
        _ => of_servers,
    };
    // A limit may have kept another format, or the history, from showing a violation.
    let stopped = logs.stopped.filter(|_| exit != Exit::Violated);
    let exit = stopped.map_or(exit, |_| Exit::Inconclusive);
    let mut cases: Vec<_> =
        logs.reports.iter().map(|report| output::junit::server_logs(&logs, report)).collect();
    let (printed, case) = clients.map(|clients| (clients.printed, clients.case)).unzip();
    cases.extend(case.flatten());
    cases.extend(stopped.map(|why| output::junit::unjudged(&logs.name(), why)));
    Ok(Verdicts { exit, text: logs.text(plan.format, exit, printed)?, cases })
}

/// Judges the logs that a plan names, and returns them as a trace for the explorer.
#[cfg(feature = "explore")]
pub(crate) fn open(plan: &Plan<'_>, protocol: &str) -> Result<explorer::Trace, Failure> {
    output::validate::page(&judge(plan, protocol, true)?.0)
}

fn judge<'a>(
    plan: &'a Plan<'_>,
    protocol: &str,
    wants_excerpt: bool,
) -> Result<(ServerLogs<'a>, Option<Clients>), Failure> {
    let protocol = named(plan, protocol)?;
    let (began, paths) = (Instant::now(), plan.paths.clone());
    let mut logs = ServerLogs {
        program: plan.context.program().to_string(),
        protocol: protocol.name(),
        paths: &plan.paths,
        reports: Vec::new(),
        joined: None,
        stopped: None,
        took: Duration::ZERO,
    };
    let found = match waiting::until(|| plan.stops_reading(began), move || protocol.find(&paths)) {
        Ok(found) => found.map_err(|error| Failure::new(Kind::File, error.to_string()))?,
        Err(reason) => {
            return Ok((
                ServerLogs { stopped: Some(words(reason)), took: began.elapsed(), ..logs },
                None,
            ));
        }
    };
    if found.logs().next().is_none() {
        return Err(no_logs(protocol, &plan.paths));
    }
    let stopped = OnceLock::new();
    let clients = clients(&plan.since(began), protocol, &found, &stopped)?;
    logs.joined = clients.as_ref().and_then(|clients| {
        let Decided::Operations(reasoned) = &clients.decided else { return None };
        Joined::of(&reasoned.judged.history, &reasoned.judged.decision)
    });
    let meter = Meter::start(plan.since(began).time_limit, plan.memory_limit);
    let (began, attention) = (Instant::now(), &plan.attention);
    let reason = || match meter.exceeded() {
        _ if attention.interrupt.load(Ordering::Relaxed) => Some(Reason::Interrupt),
        Some(Resource::Time) => Some(Reason::Time),
        Some(Resource::Memory) => Some(Reason::Memory),
        None => None,
    };
    let stop = || reason().inspect(|reason| _ = stopped.set(*reason)).is_some();
    let mut options = conformance::Options::default();
    options.versions = logs.joined.iter().flat_map(Joined::versions).collect();
    options.is_complete = plan.is_complete;
    (options.stop, options.wants_excerpt) = (&stop, wants_excerpt);
    match progress::conforming(|| protocol.judge(&found, &options)) {
        Ok(reports) => logs.reports = reports,
        Err(conformance::Error::Stopped) => {}
        Err(error) => return Err(Failure::new(Kind::File, error.to_string())),
    }
    (logs.stopped, logs.took) = (stopped.get().copied().map(words), began.elapsed());
    Ok((logs, clients))
}

fn words(reason: Reason) -> &'static str {
    match reason {
        Reason::Interrupt => "judging was interrupted",
        Reason::Time => "the time limit was reached",
        _ => "the memory limit was reached",
    }
}

fn named(plan: &Plan<'_>, name: &str) -> Result<&'static dyn Listed, Failure> {
    let names: Vec<_> = conformance::PROTOCOLS.iter().map(|protocol| protocol.name()).collect();
    let found = conformance::PROTOCOLS.iter().find(|protocol| protocol.name() == name);
    found.copied().ok_or_else(|| {
        let has_model = plan.context.registry.iter().any(|protocol| protocol.name() == name);
        let what = if has_model {
            "there is no trace validation for the protocol"
        } else {
            "there is no protocol"
        };
        let hint = match models::registry::nearest(name, names.iter().copied()) {
            Some(nearest) => format!("did you mean `{nearest}`?"),
            None => format!("--protocol can be {}", names.join(" or ")),
        };
        Failure::new(Kind::UnknownName, format!("{what} `{name}`")).hint(hint)
    })
}

fn no_logs(protocol: &dyn Listed, paths: &[PathBuf]) -> Failure {
    let names: Vec<_> = paths.iter().map(|path| path.display().to_string()).collect();
    let message =
        format!("{}: found no log of {} in a known format", names.join(", "), protocol.name());
    let formats = format!("the formats are {}", protocol.formats().join(", "));
    Failure::new(Kind::File, message).hint(advice(paths).unwrap_or(formats))
}

/// Returns the advice to use `--protocol`, if there are logs of servers at some paths. Event lines do not say to which
/// protocol they belong, so the advice may name several protocols.
pub(super) fn advice(paths: &[PathBuf]) -> Option<String> {
    // Leaves out streams, which have been read already, and large trees of directories, such as stores of Jepsen.
    let paths: Vec<_> = paths
        .iter()
        .filter(|path| path.is_file() || path.join("run.json").is_file())
        .cloned()
        .collect();
    let has_logs = |protocol: &&&dyn Listed| {
        protocol.find(&paths).is_ok_and(|found| found.logs().next().is_some())
    };
    let options: Vec<_> = conformance::PROTOCOLS
        .iter()
        .filter(has_logs)
        .map(|protocol| format!("--protocol {}", protocol.name()))
        .collect();
    (!options.is_empty()).then(|| {
        format!(
            "there are logs of servers, which {} checks against the model",
            options.join(" or ")
        )
    })
}

/// Judges the history of the clients: that in the directory of a recording, or else the named files that have
/// operations.
fn clients(
    plan: &Plan<'_>,
    protocol: &dyn Listed,
    found: &Found,
    stopped: &OnceLock<Reason>,
) -> Result<Option<Clients>, Failure> {
    let is_recording = |path: &&PathBuf| {
        ["history.jsonl", "history.jsonl.gz"].iter().any(|name| path.join(name).is_file())
    };
    let has_operations = |file: &conformance::File| {
        file.text().is_ok_and(|text| text.beginning().contains("\"process\""))
    };
    // A pattern such as `*.log*` also names rotated files in which nothing happens.
    let is_quiet_log = |file: &conformance::File| {
        file.is_named_like_a_log()
            && file.text().is_ok_and(|text| !text.beginning().contains(":invoke"))
    };
    let named = found.named().filter(|(file, is_log)| {
        !is_log && !is_quiet_log(file) || has_operations(file) && plan.paths.contains(&file.path)
    });
    let named: Vec<_> = named.map(|(file, _)| file.path.clone()).collect();
    let paths: Vec<_> =
        plan.paths.iter().filter(is_recording).cloned().chain(named.iter().cloned()).collect();
    if paths.is_empty() {
        return Ok(None);
    }
    let plan = &Plan { paths, report: None, ..plan.clone() };
    let began = Instant::now();
    let histories = finding::find(plan)?;
    let files =
        finding::only(&histories, "--protocol is for the logs and the history of a single run")?;
    let history = match reading::read(plan, files)? {
        Read::Recorded(history) => *history,
        Read::NotARecording(failure) => {
            return match found.named().find(|(_, is_log)| !is_log) {
                Some((file, _)) => Err(no_logs(protocol, &[file.name.clone().into()])),
                None if named.is_empty() => Err(failure),
                None => Ok(None),
            };
        }
        Read::Stopped(reason) => {
            output::note(&format!(
                "{}: the history of the clients was not judged",
                plan.why_stopped(reason)
            ));
            stopped.get_or_init(|| reason);
            return Ok(None);
        }
    };
    let decided = verdict::decide(&plan.since(began), history, true)?;
    Ok(match telling::one(plan, files, &decided)? {
        Outcome::Told(exit, printed, case) => {
            Some(Clients { decided, exit, printed, case: case.map(|case| *case) })
        }
        _ => None,
    })
}
