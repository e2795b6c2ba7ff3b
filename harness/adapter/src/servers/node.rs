//! The states of single servers. Each remembers the events by which it was first reached, so that an adapter can be
//! led there again.

use std::fmt;
use std::hash::{Hash, Hasher};
use std::sync::{Arc, LazyLock, OnceLock};

use checker::fingerprint::{Fingerprint, fingerprint};
use serde::{Serialize, Serializer};
use serde_json::{Value, json};

use crate::adapter::answer::Answer;
use crate::adapter::effects::{Effects, Outgoing};
use crate::adapter::input::Input;
use crate::adapter::open_calls::OpenCalls;
use crate::adapter::shown::Shown;
use crate::json::{Json, difference};

/// Says how a result of one step would have violated an invariant, in words that continue the name of the server.
pub(crate) type Harm = Arc<dyn Fn(&Shown, &Effects) -> Option<String> + Send + Sync>;

/// A state of one server, which is identified by its fingerprint.
#[derive(Clone)]
pub(crate) struct Node(pub(super) Arc<Content>);

/// All that is known about a [`Node`].
#[derive(Clone)]
pub(crate) struct Content {
    pub(crate) server: usize,
    pub(crate) print: Fingerprint,
    pub(crate) status: Status,
    /// After a failed step, what the server showed before it.
    pub(crate) shown: Arc<Shown>,
    pub(crate) timers: Vec<Json>,
    pub(crate) invariants: Json,
    pub(crate) dump: Json,
    /// The ids of these calls are those on the first way to this state.
    pub(crate) calls: OpenCalls,
    /// Fingerprint of the answer without its messages. Unlike `print`, it does not depend on the past of a live server.
    pub(crate) look: Fingerprint,
    pub(crate) has_dump: bool,
    /// For a live server, this field and the next are those of [`checker::system::Standing`].
    pub(crate) is_silent: bool,
    pub(crate) is_idle: bool,
    /// Judges other results of the step that led here, once a run of servers with threads has taken it.
    pub(crate) harm: OnceLock<Harm>,
    /// The step that first led here; `None` for a server that has not started.
    pub(super) origin: Option<Origin>,
}

/// Whether a server takes steps.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Status {
    Running,
    /// The server has crashed, or has not started. Its `dump` is its disk.
    Down,
    /// A step has ended with this error. The server does nothing until it restarts.
    Failed(String),
    /// The search was stopped before the adapter had answered, or the server cannot be asked any more.
    Unknown,
}

/// The step that first led to a state. Repeating such steps leads a live server there again.
#[derive(Clone)]
pub(super) struct Origin {
    pub(super) from: Node,
    pub(super) input: Input,
    pub(super) effects: Arc<Effects>,
    /// Fingerprint of the answer's text, by which a repeated answer is recognised without parsing it.
    pub(super) line: Fingerprint,
}

/// The result of an event at a server.
#[derive(Clone, Debug)]
pub(crate) struct StepOutcome {
    pub(crate) node: Node,
    pub(crate) effects: Arc<Effects>,
}

/// An event in a state, with the result that the adapter first gave for it.
#[derive(Clone, Debug)]
pub(crate) struct Step {
    pub(crate) from: Node,
    pub(crate) input: Input,
    pub(crate) outcome: StepOutcome,
}

impl Node {
    pub(crate) fn unstarted(server: usize) -> Node {
        Node::bare(server, fingerprint(&server), Status::Down, None)
    }

    /// Returns the result of an event that no answer describes.
    pub(super) fn followed_by(&self, input: &Input, status: Status) -> StepOutcome {
        static NOTHING: LazyLock<Arc<Effects>> = LazyLock::new(Arc::default);
        let origin =
            Origin { from: self.clone(), input: input.clone(), effects: NOTHING.clone(), line: 0 };
        let print = fingerprint(&(self.print, input, "no answer"));
        StepOutcome {
            node: Node::bare(self.server, print, status, Some(origin)),
            effects: NOTHING.clone(),
        }
    }

    /// Returns the state after an event whose answer was not waited for.
    pub(crate) fn unanswered(&self) -> Node {
        Node::bare(self.server, fingerprint(&self.print), Status::Unknown, None)
    }

    fn bare(server: usize, print: Fingerprint, status: Status, origin: Option<Origin>) -> Node {
        let before =
            origin.as_ref().map(|origin| &origin.from).filter(|from| from.status != Status::Down);
        let shown = before.map_or_else(Arc::default, |from| Arc::clone(&from.shown));
        static NULL: LazyLock<Json> = LazyLock::new(|| Json::of(&Value::Null));
        Node(Arc::new(Content {
            server,
            print,
            status,
            shown,
            timers: Vec::new(),
            invariants: NULL.clone(),
            dump: NULL.clone(),
            calls: OpenCalls::default(),
            look: print,
            has_dump: false,
            is_silent: false,
            is_idle: false,
            harm: OnceLock::new(),
            origin,
        }))
    }

    /// Returns the state that an answer describes.
    pub(super) fn answered(
        origin: Origin,
        print: Fingerprint,
        shown: Arc<Shown>,
        (answer, calls): (Answer, OpenCalls),
    ) -> Node {
        let (from, Answer { state, timers, invariants, dump, dump_print, .. }) =
            (&origin.from, answer);
        let look = fingerprint(&(from.server, state, &timers, &invariants, dump_print, &calls));
        let is_silent = origin.effects.sent.is_empty()
            && from.status == Status::Running
            && (&from.timers, &from.invariants) == (&timers, &invariants)
            && (Arc::ptr_eq(&from.shown, &shown) || from.shown.state == shown.state);
        Node(Arc::new(Content {
            server: from.server,
            print,
            status: if origin.input.is_crash() { Status::Down } else { Status::Running },
            shown,
            timers,
            invariants,
            dump,
            calls,
            look,
            has_dump: dump_print.is_some(),
            is_silent,
            is_idle: is_silent && from.look == look && origin.effects.started.is_empty(),
            harm: OnceLock::new(),
            origin: Some(origin),
        }))
    }

    /// Returns the messages of the step that first led here.
    pub(crate) fn sent(&self) -> &[Outgoing] {
        self.origin.as_ref().map_or(&[], |origin| &origin.effects.sent)
    }

    /// Returns the microseconds of virtual time in the step that first led here.
    pub(crate) fn waited(&self) -> i64 {
        self.origin.as_ref().map_or(0, |origin| origin.effects.waited)
    }

    /// Whether the step that first led here has started this timer.
    pub(crate) fn has_started(&self, timer: &Json) -> bool {
        self.origin.iter().flat_map(|origin| &origin.effects.started).any(|(one, _)| one == timer)
    }

    /// Returns the question for an event at a server that has come here by the first way.
    pub(crate) fn question(&self, input: &Input) -> String {
        self.calls.question(self.server, input)
    }

    /// Whether the server differs from a new one.
    pub(crate) fn has_changed(&self) -> bool {
        self.way().first().is_some_and(|start| start.outcome.node.look != self.look)
    }

    /// Returns the steps by which this state was first reached, beginning with `start`.
    pub(crate) fn way(&self) -> Vec<Step> {
        let steps = std::iter::successors(self.last_step(), |step| step.from.last_step());
        let mut steps: Vec<_> = steps.collect();
        steps.reverse();
        steps
    }

    /// Returns this state and those on the way to it, the latest first.
    pub(super) fn past(&self) -> impl Iterator<Item = &Node> {
        std::iter::successors(Some(self), |node| Some(&node.origin.as_ref()?.from))
    }

    pub(crate) fn last_step(&self) -> Option<Step> {
        let Origin { from, input, effects, .. } = self.origin.as_ref()?;
        let outcome = StepOutcome { node: self.clone(), effects: Arc::clone(effects) };
        Some(Step { from: from.clone(), input: input.clone(), outcome })
    }

    pub(crate) fn error(&self) -> Option<&str> {
        match &self.status {
            Status::Failed(error) => Some(error),
            _ => None,
        }
    }
}

/// Returns the fingerprint of the state that an answer describes.
pub(super) fn print_of(
    server: usize,
    input: &Input,
    answer: &Answer,
    calls: &OpenCalls,
) -> Fingerprint {
    let Answer { state, timers, invariants, dump, .. } = answer;
    match calls.count() {
        _ if input.is_crash() => fingerprint(&(server, "disk", dump)),
        0 => fingerprint(&(server, state, timers, invariants, dump)),
        _ => fingerprint(&(server, state, timers, invariants, dump, calls)),
    }
}

/// Returns the fingerprint of a live server with threads, which the same events can lead to several states.
pub(super) fn print_with_threads(from: &Node, input: &Input, answer: &Answer) -> Fingerprint {
    let Answer { state, timers, invariants, dump_print, effects, .. } = answer;
    let Effects { sent, call_ids, syncs, started, .. } = &**effects;
    let result = (state, timers, invariants, dump_print, sent, call_ids, syncs, started);
    fingerprint(&(from.print, input, result))
}

impl Step {
    pub(crate) fn question(&self) -> String {
        self.from.question(&self.input)
    }

    /// Returns the state after this step, as one that only this step leads to. A crash within a step depends on more than
    /// the state in which the step would have ended.
    pub(crate) fn end(&self) -> Node {
        let print = fingerprint(&(self.from.print, &self.input));
        let Step { from, input, outcome: StepOutcome { node, effects } } = self.clone();
        let mut content = Content::clone(&node);
        content.print = print;
        content.origin = Some(Origin { from, input, effects, line: 0 });
        Node(Arc::new(content))
    }

    /// Whether the step leaves the server as it is.
    pub(super) fn is_loop(&self) -> bool {
        self.from == self.outcome.node
    }

    /// Whether this is the step by which its result was first reached.
    pub(super) fn is_first(&self) -> bool {
        let origin = self.outcome.node.origin.as_ref();
        origin.is_some_and(|origin| origin.from == self.from && origin.input == self.input)
    }

    /// Says how another answer to this step differs from the first one; `None` if they mean the same.
    pub(super) fn difference(
        &self,
        answer: &Answer,
        servers: usize,
        is_ordered: bool,
    ) -> Option<String> {
        let node = &self.outcome.node;
        match (node.error(), &answer.error) {
            // Does not compare the texts, which may contain addresses.
            (Some(_), Some(_)) => return None,
            (Some(error), None) => {
                return Some(format!("only the first ends in an error: {error}"));
            }
            (None, Some(error)) => {
                return Some(format!("only the second ends in an error: {error}"));
            }
            (None, None) => {}
        }
        if self.input.is_crash() {
            return difference("dump", &node.dump.value(), &answer.dump.value());
        }
        let (first, second) = (&self.outcome.effects, &answer.effects);
        if first.is_same(second)
            && node.print == print_of(node.server, &self.input, answer, &node.calls)
        {
            return None;
        }
        let whole = |state: Value,
                     effects: &Effects,
                     (timers, invariants, dump): (&[Json], &Json, &Json)| {
            let [sent, syncs, started] = effects.written(servers, is_ordered);
            json!({
                          "state": state, "sent": sent, "syncs": syncs, "timers": timers, "started_timers": started,
                          "invariants": invariants, "dump": dump,
            })
        };
        let first =
            whole(node.shown.state.clone(), first, (&node.timers, &node.invariants, &node.dump));
        let second =
            whole(answer.state.value(), second, (&answer.timers, &answer.invariants, &answer.dump));
        difference("", &first, &second)
    }
}

/// A [`Harm`] changes nothing, so a panic cannot leave it half changed.
impl std::panic::RefUnwindSafe for Content {}

/// Drops the past of a state in a loop, because that of a live server can be too long for the stack.
impl Drop for Content {
    fn drop(&mut self) {
        let mut origin = self.origin.take();
        while let Some(mut earlier) = origin.and_then(|origin| Arc::into_inner(origin.from.0)) {
            origin = earlier.origin.take();
        }
    }
}

impl std::ops::Deref for Node {
    type Target = Content;

    fn deref(&self) -> &Content {
        &self.0
    }
}

impl PartialEq for Node {
    fn eq(&self, other: &Node) -> bool {
        self.print == other.print
    }
}

impl Eq for Node {}

impl Hash for Node {
    fn hash<H: Hasher>(&self, hasher: &mut H) {
        self.print.hash(hasher);
    }
}

impl fmt::Debug for Node {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{} {:?}", self.shown.state, self.dump)
    }
}

/// Writes the `state` of a running server, and the disk of a crashed one.
impl Serialize for Node {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match &self.status {
            Status::Running => self.shown.state.serialize(serializer),
            Status::Failed(error) => json!({"error": error}).serialize(serializer),
            Status::Down | Status::Unknown => self.dump.serialize(serializer),
        }
    }
}
