//! Reads the sentences and the troubles in files.

use std::cell::Cell;
use std::collections::BTreeMap;
use std::ops::ControlFlow;

use super::dialect::GAP;
use super::scanning::Marked;
use super::troubles::{self, Floods, Kept};
use super::{Dialect, wrappers};
use crate::error::Error;
use crate::input::files::File;
use crate::input::timestamps::{self, SECOND, Slack, Stamp, Time};
use crate::lines::glossary::{Glossary, Id};
use crate::lines::observation::{Kind, Observation};
use crate::lines::spool::Place;
use crate::lines::trouble::{Owner, Problem, Trouble, Weight};
use crate::logs::Stop;

/// Of consecutive warnings, only this many are kept at each end, so that a flood needs no memory.
const WARNINGS: usize = 64;

/// Number of lines, such as those of a stack trace, across which a line without a time takes that of another.
const FARTHEST_TIME: usize = 100;

/// Number of lines across which a line with whole seconds takes the fraction of another.
const FARTHEST_FRACTION: u32 = 8;

/// A collector whose time differs more from the server's does not show when a line was written.
const LONGEST_DELAY: Time = 2 * SECOND;

/// The number of a file, and the prefix by which a collector names a host in it.
pub(super) type Origin = (u32, Option<Id>);

/// The sentences and troubles in all files, by the log that they come from.
#[derive(Default)]
pub(super) struct Read {
    pub logs: BTreeMap<Origin, Log>,
    pub glossary: Glossary,
    pub lines: u64,
    /// Notes about lines that a collector has dropped.
    pub gaps: Vec<String>,
    /// Notes about sentences that were left out.
    pub notes: Vec<String>,
}

/// The lines of one origin.
#[derive(Default)]
pub(super) struct Log {
    pub groups: BTreeMap<Option<Id>, Source>,
    pub troubles: Kept,
    /// The program that has written the first sentence, if syslog names it.
    program: Option<String>,
    /// The latest time in these lines.
    time: Time,
    /// The line of the latest sentence.
    line: u32,
    /// Whether a collector has put a misleading time before the first sentence.
    is_restamped: bool,
}

/// The sentences of one origin about one consensus group.
#[derive(Default)]
pub(super) struct Source {
    pub lines: Vec<Observation>,
    /// Number of warnings at the end of `lines`.
    warnings: usize,
}

pub(super) fn read(dialect: &Dialect, files: &[&File], stop: Stop<'_>) -> Result<Read, Error> {
    let mut read = Read::default();
    for (number, file) in (0..).zip(files) {
        let mut reader = Reader {
            dialect,
            read: &mut read,
            file: number,
            said: Vec::new(),
            floods: Floods::default(),
            gap: None,
            torn: None,
        };
        let lines = dialect.searcher().scan(file, stop, &mut |line| {
            reader.take(line);
            ControlFlow::Continue(())
        })?;
        reader.end_floods();
        let gap =
            reader.gap.map(|line| format!("{}:{line}: journald has dropped lines", file.name));
        let torn = reader.torn.map(|line| {
            format!("{}:{line}: a line about elections seems to be cut or joined with another; such lines were left out", file.name)
        });
        read.notes.extend(torn);
        read.gaps.extend(gap);
        read.lines += u64::from(lines);
        file.cut.lies_after(lines);
    }
    Ok(read)
}

/// Reads the marked lines of one file.
struct Reader<'a> {
    dialect: &'a Dialect,
    read: &'a mut Read,
    file: u32,
    /// What the latest line shows.
    said: Vec<Observation>,
    floods: Floods,
    /// The first line that admits a gap.
    gap: Option<u32>,
    /// The first sentence that was left out because it may be torn.
    torn: Option<u32>,
}

impl Reader<'_> {
    fn take(&mut self, line: Marked<'_>) {
        if line.mark >= self.dialect.rules.len() {
            let flood = self.floods.of(line.text);
            if flood.has_begun() && !flood.is_sentence {
                flood.swallows(line.number, line.text);
                return;
            }
        }
        let text = &*wrappers::ordered(whole_words(line.text));
        let is_torn = Cell::new(false);
        let position = self.dialect.parse(text, &mut self.read.glossary, &mut self.said, &is_torn);
        if self.floods.is_full() || self.said.iter().any(|seen| seen.kind.role().is_some()) {
            self.end_floods();
        }
        if let Some(position) = position {
            self.read.add_sentence(
                &self.said,
                Marked { text, ..line },
                position,
                Place { file: self.file, line: line.number },
            );
        } else if is_torn.get() {
            self.torn.get_or_insert(line.number);
        } else if GAP.iter().all(|words| text.contains(words)) {
            self.gap.get_or_insert(line.number);
        }
        if self.said.last().is_none_or(may_name_a_cause) {
            let flood = self.floods.of(line.text);
            flood.is_sentence |= position.is_some();
            if !flood.swallows(line.number, line.text) {
                self.take_trouble(Marked { text, ..line }, position.is_some());
            }
        }
    }

    fn end_floods(&mut self) {
        for flood in self.floods.take() {
            let text = &*wrappers::ordered(&flood.text);
            self.take_trouble(
                Marked { number: flood.number, text, ..Marked::default() },
                flood.is_sentence,
            );
        }
    }

    fn take_trouble(&mut self, line: Marked<'_>, is_sentence: bool) {
        let complaints = self.dialect.complaints_for(line.text);
        let Some(mut trouble) = troubles::parse(complaints, line.text) else { return };
        if is_sentence && trouble.problem.is_none() && trouble.weight == Weight::Warning {
            // The account has the sentence already, but an exception may follow.
            trouble.weight = Weight::Symptom;
        }
        trouble.place = Place { file: self.file, line: line.number };
        self.read.add_trouble(self.dialect, line, trouble);
    }
}

/// Removes the last word of a line that a pager has cut.
fn whole_words(text: &str) -> &str {
    let cut = text.strip_suffix(['>', '…', '$']).or_else(|| text.strip_suffix("..."));
    cut.map_or(text, |cut| cut.trim_end_matches(|c: char| c.is_ascii_alphanumeric()))
}

fn may_name_a_cause(seen: &Observation) -> bool {
    match seen.kind {
        Kind::LosesPeer | Kind::CannotAsk | Kind::CannotStore | Kind::Stops => true,
        Kind::LacksEntries { .. } | Kind::Conflicts(_) => true,
        Kind::LosesLeader | Kind::Answers { .. } | Kind::Led | Kind::Runs => seen.term.is_none(),
        _ => false,
    }
}

impl Read {
    fn prefix_and_group(&mut self, text: &str, position: usize) -> [Option<Id>; 2] {
        let (prefix, group) = wrappers::origin(text, position);
        [prefix, group.as_deref()].map(|name| Some(self.glossary.id(name?)))
    }

    fn add_sentence(
        &mut self,
        said: &[Observation],
        line: Marked<'_>,
        position: usize,
        place: Place,
    ) {
        let text = line.text;
        let stamp = timestamps::of_line(text, position);
        self.glossary.has_zones |= stamp.is_some_and(|stamp| stamp.has_zone);
        let [prefix, group] = self.prefix_and_group(text, position);
        let log = self.logs.entry((place.file, prefix)).or_default();
        if said[0].kind == Kind::Stops && log.is_foreign(text) {
            return;
        }
        if log.groups.is_empty() && said[0].kind != Kind::Stops {
            log.program = wrappers::program(text).map(str::to_owned);
            log.is_restamped = stamp.zip(timestamps::stamps(&text[..position]).next()).is_some_and(
                |(own, first)| {
                    (timestamps::near(first.time, own.time)
                        - timestamps::near(own.time, first.time))
                    .abs()
                        > LONGEST_DELAY
                },
            );
        }
        // A leader may give this reason in an exception, below the line with the time.
        let above = || (said[0].kind == Kind::LosesQuorum).then(|| time_nearby(line, None))?;
        let unread = line.number.saturating_sub(log.line).saturating_sub(1);
        let stamp = stamp.map(|stamp| refined(stamp, line, unread).unwrap_or(stamp)).or_else(above);
        let (time, slack) =
            stamp.map_or((0, Slack::NONE), |stamp| (log.advance(stamp.time), stamp.slack));
        log.line = line.number;
        for seen in said {
            if seen.kind.role().is_some() {
                log.troubles.note_change_of_roles();
            }
            log.groups.entry(group).or_default().add(Observation { place, time, slack, ..*seen });
        }
    }

    fn add_trouble(&mut self, dialect: &Dialect, line: Marked<'_>, trouble: Trouble) {
        let (text, place) = (line.text, trouble.place);
        let position = troubles::position_of_message(text);
        let [prefix, group] = self.prefix_and_group(text, position);
        let signature = dialect.signature(text, &mut self.glossary);
        // A host in an error is its topic, unless the sentences have prefixes too.
        let is_plain = self.logs.get(&(place.file, None)).is_some_and(|log| !log.groups.is_empty());
        let prefix = prefix.filter(|_| !is_plain || self.logs.contains_key(&(place.file, prefix)));
        let log = self.logs.entry((place.file, prefix)).or_default();
        let owner = match signature {
            Some(server) => Owner::Server(server),
            None if !log.is_foreign(text) => Owner::Host,
            None if trouble.weight >= Weight::Cause => Owner::Unknown,
            None => return,
        };
        let is_first = |stamp: &Stamp| {
            timestamps::stamps(text).next().is_some_and(|first| first.end == stamp.end)
        };
        let own_time = time_of(text).filter(|stamp| !(log.is_restamped && is_first(stamp)));
        let time = own_time
            .or_else(|| time_nearby(line, trouble.problem))
            .map_or(log.time, |stamp| stamp.time);
        let time = log.advance(time);
        log.troubles.add(Trouble {
            owner,
            group,
            time,
            slack: own_time.map_or(Slack::UNKNOWN, |stamp| stamp.slack),
            ..trouble
        });
    }
}

/// Gives a time with whole seconds the fraction of one of the `unread` lines above it, since it is no earlier.
fn refined(stamp: Stamp, line: Marked<'_>, unread: u32) -> Option<Stamp> {
    if !stamp.slack.is_coarse() {
        return None;
    }
    let lines = line.above.rsplit(|byte| *byte == b'\n').skip(1);
    for text in lines.take(unread.min(FARTHEST_FRACTION) as usize) {
        let text = str::from_utf8(text).ok()?;
        let is_in_second = |other: &Stamp| (0..SECOND).contains(&(other.time - stamp.time));
        if timestamps::stamps(text).filter(is_in_second).last()?.slack.is_coarse() {
            continue;
        }
        let text = &*wrappers::ordered(text);
        let Stamp { time, .. } = time_of(text).filter(is_in_second)?;
        if wrappers::origin(text, text.len()).0 == wrappers::origin(line.text, line.text.len()).0 {
            return Some(Stamp { time, slack: Slack::rest_of_second(time), ..stamp });
        }
    }
    None
}

/// Ignores the times within a message, such as the expiry of a certificate. In a stack trace, only a collector has
/// written times, perhaps of another zone.
fn time_of(text: &str) -> Option<Stamp> {
    if troubles::is_in_stack_trace(text) {
        return None;
    }
    let head = &text[..troubles::position_of_message(text)];
    timestamps::of_line(head, head.len())
}

/// A signal begins what the next lines tell. A panic or an exception ends what the lines before it tell.
fn time_nearby(line: Marked<'_>, problem: Option<&Problem>) -> Option<Stamp> {
    let is_break = |byte: &u8| *byte == b'\n';
    let below = line.below.split(is_break).take_while(|_| problem == Some(Problem::SIGNAL));
    let mut lines =
        below.take(FARTHEST_TIME).chain(line.above.rsplit(is_break).take(FARTHEST_TIME));
    lines.find_map(|line| time_of(&wrappers::ordered(str::from_utf8(line).ok()?)))
}

impl Log {
    /// Returns the time of a new line, on the day or in the year of the lines before it.
    fn advance(&mut self, time: Time) -> Time {
        self.time = timestamps::near(time, self.time);
        self.time
    }

    fn is_foreign(&self, text: &str) -> bool {
        self.program.is_some()
            && wrappers::program(text).is_some_and(|name| Some(name) != self.program.as_deref())
    }
}

impl Source {
    fn add(&mut self, line: Observation) {
        let first = self.lines.len() - self.warnings;
        let is_same = |other: &Observation| {
            (other.kind, other.author, other.peer) == (line.kind, line.author, line.peer)
                && (other.time - line.time).abs() < SECOND / 2
        };
        if !matches!((line.kind, line.peer), (Kind::LosesPeer, _) | (Kind::Led, None)) {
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
}
