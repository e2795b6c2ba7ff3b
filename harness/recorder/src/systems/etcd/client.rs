//! A session with one member of etcd, for operations on registers and sets, and for transactions.

use base64::Engine;
use base64::prelude::BASE64_STANDARD;
use serde_json::{Value, json};

use super::gateway::Gateway;
use crate::live::Session;
use crate::transaction::{Step, Transaction};
use crate::{Call, Outcome, Request, RequestError, Returned};

/// A session with one member.
pub(super) struct Client {
    pub(super) gateway: Gateway,
    pub(super) prefix: String,
    pub(super) is_serializable: bool,
    /// Revision in the last answer, unless that was to a serializable read.
    pub(super) revision: Option<u64>,
}

impl Session for Client {
    fn call(&mut self, request: &Request) -> Result<Outcome, RequestError> {
        let outcome = self.perform(request);
        self.revision.take_if(|_| self.is_serializable && request.call.is_read());
        outcome
    }

    fn revision(&self) -> Option<u64> {
        self.revision
    }
}

impl Client {
    fn ask(&mut self, path: &str, body: &Value) -> Result<Value, RequestError> {
        self.gateway.ask(path, body).inspect(|answer| self.revision = revision(answer))
    }

    /// Sends all steps as one transaction of etcd. A member answers from its own data only if all steps are
    /// serializable reads. All other transactions go through the log.
    fn transact(&mut self, transaction: &Transaction) -> Result<Vec<Returned>, RequestError> {
        let request = |step: &Step| {
            let key = coded(&format!("{}/{}", self.prefix, step.key));
            match step.change {
                Some(value) => {
                    json!({ "request_put": { "key": key, "value": coded(&value.to_string()) } })
                }
                None => {
                    json!({ "request_range": { "key": key, "serializable": self.is_serializable } })
                }
            }
        };
        let requests: Vec<Value> = transaction.steps.iter().map(request).collect();
        let answer = self.ask("kv/txn", &json!({ "success": requests }))?;

        let responses = answer["responses"].as_array().filter(|all| all.len() == requests.len());
        let responses = responses
            .ok_or_else(|| format!("the answer lacks the results of some steps: {answer}"))?;
        let result = |response: &Value| Ok(first(&response["response_range"]["kvs"])?.0.into());
        responses.iter().map(result).collect()
    }

    fn perform(&mut self, request: &Request) -> Result<Outcome, RequestError> {
        let name = format!("{}/{}", self.prefix, request.key);
        let key = coded(&name);
        match request.call {
            Call::Read => {
                let body = json!({ "key": key, "serializable": self.is_serializable });
                let answer = self.ask("kv/range", &body)?;
                let (value, version) = first(&answer["kvs"])?;
                Ok(Outcome::Ok(value.into(), version))
            }
            Call::Write(value) => {
                let body = json!({ "key": key, "value": coded(&value.to_string()) });
                let answer = self.ask("kv/put", &body)?;
                Ok(Outcome::Ok(Returned::Nothing, revision(&answer)))
            }
            Call::Cas(expected, value) => {
                let expected = coded(&expected.to_string());
                let put = json!({ "key": key, "value": coded(&value.to_string()) });
                let answer = self.ask(
                    "kv/txn",
                    &json!({
                        "compare": [{
                            "key": key, "target": "VALUE", "result": "EQUAL", "value": expected,
                        }],
                        "success": [{ "request_put": put }],
                        "failure": [{ "request_range": { "key": key } }],
                    }),
                )?;
                if answer["succeeded"] == true {
                    return Ok(Outcome::Ok(Returned::Nothing, revision(&answer)));
                }
                let found = first(&answer["responses"][0]["response_range"]["kvs"])?;
                Ok(Outcome::Failed(found.0.into(), found.1))
            }
            Call::Add(element) => {
                let body = json!({ "key": coded(&format!("{name}/{element}")), "value": "" });
                let answer = self.ask("kv/put", &body)?;
                Ok(Outcome::Ok(Returned::Nothing, revision(&answer)))
            }
            Call::Elements => self.elements(&name),
            Call::Delete => {
                let answer = self.ask("kv/deleterange", &json!({ "key": key }))?;
                // The outcome has no version if there was nothing to delete.
                Ok(Outcome::Ok(Returned::Nothing, number(&answer["deleted"]).and(self.revision)))
            }
            Call::Transaction(transaction) => {
                Ok(Outcome::Ok(Returned::Steps(self.transact(&transaction)?), None))
            }
            Call::Enqueue(_)
            | Call::Dequeue
            | Call::Generate
            | Call::Transfer(_)
            | Call::Balances => Err("the client has only registers and sets".to_owned().into()),
        }
    }

    /// Reads the elements of the set `name`. Each element is a key that begins with `name` and `/`.
    fn elements(&mut self, name: &str) -> Result<Outcome, RequestError> {
        let mut body = below(name);
        body["keys_only"] = true.into();
        body["serializable"] = self.is_serializable.into();
        let answer = self.ask("kv/range", &body)?;
        let mut elements = Vec::new();
        for entry in answer["kvs"].as_array().into_iter().flatten() {
            let key = decoded(&entry["key"])?;
            let element = key.rsplit('/').next().and_then(|element| element.parse().ok());
            elements.push(element.ok_or_else(|| format!("`{key}` is not an element of a set"))?);
        }
        Ok(Outcome::Ok(Returned::Numbers(elements), revision(&answer)))
    }
}

/// Returns the range of all keys that begin with `name` and `/`, as the fields of a request. The range ends
/// before `0`, which is the character after `/`.
pub(super) fn below(name: &str) -> Value {
    json!({ "key": coded(&format!("{name}/")), "range_end": coded(&format!("{name}0")) })
}

pub(super) fn coded(text: &str) -> String {
    BASE64_STANDARD.encode(text)
}

pub(super) fn decoded(value: &Value) -> Result<String, String> {
    let bytes = BASE64_STANDARD.decode(value.as_str().unwrap_or_default());
    let bytes = bytes.map_err(|error| format!("{value}: {error}"))?;
    String::from_utf8(bytes).map_err(|error| error.to_string())
}

/// Returns the revision at which a request took effect.
pub(super) fn revision(answer: &Value) -> Option<u64> {
    number(&answer["header"]["revision"])
}

/// Returns a positive number, which the gateway writes as a text.
pub(super) fn number(value: &Value) -> Option<u64> {
    value.as_str()?.parse().ok().filter(|number| *number > 0)
}

/// Returns the value of the first key in an answer, and the revision that wrote it. Both are `None` if the
/// answer has no keys.
fn first(entries: &Value) -> Result<(Option<i64>, Option<u64>), String> {
    let Some(entry) = entries.get(0) else { return Ok((None, None)) };
    let value = decoded(&entry["value"])?;
    let value = value.parse().map_err(|error| format!("`{value}`: {error}"))?;
    Ok((Some(value), number(&entry["mod_revision"])))
}
