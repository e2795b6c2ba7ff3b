//! Finds the client, the times, the outcome, the input and the output of each operation, and looks no deeper.

use std::collections::hash_map::Entry;
use std::num::NonZeroU32;

use rustc_hash::FxHashMap;

use crate::calls_and_returns::{INFO_WITHOUT_CALL, NEMESIS};
use crate::error::Problem;
use crate::syntax::time::{NEVER, Time};
use crate::verbatim::record::Record;
use history::verbatim::name;
use history::{Clock, FailedCas, Fault, Format, Function, History, Text, short};

/// Fields that belong to neither the input nor the output.
const FRAME: &[&str] = &["type", "invoke", "return", "time", "index", "id", "node"];

/// The last field in the argument of a failed operation.
pub(crate) const FAILED: &str = r#","failed":true"#;

/// How far an operation has come, by the `type` of its last record: `invoke`, `info`, `ok` or `fail`.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Status {
    Open,
    Unknown,
    Ok,
    Failed,
}

/// An operation whose times have no unit yet.
pub(super) struct Call {
    pub process: u32,
    pub function: Function,
    pub node: Option<Text>,
    /// The fields `input` and `output` of a request to the model.
    pub fields: String,
    pub status: Status,
    pub begin: Time,
    pub end: Time,
    pub line: u32,
    pub item: Option<NonZeroU32>,
}

/// A fault whose times have no unit yet.
pub(super) struct TimedFault {
    pub fault: Fault,
    pub begin: Time,
    pub end: Option<Time>,
}

impl Call {
    fn answer(&mut self, status: Status, end: Time, output: &str) {
        (self.status, self.end) = (status, end);
        match status {
            Status::Open | Status::Unknown => {}
            Status::Ok => self.fields.extend([r#","output":"#, output]),
            Status::Failed => self.fields.extend([r#","output":"#, output, FAILED]),
        }
    }
}

/// Everything that was read so far. Times get their unit only after the last file.
#[derive(Default)]
pub(super) struct Calls {
    /// All but the operations and the faults.
    pub history: History,
    pub all: Vec<Call>,
    pub faults: Vec<TimedFault>,
    /// The place of the current record.
    pub line: u32,
    pub item: Option<NonZeroU32>,
    /// Indices of calls that another record may complete, by their process and, if they have one, their time.
    known: FxHashMap<(u32, u64, u32), usize>,
}

impl Calls {
    pub fn add(&mut self, record: &Record<'_>) -> Result<(), Problem> {
        if let Some(name) = record.repeated_name() {
            return Err(Problem::syntax(format!("`{}` occurs twice", short(name))));
        }
        if record.find("Call").is_some() && record.find("Input").is_some() {
            return self.of_porcupine(record);
        }
        let Some(process) = record.get("process") else { return self.without_process(record) };
        let is_timed = record.get("invoke").is_some();
        self.set_format(if is_timed { Format::JsonLines } else { Format::JepsenEdn })?;
        let begin = if is_timed { record.time("invoke")? } else { self.next_position(record) };
        if record.word("process") == Some(NEMESIS) {
            self.add_fault(record, begin);
            return Ok(());
        }
        let call = self.call(record, process, &input(record)?, begin);
        if is_timed { self.add_timed(record, call) } else { self.add_event(record, call) }
    }

    /// Adds an operation of the kit for Go, which has only numbers, in a fraction of the time of [`Calls::add`].
    pub fn add_plain(&mut self, json: &str) -> Option<()> {
        let mut rest = json;
        let mut field = |name: &str| {
            let value = rest.strip_prefix(name)?;
            let digits;
            (digits, rest) = value.split_at(value.bytes().take_while(u8::is_ascii_digit).count());
            matches!(digits.as_bytes(), [b'0'] | [b'1'..=b'9', ..]).then_some(digits)
        };
        let (process, input) = (field(r#"{"ClientId":"#)?, field(r#","Input":"#)?);
        let begin: u64 = field(r#","Call":"#)?.parse().ok()?;
        let output = field(r#","Output":"#)?;
        let end: u64 = field(r#","Return":"#)?.parse().ok()?;
        (rest == "}" && begin <= end && self.history.format == Format::PorcupineKv).then(|| {
            let mut call = self.call(&Record(Vec::new()), process, input, begin.into());
            call.answer(Status::Ok, end.into(), output);
            self.all.push(call);
        })
    }

    fn of_porcupine(&mut self, record: &Record<'_>) -> Result<(), Problem> {
        self.set_format(Format::PorcupineKv)?;
        let process = record.get("ClientId").unwrap_or("0");
        let input = record.get("Input").unwrap_or("null");
        let mut call = self.call(record, process, input, record.time("Call")?);
        let output = record.get("Output");
        let end = record.get("Return").filter(|end| !end.starts_with('-'));
        // An output without an end is how a Porcupine model is told of a timeout, so the model has to get it.
        match end.map(|_| record.time("Return")).transpose()? {
            Some(end) if end == 0.into() && call.begin > end => {}
            Some(end) if end.whole < NEVER || output.is_some() => {
                call.answer(Status::Ok, end, output.unwrap_or("null"));
            }
            _ => {}
        }
        self.all.push(call);
        Ok(())
    }

    /// Adds a line of Quorate's format. It replaces a line of the type `invoke` for the same call.
    fn add_timed(&mut self, record: &Record<'_>, mut call: Call) -> Result<(), Problem> {
        let status = status(record)?;
        let has_end = matches!(status, Status::Ok | Status::Failed);
        let end = if has_end { record.time("return")? } else { call.begin };
        call.answer(status, end, &output(record, &["process", "f", "key", "input", "value"]));
        match self.known.entry((call.process, call.begin.whole, call.begin.billionths)) {
            Entry::Occupied(other)
                if (self.all[*other.get()].status == Status::Open) != (status == Status::Open) =>
            {
                let other = &mut self.all[other.remove()];
                if status != Status::Open {
                    *other = Call { line: other.line, item: other.item, ..call };
                }
            }
            entry => {
                entry.insert_entry(self.all.len());
                self.all.push(call);
            }
        }
        Ok(())
    }

    /// Adds a call or a return of Jepsen.
    fn add_event(&mut self, record: &Record<'_>, call: Call) -> Result<(), Problem> {
        let process = || short(record.word("process").unwrap_or_default());
        let key = (call.process, 0, 0);
        match (status(record)?, self.known.remove(&key).map(|index| &mut self.all[index])) {
            (Status::Open, None) => {
                self.known.insert(key, self.all.len());
                self.all.push(call);
            }
            (Status::Open, Some(open)) => {
                return Err(Problem::CalledTwice { process: process(), line: open.line });
            }
            (_, Some(open)) if open.function != call.function => {
                let [found, expected] =
                    [&call, &*open].map(|one| short(one.function.name(&self.history.names)));
                return Err(Problem::OtherReturn {
                    what: "function",
                    found,
                    expected,
                    line: open.line,
                });
            }
            (status, Some(open)) => {
                open.answer(status, call.begin, &output(record, &["process", "f", "key", "input"]));
            }
            (Status::Unknown, None) => self.notice(INFO_WITHOUT_CALL),
            (_, None) => return Err(Problem::ReturnWithoutCall { process: process() }),
        }
        Ok(())
    }

    fn without_process(&mut self, record: &Record<'_>) -> Result<(), Problem> {
        if record.get("event").or(record.get("watch")).is_some() {
            self.notice("left out: an event or a watch, which no model gets");
            return Ok(());
        }
        record.get("schema").ok_or(Problem::Missing("process"))?;
        match record.word("clock") {
            None | Some("ns") => {}
            Some("order") => self.history.clock = Clock::Order,
            Some(_) => return Err(Problem::Header("a model needs the clock `ns` or `order`")),
        }
        if record.word("failed_cas") == Some("observed") {
            self.history.conventions.failed_cas = FailedCas::Observed;
        }
        Ok(())
    }

    fn call(&mut self, record: &Record<'_>, process: &str, input: &str, begin: Time) -> Call {
        let names = &mut self.history.names;
        let process = name(process, names);
        let mut fields = String::with_capacity(input.len() + 32);
        fields.extend([r#""input":"#, input]);
        Call {
            process: names.intern_process(process),
            function: Function::Other(names.intern(record.word("f").unwrap_or("operation"))),
            node: record.word("node").map(|node| names.intern(node)),
            fields,
            status: Status::Open,
            begin,
            end: begin,
            line: self.line,
            item: self.item,
        }
    }

    fn add_fault(&mut self, record: &Record<'_>, begin: Time) {
        let names = &mut self.history.names;
        let fault = Fault {
            process: names.intern(NEMESIS),
            function: names.intern(record.word("f").unwrap_or("fault")),
            detail: record.word("value").map(|detail| names.intern(detail)),
            at: 0,
            until: None,
            line: self.line,
        };
        let end = record.time("return").ok().filter(|end| *end >= begin);
        self.faults.push(TimedFault { fault, begin, end });
    }

    fn next_position(&mut self, record: &Record<'_>) -> Time {
        self.history.clock = Clock::Order;
        let times = &mut self.history.line_times;
        times.push(record.get("time").and_then(|time| time.parse().ok()));
        Time::from(times.len() as u64 - 1)
    }

    /// Refuses a mixture, because positions and times cannot be compared.
    fn set_format(&mut self, format: Format) -> Result<(), Problem> {
        match std::mem::replace(&mut self.history.format, format) {
            earlier if earlier == format || self.all.is_empty() => Ok(()),
            Format::JsonLines if format == Format::JepsenEdn => Err(Problem::Missing("invoke")),
            earlier => {
                Err(Problem::MixedFormats { found: format.name(), expected: earlier.name() })
            }
        }
    }

    pub fn notice(&mut self, message: &str) {
        self.history.notice_line(self.history.files.len().saturating_sub(1), self.line, message);
    }
}

/// Whether a record has whole inputs and outputs, in place of a function with a value and a result.
fn is_whole(record: &Record<'_>) -> bool {
    record.find("f").is_none() && record.find("input").or(record.find("output")).is_some()
}

fn input(record: &Record<'_>) -> Result<String, Problem> {
    if !is_whole(record) {
        return Ok(record.without([FRAME, &["result", "output", "error"]]));
    }
    let is_answer = record.word("type") == Some("ok") && record.get("error").is_some();
    let error = if is_answer { "" } else { "error" };
    match &*record.without([FRAME, &["process", "input", "output", error]]) {
        "{}" => Ok(record.find("input").unwrap_or("null").to_owned()),
        lost => Err(Problem::syntax(format!(
            "the model would not get {}; move it into `input` or `output`, or remove it",
            short(lost)
        ))),
    }
}

fn output(record: &Record<'_>, of_input: &[&str]) -> String {
    match is_whole(record) {
        true => record.find("output").unwrap_or("null").to_owned(),
        false => record.without([FRAME, of_input]),
    }
}

fn status(record: &Record<'_>) -> Result<Status, Problem> {
    match record.word("type").ok_or(Problem::Missing("type"))? {
        "invoke" => Ok(Status::Open),
        "info" => Ok(Status::Unknown),
        "ok" => Ok(Status::Ok),
        "fail" => Ok(Status::Failed),
        other => {
            Err(Problem::UnknownType { name: short(other), known: "invoke, ok, fail and info" })
        }
    }
}
