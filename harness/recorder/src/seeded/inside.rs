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
use crate::{Error, Prepared, Progress, Recorded, RecordedCluster, System};

/// The argument before the parts of a recipe in JSON.
pub(super) const ARGUMENT: &str = "--record-under-the-supervisor";

/// Virtual time between two reports of progress.
const PROGRESS_INTERVAL: Duration = Duration::from_secs(1);

/// The same in a search, whose stored findings repeat only with this value.
const INTERVAL_IN_SEARCH: Duration = Duration::from_millis(250);

/// First port of the nodes. A run has its own network, in which all ports are free.
const FIRST_PORT: u16 = 12_000;

/// What the recorder under the supervisor sends to the outside: its progress, and then its result or its error.
#[derive(Serialize, Deserialize)]
pub(super) enum Message {
    Progress(Snapshot),
    Time(Duration),
    Recorded { cluster: RecordedCluster, is_interrupted: bool },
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

    let progress = &Arc::new(Progress::default());
    let interval = if recipe.variation.is_some() { INTERVAL_IN_SEARCH } else { PROGRESS_INTERVAL };
    let recorded = std::thread::scope(|scope| {
        let (_recording, ended) = channel::<()>();
        scope.spawn(move || {
            while ended.recv_timeout(interval) == Err(RecvTimeoutError::Timeout) {
                progress.stop.fetch_or(
                    tell(&Message::Progress(progress.snapshot())) == STOP,
                    Ordering::Relaxed,
                );
                tell_time(recipe, progress);
            }
        });
        record(recipe, own, progress)
    });
    tell(&Message::Progress(progress.snapshot()));
    tell(&match recorded {
        Ok(Recorded { cluster, is_interrupted, .. }) => {
            Message::Recorded { cluster, is_interrupted }
        }
        Err(Error::File { path, what }) => Message::File { path, what },
        Err(Error::Start { node, what, path, log }) => Message::Start { node, what, path, log },
        Err(Error::Endpoint { endpoint, what }) => Message::Endpoint { endpoint, what },
        Err(other) => Message::OtherError(other.to_string()),
    });
    Some(ExitCode::SUCCESS)
}

/// The system calls of this report are a part of each run of a search, so stored findings repeat only with it.
fn tell_time(recipe: &Recipe, progress: &Progress) {
    if let Some(zero) = progress.zero.get().filter(|_| recipe.variation.is_some()) {
        tell(&Message::Time(zero.elapsed()));
    }
}

fn tell(message: &Message) -> String {
    Supervised.order(&Order::Tell(serde_json::to_string(message).unwrap_or_default()))
}

fn record(
    recipe: &Recipe,
    own: &[&dyn System],
    progress: &Arc<Progress>,
) -> Result<Recorded, Error> {
    let program = recipe.program();
    let system = recipe.system(own, &program)?;
    let mut plan = recipe.plan(system)?;
    plan.base_port.get_or_insert(FIRST_PORT);
    Prepared::new(system, &plan, Path::new(DIRECTORY), Arc::new(Supervised))?.record(progress)
}
