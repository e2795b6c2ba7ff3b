//! The process that runs the code of a design. Its other end is `kits/python/quorate/_designs/answers.py`.

use std::ffi::OsString;
use std::time::{Duration, Instant};

use base::limits::resident_bytes;
use base::line_process::{LineProcess, NoAnswer, excerpt, is_in_a_hurry};
use rustc_hash::FxHashMap;
use serde::Serialize;
use serde::de::DeserializeOwned;

use crate::values::{Kept, Key, Value};

/// Time that an answer gets even after the time limit, because the report needs a few.
const GRACE: Duration = Duration::from_secs(1);

/// Number of requests between two looks at the memory.
const LOOK_EVERY: u64 = 256;

/// The reason why a design has no verdict.
#[derive(Clone, Debug)]
pub struct Refusal {
    /// What has happened.
    pub message: String,
    /// Whether that was a limit or Ctrl-C, and no mistake in the design.
    pub is_limit: bool,
}

impl From<String> for Refusal {
    fn from(message: String) -> Refusal {
        Refusal { message, is_limit: false }
    }
}

/// The process of a design, and the values that it has shown.
pub(crate) struct Process {
    /// The error, once the process has ended or has missed an answer.
    child: Result<LineProcess, Refusal>,
    patience: Duration,
    /// The limit for both processes together.
    memory: Option<u64>,
    requests: u64,
    values: FxHashMap<Key, Value>,
}

impl Process {
    pub(crate) fn start(command: &[OsString], patience: Duration, memory: Option<u64>) -> Process {
        let child = LineProcess::start_quoted(command, false, GRACE);
        let child = child.map_err(|error| format!("Python cannot be started: {error}").into());
        Process { child, patience, memory, requests: 0, values: FxHashMap::default() }
    }

    pub(crate) fn close(&mut self) {
        self.child = Err("the design was closed".to_owned().into());
    }

    /// Sends the name of a method with its arguments. `work` names that for an error.
    pub(crate) fn ask<T: DeserializeOwned>(
        &mut self,
        request: impl Serialize,
        work: &str,
    ) -> Result<T, Refusal> {
        let request = serde_json::to_string(&request).expect("a request is JSON");
        let line =
            self.exchange(&request, work).inspect_err(|end| self.child = Err(end.clone()))?;
        let answer = serde_json::from_slice::<Result<T, String>>(&line);
        let garbled =
            |_| format!("Python has answered `{}`", excerpt(&String::from_utf8_lossy(&line)));
        Ok(answer.map_err(garbled)??)
    }

    fn exchange(&mut self, request: &str, work: &str) -> Result<Vec<u8>, Refusal> {
        let child = self.child.as_mut().map_err(|end| end.clone())?;
        let limit = |message| Err(Refusal { message, is_limit: true });
        self.requests += 1;
        if self.requests.is_multiple_of(LOOK_EVERY)
            && self.memory.is_some_and(|most| resident_bytes() + child.resident_bytes() > most)
        {
            return limit(
                "--memory-limit was reached; does some value of the design grow without end?"
                    .to_owned(),
            );
        }
        let began = Instant::now();
        let message = match child
            .ask(request, self.patience, &|| is_in_a_hurry() && began.elapsed() > GRACE)
        {
            Ok(line) if !line.is_cut => return Ok(line.text),
            Ok(_) => format!("the result of {work} is longer than 1 MiB"),
            Err(NoAnswer::Ended) => format!("Python {} in {work}", child.describe_end()),
            Err(NoAnswer::Silent) => {
                format!("{work} has not ended within the --answer-time of {:?}", self.patience)
            }
            Err(NoAnswer::Stopped) => return limit(format!("stopped while waiting for {work}")),
        };
        Err(message.into())
    }

    /// Values are leaked, so that states are cheap to copy. A command needs them until its end anyway.
    pub(crate) fn value(&mut self, key: &Key) -> Result<Value, Refusal> {
        if let Some(known) = self.values.get(key) {
            return Ok(known);
        }
        let digest = u128::from_str_radix(key, 16).map_err(|error| error.to_string())?;
        let shown = self.ask(("show", key), "printing a value")?;
        let value = &*Box::leak(Box::new(Kept { digest, key: key.clone(), ..shown }));
        self.values.insert(key.clone(), value);
        Ok(value)
    }
}
