//! Work that uses all cores while a page waits for its answer. One request of a kind works at a time, and a new one
//! stops the earlier one, whose page has usually been left.

use std::sync::atomic::AtomicBool;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use checker::Watch;
use serde::Deserialize;

use super::answer::{Answer, RequestBody, json, on_own_thread, parse_json};
use crate::SCHEMA;

/// The requests for one kind of work.
#[derive(Default)]
pub(super) struct Turns {
    latest: Mutex<Arc<Turn>>,
    /// Held while a request works.
    working: Arc<Mutex<()>>,
}

/// The work of one request. Once it is stopped, it answers with what it has.
#[derive(Default)]
pub(super) struct Turn {
    /// Chosen by the client, so that a late request to stop cannot end the work of a later request.
    ticket: Option<String>,
    pub(super) is_stopped: AtomicBool,
    watches: Mutex<Vec<Arc<Watch>>>,
}

/// The body of a request to stop.
#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
struct StopRequest {
    ticket: Option<String>,
}

impl Turns {
    /// Stops the earlier request, waits for its end, and then runs `work`.
    pub(super) async fn take(
        &self,
        ticket: Option<String>,
        work: impl FnOnce(&Turn) -> Answer + Send + 'static,
    ) -> Answer {
        let turn = Arc::new(Turn { ticket, ..Turn::default() });
        let earlier = std::mem::replace(&mut *locked(&self.latest), Arc::clone(&turn));
        earlier.stop();
        let working = Arc::clone(&self.working);
        on_own_thread(move || {
            let _alone = locked(&working);
            work(&turn)
        })
        .await
    }

    /// Stops the latest request, if it has the ticket that `body` names.
    pub(super) fn stop(&self, body: RequestBody) -> Answer {
        let StopRequest { ticket } = parse_json(body)?;
        let latest = locked(&self.latest);
        if latest.ticket == ticket {
            latest.stop();
        }
        json(&serde_json::json!({ "schema": SCHEMA }))
    }
}

impl Turn {
    /// Returns a watch for one search, which is interrupted when this turn is stopped.
    pub(super) fn watch(&self) -> Arc<Watch> {
        let watch = Arc::new(Watch::new());
        let mut watches = locked(&self.watches);
        if self.is_stopped.load(Relaxed) {
            watch.interrupt();
        }
        watches.push(Arc::clone(&watch));
        watch
    }

    fn stop(&self) {
        self.is_stopped.store(true, Relaxed);
        locked(&self.watches).iter().for_each(|watch| watch.interrupt());
    }
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
