//! Facts that readers find out about a recording in addition to its operations: parts that are not judged, reasons
//! why no verdict is possible, the lines of returns, and the steps of transactions.

use std::fmt;
use std::num::NonZeroU32;
use std::sync::Arc;

use rustc_hash::FxHashMap;

use super::ignored::Ignored;
use super::revisions::Revisions;
use super::steps::StepStore;
use crate::verbatim::Descriptions;

/// Facts about a recording that its reader has found. A history that was not read from files has none.
#[derive(Debug, Clone, Default)]
pub struct Annotations {
    /// Parts of the recording that are not judged, or whose meaning was assumed, with one entry for each kind.
    pub notices: Vec<Notice>,
    /// The reason why the operations may differ from what the clients did, so that no verdict is possible.
    pub doubt: Option<Doubt>,
    /// For each operation, the line of its return, or 0. Empty if calls and returns share their lines.
    return_lines: Vec<u32>,
    /// See [`Annotations::item`]. Empty if each operation has a line of its own.
    pub items: Vec<Option<NonZeroU32>>,
    /// For each position in the order of calls and returns, the field `time` of its line, if it has a valid one. Empty
    /// unless [`Dialect::keeps_times`](crate::Dialect::keeps_times) is set. No verdict depends on these times.
    pub times: Vec<Option<u64>>,
    /// The steps of transactions, which [`History::steps`](crate::History::steps) returns.
    pub steps: StepStore,
    /// The revisions of the store, and its watches.
    #[doc(hidden)]
    pub revisions: Arc<Revisions>,
    /// The time at which the workload ended and final reads began, if the header names it.
    pub until: Option<u64>,
    /// Whether times only order the operations of each process, and say nothing about different processes.
    pub has_no_clock: bool,
    /// What a user's model calls the operations. `None` unless the history was read for one.
    #[doc(hidden)]
    pub descriptions: Option<Arc<Descriptions>>,
    pub is_plume: bool,
    pub ignored: Arc<Ignored>,
    /// Number of keys that no operation has any more, because a field has become part of all keys.
    pub(crate) replaced_keys: usize,
    /// For the process and the call of a pending operation, the time at which its client gave up.
    pub given_up: FxHashMap<(u32, u64), u64>,
}

impl Annotations {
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

    #[inline]
    pub fn set_item(&mut self, operation: usize, item: Option<NonZeroU32>) {
        if item.is_some() {
            self.items.resize(self.items.len().max(operation + 1), None);
            self.items[operation] = item;
        }
    }

    pub fn set_return_line(&mut self, operation: usize, line: u32) {
        if self.return_lines.len() <= operation {
            self.return_lines.resize(operation + 1, 0);
        }
        self.return_lines[operation] = line;
    }

    /// Returns the annotations for a history that has only the operations at the indices `places`.
    pub(crate) fn part(&self, places: &[u32]) -> Annotations {
        let lines = places.iter().map_while(|&place| self.return_lines.get(place as usize));
        Annotations {
            notices: self.notices.clone(),
            doubt: self.doubt.clone(),
            return_lines: lines.copied().collect(),
            items: places
                .iter()
                .map_while(|&place| self.items.get(place as usize).copied())
                .collect(),
            steps: self.steps.of_part(),
            has_no_clock: self.has_no_clock,
            descriptions: self.descriptions.clone(),
            is_plume: self.is_plume,
            ..Annotations::default()
        }
    }

    /// Counts a line about which the user has to know `message`.
    pub fn notice(&mut self, message: &str, file: &str, line: u32) {
        match self.notices.iter_mut().find(|notice| notice.message == message) {
            Some(notice) => notice.count += 1,
            None => {
                let (message, file) = (message.to_owned(), file.to_owned());
                self.notices.push(Notice { message, file, line, count: 1 });
            }
        }
    }
}

/// A warning about a part of a recording that is not judged, or whose meaning was assumed. Unlike a
/// [`Warning`](crate::Warning), a notice can name a function or a field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Notice {
    /// The fact, and how the user can change it.
    pub message: String,
    /// File of the first line that the notice concerns.
    pub file: String,
    /// First line that the notice concerns.
    pub line: u32,
    /// Number of times that the fact was seen.
    pub count: u64,
}

impl fmt::Display for Notice {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}:{}: {}", self.file, self.line, self.message)?;
        if self.count > 1 { write!(f, " ({} times)", self.count) } else { Ok(()) }
    }
}

/// A reason why a recording can be read, but not judged.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Doubt {
    /// Name of the reason for programs: `ambiguous` or `incomplete`.
    pub name: &'static str,
    /// The reason for people, and how they can remove it.
    pub message: String,
}
