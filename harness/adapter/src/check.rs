//! Checks servers in Rust from a test, without a pipe.

use std::collections::BTreeMap;
use std::fmt;
use std::io::{self, BufRead, Write};

use checker::{Options, Verdict, Watch};
use registry::{CheckReport, Request, WitnessView, compact};
use serde_json::{Value, json};

use crate::adapter::in_process::{self, NewAdapter};
use crate::adapter::server::Server;
use crate::checked::{Checked, Facts};
use crate::connect::{Implementation, Settings};
use crate::error::Error;

/// An exhaustive check of a [`Server`].
#[must_use]
pub struct Check {
    adapter: NewAdapter,
    declaration: Value,
    request: Request,
    settings: Settings,
    options: Options,
}

/// Result of a [`Check`]. Its `Display` text has the verdict and the counterexample.
#[derive(Debug)]
#[non_exhaustive]
pub struct Outcome {
    /// The verdict. It is inconclusive at a limit, and also if no leader is elected or nothing is committed.
    pub verdict: Verdict,
    /// The verdicts on the single properties, their paths, and the numbers of states.
    pub checked: CheckReport,
    /// What was not checked, and how often the servers were asked.
    pub facts: Facts,
    not_reached: Vec<&'static str>,
    witness: Option<WitnessView>,
}

impl Check {
    /// Prepares a check with the default bounds. `new` creates a server with an empty disk from its name, and the names
    /// of all servers.
    pub fn of<S: Server + 'static>(
        new: impl Fn(&str, &[String]) -> S + Send + Sync + 'static,
    ) -> Check {
        Check::with(in_process::adapters(new))
    }

    /// Prepares a check of an adapter that answers lines. `new` creates one from its answer to `begin`.
    #[doc(hidden)]
    pub fn answering(
        new: impl Fn(Value) -> Box<dyn FnMut(&str) -> String> + Send + Sync + 'static,
    ) -> Check {
        Check::with(std::sync::Arc::new(new))
    }

    fn with(adapter: NewAdapter) -> Check {
        Check {
            adapter,
            declaration: json!({}),
            request: Request::default(),
            settings: Settings::default(),
            options: Options::default(),
        }
    }

    /// Sets a field of an adapter's answer to `begin`, as in `declare("network", "ordered")`.
    pub fn declare(mut self, field: &str, value: impl Into<Value>) -> Check {
        self.declaration[field] = value.into();
        self
    }

    /// Adds an invariant over the present [states](Server::state) of all running servers, by their names.
    pub fn invariant(
        self,
        name: &str,
        holds: impl Fn(&BTreeMap<String, Value>) -> bool + Send + Sync + 'static,
    ) -> Check {
        let adapter = in_process::judging(self.adapter, ("invariants", name), holds);
        Check { adapter, ..self }.declare("judges", true)
    }

    /// Adds a condition like an [invariant](Check::invariant), which has to become true once the faults and commands of a
    /// random run have ended.
    pub fn goal(
        self,
        name: &str,
        is_reached: impl Fn(&BTreeMap<String, Value>) -> bool + Send + Sync + 'static,
    ) -> Check {
        let adapter = in_process::judging(self.adapter, ("goals", name), is_reached);
        Check { adapter, ..self }.declare("judges", true)
    }

    /// Changes a bound, like `--set`.
    pub fn set(mut self, bound: &str, value: impl ToString) -> Check {
        self.request.set.retain(|(name, _)| name != bound);
        self.request.set.push((bound.to_owned(), value.to_string()));
        self
    }

    /// Allows any number of crashes, duplicates and timeouts, like `--unbounded-faults`.
    pub fn unbounded_faults(self) -> Check {
        self.set(registry::UNBOUNDED_FAULTS, 1)
    }

    /// Switches an invariant off, to see the violations behind it.
    pub fn skip(mut self, invariant: &str) -> Check {
        self.settings.skipped.push(invariant.to_owned());
        self
    }

    /// Sets the time after which a step counts as hanging, in place of ten seconds. Its thread cannot be ended.
    pub fn answer_time(mut self, time: std::time::Duration) -> Check {
        self.settings.answer_time = time;
        self
    }

    /// Sets the threads and limits of the search.
    pub fn options(self, options: Options) -> Check {
        Check { options, ..self }
    }

    /// Explores all states within the bounds. If none is [set](Check::set), takes random runs first, and lets them grow.
    ///
    /// # Errors
    /// A bound or an invariant does not exist, the servers are not deterministic, or their dumps are incomplete.
    pub fn run(self) -> Result<Outcome, Error> {
        let (launch, watch) = (in_process::launch(self.adapter, self.declaration), Watch::new());
        let code =
            Implementation::launch((launch, Vec::new()), &self.request, self.settings, &watch)?;
        let Checked { instance, report: checked, judgement, facts, .. } =
            code.check(&self.request, &self.options, &watch)?;
        let witness = checked.report.counterexample().and_then(|(name, path)| {
            instance.witness(
                name,
                &path.steps.iter().map(|(event, _)| event.clone()).collect::<Vec<_>>(),
            )
        });
        Ok(Outcome {
            verdict: judgement.verdict,
            checked,
            facts,
            not_reached: judgement.not_reached,
            witness,
        })
    }

    /// Takes random runs instead, with all bounds drawn that are not [set](Check::set). [`Server::dump`] is not used.
    ///
    /// # Errors
    /// A bound or an invariant does not exist, or the servers are not deterministic.
    pub fn simulate(self, settings: &simulation::Settings) -> Result<simulation::Outcome, Error> {
        let (launch, watch) = (in_process::launch(self.adapter, self.declaration), Watch::new());
        let code =
            Implementation::launch((launch, Vec::new()), &self.request, self.settings, &watch)?;
        let simulation = simulation::Simulation::new(code.listed(), &self.request)?;
        simulation.run(settings, &watch).map_err(|error| code.cause_of(error))
    }

    /// Runs the check.
    ///
    /// # Panics
    /// Unless the verdict is "holds". The message has the counterexample.
    #[track_caller]
    pub fn assert_holds(self) {
        match self.run() {
            Ok(outcome) => assert!(outcome.verdict == Verdict::Holds, "{outcome}"),
            Err(error) => panic!("{}", error.with_hint()),
        }
    }

    /// Answers the questions of `quorate check -- COMMAND` instead, for its reports and its explorer. Bounds, skipped
    /// invariants and options then come from that command.
    ///
    /// # Errors
    /// Reading or writing has failed.
    pub fn serve(self, questions: impl BufRead, mut answers: impl Write) -> io::Result<()> {
        let mut respond = (self.adapter)(self.declaration);
        questions.lines().try_for_each(|line| {
            answers.write_all((respond(&line?) + "\n").as_bytes()).and_then(|()| answers.flush())
        })
    }
}

impl Outcome {
    /// Returns the name of the invariant that the counterexample violates.
    pub fn violated(&self) -> Option<&'static str> {
        self.checked.report.counterexample().map(|(name, _)| name)
    }
}

impl fmt::Display for Outcome {
    fn fmt(&self, text: &mut fmt::Formatter<'_>) -> fmt::Result {
        let report = &self.checked.report;
        let Some((name, path)) = report.counterexample() else {
            let unit = if report.distinct < report.explored { "set-states" } else { "states" };
            write!(text, "{} in {} {unit}", self.verdict.name(), report.explored)?;
            if let Some(name) = self.facts.violated_by_duplicates {
                write!(text, "; a duplicate would violate `{name}`")?;
            }
            self.not_reached
                .iter()
                .try_for_each(|name| write!(text, "; `{name}` is never reached"))?;
            self.facts
                .suspicion
                .iter()
                .try_for_each(|seen| write!(text, "; after faults, {seen}"))?;
            self.facts.ignored_fields.iter().try_for_each(|remark| write!(text, "; {remark}"))?;
            report.cut.iter().try_for_each(|cut| write!(text, "; ended by {cut}"))?;
            let mut largest = self.facts.largest_field.iter();
            return largest
                .try_for_each(|field| write!(text, "; `{}` has the most values", field.name));
        };
        writeln!(text, "`{name}` is violated after {} steps", path.len())?;
        self.witness.iter().try_for_each(|witness| writeln!(text, "{}.", witness.sentence))?;
        for mark in self.witness.iter().flat_map(|witness| &witness.marks) {
            let actor = mark.actor.as_deref().unwrap_or_default();
            writeln!(text, "In step {}, {actor} {}.", mark.step, mark.what)?;
        }
        for (number, (event, state)) in (1..).zip(&path.steps) {
            writeln!(text, "{number:4}  {}", event.lines().join("\n      "))?;
            let actor =
                state.actors.iter().find(|actor| actor.name == event.actor && !actor.crashed);
            actor
                .iter()
                .try_for_each(|actor| writeln!(text, "        {}", compact(&actor.state)))?;
        }
        let mut hint = self.witness.iter().flat_map(|witness| &witness.hint);
        hint.try_for_each(|hint| write!(text, "{hint}."))
    }
}
