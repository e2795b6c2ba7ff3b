//! Runs passes over the logs of one cluster, and finds the one that gets furthest without a seeded bug.

use conformance::{Blocked, Case, Error, Logs, Order, Pass, Place, Server, Setup, Usage};

/// Logs that were read and surveyed.
pub(crate) struct Passes<'a> {
    pub(crate) logs: &'a Logs<'a>,
    pub(crate) case: &'a dyn Case,
}

/// The end of one pass.
#[derive(Default)]
pub(crate) struct Ended {
    pub(crate) setup: Setup,
    /// Number of explained lines of each server.
    pub(crate) explained: Vec<u64>,
    /// The line that no step explains, and the same line in a few words.
    pub(crate) blocked: Option<(Blocked, String)>,
    pub(crate) usage: Usage,
    pub(crate) is_stopped: bool,
}

impl<'a> Passes<'a> {
    /// Returns a pass that has explained as many lines as possible, each of which `observer` has seen.
    pub(crate) fn run(
        &self,
        setup: Setup,
        order: Order,
        observer: &mut dyn FnMut(&dyn Pass, Server, Place),
    ) -> Result<Box<dyn Pass + 'a>, Error> {
        let mut pass = self.case.begin(setup, order)?;
        pass.explain(observer)?;
        Ok(pass)
    }

    /// Returns the pass whose assumptions explain the most lines.
    pub(crate) fn furthest(&self) -> Result<Ended, Error> {
        let first = Setup { measures_coverage: true, ..Setup::default() };
        let mut ended = self.ended(first)?;
        for variant in 1..self.case.variants() {
            if ended.blocked.is_some() {
                let other = self.ended(Setup { variant, ..first })?;
                if other.is_stopped || total(&other.explained) > total(&ended.explained) {
                    ended = other;
                }
            }
        }
        let believed = self.logs.names.all().except(self.logs.logged());
        if ended
            .blocked
            .as_ref()
            .is_some_and(|(blocked, _)| !blocked.lacks.common(believed).is_empty())
        {
            ended = self.ended(Setup { believed, ..ended.setup })?;
        }
        Ok(ended)
    }

    fn ended(&self, setup: Setup) -> Result<Ended, Error> {
        let mut pass = self.run(setup, Order::Greedy, &mut |_, _, _| {})?;
        let (usage, is_stopped) = (pass.usage(), pass.is_stopped());
        let blocked = if is_stopped { None } else { pass.blocked() }.map(|blocked| {
            let label = pass.label(blocked.server);
            (blocked, label)
        });
        Ok(Ended { setup, explained: pass.explained().to_vec(), blocked, usage, is_stopped })
    }
}

/// Adds up the explained lines of all servers.
pub(crate) fn total(explained: &[u64]) -> u64 {
    explained.iter().sum()
}
