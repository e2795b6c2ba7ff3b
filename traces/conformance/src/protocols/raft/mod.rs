//! Logs of servers that run Raft.
//!
//! A verdict "conforms" depends only on `kernel/`, which runs the handlers of the model and decides what may be
//! delivered, on `goal.rs`, `entries.rs` and `refusals.rs`, which say what a line means, and on `effects.rs`, which
//! records what each server has said. `proposals.rs` and `help.rs` only suggest steps: a mistake there can refuse a good
//! log, but not accept a bad one.

mod coverage;
mod effects;
mod entries;
pub(super) mod formats;
mod goal;
mod help;
mod kernel;
mod labels;
mod line;
mod mismatch;
mod observations;
mod proposals;
mod refusals;
mod run;
mod survey;
#[cfg(test)]
mod tests;

use models::protocols::raft::single_step::bug_named;
use registry::{Bug, Describe, Picture};

use crate::cluster::servers::{Names, Server};
use crate::lines::observation::Observation;
use crate::lines::spool::Place;
use crate::logs::Format;
use crate::validation::protocol::{self, Mismatch, Passage, Protocol, Setup, Stage, Usage};
use crate::validation::search::Flaws;
use line::Line;
use run::Run;
use survey::Survey;

/// The entry of Raft in the list of protocols.
pub(crate) struct Raft;

impl Protocol for Raft {
    type Line = Line;
    type Survey = Survey;
    type Run<'a> = Run<'a>;

    const NAME: &'static str = models::protocols::raft::Raft::NAME;
    const FORMATS: &'static [Format] = formats::FORMATS;

    fn bugs() -> Vec<(&'static Bug, bool)> {
        let is_in_steps = |bug: &Bug| bug_named(bug.name).is_some_and(kernel::is_in_steps);
        models::protocols::raft::Raft.bugs().iter().map(|bug| (bug, is_in_steps(bug))).collect()
    }

    fn marks() -> Vec<&'static str> {
        formats::marks()
    }

    fn observe(line: &Line) -> [Option<Observation>; 2] {
        observations::observe(line)
    }

    fn survey(survey: &mut Survey, server: Server, _: Place, line: &Line) {
        survey.add(server, line);
    }

    fn remedy(network: &str) -> Option<(&'static str, &'static str)> {
        (network != "constrained-election").then_some((
   "--set pre-vote=1 --set leader-stickiness=1 --set check-quorum=1",
   "PreVote, CheckQuorum and leader stickiness (etcd: --pre-vote; hashicorp/raft: 1.7 or later)",
 ))
    }

    fn hidden(survey: &Survey) -> Option<&'static str> {
        survey.hidden()
    }

    fn conclude(survey: &mut Survey, format: &str, names: &Names) -> Result<usize, String> {
        survey.conclude(names, formats::shows(format))?;
        // The libraries behind the other formats act by a configuration when they have applied it. For the user's own
        // lines, the second variant acts by a configuration as soon as it is in the log.
        let has_changes = format == crate::event_lines::FORMAT && !survey.changes.is_empty();
        Ok(1 + usize::from(has_changes || survey.active_voters.is_some()))
    }

    fn begin<'a>(survey: &'a Survey, names: &'a Names, setup: Setup) -> Run<'a> {
        Run::new(survey, names, setup)
    }
}

impl protocol::Run<Line> for Run<'_> {
    fn stage(&self, server: Server, line: Option<&Line>) -> Stage {
        Run::stage(self, server, line)
    }

    fn explain(&mut self, server: Server, place: Place, line: &Line, is_last_resort: bool) -> bool {
        Run::explain(self, server, place, line, is_last_resort).is_ok()
    }

    fn help(&mut self, server: Server, next: &[Option<(Place, Line)>]) -> bool {
        help::help(self, server, next)
    }

    fn mismatch(&mut self, server: Server, place: Place, line: &Line) -> Mismatch {
        mismatch::describe(self, server, place, line)
    }

    fn broken_invariant(&self) -> Option<&'static str> {
        self.broken
    }

    fn value(&self, server: Server, field: &str, refused: &Line) -> Option<(u64, u64)> {
        mismatch::value(self, server, field, refused)
    }

    fn flaws(&self) -> Flaws {
        Run::flaws(self)
    }

    fn usage(&self) -> Usage {
        self.tally.usage(self.survey, &self.kernel.belief)
    }

    fn label(&self, line: &Line) -> String {
        labels::line(line, self.names)
    }

    fn passage(&self, line: &Line) -> Option<Passage> {
        labels::passage(line)
    }

    fn fields(&self, server: Server) -> Option<Vec<(String, String)>> {
        labels::fields(&self.kernel, self.state(server), self.names)
    }

    fn picture(&self, servers: &[Server]) -> Picture {
        let states: Vec<_> = servers.iter().map(|server| (*server, *self.state(*server))).collect();
        labels::picture(&self.kernel, &states, self.names)
    }

    fn committed(&self, server: Server) -> u64 {
        self.state(server).commit
    }
}
