//! What a store of Jepsen or Maelstrom says about the history in it: the name of its workload, and a bank's total.

use std::path::Path;

use history::{History, Value};

use super::found::RecordingFiles;
use super::layouts::{LOG, Tool, is_named_by_time, plain_name, there};
use crate::{Source, TextLines};

/// Number of lines of a log within which Jepsen has printed the options of its test. They take a few hundred.
const LINES_OF_OPTIONS: usize = 2000;

/// The facts that a store has beside its history.
#[derive(Debug, Clone, Default)]
pub struct Store {
    /// The name of the workload, or else of the test.
    pub workload: Option<String>,
    total: Option<i64>,
}

impl Store {
    /// Adds the facts to the history, except where the user has stated others.
    pub fn add_to(self, history: &mut History) {
        history.workload = self.workload;
        if let Some(total) =
            self.total.filter(|_| history.is_initial_assumed && history.has_transfers())
        {
            (history.conventions.initial, history.is_initial_assumed) = (Value::Int(total), false);
        }
    }
}

impl RecordingFiles {
    /// Returns the facts of the store around a history of Jepsen. The options in `jepsen.log` take precedence over the
    /// name of the test's folder, as in `store/broadcast/20260101T100000.000Z`.
    #[must_use]
    pub fn store(&self) -> Store {
        let [file] = &self.files[..] else { return Store::default() };
        let is_of_jepsen = Tool::Jepsen.writes(plain_name(&file.path));
        // Follows the links `latest` and `current`.
        let path = is_of_jepsen.then(|| file.path.canonicalize().ok()).flatten();
        let Some(run) = path.as_deref().and_then(Path::parent) else { return Store::default() };
        let [workload, name, total] = options(run, [":workload", ":name", ":total-amount"]);
        let folder =
            run.parent().filter(|_| is_named_by_time(run)).map(|test| plain_name(test).to_owned());
        Store {
            workload: workload.or(name).or(folder),
            total: total.and_then(|total| total.parse().ok()),
        }
    }
}

/// Returns some options of a test as words. Jepsen prints each in a line of its own, indented by one column.
fn options<const N: usize>(run: &Path, names: [&str; N]) -> [Option<String>; N] {
    let mut values = [const { None }; N];
    let log = there(run, LOG).and_then(|path| TextLines::new(Source::open(&path).ok()?).ok());
    let Some(mut log) = log else { return values };
    for _ in 0..LINES_OF_OPTIONS {
        let Ok(Some((_, line, _))) = log.next_line() else { break };
        if let Some((name, value)) =
            line.strip_prefix([' ', '{']).and_then(|rest| rest.split_once(' '))
            && let Some(index) = names.iter().position(|known| *known == name)
        {
            let word = value.trim_end().trim_matches([':', '"', ',', '}']);
            values[index].get_or_insert(word.to_owned());
        }
    }
    values.map(|value| value.filter(|value| value != "nil"))
}
