//! The text logs of stock servers, as operators have them: rotated, cut, repeated, reversed and mixed.
//!
//! A system is a `Dialect`: a table of its sentences. `sources.rs` reads them, `troubles/` reads errors and alarms,
//! and `authors.rs` finds out who wrote each line. `clusters.rs` separates what does not belong together,
//! and `ordering.rs` restores the order of each server's lines. Any stretch of lines may be missing, so only
//! `contradictions.rs` refuses such logs. The model then decides between *conforms* and *unknown*.

mod authors;
mod clusters;
mod columns;
mod contradictions;
mod dialect;
mod eras;
mod hosts;
mod key_order;
mod ordering;
mod scanning;
mod sentence;
mod sources;
mod troubles;
mod wrappers;

use base::pace::Pace;
use serde::Serialize;

use crate::cluster::servers::{Names, Server, Servers};
use crate::error::Error;
use crate::input::files::File;
use crate::lines::evidence::{Gaps, Suspicion};
use crate::lines::glossary::{Glossary, Id};
use crate::lines::observation::Observation;
use crate::lines::observed_cluster::Cluster;
use crate::logs::Logs;
pub(crate) use dialect::{Dialect, Rule};
pub(crate) use scanning::Marks;
pub(crate) use sentence::Sentence;
pub(crate) use troubles::Complaint;
pub use troubles::crash_in;

impl Dialect {
    /// Reads files, and calls `translate` to make the lines of the protocol for each cluster in them.
    pub(crate) fn read(
        &self,
        files: &[&File],
        logs: &mut Logs<'_>,
        translate: fn(&Cluster, &mut Logs<'_>) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let pace = &Pace::new(logs.stop);
        let mut read = sources::read(self, files, logs.stop)?;
        let hosts = hosts::sort(read.logs, &mut read.glossary, files, pace)?;
        let names: Vec<_> = files.iter().map(|file| file.name.clone()).collect();
        let (mut skipped, mut notes) = (read.lines, hosts.notes);
        notes.append(&mut read.notes);
        let mut gaps = read.gaps;
        logs.is_complete &= !files.iter().any(|file| file.cut.is_found());
        logs.files.clone_from(&names);
        let clusters = clusters::separate(self, hosts.streams, read.glossary, &names, pace)?;
        let reported = troubles::by_cluster(&hosts.troubles, &clusters, pace);
        for (mut cluster, reported) in clusters.into_iter().zip(reported) {
            logs.begin_cluster(cluster.label.join(", "));
            logs.files.clone_from(&names);
            gaps.drain(..).for_each(|gap| logs.note_missing(gap));
            logs.notes.append(&mut notes);
            logs.notes.extend(ordering::align_clocks(&mut cluster));
            [logs.alarms, logs.errors] = reported.quotes(&cluster, &names);
            logs.gaps = Gaps::Lines;
            if let Some(panic) =
                pace.over(cluster.lines()).find(|line| contradictions::is_newcomer(&cluster, line))
            {
                let (at, name) = (logs.location(panic.place), cluster.subject(panic.author));
                logs.note(format!("{at}: the new member {name} panics, probably at a late message for the former member at its address"));
            }
            let suspicion;
            (logs.contradiction, suspicion) =
                contradictions::first(&cluster, (self.unit, self.one_leader), &names, pace)?;
            pace.check()?;
            logs.is_compared =
                cluster.logs.len() > 1 && cluster.lines().any(|line| line.leader().is_some());
            translate(&cluster, logs)?;
            suspicion.into_iter().for_each(|suspicion| logs.suspect(suspicion));
            skipped = skipped.saturating_sub(logs.places);
            logs.observed = Some(cluster);
        }
        logs.skipped = skipped;
        Ok(())
    }
}

impl Logs<'_> {
    fn suspect(&mut self, Suspicion { found, needs_gap }: Suspicion) {
        if self.obstacle.is_some() || self.contradiction.is_some() {
            return;
        }
        let [first, second] =
            [found.earlier.unwrap_or(found.place), found.place].map(|place| self.location(place));
        let way_out = if needs_gap {
            "different clusters or runs (if not, give --complete)"
        } else {
            "different runs, or misread for lack of the lines around them"
        };
        match needs_gap && self.is_complete {
            true => self.contradiction = Some(found),
            false => {
                self.obstacle =
                    Some(format!("{}, unless {first} and {second} are of {way_out}", found.reason))
            }
        }
    }

    /// Adds the lines that stand for an observation. A contradiction gets at least one, at which the page can end.
    pub(crate) fn push_observed<L: Serialize + Default>(
        &mut self,
        cluster: &Cluster,
        seen: &Observation,
        mut lines: Vec<L>,
    ) -> Result<(), Error> {
        if lines.is_empty()
            && self.contradiction.as_ref().is_some_and(|found| found.place == seen.place)
        {
            lines.push(L::default());
        }
        self.check_stop()?;
        self.places += u64::from(!lines.is_empty());
        for line in lines {
            let server = Numbers(&cluster.glossary, &mut self.names).of(seen.author)?;
            self.push(server, seen.place, &line)?;
        }
        Ok(())
    }
}

/// Gives the servers of a cluster their numbers in the model.
pub(crate) struct Numbers<'a>(pub &'a Glossary, pub &'a mut Names);

impl Numbers<'_> {
    pub(crate) fn of(&mut self, id: Id) -> Result<Server, Error> {
        self.1.server(self.0.name(id)).map_err(Error::Logs)
    }

    pub(crate) fn of_set(&mut self, set: Option<Id>) -> Result<Servers, Error> {
        self.0.members(set).iter().map(|id| self.of(*id)).collect()
    }
}
