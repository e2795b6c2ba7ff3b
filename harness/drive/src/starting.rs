//! Starts the servers of an adapter by `start`, as `check` does, unless it has started them in `begin`. An adapter of that
//! kind may not know `start`, so only a failure of the very first event tells.

use adapter::client::Fault;
use base::spelling::field;
use serde_json::{Value, json};

use crate::answer::{self, Answer};
use crate::run::Session;

fn is_fine(line: &Result<Value, Fault>) -> bool {
    line.as_ref().is_ok_and(|line| Answer::read(line).is_ok_and(|answer| answer.error.is_none()))
}

impl Session<'_> {
    pub(crate) fn exchange(&mut self, question: &Value) -> Result<Value, Fault> {
        if question["do"] == "begin" {
            return self.begin_servers(self.needs_start == Some(true));
        }
        let line = self.adapter.ask(question);
        let is_first = self.needs_start.is_none();
        self.needs_start.get_or_insert(false);
        if !is_first || is_fine(&line) || line.as_ref().is_err_and(|fault| fault.abort().is_none())
        {
            return line;
        }
        // A missing `start` fails each time. Any other failure must not vanish in a second attempt.
        if self.ask_anew(question, false)?.is_none()
            && let Some(answer) = self.ask_anew(question, true)?
        {
            self.needs_start = Some(true);
            return Ok(answer);
        }
        self.adapter.reset();
        line
    }

    /// Asks the first question of a new adapter. Returns `None` if that fails.
    fn ask_anew(&mut self, question: &Value, starts: bool) -> Result<Option<Value>, Fault> {
        self.adapter.reset();
        match self.begin_servers(starts).and_then(|_| self.adapter.ask(question)) {
            line if is_fine(&line) || matches!(line, Err(Fault::Stopped)) => line.map(Some),
            _ => Ok(None),
        }
    }

    /// Returns the answer to `begin`, or with `starts`, one with the messages of all servers.
    fn begin_servers(&mut self, starts: bool) -> Result<Value, Fault> {
        let line = self.adapter.ask(&answer::begin(self.instance, &self.names));
        if !starts || !is_fine(&line) {
            return line;
        }
        let mut all = Vec::new();
        for name in &self.names {
            let line = self.adapter.ask(&json!({"do": "start", "at": name}))?;
            if let Some(error) = Answer::read(&line)?.error {
                return Err(Fault::Reported(error));
            }
            for mut sent in
                field(&line, "sent").and_then(Value::as_array).cloned().unwrap_or_default()
            {
                sent.as_object_mut().map(|fields| fields.insert("from".to_owned(), json!(name)));
                all.push(sent);
            }
        }
        Ok(json!({"sent": all}))
    }
}
