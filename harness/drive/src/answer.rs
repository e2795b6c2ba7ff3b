//! The lines that go to and from an adapter: builds questions, and reads answers.

use adapter::client::{Defect, Fault};
use base::answers::{error_text, is_log_line};
use base::line_process::excerpt;
use base::spelling;
use registry::{EventView, Instance};
use serde_json::{Map, Value, json};

/// Returns the question that starts all servers.
pub(crate) fn begin(instance: &dyn Instance, servers: &[String]) -> Value {
    let bounds = instance.bounds().into_iter().map(|(name, value)| (name.to_owned(), json!(value)));
    json!({
        "do": "begin",
        "protocol": instance.protocol(),
        "scope": instance.scope(),
        "servers": servers,
        "bounds": bounds.collect::<Map<_, _>>(),
    })
}

/// Returns the question for an event. `id` is the adapter's own name for a delivered message.
pub(crate) fn question(event: &EventView, id: Option<&Value>) -> Value {
    let (at, message, detail) = (&event.actor, &event.message, &event.detail);
    match (event.kind.as_str(), id) {
        ("deliver" | "duplicate", Some(id)) => {
            json!({"do": "deliver", "at": at, "from": event.from, "id": id, "message": message})
        }
        ("deliver" | "duplicate", None) => {
            json!({"do": "deliver", "at": at, "from": event.from, "message": message})
        }
        ("timeout", _) => json!({"do": "timeout", "at": at, "timer": detail}),
        ("client", _) => json!({"do": "command", "at": at, "message": message}),
        ("random", _) => {
            let part = |index: usize| detail.as_ref().and_then(|pair| pair.get(index));
            json!({"do": "choose", "at": at, "key": part(0), "value": part(1)})
        }
        (kind, _) => json!({"do": kind, "at": at}),
    }
}

/// Returns the word for the cause of an answer: the kind of the message, timer or choice in the question, or else the
/// question's `do`.
pub(crate) fn cause(question: &Value) -> String {
    let subject = ["message", "timer", "key", "do"].iter().filter_map(|field| question.get(field));
    subject.filter_map(kind_of).next().map(as_word).unwrap_or_default()
}

/// Returns the name of a variant, whose JSON is this name or an object with one field. `None` for other values.
pub(crate) fn kind_of(value: &Value) -> Option<&str> {
    match value {
        Value::String(name) => Some(name),
        Value::Object(fields) if fields.len() == 1 => fields.keys().next().map(String::as_str),
        _ => None,
    }
}

/// Replaces the characters of a name that would end a word in a file of rules.
pub(crate) fn as_word(name: &str) -> String {
    let is_plain = |c: char| !c.is_whitespace() && !c.is_control() && c != '#';
    let word: String = name.chars().map(|c| if is_plain(c) { c } else { '_' }).collect();
    if word.is_empty() { "_".to_owned() } else { word }
}

/// The parts of an answer that the format defines. `None` stands for a part that the adapter has left out.
pub(crate) struct Answer<'a> {
    pub(crate) sent: Option<Vec<Shown<'a>>>,
    pub(crate) state: Option<&'a Value>,
    pub(crate) error: Option<String>,
}

/// A message as the adapter shows it.
pub(crate) struct Shown<'a> {
    pub(crate) from: Option<&'a str>,
    pub(crate) to: Option<&'a str>,
    pub(crate) id: Option<&'a Value>,
    pub(crate) message: Option<&'a Value>,
}

impl<'a> Answer<'a> {
    /// Reads an answer, and ignores its unknown fields.
    pub(crate) fn read(line: &'a Value) -> Result<Answer<'a>, Fault> {
        let wrong = |reason: &str| Fault::Unreadable {
            defect: Defect::WrongForm(reason.to_owned()),
            line: excerpt(&line.to_string()),
        };
        if !line.is_object() {
            return Err(wrong("it is not an object"));
        }
        if is_log_line(line) {
            return Err(Fault::Stray(excerpt(&line.to_string())));
        }
        if let Some(reason) = present(line, "adapter_error").and_then(error_text) {
            return Err(Fault::Reported(reason));
        }
        let sent = match spelling::field(line, "sent") {
            None => None,
            // Go writes an empty list as `null`.
            Some(Value::Null) => Some(Vec::new()),
            Some(Value::Array(items)) => {
                // Models have no crashes within a step.
                let is_sync = |item| {
                    present(item, "sync").is_some() && present(item, "to").is_none_or(|to| to == "")
                };
                let messages = items.iter().filter(|item| !is_sync(item));
                Some(messages.map(Shown::read).collect::<Result<_, _>>().map_err(wrong)?)
            }
            Some(_) => return Err(wrong("`sent` is not a list")),
        };
        Ok(Answer {
            sent,
            state: present(line, "state"),
            error: present(line, "error").and_then(error_text),
        })
    }
}

impl<'a> Shown<'a> {
    fn read(item: &'a Value) -> Result<Shown<'a>, &'static str> {
        if !item.is_object() {
            return Err("an element of `sent` is not an object");
        }
        let name = |field, reason| present(item, field).map(|name| name.as_str().ok_or(reason));
        let is_empty = |message: &&Value| message.as_object().is_some_and(Map::is_empty);
        Ok(Shown {
            from: name("from", "`from` is not the name of a server").transpose()?,
            to: name("to", "`to` is not the name of a server").transpose()?,
            id: present(item, "id"),
            message: present(item, "message").filter(|message| !is_empty(message)),
        })
    }

    /// Whether this can be a message to `to` of the same kind as `model`, as far as the adapter shows it.
    pub(crate) fn may_be(&self, to: &str, model: &Value) -> bool {
        let is_of_kind = |(message, kind): (&Value, &str)| {
            message.as_str() == Some(kind) || message.get(kind).is_some()
        };
        self.to.is_none_or(|name| name == to)
            && self.message.zip(kind_of(model)).is_none_or(is_of_kind)
    }
}

fn present<'a>(object: &'a Value, field: &str) -> Option<&'a Value> {
    spelling::field(object, field).filter(|value| !value.is_null())
}
