//! Checks the logs of servers against a model, and ties a violation in the history to what the servers did.

use std::collections::BTreeSet;
use std::sync::OnceLock;
use std::time::Instant;

use super::finding::Logs;
use super::plan::Plan;
use crate::shared::progress;
use crate::shared::runtime::error::{Failure, Kind};
use crate::traces::output::{Joined, ServerLogs, Validation};

pub(super) fn check(plan: &Plan, (protocol, found): Logs, all: &mut Validation) {
    let judged =
        all.last.as_ref().filter(|_| all.histories.len() == 1).map(|recording| &recording.judged);
    let joined = judged.and_then(|judged| Joined::of(judged.history(), judged.judgement()?));
    let (began, reason, stopped) = (Instant::now(), plan.stop(), OnceLock::new());
    let stop = || reason().inspect(|reason| _ = stopped.set(*reason)).is_some();
    let options = diagnosis::Options {
        stop: &stop,
        versions: joined.iter().flat_map(Joined::versions).collect(),
        wants_excerpt: plan.is_served || plan.has_page,
        is_complete: plan.args.complete,
        has_virtual_times: all.last.iter().any(|one| one.files.logs_clock() == Some(0.0)),
    };
    let judge = |found| {
        progress::during("checking the logs", || diagnosis::check(protocol, found, &options))
    };
    let reports = match found.as_ref().map(judge) {
        Ok(Ok(reports)) => reports,
        Err(_) | Ok(Err(conformance::Error::Stopped)) => Vec::new(),
        Ok(Err(error)) => {
            all.errors.push(Failure::new(Kind::File, error.to_string()));
            Vec::new()
        }
    };
    let named = found.iter().flat_map(conformance::Found::named);
    let others =
        BTreeSet::from_iter(named.filter(|(_, is_log)| !is_log).map(|(file, _)| &file.path));
    let logs = plan.paths.iter().filter(|path| !others.contains(path));
    all.logs = Some(ServerLogs {
        program: plan.context.program(),
        protocol: protocol.name(),
        paths: logs.map(|path| plan.name(path)).collect(),
        reports: reports.into(),
        joined,
        stopped: found.as_ref().err().or(stopped.get()).copied(),
        took: began.elapsed(),
    });
}
