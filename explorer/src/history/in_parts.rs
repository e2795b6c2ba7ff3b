//! A judged recording that the server holds as a whole. The page loads times, clients and keys of all
//! operations as columns of numbers, and requests the texts of only those operations that it displays.

use std::collections::{BTreeSet, HashMap};

use consistency::isolation::{IsolationReport, Level};
use consistency::judge::{Answer, Judge, JudgeOptions, Judgement};
use consistency::workloads::WorkloadReport;
use history::{History, Key, Operation, Outcome, Text, Timeline};
use serde::Serialize;
use serde_json::json;

use super::build::{
    contradicting_operations, core_view, key_name, keys_in_order, keys_of_steps, operation,
    places_in_order, verdict,
};
use super::states::places_of_key;
use super::{CoreView, Explanation, OperationView, StatesView, Words, transactions, workloads};
use crate::{Problem, SCHEMA};

/// A judged recording, with everything that is needed to answer a page's requests.
pub struct Recording {
    history: History,
    /// The object of each key; `None` for transactions and for checks that count, whose keys are not judged apart.
    object: Option<&'static dyn Judge>,
    words: Words,
    timeline: Timeline,
    /// Indices of the operations that contradict each other.
    core: BTreeSet<u32>,
    /// Position of each operation in the linearization of its key, if one was found.
    orders: Vec<Option<usize>>,
}

/// Verdict for the operations of one key, judged without the other keys.
#[derive(Serialize)]
pub(crate) struct JudgedKey {
    schema: u32,
    key: Option<String>,
    verdict: &'static str,
    reason: Option<String>,
    /// The operations that contradict each other, if the verdict is negative.
    core: Option<CoreView>,
    explanation: Option<Explanation>,
    /// Linearizations of the operations, if the verdict is positive. There are several if the judge has
    /// divided the operations into parts that are independent of each other.
    orders: Option<Vec<Vec<u32>>>,
}

/// Largest number of operations whose texts are sent in one answer: as many as a whole page may have.
const MOST_DESCRIBED: usize = 50_000;

impl Recording {
    /// Stores a judged history.
    pub fn new(
        history: History,
        object: &'static dyn Judge,
        judgement: &Judgement,
        words: Words,
    ) -> Recording {
        let core = contradicting_operations(&judgement.answer).iter().copied().collect();
        let orders = places_in_order(&history, &judgement.answer);
        let timeline = Timeline::of(&history);
        Recording { history, object: Some(object), words, timeline, core, orders }
    }

    /// Stores a history of transactions that was judged for a level.
    pub fn of_transactions(
        history: History,
        report: &IsolationReport,
        level: Level,
        words: Words,
    ) -> Recording {
        let core = report
            .main_finding(level)
            .iter()
            .flat_map(|finding| finding.transactions.clone())
            .collect();
        let orders = transactions::places_in_order(&history, report, level);
        let timeline = Timeline::of(&history);
        Recording { history, object: None, words, timeline, core, orders }
    }

    /// Stores a history that was checked by counting.
    pub fn of_workload(history: History, report: &WorkloadReport, words: Words) -> Recording {
        let core = workloads::core(&history, report).into_iter().collect();
        let (orders, timeline) = (vec![None; history.operations.len()], Timeline::of(&history));
        Recording { history, object: None, words, timeline, core, orders }
    }

    fn object(&self) -> Result<&'static dyn Judge, Problem> {
        let message = "this recording is judged as a whole, and not key by key";
        self.object.ok_or_else(|| Problem::Malformed(message.to_owned()))
    }

    /// Encodes all operations, in the order of their calls, so compactly that a page can load millions.
    ///
    /// The bytes are: the length of a description in JSON, the description, and then one column after the
    /// other. Numbers are little-endian. The columns with the widest numbers come first, so that the address
    /// of every number is a multiple of its size, as JavaScript requires.
    pub(crate) fn columns(&self) -> Vec<u8> {
        let all = &self.history.operations;
        let mut places: Vec<(u64, u32)> = all.iter().map(|one| one.call).zip(0..).collect();
        places.sort_unstable();
        let mut names = KeyAndNodeNumbers::new(&self.history);
        let mut columns: [Vec<u8>; 9] = Default::default();
        for (_, place) in places {
            let one = &all[place as usize];
            let [call, end, id, process, key, node, line, order, outcome] = &mut columns;
            call.extend_from_slice(&(self.timeline.at(one.call) as f64).to_le_bytes());
            end.extend_from_slice(&self.end(one).to_le_bytes());
            id.extend_from_slice(&place.to_le_bytes());
            process.extend_from_slice(&one.process.to_le_bytes());
            key.extend_from_slice(&one.key.map_or(-1, |key| names.key(key)).to_le_bytes());
            node.extend_from_slice(&one.node.map_or(-1, |node| names.node(node)).to_le_bytes());
            line.extend_from_slice(&one.line.to_le_bytes());
            let place_in_order = self.orders[place as usize].map_or(-1, |order| order as i32);
            order.extend_from_slice(&place_in_order.to_le_bytes());
            outcome.push(match one.outcome {
                Outcome::Ok { .. } => 0,
                Outcome::Failed { .. } => 1,
                Outcome::Pending => 2,
            });
        }
        let nodes = names.nodes.iter().map(|node| self.history.names.text(*node));
        let mut about = json!({ "count": all.len(), "nodes": nodes.collect::<Vec<_>>() });
        let items = (0..all.len()).map(|id| self.history.item(id).map(u32::from));
        if items.clone().any(|item| item.is_some()) {
            about["items"] = items.collect();
        }
        let about = about.to_string();
        // Pads the description with blanks, so that the first column begins at a multiple of eight
        // bytes. JavaScript reads arrays of 8-byte numbers only from such positions.
        let about = format!("{about:width$}", width = (about.len() + 8).next_multiple_of(8) - 4);
        let mut bytes = (about.len() as u32).to_le_bytes().to_vec();
        bytes.extend(about.into_bytes());
        columns.into_iter().for_each(|column| bytes.extend(column));
        bytes
    }

    /// Returns the time of the return, or infinity for a pending operation.
    fn end(&self, operation: &Operation) -> f64 {
        match operation.outcome {
            Outcome::Pending => f64::INFINITY,
            _ => self.timeline.at(operation.end()) as f64,
        }
    }

    /// Describes these operations in words.
    pub(crate) fn operations(&self, ids: &[usize]) -> Result<Vec<OperationView>, Problem> {
        if ids.len() > MOST_DESCRIBED {
            let message = format!("one request can name at most {MOST_DESCRIBED} operations");
            return Err(Problem::TooMuch(message));
        }
        let known = self.history.operations.len();
        if let Some(id) = ids.iter().find(|id| **id >= known) {
            let name = id.to_string();
            return Err(Problem::Unknown { what: "operation", name, nearest: None });
        }
        let view = |&id: &usize| {
            operation(&self.history, &self.words, &self.timeline, id, &self.core, self.orders[id])
        };
        Ok(ids.iter().map(view).collect())
    }

    /// Finds the operations whose description contains a text, ignoring case. For `key x`, also finds the transactions
    /// that use this key.
    pub(crate) fn find(&self, text: &str) -> Vec<u32> {
        let wanted = text.to_lowercase();
        let key = wanted.strip_prefix("key ").map(str::trim_start);
        let matches = |operation: &Operation| {
            let mut keys = keys_of_steps(&self.history, operation);
            key.is_some_and(|key| keys.any(|used| used.to_lowercase() == key))
                || (self.words.operation)(&self.history, operation).to_lowercase().contains(&wanted)
        };
        let all = (0..).zip(&self.history.operations);
        all.filter(|(_, operation)| matches(operation)).map(|(place, _)| place).collect()
    }

    /// Returns the number of operations.
    pub(crate) fn size(&self) -> usize {
        self.history.operations.len()
    }

    /// Finds the key with this name. `None` stands for operations without a key.
    fn key_named(&self, name: Option<&str>) -> Result<Option<Key>, Problem> {
        let has_name =
            |key: &Option<Key>| key.map(|key| key_name(&self.history, key)).as_deref() == name;
        let has_none = self.history.operations.iter().any(|one| one.key.is_none());
        let keys = keys_in_order(&self.history).into_iter().map(Some);
        keys.chain(has_none.then_some(None)).find(has_name).ok_or_else(|| {
            let name = name.unwrap_or("no key").to_owned();
            Problem::Unknown { what: "key", name, nearest: None }
        })
    }

    /// Finds the states of the object before and after the operations of one key.
    pub(crate) fn states(
        &self,
        key: Option<&str>,
        options: &JudgeOptions<'_>,
    ) -> Result<StatesView, Problem> {
        let all = (self.key_named(key)?, |_| true);
        StatesView::of(&self.history, self.object()?, all, options).ok_or_else(|| {
            let message = "no order of this key's operations was found within the limits, or the \
                           object cannot describe its states";
            Problem::TooMuch(message.to_owned())
        })
    }

    /// Judges the operations of one key without the other keys. `None` stands for operations without a
    /// key.
    pub(crate) fn judge(
        &self,
        key: Option<&str>,
        options: &JudgeOptions<'_>,
    ) -> Result<JudgedKey, Problem> {
        let places = places_of_key(&self.history, self.key_named(key)?);
        let part = self.history.part(&places);
        let decided = self.object()?.decide(&part, options);
        let mut judgement = decided.map_err(|misuse| Problem::Malformed(misuse.problem))?;
        let short = explanations::explain(
            &mut judgement,
            self.object()?,
            &part,
            options,
            self.words.operation,
        );
        let mut explanation = Explanation::of(&part, &judgement, short.as_ref(), &self.words);
        let (verdict, reason) = verdict(&part, &judgement.answer);
        // The judge saw only the operations of this key, and numbered them from 0. Its indices are translated
        // to indices in the whole recording.
        let mut answer = judgement.answer;
        let named: Vec<&mut Vec<u32>> = match &mut answer {
            Answer::Linearizable(orders) => orders.iter_mut().collect(),
            Answer::NotLinearizable(core) => vec![&mut core.operations],
            _ => Vec::new(),
        };
        let rows = explanation.iter_mut().flat_map(|explanation| &mut explanation.rows);
        let named = named.into_iter().chain(rows.map(|row| &mut row.operations));
        named.flatten().for_each(|id| *id = places[*id as usize]);
        let core = core_view(&self.history, &answer, &self.words, &self.timeline);
        let core = core.map(|core| core.with_reason(short.as_ref()));
        let orders = match answer {
            Answer::Linearizable(orders) => Some(orders),
            _ => None,
        };
        let key = key.map(str::to_owned);
        Ok(JudgedKey { schema: SCHEMA, key, verdict, reason, core, explanation, orders })
    }
}

/// Converts keys and nodes to the numbers by which the page refers to them.
struct KeyAndNodeNumbers {
    keys: Vec<i32>,
    nodes: Vec<Text>,
    by_node: HashMap<Text, i32>,
}

impl KeyAndNodeNumbers {
    fn new(history: &History) -> KeyAndNodeNumbers {
        let mut keys = vec![-1; history.names.keys()];
        for (key, number) in keys_in_order(history).into_iter().zip(0..) {
            keys[key.index()] = number;
        }
        KeyAndNodeNumbers { keys, nodes: Vec::new(), by_node: HashMap::new() }
    }

    fn key(&self, key: Key) -> i32 {
        self.keys[key.index()]
    }

    fn node(&mut self, node: Text) -> i32 {
        *self.by_node.entry(node).or_insert_with(|| {
            self.nodes.push(node);
            self.nodes.len() as i32 - 1
        })
    }
}
