//! Tests the two assumptions of a search: that servers are deterministic, and that equal dumps mean equal states.

use std::panic::resume_unwind;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use super::node::{Status, Step};
use super::sample::{self, Probe};
use super::session::Trouble;
use super::{NoOutcome, Servers};
use crate::adapter::input::{Input, name};
use crate::error::{Cause, Error};
use crate::threads::lock;

impl Servers {
    /// Runs the steps of all servers in a new process, in this order, and compares each answer.
    pub(crate) fn confirm(&self, steps: &[Step]) -> Result<(), NoOutcome> {
        self.repeat_in_new_process(steps).map_err(|trouble| self.explain(trouble, steps))
    }

    pub(super) fn repeat_in_new_process(&self, steps: &[Step]) -> Result<(), Trouble> {
        self.despite_ties(|| self.new_session()?.repeat(steps, 0, &self.declaration))
    }

    /// Leads servers to known states by other ways than the first, and asks known steps from there again. Returns the
    /// number of such paths.
    pub(crate) fn sample(&self, steps: Vec<Step>, threads: usize) -> Result<usize, NoOutcome> {
        let paths = sample::probes(steps);
        let (threads, has_failed) =
            (threads.min(paths.len().div_ceil(100)), AtomicBool::new(false));
        let run = |first: usize| {
            let own =
                paths.iter().skip(first).step_by(threads).take_while(|_| !has_failed.load(Relaxed));
            self.run_paths(own).inspect_err(|_| has_failed.store(true, Relaxed))
        };
        std::thread::scope(|scope| {
            let running: Vec<_> =
                (0..threads).map(|first| scope.spawn(move || run(first))).collect();
            running
                .into_iter()
                .try_for_each(|thread| thread.join().unwrap_or_else(|panic| resume_unwind(panic)))
        })?;
        Ok(paths.len())
    }

    fn run_paths<'a>(&self, probes: impl Iterator<Item = &'a Probe>) -> Result<(), NoOutcome> {
        let idle = lock(&self.idle).pop().filter(|session| !session.has_failed);
        let session = idle.map_or_else(|| self.new_session(), Ok);
        let mut session = session.map_err(|trouble| self.explain(trouble, &[]))?;
        for probe in probes {
            if self.launcher.is_stopped.load(Relaxed) {
                return Err(NoOutcome::Stopped);
            }
            let way = probe.steps[0].from.way();
            let (trusted, steps) = (way.len() + probe.trusted, [way, probe.steps.clone()].concat());
            if let Err(trouble) = session.repeat(&steps, trusted, &self.declaration) {
                return Err(self.explain_briefly(trouble, steps));
            }
        }
        lock(&self.idle).push(session);
        Ok(())
    }

    /// Explains a difference like [`Servers::explain`], but without the steps that seem to change nothing and are not
    /// needed for it.
    fn explain_briefly(&self, mut trouble: Trouble, mut steps: Vec<Step>) -> NoOutcome {
        let mut candidate = steps.len();
        while let Trouble::Differs(difference) = &trouble
            && let index = difference.index
            && let Some(skipped) = steps[..candidate.min(index)].iter().rposition(Step::is_loop)
        {
            let shorter = [&steps[..skipped], &steps[skipped + 1..=index]].concat();
            let repeated = self
                .new_session()
                .and_then(|mut session| session.repeat(&shorter, 0, &self.declaration));
            match repeated {
                Err(differs @ Trouble::Differs(..)) => (trouble, steps) = (differs, shorter),
                Ok(()) => {}
                Err(_) => break,
            }
            candidate = skipped;
        }
        self.explain(trouble, &steps)
    }

    /// Turns the trouble with a path into an error. `steps` is the path, if one of its steps has differed.
    pub(super) fn explain(&self, trouble: Trouble, steps: &[Step]) -> NoOutcome {
        match trouble {
            Trouble::Stopped => NoOutcome::Stopped,
            Trouble::Stranded => NoOutcome::Stranded,
            Trouble::Broken(error) => error.into(),
            Trouble::Differs(other) => {
                self.explain_difference(&steps[..other.index], &other.step, &other.what)
            }
            Trouble::Changed(step) => {
                self.explain_difference(&step.from.way(), &step, "`state` or `sent` differs")
            }
            Trouble::Died { .. } => {
                unreachable!("the caller decides what the end of an adapter means")
            }
        }
    }

    /// Describes a step that has had another result after the `earlier` ones.
    fn explain_difference(&self, earlier: &[Step], step: &Step, what: &str) -> NoOutcome {
        let server = name(step.from.server);
        let [first, second] = [&step.from.way(), earlier].map(|steps| {
            let own = steps.iter().filter(|one| one.from.server == step.from.server);
            labels(own.map(|one| &one.input))
        });
        let event = step.input.label();
        let error = match step.from.status {
            _ if step.input == Input::Start => Error::adapter(
                format!("two `start`s of {server} have different results: {what}"),
                "`start` has to replace the server by a new one with an empty disk. Its `dump` must not have clocks, \
                 addresses or random numbers",
            ),
            _ if first == second => Error::adapter(
                format!(
                    "{server} is not deterministic\n  first   {first}; {event}\n  second  the same events\n  {what}"
                ),
                "look for a clock, a random number, the order of a hash map, a thread, or something that `start` does \
                 not reset or `load` does not copy",
            ),
            ref status => Error::adapter(
                format!(
                    "{server} has the same {} after two paths, but then answers \"{event}\" differently\n  \
                     first   {first}\n  second  {second}\n  {what}",
                    if *status == Status::Down {
                        "`dump` of its disk"
                    } else {
                        "`state`, `timers` and `dump`"
                    }
                ),
                "add what these paths leave behind in the server or on its disk to the `dump`. If that is nothing, the \
                 server is not deterministic. `simulate` needs no dump",
            ),
        };
        error
            .caused_by(Cause::NotDeterministic)
            .with_remarks(lock(&self.launcher.hidden).iter())
            .into()
    }
}

pub(super) fn labels<'a>(inputs: impl Iterator<Item = &'a Input>) -> String {
    inputs.map(Input::label).collect::<Vec<_>>().join("; ")
}
