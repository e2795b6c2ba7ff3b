//! Tries each node before the recording begins, so that a wrong address, password or certificate is reported at once
//! and not after the whole time.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::{Duration, Instant};

use super::{Server, Setup};
use crate::{Error, Output, Plan, Progress, RequestError};

/// Time in which all nodes of a cluster that already runs have to answer, unless clients wait longer than usual.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(4);

/// Time in which nodes that the recorder has started have to serve a read, for example by electing a leader.
const SETTLING_TIMEOUT: Duration = Duration::from_secs(30);

/// Time after the first of these reads at which the other nodes count as followers that serve none.
const FOLLOWER_TIMEOUT: Duration = Duration::from_secs(3);

/// Longest time for one attempt at such a node.
const ATTEMPT_TIMEOUT: Duration = Duration::from_secs(10);

/// Time between two attempts.
const PAUSE: Duration = Duration::from_millis(100);

/// Reads a key from each node, and lets the system create what its keys need. `is_ours` says that the recorder has
/// just started the nodes. Returns the nodes that serve no reads, which is allowed if clients move.
pub(super) fn try_nodes(
    server: &dyn Server,
    setup: &Setup,
    plan: &Plan,
    is_ours: bool,
    output: &Output,
) -> Result<Vec<usize>, Error> {
    let (began, timeout) = (Instant::now(), ANSWER_TIMEOUT.max(plan.timeout * 4 / 5));
    // Begins no attempt in the second half of the time, because its time-out would hide the earlier error.
    let last_attempt = if is_ours { SETTLING_TIMEOUT } else { timeout / 2 };
    let attempts = |step: &dyn Fn(Duration) -> Result<(), RequestError>| {
        retry(last_attempt.saturating_sub(began.elapsed()), Some(&output.progress), || {
            let left = timeout.saturating_sub(began.elapsed()).max(timeout / 8);
            step(if is_ours { ATTEMPT_TIMEOUT } else { left })
        })
    };
    let first_answer = OnceLock::<Instant>::new();
    let is_silent = Vec::from_iter((0..plan.nodes).map(|_| AtomicBool::new(false)));
    let may_be_silent = || {
        let is_late = first_answer.get().is_some_and(|at| at.elapsed() > FOLLOWER_TIMEOUT);
        is_ours && plan.clients_move && is_late
    };
    let probe = |node: usize, timeout| match server.probe(node, setup, timeout) {
        Err(RequestError::Refused(_) | RequestError::UnknownOutcome(_)) if may_be_silent() => {
            is_silent[node].store(true, Ordering::Relaxed);
            Ok(())
        }
        answer => answer.inspect(|()| _ = first_answer.set(Instant::now())),
    };
    let errors = at_each_node(plan.nodes, |node| attempts(&|timeout| probe(node, timeout)).err());
    if let Some(first) = errors.iter().flatten().next() {
        let nodes = (0..plan.nodes).filter(|node| errors[*node].as_ref() == Some(first));
        return Err(setup.failure(nodes, first));
    }
    attempts(&|timeout| server.prepare(setup, timeout)).map_err(|error| {
        if matches!(error, RequestError::UnknownOutcome(_)) && !is_ours {
            let _ = server.clean(setup);
        }
        setup.failure(0..plan.nodes, &error)
    })?;
    Ok((0..plan.nodes).filter(|node| is_silent[*node].load(Ordering::Relaxed)).collect())
}

/// Calls `ask` for all nodes at the same time, so that their time-outs do not add up.
pub(crate) fn at_each_node<T: Send>(
    nodes: usize,
    ask: impl Fn(usize) -> Option<T> + Sync,
) -> Vec<Option<T>> {
    std::thread::scope(|scope| {
        let ask = &ask;
        let threads: Vec<_> = (0..nodes).map(|node| scope.spawn(move || ask(node))).collect();
        threads
            .into_iter()
            .map(|thread| thread.join().unwrap_or_else(|panic| std::panic::resume_unwind(panic)))
            .collect()
    })
}

/// Calls `attempt` until it succeeds, its error is fatal, or the time `patience` is over. If `progress` is given, also
/// gives up when the user stops the recording.
pub(super) fn retry(
    patience: Duration,
    progress: Option<&Progress>,
    mut attempt: impl FnMut() -> Result<(), RequestError>,
) -> Result<(), RequestError> {
    let began = Instant::now();
    loop {
        match attempt() {
            Err(error @ RequestError::Fatal(_)) => return Err(error),
            Err(error) if progress.is_some_and(Progress::is_stopped) => {
                return Err(
                    error.reworded(|what| format!("interrupted; the last error was: {what}"))
                );
            }
            Err(_) if began.elapsed() < patience => std::thread::sleep(PAUSE),
            result => return result,
        }
    }
}
