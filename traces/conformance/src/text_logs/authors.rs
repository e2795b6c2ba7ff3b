//! Finds out which server wrote each line of a log.

use std::collections::BTreeMap;

use base::pace::Pace;
use rustc_hash::{FxHashMap, FxHashSet};

use crate::error::Error;
use crate::input::timestamps::SECOND;
use crate::lines::glossary::{Glossary, Id};
use crate::lines::observation::{Kind, NOBODY, Observation};

/// Settles the name of a log's only server, which may call itself by an address that its peers do not use.
pub(super) fn identify(lines: &mut [Observation], glossary: &mut Glossary) {
    let signature = match turns(lines)[..] {
        [] => None,
        [only] => Some(only),
        _ => return,
    };
    let mut identities = lines.iter().filter_map(|line| match line.kind {
        Kind::Identifies(name) => Some(name),
        _ => None,
    });
    let identity = identities.next().filter(|first| identities.all(|other| other == *first));
    match (signature.filter(|name| !is_shared(*name, lines, glossary)), identity) {
        (Some(_), None) => {}
        (Some(name), Some(identity)) if glossary.usual(identity) == identity => {
            glossary.aliases.insert(identity, name);
        }
        (Some(name), Some(identity)) => {
            glossary.aliases.insert(name, glossary.usual(identity));
        }
        (None, _) => lines.iter_mut().for_each(|line| *line = line.by(identity)),
    }
}

/// Returns whether other servers may listen on the same address, each on its own host.
fn is_shared(address: Id, lines: &[Observation], glossary: &Glossary) -> bool {
    let host = |name| glossary.name(name).rsplit_once(':').map(|(host, _)| host);
    let is_local = |name| matches!(host(name), Some("127.0.0.1" | "[::1]" | "localhost"));
    let is_remote = |set| !glossary.members(Some(set)).iter().copied().any(is_local);
    matches!(host(address), Some("" | "[::]" | "0.0.0.0"))
        || is_local(address)
            && lines.iter().rev().find_map(Observation::voters).is_some_and(is_remote)
}

/// Returns the only author that some files name, or else the only voter that they never speak of.
pub(super) fn usual_author(sources: &[Vec<Observation>], glossary: &Glossary) -> Option<Id> {
    let lines = || sources.iter().flatten();
    let mut authors = FxHashSet::default();
    authors.extend(lines().map(|line| line.author).filter(|author| *author != NOBODY));
    // Only a server that campaigns or leads is sure to be among the voters.
    if authors.is_empty() && lines().any(|line| line.is_candidacy() || line.is_claim()) {
        authors.extend(lines().flat_map(|line| glossary.members(line.voters())));
        let peers = lines()
            .filter(|line| !matches!(line.kind, Kind::Hears { .. } | Kind::Follows | Kind::Led));
        peers.filter_map(|line| line.peer).for_each(|peer| _ = authors.remove(&peer));
    }
    authors.iter().next().copied().filter(|_| authors.len() == 1)
}

pub(super) fn turns(lines: &[Observation]) -> Vec<Id> {
    let mut turns: Vec<_> =
        lines.iter().filter(|line| line.is_signed).map(|line| line.author).collect();
    turns.dedup();
    turns
}

pub(super) fn is_interleaved(turns: &[Id]) -> bool {
    let mut known = FxHashSet::default();
    turns.iter().any(|author| !known.insert(*author))
}

/// Splits the lines of a source. A line without an author belongs to that of the lines around it, or to `usual`.
pub(super) fn by_author(
    mut lines: Vec<Observation>,
    usual: Id,
    pace: &Pace<'_>,
) -> Result<Vec<Vec<Observation>>, Error> {
    pace.check()?;
    let turns = turns(&lines);
    if turns.len() <= 1 {
        lines.iter_mut().for_each(|line| line.author = *turns.first().unwrap_or(&usual));
        return Ok(vec![lines]);
    }
    let is_interleaved = is_interleaved(&turns);
    let mut next = turns[turns.len() - 1];
    let following = lines.iter().rev().map(|line| {
        next = if line.author == NOBODY { next } else { line.author };
        next
    });
    let following = pace.collect(following)?;
    let mut counts = FxHashMap::default();
    let mut latest = (turns[0], 0);
    for (line, next) in pace.over(&mut lines).zip(following.into_iter().rev()) {
        if line.author == NOBODY {
            // These lines come just before the one in which their server takes its new role.
            let announces = matches!(
                line.kind,
                Kind::TimesOut | Kind::LosesQuorum | Kind::Leader { supporters: None }
            );
            let is_next = line.is_start()
                || is_interleaved && announces
                || !is_interleaved && line.time < latest.1 - SECOND;
            line.is_guessed |= is_interleaved || next != latest.0;
            line.author = if is_next { next } else { latest.0 };
        }
        latest = (line.author, line.time);
        *counts.entry(line.author).or_default() += 1;
    }
    deal(lines, &counts, pace)
}

/// Moves each line to the list of its author. Begins at the end, so that the lines are never in memory twice.
fn deal(
    mut lines: Vec<Observation>,
    counts: &FxHashMap<Id, usize>,
    pace: &Pace<'_>,
) -> Result<Vec<Vec<Observation>>, Error> {
    // An allocator may copy a list to shrink it, so the number of pieces is fixed.
    const PIECES: usize = 32;
    let piece = lines.len().div_ceil(PIECES);
    let mut streams = BTreeMap::new();
    while !lines.is_empty() {
        for line in pace.over(lines.drain(lines.len().saturating_sub(piece)..).rev()) {
            streams
                .entry(line.author)
                .or_insert_with(|| Vec::with_capacity(counts[&line.author]))
                .push(line);
        }
        pace.check()?;
        lines.shrink_to_fit();
    }
    streams.values_mut().for_each(|lines| lines.reverse());
    Ok(streams.into_values().collect())
}
