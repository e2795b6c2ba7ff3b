//! Chooses the alarms and the gravest errors for the report on each cluster.

use std::cmp::Reverse;

use base::pace::Pace;
use base::sort::SharedSort;
use rustc_hash::FxHashMap;

use crate::input::timestamps::{self, Time};
use crate::lines::glossary::Id;
use crate::lines::location::Location;
use crate::lines::observed_cluster::Cluster;
use crate::lines::quote::Quote;
use crate::lines::trouble::{Owner, Trouble, Troubles, Weight};

/// Greatest number of errors in a report. They have no part in the verdict, and must not bury it.
const MOST_ERRORS: usize = 4;

/// The first line of each kind, with its server if that is known.
#[derive(Clone, Default)]
pub(crate) struct Reported<'a> {
    alarms: Vec<(Option<Id>, &'a Trouble)>,
    errors: Vec<(Option<Id>, &'a Trouble)>,
}

/// A server that has written to a log.
struct Writer {
    cluster: usize,
    server: Id,
    since: Time,
}

/// Returns a list for each cluster. The first also gets the lines that are of no cluster.
pub(crate) fn by_cluster<'a>(
    hosts: &'a [Troubles],
    clusters: &[Cluster],
    pace: &Pace<'_>,
) -> Vec<Reported<'a>> {
    let mut writers = FxHashMap::<_, Vec<Writer>>::default();
    for (index, cluster) in clusters.iter().enumerate() {
        for (&server, lines) in &cluster.logs {
            for host in cluster.hosts(server) {
                let writer = Writer { cluster: index, server, since: lines[0].time };
                writers.entry((host.as_ptr(), cluster.setting.group)).or_default().push(writer);
            }
        }
    }
    let mut reported = vec![Reported::default(); clusters.len()];
    for host in hosts {
        for trouble in pace.over(&**host).filter(|trouble| trouble.weight >= Weight::Warning) {
            let known = [trouble.group, None]
                .iter()
                .find_map(|group| writers.get(&(host.as_ptr(), *group)));
            let writer = known.and_then(|known| writer(known, trouble));
            let server = match trouble.owner {
                Owner::Server(server) => Some(server),
                Owner::Host => writer.map(|writer| writer.server),
                Owner::Unknown => None,
            };
            reported[writer.map_or(0, |writer| writer.cluster)].add(server, trouble);
        }
    }
    reported
}

/// Returns the writer in the run that was the latest at the time of the trouble.
fn writer<'a>(writers: &'a [Writer], trouble: &Trouble) -> Option<&'a Writer> {
    let fits =
        |one: &&Writer| !matches!(trouble.owner, Owner::Server(other) if other != one.server);
    let mut fitting = writers.iter().filter(fits);
    fitting.clone().rfind(|one| one.since <= trouble.time).or_else(|| fitting.next())
}

impl<'a> Reported<'a> {
    fn add(&mut self, server: Option<Id>, new: &'a Trouble) {
        let list = if new.weight == Weight::Alarm { &mut self.alarms } else { &mut self.errors };
        let rank = |one: &Trouble| (Reverse(one.weight), one.time);
        match list.iter_mut().find(|(_, old)| old.repeats(new)) {
            Some(known) if rank(new) < rank(known.1) => *known = (server, new),
            Some(_) => return,
            None => list.push((server, new)),
        }
        list.sort_cold_by_key(|(_, one)| rank(one));
        // Warnings only fill in for errors.
        let has_error =
            self.errors.first().is_some_and(|(_, first)| first.weight > Weight::Warning);
        self.errors.retain(|(_, one)| !has_error || one.weight > Weight::Warning);
        self.errors.truncate(MOST_ERRORS);
    }

    /// Returns the alarms and the errors.
    pub(crate) fn quotes(&self, cluster: &Cluster, files: &[String]) -> [Vec<Quote>; 2] {
        let labels = std::cell::LazyCell::new(|| cluster.labels());
        let quote = |&(server, trouble): &(Option<Id>, &Trouble)| {
            let subject = server.map_or("the log".to_owned(), |server| labels.of(server));
            let time = trouble.time + server.map_or(0, |server| cluster.shift(server));
            Quote {
                at: Location::of(trouble.place, files),
                time: trouble.has_own_time().then(|| timestamps::text(time)),
                server: server.map(|server| cluster.glossary.name(server).to_owned()),
                problem: trouble.problem.map(|problem| problem.name),
                meaning: trouble
                    .problem
                    .map(|problem| format!("{subject} reports {}", problem.words)),
                sentence: trouble.sentence(&subject),
                advice: trouble.problem.and_then(|problem| problem.advice),
            }
        };
        [&self.alarms, &self.errors].map(|list| list.iter().map(quote).collect())
    }
}
