//! Tests the two assumptions of a search: that servers are deterministic, and that equal dumps mean equal states.

use std::collections::BTreeMap;
use std::panic::resume_unwind;
use std::sync::atomic::{AtomicBool, Ordering::Relaxed};

use checker::fingerprint::fingerprint;
use rustc_hash::FxHashMap;

use super::node::{Node, Status, Step};
use super::session::Trouble;
use super::{NoOutcome, Servers, lock};
use crate::adapter::input::{Input, name};
use crate::error::Error;

/// [`Servers::sample`] runs a path for each known step, but a number within this range. A large search gets one for
/// eight steps.
const SAMPLE: std::ops::RangeInclusive<usize> = 500..=2000;
/// Greatest number of second ways to a state from which the sample is drawn.
const MOST_WAYS: usize = 50_000;
/// Number of steps that a path of the sample goes on for, because a hidden field may show only after some.
const FURTHER_STEPS: usize = 4;

impl Servers {
    /// Runs the steps of all servers in a new process, in this order, and compares each answer.
    pub(crate) fn confirm(&self, steps: &[Step]) -> Result<(), NoOutcome> {
        let repeated =
            self.new_session().and_then(|mut session| session.repeat(steps, 0, &self.declaration));
        repeated.map_err(|trouble| self.explain(trouble, steps))
    }

    /// Leads servers to known states by other ways than the first, and asks known steps from there again. Returns the
    /// number of such paths.
    pub(crate) fn sample(&self, threads: usize) -> Result<usize, NoOutcome> {
        let paths = self.paths_of_sample();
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

    fn run_paths<'a>(&self, paths: impl Iterator<Item = &'a Vec<Step>>) -> Result<(), NoOutcome> {
        let idle = lock(&self.idle).pop().filter(|session| !session.has_failed);
        let session = idle.map_or_else(|| self.new_session(), Ok);
        let mut session = session.map_err(|trouble| self.explain(trouble, &[]))?;
        for path in paths {
            if self.launcher.is_stopped.load(Relaxed) {
                return Err(NoOutcome::Stopped);
            }
            let steps = [path[0].from.way(), path.clone()].concat();
            let repeated = session.repeat(&steps, steps.len() - path.len(), &self.declaration);
            repeated.map_err(|trouble| self.explain(trouble, &steps))?;
        }
        lock(&self.idle).push(session);
        Ok(())
    }

    /// Returns paths whose first step is a second way to its result. All pairs of kinds of their first two steps take
    /// turns, so that rare events are in the sample too.
    fn paths_of_sample(&self) -> Vec<Vec<Step>> {
        let mut all: Vec<(Step, String)> = Vec::new();
        let mut kinds: FxHashMap<Input, String> = FxHashMap::default();
        for ((from, input), outcome) in &lock(&self.known).steps {
            let kind = kinds.entry(input.clone()).or_insert_with(|| input.kind()).clone();
            all.push((
                Step { from: from.clone(), input: input.clone(), outcome: outcome.clone() },
                kind,
            ));
        }
        let wanted = all.len().clamp(*SAMPLE.start(), *SAMPLE.end()).max(all.len() / 8);
        all.retain(|(step, _)| step.outcome.node.error().is_none());
        all.sort_by_cached_key(|(step, _)| fingerprint(&(&step.from, &step.input)));
        let mut next: FxHashMap<&Node, Vec<usize>> = FxHashMap::default();
        (0..all.len()).for_each(|index| next.entry(&all[index].0.from).or_default().push(index));
        let after =
            |index: usize| next.get(&all[index].0.outcome.node).map_or(&[][..], |steps| steps);

        let mut groups: BTreeMap<_, Vec<[usize; 2]>> = BTreeMap::new();
        for first in (0..all.len()).filter(|index| !all[*index].0.is_first()).take(MOST_WAYS) {
            let (step, kind) = &all[first];
            for &second in after(first) {
                let group = (kind, step.from == step.outcome.node, &all[second].1);
                groups.entry(group).or_default().push([first, second]);
            }
        }
        let mut pairs = Vec::new();
        for group in groups.values_mut() {
            group.sort_by_cached_key(fingerprint);
            pairs.extend(group.iter().enumerate());
        }
        pairs.sort_by_key(|(turn, _)| *turn);
        let prolonged = |(_, pair): (usize, &[usize; 2])| {
            let mut path = pair.to_vec();
            while path.len() <= FURTHER_STEPS
                && let choices @ [_, ..] = after(path[path.len() - 1])
            {
                path.push(choices[fingerprint(&path) as usize % choices.len()]);
            }
            path.into_iter().map(|index| all[index].0.clone()).collect()
        };
        pairs.into_iter().take(wanted).map(prolonged).collect()
    }

    /// Turns the trouble with a path into an error. `steps` is the path, if one of its steps has differed.
    pub(super) fn explain(&self, trouble: Trouble, steps: &[Step]) -> NoOutcome {
        let (index, what) = match trouble {
            Trouble::Stopped => return NoOutcome::Stopped,
            Trouble::Broken(error) => return error.into(),
            Trouble::Differs(index, what) => (index, what),
            Trouble::Died { .. } => {
                unreachable!("the caller decides what the end of an adapter means")
            }
        };
        let (step, server) = (&steps[index], name(steps[index].from.server));
        let own = steps[..index].iter().filter(|earlier| earlier.from.server == step.from.server);
        let (first, second) = (labels(&step.from.way()), labels(own));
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
                 server is not deterministic",
            ),
        };
        error.into()
    }
}

/// Describes an adapter that has ended or hung in a step, but not when the step was repeated.
pub(super) fn died_once(how: &str, from: &Node, input: &Input) -> Error {
    Error::adapter(
        format!(
            "the adapter {how} in a step of {}, but not when a new process repeated the step\n  path  {}; {}",
            name(from.server),
            labels(&from.way()),
            input.label()
        ),
        "look for something that `start` does not reset, or a lack of memory; --answer-time gives a slow adapter more \
         time",
    )
}

fn labels<'a>(steps: impl IntoIterator<Item = &'a Step>) -> String {
    steps.into_iter().map(|step| step.input.label()).collect::<Vec<_>>().join("; ")
}
