//! The stages of a check that take random runs.

use std::ops::Range;

use registry::Request;
use simulation::Simulation;
use simulation::stages::End;

use super::Staging;
use crate::error::Error;
use crate::model::bounds::SERVERS;

/// Number of random runs. PySyncObj's `refusal-raises-match` needs about 450, and the other planted bugs at most 120.
const RUNS: u64 = 480;
/// Number of random runs for servers with clocks. Each tick counts against a bound, so a search reaches little there.
const RUNS_WITH_CLOCKS: u64 = 1_600;
/// Number of random runs with five servers, for the bugs that three cannot show. No local rule sees a match index that
/// a leader keeps, for which five seeds need up to 244 runs.
const RUNS_WITH_FIVE: u64 = 256;
/// Number of runs that come before those with five servers. Most bugs that three servers can show have shown by then,
/// and with a smaller counterexample.
const FIRST_RUNS: u64 = 120;

impl Staging<'_> {
    /// Takes random runs within the bounds of a search, which cannot judge goals.
    pub(super) fn sample_goals(&mut self, asked: &Request) -> Result<(), Error> {
        if self.code.goals().is_empty() {
            return Ok(());
        }
        let bounds = self.code.listed().instance(asked)?.bounds().into_iter();
        let pinned =
            bounds.fold(Request::default(), |pinned, (name, value)| pinned.with(name, value));
        self.sample(&pinned, 0..self.runs())
    }

    /// Takes random runs within the bounds that the adapter has declared. Among five servers, one reply is no majority.
    pub(super) fn sample_freely(&mut self) -> Result<(), Error> {
        let declaration = &self.servers.declaration;
        let declared = Request { set: declaration.bounds.clone(), ..Request::default() };
        let unasked = declaration.events.iter().filter(|event| !event.is_asked_for);
        let pinned = unasked.fold(declared, |pinned, event| pinned.with(event.name, 0));
        let usual = pinned.clone().with(SERVERS.name, self.servers.count);
        let first =
            if self.counts_votes() && !self.is_size_fixed() { FIRST_RUNS } else { self.runs() };
        self.sample(&usual, 0..first)?;
        if self.may_sample() && self.can_have(5, "random runs with five servers")? {
            self.sample(&pinned.with(SERVERS.name, 5), 0..RUNS_WITH_FIVE)?;
        }
        if self.may_sample() && first < self.runs() {
            self.sample(&usual, first..self.runs())?;
        }
        Ok(())
    }

    /// Whether no violation or limit has ended the random runs.
    fn may_sample(&self) -> bool {
        let mut samples = self.stages.done.iter().filter(|stage| stage.searched().is_none());
        samples.all(|stage| !matches!(stage.end, End::Violated | End::Cut(_)))
    }

    fn runs(&self) -> u64 {
        if self.servers.declaration.has_clocks { RUNS_WITH_CLOCKS } else { RUNS }
    }

    fn sample(&mut self, pinned: &Request, runs: Range<u64>) -> Result<(), Error> {
        let simulation = Simulation::new(self.code.listed(), pinned)?;
        self.stages.sample_some(&simulation, runs).map_err(|error| self.code.cause_of(error))
    }
}
