//! Separates the lines of different clusters, consensus groups and test runs.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use super::sources::Stream;
use super::{Dialect, eras, ordering};
use crate::copies;
use crate::observation::{Cluster, Glossary, Id, Kind, Observation};
use crate::timestamps::SECOND;

type Lines = Vec<Observation>;

pub(super) fn separate(
    dialect: &Dialect,
    streams: Vec<Stream>,
    glossary: Glossary,
    files: &[String],
) -> Vec<Cluster> {
    let (glossary, mut groups) = (Arc::new(glossary), BTreeMap::<_, Vec<_>>::new());
    streams
        .into_iter()
        .for_each(|Stream { group, lines }| groups.entry(group).or_default().push(lines));
    let mut clusters = Vec::new();
    for (group, streams) in groups {
        for (folder, streams) in by_folder(streams, files) {
            let mut servers = BTreeMap::<_, Vec<_>>::new();
            streams
                .into_iter()
                .for_each(|lines| servers.entry(lines[0].author).or_default().push(lines));
            let mut logs: BTreeMap<_, _> = servers
                .into_iter()
                .map(|(server, streams)| (server, ordering::merge(streams)))
                .collect();
            logs.values_mut().for_each(dialect.complete);
            logs.retain(|_, lines| !lines.is_empty());
            let label = group
                .map(|group| glossary.name(group).to_owned())
                .into_iter()
                .chain(folder)
                .collect();
            let whole = Cluster { label, logs, glossary: Arc::clone(&glossary) };
            let parts = if dialect.names_peers { by_acquaintance(whole) } else { vec![whole] };
            clusters.extend(parts.into_iter().flat_map(eras::split));
        }
    }
    let has_substance = |cluster: &Cluster| {
        cluster
            .lines()
            .any(|line| line.term.is_some() || matches!(line.kind, Kind::LacksEntries { .. }))
    };
    if clusters.iter().any(has_substance) {
        clusters.retain(has_substance);
    }
    clusters.retain(|cluster| !cluster.logs.is_empty());
    clusters
}

/// Separates directories in which servers of the same names do different things at the same time.
fn by_folder(streams: Vec<Lines>, files: &[String]) -> BTreeMap<Option<String>, Vec<Lines>> {
    let paths: Vec<_> =
        streams.iter().map(|lines| Path::new(&files[lines[0].place.file as usize])).collect();
    let roles = |lines: &Lines| -> BTreeSet<_> {
        lines
            .iter()
            .filter_map(|line| Some((line.time / SECOND, line.kind.role()?, line.term?)))
            .collect()
    };
    let roles: Vec<_> = streams.iter().map(roles).collect();
    let intrudes = |one: usize, other: usize| {
        let span = roles[other].first().zip(roles[other].last());
        span.is_some_and(|(first, last)| {
            roles[one].range(first..=last).any(|role| !roles[other].contains(role))
        })
    };
    let are_rivals = |one: usize, other: usize| {
        streams[one][0].author == streams[other][0].author
            && intrudes(one, other)
            && intrudes(other, one)
    };
    let mut folders = BTreeMap::<_, Vec<_>>::new();
    for (folder, lines) in copies::runs(&paths, &are_rivals).into_iter().zip(streams) {
        folders.entry(folder).or_default().push(lines);
    }
    folders
}

/// Separates servers that neither speak of each other, nor of a common peer.
fn by_acquaintance(whole: Cluster) -> Vec<Cluster> {
    let Cluster { label, logs, glossary } = whole;
    let mut circles: Vec<(BTreeSet<Id>, BTreeMap<Id, Lines>)> = Vec::new();
    for (server, lines) in logs {
        let mut known = BTreeSet::from([server]);
        for line in lines.iter().filter(|line| line.is_signed || !line.is_guessed) {
            known.extend(glossary.members(line.voters()).iter().chain(&line.peer));
        }
        let (joined, mut logs) = (known.clone(), BTreeMap::from([(server, lines)]));
        for (mut names, mut others) in
            circles.extract_if(.., |(names, _)| !names.is_disjoint(&joined))
        {
            known.append(&mut names);
            logs.append(&mut others);
        }
        circles.push((known, logs));
    }
    let are_several = circles.len() > 1;
    let cluster = |(_, logs): (_, BTreeMap<Id, Lines>)| {
        let first = logs.keys().map(|server| glossary.name(*server)).min().filter(|_| are_several);
        let label =
            label.iter().cloned().chain(first.map(|name| format!("cluster of {name}"))).collect();
        Cluster { label, logs, glossary: Arc::clone(&glossary) }
    };
    circles.into_iter().map(cluster).collect()
}
