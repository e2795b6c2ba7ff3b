//! The first process under the supervisor: it records, and tells the outside how far it is.

use std::path::{Path, PathBuf};
use std::process::ExitCode;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::sync::mpsc::{RecvTimeoutError, channel};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use supervisor::{DIRECTORY, Order, STOP};

use super::recipe::Recipe;
use crate::environment::{Environment, Supervised};
use crate::progress::Snapshot;
use crate::{Error, Plan, Prepared, Recorded, RecordedCluster, System, Watch};

/// The argument before the parts of a recipe in JSON.
pub(super) const ARGUMENT: &str = "--record-under-the-supervisor";

/// Virtual time between two reports of progress, and that of a search, which also gets the sizes of the logs.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);
const INTERVAL_IN_SEARCH: Duration = Duration::from_millis(250);

#[derive(Serialize, Deserialize)]
pub(super) enum Message {
    Progress(Snapshot),
    LogSizes(u64, Vec<u64>),
    Recorded { ran: RecordedCluster, is_interrupted: bool },
    File { path: PathBuf, what: String },
    Start { node: String, what: String, path: PathBuf, log: String },
    Endpoint { endpoint: String, what: String },
    OtherError(String),
}

/// If a deterministic recording has started this process, does its part and returns an exit code. Call it first in
/// `main`, with the systems of the program's own.
#[must_use]
pub fn serve_if_asked(own: &[&dyn System]) -> Option<ExitCode> {
    supervisor::serve_if_asked();
    let mut arguments = std::env::args_os().skip(1);
    arguments.next().filter(|first| first == ARGUMENT && Path::new(DIRECTORY).exists())?;
    let recipe: &Recipe =
        &serde_json::from_str(&String::from_iter(arguments.flat_map(|part| part.into_string())))
            .ok()?;

    let watch = &Arc::new(Watch::default());
    let interval = if recipe.variation.is_some() { INTERVAL_IN_SEARCH } else { PROGRESS_INTERVAL };
    let recorded = std::thread::scope(|scope| {
        let (_recording, ended) = channel::<()>();
        scope.spawn(move || {
            while ended.recv_timeout(interval) == Err(RecvTimeoutError::Timeout) {
                watch.stop.fetch_or(
                    tell(&Message::Progress(watch.snapshot())) == STOP,
                    Ordering::Relaxed,
                );
                tell_log_sizes(recipe, watch);
            }
        });
        record(recipe, own, watch)
    });
    tell(&Message::Progress(watch.snapshot()));
    tell(&match recorded {
        Ok(Recorded { ran, is_interrupted, .. }) => Message::Recorded { ran, is_interrupted },
        Err(Error::File { path, what }) => Message::File { path, what },
        Err(Error::Start { node, what, path, log }) => Message::Start { node, what, path, log },
        Err(Error::Endpoint { endpoint, what }) => Message::Endpoint { endpoint, what },
        Err(other) => Message::OtherError(other.to_string()),
    });
    Some(ExitCode::SUCCESS)
}

/// Lets a search find the lines of a moment, whatever times the logs have.
fn tell_log_sizes(recipe: &Recipe, watch: &Watch) {
    let Some(zero) = watch.zero.get().filter(|_| recipe.variation.is_some()) else { return };
    let log = |node| Path::new(DIRECTORY).join(Plan::node_name(node)).join("log");
    let sizes = (0..recipe.nodes).map(|node| log(node).metadata().map_or(0, |about| about.len()));
    tell(&Message::LogSizes(zero.elapsed().as_nanos() as u64, sizes.collect()));
}

fn tell(message: &Message) -> String {
    Supervised.order(&Order::Tell(serde_json::to_string(message).unwrap_or_default()))
}

fn record(recipe: &Recipe, own: &[&dyn System], watch: &Arc<Watch>) -> Result<Recorded, Error> {
    let program = recipe.program();
    let system = recipe.system(own, &program)?;
    let mut plan = recipe.plan(system)?;
    // All ports are free here.
    plan.base_port.get_or_insert(12_000);
    Prepared::new(system, &plan, Path::new(DIRECTORY), Arc::new(Supervised))?.record(watch)
}
