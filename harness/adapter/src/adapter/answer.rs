//! Reads the answer to an event.

use std::sync::Arc;

use base::answers::{error_text, is_log_line};
use base::line_process::{Line, excerpt};
use base::spelling::{self, Spelled};
use checker::fingerprint::{Fingerprint, fingerprint};
use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;

use super::LOG_LINE;
use super::declaration::Declaration;
use super::effects::Effects;
use crate::client::{self, Defect, Fault, ONE_LINE_HINT};
use crate::error::Error;
use crate::json::{Json, Parser};

/// The answer to an event. Missing fields are `null` or empty.
pub(crate) struct Answer {
    pub(crate) effects: Arc<Effects>,
    /// Timers, sorted and without repetitions.
    pub(crate) timers: Vec<Json>,
    pub(crate) state: Json,
    pub(crate) invariants: Json,
    pub(crate) dump: Json,
    /// Fingerprint of the text of the dump, even if that is not read; `None` without a dump.
    pub(crate) dump_print: Option<Fingerprint>,
    /// Fingerprint of the names of the fields that were not read.
    pub(crate) unknown_print: Fingerprint,
    pub(crate) error: Option<String>,
    pub(crate) adapter_error: Option<String>,
    /// A sentence for the report.
    pub(crate) remark: Option<String>,
    /// Why the dump is not complete.
    pub(crate) hidden: Option<String>,
    /// Why the step may have other results, which no search tries.
    pub(crate) unexplored: Option<String>,
    /// Whether the process asks to be replaced.
    pub(crate) retires: bool,
}

/// The fields of an answer as the adapter wrote them, before they are checked.
#[derive(Deserialize)]
struct Fields<'a> {
    #[serde(borrow)]
    sent: Option<&'a RawValue>,
    timers: Option<&'a RawValue>,
    started_timers: Option<Value>,
    waited: Option<Value>,
    state: Option<&'a RawValue>,
    invariants: Option<&'a RawValue>,
    dump: Option<&'a RawValue>,
    error: Option<Value>,
    adapter_error: Option<Value>,
    remark: Option<Value>,
    hidden: Option<Value>,
    unexplored: Option<Value>,
    retire: Option<Value>,
}

impl spelling::Fields for Fields<'_> {}

/// Ignores any other value than a text, because older adapters may have a field of their own with this name.
fn sentence(field: Option<Value>) -> Option<String> {
    error_text(&field.filter(Value::is_string)?)
}

/// Returns the text of a line that is one JSON value.
pub(crate) fn text_of<'a>(line: &'a Line, question: &str) -> Result<&'a str, Error> {
    client::parse(line).map(RawValue::get).map_err(|fault| match fault {
        Fault::Unreadable { defect, .. } => unreadable(&defect, question, &line.text),
        other => other.into(),
    })
}

/// Describes an answer that does not follow the format.
pub(crate) fn malformed(reason: &str, question: &str, answer: &[u8]) -> Error {
    unreadable(&Defect::WrongForm(reason.to_owned()), question, answer)
}

fn unreadable(defect: &Defect, question: &str, answer: &[u8]) -> Error {
    let hint = match defect {
        Defect::NotJson(_) => ONE_LINE_HINT,
        Defect::WrongForm(_) => {
            "docs/adapter-format.md describes the answers, and `quorate skeleton python` prints an adapter to begin with"
        }
    };
    Error::adapter(format!("{defect}{}", exchange(question, answer)), hint)
}

/// Describes a failure that is the adapter's, and says nothing about its servers.
pub(crate) fn own_failure(error: &str, question: &str) -> Error {
    Error::adapter(
        format!(
            "the adapter itself has failed: {error}\nthe last question was: {}",
            excerpt(question)
        ),
        "this is no violation; docs/your-code.md has a table for troubleshooting",
    )
}

/// Shows a question and its answer on two further lines of a message.
pub(crate) fn exchange(question: &str, answer: &[u8]) -> String {
    format!("\n  → {}\n  ← {}", excerpt(question), excerpt(&String::from_utf8_lossy(answer)))
}

impl Answer {
    /// Reads an answer from a cluster of `servers`, with or without its dump. An error says what is wrong with it.
    pub(crate) fn read(
        text: &str,
        (servers, declaration): (usize, &Declaration),
        reads_dump: bool,
        parser: &mut Parser,
    ) -> Result<Answer, String> {
        if !text.starts_with('{') {
            return Err("it is not an object".to_owned());
        }
        let Spelled { fields, unknown } =
            Spelled::<Fields<'_>>::parse(text).map_err(|error| error.to_string())?;
        if !unknown.is_empty()
            && fields.state.is_none()
            && serde_json::from_str(text).is_ok_and(|line| is_log_line(&line))
        {
            return Err(LOG_LINE.to_owned());
        }
        let sent = fields.sent.map_or("[]", RawValue::get);
        let mut effects = Effects::read(sent, servers, declaration.has_calls, parser)?;
        if declaration.has_key_order {
            effects.sent.iter_mut().for_each(|sent| sent.content.count_key_order());
        }
        let mut json = |raw: Option<&RawValue>| parser.parse(raw.map_or("null", RawValue::get));
        let timers = serde_json::from_str(fields.timers.map_or("[]", RawValue::get));
        let timers: Vec<&RawValue> = timers.map_err(|_| "`timers` is not a list")?;
        let timers = timers.into_iter().map(|timer| json(Some(timer)));
        let mut timers = timers.collect::<Result<Vec<_>, _>>()?;
        timers.sort();
        timers.dedup();
        if let Some(started) = &fields.started_timers {
            effects.read_started(started, &timers)?;
        }
        if let Some(waited) = fields.waited.filter(|_| declaration.has_virtual_time) {
            effects.read_waited(&waited)?;
        }
        if !effects.started.is_empty() && !declaration.has_clocks {
            return Err(
                r#"`started_timers` needs "bounds":{"drift":PERCENT} in the answer to `begin`"#
                    .to_owned(),
            );
        }
        Ok(Answer {
            effects: Arc::new(effects),
            timers,
            // Without dumps, no state is identified by its content.
            state: match fields.state {
                Some(state) if !reads_dump => Json::verbatim(state.get()),
                state => json(state)?,
            },
            invariants: json(fields.invariants)?,
            dump: json(fields.dump.filter(|_| reads_dump))?,
            dump_print: fields.dump.map(|dump| fingerprint(dump.get())),
            unknown_print: fingerprint(&unknown),
            error: fields.error.as_ref().and_then(error_text),
            adapter_error: fields.adapter_error.as_ref().and_then(error_text),
            remark: sentence(fields.remark),
            hidden: sentence(fields.hidden),
            unexplored: sentence(fields.unexplored),
            retires: fields.retire.is_some_and(|retire| retire == true),
        })
    }
}
