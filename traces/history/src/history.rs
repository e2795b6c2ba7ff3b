//! A history: its operations, and the facts that hold for it as a whole.

use std::num::NonZeroU32;
use std::sync::Arc;

use rustc_hash::FxHashMap;

use crate::descriptions::Descriptions;
use crate::ignored::Ignored;
use crate::revisions::Revisions;
use crate::steps::StepStore;
use crate::{
    Clock, Conventions, Fault, Format, Function, Header, Inconclusive, Names, Notice, Operation,
    Outcome, ProtocolEvent, Warning, WarningKind,
};

/// The operations that clients called, with their results, in the order of the lines in the files.
#[derive(Debug, Clone, Default)]
pub struct History {
    /// The operations of clients. They need not be in the order of their times, and operations of one
    /// process need not be next to each other.
    pub operations: Vec<Operation>,
    /// The texts, lists, keys and processes that operations refer to by number.
    pub names: Names,
    /// Faults that were injected into the system. They do not influence any verdict.
    pub faults: Vec<Fault>,
    /// Events inside the system, such as messages. They do not influence any verdict.
    pub events: Vec<ProtocolEvent>,
    /// Suspicious facts about the recording, with one entry for each kind.
    pub warnings: Vec<Warning>,
    /// Facts that the header of the recording states.
    pub header: Header,
    /// Meaning of a read that returned nil and of a failed compare-and-set, and the initial value of each key.
    /// The options of the caller take precedence over the header, and the header over the default of the
    /// format.
    pub conventions: Conventions,
    /// Whether the initial value is only the default of the format, because neither the caller nor the
    /// header states it.
    pub is_initial_assumed: bool,
    /// Format of the files.
    pub format: Format,
    /// Meaning of all times in this history.
    pub clock: Clock,
    /// The files of the history, in the order in which they were read.
    pub files: Vec<Span>,
    /// Parts of the recording that are not checked, or whose meaning was assumed, with one entry for each kind.
    pub notices: Vec<Notice>,
    /// The reason why the operations may differ from what the clients did, so that no verdict is possible.
    pub why_inconclusive: Option<Inconclusive>,
    /// Whether times only order the operations of each process, and say nothing about different processes.
    pub has_no_clock: bool,
    /// The name of the workload, if the store of Jepsen or Maelstrom around the files has one.
    pub workload: Option<String>,
    /// The time at which the workload ended and final reads began, if the header names it or a read is marked.
    pub workload_end: Option<u64>,
    /// What the clock of this history showed at the time 0 of its run, if that run has another clock.
    pub run_zero: Option<u64>,
    /// For the process and the call of a pending operation, the time at which its client gave up.
    pub given_up: FxHashMap<(u32, u64), u64>,
    /// For each position in the order of calls and returns, the field `time` of its line, if it has a valid one. Empty
    /// if operations have their real times.
    pub line_times: Vec<Option<u64>>,
    /// For each operation, the line of its return, or 0. Empty if calls and returns share their lines.
    pub return_lines: Vec<u32>,
    /// For each operation, its [`History::item`]. Empty if each operation has a line of its own.
    pub items: Vec<Option<NonZeroU32>>,
    /// The steps of transactions, which [`History::steps`] returns.
    pub step_store: StepStore,
    /// The revisions of the store, and its watches.
    pub revisions: Arc<Revisions>,
    /// What a user's model calls the operations. `None` unless the history was read for one.
    pub descriptions: Option<Arc<Descriptions>>,
    /// The fields and errors that the reader has passed over.
    pub ignored: Arc<Ignored>,
    /// Number of keys that no operation has any more, because a field has become part of all keys.
    pub replaced_keys: usize,
}

impl History {
    /// Returns the name of the file that contains the call of an operation, or `None` for a history without
    /// files.
    #[must_use]
    pub fn file_of(&self, operation: usize) -> Option<&str> {
        Some(&self.files[self.file_index(operation)?].name)
    }

    fn file_index(&self, operation: usize) -> Option<usize> {
        self.files.partition_point(|span| span.first_operation <= operation).checked_sub(1)
    }

    /// Returns the line of an operation's call for people: `7`, or `1, item 7` if it shares its line.
    ///
    /// # Panics
    /// The history has no operation with this index.
    #[must_use]
    pub fn line_of(&self, operation: usize) -> String {
        let line = self.operations[operation].line;
        let item = self.item(operation);
        item.map_or_else(|| line.to_string(), |item| format!("{line}, item {item}"))
    }

    /// Returns the line with the return of the operation with this index, if that is not the line of its call.
    #[must_use]
    pub fn return_line(&self, operation: usize) -> Option<u32> {
        self.return_lines.get(operation).copied().filter(|line| *line > 0)
    }

    /// Returns the position of an operation's call among the objects of its file, from 1, if it shares its line.
    #[must_use]
    pub fn item(&self, operation: usize) -> Option<NonZeroU32> {
        *self.items.get(operation)?
    }

    /// Stores the [`History::item`] of an operation.
    #[inline]
    pub fn set_item(&mut self, operation: usize, item: Option<NonZeroU32>) {
        if item.is_some() {
            self.items.resize(self.items.len().max(operation + 1), None);
            self.items[operation] = item;
        }
    }

    /// Stores the [`History::return_line`] of an operation.
    pub fn set_return_line(&mut self, operation: usize, line: u32) {
        if self.return_lines.len() <= operation {
            self.return_lines.resize(operation + 1, 0);
        }
        self.return_lines[operation] = line;
    }

    /// Returns a history with only the operations at the indices `places`. It lacks what only makes sense for the
    /// whole recording: protocol events, revisions, ignored values, and the times that no verdict depends on.
    #[must_use]
    pub fn part(&self, places: &[u32]) -> History {
        // Moves the beginnings of the files, which is right if `places` is sorted.
        let in_part = |span: &Span| Span {
            name: span.name.clone(),
            first_operation: places.partition_point(|&p| (p as usize) < span.first_operation),
        };
        let return_lines = places.iter().map_while(|&place| self.return_lines.get(place as usize));
        let items = places.iter().map_while(|&place| self.items.get(place as usize));
        History {
            operations: places.iter().map(|&place| self.operations[place as usize]).collect(),
            names: self.names.clone(),
            faults: self.faults.clone(),
            warnings: self.warnings.clone(),
            header: self.header.clone(),
            conventions: self.conventions,
            is_initial_assumed: self.is_initial_assumed,
            format: self.format,
            clock: self.clock,
            files: self.files.iter().map(in_part).collect(),
            notices: self.notices.clone(),
            why_inconclusive: self.why_inconclusive.clone(),
            has_no_clock: self.has_no_clock,
            run_zero: self.run_zero,
            return_lines: return_lines.copied().collect(),
            items: items.copied().collect(),
            step_store: self.step_store.of_part(),
            descriptions: self.descriptions.clone(),
            ..History::default()
        }
    }

    /// Whether some operations were replaced by weaker ones, as in [`WarningKind::Weakened`]. If such a
    /// history is linearizable, nothing is proved about the recording.
    #[must_use]
    pub fn is_weakened(&self) -> bool {
        self.warnings.iter().any(|warning| matches!(warning.kind, WarningKind::Weakened(_)))
    }

    /// Whether the history is that of a bank.
    #[must_use]
    pub fn has_transfers(&self) -> bool {
        let is_other = |one: &&Operation| matches!(one.function, Function::Other(_));
        self.operations
            .iter()
            .filter(is_other)
            .any(|one| one.function.name(&self.names) == Function::TRANSFER)
    }

    /// Returns the time at which an operation returned or its client gave up, if the recording has one.
    #[must_use]
    pub fn waited_until(&self, operation: &Operation) -> Option<u64> {
        match operation.outcome {
            Outcome::Pending => self.given_up.get(&(operation.process, operation.call)).copied(),
            _ => Some(operation.end()),
        }
    }

    /// Counts the operation with the index `place` as one about which the user has to know `message`.
    pub fn notice(&mut self, place: usize, message: &str) {
        let file = self.file_index(place).unwrap_or(self.files.len());
        self.notice_line(file, self.operations[place].line, message);
    }

    /// Counts a line about which the user has to know `message`. `file` is an index into [`History::files`].
    pub fn notice_line(&mut self, file: usize, line: u32, message: &str) -> &mut Notice {
        let known = self.notices.iter().position(|notice| notice.message == message);
        let notice = match known {
            Some(index) => &mut self.notices[index],
            None => {
                let file = self.files.get(file).map_or("", |span| &span.name).to_owned();
                let message = message.to_owned();
                self.notices.push_mut(Notice {
                    message,
                    file,
                    line,
                    count: 0,
                    hides_answers: false,
                })
            }
        };
        notice.count += 1;
        notice
    }

    /// Returns the number of keys that are in use.
    #[must_use]
    pub fn keys(&self) -> usize {
        self.names.keys().saturating_sub(self.replaced_keys)
    }

    /// Returns the number of operations with an unknown outcome.
    #[must_use]
    pub fn pending(&self) -> usize {
        self.operations.iter().filter(|operation| operation.outcome == Outcome::Pending).count()
    }
}

/// A file, and the operations that were read from it: from `first_operation` up to the first operation of
/// the next file.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Span {
    /// Name of the file, as the caller gave it.
    pub name: String,
    /// Index of the first operation whose call is in this file.
    pub first_operation: usize,
}
