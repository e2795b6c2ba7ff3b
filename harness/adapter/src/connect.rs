//! Starts an adapter, and learns from its first answers what can be checked.

use std::ffi::OsString;
use std::io::Write;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use checker::{SearchError, Watch};
use registry::{CheckReport, Instance, Listed, Request, SavedCounterexample};

use crate::adapter::input;
use crate::adapter::shown::Field;
use crate::checked::Facts;
use crate::client::{self, Launch};
use crate::error::{Cause, Error};
use crate::instance::Code;
use crate::model::bounds::{Bounds, DEFAULT_SERVERS, SERVERS};
use crate::model::description::{Description, HEALED};
use crate::model::invariants::{Invariants, LEADER_CHANGES, NO_ERROR, ON_A_QUORUM, Unchecked};
use crate::model::time_scale::TimeScale;
use crate::model::timers::{CountedTimer, Timers};
use crate::servers::node::Step;
use crate::servers::session::Launcher;
use crate::servers::{NoOutcome, Servers};
use crate::steps::steps_of;
use crate::threads::lock;

/// The choices of a user that concern the adapter.
pub struct Settings {
    /// Time for each answer. A step that takes longer hangs.
    pub answer_time: Duration,
    /// Names of the invariants that are switched off.
    pub skipped: Vec<String>,
    /// Receives all questions and answers.
    pub transcript: Option<Box<dyn Write + Send>>,
    /// Whether the adapter is a test with a kit, which answers on file descriptor 3.
    pub is_kit: bool,
}

impl Default for Settings {
    fn default() -> Settings {
        Settings {
            answer_time: Duration::from_secs(10),
            skipped: Vec::new(),
            transcript: None,
            is_kit: false,
        }
    }
}

/// Real code behind an adapter that is running. Dropping the value ends the adapter.
pub struct Implementation {
    pub(crate) code: &'static Code,
}

impl Implementation {
    /// Starts a program with its arguments, with as many servers as the request has.
    ///
    /// # Errors
    /// The first answers are wrong, allow no check, or have not come before `watch` was stopped.
    pub fn connect(
        command: &[OsString],
        request: &Request,
        settings: Settings,
        watch: &Watch,
    ) -> Result<Implementation, Error> {
        let words = command.iter().map(|word| word.to_string_lossy().into_owned()).collect();
        let launch = match settings.is_kit {
            true => client::test_runner(command),
            false => client::command(command.to_vec()),
        };
        Implementation::launch((launch, words), request, settings, watch)
    }

    pub(crate) fn launch(
        (launch, command): (Launch, Vec<String>),
        request: &Request,
        Settings { answer_time, skipped, transcript, .. }: Settings,
        watch: &Watch,
    ) -> Result<Implementation, Error> {
        let launcher = Arc::new(Launcher::new(launch, answer_time, transcript));
        let describe = || describe(&launcher, request, &skipped);
        let description = launcher
            .until(&|| watch.stopped().is_some(), describe)
            .map_err(|reason| reason.into_error().with_remarks(lock(&launcher.remarks).iter()))?;
        let simulated = description.simulated();
        // Leaks the description, because the registry has only static ones. `drop` frees what is large in it.
        Ok(Implementation {
            code: Box::leak(Box::new(Code {
                healed: Description { scope: HEALED, ..simulated.clone() },
                simulated,
                description,
                command,
                sampled: Mutex::new(Some(0)),
                fitted: Mutex::default(),
            })),
        })
    }

    /// Returns the code as an entry of a registry, whose name is [`NAME`](crate::NAME).
    pub fn listed(&self) -> &'static dyn Listed {
        self.code
    }

    /// Returns the reason why a search or a walk has failed, if it is the adapter.
    pub fn take_error(&self) -> Option<Error> {
        let launcher = &self.code.description.any_cluster().launcher;
        let failure = launcher.first_failure.get().or(launcher.discarded_failure.get()).cloned();
        match lock(&self.code.description.error).take() {
            Some(error) if !error.is_caused_by(Cause::NotDeterministic) => Some(error),
            error => {
                let difference = error.as_ref().map(Error::to_string);
                failure.map(|failure| failure.with_remarks(difference.iter())).or(error)
            }
        }
    }

    /// Returns the adapter's error if that has caused this one.
    pub(crate) fn cause_of(&self, error: SearchError) -> Error {
        self.take_error().unwrap_or(error.into())
    }

    /// Returns the invariants that are not checked.
    pub fn unchecked(&self) -> &[Unchecked] {
        &self.code.description.invariants.unchecked
    }

    /// Returns the timers that servers have set so far. One may count against both bounds, in different roles.
    pub fn timers(&self) -> Vec<CountedTimer> {
        self.code.description.timers.seen()
    }

    /// Returns a sentence for each field in the answers so far that looks like a misplaced or misspelt known one.
    pub fn ignored_fields(&self) -> Vec<String> {
        lock(&self.code.description.any_cluster().launcher.remarks).iter().cloned().collect()
    }

    /// Returns what the adapter has remarked so far, and whether its threads have made steps differ.
    pub fn remarks(&self) -> Vec<String> {
        lock(&self.code.description.any_cluster().launcher.notes).iter().cloned().collect()
    }

    /// Returns the requests that take a new adapter through a counterexample.
    pub fn requests(
        &self,
        instance: &dyn Instance,
        saved: &SavedCounterexample,
    ) -> Result<Vec<String>, Error> {
        let actor = self.code.exact_actor_of(instance);
        let steps = steps_of(&actor, saved.steps.iter().map(|step| &step.action))
            .map_err(NoOutcome::into_error)?;
        let begin = input::begin(actor.rules.servers.count);
        Ok([begin].into_iter().chain(steps.iter().map(Step::question)).collect())
    }

    /// Returns the adapter's goals, which random runs have to reach once their faults are healed.
    pub fn goals(&self) -> &[&'static str] {
        &self.code.description.invariants.goals
    }

    /// Names what Quorate could explore, but the adapter has not used so far. Progress and goals need a run that `has_healed`.
    pub fn not_explored(&self, has_healed: bool) -> Vec<&'static str> {
        let (servers, invariants) =
            (self.code.description.any_cluster(), &self.code.description.invariants);
        let all = [
            (!servers.declaration.has_threads, "other orders of threads or tasks"),
            (servers.has_synced(), "crashes within a step"),
            (
                !servers.declaration.is_ordered || self.code.description.timers.has_disconnected(),
                "broken connections",
            ),
            (servers.launcher.has_timed.load(Relaxed), "drift"),
            (servers.declaration.has_calls, "call timeouts"),
            (!invariants.across_servers.is_empty(), "own invariants across servers"),
            (!invariants.has_progress || has_healed, "progress"),
            (
                !invariants.has_progress || !has_healed || invariants.recovers_with_majority,
                "progress with a minority down",
            ),
            (!invariants.goals.is_empty() && has_healed, "goals"),
        ];
        all.into_iter().filter(|(is_used, _)| !is_used).map(|(_, what)| what).collect()
    }

    /// Returns the facts about the last check, which was that of this instance.
    pub fn facts(&self, instance: &dyn Instance, checked: &CheckReport) -> Facts {
        if let Some(fitted) = self.code.fitted(instance) {
            return fitted.facts.clone();
        }
        let servers = self.code.servers_of(instance);
        let (server_states, steps_asked) = servers.sizes();
        let is_cut = !checked.report.complete && checked.report.counterexample().is_none();
        Facts {
            unchecked: self.unchecked().to_vec(),
            server_states,
            steps_asked,
            timers: self.timers(),
            ignored_fields: self.ignored_fields(),
            remarks: self.remarks(),
            not_explored: self.not_explored(false),
            paths_sampled: *lock(&self.code.sampled),
            largest_field: is_cut.then(|| servers.largest_field()).flatten(),
            ..Facts::default()
        }
    }
}

/// Learns from the first answers what can be checked.
fn describe(
    launcher: &Arc<Launcher>,
    request: &Request,
    skipped: &[String],
) -> Result<Description, NoOutcome> {
    let asked = request
        .set
        .iter()
        .find(|(name, _)| registry::Naming::default().bound(&[SERVERS], name).is_some());
    let asked = asked.and_then(|(_, value)| SERVERS.value_of(value));
    let mut servers = Servers::connect(launcher, asked.unwrap_or(DEFAULT_SERVERS).into())?;
    servers.declaration.note_bounds(&request.set);
    let mut defaults = Bounds::of(&servers.declaration)?;
    let count = asked.unwrap_or(defaults.get(SERVERS.name)).into();
    if count != servers.count {
        servers = servers.resized(count);
    }
    let new = (0..count).map(|server| servers.start(server).map(|started| started.node));
    let new = new.collect::<Result<Vec<_>, _>>()?;
    let first = new[0].clone();
    let states: Vec<_> = new.iter().map(|node| Some(node.shown.whole().clone())).collect();
    let judged = if servers.declaration.judges { servers.judge(&states)? } else { Arc::default() };
    let mut invariants = Invariants::of((&first.shown, &judged), &servers.declaration, skipped)?;
    if first.shown.has(Field::Applied)
        && first.shown.log.is_none()
        && !servers.declaration.has_clients
    {
        defaults = defaults.with_rival_commands(&servers.declaration);
    }
    servers.reports_errors = invariants.has(NO_ERROR);
    for node in &new {
        servers.hand_over(node, invariants.failure_of(node))?;
    }
    let timers = Timers::of(&servers, &new, &invariants)?;
    // Servers that elect leaders and commit on majorities do so in order to outlast a minority.
    let has_majorities = invariants.has(ON_A_QUORUM)
        && timers.elections_for_change().is_some()
        && !invariants.is_skipped(LEADER_CHANGES);
    invariants.recovers_with_majority =
        servers.declaration.recovers_with_majority.unwrap_or(has_majorities);
    let measure = || TimeScale::measure(&servers.live(), &invariants).map(Arc::new);
    Ok(Description {
        scope: "default",
        timers: Arc::new(timers),
        time_scale: servers.declaration.has_virtual_time.then(measure).transpose()?,
        clusters: Arc::new(Mutex::new([(count, Arc::new(servers))].into())),
        last_judged: Arc::default(),
        defaults,
        invariants: Arc::new(invariants),
        first,
        error: Arc::default(),
    })
}

impl Drop for Implementation {
    fn drop(&mut self) {
        lock(&self.code.fitted).take();
        for description in [&self.code.description, &self.code.simulated] {
            lock(&description.clusters).values().for_each(|servers| servers.close());
        }
    }
}
