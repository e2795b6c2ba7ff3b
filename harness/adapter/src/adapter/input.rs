//! The events of one server, and the questions that tell an adapter of them.

use serde::{Deserialize, Serialize};
use serde_json::json;

use crate::json::Json;

/// An event at one server. Other servers are named by their indices.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) enum Input {
    Start,
    Timeout(Json),
    Deliver(usize, Json),
    Command(Operation),
    /// An event that the adapter has declared.
    Own(&'static str),
    Reconnect(usize),
    Crash,
    Restart,
    /// A crash before the last syncs of the step that has just been answered.
    CrashWithin {
        lost_syncs: usize,
    },
    /// A call arrives, which the server answers under this number.
    Call {
        from: usize,
        request: Json,
        number: u64,
    },
    Reply(Call, Json),
    CallTimeout(Call),
    /// A virtual clock runs until the server does something, but for this many microseconds at least.
    Wait(i64),
    /// Likewise, but for this many at most.
    Nap(i64),
}

/// A call for whose reply a server waits.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Call {
    pub(crate) to: usize,
    pub(crate) request: Json,
    /// Number of older calls that are open and equal.
    pub(crate) nth: usize,
}

/// An operation of a client, with its number among those of its kind.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
pub(crate) enum Operation {
    ClientCommand { command: u8 },
    ClientRead { read: u8 },
}

pub(crate) fn name(server: usize) -> String {
    format!("S{}", server + 1)
}

/// Returns the index of the server with this name, in a cluster of `servers`.
pub(crate) fn index_of(wanted: &str, servers: usize) -> Option<usize> {
    let [b'S', digit @ b'1'..=b'9'] = wanted.as_bytes() else { return None };
    Some(usize::from(digit - b'1')).filter(|index| *index < servers)
}

pub(crate) fn begin(servers: usize) -> String {
    json!({"do": "begin", "servers": (0..servers).map(name).collect::<Vec<_>>()}).to_string()
}

/// Returns a question about the server with this index. `rest` has further fields, each behind a comma.
pub(crate) fn question(action: &str, server: usize, rest: &str) -> String {
    format!(r#"{{"do":"{action}","at":"{}"{rest}}}"#, name(server))
}

/// Marks a question whose answer is known, so that the adapter may leave it out.
pub(crate) fn repeated(mut question: String) -> String {
    question.insert_str(question.len() - 1, r#","repeated":true"#);
    question
}

impl Input {
    /// Returns the `do` of the question.
    pub(crate) fn action(&self) -> &'static str {
        match self {
            Input::Start => "start",
            Input::Timeout(_) => "timeout",
            Input::Deliver(..) | Input::Call { .. } | Input::Reply(..) => "deliver",
            Input::CallTimeout(_) => "call_timeout",
            Input::Wait(_) | Input::Nap(_) => "wait",
            Input::Command(_) => "command",
            Input::Own(_) => "event",
            Input::Reconnect(_) => "reconnect",
            Input::Crash | Input::CrashWithin { .. } => "crash",
            Input::Restart => "restart",
        }
    }

    pub(crate) fn is_crash(&self) -> bool {
        matches!(self, Input::Crash | Input::CrashWithin { .. })
    }

    /// `id` is the adapter's id of the call that this event ends.
    pub(super) fn question(&self, server: usize, id: &str) -> String {
        let delivery = |from, message: &Json| {
            format!(r#","from":"{}","message":{}"#, name(from), message.text())
        };
        let rest = match self {
            Input::Timeout(timer) => format!(r#","timer":{}"#, timer.text()),
            Input::Deliver(from, message) => delivery(*from, message),
            Input::Call { from, request, number } => {
                format!(r#"{},"call":{number}"#, delivery(*from, request))
            }
            Input::Reply(call, reply) => format!(r#"{},"reply":{id}"#, delivery(call.to, reply)),
            Input::CallTimeout(call) => format!(r#","peer":"{}","call":{id}"#, name(call.to)),
            Input::Wait(time) => format!(r#","at_least":{}"#, *time as f64 / 1e3),
            Input::Nap(time) => format!(r#","at_most":{}"#, *time as f64 / 1e3),
            Input::CrashWithin { lost_syncs } => format!(r#","lost_syncs":{lost_syncs}"#),
            Input::Command(operation) => format!(r#","message":{}"#, json!(operation)),
            Input::Own(event) => format!(r#","event":{}"#, json!(event)),
            Input::Reconnect(peer) => format!(r#","peer":"{}""#, name(*peer)),
            Input::Start | Input::Crash | Input::Restart => String::new(),
        };
        question(self.action(), server, &rest)
    }

    /// Describes the event in a few words.
    pub(crate) fn label(&self) -> String {
        match self {
            Input::Timeout(timer) => format!("timeout {}", timer.title()),
            Input::CallTimeout(call) => {
                format!("timeout of {} to {}", call.request.title(), name(call.to))
            }
            Input::CrashWithin { lost_syncs } => format!("crash with `lost_syncs` {lost_syncs}"),
            Input::Deliver(from, message)
            | Input::Call { from, request: message, .. }
            | Input::Reply(Call { to: from, .. }, message) => {
                format!("{} from {}", message.title(), name(*from))
            }
            Input::Command(operation) => operation.label(),
            Input::Reconnect(peer) => format!("reconnect to {}", name(*peer)),
            other => other.kind(),
        }
    }

    /// Returns a word that events of the same kind share.
    pub(crate) fn kind(&self) -> String {
        match self {
            Input::Timeout(value)
            | Input::Deliver(_, value)
            | Input::Call { request: value, .. }
            | Input::Reply(_, value) => value.kind().to_owned(),
            Input::Own(event) => (*event).to_owned(),
            other => other.action().to_owned(),
        }
    }
}

impl Operation {
    pub(crate) fn label(self) -> String {
        match self {
            Operation::ClientCommand { command } => format!("command {command}"),
            Operation::ClientRead { read } => format!("read {read}"),
        }
    }
}

/// A reply to a client of a register.
#[derive(Clone, Copy, Debug)]
pub(crate) enum Reply {
    Written { command: u64 },
    Read { read: u64, value: Option<u64> },
}

impl Reply {
    pub(crate) fn read(message: &Json) -> Option<Reply> {
        let reply = &message.value()["ClientReply"];
        let value = reply["value"].as_u64();
        match (reply["read"].as_u64(), reply["command"].as_u64()) {
            // No command has the number 0, which is Go's value of an empty register.
            (Some(read @ 1..), _) if value.is_some() || reply["value"].is_null() => {
                Some(Reply::Read { read, value: value.filter(|number| *number > 0) })
            }
            (None | Some(0), Some(command)) => Some(Reply::Written { command }),
            _ => None,
        }
    }
}
