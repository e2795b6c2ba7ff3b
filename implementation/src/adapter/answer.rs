//! Reads the answer to an event.

use base::line_process::{Line, excerpt};
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;

use super::input::index_of;
use crate::error::Error;
use crate::json::Json;

/// Greatest number of characters that are kept of an `error`.
const MOST_OF_AN_ERROR: usize = 1000;

/// The answer to an event. Missing fields are `null` or empty.
pub(crate) struct Answer {
    /// Messages with the indices of their receivers, sorted by receiver. The index behind the servers is the client.
    pub(crate) sent: Vec<(usize, Json)>,
    /// Timers, sorted and without repetitions.
    pub(crate) timers: Vec<Json>,
    pub(crate) state: Json,
    pub(crate) invariants: Json,
    pub(crate) dump: Json,
    pub(crate) error: Option<String>,
}

#[derive(Deserialize)]
struct Fields<'a> {
    #[serde(borrow)]
    sent: Option<&'a RawValue>,
    timers: Option<&'a RawValue>,
    state: Option<&'a RawValue>,
    invariants: Option<&'a RawValue>,
    dump: Option<&'a RawValue>,
    error: Option<Value>,
    adapter_error: Option<String>,
}

#[derive(Deserialize)]
struct Sent<'a> {
    to: Value,
    #[serde(borrow)]
    message: &'a RawValue,
}

/// Returns the text of a line that is one JSON value.
pub(crate) fn text_of<'a>(line: &'a Line, question: &str) -> Result<&'a str, Error> {
    if line.is_cut {
        return Err(malformed("it is longer than 1 MiB", question, &line.text));
    }
    let parsed = serde_json::from_slice::<&RawValue>(&line.text);
    parsed.map(RawValue::get).map_err(|error| {
        let reason = error.to_string().replace("line 1 column", "column");
        Error::adapter(
            format!("the adapter's answer is not JSON ({reason}){}", exchange(question, &line.text)),
            "print each answer on one line of standard output, and everything else on standard error",
        )
    })
}

pub(crate) fn malformed(reason: &str, question: &str, answer: &[u8]) -> Error {
    Error::adapter(
        format!(
            "the adapter's answer has the wrong form, because {reason}{}",
            exchange(question, answer)
        ),
        "docs/adapter-format.md describes the answers, and `quorate skeleton python` prints an adapter to begin with",
    )
}

/// Shows a question and its answer on two further lines of a message.
pub(crate) fn exchange(question: &str, answer: &[u8]) -> String {
    format!("\n  → {}\n  ← {}", excerpt(question), excerpt(&String::from_utf8_lossy(answer)))
}

impl Answer {
    /// Reads an answer from a cluster of `servers`, with or without its dump. An error says what is wrong with it.
    pub(crate) fn read(text: &str, servers: usize, reads_dump: bool) -> Result<Answer, String> {
        if !text.starts_with('{') {
            return Err("it is not an object".to_owned());
        }
        let fields: Fields<'_> = serde_json::from_str(text).map_err(|error| error.to_string())?;
        if let Some(reason) = fields.adapter_error.filter(|reason| !reason.is_empty()) {
            return Err(excerpt(&reason));
        }
        let json = |raw: Option<&RawValue>| Json::parse(raw.map_or("null", RawValue::get));
        let timers = list::<&RawValue>(fields.timers).ok_or("`timers` is not a list")?;
        let timers = timers.into_iter().map(|timer| json(Some(timer)));
        let mut timers = timers.collect::<Result<Vec<_>, _>>()?;
        timers.sort();
        timers.dedup();
        let message = |Sent { to, message }: Sent<'_>| {
            let client = (to == "client").then_some(servers);
            let receiver = client.or_else(|| index_of(to.as_str()?, servers));
            let unknown =
                || format!("`to` is {to}, and neither a name from `begin` nor \"client\"");
            Ok::<_, String>((receiver.ok_or_else(unknown)?, json(Some(message))?))
        };
        let sent = list::<Sent<'_>>(fields.sent)
            .ok_or("`sent` is not a list of objects with `to` and `message`")?;
        let mut sent = sent.into_iter().map(message).collect::<Result<Vec<_>, _>>()?;
        // Keeps only the order on each link, because servers often iterate over a hash map of their peers.
        sent.sort_by_key(|(to, _)| *to);
        Ok(Answer {
            sent,
            timers,
            state: json(fields.state)?,
            invariants: json(fields.invariants)?,
            dump: json(fields.dump.filter(|_| reads_dump))?,
            // Go writes an error that is absent as an empty text.
            error: fields.error.filter(|error| error != "" && error != false).map(one_line),
        })
    }
}

fn list<'a, T: Deserialize<'a>>(raw: Option<&'a RawValue>) -> Option<Vec<T>> {
    serde_json::from_str(raw.map_or("[]", RawValue::get)).ok()
}

/// Writes an error as one line. Of a long one, keeps both ends.
fn one_line(error: Value) -> String {
    let text = error.as_str().map_or_else(|| error.to_string(), str::to_owned);
    // Python ends a traceback with its cause, which has to come first if only the beginning is shown.
    let place = text.lines().rfind(|line| line.trim_start().starts_with("File \""));
    let text = match (place, text.lines().rfind(|line| !line.trim().is_empty())) {
        (Some(place), Some(cause)) if text.starts_with("Traceback") => {
            format!("{cause} ({})", place.trim())
        }
        _ => text,
    };
    let words = text.split(|c: char| c.is_whitespace() || c.is_control());
    let line = words.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ");
    let mut characters: Vec<char> = line.chars().collect();
    if characters.len() > MOST_OF_AN_ERROR {
        characters.splice(MOST_OF_AN_ERROR / 2..characters.len() - MOST_OF_AN_ERROR / 2, ['…']);
    }
    characters.into_iter().collect()
}
