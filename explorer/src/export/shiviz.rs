//! Exports a path as a log for ShiViz: events with vector clocks.
//!
//! Each entry of the log is an event of one actor. A step has several entries if it is an atomic round, which
//! is a single event in which several actors receive messages. These entries are in the order in which the
//! messages were sent.

use std::collections::BTreeMap;

use registry::step_number;
use serde_json::Value;

use crate::Trace;
use crate::trace::Step;

/// Regular expression that ShiViz parses the log with. ShiViz expects it in the first line of the log.
const EXPRESSION: &str = r"(?<event>.*)\n(?<host>\S*) (?<clock>{.*})";

/// Vector clock of a lane. A lane is an actor, or all clients together. For each lane, the clock contains the
/// number of events there that can have influenced the owner of the clock.
type VectorClock = BTreeMap<usize, u64>;

/// A log in the format of ShiViz while it is written.
struct Log<'a> {
    trace: &'a Trace,
    text: String,
    /// Current vector clock of each lane, which is an actor or all clients together.
    clocks: Vec<VectorClock>,
    /// For each message, the vector clock of its sender at the time of the send.
    sent: Vec<VectorClock>,
}

pub(super) fn text(trace: &Trace) -> String {
    let mut log = Log {
        trace,
        // The second line of a log is a delimiter between several executions. The line stays empty, because
        // there is only one.
        text: format!("{EXPRESSION}\n\n"),
        clocks: vec![VectorClock::new(); trace.lanes.len()],
        sent: vec![VectorClock::new(); trace.messages.len()],
    };
    for (index, step) in trace.steps.iter().enumerate() {
        log.step(index, step);
    }
    log.text
}

impl Log<'_> {
    fn step(&mut self, index: usize, step: &Step) {
        let number = step_number(index, self.trace.prefix_steps);
        let from_client = step
            .sends
            .first()
            .copied()
            .filter(|id| self.trace.lanes[self.trace.messages[*id].from].client);
        if let Some(id) = from_client {
            let text = format!("{number}. sends {}", self.trace.messages[id].label);
            self.event(self.trace.messages[id].from, &text, None);
            self.sent[id] = self.clocks[self.trace.messages[id].from].clone();
        }
        // The network loses a message without any actor noticing it, so the log has no entry for a loss.
        if let Some(lane) = step.lane.filter(|_| step.how != Some("lost")) {
            let text = format!("{number}. {}", step.label);
            self.event(lane, &text, step.consumes.or(from_client));
        }
        for &id in step.sends.iter().filter(|id| Some(**id) != from_client) {
            let message = &self.trace.messages[id];
            self.sent[id] = self.clocks[message.from].clone();
            if message.ends.iter().any(|end| end.step == index && end.how == "delivered") {
                let text = format!("{number}. receives {}", message.label);
                self.event(message.to, &text, Some(id));
            }
        }
    }

    /// Adds an entry for an event of `lane`, which is an actor or all clients together. If a message caused the
    /// event, the clock of `lane` is first merged with the clock that the sender had when it sent the message.
    fn event(&mut self, lane: usize, text: &str, message: Option<usize>) {
        if let Some(id) = message {
            for (other, count) in self.sent[id].clone() {
                let known = self.clocks[lane].entry(other).or_default();
                *known = (*known).max(count);
            }
        }
        *self.clocks[lane].entry(lane).or_default() += 1;
        let clock = self.clocks[lane].iter();
        let clock: serde_json::Map<String, Value> =
            clock.map(|(lane, count)| (self.host(*lane), (*count).into())).collect();
        let line: String = text.chars().map(|c| if c.is_control() { ' ' } else { c }).collect();
        self.text += &format!("{line}\n{} {}\n", self.host(lane), Value::Object(clock));
    }

    /// Returns the name of an actor, or `client` for all clients, with hyphens instead of blanks, because ShiViz
    /// ends a host name at a blank.
    fn host(&self, lane: usize) -> String {
        let name = &self.trace.lanes[lane].name;
        name.chars().map(|c| if c.is_whitespace() { '-' } else { c }).collect()
    }
}
