//! Requests and answers, as docs/adapter-format.md defines them.

use std::any::type_name;
use std::fmt;
use std::panic::Location;
use std::time::Duration;

use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};
use serde_json::value::{RawValue, to_raw_value};

use crate::{States, failure};

pub(crate) type Json = Box<RawValue>;

/// The fields of all requests, because serde cannot keep a message as text within a tagged enum.
#[derive(Default, Deserialize)]
#[serde(default)]
pub(crate) struct Request {
    #[serde(rename = "do")]
    pub action: String,
    pub servers: Vec<String>,
    pub at: String,
    #[serde(alias = "peer")]
    pub from: String,
    pub message: Json,
    pub call: Option<u64>,
    pub reply: Option<u64>,
    pub event: String,
    pub lost_syncs: usize,
    pub at_least: f64,
    pub at_most: Option<f64>,
    pub repeated: bool,
    pub states: States,
}

#[derive(Deserialize)]
pub(crate) enum Operation {
    ClientCommand { command: u64 },
    ClientRead { read: u64 },
}

pub(crate) struct Answer {
    pub sent: Vec<Effect>,
    pub timer: &'static str,
    /// The duration of the timer, if this step has started it.
    pub started: Option<Duration>,
    pub waited: Duration,
    pub state: Json,
    pub remark: Option<&'static str>,
    pub retire: bool,
}

/// Writes JSON by hand, because tests are not optimised, and serde would then take much of a step.
impl fmt::Display for Answer {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        write!(out, r#"{{"state":{},"timers":["{}"]"#, self.state, self.timer)?;
        if let Some(duration) = self.started {
            write!(out, r#","started_timers":{{"{}":{}}}"#, self.timer, duration.as_millis())?;
        }
        if !self.waited.is_zero() {
            write!(out, r#","waited":{}"#, self.waited.as_millis())?;
        }
        if let Some(remark) = self.remark {
            write!(out, r#","remark":{}"#, encode(remark))?;
        }
        if self.retire {
            write!(out, r#","retire":true"#)?;
        }
        write!(out, r#","sent":["#)?;
        for (index, effect) in self.sent.iter().enumerate() {
            write!(out, "{}{effect}", if index == 0 { "" } else { "," })?;
        }
        write!(out, "]}}")
    }
}

pub(crate) enum Effect {
    Message { to: String, message: Json },
    Call { to: String, message: Json, call: u64 },
    Reply { to: String, message: Json, reply: u64 },
    Sync { sync: String },
}

impl Effect {
    pub fn receiver(&self) -> Option<&str> {
        match self {
            Self::Message { to, .. } | Self::Call { to, .. } | Self::Reply { to, .. } => Some(to),
            Self::Sync { .. } => None,
        }
    }

    /// Returns the receiver and the text without numbers, for a message that a server may repeat by itself.
    pub fn form(&self) -> Option<(String, String)> {
        let (Self::Message { to, message } | Self::Call { to, message, .. }) = self else {
            return None;
        };
        let text = message.get().replace(|letter: char| letter.is_ascii_digit(), "");
        (to != "client").then(|| (to.clone(), text))
    }
}

/// The names of servers need no escapes.
impl fmt::Display for Effect {
    fn fmt(&self, out: &mut fmt::Formatter) -> fmt::Result {
        match self {
            Self::Message { to, message } => write!(out, r#"{{"to":"{to}","message":{message}}}"#),
            Self::Call { to, message, call } => {
                write!(out, r#"{{"to":"{to}","message":{message},"call":{call}}}"#)
            }
            Self::Reply { to, message, reply } => {
                write!(out, r#"{{"to":"{to}","message":{message},"reply":{reply}}}"#)
            }
            Self::Sync { sync } => write!(out, r#"{{"sync":{}}}"#, encode(sync)),
        }
    }
}

/// Ends the step without a verdict if the value is no JSON.
pub(crate) fn encode<T: Serialize + ?Sized>(value: &T) -> Json {
    to_raw_value(value).unwrap_or_else(|error| {
        failure::stop(format!("`{}` cannot be written as JSON: {error}", type_name::<T>()))
    })
}

/// Ends the step without a verdict if the value was written with another type.
pub(crate) fn decode<T: DeserializeOwned>(json: &str, place: Option<&Location>) -> T {
    serde_json::from_str(json).unwrap_or_else(|error| {
        let place = place.map(|place| format!(" at {place}")).unwrap_or_default();
        failure::stop(format!("{json} cannot be read as `{}`{place}: {error}", type_name::<T>()))
    })
}
