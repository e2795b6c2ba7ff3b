//! Makes a protocol of a design in Python. Its roles, actions and properties are declared, so nothing is guessed.
//!
//! Unlike real code, a design's states can be copied and compared, so one process (`kits/python/quorate/_designs/`)
//! answers for all of them. The values stay in that process, and the states of a search hold only their digests. This
//! crate knows neither Python nor the lines of an adapter. From the crate `adapter`, it takes only what all code in
//! another process needs: the guard around an instance, the clocks, and the replay of saved steps.
//!
//! # Reading order
//!
//! - `process.rs` and `values.rs`: the requests to the process, and the values in its answers.
//! - `declaration.rs`: what a design says about itself, and the bounds that follow.
//! - `code.rs`: its handlers and properties as pure functions, each result of which is asked for once. `verdicts.rs`
//!   keeps the results of a property by what it has read.
//! - `events.rs` and `actor.rs`: its nodes as actors, which can crash within a handler. `retries.rs` finds the messages
//!   that they can repeat without end.
//! - `world.rs` and `protocol.rs`: the whole as a protocol, with the clocks of the crate `adapter`. `recording.rs`
//!   updates its world, and `explanations.rs` has the words of a counterexample.
//! - `goals/`: turns each goal into the invariant that fair actions can still reach it.
//! - `description.rs` and `listing.rs`: the design as an entry of the registry.
//! - `check.rs`, `signals.rs`, `doubts.rs` and `hints.rs`: its search, the reasons against a pass, and advice.
//! - `upgrade.rs`: opens the counterexamples of earlier versions.
//!
//! # Invariants
//!
//! - Random designs have the verdicts of a brute force. Tested by `kits/python/tests/test_design_oracle.py`.
//! - A design passes only if all its actions and kinds of messages have had an effect, and all its goals hold with the
//!   actions that are declared fair (`doubts.rs`).

mod actor;
mod check;
mod code;
mod declaration;
mod description;
mod doubts;
mod events;
mod explanations;
mod goals;
mod hints;
mod listing;
mod process;
mod protocol;
mod recording;
mod retries;
mod signals;
mod upgrade;
mod values;
mod verdicts;
mod world;

use std::ffi::OsString;
use std::sync::Mutex;
use std::time::Duration;

use adapter::threads::lock;
use adapter::{Rerun, follow};
use checker::search::guarded;
use checker::{SearchError, Watch};
use registry::{Instance, Listed, Request, RuntimeBounds, SavedCounterexample};

pub use self::check::Findings;
pub use self::declaration::GOAL;
pub use self::doubts::Doubt;
pub use self::process::Refusal;

use self::code::Interpreter;
use self::declaration::Declaration;
use self::description::Description;
use self::listing::Listing;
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
            memories: Box::leak(Box::default()),
            reserves_crashes: true,
            defaults: RuntimeBounds::new(declaration.bounds()),
            bugs: declaration.bugs().leak(),
        };
        let listing =
            Listing { name: name.to_owned().leak(), description, findings: Mutex::default() };
        Ok(Design(Box::leak(listing.into())))
    }

    /// Returns the design as an entry of a registry.
    pub fn listed(&self) -> &'static dyn Listed {
        self.0
    }

    /// Returns the reason why a search or a walk has failed, if it is the design.
    pub fn take_refusal(&self) -> Option<Refusal> {
        lock(self.0.description.interpreter).refusal.take()
    }

    /// Returns what the last search of an instance has found out beside its verdicts.
    pub fn findings(&self, instance: &dyn Instance) -> Option<Findings> {
        let (all, request) = (lock(&self.0.findings), Request::of(instance));
        all.iter().rfind(|(searched, _)| *searched == request).map(|(_, found)| found.clone())
    }

    /// Takes back a pass of random runs that leave a doubt.
    pub fn review(&self, outcome: &mut simulation::Outcome) -> Result<(), SearchError> {
        let Description { declaration, signals, .. } = self.0.description;
        if let Some(doubt) = Doubt::all(declaration, signals, &outcome.summary.events).first() {
            outcome.object(doubt.reason("the runs").leak());
        }
        self.0.finish()
    }

    /// Gives a counterexample of an earlier version the steps that it has today.
    pub fn upgrade(&self, saved: &mut SavedCounterexample) {
        // Whoever opens the file reports bounds that are impossible.
        if let Ok(instance) = self.0.instance(&Request::of_saved(saved)) {
            upgrade::upgrade(&*instance, saved);
        }
    }

    /// Takes saved steps as far as they are still possible.
    pub fn rerun(
        &self,
        instance: &dyn Instance,
        saved: &SavedCounterexample,
        watch: &Watch,
    ) -> Result<Rerun, Refusal> {
        let Description { declaration, signals, .. } = self.0.description;
        let followed =
            signals.until(&|| watch.stopped().is_some(), || guarded(|| follow(instance, saved)));
        let rerun = self.0.finish().and(followed).map_err(|error| error.to_string())?;
        let rerun = rerun.map_err(|error| error.to_string())?;
        let doubts = Doubt::all(declaration, signals, &[]);
        match doubts.iter().find(|doubt| !rerun.is_shown && doubt.property() == saved.property) {
            Some(doubt) => {
                Err(Refusal { message: doubt.reason("the saved steps"), is_limit: true })
            }
            None => Ok(rerun),
        }
    }
}

impl Drop for Design {
    fn drop(&mut self) {
        lock(self.0.description.interpreter).process.close();
    }
}
