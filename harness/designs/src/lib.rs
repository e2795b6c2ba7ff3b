//! Makes a protocol of a design in Python. Its roles, actions and properties are declared, so nothing is guessed.
//!
//! Unlike real code, a design's states can be copied and compared, so one process (`kits/python/quorate/_designs/`)
//! answers for all of them. The values stay in that process, and the states of a search hold only their digests. This
//! crate knows neither Python nor the lines of an adapter. From the crate `adapter`, it takes only what all code in
//! another process needs: the guard around an instance, and the replay of saved steps.
//!
//! # Reading order
//!
//! - `process.rs` and `values.rs`: the requests to the process, and the values in its answers.
//! - `declaration.rs`: what a design says about itself, and the bounds that follow.
//! - `code.rs`: its handlers and properties as pure functions, each result of which is asked for once.
//! - `actor.rs` and `protocol.rs`: its nodes as actors, and the whole as a protocol.
//! - `goals.rs`: turns each goal into the invariant that it can still be reached.
//! - `description.rs` and `listing.rs`: the design as an entry of the registry.
//!
//! # Invariants
//!
//! - Random designs have the verdicts of a brute force. Tested by `kits/python/tests/test_design_oracle.py`.
//! - A design passes only if all its actions have happened, and all its goals are decided (`listing.rs`).

mod actor;
mod code;
mod declaration;
mod description;
mod goals;
mod listing;
mod process;
mod protocol;
mod values;

use std::ffi::OsString;
use std::sync::Mutex;
use std::time::Duration;

use adapter::threads::lock;
use adapter::{Rerun, follow};
use checker::search::guarded;
use checker::{SearchError, Watch};
use registry::{Instance, Listed, RuntimeBounds, SavedCounterexample};

pub use self::declaration::GOAL;
pub use self::process::Refusal;

use self::code::Interpreter;
use self::declaration::Declaration;
use self::description::Description;
use self::listing::{Listing, idle_actions};
use self::process::Process;

/// A design whose process is running. Dropping the value ends that process.
pub struct Design(&'static Listing);

impl Design {
    /// Starts the process, with a time for each answer, and a limit on the memory of both processes.
    pub fn start(
        name: &str,
        command: &[OsString],
        answer_time: Duration,
        memory: Option<u64>,
    ) -> Result<Design, Refusal> {
        let mut process = Process::start(command, answer_time, memory);
        let declaration =
            process.ask::<Declaration>(("begin",), &format!("loading {name}"))?.completed()?;
        let description = Description {
            declaration,
            history: process.value(&declaration.history)?,
            interpreter: Box::leak(Mutex::new(Interpreter::new(process)).into()),
            signals: Box::leak(Box::default()),
            defaults: RuntimeBounds::new(declaration.bounds()),
            bugs: declaration.bugs().leak(),
        };
        Ok(Design(Box::leak(Listing { name: name.to_owned().leak(), description }.into())))
    }

    /// Returns the design as an entry of a registry.
    pub fn listed(&self) -> &'static dyn Listed {
        self.0
    }

    /// Returns the reason why a search or a walk has failed, if it is the design.
    pub fn take_refusal(&self) -> Option<Refusal> {
        lock(self.0.description.interpreter).refusal.take()
    }

    /// Takes back a pass of random runs that have left out an action or a goal.
    pub fn review(&self, outcome: &mut simulation::Outcome) -> Result<(), SearchError> {
        let idle = idle_actions(&outcome.summary.events)
            .map(|name| format!("the action `{name}` never happened"));
        let undecided = self
            .0
            .undecided_goals()
            .into_iter()
            .map(|name| format!("`{name}` is undecided in some states"));
        let doubt = idle.chain(undecided).next();
        doubt.into_iter().for_each(|doubt| outcome.object(doubt.leak()));
        self.0.finish()
    }

    /// Takes saved steps as far as they are still possible.
    pub fn rerun(
        &self,
        instance: &dyn Instance,
        saved: &SavedCounterexample,
        watch: &Watch,
    ) -> Result<Rerun, Refusal> {
        let followed =
            self.0.until(&|| watch.stopped().is_some(), || guarded(|| follow(instance, saved)));
        let rerun = self.0.finish().and(followed).map_err(|error| error.to_string())?;
        let rerun = rerun.map_err(|error| error.to_string())?;
        if !rerun.is_shown && self.0.undecided_goals().contains(&&*saved.property) {
            return Err(Refusal {
                message: format!("`{}` is undecided after these steps", saved.property),
                is_limit: true,
            });
        }
        Ok(rerun)
    }
}

impl Drop for Design {
    fn drop(&mut self) {
        lock(self.0.description.interpreter).process.close();
    }
}
