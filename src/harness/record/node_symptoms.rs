//! Finds what is wrong with the nodes of a recording, whatever its history: crashes, alarms, broken assertions, failed
//! tests, and a lack of service.

use std::path::Path;

use recorder::{ABORT, DIED_OF, Fault, FinalReads, Plan, TestResult};
use serde::Deserialize;

use super::assertions::Assertions;
use super::node_logs::{ExitMessage, NodeLogs, log_of};
use super::symptoms::{ALARM, Symptom, distinct, lines};
use super::test_symptoms;
use crate::harness::output::finding::RecordedFault;

/// The word before the number of a crash, where a line of a file could stand.
pub(super) const CRASH: &str = "crash";

/// Number of a message's words that its name has.
const WORDS_IN_NAME: usize = 6;

/// Words that say nothing about a crash: the beginnings of messages in Java and Go, and the month in which the virtual
/// clock stands.
const FILLERS: [&str; 4] = ["Caused", "by", "panic", "Jan"];

/// Number of characters that a summary keeps at each end of a long line: the beginning has the place, and the end the
/// cause.
const KEPT_AT_EACH_END: usize = 130;

/// How a recording was made, which decides what its symptoms prove.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum RunMode {
    /// The machine can make a node fail, for example by giving its port away.
    RealTime,
    Deterministic,
    /// Deterministic, and with a long wait for the cluster to recover.
    Search,
}

/// The parts of `run.json` that say how a recording has ended.
#[derive(Default, Deserialize)]
#[serde(default)]
struct Description {
    nodes: usize,
    planned_seconds: f64,
    node_commands: Vec<Vec<String>>,
    final_reads: Option<FinalReads>,
    test: Option<TestResult>,
}

/// The parts of a line of the history that say whether an operation has succeeded, and when it began.
#[derive(Deserialize)]
struct HistoryLine {
    r#type: String,
    invoke: u64,
}

/// What the directory of a recording says about its nodes.
pub(super) struct Nodes<'a> {
    logs: NodeLogs<'a>,
    mode: RunMode,
    description: Description,
    /// The faults, and the ends of nodes, in the order of their beginnings.
    pub(super) faults: Vec<RecordedFault>,
    pub(super) assertions: Assertions,
}

impl<'a> Nodes<'a> {
    pub(super) fn read(directory: &'a Path, mode: RunMode) -> Nodes<'a> {
        let text = std::fs::read(directory.join(recorder::RUN)).unwrap_or_default();
        let faults = lines(&directory.join(recorder::FAULTS));
        let mut faults: Vec<RecordedFault> =
            faults.flat_map(|line| serde_json::from_str(&line)).collect();
        faults.sort_by_key(|fault| fault.from_ns);
        Nodes {
            logs: NodeLogs::new(directory),
            mode,
            description: serde_json::from_slice(&text).unwrap_or_default(),
            faults,
            assertions: Assertions::read(directory),
        }
    }

    pub(super) fn test(&self) -> Option<&TestResult> {
        self.description.test.as_ref()
    }

    /// `alarms` has the texts that the user does not want to see in a log.
    pub(super) fn symptoms(&self, alarms: &[String]) -> Vec<Symptom> {
        let aborts = self.faults.iter().filter(|fault| fault.fault == ABORT);
        let aborts = Vec::from_iter(aborts.map(|fault| self.abort(fault)));
        // A node that has ended explains a lack of service, and so does a broken disk.
        let has_to_serve = aborts.is_empty() && !self.has_broken_disk();
        let service = if has_to_serve { self.lack_of_service() } else { Vec::new() };
        let unreadable = self.assertions.unreadable.iter().map(|why| Symptom {
            is_certain: false,
            ..Symptom::new("unreadable-assertion", why.clone())
        });
        let assertions = self.assertions.broken.iter().cloned().chain(unreadable).collect();
        let of_test = self.test().map(test_symptoms::of).unwrap_or_default();
        distinct([assertions, aborts, self.alarms(alarms), service, of_test].concat())
    }

    pub(super) fn has_abort(&self) -> bool {
        self.faults.iter().any(|fault| fault.fault == ABORT)
    }

    /// Whether there was a fault after which a server may stop, and should raise an alarm.
    pub(super) fn has_broken_disk(&self) -> bool {
        self.faults.iter().any(|one| Fault::parse(&one.fault).is_some_and(Fault::breaks_disk))
    }

    /// Returns the nodes that have not answered all final reads, each with its error.
    pub(super) fn unread(&self) -> Vec<String> {
        let unread = self.description.final_reads.iter().flat_map(|reads| &reads.unread);
        unread.map(|(node, why)| format!("{node}: {why}")).collect()
    }

    /// Returns the error of the first node, if no node has answered all final reads.
    pub(super) fn why_none_was_read(&self) -> Option<String> {
        let unread = self.unread();
        (unread.len() == self.description.nodes).then(|| unread.into_iter().next())?
    }

    /// Says which crashes the recorder could not have noticed.
    pub(super) fn not_checked(&self) -> Option<&'static str> {
        let has_started_nodes = !self.description.node_commands.is_empty();
        (self.mode == RunMode::RealTime && has_started_nodes).then_some(
            "crashes of child processes that live for under 0.2 s, or of any before Linux 6.15, and the \
             assertions of an SDK; --deterministic notices them",
        )
    }

    fn node_of(&self, abort: &RecordedFault) -> usize {
        let mut processes = 0..self.description.node_commands.len();
        processes.find(|node| Plan::node_name(*node) == abort.nodes).unwrap_or(0)
    }

    /// Returns the number, from 1, of the crash that an abort is about, if the timeline has it.
    pub(super) fn crash_of(&self, abort: &RecordedFault) -> Option<usize> {
        let is_crash = abort.fault == ABORT && abort.note.contains(DIED_OF);
        Some(self.last_before(abort, &self.logs.timeline().filter(|_| is_crash)?.crashes)? + 1)
    }

    /// Returns when a node has crashed or ended. Its line has the time at which the recorder has noticed that.
    pub(super) fn time_of_abort(&self, abort: &RecordedFault) -> u64 {
        let exact = self.logs.timeline().and_then(|timeline| match self.crash_of(abort) {
            Some(number) => Some(timeline.crashes[number - 1].1),
            None => Some(timeline.ends[self.last_before(abort, &timeline.ends)?].1),
        });
        exact.map_or(abort.from_ns, |at| at.max(0).cast_unsigned())
    }

    /// Returns the index of the last of these events that the node of an abort had before it was noticed.
    fn last_before(&self, abort: &RecordedFault, events: &[(usize, i64)]) -> Option<usize> {
        let (node, noticed) = (self.node_of(abort), abort.from_ns.cast_signed());
        events.iter().rposition(|(own, at)| *own == node && *at <= noticed)
    }

    fn abort(&self, fault: &RecordedFault) -> Symptom {
        let node = self.node_of(fault);
        let how = fault.note.split(';').next().unwrap_or_default();
        let signal = how.split_once(DIED_OF).map(|(_, signal)| signal);
        // After a signal, an ordinary last line has nothing to do with it.
        let last = self.logs.last_lines(node, fault.from_ns.cast_signed());
        let last = last.filter(|last| last.names_cause || signal.is_none());
        let is_crash = signal.is_some() || last.as_ref().is_some_and(|last| last.names_cause);
        let words = last.as_ref().map(|last| {
            base::terminal::without_middle(&last.text, KEPT_AT_EACH_END, KEPT_AT_EACH_END)
        });
        let summary = match (&words, signal) {
            (Some(words), _) => format!("{} {how}: {words}", fault.nodes),
            (None, Some(_)) => format!("{}: {how}", fault.nodes),
            (None, None) => format!("{} {how}: it logged nothing", fault.nodes),
        };
        let name = name_of(ABORT, words.as_deref().or(signal).unwrap_or("it logged nothing"));
        let crash = self.crash_of(fault).map(|number| (CRASH.to_owned(), number));
        Symptom {
            at: Some(self.time_of_abort(fault)),
            place: last.map(|ExitMessage { line, .. }| (log_of(node), line)).or(crash),
            // A helper is no part of the system, but may have checked it.
            is_certain: is_crash || self.mode != RunMode::RealTime && node < self.description.nodes,
            ..Symptom::new(&name, summary)
        }
    }

    /// Returns the first line of each alarm.
    fn alarms(&self, texts: &[String]) -> Vec<Symptom> {
        let mut all: Vec<Symptom> = Vec::new();
        let (nodes, are_expected) =
            (0..self.description.node_commands.len(), self.has_broken_disk());
        let lines_of = |node| self.logs.lines_of(&log_of(node)).map(move |line| (node, line));
        for (node, (number, line)) in nodes.flat_map(lines_of) {
            let known = conformance::alarm_in(&line)
                .filter(|_| !are_expected)
                .map(|(problem, words)| (format!("{ALARM}-{problem}"), format!("reports {words}")));
            let own = texts.iter().filter(|text| line.contains(*text)).map(|text| {
                let shown =
                    base::terminal::without_middle(&line, KEPT_AT_EACH_END, KEPT_AT_EACH_END);
                (name_of(ALARM, text), format!("logs `{shown}`"))
            });
            for (name, what) in own.chain(known) {
                if all.iter().all(|known| known.name != name) {
                    let written = self.logs.timed(node, (number, line.clone()));
                    all.push(Symptom {
                        at: written.at_ns.map(|at| at.max(0).cast_unsigned()),
                        place: Some((log_of(node), number)),
                        ..Symptom::new(&name, format!("{} {what}", written.node))
                    });
                }
            }
        }
        all
    }

    fn lack_of_service(&self) -> Vec<Symptom> {
        let Some(reads) = &self.description.final_reads else { return Vec::new() };
        let is_search = self.mode == RunMode::Search;
        let when = if is_search { "within two minutes after the last fault" } else { "at the end" };
        let mut all = Vec::new();
        // In a correct store whose keys have different owners, no node answers all reads, but some succeed.
        if let Some(why) = self.why_none_was_read().filter(|_| !self.serves_at_the_end()) {
            let symptom =
                Symptom::new("no-service", format!("no node serves a read {when} ({why})"));
            all.push(Symptom { is_certain: is_search, ..symptom });
        }
        if let Some(why) = &reads.refused_write {
            all.push(Symptom::new("no-writes", format!("no node accepts a write {when} ({why})")));
        }
        let is_deposed = |node: &String| reads.deposed.as_ref() == Some(node);
        if let Some((node, why)) =
            reads.out_of_service.iter().min_by_key(|(node, _)| is_deposed(node))
        {
            let role = if is_deposed(node) { "led" } else { "served" };
            let summary =
                format!("{node} {role} before the faults, and serves no read {when} ({why})");
            all.push(Symptom {
                is_certain: !is_deposed(node),
                ..Symptom::new("node-out-of-service", summary)
            });
        }
        all
    }

    /// Whether any operation has succeeded after the faults and the planned end.
    fn serves_at_the_end(&self) -> bool {
        let end = (self.description.planned_seconds * 1e9) as u64;
        let healed = self.faults.iter().map(|fault| fault.to_ns).fold(end, u64::max);
        let history = lines(&self.logs.directory.join(recorder::HISTORY));
        let mut operations = history.flat_map(|line| serde_json::from_str::<HistoryLine>(&line));
        operations.any(|one| one.r#type == "ok" && one.invoke >= healed)
    }
}

/// Returns a name for a message. Leaves out times, numbers, paths and packages, which differ between runs or say little.
fn name_of(kind: &str, message: &str) -> String {
    let is_plain =
        |word: &&str| word.len() > 1 && word.chars().all(|c| c.is_ascii_alphabetic() || c == '_');
    let words = message
        .split([' ', '(', ')', '>'])
        .map(|word| word.trim_matches(|c: char| !c.is_alphanumeric()));
    let words = words.map(|word| match word.rsplit_once('.') {
        Some((_, class)) if class.ends_with("Exception") || class.ends_with("Error") => class,
        _ => word,
    });
    let words = words.filter(is_plain).filter(|word| !FILLERS.contains(word));
    let name = Vec::from_iter(words.take(WORDS_IN_NAME)).join("-").to_lowercase();
    format!("{kind}-{:.100}", if name.is_empty() { "unnamed" } else { &name })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_crash_has_the_same_name_with_other_numbers_and_paths() {
        for (message, name) in [
            (
                "panic: tocommit(71) is out of range [lastIndex(9)]. Was",
                "tocommit-is-out-of-range-lastindex",
            ),
            (
                "Caused by: java.io.IOException: No snapshot in /data/n2",
                "ioexception-no-snapshot-in",
            ),
            ("0x1f 77", "unnamed"),
            ("7:M 01 Jan 2030 00:00:03.1 # Bad file ../../x", "bad-file"),
        ] {
            assert_eq!(name_of(ABORT, message), format!("abort-{name}"));
        }
    }
}
