//! Explains a property that has found a register's [`History`] not linearizable, without any code in the protocol.
//!
//! The type of the auxiliary history is unknown here, and can contain several histories with values of any type.
//! Therefore the histories are read from its serialized form, with a text for each value.

use checker::system::{Place, Witness};
use serde_content::{Data, Number, Value};

use crate::register_histories::{Call, History, Register, unexplained};
use crate::view::default_texts::{Tree, text};

/// Function that finds the step after which a condition on the auxiliary history is true, and gives it this text.
pub(crate) type FindStep<'a> = &'a dyn Fn(&str, &dyn Fn(&Tree) -> bool) -> Place;

/// Names the answers that contradict each other, in the first history within `aux` that is not linearizable for this
/// kind of register. Returns `None` if there is no such history.
pub(crate) fn explain(aux: &Tree, register: Register, find_step: FindStep<'_>) -> Option<Witness> {
    let mut all = histories(aux).into_iter();
    let (path, history) = all.find(|(_, history)| !history.is_linearizable(register))?;
    unexplained(&history, register, |name, call, read| {
        let answer = match call {
            Call::Put(value) => format!("put {value}: ok"),
            Call::Get => format!("get: {}", read.as_deref().unwrap_or("nothing")),
        };
        let has_returned = |aux: &Tree| {
            histories(aux).iter().any(|(at, earlier)| *at == path && earlier.has_returned(name))
        };
        (find_step(&answer, &has_returned), answer)
    })
}

/// Finds all histories within a value. Each has a path of field names, keys and indices, which identifies it in the
/// other states of a run.
fn histories(value: &Tree) -> Vec<(String, History<String>)> {
    if let Some(history) = history(value) {
        return vec![(String::new(), history)];
    }
    let within = |(name, part): (String, &Tree)| {
        histories(part).into_iter().map(move |(path, history)| (format!("{name}/{path}"), history))
    };
    parts(value).into_iter().flat_map(within).collect()
}

/// Returns the values directly within a value, each with its field name, key or index.
fn parts(value: &Tree) -> Vec<(String, &Tree)> {
    fn numbered(items: &[Tree]) -> Vec<(String, &Tree)> {
        items.iter().enumerate().map(|(index, item)| (index.to_string(), item)).collect()
    }
    let data = match value {
        Value::Seq(items) | Value::Tuple(items) => return numbered(items),
        Value::Option(Some(inner)) => return numbered(std::slice::from_ref(inner)),
        Value::Map(entries) => {
            return entries.iter().map(|(key, value)| (text(key), value)).collect();
        }
        Value::Struct(inner) => &inner.data,
        Value::Enum(inner) => &inner.data,
        _ => return Vec::new(),
    };
    match data {
        Data::Unit => Vec::new(),
        Data::NewType { value } => numbered(std::slice::from_ref(value)),
        Data::Tuple { values } => numbered(values),
        Data::Struct { fields } => {
            fields.iter().map(|(name, value)| (name.to_string(), value)).collect()
        }
    }
}

/// Reads a serialized [`History`]; `None` if the value has another form.
fn history(value: &Tree) -> Option<History<String>> {
    let mut history = History::default();
    for moment in list(value, "moments")? {
        for called in list(moment, "called")? {
            let (name, value) = operation(called)?;
            history.call(name, value.map_or(Call::Get, Call::Put));
        }
        for returned in list(moment, "returned")? {
            let (name, read) = operation(returned).filter(|(name, _)| history.has_called(*name))?;
            history.returns(name, read);
        }
    }
    Some(history)
}

/// Returns the items in a field of a struct, if this field is a list.
fn list<'a>(value: &'a Tree, field: &str) -> Option<&'a [Tree]> {
    match parts(value).into_iter().find(|(name, _)| name == field)? {
        (_, Value::Seq(items)) => Some(items),
        _ => None,
    }
}

/// Reads a call or a return: the number of the operation, and the value that a put writes or a get has read.
fn operation(pair: &Tree) -> Option<(u8, Option<String>)> {
    let Value::Tuple(pair) = pair else { return None };
    let [Value::Number(Number::U8(name)), content] = &pair[..] else { return None };
    Some((*name, parts(content).first().map(|(_, value)| text(value))))
}
