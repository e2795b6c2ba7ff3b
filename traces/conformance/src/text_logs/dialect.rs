//! Describes a system by the tables of its sentences, and reads a line with them.

use std::cell::Cell;
use std::sync::OnceLock;

use base::pace::Pace;
use base::sort::SharedSort;

use super::troubles::{self, Complaint};
use super::{Marks, Sentence, wrappers};
use crate::input::timestamps;
use crate::lines::glossary::{Glossary, Id};
use crate::lines::observation::{Kind, NOBODY, Observation};
use crate::lines::trouble::{Problem, Weight};

/// Words that mark a sentence, and the function that reads it. The search is fastest if the words begin unusually.
pub(crate) type Rule = (&'static str, fn(&mut Sentence<'_>) -> Option<Observation>);

/// With these words, journald admits a gap.
pub(super) const GAP: [&str; 2] = ["Suppressed ", " messages from "];

/// The sentences of one system.
pub(crate) struct Dialect {
    /// The sentences about roles, votes and leaders.
    pub rules: &'static [Rule],
    /// The alarms and the warnings that only this system has. The first that fits counts.
    pub complaints: &'static [Complaint],
    /// How its loggers and its runtime mark errors, besides the usual words.
    pub error_marks: &'static [&'static str],
    /// Finds the author in the parts that the logger adds to every sentence.
    pub author: fn(&mut Sentence<'_>) -> Option<Id>,
    /// Fills in what the lines of a server show only together.
    pub complete: fn(&mut Vec<Observation>, &Pace<'_>),
    /// Whether servers name their peers so often that strangers belong to different clusters.
    pub names_peers: bool,
    /// The system's word for a term.
    pub unit: &'static str,
    /// The protocol's name for the invariant that a term has one leader.
    pub one_leader: &'static str,
    pub searcher: OnceLock<Searchers>,
}

/// Finds the lines of a dialect: all that it may understand, or only those of its complaints.
pub(crate) struct Searchers {
    all: Marks,
    complaints: Marks,
}

impl Dialect {
    /// Iterates over the marks of the rules, and then over those of the complaints.
    pub(crate) fn marks(&self) -> impl Iterator<Item = &'static str> {
        let mut complaints = Vec::from_iter(self.complaints.iter().map(|(words, _)| words[0]));
        complaints.sort_cold_by_key(|words| *words);
        complaints.dedup();
        complaints.retain(|words| self.rules.iter().all(|(mark, _)| mark != words));
        self.rules.iter().map(|(mark, _)| *mark).chain(complaints)
    }

    /// Returns the search for all lines that matter.
    pub(super) fn searcher(&self) -> &Marks {
        &self.searchers().all
    }

    /// Returns the complaints that can fit a line. For most lines, one search rules out all of them.
    pub(super) fn complaints_for(&self, line: &str) -> &'static [Complaint] {
        self.searchers().complaints.find(line.as_bytes(), 0).map_or(&[], |_| self.complaints)
    }

    fn searchers(&self) -> &Searchers {
        self.searcher.get_or_init(|| {
            let errors = troubles::MARKS.iter().chain(self.error_marks).copied();
            let all = Vec::from_iter(self.marks().chain(errors).chain([GAP[0]]));
            let complaints = Vec::from_iter(self.complaints.iter().map(|(words, _)| words[0]));
            Searchers { all: Marks::new(&all), complaints: Marks::new(&complaints) }
        })
    }

    /// Returns whether some line can only be of this system. Any program may say that it stops.
    pub(crate) fn has_sentence(&self, text: &str) -> bool {
        let glossary = &mut Glossary::default();
        text.lines().filter(|line| self.searcher().find(line.as_bytes(), 0).is_some()).any(|line| {
            let mut said = Vec::new();
            self.parse(&wrappers::ordered(line), glossary, &mut said, &Cell::default());
            said.iter().any(|seen| seen.kind != Kind::Stops) || self.alarm(line).is_some()
        })
    }

    pub(crate) fn has_alarm(&self, text: &str) -> bool {
        let mut alarms =
            self.complaints.iter().filter(|(_, problem)| problem.weight == Weight::Alarm);
        alarms.any(|(words, _)| text.contains(words[0]))
            && text.lines().any(|line| self.alarm(line).is_some())
    }

    /// A history may have the same words in the error of an operation, but has no time of day.
    pub(crate) fn alarm(&self, line: &str) -> Option<&'static Problem> {
        troubles::complaint(self.complaints, line)
            .filter(|one| one.weight == Weight::Alarm)
            .filter(|_| timestamps::of_line(line, line.len()).is_some() || troubles::is_crash(line))
    }

    /// Puts what the first sentence of a line shows into `said`, and returns the position of the sentence.
    pub(super) fn parse(
        &self,
        line: &str,
        glossary: &mut Glossary,
        said: &mut Vec<Observation>,
        is_torn: &Cell<bool>,
    ) -> Option<usize> {
        let mut start = 0;
        loop {
            said.clear();
            let (rule, at) = self.searcher().find(line.as_bytes(), start)?;
            start = at.start + 1;
            let (before, after) = (&line[..at.start], &line[at.end..]);
            let sentence = &mut Sentence { line, before, after, glossary, implied: said, is_torn };
            let Some(seen) = self.rules.get(rule).and_then(|(_, read)| read(sentence)) else {
                continue;
            };
            let author =
                if seen.author == NOBODY { (self.author)(sentence) } else { Some(seen.author) };
            said.push(seen);
            said.iter_mut().for_each(|seen| *seen = seen.by(author));
            return Some(at.start);
        }
    }

    /// Returns the author of a line that is no sentence.
    pub(super) fn signature(&self, line: &str, glossary: &mut Glossary) -> Option<Id> {
        (self.author)(&mut Sentence {
            line,
            before: line,
            after: "",
            glossary,
            implied: &mut Vec::new(),
            is_torn: &Cell::default(),
        })
    }
}
