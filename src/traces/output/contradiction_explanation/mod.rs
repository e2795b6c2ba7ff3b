//! Explains in sentences why a few operations cannot be ordered: which of them returned before others were
//! called, and which could have written the values that were read.

mod appended_texts;
mod counter;
mod reads_from_faulty_nodes;
mod two_register_values;

use consistency::judge::{found_by, written_by};
use explanations::ShortReason;
use history::{FailedCas, Function, History, Key, Operation, Outcome, Value, WarningKind};
use linearize::Core;

/// Returns the letter by which an explanation refers to an operation: A to Z, then A1 to Z1, and so on.
pub(crate) fn label(index: usize) -> String {
    let letter = char::from(b'A' + (index % 26) as u8);
    if index < 26 { letter.to_string() } else { format!("{letter}{}", index / 26) }
}

/// Describes an operation and its result in a few words, such as `read = 3`.
pub(crate) fn describe(history: &History, operation: &Operation) -> String {
    if let Some(text) = history.description(operation) {
        return text;
    }
    if history.steps(operation).is_some() {
        return consistency::isolation::describe(history, operation);
    }
    let show = |value: Value| shortened(history.names.show(value).to_string());
    let name = operation.function.name(&history.names);
    if operation.function == Function::Cas
        && let Some((from, to)) = history.names.pair(operation.argument)
    {
        let refusal = history.names.refusal(operation.result);
        let outcome = match (is_failed(operation), refusal, operation.result) {
            (true, Some(error), _) => format!(", refused: {error}"),
            (true, None, Value::Nil) => ", failed".to_owned(),
            (true, None, found) => format!(", failed: found {}", show(found)),
            _ => String::new(),
        };
        return format!("cas {} → {}{outcome}", show(from), show(to));
    }
    if let Some(previous) = history.names.previous(operation.result) {
        return format!("getset {} = {}", show(operation.argument), show(previous));
    }
    let argument = match operation.argument {
        Value::Nil if operation.function != Function::Write => String::new(),
        argument => format!(" {}", show(argument)),
    };
    let is_echo = name == Function::TRANSFER && operation.result == operation.argument;
    let is_answer = operation.result != Value::Nil && !is_echo || has_result(operation.function);
    match operation.outcome {
        Outcome::Ok { .. } if is_answer => format!("{name}{argument} = {}", show(operation.result)),
        Outcome::Ok { .. } => format!("{name}{argument}"),
        Outcome::Failed { .. } => format!("{name}{argument}, failed"),
        Outcome::Pending => format!("{name}{argument}, pending"),
    }
}

/// Shortens a long value: keeps its beginning and its end, and replaces the rest by `…`.
fn shortened(shown: String) -> String {
    base::terminal::without_middle(&shown, 70, 26)
}

fn is_failed(operation: &Operation) -> bool {
    matches!(operation.outcome, Outcome::Failed { .. })
}

/// Whether a function returns a result that says something even if it is nil. For example, a queue that
/// returns nil was empty.
fn has_result(function: Function) -> bool {
    matches!(
        function,
        Function::Read
            | Function::Contains
            | Function::Dequeue
            | Function::Drain
            | Function::Pop
            | Function::DeleteMin
    )
}

/// Largest number of operations that are listed and explained one by one. Their drawing then fills a screen.
pub(crate) const MOST_EXPLAINED: usize = 40;

/// Text for more than [`MOST_EXPLAINED`] operations that contradict each other. Reports replace it by a
/// [`ShortReason`].
const MANY: &str = "There are too many operations to explain how they contradict each other.";

/// Explains in sentences why the operations of a core cannot be ordered. The core of a contradiction is a
/// small set of operations that contradict each other, whatever the results of all other operations were.
pub(crate) fn explain(history: &History, core: &Core) -> Vec<String> {
    let (is_by_element, is_minimal) = (core.is_by_element, core.is_minimal);
    let core = &core.operations[..];
    let operations: Vec<&Operation> =
        core.iter().map(|&place| &history.operations[place as usize]).collect();
    if operations.len() > MOST_EXPLAINED {
        return vec![MANY.to_owned()];
    }
    // A process can call an operation at exactly the time at which its previous operation returned. The first
    // operation then precedes the second one, but only if every process of the recording waits for a return
    // before its next call.
    let is_waiting = history.warnings.iter().all(|warning| warning.kind != WarningKind::Overlap);
    let precedes = |one: &Operation, other: &Operation| {
        one.precedes(other) && (is_waiting || one.end() < other.call)
    };
    let mut sentences = precedence(&operations, precedes);
    let contradiction = Contradiction { history, core, operations: &operations };
    if let Some(counts) = counter::sentences(&contradiction) {
        sentences.extend(counts);
    } else if let Some(texts) = appended_texts::sentences(&contradiction, &precedes) {
        sentences = texts;
    } else if let Some(values) = two_register_values::sentences(&contradiction, &precedes) {
        sentences = values;
    } else {
        for value in observed_values(history, &operations) {
            let writers = || writers(history, core, &operations, value);
            sentences.push(overwritten_value(&contradiction, value).unwrap_or_else(writers));
        }
    }
    let name = |place| label(core.iter().take_while(|other| **other != place).count());
    if let Some(difference) = ShortReason::difference(history, core, &name) {
        sentences.insert(0, format!("{difference}."));
    }
    sentences.extend(excluded_values(history, &operations));
    sentences.push(match operations.len() {
        2.. if !is_minimal => {
            "Therefore these operations cannot be ordered. Some of them may be unnecessary for the \
             contradiction.".to_owned()
        }
        _ if is_by_element => {
            "Therefore the operations on these elements cannot be ordered, whatever happened to all \
             other elements. If any one of these elements is left out, the operations on the others \
             can be ordered."
                .to_owned()
        }
        1 => "Therefore there is no moment at which A can have taken effect.".to_owned(),
        _ => {
            "Therefore no order of these operations respects these times and is allowed by the \
             object. If any one of these operations is left out, the others can be ordered."
                .to_owned()
        }
    });
    sentences.extend(reads_from_faulty_nodes::sentences(&contradiction));
    sentences
}

/// Operations that contradict each other, and the history that contains them.
struct Contradiction<'a> {
    history: &'a History,
    /// Indices of the operations in the history.
    core: &'a [u32],
    operations: &'a [&'a Operation],
}

/// Says which operations returned before others were called. Leaves out pairs that follow from other pairs.
fn precedence(
    operations: &[&Operation],
    precedes: impl Fn(&Operation, &Operation) -> bool,
) -> Vec<String> {
    let precedes = |a: usize, b: usize| precedes(operations[a], operations[b]);
    let all = 0..operations.len();
    let mut sentences = Vec::new();
    for after in all.clone() {
        let direct = |&before: &usize| {
            precedes(before, after)
                && !all.clone().any(|between| precedes(before, between) && precedes(between, after))
        };
        let before: Vec<_> = all.clone().filter(direct).map(label).collect();
        if !before.is_empty() {
            let names: Vec<_> = before.iter().map(String::as_str).collect();
            let names = crate::shared::output::formatting::and(&names);
            sentences.push(format!("{names} returned before {} was called.", label(after)));
        }
    }
    sentences
}

/// Returns the different values that these operations found in registers, in the order of the operations.
fn observed_values(history: &History, operations: &[&Operation]) -> Vec<Value> {
    let mut values = Vec::new();
    for operation in operations {
        let value = match operation.function {
            Function::Cas if !is_failed(operation) => {
                history.names.pair(operation.argument).map(|(from, _)| from)
            }
            _ => observed_value(history, operation),
        };
        if let Some(value) = value.filter(|value| !values.contains(value)) {
            values.push(value);
        }
    }
    values
}

/// Returns the value that an operation found in a register, if the operation returned this value. A failed
/// compare-and-set can also return the value that it found.
fn observed_value(history: &History, operation: &Operation) -> Option<Value> {
    let is_told = match operation.function {
        Function::Write => return history.names.previous(operation.result),
        Function::Read => !matches!(operation.result, Value::List(_)),
        Function::Cas => is_observed(history, operation) && operation.result != Value::Nil,
        _ => false,
    };
    is_told.then_some(operation.result)
}

/// Whether an operation is a failed compare-and-set whose failure proves that the register did not have the
/// expected value.
fn is_observed(history: &History, operation: &Operation) -> bool {
    operation.function == Function::Cas
        && is_failed(operation)
        && history.conventions.failed_cas == FailedCas::Observed
}

/// Explains the failed compare-and-sets that do not return the value that they found. Each of them only shows
/// that the register did not have the expected value at some moment.
fn excluded_values(history: &History, operations: &[&Operation]) -> Vec<String> {
    let silent = operations
        .iter()
        .enumerate()
        .filter(|(_, operation)| is_observed(history, operation) && operation.result == Value::Nil);
    let sentence = |(index, operation): (usize, &&Operation)| {
        let (expected, _) = history.names.pair(operation.argument)?;
        let (name, expected) = (label(index), history.names.show(expected));
        Some(format!(
            "{name} failed, so at some moment between its call and its return the value was not {expected}."
        ))
    };
    silent.filter_map(sentence).collect()
}

/// Whether an operation writes this value, or may have written it.
fn writes(history: &History, operation: &Operation, value: Value) -> bool {
    !is_failed(operation) && written_by(history, operation) == Some(value)
}

/// Explains that a value was overwritten before it was read: another write followed the only write of the
/// value, and returned before the read was called. Returns `None` if this is not the case.
fn overwritten_value(contradiction: &Contradiction<'_>, value: Value) -> Option<String> {
    let Contradiction { history, core, operations } = *contradiction;
    let key = operations.first()?.key;
    let mut all = history.operations.iter().zip(0_u32..).filter(|(other, place)| {
        other.key == key && writes(history, other, value) && !core.contains(place)
    });
    let own: Vec<usize> =
        (0..operations.len()).filter(|&i| writes(history, operations[i], value)).collect();
    let ([writer], None) = (&own[..], all.next()) else { return None };
    if history.conventions.initial == value {
        return None;
    }
    let sees = |operation: &Operation| observed_value(history, operation) == Some(value);
    let is_other_write = |operation: &Operation| {
        matches!(operation.function, Function::Write | Function::Delete)
            && matches!(operation.outcome, Outcome::Ok { .. })
            && !writes(history, operation, value)
    };
    let indices = || 0..operations.len();
    let (reader, other) = indices()
        .filter(|&reader| sees(operations[reader]))
        .flat_map(|reader| indices().map(move |other| (reader, other)))
        .find(|&(reader, other)| {
            is_other_write(operations[other])
                && operations[*writer].precedes(operations[other])
                && operations[other].precedes(operations[reader])
        })?;
    let saw = if operations[reader].function == Function::Read { "returned" } else { "found" };
    let [reader, writer, other] = [reader, *writer, other].map(label);
    Some(format!(
        "{reader} {saw} {}, which only {writer} writes. {other} had overwritten it: {other} was called \
         after {writer} had returned, and had returned before {reader} was called.",
        history.names.show(value),
    ))
}

/// Finds a written value that looks like `shown` but has another type, such as the text "6" for the number 6.
/// Mixing them up is a common mistake of the program that made the recording.
fn similar_value(history: &History, key: Option<Key>, shown: &str) -> Option<String> {
    let bare = |shown: &str| shown.trim_matches('"').to_owned();
    let written = history.operations.iter().filter(|operation| operation.key == key);
    let mut written = written.map(|operation| history.names.show(operation.argument).to_string());
    written.find(|other| other != shown && bare(other) == bare(shown))
}

/// Says which operations write `value`, and why none of them explains that another operation read or found
/// this value.
fn writers(history: &History, core: &[u32], operations: &[&Operation], value: Value) -> String {
    let shown = history.names.show(value).to_string();
    let key = operations.first().and_then(|operation| operation.key);
    let last = operations.iter().map(|operation| operation.end()).max().unwrap_or(0);
    let own: Vec<_> = (0..operations.len())
        .filter(|&index| writes(history, operations[index], value))
        .map(label)
        .collect();
    let others = history.operations.iter().enumerate().filter(|(place, operation)| {
        operation.key == key
            && writes(history, operation, value)
            && !core.contains(&(*place as u32))
    });
    let (in_time, late): (Vec<_>, Vec<_>) = others.partition(|(_, other)| other.call <= last);
    let is_initial = history.conventions.initial == value;
    let own = own.iter().map(String::as_str).collect::<Vec<_>>();
    let lines = |others: &[(usize, &Operation)]| {
        let lines: Vec<_> =
            others.iter().take(3).map(|(place, _)| recorded_line(history, *place)).collect();
        let more = if others.len() > 3 { ", …" } else { "" };
        format!("{}{more}", lines.join(", "))
    };
    let initially = if is_initial { "is the initial value" } else { "is not the initial value" };
    let replacers = replacers(history, operations, value);
    match (own.is_empty(), in_time.is_empty(), late.is_empty()) {
        (true, true, true) if is_initial => {
            format!("{shown} is the initial value, and nobody writes it.")
        }
        (true, true, true) => {
            if let Some(failed) = failed_write(history, key, value) {
                return format!(
                    "{shown} is written only by the operation on {}, which is recorded as `fail`: it \
                     certainly took no effect. An operation that timed out has to be recorded as `info`.",
                    recorded_line(history, failed)
                );
            }
            let similar_value = similar_value(history, key, &shown);
            let similar_value = similar_value.map_or(String::new(), |similar_value| {
                format!(" The similar value {similar_value} has another type.")
            });
            format!("{shown} is not the initial value, and nobody writes it.{similar_value}")
        }
        (true, true, false) => format!(
            "{shown} {initially}, and the operations that write it ({}) were called after these \
             operations had returned.",
            lines(&late)
        ),
        (false, true, _) => {
            let also = if is_initial { ", and is also the initial value" } else { "" };
            let until = if late.is_empty() { "" } else { " until these operations had returned" };
            format!(
                "{shown} is written only by {}{until}{also}.",
                crate::shared::output::formatting::and(&own)
            )
        }
        (true, false, _) if !is_initial && replacers.len() > in_time.len() => {
            let replacers: Vec<_> = replacers.iter().map(String::as_str).collect();
            let times = in_time.len();
            format!(
                "{} each replaced {shown}, which is written only {} ({}).",
                crate::shared::output::formatting::and(&replacers),
                if times == 1 { "once".to_owned() } else { format!("{times} times") },
                lines(&in_time)
            )
        }
        (_, false, _) => format!(
            "{shown} {initially}. Operations write this value ({}), but never at a moment that \
             would explain these results.",
            lines(&in_time)
        ),
    }
}

/// Returns the letters of the operations that found a value and replaced it by another one.
fn replacers(history: &History, operations: &[&Operation], value: Value) -> Vec<String> {
    let takes = |operation: &Operation| {
        matches!(operation.outcome, Outcome::Ok { .. })
            && found_by(history, operation) == Some(value)
            && written_by(history, operation).is_some_and(|written| written != value)
    };
    (0..operations.len()).filter(|&index| takes(operations[index])).map(label).collect()
}

/// Finds a write of this value that is recorded as failed.
fn failed_write(history: &History, key: Option<Key>, value: Value) -> Option<usize> {
    history.operations.iter().position(|operation| {
        let is_write = match operation.function {
            Function::Write => operation.argument == value,
            Function::Cas => {
                history.names.pair(operation.argument).is_some_and(|(_, to)| to == value)
            }
            _ => false,
        };
        is_write && operation.key == key && is_failed(operation)
    })
}

/// Returns the line on which an operation is recorded. An operation without a line is the assumed write of an
/// initial value, which took effect before the recording began.
fn recorded_line(history: &History, place: usize) -> String {
    if history.operations[place].line == 0 {
        "before the recording began".to_owned()
    } else {
        format!("line {}", history.line_of(place))
    }
}

#[cfg(test)]
mod tests {
    use formats::{Options, Source};

    use super::{Contradiction, reads_from_faulty_nodes, shortened};

    /// Returns the sentences about faults in the explanation of a stale read. The read misses a write that
    /// lasts from second 2 to second 3, and node n2 answers the read at second 5. `faults` has the name of
    /// each fault, the affected nodes as JSON, and the second in which the fault begins.
    fn sentences_about(faults: &[(&str, &str, u64)]) -> Vec<String> {
        let fault = |(name, detail, at): &(&str, &str, u64)| {
            let at = at * 1_000_000_000;
            format!(
                r#"{{"process":"nemesis","f":"{name}","value":{detail},"type":"info","invoke":{at}}}"#
            )
        };
        let mut lines: Vec<String> = faults.iter().map(fault).collect();
        lines.extend([
            r#"{"process":1,"f":"write","value":0,"type":"ok","invoke":0,"return":1}"#.to_owned(),
            r#"{"process":1,"f":"write","value":7,"type":"ok","invoke":2000000000,"return":3000000000}"#.to_owned(),
            r#"{"process":2,"f":"read","result":0,"type":"ok","invoke":5000000000,"return":5100000000,"node":"n2"}"#.to_owned(),
        ]);
        let source = Source::bytes("faults", lines.join("\n"));
        let history = formats::read([source], &Options::default()).expect("it can be read");
        let operations: Vec<_> = history.operations.iter().collect();
        let core = [0, 1, 2];
        reads_from_faulty_nodes::sentences(&Contradiction {
            history: &history,
            core: &core,
            operations: &operations,
        })
    }

    #[test]
    fn an_explanation_names_faults_that_can_have_hidden_a_write() {
        let over = sentences_about(&[("partition", r#""n2""#, 1), ("heal", "null", 4)]);
        assert_eq!(
            over,
            ["C came from n2, which had been separated from other nodes from 1.00 to 4.00 s."]
        );
        let moment = sentences_about(&[("kill", r#"["n2"]"#, 4)]);
        assert_eq!(
            moment,
            ["C came from n2, which was down at 4.00 s; the end of this fault is not recorded."]
        );
        let lasting =
            sentences_about(&[("start-pause", r#"["n1","n2"]"#, 4), ("stop-pause", "null", 6)]);
        assert_eq!(lasting, ["C came from n2, which was paused from 4.00 to 6.00 s."]);
        for unrelated in [
            [("partition", r#""n2""#, 0), ("heal", "null", 1)],
            [("partition", r#""n1""#, 1), ("heal", "null", 4)],
            [("partition", r#""all but n2""#, 1), ("heal", "null", 4)],
            [("partition", r#"[["n1"],["n2","n3"]]"#, 1), ("heal", "null", 4)],
        ] {
            assert_eq!(sentences_about(&unrelated), [""; 0], "{unrelated:?}");
        }
    }

    #[test]
    fn a_long_value_is_shortened_in_the_middle() {
        assert_eq!(shortened("ä".repeat(95)), "ä".repeat(95));
        let long = shortened(format!("a{}z", "ü".repeat(500)));
        assert!(long.starts_with("aü") && long.ends_with("üz") && long.chars().count() < 100);
    }
}
