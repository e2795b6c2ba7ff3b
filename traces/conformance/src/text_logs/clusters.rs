//! Separates the lines of different clusters, consensus groups and test runs.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use base::pace::Pace;
use base::sort::{SharedSort, grouped};
use rustc_hash::{FxHashMap, FxHashSet};

use super::hosts::Stream;
use super::{Dialect, contradictions, eras, ordering};
use crate::error::Error;
use crate::input::copies;
use crate::input::timestamps::SECOND;
use crate::lines::glossary::{Glossary, Id};
use crate::lines::observation::{Kind, Observation};
use crate::lines::observed_cluster::{Cluster, Setting};

/// Lines of one server, oldest first.
type Lines = Vec<Observation>;

/// Returns at least one cluster, which may have no lines.
pub(super) fn separate(
    dialect: &Dialect,
    streams: Vec<Stream>,
    glossary: Glossary,
    files: &[String],
    pace: &Pace<'_>,
) -> Result<Vec<Cluster>, Error> {
    let glossary = Arc::new(glossary);
    let mut groups = grouped(streams.into_iter().map(|stream| (stream.group, stream)));
    // The length puts numbers in their order.
    groups.sort_cold_by_key(|(group, _)| {
        group.map(|id| (glossary.name(id).len(), glossary.name(id)))
    });
    let mut clusters = Vec::new();
    for (group, streams) in groups {
        for (folder, streams) in by_folder(streams, files, pace) {
            let setting = Arc::new(setting(dialect, &streams));
            let servers =
                grouped(streams.into_iter().map(|Stream { lines, .. }| (lines[0].author, lines)));
            let is_doubtful = has_rivals(&servers, files, pace)?;
            let mut logs = BTreeMap::new();
            for (server, streams) in servers {
                let mut lines = ordering::merge(streams, pace)?;
                (dialect.complete)(&mut lines, pace);
                pace.check()?;
                if !lines.is_empty() {
                    logs.insert(server, lines);
                }
            }
            let label = group
                .map(|group| glossary.name(group).to_owned())
                .into_iter()
                .chain(folder)
                .collect();
            let whole = Cluster {
                label,
                logs,
                is_doubtful,
                glossary: Arc::clone(&glossary),
                setting,
                shifts: FxHashMap::default(),
            };
            let parts =
                if dialect.names_peers { by_acquaintance(whole, pace) } else { vec![whole] };
            for part in parts {
                clusters.extend(eras::split(part, pace)?);
            }
        }
    }
    let has_substance = |cluster: &Cluster| {
        cluster.lines().any(|line| {
            line.term.is_some()
                || matches!(line.kind, Kind::LacksEntries { .. } | Kind::Conflicts(_))
        })
    };
    if clusters.iter().any(has_substance) {
        clusters.retain(has_substance);
    }
    clusters.retain(|cluster| !cluster.logs.is_empty());
    if clusters.is_empty() {
        clusters.push(Cluster { glossary, ..Cluster::default() });
    }
    Ok(clusters)
}

fn setting(dialect: &Dialect, streams: &[Stream]) -> Setting {
    let mut setting =
        Setting { unit: Some(dialect.unit), group: streams[0].group, ..Setting::default() };
    for Stream { lines, troubles, .. } in streams {
        let known = setting.hosts.entry(lines[0].author).or_default();
        if !known.iter().any(|other| Arc::ptr_eq(other, troubles)) {
            known.push(Arc::clone(troubles));
        }
    }
    setting
}

/// If one server has different roles at the same time in two files, returns whether they agree in none of several.
fn rivalry(one: &Lines, other: &Lines, pace: &Pace<'_>) -> Option<bool> {
    let precedes = |one: &Lines, other: &Lines| one[one.len() - 1].time < other[0].time;
    if one[0].author != other[0].author || precedes(one, other) || precedes(other, one) {
        return None;
    }
    let [one, other] = [one, other].map(|lines| {
        let mut roles = BTreeSet::new();
        roles.extend(
            pace.over(lines)
                .filter_map(|line| Some((line.time / SECOND, line.kind.role()?, line.term?))),
        );
        roles
    });
    let intrusions = [(&one, &other), (&other, &one)].map(|(own, theirs)| {
        let span = theirs.first().zip(theirs.last());
        span.map_or(0, |(first, last)| {
            pace.over(own.range(first..=last)).filter(|role| !theirs.contains(role)).count()
        })
    });
    (!intrusions.contains(&0))
        .then(|| one.is_disjoint(&other) && intrusions.iter().all(|count| *count > 2))
}

/// Returns whether files of one server differ about the same time. Fails if gaps in copies cannot be the reason.
fn has_rivals(
    servers: &[(Id, Vec<Lines>)],
    files: &[String],
    pace: &Pace<'_>,
) -> Result<bool, Error> {
    let (mut has_rivals, mut strangers) = (false, Vec::new());
    for (_, streams) in servers {
        let mut pairs = streams
            .iter()
            .enumerate()
            .flat_map(|(at, one)| streams[..at].iter().map(move |other| (other, one)));
        strangers.extend(pairs.find(|(one, other)| {
            rivalry(one, other, pace).inspect(|_| has_rivals = true) == Some(true)
        }));
    }
    pace.check()?;
    match strangers[..] {
        [(one, other), _, ..] => Err(contradictions::mixture([&one[0], &other[0]], files)),
        _ => Ok(has_rivals),
    }
}

/// Separates directories in which servers of the same names do different things at the same time.
fn by_folder(
    streams: Vec<Stream>,
    files: &[String],
    pace: &Pace<'_>,
) -> Vec<(Option<String>, Vec<Stream>)> {
    let paths: Vec<_> =
        streams.iter().map(|one| Path::new(&files[one.lines[0].place.file as usize])).collect();
    let are_rivals = |one: usize, other: usize| {
        rivalry(&streams[one].lines, &streams[other].lines, pace).is_some()
    };
    grouped(copies::runs(&paths, &are_rivals).into_iter().zip(streams))
}

/// Servers that know of each other.
#[derive(Default)]
struct Circle {
    /// The servers that have a log, and those of which they speak.
    names: FxHashSet<Id>,
    logs: BTreeMap<Id, Lines>,
}

/// Separates servers that neither speak of each other, nor of a common peer.
fn by_acquaintance(mut whole: Cluster, pace: &Pace<'_>) -> Vec<Cluster> {
    let logs = std::mem::take(&mut whole.logs);
    let Cluster { label, glossary, .. } = &whole;
    let is_doubtful = whole.is_doubtful
        || logs.values().flatten().any(|line| line.is_guessed && line.voters().is_some());
    let mut circles: Vec<Circle> = Vec::new();
    for (server, lines) in logs {
        let mut circle = Circle::default();
        circle.names.insert(server);
        for line in
            pace.over(&lines).filter(|line| !(line.is_guessed && line.kind == Kind::LosesPeer))
        {
            circle.names.extend(glossary.members(line.voters()).iter().chain(&line.peer));
        }
        circle.logs.insert(server, lines);
        let own = circle.names.clone();
        for other in circles.extract_if(.., |other| !other.names.is_disjoint(&own)) {
            circle.names.extend(other.names);
            circle.logs.extend(other.logs);
        }
        circles.push(circle);
    }
    // Servers that name nobody, as after `grep`, may or may not belong together.
    let is_loner = |one: &mut Circle| {
        one.names.len() == 1 && one.logs.values().flatten().all(|line| line.peer.is_none())
    };
    let mut loners = Circle::default();
    circles.extract_if(.., is_loner).for_each(|one| loners.logs.extend(one.logs));
    circles.extend((!loners.logs.is_empty()).then_some(loners));
    let are_several = circles.len() > 1;
    let cluster = |Circle { names, logs }| {
        let first = logs.keys().map(|server| glossary.name(*server)).min().filter(|_| are_several);
        let label =
            label.iter().cloned().chain(first.map(|name| format!("cluster of {name}"))).collect();
        Cluster { label, is_doubtful: is_doubtful || names.is_empty(), ..whole.with_logs(logs) }
    };
    circles.into_iter().map(cluster).collect()
}
