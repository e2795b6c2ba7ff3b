//! Sends requests to a model, many at a time, and reads its answers. `docs/your-model.md` defines the lines.

use std::time::{Duration, Instant};

use base::line_process::{LineProcess, NoAnswer, excerpt};
use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use linearize::Reason;
use linearize::common::budget::Budget;

/// Size from which no further request joins those that are sent together.
const BATCH_BYTES: usize = 1 << 15;

/// Time between two looks at the memory of the model. A look reads a file, and takes longer than most answers.
const MEASURE_EVERY: Duration = Duration::from_millis(10);

/// The fields of all answers.
#[derive(Default, Deserialize)]
#[serde(default, deny_unknown_fields, bound(deserialize = "'de: 'a"))]
pub(super) struct Reply<'a> {
    error: Option<String>,
    pub ok: Option<bool>,
    #[serde(deserialize_with = "even_if_null")]
    pub state: Option<&'a RawValue>,
    pub key: Option<&'a RawValue>,
    pub text: Option<String>,
    pub original: Option<&'a RawValue>,
    pub pending: bool,
    pub failed: bool,
    pub chains: bool,
}

impl<'a> Reply<'a> {
    /// An error continues the words "the model".
    fn parse(line: &'a [u8], is_cut: bool) -> Result<Reply<'a>, String> {
        // Checks the encoding once, and not for each name and value.
        match str::from_utf8(line)
            .map_or_else(|_| serde_json::from_slice(line), serde_json::from_str)
        {
            _ if is_cut => Err("gave an answer of more than 1 MiB".to_owned()),
            Ok(Reply { error: Some(error), .. }) => Err(format!("failed: {error}")),
            Ok(reply) => Ok(reply),
            Err(error) => {
                let text = excerpt(&String::from_utf8_lossy(line));
                Err(format!("printed `{text}`, which is no answer: {error}"))
            }
        }
    }
}

fn even_if_null<'a, D: Deserializer<'a>>(value: D) -> Result<Option<&'a RawValue>, D::Error> {
    Deserialize::deserialize(value).map(Some)
}

/// The reason why requests have no answers.
pub(super) enum Unanswered {
    Stopped(Reason),
    /// The index of the request, unless it was given up earlier, and words that continue "the model".
    Broken(Option<usize>, String),
}

/// The process of a model, and the requests that it has not answered yet.
pub(super) struct Conversation {
    process: LineProcess,
    answer_time: Duration,
    /// Number of answers that are still to come for requests that were given up at a limit.
    unwanted: usize,
    /// The memory that a test had before it became a model.
    first_bytes: u64,
    measured: Instant,
}

impl Conversation {
    pub fn new(process: LineProcess, answer_time: Duration) -> Conversation {
        let first_bytes = process.resident_bytes();
        Conversation { process, answer_time, unwanted: 0, first_bytes, measured: Instant::now() }
    }

    /// Asks `count` requests. `write` appends the one with an index, and `read` takes its answer or says what is wrong.
    pub fn ask(
        &mut self,
        count: usize,
        budget: &Budget<'_>,
        write: &dyn Fn(usize, &mut String),
        read: &mut dyn FnMut(usize, Reply<'_>) -> Result<(), String>,
    ) -> Result<(), Unanswered> {
        while self.unwanted > 0 {
            self.receive(None, budget, &mut |_| Ok(()))?;
        }
        let mut sent = 0;
        // The next batch leaves when the answers to the last one begin, so that both processes have work.
        let mut due = 0;
        let mut lines = String::new();
        for index in 0..count {
            if index >= due && sent < count {
                due = sent;
                budget.check_limits().map_err(Unanswered::Stopped)?;
                self.check_memory(budget).map_err(Unanswered::Stopped)?;
                lines.clear();
                while sent < count && lines.len() < BATCH_BYTES {
                    write(sent, &mut lines);
                    lines.push('\n');
                    sent += 1;
                }
                self.unwanted = sent - index;
                self.process.send(lines.trim_end());
            }
            self.receive(Some(index), budget, &mut |reply| read(index, reply))?;
        }
        Ok(())
    }

    fn receive(
        &mut self,
        index: Option<usize>,
        budget: &Budget<'_>,
        read: &mut dyn FnMut(Reply<'_>) -> Result<(), String>,
    ) -> Result<(), Unanswered> {
        let broken = |what| Unanswered::Broken(index, what);
        if let Some((text, is_cut)) = self.process.arrived_line() {
            self.unwanted -= 1;
            return Reply::parse(text, is_cut).and_then(read).map_err(broken);
        }
        budget.check_limits().map_err(Unanswered::Stopped)?;
        let line = self.process.receive(self.answer_time, &|| budget.check_limits().is_err());
        let line = line.map_err(|why| match why {
            NoAnswer::Stopped => {
                Unanswered::Stopped(budget.exhausted().unwrap_or(Reason::Interrupt))
            }
            NoAnswer::Ended => broken(self.process.describe_end()),
            NoAnswer::Silent => {
                broken(format!("gave no answer within {:?} (--answer-time)", self.answer_time))
            }
        })?;
        self.unwanted -= 1;
        Reply::parse(&line.text, line.is_cut).and_then(read).map_err(broken)
    }

    /// Counts the memory of the model against the limit, because the kits keep the states there.
    fn check_memory(&mut self, budget: &Budget<'_>) -> Result<(), Reason> {
        if self.measured.elapsed() < MEASURE_EVERY {
            return Ok(());
        }
        self.measured = Instant::now();
        budget.reserve(self.process.resident_bytes().saturating_sub(self.first_bytes) as usize)
    }
}
