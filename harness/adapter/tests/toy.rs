//! Servers that a test writes as one function from an event to an answer.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};

use adapter::{Check, Error, Outcome};
use serde_json::{Value, json};

/// Returns a check of servers whose whole memory is one JSON value, which is `null` after `start`. `step` gets it with
/// the question, and returns the answer. There are no crashes and commands unless the test sets them.
pub fn toy(step: impl Fn(&mut Value, &Value) -> Value + Clone + Send + Sync + 'static) -> Check {
    unbounded_toy(step).set("crashes", 0).set("commands", 0)
}

/// Like [`toy`], but sets no bound.
pub fn unbounded_toy(
    step: impl Fn(&mut Value, &Value) -> Value + Clone + Send + Sync + 'static,
) -> Check {
    Check::answering(move |declaration| {
        let (step, mut servers, mut copies) = (step.clone(), json!({}), json!({}));
        Box::new(move |line| {
            let question: Value = serde_json::from_str(line).expect("JSON");
            let (at, copy) =
                (question["at"].as_str().unwrap_or_default(), question["copy"].to_string());
            match question["do"].as_str().expect("an action") {
                "begin" => return declaration.to_string(),
                "judge" => {}
                "save" => copies[copy] = servers[at].clone(),
                "load" => servers[at] = copies[copy].clone(),
                action => {
                    if action == "start" {
                        servers[at] = Value::Null;
                    }
                    return step(&mut servers[at], &question).to_string();
                }
            }
            "{}".to_owned()
        })
    })
}

/// Returns the violated invariant and the length of its counterexample, or the verdict and the number of states.
pub fn verdict(check: Check) -> (&'static str, usize) {
    let Outcome { verdict, checked, .. } = check.run().unwrap_or_else(|error| panic!("{error}"));
    let violation = checked.report.counterexample().map(|(name, path)| (name, path.len()));
    violation.unwrap_or((verdict.name(), checked.report.distinct as usize))
}

pub fn error(check: Check) -> String {
    match check.run() {
        Err(error @ (Error::Adapter { .. } | Error::Request(_))) => error.to_string(),
        other => panic!("no error of the adapter: {:?}", other.map(|outcome| outcome.to_string())),
    }
}

/// Adds one to a counter in the memory, and returns the result.
pub fn count(memory: &mut Value, name: &str) -> u64 {
    memory[name] = (memory[name].as_u64().unwrap_or(0) + 1).into();
    memory[name].as_u64().expect("a number")
}

/// Returns each reachable combination of the texts that the servers show as `seen`, joined by `|`.
pub fn combinations(check: Check) -> BTreeSet<String> {
    let all = Arc::new(Mutex::new(BTreeSet::new()));
    let shared = Arc::clone(&all);
    let check = check.invariant("noted", move |states| {
        let seen = states.values().map(|state| state["seen"].as_str().unwrap_or_default());
        shared.lock().expect("no panic").insert(Vec::from_iter(seen).join("|"));
        true
    });
    assert!(check.run().unwrap_or_else(|error| panic!("{error}")).checked.report.complete);
    all.lock().expect("no panic").clone()
}

/// Adds to the text `seen` in the memory.
pub fn see(memory: &mut Value, more: &str) {
    memory["seen"] = format!("{}{more}", memory["seen"].as_str().unwrap_or_default()).into();
}
