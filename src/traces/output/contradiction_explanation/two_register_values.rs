//! Explains a contradiction between two values of a register, each of which was written only once. The times
//! of the operations show that the register had each value before the other one.

use history::{Function, Operation, Outcome, Value};

use super::{Contradiction, label, observed_value, observed_values, writes};

/// An operation that shows at which time the register had a value: an operation of the contradiction, or the
/// only write of the value.
struct Member<'a> {
    operation: &'a Operation,
    name: String,
    /// Whether a sentence may say that this operation had returned before another one was called. False for a
    /// pending operation, which has not returned, and for a write that is not one of the contradicting
    /// operations, because the contradiction does not depend on its return.
    is_of_core: bool,
}

/// Explains that a register had each of two values before the other one. Returns `None` if the operations
/// contradict each other for another reason.
pub(super) fn sentences(
    contradiction: &Contradiction<'_>,
    precedes: &impl Fn(&Operation, &Operation) -> bool,
) -> Option<Vec<String>> {
    let history = contradiction.history;
    let values = observed_values(history, contradiction.operations);
    // Sentences about two values cannot explain a contradiction between more values.
    let &[one, other] = &values[..] else { return None };
    let (ones, others) = (members(contradiction, one)?, members(contradiction, other)?);
    let before = |first: &[Member<'_>], then: &[Member<'_>]| {
        let mut pairs = first.iter().flat_map(|x| then.iter().map(move |y| (x, y)));
        let pair = pairs.find(|(x, y)| x.is_of_core && precedes(x.operation, y.operation))?;
        Some((pair.0.name.clone(), pair.1.name.clone()))
    };
    let (first, then) = (before(&ones, &others)?, before(&others, &ones)?);
    let show = |value: Value| history.names.show(value).to_string();
    let sentence = |(early, late): (String, String), value: Value, next: Value| {
        format!(
            "{early} had returned when {late} was called, so the register had the value {} before \
             {}.",
            show(value),
            show(next)
        )
    };
    Some(vec![
        sentence(first, one, other),
        sentence(then, other, one),
        "But each of these values is written only once, so the register cannot have had one of them \
         a second time.".to_owned(),
    ])
}

/// Returns the operations of the contradiction that wrote or read a value, and the write of the value if it
/// is not among them. Returns `None` if the value was not written exactly once.
fn members<'a>(contradiction: &Contradiction<'a>, value: Value) -> Option<Vec<Member<'a>>> {
    let history = contradiction.history;
    let key = contradiction.operations.first()?.key;
    let all = history.operations.iter().enumerate();
    let mut writers = all.filter(|(_, other)| other.key == key && writes(history, other, value));
    let (place, writer) = writers.next()?;
    let is_plain = writer.function == Function::Write && writers.next().is_none();
    if !is_plain || history.conventions.initial == value {
        return None;
    }
    let own = contradiction.operations.iter().zip(contradiction.core).enumerate();
    let mut members: Vec<Member<'a>> = own
        .filter(|(_, (operation, core))| {
            **core as usize == place || observed_value(history, operation) == Some(value)
        })
        .map(|(index, (operation, _))| Member {
            operation,
            name: label(index),
            is_of_core: !matches!(operation.outcome, Outcome::Pending),
        })
        .collect();
    if !contradiction.core.contains(&(place as u32)) {
        let shown = history.names.show(value);
        let name = match writer.line {
            0 => format!("the write of {shown}"),
            _ => format!("the write of {shown} (line {})", history.line_of(place)),
        };
        members.push(Member { operation: writer, name, is_of_core: false });
    }
    Some(members)
}
