//! Plume's text format: a line such as `r(key,value,session,transaction)` for each step, and no times. The lines of
//! transactions may be mixed, and a session has its transactions in the order of their first lines.

use rustc_hash::FxHashMap;

use crate::bytes::text_decoding::Input;
use crate::error::{Problem, ProblemAtLine};
use crate::history_builder::{HistoryBuilder, call};
use history::{Function, Names, Operation, Outcome, Step, Value, short};

const INITIAL: Value = Value::Int(0);
/// The number that all aborted transactions share.
const ABORTED: i128 = -1;

/// Whether a text begins like a step.
pub(crate) fn is_step(text: &[u8]) -> bool {
    matches!(text.trim_ascii_start(), [b'r' | b'w', b'(', ..])
}

/// Consecutive lines of one transaction.
struct Run {
    session: i128,
    transaction: i128,
    line: u32,
}

/// The transactions of one file.
#[derive(Default)]
struct Transactions {
    /// For the number of a transaction, its index in the history.
    places: FxHashMap<i128, usize>,
    /// For the index of a transaction, the steps after its first run.
    continued: FxHashMap<usize, Vec<Step>>,
}

pub(crate) fn read(
    input: &mut Input,
    builder: &mut HistoryBuilder<'_>,
) -> Result<(), ProblemAtLine> {
    let (mut all, mut run, mut steps) = (Transactions::default(), None::<Run>, Vec::new());
    let first = builder.history.operations.len();
    builder.usual_initial = Some(INITIAL);
    while let Some((length, whole)) = input.next_line()? {
        let (text, line) = (input.window()[..length].trim_ascii(), input.line());
        if !text.is_empty() {
            let [key, value, session, transaction] = fields(text).ok_or_else(|| {
                let found = short(&String::from_utf8_lossy(text));
                let expected = "r(key,value,session,transaction) or w(…) with four whole numbers";
                Problem::syntax(format!("expected {expected}, not `{found}`")).at(line)
            })?;
            if let Some(ended) =
                run.take_if(|run| (run.session, run.transaction) != (session, transaction))
            {
                all.add(&ended, &steps, builder)?;
                steps.clear();
            }
            run.get_or_insert(Run { session, transaction, line });
            let (key, value) = (value_of(key, builder.names()), value_of(value, builder.names()));
            let key = builder.names().intern_key(key);
            steps.push(match text[0] {
                b'r' if transaction == ABORTED => Step::unanswered(key),
                b'r' => Step::read(key, value),
                _ => Step::write(key, value),
            });
        }
        input.consume(whole, 1);
    }
    run.map_or(Ok(()), |last| all.add(&last, &steps, builder))?;
    let history = &mut builder.history;
    for (place, rest) in all.continued {
        let begun = history.operations[place];
        let steps = [history.steps(&begun).unwrap_or_default(), &rest].concat();
        history.operations[place] = history.transaction(begun, &steps);
    }
    leave_out_initial_state(first, builder);
    Ok(())
}

impl Transactions {
    fn add(
        &mut self,
        run: &Run,
        steps: &[Step],
        builder: &mut HistoryBuilder<'_>,
    ) -> Result<(), ProblemAtLine> {
        let session = value_of(run.session, builder.names());
        let (process, new) =
            (builder.names().intern_process(session), builder.history.operations.len());
        let is_aborted = run.transaction == ABORTED;
        let place =
            if is_aborted { new } else { *self.places.entry(run.transaction).or_insert(new) };
        match builder.history.operations.get(place) {
            Some(begun) if begun.process == process => {
                self.continued.entry(place).or_default().extend(steps)
            }
            Some(Operation { line, .. }) => {
                let number = run.transaction;
                let text = format!(
                    "transaction {number} has another session in line {line}; each transaction needs a number of its own"
                );
                return Err(Problem::syntax(text).at(run.line));
            }
            None => {
                let (from, at) = builder.positions(run.line);
                let outcome = if is_aborted { Outcome::Failed { at } } else { Outcome::Ok { at } };
                let called = call(process, Function::Read, Value::Nil, from, run.line);
                let transaction =
                    builder.history.transaction(Operation { outcome, ..called }, steps);
                builder.history.operations.push(transaction);
            }
        }
        Ok(())
    }
}

#[inline]
fn fields(line: &[u8]) -> Option<[i128; 4]> {
    let [b'r' | b'w', b'(', rest @ ..] = line else { return None };
    let (key, rest) = number(rest, b',')?;
    let (value, rest) = number(rest, b',')?;
    let (session, rest) = number(rest, b',')?;
    let (transaction, rest) = number(rest, b')')?;
    rest.is_empty().then_some([key, value, session, transaction])
}

/// Returns the number before `end`, and the text after it.
#[inline(always)]
fn number(text: &[u8], end: u8) -> Option<(i128, &[u8])> {
    let (mut length, mut plain) = (0, 0_u64);
    while let Some(digit @ b'0'..=b'9') = text.get(length) {
        (length, plain) =
            (length + 1, plain.wrapping_mul(10).wrapping_add(u64::from(digit - b'0')));
    }
    if (1..=18).contains(&length) && text.get(length) == Some(&end) {
        return Some((plain.into(), &text[length + 1..]));
    }
    let length = memchr::memchr(end, text)?;
    Some((str::from_utf8(&text[..length]).ok()?.trim().parse().ok()?, &text[length + 1..]))
}

/// Numbers can be hashes of 64 bits without a sign, which become texts.
#[inline]
fn value_of(number: i128, names: &mut Names) -> Value {
    number.try_into().map_or_else(|_| Value::Text(names.intern(&number.to_string())), Value::Int)
}

/// Some tools write the initial state as the first or the last transaction of a file. As an ordinary transaction, it
/// could explain any stale read of 0. `first` is the index of the file's first transaction.
fn leave_out_initial_state(first: usize, builder: &mut HistoryBuilder<'_>) {
    let history = &builder.history;
    let steps = |place: usize| history.steps(&history.operations[place]).unwrap_or_default().iter();
    let writes_0 = |step: &Step| step.is_change() && step.value() == INITIAL;
    let committed = (first..history.operations.len())
        .filter(|&place| matches!(history.operations[place].outcome, Outcome::Ok { .. }));
    let is_initial = |&place: &usize| {
        let process = history.operations[place].process;
        steps(place).all(writes_0)
            && history.operations[..place].iter().all(|other| other.process != process)
            && committed.clone().all(|other| other == place || !steps(other).any(writes_0))
    };
    let mut ends = committed.clone().take(1).chain(committed.clone().next_back());
    if let Some(place) = ends.find(is_initial).filter(|_| builder.options.initial.is_none()) {
        let line = builder.history.operations.remove(place).line;
        let message = "the only transaction that writes 0 counts as the initial state; with --initial 0, it is an \
                       ordinary one";
        builder.notice(message, line);
    }
}
