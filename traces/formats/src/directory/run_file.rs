//! What the files `run.json` and `timeline.json` of `quorate record` say about their recording.

use std::path::Path;

use serde::Deserialize;

use super::found::{FoundFile, RecordingFiles};
use super::layouts::{CALLS, RECORDED, RUN, WATCHES, plain_name, there};
use super::own_test::{HISTORIES_OF_TEST, zero_of_clock};
use crate::passwords::Passwords;
use crate::{Source, TextLines};
use history::revisions::Counter;
use history::{History, Notice, Timeline};

/// The evidence that a recording lacks.
#[derive(Debug, Clone, Default)]
pub struct Missing {
    /// Says in a few words that the recording has not run to its planned end.
    pub early_end: Option<&'static str>,
    /// Whether operations that have returned may have no line.
    pub lacks_lines: bool,
    /// Each thing that cannot be checked, with the reason.
    pub evidence: Vec<String>,
}

impl RecordingFiles {
    fn file_named(&self, name: &str) -> Option<&FoundFile> {
        self.files.iter().find(|file| plain_name(&file.path) == name)
    }

    /// Returns what the recorder has not recorded, and what the caller has not named.
    #[must_use]
    pub fn missing(&self) -> Missing {
        let Some(history) = self.file_named(RECORDED[0]) else { return Missing::default() };
        let is_beside = |name| history.path.parent().and_then(|run| there(run, name)).is_some();
        let run = self.run().map(|(_, _, fields)| fields).unwrap_or_default();
        let lacks_lines = run["finished"] == false || self.file_named(CALLS).is_some();
        let early_end = match lacks_lines {
            true => Some("the recording is unfinished"),
            false => (run["interrupted"] == true).then_some("the recording was interrupted"),
        };
        let mut evidence = Vec::new();
        if let Some(end) = early_end {
            let error = run["error"].as_str().map(|error| format!(": {error}")).unwrap_or_default();
            evidence.push(format!("the rest of the run and its final reads, because {end}{error}"));
        }
        for (node, why) in run["final_reads"]["unread"].as_object().into_iter().flatten() {
            let why = why.as_str().unwrap_or_default();
            evidence.push(format!("lost writes at {node}, which got no final reads: {why}"));
        }
        if run.is_null() && is_beside(RUN) {
            evidence.push(format!("whether the recording is finished: {RUN} cannot be read"));
        }
        if is_beside(WATCHES) && self.file_named(WATCHES).is_none() {
            evidence.push(format!("{WATCHES} beside the history; name the directory instead"));
        }
        Missing { early_end, lacks_lines, evidence }
    }

    /// Returns the seconds that the clock of the servers' logs showed at time 0 of the history.
    #[must_use]
    pub fn logs_clock(&self) -> Option<f64> {
        let (_, _, run) = self.run()?;
        if run["clock"] == "virtual" { Some(0.0) } else { run["zero_unix_seconds"].as_f64() }
    }

    /// Returns the [`History::run_zero`] of the history in these files, if a test has written them.
    #[must_use]
    pub fn run_zero(&self, history: &History) -> Option<u64> {
        let folder = self.files.first()?.path.parent()?;
        let run = folder.ancestors().nth(2).filter(|_| folder.ends_with(HISTORIES_OF_TEST))?;
        let axis = Some(Timeline::of(history)).filter(|axis| axis.unit() == "ns")?;
        zero_of_clock(run, history.operations.iter().map(|one| axis.base + axis.at(one.call)))
    }

    /// Returns the history of `quorate record`, and the lines and fields of the file `run.json` beside it.
    fn run(&self) -> Option<(&FoundFile, TextLines, serde_json::Value)> {
        let history = self.file_named(RECORDED[0])?;
        let run = Source::open(&there(history.path.parent()?, RUN)?).ok()?;
        let lines = TextLines::new(run).ok()?;
        let text = lines.beginning().into_owned();
        let fields: serde_json::Value = serde_json::from_str(&text).ok()?;
        Some((history, lines, fields))
    }

    /// Returns the counter of the system that `run.json` names. Earlier recorders did not write it into the header.
    #[must_use]
    pub fn counter(&self) -> Option<Counter> {
        match self.run()?.2["system"].as_str()? {
            "etcd" => Some(Counter::Revision),
            "zookeeper" => Some(Counter::Zxid),
            _ => None,
        }
    }

    /// Returns a notice if the file `run.json` beside the history has a password. Earlier versions of `quorate record`
    /// wrote their command line into this file without masking anything.
    #[must_use]
    pub fn password_notice(&self) -> Option<Notice> {
        let (history, mut lines, fields) = self.run()?;
        let words = |name: &str| Vec::<String>::deserialize(&fields[name]).unwrap_or_default();
        let mut passwords = Passwords::default();
        passwords.add_from_arguments(&words("command"));
        words("endpoints").iter().for_each(|address| passwords.add_from_address(address));
        let line = loop {
            let (number, line, _) = lines.next_line().ok()??;
            if passwords.masked(&line) != line {
                break number;
            }
        };
        let message =
            "this file has a password; remove it before you pass the recording on".to_owned();
        let file = Path::new(&history.name).with_file_name(RUN).display().to_string();
        Some(Notice { message, file, line, count: 1, hides_answers: false })
    }
}
