//! Reads the sentences in files, and finds out which server wrote each of them.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::ControlFlow;

use base::pace::Pace;

use super::{Dialect, Marks, Sentence, key_order, wrappers};
use crate::error::Error;
use crate::input::files::File;
use crate::input::rotation;
use crate::input::timestamps::{self, SECOND};
use crate::lines::observation::{Glossary, Id, Kind, NOBODY, Observation};
use crate::lines::spool::Place;
use crate::logs::Stop;

/// Of consecutive warnings, only this many are kept at each end, so that a flood needs no memory.
const WARNINGS: usize = 64;

/// The lines of one server in one file, oldest first.
pub(super) struct Stream {
    pub group: Option<Id>,
    pub lines: Vec<Observation>,
}

#[derive(Default)]
pub(super) struct Read {
    pub streams: Vec<Stream>,
    pub glossary: Glossary,
    pub lines: u64,
    pub notes: Vec<String>,
    /// Notes about lines that a collector has dropped.
    pub gaps: Vec<String>,
}

/// The lines of one file that have the same prefix and group.
#[derive(Default)]
struct Source {
    lines: Vec<Observation>,
    /// Number of warnings at the end of `lines`.
    warnings: usize,
}

pub(super) fn read(dialect: &Dialect, files: &[&File], stop: Stop<'_>) -> Result<Read, Error> {
    let marks = dialect.searcher();
    let (mut read, mut sources) = (Read::default(), BTreeMap::<_, Source>::new());
    for (number, file) in (0..).zip(files) {
        let mut gap = None;
        let lines = marks.scan(file, stop, &mut |line, text| {
            let text = &*key_order::ordered(whole_words(text));
            let glossary = &mut read.glossary;
            if let Some((seen, position)) = parse(dialect, marks, text, glossary) {
                let stamp = timestamps::of_line(text, position);
                glossary.has_zones |= stamp.is_some_and(|stamp| stamp.has_zone);
                let (prefix, group) = wrappers::origin(text, position);
                let [prefix, group] =
                    [prefix, group.as_deref()].map(|name| Some(glossary.id(name?)));
                let (place, time) =
                    (Place { file: number, line }, stamp.map_or(0, |stamp| stamp.time));
                sources.entry((number, prefix, group)).or_default().add(Observation {
                    place,
                    time,
                    ..seen
                });
            } else if text.contains(" messages from ") {
                gap.get_or_insert(line);
            }
            ControlFlow::Continue(())
        })?;
        read.lines += u64::from(lines);
        file.cut.lies_after(lines);
        read.gaps
            .extend(gap.map(|line| format!("{}:{line}: journald has dropped lines", file.name)));
    }
    let pace = &Pace::new(stop);
    let times = || sources.values().map(|source| source.lines[0].time);
    let dated = times().find(|time| timestamps::has_year(*time));
    // Rotated files of one log have one author, whom some of them may not name.
    let mut families = BTreeMap::<_, Vec<_>>::new();
    for ((file, prefix, group), mut source) in sources {
        source.settle(dated, &read.glossary, pace);
        pace.check()?;
        let family = rotation::family(&files[file as usize].name);
        families.entry((family, prefix, group)).or_default().push(source.lines);
    }
    for ((family, prefix, group), mut sources) in families {
        let name = prefix.unwrap_or_else(|| read.glossary.id(family));
        let author = usual_author(&sources, &read.glossary).unwrap_or(name);
        pace.check()?;
        if sources.iter().any(|lines| {
            is_interleaved(&turns(lines))
                && lines.iter().any(|line| !line.is_signed && line.kind.role().is_some())
        }) {
            read.notes.push(format!("{family} mixes servers, and some lines do not name theirs, so the account may err; give a file for each"));
        }
        if !sources.iter().flatten().any(|line| line.is_signed) {
            // Another file may have the same server under another name.
            sources
                .iter_mut()
                .flatten()
                .for_each(|line| line.is_guessed |= line.leader().is_some());
        }
        for lines in sources {
            let streams = by_author(lines, author, pace)?;
            read.streams.extend(streams.into_iter().map(|lines| Stream { group, lines }));
        }
    }
    Ok(read)
}

/// Removes the last word of a line that a pager has cut.
fn whole_words(text: &str) -> &str {
    let cut = text.strip_suffix(['>', '…', '$']).or_else(|| text.strip_suffix("..."));
    cut.map_or(text, |cut| cut.trim_end_matches(|c: char| c.is_ascii_alphanumeric()))
}

/// Returns the first sentence of a line, with its position.
pub(super) fn parse(
    dialect: &Dialect,
    marks: &Marks,
    line: &str,
    glossary: &mut Glossary,
) -> Option<(Observation, usize)> {
    let mut start = 0;
    loop {
        let (rule, at) = marks.find(line.as_bytes(), start)?;
        let sentence =
            &mut Sentence { line, before: &line[..at.start], after: &line[at.end..], glossary };
        match dialect.rules.get(rule)?.1(sentence) {
            Some(seen) if seen.author == NOBODY => {
                return Some((seen.by((dialect.author)(sentence)), at.start));
            }
            Some(seen) => return Some((seen, at.start)),
            None => start = at.start + 1,
        }
    }
}

impl Source {
    fn add(&mut self, mut line: Observation) {
        line.time = timestamps::near(line.time, self.lines.last().map_or(0, |last| last.time));
        let first = self.lines.len() - self.warnings;
        let is_same = |other: &Observation| {
            (other.kind, other.author, other.peer) == (line.kind, line.author, line.peer)
                && (other.time - line.time).abs() < SECOND / 2
        };
        if !matches!(line.kind, Kind::Warns(_)) {
            self.warnings = 0;
        } else if self.lines[first..].iter().rev().take(8).any(is_same) {
            return;
        } else if self.warnings == 3 * WARNINGS {
            self.lines.drain(first + WARNINGS..first + 2 * WARNINGS);
            self.warnings = 2 * WARNINGS + 1;
        } else {
            self.warnings += 1;
        }
        self.lines.push(line);
    }

    /// Puts the oldest line first, and completes times and names. `dated` is a time with a year from any log.
    fn settle(&mut self, dated: Option<i64>, glossary: &Glossary, pace: &Pace<'_>) {
        let trend = |key: fn(&Observation) -> Option<i64>| -> i64 {
            let keys = || pace.over(&self.lines).filter_map(key);
            keys().zip(keys().skip(1)).map(|(one, next)| (next - one).signum()).sum()
        };
        let trends = [
            trend(|line| (line.time != 0).then_some(line.time / SECOND)),
            trend(|line| line.term.map(|term| term as i64)),
            trend(|line| Some(line.time).filter(|time| time % SECOND != 0)),
        ];
        if trends < [0; 3] {
            self.lines.reverse();
        }
        let first = self.lines.iter().map(|line| line.time).find(|time| *time != 0).unwrap_or(0);
        let mut latest = timestamps::near(first, dated.unwrap_or(0));
        // The leader in a line that has lost its time could be of any run.
        self.lines.retain(|line| first == 0 || line.time != 0 || line.kind != Kind::Follows);
        for line in pace.over(&mut self.lines) {
            // Some servers write whole seconds in some lines, and fractions in others.
            let time = timestamps::near(line.time, latest);
            if time != 0 && time != latest - latest % SECOND {
                latest = time;
            }
            line.time = latest;
            line.is_guessed |= time == 0 && latest != 0;
            let usual = |name| *glossary.aliases.get(&name).unwrap_or(&name);
            (line.author, line.peer) = (usual(line.author), line.peer.map(usual));
        }
    }
}

/// Returns the only author that some files name, or else the only voter that they never speak of.
fn usual_author(sources: &[Vec<Observation>], glossary: &Glossary) -> Option<Id> {
    let lines = || sources.iter().flatten();
    let mut authors = BTreeSet::new();
    authors.extend(lines().map(|line| line.author).filter(|author| *author != NOBODY));
    if authors.is_empty() {
        authors.extend(lines().flat_map(|line| glossary.members(line.voters())));
        let peers = lines().filter(|line| !matches!(line.kind, Kind::Hears { .. } | Kind::Follows));
        peers.filter_map(|line| line.peer).for_each(|peer| _ = authors.remove(&peer));
    }
    authors.first().copied().filter(|_| authors.len() == 1)
}

fn turns(lines: &[Observation]) -> Vec<Id> {
    let mut turns: Vec<_> =
        lines.iter().filter(|line| line.is_signed).map(|line| line.author).collect();
    turns.dedup();
    turns
}

fn is_interleaved(turns: &[Id]) -> bool {
    let mut known = BTreeSet::new();
    turns.iter().any(|author| !known.insert(author))
}

/// Splits the lines of a source. A line without an author belongs to that of the lines around it, or to `usual`.
fn by_author(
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
    let mut counts = BTreeMap::new();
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
    counts: &BTreeMap<Id, usize>,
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
