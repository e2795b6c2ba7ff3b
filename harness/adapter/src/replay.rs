//! Runs a saved counterexample against code that may have changed since.

use std::sync::atomic::Ordering::Relaxed;

use checker::Watch;
use checker::search::guarded;
use registry::{Instance, Listed, Request, SavedCounterexample};

use crate::connect::Implementation;
use crate::error::{Cause, Error};
use crate::saved_steps::{Rerun, follow, upgraded};
use crate::servers::NoOutcome;
use crate::steps::steps_of;

/// How often servers with threads have to pass the steps, because a tie may lead them past their bug.
const PASSES_WITH_THREADS: usize = 12;

impl Implementation {
    /// Takes the saved steps as far as they are possible, on live servers.
    ///
    /// # Errors
    /// The adapter is broken, does not show what the property needs, or can take none of the steps.
    pub fn rerun(
        &self,
        instance: &dyn Instance,
        saved: &SavedCounterexample,
        watch: &Watch,
    ) -> Result<Rerun, Error> {
        let servers = self.code.servers_of(instance);
        let passes = if servers.declaration.has_threads { PASSES_WITH_THREADS } else { 1 };
        let mut rerun = self.follow_once(instance, saved, watch)?;
        for _ in 1..passes {
            if rerun.is_shown {
                break;
            }
            servers.forget_steps();
            rerun = self.follow_once(instance, saved, watch)?;
        }
        let mut confirmed = self.confirm_rerun(instance, &rerun);
        // The last pass may have taken a rare order of threads, which no new process repeats.
        let differs =
            confirmed.as_ref().is_err_and(|error| error.is_caused_by(Cause::NotDeterministic));
        if differs && servers.declaration.has_threads && !rerun.is_shown {
            servers.forget_steps();
            rerun = self.follow_once(instance, saved, watch)?;
            confirmed = self.confirm_rerun(instance, &rerun);
        }
        match servers.launcher.discarded_failure.get() {
            Some(failure) if !rerun.is_shown => Err(failure.clone()),
            _ => confirmed.map(|()| rerun),
        }
    }

    fn confirm_rerun(&self, instance: &dyn Instance, rerun: &Rerun) -> Result<(), Error> {
        let events = rerun.replayed.path.steps.iter().map(|(event, _)| event);
        let steps = steps_of(&self.code.actor_of(instance), events);
        steps
            .and_then(|steps| self.code.servers_of(instance).confirm(&steps))
            .map_err(NoOutcome::into_error)
    }

    fn follow_once(
        &self,
        instance: &dyn Instance,
        saved: &SavedCounterexample,
        watch: &Watch,
    ) -> Result<Rerun, Error> {
        let servers = self.code.servers_of(instance);
        let rerun = servers.launcher.until(&|| watch.stopped().is_some(), || {
            let wider = upgraded(self.code, saved)
                .and_then(|wider| self.code.instance(&Request::of_saved(&wider)).ok());
            guarded(|| follow(wider.as_deref().unwrap_or(instance), saved))
        });
        if servers.has_given_up.swap(false, Relaxed) {
            return Err(NoOutcome::Stopped.into_error());
        }
        rerun.map_err(|error| self.cause_of(error))?.map_err(|error| {
            Error::adapter(
                error.to_string(),
                "name the adapter with which the counterexample was found",
            )
        })
    }
}
