//! Logs of servers that run ZAB, such as those of ZooKeeper.
//!
//! A verdict "conforms" depends only on `kernel.rs` and `handlers.rs`, which run the handlers of the model and decide
//! what may be delivered, and on `goal.rs`, which says what a line means. `proposals.rs` and `help.rs` only suggest
//! steps. The election is not judged: the model lets any server try to lead, and is safe nevertheless.

pub(super) mod formats;
mod goal;
mod handlers;
mod help;
mod kernel;
mod labels;
mod line;
mod observations;
mod proposals;
mod run;
mod state;
mod survey;
#[cfg(test)]
mod tests;

use models::protocols::zab::single_step::bug_named;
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

/// The entry of ZAB in the list of protocols.
pub(crate) struct Zab;

impl Protocol for Zab {
    type Line = Line;
    type Survey = Survey;
    type Run<'a> = Run<'a>;

    const NAME: &'static str = models::protocols::zab::Zab::NAME;
    const TERM: &'static str = "epoch";
    const FORMATS: &'static [Format] = formats::FORMATS;

    fn bugs() -> Vec<(&'static Bug, bool)> {
        let is_in_steps = |bug: &Bug| bug_named(bug.name).is_some_and(kernel::is_in_steps);
        models::protocols::zab::Zab.bugs().iter().map(|bug| (bug, is_in_steps(bug))).collect()
    }

    fn marks() -> Vec<&'static str> {
        formats::marks()
    }

    fn observe(line: &Line) -> [Option<Observation>; 2] {
        [observations::observe(line), None]
    }

    fn survey(survey: &mut Survey, server: Server, _: Place, line: &Line) {
        survey.add(server, line);
    }

    fn conclude(survey: &mut Survey, _: &str, names: &Names) -> Result<usize, String> {
        survey.conclude(names);
        Ok(1)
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
        labels::mismatch(self, server, place, line)
    }

    fn broken_invariant(&self) -> Option<&'static str> {
        self.broken
    }

    fn value(&self, server: Server, field: &str, _: &Line) -> Option<(u64, u64)> {
        let state = self.state(server);
        let last = state::last_zxid(&self.kernel.tree, state.written);
        match field {
            "accepted_epoch" => Some((state.accepted, 0)),
            "current_epoch" => Some((state.current, 0)),
            "last_zxid" => Some((last.epoch, last.counter)),
            "delivered_zxid" => Some((state.delivered, 0)),
            _ => None,
        }
    }

    fn flaws(&self) -> Flaws {
        self.flaws
    }

    fn usage(&self) -> Usage {
        Run::usage(self)
    }

    fn label(&self, line: &Line) -> String {
        labels::line(line, self.names)
    }

    fn passage(&self, line: &Line) -> Option<Passage> {
        labels::passage(line)
    }

    fn fields(&self, server: Server) -> Option<Vec<(String, String)>> {
        labels::fields(self, server)
    }

    fn picture(&self, servers: &[Server]) -> Picture {
        labels::picture(self, servers)
    }

    fn committed(&self, server: Server) -> u64 {
        self.state(server).delivered
    }
}
