//! The text logs of stock servers, as operators have them: rotated, cut, repeated, reversed and mixed.
//!
//! `sources.rs` reads the sentences and finds their authors, `clusters.rs` separates what does not belong together,
//! and `ordering.rs` restores the order of each server's lines. Any stretch of lines may be missing, so only
//! `contradictions.rs` refuses such logs. The model then decides between *conforms* and *unknown*.

mod clusters;
mod contradictions;
mod eras;
mod key_order;
mod ordering;
mod scanning;
mod sentence;
mod sources;
mod wrappers;

use std::sync::OnceLock;

use base::pace::Pace;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::cluster::servers::{Names, Server, Servers};
use crate::error::Error;
use crate::input::files::File;
use crate::lines::evidence::{Gaps, Suspicion};
use crate::lines::observation::{Cluster, Glossary, Id, Observation};
use crate::logs::Logs;
pub(crate) use scanning::Marks;
pub(crate) use sentence::Sentence;

/// Words that mark a sentence, and the function that reads it. The search is fastest if the words begin unusually.
pub(crate) type Rule = (&'static str, fn(&mut Sentence<'_>) -> Option<Observation>);

/// The sentences of one product.
pub(crate) struct Dialect {
    pub rules: &'static [Rule],
    pub searcher: OnceLock<Marks>,
    /// Finds the author in the parts that the logger adds to every sentence.
    pub author: fn(&mut Sentence<'_>) -> Option<Id>,
    /// Fills in what the lines of a server show only together.
    pub complete: fn(&mut Vec<Observation>, &Pace<'_>),
    /// Whether servers name their peers so often that strangers belong to different clusters.
    pub names_peers: bool,
    /// The protocol's word for a term, and its name for the invariant that a term has one leader.
    pub words: (&'static str, &'static str),
}

impl Dialect {
    pub(crate) fn marks(&self) -> impl Iterator<Item = &'static str> {
        self.rules.iter().map(|(mark, _)| *mark)
    }

    pub(crate) fn has_sentence(&self, text: &str) -> bool {
        let (marks, glossary) = (self.searcher(), &mut Glossary::default());
        text.lines()
            .filter(|line| marks.find(line.as_bytes(), 0).is_some())
            .any(|line| sources::parse(self, marks, &key_order::ordered(line), glossary).is_some())
    }

    /// Returns the search for the rules, and for the line with which journald admits a gap.
    fn searcher(&self) -> &Marks {
        self.searcher
            .get_or_init(|| Marks::new(&Vec::from_iter(self.marks().chain(["Suppressed "]))))
    }

    /// Reads files, and calls `translate` to make the lines of the protocol for each cluster in them.
    pub(crate) fn read<L: Serialize + DeserializeOwned + Default>(
        &self,
        files: &[&File],
        logs: &mut Logs<'_, L>,
        translate: fn(&Cluster, &mut Logs<'_, L>) -> Result<(), Error>,
    ) -> Result<(), Error> {
        let read = sources::read(self, files, logs.stop)?;
        let pace = &Pace::new(logs.stop);
        let names: Vec<_> = files.iter().map(|file| file.name.clone()).collect();
        let (mut skipped, mut notes) = (read.lines, read.notes);
        let mut gaps = read.gaps;
        logs.is_complete &= !files.iter().any(|file| file.cut.is_found());
        logs.files.clone_from(&names);
        for mut cluster in clusters::separate(self, read.streams, read.glossary, &names, pace)? {
            logs.begin_cluster(cluster.label.join(", "));
            logs.files.clone_from(&names);
            gaps.drain(..).for_each(|gap| logs.note_missing(gap));
            logs.notes.append(&mut notes);
            logs.notes.extend(ordering::align_clocks(&mut cluster));
            logs.gaps = Gaps::Lines;
            if let Some(panic) =
                pace.over(cluster.lines()).find(|line| contradictions::is_newcomer(&cluster, line))
            {
                let (at, name) = (logs.location(panic.place), cluster.subject(panic.author));
                logs.note(format!("{at}: the new member {name} panics, probably at a late message for the former member at its address"));
            }
            let suspicion;
            (logs.contradiction, suspicion) =
                contradictions::first(&cluster, self.words, &names, pace)?;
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

impl<L: Serialize + DeserializeOwned + Default> Logs<'_, L> {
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
    pub(crate) fn push_observed(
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
