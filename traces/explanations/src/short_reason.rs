//! Explains a violation in one sentence. If a core has too many operations to be read one by one, this is the only
//! explanation.
//!
//! Cores are large if clients write the same few values again and again, because every earlier write of a value
//! belongs to the proof that a read of it is impossible. The sentence counts these writes instead of listing them.

use consistency::judge::{Sources, found_by, has_failed, has_result, is_of_register, written_by};
use history::{History, Operation, Outcome, Value};
use linearize::Core;

use crate::anomalies;
use crate::differences::{self, shortened};

/// Describes an operation and its result in a few words, such as `read = 3`.
pub type Describe = fn(&History, &Operation) -> String;

/// The reason for a violation, as one sentence and the operations that it names.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ShortReason {
    /// The reason, which names operations by their lines.
    pub sentence: String,
    /// The operations that the sentence names. The last row is the operation that cannot be explained.
    pub rows: Vec<Row>,
    /// Index of the first operation whose return leaves no order. `None` if there was no time to find it.
    pub first_unexplained: Option<u32>,
    /// The name of the violation, with the words by which the sentence then begins.
    pub anomaly: Option<anomalies::Named>,
}

/// One operation, or several that play one role in a [`ShortReason`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Row {
    /// Indices of the operations in the history.
    pub operations: Vec<u32>,
    /// Description of the operations, such as `60 operations that wrote 0`. `None` for a single operation.
    pub summary: Option<String>,
    /// Words by which a sentence names a single operation, with its line. `None` for several operations.
    pub name: Option<String>,
}

impl ShortReason {
    /// Says in one sentence which operation of a small group cannot be ordered, and why. `places` are operations that
    /// contradict each other. `is_minimal_core` says that they are not linearizable, but are so without any one of them.
    pub(crate) fn of_few(
        history: &History,
        (places, is_minimal_core): (&[u32], bool),
        describe: Describe,
    ) -> Option<ShortReason> {
        let narrator = Narrator { history, describe };
        let last = narrator.latest(places).or(places.last().copied())?;
        let others: Vec<u32> = places.iter().copied().filter(|&place| place != last).collect();
        let sources = Sources::among(history, last, |place| others.contains(&place));
        let sources = sources.filter(|sources| is_minimal_core || sources.late.is_empty());
        let (cause, mut rows) = match (sources, narrator.unwritten_value(last)) {
            (_, Some(cause)) => (cause, Vec::new()),
            (Some(sources), _) => (narrator.missing_value(last, &sources), narrator.rows(sources)),
            _ => return ShortReason::naming(history, &[&others[..], &[last]].concat(), describe),
        };
        rows.extend(narrator.row(vec![last], ""));
        Some(ShortReason {
            sentence: narrator.with_difference(places, &cause),
            rows,
            first_unexplained: None,
            anomaly: None,
        })
    }

    /// Puts the name of the anomaly in front of the sentence, if the violation with this `core` has one.
    pub(crate) fn with_anomaly(mut self, history: &History, core: &Core) -> ShortReason {
        let last = self.rows.last().and_then(|row| row.operations.last());
        // Both sentences are to name the same operations.
        let named =
            self.rows.iter().filter(|row| row.name.is_some()).flat_map(|row| &row.operations);
        let named = Vec::from_iter(named.copied());
        self.anomaly =
            last.and_then(|last| anomalies::of_operation(history, *last, &named, &core.operations));
        if let Some((_, words)) = &self.anomaly {
            self.sentence = format!("{words} {}", self.sentence);
        }
        self
    }

    /// Says which part of a list or of a long value matters among operations that contradict each other, as in
    /// `B lacks 121, which A has`. `name` names an operation by its index in the history.
    pub fn difference(
        history: &History,
        places: &[u32],
        name: &dyn Fn(u32) -> String,
    ) -> Option<String> {
        differences::find(history, &Vec::from_iter(places.iter().rev().copied()), places, name)
    }

    /// Says only that the last of these operations contradicts the others, of which it names the last two.
    pub fn naming(history: &History, places: &[u32], describe: Describe) -> Option<ShortReason> {
        /// Each name has an operation and its line, so more would make the sentence unreadable.
        const MOST_NAMED: usize = 2;
        let narrator = Narrator { history, describe };
        let (&last, others) = places.split_last()?;
        let (unnamed, named) = others.split_at(others.len().saturating_sub(MOST_NAMED));
        let mut names: Vec<String> = named.iter().map(|&place| narrator.name(place)).collect();
        names.extend((!unnamed.is_empty()).then(|| format!("{} more", unnamed.len())));
        let cause = match names.split_last() {
            None => "is impossible".to_owned(),
            Some((only, [])) => format!("contradicts {only}"),
            Some((last, most)) => format!("contradicts {} and {last}", most.join(", ")),
        };
        let singles = named.iter().chain([&last]).map(|&place| narrator.row(vec![place], ""));
        let rows = [narrator.row(unnamed.to_vec(), "before them")].into_iter().chain(singles);
        Some(ShortReason {
            sentence: narrator.with_difference(places, &format!("{} {cause}", narrator.name(last))),
            rows: rows.flatten().collect(),
            first_unexplained: None,
            anomaly: None,
        })
    }
}

/// Puts a violation into words.
pub(crate) struct Narrator<'a> {
    pub history: &'a History,
    pub describe: Describe,
}

impl Narrator<'_> {
    /// Explains the violation that `core` shows. `first_unexplained` is as in [`ShortReason`], and `suspects` are
    /// the operations at which the engine has stopped.
    pub(crate) fn reason(
        &self,
        core: &Core,
        first_unexplained: Option<u32>,
        suspects: &[u32],
    ) -> Option<ShortReason> {
        let suspect = self.latest(suspects).filter(|_| !core.is_minimal);
        let last = first_unexplained.or(suspect).or_else(|| self.latest(&core.operations))?;
        // Without the first unexplained operation, only writes that are all too early prove anything.
        let sources = Sources::of(self.history, last)
            .filter(|sources| first_unexplained.is_some() || sources.late.is_empty());
        let others: Vec<u32> =
            core.operations.iter().copied().filter(|&place| place != last).collect();
        let name = self.name(last);
        let (cause, mut rows) = match sources {
            Some(sources) => (self.missing_value(last, &sources), self.rows(sources)),
            None => {
                let cause = match first_unexplained {
                    None if !core.is_minimal => format!("the search for one has ended at {name}"),
                    None => format!("{name} contradicts {} other operations", others.len()),
                    Some(_) if has_failed(self.of(last)) => {
                        format!("the other operations do not allow the failure of {name}")
                    }
                    Some(_) => format!("{name} fits at no moment between its call and its return"),
                };
                (
                    cause,
                    Vec::from_iter(self.row(
                        others,
                        if core.is_minimal {
                            "that contradict the next one"
                        } else {
                            "that may be involved"
                        },
                    )),
                )
            }
        };
        rows.extend(self.row(vec![last], ""));
        let place = first_unexplained.map_or("There is no order".to_owned(), |_| self.cut(last));
        // Most operations of a core that is not minimal have nothing to do with the violation.
        let compared = if core.is_minimal { &core.operations } else { suspects };
        let difference =
            differences::find(self.history, &[last], compared, &|one| self.brief_name(one));
        let difference = difference.map_or(String::new(), |clause| format!("; {clause}"));
        Some(ShortReason {
            sentence: format!("{place}: {cause}{difference}."),
            rows,
            first_unexplained,
            anomaly: None,
        })
    }

    /// Makes a sentence of `cause`, which begins with what the shortened values of the operations may hide.
    fn with_difference(&self, places: &[u32], cause: &str) -> String {
        match ShortReason::difference(self.history, places, &|one| self.brief_name(one)) {
            Some(clause) => format!("{}: {cause}.", clause.replacen("the", "The", 1)),
            None => format!("{cause}."),
        }
    }

    /// Names an operation without its values.
    fn brief_name(&self, place: u32) -> String {
        let operation = self.of(place);
        let preposition = if operation.line == 0 { "" } else { "in " };
        format!(
            "the {} {preposition}{}",
            operation.function.name(&self.history.names),
            self.line(place)
        )
    }

    /// Returns the operation that returned last.
    fn latest(&self, places: &[u32]) -> Option<u32> {
        let returned = places.iter().copied().filter(|&p| self.of(p).outcome != Outcome::Pending);
        returned.max_by_key(|&place| self.of(place).end())
    }

    /// Says that `reader` has found a value that a register cannot have had by then, if that is so.
    fn unwritten_value(&self, reader: u32) -> Option<String> {
        let (history, own) = (self.history, self.of(reader));
        let value = found_by(history, own).filter(|_| has_result(own))?;
        let all = history.operations.iter().zip(0_u32..);
        let mut before = all.filter(|(one, _)| one.key == own.key && one.call <= own.end());
        let may_supply = |(one, place): (&Operation, u32)| {
            let writes = !has_failed(one) && written_by(history, one) == Some(value);
            !is_of_register(one) || (writes && place != reader)
        };
        (value != history.conventions.initial && !before.any(may_supply)).then(|| {
            let (name, value) = (self.name(reader), self.show(value));
            format!("{name} needs the value {value}, which nobody had written")
        })
    }

    /// Says up to which line there is an order.
    fn cut(&self, last: u32) -> String {
        let key = self.of(last).key.map(|key| self.history.names.key(key));
        let on_key = key.map_or(String::new(), |key| format!(" of key {}", self.show(key)));
        let is_by_line = self.history.clock == history::Clock::Order
            && self.history.files.len() == 1
            && self.history.item(last as usize).is_none();
        match self.history.return_line(last as usize).filter(|_| is_by_line) {
            Some(line) => format!(
                "Up to line {} there is an order{on_key}; with line {line} there is none",
                line - 1
            ),
            None => format!(
                "Up to the return of the operation in {} there is an order{on_key}; with it there is none",
                self.line(last)
            ),
        }
    }

    /// Says why no write explains the value that `reader` has found.
    fn missing_value(&self, reader: u32, sources: &Sources) -> String {
        let (value, other) = (self.show(sources.value), self.name(sources.other));
        let mut text = format!(
            "{} needs the value {value}, but {other} had returned before",
            self.name(reader)
        );
        let before = "had returned before that one was called";
        text += &match sources.early[..] {
            [] if sources.late.is_empty() => format!(", and nobody had written {value}"),
            [] => String::new(),
            [only] => format!(", and {} {before}", self.name(only)),
            _ => {
                let all = if sources.late.is_empty() { "all " } else { "" };
                format!(", and {all}{} operations that wrote {value} {before}", sources.early.len())
            }
        };
        text += &match sources.late[..] {
            [] => return text,
            [only] => format!("; no order lets {} supply it", self.name(only)),
            _ => format!(
                "; no order lets one of {} later or pending writes supply it",
                sources.late.len()
            ),
        };
        text + &match sources.rivals[..] {
            [] => String::new(),
            [only] => format!(", and {} needs it, too", self.name(only)),
            _ => format!(", and {} other operations need it, too", sources.rivals.len()),
        }
    }

    fn rows(&self, sources: Sources) -> Vec<Row> {
        let value = self.show(sources.value);
        let rows = [
            self.row(sources.early, &format!("that wrote {value}")),
            self.row(vec![sources.other], ""),
            self.row(sources.late, &format!("that write {value} later, or are pending")),
            self.row(sources.rivals, &format!("that replaced {value}")),
        ];
        rows.into_iter().flatten().collect()
    }

    fn of(&self, place: u32) -> &Operation {
        &self.history.operations[place as usize]
    }

    fn show(&self, value: Value) -> String {
        shortened(self.history, value)
    }

    /// Describes an operation, with its line.
    fn name(&self, place: u32) -> String {
        format!("`{}` ({})", (self.describe)(self.history, self.of(place)), self.line(place))
    }

    fn line(&self, place: u32) -> String {
        let line = self.history.line_of(place as usize);
        match (self.of(place).line, self.history.file_of(place as usize)) {
            (0, _) => "before the recording".to_owned(),
            (_, Some(file)) if self.history.files.len() > 1 => format!("{file}:{line}"),
            _ => format!("line {line}"),
        }
    }

    /// Returns a row for operations of which `role` is true, or `None` if there are none.
    fn row(&self, operations: Vec<u32>, role: &str) -> Option<Row> {
        let (summary, name) = match operations[..] {
            [] => return None,
            [only] => (None, Some(self.name(only))),
            _ => (Some(format!("{} operations {role}", operations.len())), None),
        };
        Some(Row { operations, summary, name })
    }
}
