//! Chooses the bounds that nobody has set, by small searches. No fixed scope suits all libraries: one heartbeat
//! multiplies the states of most by ten or more, but some send nothing without one.

use std::time::{Duration, Instant};

use checker::search::{Cut, PropertyVerdict};
use checker::{Engine, Limits, Options, Watch};
use registry::{CheckReport, Request, UNBOUNDED_FAULTS};

use crate::connect::Implementation;
use crate::error::Error;
use crate::model::bounds::{ELECTIONS, HEARTBEATS, TERMS};
use crate::servers::lock;
use crate::servers::session::polling;

/// Limit for the default scope. A search that takes longer probably has a counter in its dumps, and would not end.
const DEFAULT_TIME: Duration = Duration::from_secs(180);
/// Number of states up to which a search can afford another heartbeat.
const SMALL: u64 = 150_000;
const DEFAULT_TERMS: u8 = 2;
const MOST_HEARTBEATS: u8 = 8;
/// Number of states that are explored with three elections.
const GLANCE: u64 = 30_000;

/// Small searches that share a limit on time.
struct Probes<'a> {
    code: &'a Implementation,
    options: &'a Options,
    watch: &'a Watch,
    began: Instant,
}

impl Implementation {
    /// Returns the request with the bounds that suit the servers, and takes the time for this from the limit in
    /// `options`. The answers of the adapter are kept, so the search that follows repeats little work.
    ///
    /// # Errors
    /// The request is impossible, or the adapter is broken.
    pub fn fit(
        &self,
        request: &Request,
        options: &mut Options,
        watch: &Watch,
    ) -> Result<Request, Error> {
        let Limits { time, states, .. } = &mut options.limits;
        let is_default = request.set.iter().all(|(name, _)| name == UNBOUNDED_FAULTS);
        if is_default && states.is_none() && !options.engine.is_random() {
            time.get_or_insert(DEFAULT_TIME);
        }
        if request.has_unbounded_faults() {
            return self.fit_unbounded(request, options, watch);
        }
        let declared = &self.code.servers_of(&*self.listed().instance(request)?).declaration.bounds;
        let is_free = |bound| {
            !options.engine.is_random()
                && request.set.iter().chain(declared).all(|(name, _)| name != bound)
        };
        let probes = Probes { code: self, options, watch, began: Instant::now() };
        let (mut fitted, is_violated) = match is_free(HEARTBEATS) {
            true => probes.heartbeats(request)?,
            false => (request.clone(), false),
        };
        // Some violations need a third election, which the default scope cannot afford beside commands and crashes.
        if is_free(ELECTIONS) && !is_violated && watch.stopped().is_none() {
            let elections =
                with(request, &[(ELECTIONS, 3), (HEARTBEATS, 0), ("commands", 0), ("crashes", 0)]);
            if probes.search(&elections, GLANCE)?.report.counterexample().is_some() {
                fitted = elections;
            }
        }
        self.spend(probes.began.elapsed(), options);
        Ok(lock(&self.code.last_probe).as_ref().map_or(fitted, |(request, _)| request.clone()))
    }

    /// Bounds the terms, and searches. Goes back to bounded faults if a violation needs a duplicate that nobody has asked
    /// for.
    fn fit_unbounded(
        &self,
        request: &Request,
        options: &mut Options,
        watch: &Watch,
    ) -> Result<Request, Error> {
        let bounds = self.listed().instance(request)?.bounds();
        let is_set = |bound| bounds.iter().any(|(name, value)| *name == bound && value.number > 0);
        let is_chosen = is_set(TERMS) || request.set.iter().any(|(name, _)| name == TERMS);
        let fitted = match self.code.description.first.shown.term {
            Some(_) if !is_chosen => with(request, &[(TERMS, DEFAULT_TERMS)]),
            _ => request.clone(),
        };
        if is_set("duplicates") {
            return Ok(fitted);
        }
        let checked = self
            .code
            .guarded(&fitted)?
            .search(options, watch)
            .map_err(|error| self.cause_of(error))?;
        self.spend(checked.report.elapsed, options);
        match checked.report.counterexample() {
            Some((name, path)) if path.steps.iter().any(|(event, _)| event.kind == "duplicate") => {
                *lock(&self.code.violated_by_duplicates) = Some(name);
                watch.restart();
                self.fit(&request.clone().without(UNBOUNDED_FAULTS), options, watch)
            }
            _ => {
                *lock(&self.code.last_probe) = Some((fitted.clone(), checked));
                Ok(fitted)
            }
        }
    }

    fn spend(&self, spent: Duration, options: &mut Options) {
        *lock(&self.code.fitting_time) += spent;
        options.limits.time = options.limits.time.map(|time| time.saturating_sub(spent));
    }
}

fn with(request: &Request, bounds: &[(&str, u8)]) -> Request {
    let mut request = request.clone();
    request.set.retain(|(name, _)| bounds.iter().all(|(bound, _)| bound != name));
    request.set.extend(bounds.iter().map(|(name, value)| ((*name).to_owned(), value.to_string())));
    request
}

impl Probes<'_> {
    /// Sets one heartbeat; none if the search is large without any, and more if the servers make no progress otherwise.
    /// Also returns whether a violation has shown.
    fn heartbeats(&self, request: &Request) -> Result<(Request, bool), Error> {
        let mut heartbeats = 0;
        loop {
            let fitted = with(request, &[(HEARTBEATS, heartbeats)]);
            let CheckReport { report, bounds_reached, .. } = self.search(&fitted, SMALL)?;
            let is_violated = report.counterexample().is_some();
            let is_small = report.complete || report.cut == Some(Cut::Depth);
            let is_idle =
                report.properties.iter().any(|one| one.verdict == PropertyVerdict::Violated);
            let wants_more = heartbeats == 0 || is_idle && bounds_reached.contains(&HEARTBEATS);
            if is_violated || !is_small || !wants_more || heartbeats == MOST_HEARTBEATS {
                return Ok((fitted, is_violated));
            }
            heartbeats += 1;
        }
    }

    /// Explores at most `states` states, without the second look that a verdict would need.
    fn search(&self, request: &Request, states: u64) -> Result<CheckReport, Error> {
        let Options { limits, threads, .. } = self.options;
        let states = Some(limits.states.map_or(states, |most| most.min(states)));
        // Leaves half of the time to the search that is reported.
        let time = limits.time.map(|time| (time / 2).saturating_sub(self.began.elapsed()));
        let limits = Limits { states, time, ..limits.clone() };
        let options =
            Options { engine: Engine::Quorate, limits, threads: *threads, ..Options::default() };
        let (instance, own) = (self.code.code.guarded(request)?, Watch::new());
        let pass_on = || self.watch.stopped().iter().for_each(|_| own.interrupt());
        let checked = polling(&pass_on, || instance.search(&options, &own));
        let checked = checked.map_err(|error| self.code.cause_of(error))?;
        if checked.report.cut == Some(Cut::Interrupt) {
            lock(&self.code.code.last_probe).get_or_insert((request.clone(), checked.clone()));
        }
        Ok(checked)
    }
}
