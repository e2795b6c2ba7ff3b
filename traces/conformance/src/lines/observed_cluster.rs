//! What all servers of one cluster say.

use std::collections::BTreeMap;
use std::sync::Arc;

use base::pace::Pace;
use rustc_hash::FxHashMap;

use crate::cluster::servers::{Names, Server};
use crate::error::Error;
use crate::input::timestamps::Time;
use crate::lines::glossary::{Glossary, Id};
use crate::lines::observation::{Kind, NOBODY, Observation};
use crate::lines::spool::Place;
use crate::lines::trouble::{Owner, Trouble, Troubles};

/// The lines of one cluster, during one succession of terms.
#[derive(Default)]
pub struct Cluster {
    /// Tells the cluster from the others in the same files.
    pub(crate) label: Vec<String>,
    /// The lines of each server, in the order in which it wrote them. No list is empty.
    pub logs: BTreeMap<Id, Vec<Observation>>,
    /// The names behind the numbers in the lines.
    pub glossary: Arc<Glossary>,
    /// Whether nothing shows that the servers belong together, or some files seem to be of another cluster.
    pub(crate) is_doubtful: bool,
    /// What the logs tell besides these lines.
    pub setting: Arc<Setting>,
    /// What was added to the times of servers whose clocks differ.
    pub(crate) shifts: FxHashMap<Id, Time>,
}

/// What text logs tell of a cluster besides its sentences. All its runs share this.
#[derive(Default)]
pub struct Setting {
    /// The system's word for a term; `None` for logs that are not text.
    pub unit: Option<&'static str>,
    pub(crate) group: Option<Id>,
    /// The troubles in the logs to which each server has written.
    pub(crate) hosts: FxHashMap<Id, Vec<Troubles>>,
}

impl Cluster {
    /// Returns an empty cluster whose servers have the numbers that they have in the model.
    pub(crate) fn named(names: &Names) -> Cluster {
        let mut glossary = Glossary::default();
        names.all().iter().for_each(|server| _ = glossary.id(names.of(server)));
        Cluster { glossary: Arc::new(glossary), ..Cluster::default() }
    }

    /// Adds the role and the vote in a line of a trace. Most lines only repeat the `latest` role.
    pub(crate) fn add(
        &mut self,
        (server, place): (Server, Place),
        [role, vote]: [Option<Observation>; 2],
        latest: &mut Option<Observation>,
    ) {
        let role = role.filter(|role| {
            role.is_start()
                || latest.is_none_or(|old| old.kind != role.kind || old.term < role.term)
        });
        *latest = role.or(*latest);
        for line in role.into_iter().chain(vote) {
            self.logs.entry(server.into()).or_default().push(Observation {
                author: server.into(),
                place,
                ..line
            });
        }
    }

    /// Iterates over the lines of one server after another.
    pub fn lines(&self) -> impl Iterator<Item = &Observation> {
        self.logs.values().flatten()
    }

    /// Returns some lines of all servers, by time. Fails after a stop.
    pub fn merged(
        &self,
        pace: &Pace<'_>,
        is_wanted: &dyn Fn(&Observation) -> bool,
    ) -> Result<Vec<&Observation>, Error> {
        let mut lines = pace.collect(pace.over(self.lines()).filter(|line| is_wanted(line)))?;
        sort_by_time(&mut lines);
        pace.check()?;
        Ok(lines)
    }

    /// Returns a cluster with the same origin, and other lines.
    pub(crate) fn with_logs(&self, logs: BTreeMap<Id, Vec<Observation>>) -> Cluster {
        Cluster {
            label: self.label.clone(),
            logs,
            glossary: Arc::clone(&self.glossary),
            is_doubtful: self.is_doubtful,
            setting: Arc::clone(&self.setting),
            shifts: self.shifts.clone(),
        }
    }

    /// Returns the lines of a server, which may have none.
    pub fn log(&self, server: Id) -> &[Observation] {
        self.logs.get(&server).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn hosts(&self, server: Id) -> &[Troubles] {
        self.setting.hosts.get(&server).map_or(&[], Vec::as_slice)
    }

    pub(crate) fn shift(&self, server: Id) -> Time {
        self.shifts.get(&server).copied().unwrap_or(0)
    }

    /// Iterates over the troubles of a server in a period, each with its time on the common clock.
    pub fn troubles(
        &self,
        server: Id,
        from: Time,
        until: Time,
    ) -> impl Iterator<Item = (Time, &Trouble)> {
        let shift = self.shift(server);
        let within = self.hosts(server).iter().flat_map(move |all| {
            let rest = &all[all.partition_point(|one| one.time + shift < from)..];
            &rest[..rest.partition_point(|one| one.time + shift <= until)]
        });
        let is_own = move |one: &&Trouble| {
            [Owner::Host, Owner::Server(server)].contains(&one.owner)
                && one.group.zip(self.setting.group).is_none_or(|(its, ours)| its == ours)
        };
        within.filter(is_own).map(move |one| (one.time + shift, one))
    }

    /// Returns the names by which sentences call the servers.
    pub fn labels(&self) -> Labels<'_> {
        let mut names = FxHashMap::default();
        for line in self.lines().filter(|line| !line.is_guessed) {
            if let Kind::Named(name) = line.kind {
                // After a restore, another node may have the same ID. Then neither name counts.
                let known = names.entry(line.author).or_insert(name);
                *known = if *known == name { name } else { NOBODY };
            }
        }
        names.retain(|_, name| *name != NOBODY);
        Labels { cluster: self, nicknames: names }
    }

    /// Returns whether the lines are of text logs, which may be excerpts.
    pub fn is_text(&self) -> bool {
        self.setting.unit.is_some()
    }

    /// Returns whether every line has a time.
    pub fn has_times(&self) -> bool {
        self.lines().all(|line| line.time != 0)
    }

    pub(crate) fn subject(&self, server: Id) -> String {
        crate::cluster::servers::subject(self.glossary.name(server))
    }
}

/// Sorts lines by time, and keeps the order of those with equal times. Needs half as much memory as the slice.
pub(crate) fn sort_by_time(lines: &mut [&Observation]) {
    lines.sort_by_key(|line| line.time);
}

/// The names by which sentences call the servers.
pub struct Labels<'a> {
    cluster: &'a Cluster,
    /// The name that operators have given to a server, if it has only one.
    nicknames: FxHashMap<Id, Id>,
}

impl Labels<'_> {
    /// Returns the name of a server for a sentence.
    pub fn of(&self, server: Id) -> String {
        let glossary = &self.cluster.glossary;
        match self.nicknames.get(&server) {
            Some(name) if self.nicknames.values().filter(|other| *other == name).count() == 1 => {
                glossary.name(*name).to_owned()
            }
            Some(name) => format!("{} ({:.4})", glossary.name(*name), glossary.name(server)),
            None if glossary.files.contains(&server) => {
                format!("the server of {}", self.short_path(server))
            }
            None => self.cluster.subject(server),
        }
    }

    /// Returns the path of a file without the directory that all files share.
    fn short_path(&self, file: Id) -> &str {
        let glossary = &self.cluster.glossary;
        let path = glossary.name(file);
        let is_shared = |length: &usize| {
            glossary.files.iter().all(|other| glossary.name(*other).starts_with(&path[..*length]))
        };
        let mut folders = path.rmatch_indices('/').map(|(at, _)| at + 1);
        &path[folders.find(is_shared).unwrap_or(0)..]
    }
}
