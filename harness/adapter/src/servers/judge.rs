//! Asks the adapter for its verdicts on the states of all servers, once for each combination.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};

use checker::fingerprint::{Fingerprint, fingerprint};
use rustc_hash::FxHashMap;

use super::session::Trouble;
use super::{NoOutcome, Servers};
use crate::adapter::answer::{malformed, own_failure, text_of};
use crate::adapter::verdicts::{self, Verdicts};
use crate::json::Json;
use crate::threads::lock;

/// Number of combinations after which random runs forget all, so that memory stays bounded.
const MOST_LIVE_COMBINATIONS: usize = 1 << 20;

/// Locked while a thread asks, so that the others wait for its answer.
type Slot = Arc<Mutex<Option<Arc<Verdicts>>>>;

/// The verdicts so far, which random runs and searches share.
#[derive(Default)]
pub(super) struct Judged {
    combinations: FxHashMap<Fingerprint, Slot>,
    /// The different answers, which are few, in their order.
    answers: Vec<Arc<Verdicts>>,
}

impl Servers {
    /// Returns the verdicts on the `state` of each server, which is `None` while it is down.
    pub(crate) fn judge(&self, states: &[Option<Json>]) -> Result<Arc<Verdicts>, NoOutcome> {
        let slot = {
            let known = &mut lock(&self.judged).combinations;
            if self.is_live && known.len() >= MOST_LIVE_COMBINATIONS {
                known.clear();
            }
            Arc::clone(known.entry(fingerprint(states)).or_default())
        };
        let mut slot = lock(&slot);
        if let Some(known) = &*slot {
            return Ok(Arc::clone(known));
        }
        self.spend_question()?;
        let verdicts = self.ask_for_verdicts(&verdicts::question(states)).map_err(|trouble| {
            self.has_given_up.fetch_or(matches!(trouble, Trouble::Stopped), Relaxed);
            self.explain(trouble, &[])
        })?;
        Ok(Arc::clone(slot.insert(verdicts)))
    }

    fn ask_for_verdicts(&self, question: &str) -> Result<Arc<Verdicts>, Trouble> {
        let idle = self.idle_session().filter(|session| !session.has_failed);
        let mut session = idle.map_or_else(|| self.new_session(), Ok)?;
        let line = session.ask_aside(question)?;
        lock(&self.idle).push(session);
        let wrong = |reason: String| malformed(&reason, question, &line.text);
        let answer: serde_json::Value =
            serde_json::from_str(text_of(&line, question)?).unwrap_or_default();
        if let Some(error) = answer["adapter_error"].as_str().filter(|text| !text.is_empty()) {
            return Err(own_failure(error, question).into());
        }
        let verdicts = Arc::new(Verdicts::read(&answer).map_err(wrong)?);
        let answers = &mut lock(&self.judged).answers;
        if let Some(known) = answers.iter().find(|known| **known == verdicts) {
            return Ok(Arc::clone(known));
        }
        if let Some(reason) = answers.first().and_then(|first| verdicts.mismatch(first)) {
            return Err(wrong(reason).into());
        }
        answers.push(Arc::clone(&verdicts));
        Ok(verdicts)
    }
}
