//! The system `command`, whose client is a program of the user that answers lines of JSON.
//! `docs/recording-your-system.md` has the format.

use std::ffi::OsString;
use std::time::Duration;

use base::spelling::{field, whole_number};
use formats::passwords::Passwords;
use serde_json::{Value, json};

use super::client_process::ClientProcess;
use super::connector::Connector;
use super::{Client, Contact, record_with};
use crate::live::own_nodes::in_shell;
use crate::{
    Call, Error, Object, Outcome, Output, Plan, RecordedCluster, Request, RequestError, Returned,
    System,
};

/// Time after a refused connection before a client tries again. An attempt can take much processor time.
const RESTART_WAIT: Duration = Duration::from_millis(200);

/// Number of characters of a wrong answer that an error shows.
const SHOWN: usize = 200;

/// A system whose client is a program that answers lines of JSON.
#[derive(Debug, Clone, Default)]
pub struct Program {
    client: Vec<OsString>,
    node_command: Option<String>,
}

impl Program {
    /// Returns the system whose client is the program `client`, with its arguments. If `node_command` is given, the
    /// recorder starts each node with this shell command.
    #[must_use]
    pub fn new(client: Vec<OsString>, node_command: Option<String>) -> Program {
        Program { client, node_command }
    }
}

impl System for Program {
    fn name(&self) -> &'static str {
        "command"
    }

    fn summary(&self) -> &'static str {
        "your own system: its client is the program after --, which answers lines of JSON"
    }

    fn objects(&self) -> &'static [Object] {
        &Object::ALL
    }

    fn node_command(&self) -> Option<Vec<String>> {
        self.node_command.as_deref().map(in_shell)
    }

    fn takes_own_servers(&self) -> bool {
        true
    }

    fn check(&self, plan: &Plan) -> Result<(), Error> {
        let what = "the system `command` needs a client after --, as in `record command -- ./my-client`, or --test";
        if self.client.is_empty() && plan.test.is_none() {
            Err(Error::Plan(what.to_owned()))
        } else {
            Ok(())
        }
    }

    fn record(&self, plan: &Plan, output: &Output) -> Result<RecordedCluster, Error> {
        let connector = Connector::new(&self.client, output);
        record_with(self, plan, output, |contact| Conversation::open(&connector, contact, output))
    }
}

/// The conversation about one connection of the client.
struct Conversation {
    process: ClientProcess,
    prefix: String,
    passwords: Passwords,
    /// The answer to `open`.
    opened: Value,
}

impl Conversation {
    fn open(
        connector: &Connector<'_>,
        contact: &Contact<'_>,
        output: &Output,
    ) -> Result<Conversation, RequestError> {
        let path = |path: &Option<std::path::PathBuf>| {
            path.as_ref().map(|path| path.display().to_string())
        };
        let credentials = contact.credentials;
        let tls = json!({
            "cacert": path(&credentials.authority),
            "cert": path(&credentials.certificate),
            "key": path(&credentials.key),
            "verify": !credentials.skips_verification,
        });
        let question = json!({
            "f": "open",
            "node": Plan::node_name(contact.node),
            "address": Some(contact.address).filter(|address| !address.is_empty()),
            "object": contact.plan.object,
            "timeout_ms": contact.timeout.as_millis() as u64,
            "user": credentials.user,
            "password": credentials.password,
            "tls": credentials.wants_tls().then_some(tls),
        });
        let (process, line) = connector.open(&question, contact.timeout)?;
        let (prefix, passwords) = (contact.prefix.to_owned(), output.passwords.clone());
        let mut conversation = Conversation { process, prefix, passwords, opened: Value::Null };
        conversation.opened = conversation.parse("open", &line)?;
        match success(&conversation.opened) {
            Ok(()) => Ok(conversation),
            Err(error) => {
                std::thread::sleep(RESTART_WAIT);
                Err(error)
            }
        }
    }

    /// Asks a question, and returns an answer with a valid `type`.
    fn ask(&mut self, question: &Value) -> Result<Value, RequestError> {
        let line = self.process.ask(question)?.ok_or_else(|| self.process.end())?;
        self.parse(question["f"].as_str().unwrap_or_default(), &line)
    }

    fn parse(&self, function: &str, line: &str) -> Result<Value, RequestError> {
        let answer: Value = serde_json::from_str(line).map_err(|_| {
            self.wrong(
                function,
                line,
                "is not one line of JSON; print other text to the standard error",
            )
        })?;
        let known = ["type", "result", "error", "version", "leader", "cas"].into_iter();
        let answer: Value =
            known.filter_map(|name| Some((name, field(&answer, name)?.clone()))).collect();
        match answer["type"].as_str() {
            Some("ok" | "fail" | "info") => Ok(answer),
            _ => Err(self.wrong(
                function,
                line,
                "needs the field `type`, with `ok`, `fail` or `info`",
            )),
        }
    }

    /// Returns the error for an answer of the wrong form. Masks before it shortens, so that no half password remains.
    fn wrong(&self, function: &str, line: &str, why: &str) -> RequestError {
        let shown: String = self.passwords.masked(line).chars().take(SHOWN).collect();
        RequestError::Fatal(format!("the client answered `{function}` with `{shown}`, which {why}"))
    }
}

/// Converts an answer whose `type` is not `ok` to its error.
fn success(answer: &Value) -> Result<(), RequestError> {
    let why = || match &answer["error"] {
        Value::String(text) if !text.trim().is_empty() => text.clone(),
        error @ (Value::Number(_) | Value::Object(_)) => format!("error {error}"),
        _ => "the client gave no reason".to_owned(),
    };
    match answer["type"].as_str() {
        Some("ok") => Ok(()),
        Some("fail") => Err(RequestError::Refused(why())),
        _ => Err(RequestError::UnknownOutcome(why())),
    }
}

/// Converts the result of an operation. Accepts numbers as texts, because most stores return texts.
fn returned(result: &Value) -> Option<Returned> {
    let number = |value: &Value| whole_number(value)?.try_into().ok();
    match result {
        Value::Null => Some(Returned::Absent),
        Value::Array(elements) => {
            elements.iter().map(number).collect::<Option<_>>().map(Returned::Numbers)
        }
        value => number(value).map(Returned::Number),
    }
}

impl Client for Conversation {
    fn call(&mut self, request: &Request) -> Result<Outcome, RequestError> {
        let function = request.call.name();
        let mut question =
            json!({ "f": function, "key": format!("{}/{}", self.prefix, request.key) });
        match request.call {
            Call::Write(value) | Call::Add(value) | Call::Enqueue(value) => {
                question["value"] = json!(value)
            }
            Call::Cas(expected, value) => question["value"] = json!([expected, value]),
            Call::Transfer(transfer) => question["value"] = json!(transfer),
            Call::Read
            | Call::Elements
            | Call::Dequeue
            | Call::Generate
            | Call::Balances
            | Call::Delete
            | Call::Transaction(_) => {}
        }
        let answer = self.ask(&question)?;
        let result = || {
            let why = "needs the field `result`, with an integer, a list of integers, or null";
            answer
                .get("result")
                .and_then(returned)
                .ok_or_else(|| self.wrong(function, &answer.to_string(), why))
        };
        let has_compared = answer["type"] == "fail" && answer["error"].is_null();
        match request.call {
            Call::Cas(..) if has_compared && answer.get("result").is_some() => {
                return Ok(Outcome::Failed(result()?, None));
            }
            Call::Transfer(_) if has_compared => {
                return Ok(Outcome::Failed(Returned::Nothing, None));
            }
            _ => {}
        }
        success(&answer)?;
        Ok(Outcome::Ok(
            if question["value"].is_null() { result()? } else { Returned::Nothing },
            None,
        ))
    }

    fn version(&mut self) -> Option<String> {
        self.opened["version"].as_str().map(str::to_owned)
    }

    fn is_leader(&mut self) -> Option<bool> {
        self.opened["leader"].as_bool()
    }

    fn has_cas(&mut self) -> bool {
        self.opened["cas"] != false
    }

    /// Fails for good at the first error, because a client need not know the question `clean`.
    fn clean(&mut self) -> Result<(), RequestError> {
        let answer = self.ask(&json!({ "f": "clean", "key": format!("{}/", self.prefix) }));
        answer
            .and_then(|answer| success(&answer))
            .map_err(|error| RequestError::Fatal(error.into_text()))
    }
}
