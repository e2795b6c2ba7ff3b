//! Puts the files of a deterministic run on the one axis of its page.

use std::path::Path;

use explorer::{HistoryPage, LineView, Page, RunEvent, RunView, SyncsView, TrafficView};
use recorder::seeded::{Recipe, SDK_OUTPUT, Timeline};
use recorder::{ABORT, Plan, Program, System, TestFailure, with_host_names};

use super::assertions::Milestone;
use super::node_logs::{NodeLogs, log_of};
use super::node_symptoms::{CRASH, Nodes, RunMode};
use crate::harness::output::finding::{Finding, LogLine, RecordedFault};
use crate::shared::runtime::error::Failure;

/// Bytes of logs that a page has, so that it can be attached to a bug report.
const MOST_LOGGED: usize = 8 << 20;

/// What a line takes in a page, beside its text.
const COST_OF_A_LINE: usize = 50;

/// Number of characters that a page keeps at each end of a long line.
const KEPT_AT_EACH_END: usize = 1_000;

/// A deterministic recording.
pub(super) struct RunFiles<'a> {
    pub(super) directory: &'a Path,
    pub(super) recipe: &'a Recipe,
    /// The name and the version of its system.
    pub(super) version: &'a str,
    /// The command that repeats it.
    pub(super) replay: String,
}

/// Says how the times of a report relate to those that nodes write into their logs.
pub(super) fn clock_in_words(timeline: &Timeline) -> String {
    let [before, end] = [-timeline.from_ns, timeline.to_ns].map(|time| time as f64 / 1e9);
    let (minutes, seconds) = (before.div_euclid(60.0), before.rem_euclid(60.0));
    format!(
        "at 0 s, the clocks of the nodes show 00:{minutes:02.0}:{seconds:06.3}, unless a fault has set them wrong; the run ends at {end:.2} s"
    )
}

impl RunFiles<'_> {
    /// Adds the view of the run to its page, if the recording has a timeline.
    pub(super) fn add_to(&self, page: &mut Page, finding: Option<&Finding>) -> Result<(), Failure> {
        let Some(timeline) = Timeline::read(self.directory)? else { return Ok(()) };
        let nodes = Nodes::read(self.directory, RunMode::Deterministic);
        page.history.iter_mut().for_each(|history| date_aborts(history, &nodes));
        let moment = finding.and_then(|finding| finding.at_ns).map(u64::cast_signed);
        let cited = finding.map_or(&[][..], |finding| &finding.logs);
        let (lines, omitted_lines) = self.lines(&timeline, moment, cited);
        let lane_of = |log: &str| {
            let node = (0..self.recipe.processes()).find(|node| log_of(*node) == log);
            node.or(log.starts_with("test/").then(|| self.lane_of_test()))
        };
        let name = |node| with_host_names(&Plan::node_name(node), &self.recipe.hosts);
        let test = self.recipe.test.iter().map(|_| "test".to_owned());
        page.run = Some(RunView {
            summary: finding.map(Finding::in_two_sentences).unwrap_or_default(),
            facts: self.facts(&timeline, finding),
            replay: self.replay.clone(),
            span: (timeline.from_ns, timeline.to_ns),
            moment,
            place: finding.and_then(|finding| finding.place.clone()),
            lanes: (0..self.recipe.processes()).map(name).chain(test).collect(),
            events: self.events(&timeline, &nodes),
            resolution: timeline.resolution_ns,
            logs: self.recipe.logs().map(|log| (log.clone(), lane_of(&log))).collect(),
            lines,
            omitted_lines,
            traffic: Vec::from_iter(timeline.traffic.into_iter().map(|one| TrafficView {
                from: one.from,
                to: one.to,
                is_cut: one.cut,
                times: one.at_ns,
            })),
            syncs: Vec::from_iter(timeline.syncs.into_iter().map(|one| SyncsView {
                lane: one.node,
                file: one.file,
                times: one.at_ns,
            })),
        });
        Ok(())
    }

    fn lane_of_test(&self) -> usize {
        self.recipe.processes()
    }

    /// The user's own commands are left out, because they can contain secrets that nobody has recognised.
    fn facts(&self, timeline: &Timeline, finding: Option<&Finding>) -> Vec<(&'static str, String)> {
        // The system `command` does not know what it runs.
        let is_unnamed =
            self.version.is_empty() || self.version.starts_with(Program::default().name());
        let system = if is_unnamed { timeline.servers.join(", ") } else { self.version.to_owned() };
        let mut facts = vec![("system", system)];
        match finding {
            Some(finding) => facts.extend(finding.facts()),
            None => facts
                .extend([("setup", self.recipe.summary()), ("clock", clock_in_words(timeline))]),
        }
        facts.push(("recorded by", format!("Quorate {}", env!("CARGO_PKG_VERSION"))));
        facts.retain(|(_, text)| !text.is_empty());
        facts
    }

    fn events(&self, timeline: &Timeline, nodes: &Nodes<'_>) -> Vec<RunEvent> {
        let event = |kind, lane, at, name: &str, text| {
            let (lanes, name) = (vec![lane], name.to_owned());
            RunEvent { kind, lanes, from: at, to: at, name, text, until: None }
        };
        let mut all = Vec::from_iter(nodes.faults.iter().map(|fault| self.event_of(fault, nodes)));
        for (node, at) in &timeline.starts {
            all.push(event(
                "start",
                *node,
                *at,
                "start",
                format!("{} is started", Plan::node_name(*node)),
            ));
        }
        for (number, (node, at)) in (1..).zip(&timeline.crashes) {
            let text = format!("a process of {} gets a fatal signal", Plan::node_name(*node));
            let until = Some(format!("{CRASH}:{number}"));
            all.push(RunEvent { until, ..event("failure", *node, *at, CRASH, text) });
        }
        for Milestone { node, at_ns, line, is_broken, text } in nodes.assertions.milestones.clone()
        {
            let kind = if is_broken { "failure" } else { "assertion" };
            let (lane, until) =
                (node.unwrap_or(self.lane_of_test()), Some(format!("{SDK_OUTPUT}:{line}")));
            all.push(RunEvent { until, ..event(kind, lane, at_ns, "assertion", text) });
        }
        for TestFailure { command, how, at_ns, .. } in
            nodes.test().iter().flat_map(|test| &test.failures)
        {
            let text = format!("`{command}` {how}");
            all.push(event("failure", self.lane_of_test(), at_ns.cast_signed(), "failed", text));
        }
        all.sort_by_key(|event| event.from);
        all
    }

    fn event_of(&self, fault: &RecordedFault, nodes: &Nodes<'_>) -> RunEvent {
        let words = Vec::from_iter(fault.nodes.split(|c: char| !c.is_alphanumeric()));
        let all = 0..self.recipe.processes();
        let named = Vec::from_iter(all.filter(|node| words.contains(&&*Plan::node_name(*node))));
        let (kind, [from, to], text) = match fault.fault == ABORT {
            true => (
                "failure",
                [nodes.time_of_abort(fault); 2],
                format!("{}: {}", fault.nodes, fault.note),
            ),
            false => ("fault", [fault.from_ns, fault.to_ns], fault.text(&self.recipe.hosts)),
        };
        RunEvent {
            kind,
            lanes: if named.is_empty() { (0..self.recipe.nodes).collect() } else { named },
            from: from.cast_signed(),
            to: to.cast_signed(),
            name: fault.fault.clone(),
            text,
            until: nodes.crash_of(fault).map(|number| format!("{CRASH}:{number}")),
        }
    }

    /// Returns the lines of all logs in their order, and how many are left out before and after them.
    fn lines(
        &self,
        timeline: &Timeline,
        moment: Option<i64>,
        cited: &[LogLine],
    ) -> (Vec<LineView>, (usize, usize)) {
        let (logs, mut all) = (NodeLogs::new(self.directory), Vec::new());
        for (log, file) in self.recipe.logs().enumerate() {
            all.extend(logs.lines_of(&file).map(|(number, text)| LineView {
                log,
                number,
                at: timeline.time_of_line(&file, number as u64).unwrap_or(timeline.to_ns),
                text: base::terminal::without_middle(&text, KEPT_AT_EACH_END, KEPT_AT_EACH_END),
                is_cited: cited.iter().any(|line| line.line == number && line.file() == file),
            }));
        }
        all.sort_by_key(|line| line.at);
        let middle = all.partition_point(|line| moment.is_none_or(|moment| line.at <= moment));
        // The cause lies before the finding.
        let (after, used) = fitting(all[middle..].iter(), MOST_LOGGED / 8);
        let (before, _) = fitting(all[..middle].iter().rev(), MOST_LOGGED - used);
        let omitted = (middle - before, all.len() - middle - after);
        (all.drain(middle - before..middle + after).collect(), omitted)
    }
}

/// Moves each abort in the view of a history from the time at which it was noticed to that of the end itself.
fn date_aborts(history: &mut HistoryPage, nodes: &Nodes<'_>) {
    let recorded = nodes.faults.iter().filter(|fault| fault.fault == ABORT);
    let shown = history.faults.iter_mut().filter(|fault| fault.label.starts_with(ABORT));
    for (shown, recorded) in shown.zip(recorded) {
        shown.from = nodes.time_of_abort(recorded);
        shown.to = Some(shown.from);
    }
    history.faults.sort_by_key(|fault| fault.from);
}

/// Returns how many of the first lines fit into some room, and the room that they take.
fn fitting<'a>(lines: impl Iterator<Item = &'a LineView>, room: usize) -> (usize, usize) {
    let sums = lines.scan(0, |sum, line| {
        *sum += line.text.len() + COST_OF_A_LINE;
        Some(*sum)
    });
    (1..).zip(sums).take_while(|(_, sum)| *sum <= room).last().unwrap_or_default()
}
