//! Describes real code to the registry: its scope, and the texts and pictures of its states and events.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use base::line_process::excerpt;
use base::spelling::{field, is_same};
use registry::{
    Bug, Cell, Describe, LogEntry, LogOf, Picture, RuntimeBounds, Scope, SystemStateOf, Table,
    compact,
};
use serde_json::Value;

use super::actor::RealServer;
use super::bounds::{Bounds, ELECTIONS, HEARTBEATS, STALE};
use super::events::{Message, Timer};
use super::invariants::{Invariants, LEADER_CHANGES};
use super::protocol::{LastJudged, RealCode};
use super::server_state::ServerState;
use super::time_scale::TimeScale;
use super::timers::Timers;
use super::transition::Rules;
use crate::adapter::input::name;
use crate::adapter::shown::{Applied, Entry, Field, Shown};
use crate::error::Error;
use crate::json::{Json, words};
use crate::servers::Servers;
use crate::servers::node::{Node, Status};
use crate::threads::lock;

/// The name that real code has in place of a protocol's, in reports and saved counterexamples.
pub const NAME: &str = "implementation";

/// The scope of a simulation and of its counterexamples, in which the servers are [live](Servers::live).
pub(crate) const SIMULATION: &str = "simulation";

/// Like [`SIMULATION`], but a run goes on beyond the bounds, and its progress is judged.
pub(crate) const HEALED: &str = "healed";

/// Describes real code to the registry, in one scope.
#[derive(Clone)]
pub(crate) struct Description {
    pub(crate) scope: &'static str,
    /// The clusters so far, by their sizes. There is always one.
    pub(crate) clusters: Arc<Mutex<BTreeMap<usize, Arc<Servers>>>>,
    pub(crate) timers: Arc<Timers>,
    pub(crate) time_scale: Option<Arc<TimeScale>>,
    pub(crate) last_judged: LastJudged,
    pub(crate) defaults: Bounds,
    pub(crate) invariants: Arc<Invariants>,
    /// The state of the first server after `start`.
    pub(crate) first: Node,
    /// The error of a broken adapter that has ended a search.
    pub(crate) error: Arc<Mutex<Option<Error>>>,
}

impl Description {
    /// Returns the description of the scope [`SIMULATION`].
    pub(crate) fn simulated(&self) -> Description {
        let live = |(count, servers): (&usize, &Arc<Servers>)| (*count, Arc::new(servers.live()));
        Description {
            scope: SIMULATION,
            clusters: Arc::new(Mutex::new(lock(&self.clusters).iter().map(live).collect())),
            defaults: self.defaults.simulated(),
            ..self.clone()
        }
    }

    pub(crate) fn any_cluster(&self) -> Arc<Servers> {
        Arc::clone(lock(&self.clusters).values().next().expect("there is always a cluster"))
    }

    pub(crate) fn cluster(&self, count: usize) -> Arc<Servers> {
        let any = self.any_cluster();
        let mut clusters = lock(&self.clusters);
        Arc::clone(clusters.entry(count).or_insert_with(|| Arc::new(any.resized(count))))
    }

    /// Whether a pass with these bounds needs a change of leader.
    pub(crate) fn needs_new_leader(&self, servers: usize, elections: u64) -> bool {
        servers > 1
            && self.timers.elections_for_change().is_some_and(|needed| elections >= needed.into())
            && !self.invariants.is_skipped(LEADER_CHANGES)
    }

    /// Returns the goals that the states so far have shown not to apply.
    pub(crate) fn excused(&self) -> &'static [&'static str] {
        if self.timers.elects_only_once() { &[LEADER_CHANGES] } else { &[] }
    }

    pub(crate) fn code(&self, bounds: Bounds) -> RealCode {
        let servers = self.cluster(bounds.get("servers").into());
        let events = servers.declaration.events.iter().filter(|event| bounds.get(event.name) > 0);
        let loses_stale = !bounds.is_ordered() && bounds.get(STALE) == 0 && !servers.is_live;
        let server = RealServer {
            error: Arc::clone(&self.error),
            timers: Arc::clone(&self.timers),
            may_disconnect: bounds.get("disconnects") > 0,
            may_nap: bounds.get(ELECTIONS) > 0 && bounds.get(HEARTBEATS) > 0,
            is_healed: false,
            events: events.map(|event| event.name).collect(),
            rules: Rules {
                time_scale: self.time_scale.clone().filter(|_| servers.is_live),
                may_crash: bounds.get("crashes") > 0,
                may_duplicate: bounds.get("duplicates") > 0,
                is_ordered: bounds.is_ordered(),
                notes_terms: loses_stale,
                servers,
            },
        };
        let elections = bounds.terms().unwrap_or(u64::MAX).min(bounds.get(ELECTIONS).into());
        let needs_new_leader = self.needs_new_leader(server.rules.servers.count, elections);
        let terms = self.first.shown.term.zip(bounds.terms());
        let code = RealCode {
            server,
            last_term: terms.map(|(first, more)| first.saturating_add(more)),
            has_unbounded_faults: false,
            loses_stale,
            needs_new_leader,
            bounds,
            invariants: Arc::clone(&self.invariants),
            first: self.first.clone(),
            last_judged: Arc::clone(&self.last_judged),
        };
        if self.scope == HEALED { code.healed() } else { code }
    }
}

impl Describe for Description {
    type Protocol = RealCode;
    type Bounds = RuntimeBounds;

    const NAME: &'static str = NAME;
    const PAPER: &'static str = "";
    const SUMMARY: &'static str = "Your own servers, behind an adapter";

    fn scopes(&self) -> Vec<Scope<RuntimeBounds>> {
        let summary = "the default bounds, as far as the adapter has not changed them";
        vec![Scope {
            name: self.scope,
            summary,
            bounds: self.defaults.0.clone(),
            script: Vec::new(),
        }]
    }

    fn bugs(&self) -> &'static [Bug] {
        &[]
    }

    fn protocol(&self, bounds: &RuntimeBounds, _: Option<&'static str>) -> RealCode {
        self.code(Bounds(bounds.clone()))
    }

    fn validate(&self, bounds: &RuntimeBounds) -> Result<(), String> {
        let bounds = Bounds(bounds.clone());
        bounds.validate()?;
        if bounds.terms().is_some() && self.first.shown.term.is_none() {
            return Err("`terms` needs servers that show `current_term`".to_owned());
        }
        Ok(())
    }

    fn timers_within(&self, code: &RealCode) -> Vec<Timer> {
        code.server.events.iter().copied().map(Timer::Event).collect()
    }

    fn timeout_label(&self, server: &str, timer: &Timer) -> String {
        match timer {
            Timer::Election(timer)
            | Timer::Heartbeat(timer)
            | Timer::Wait { timer, .. }
            | Timer::WakeUp(timer) => format!("{server}: {} timeout", timer.title()),
            Timer::Nap => format!("a moment passes at {server}"),
            Timer::CutOff => format!("{server} stays cut off"),
            Timer::Sync { of } => format!("{server} syncs `{of}`"),
            Timer::CallTimeout { ticket } => format!(
                "{server}: the call {} to {} times out",
                ticket.request.title(),
                name(ticket.to)
            ),
            Timer::Healed => "no more faults".to_owned(),
            Timer::Event(event) => format!("{server}: {event}"),
            Timer::Disconnect(peer) => format!("the connection between {server} and {peer} breaks"),
        }
    }

    fn message_label(&self, message: &Message) -> String {
        match message {
            Message::ConnectionClosed => "the end of the connection".to_owned(),
            Message::Command(operation) => operation.label(),
            other => other.content().map(Json::title).unwrap_or_default(),
        }
    }

    fn fields(&self, node: &ServerState) -> Vec<(String, String)> {
        // A server shows nothing while it syncs within its restart.
        if node.status == Status::Down { Vec::new() } else { fields(node) }
    }

    fn view(&self, _: &RealCode, state: &SystemStateOf<Self>) -> Option<Picture> {
        self.first.shown.log.as_ref()?;
        let servers = shown_by_all(state).map(|(name, shown)| log_of(name, shown));
        Some(Picture::Logs { servers: servers.collect() })
    }

    fn table(&self, _: &RealCode, state: &SystemStateOf<Self>) -> Option<Table> {
        self.first.shown.applied.as_ref().filter(|_| self.first.shown.log.is_none())?;
        let mut table = Table::new("Applied values", "server", "");
        for (name, shown) in shown_by_all(state) {
            let entry = |(index, applied): (u64, &Applied)| LogEntry {
                index,
                term: None,
                label: applied.value.label(),
                committed: true,
            };
            let entries =
                (1..).zip(shown.iter().flat_map(|shown| shown.applied.iter().flatten())).map(entry);
            table.push(
                name,
                [("role", Cell::role(&role(shown))), ("applied", Cell::entries(entries.collect()))],
            );
        }
        Some(table)
    }
}

pub(super) fn fields(node: &Node) -> Vec<(String, String)> {
    let shown = &node.shown;
    let text = |value: &Value| match &shown.log {
        Some(log) if Field::Log.of(&shown.state).is_some_and(|own| std::ptr::eq(own, value)) => {
            let entry = |entry: &Entry| format!("{}@{}", entry_label(entry), entry.term);
            format!("[{}]", log.entries.iter().map(entry).collect::<Vec<_>>().join(", "))
        }
        _ => words(value),
    };
    let fields = shown.state.as_object().into_iter().flatten();
    let fields = fields.map(|(name, value)| (excerpt(name), excerpt(&text(value))));
    fields.chain(node.error().map(|error| ("error".to_owned(), excerpt(error)))).collect()
}

/// Iterates over the names of all servers, each with what it shows unless it has crashed.
fn shown_by_all(
    state: &SystemStateOf<Description>,
) -> impl Iterator<Item = (String, Option<&Shown>)> {
    (0..state.locals.len()).map(|index| {
        (
            name(index),
            state
                .state_of(index.into())
                .filter(|node| node.status != Status::Down)
                .map(|node| &*node.shown),
        )
    })
}

fn role(shown: Option<&Shown>) -> String {
    match shown {
        None => "crashed".to_owned(),
        Some(Shown { is_leader: Some(true), .. }) => "leader".to_owned(),
        Some(shown) => Field::Role
            .of(&shown.state)
            .map_or("running".to_owned(), |role| excerpt(&compact(role)).to_lowercase()),
    }
}

fn log_of(name: String, shown: Option<&Shown>) -> LogOf {
    let commit = shown.and_then(|shown| shown.commit_index);
    let entries =
        shown.and_then(|shown| shown.log.as_ref()).into_iter().flat_map(|log| log.indexed());
    let entry = |(index, entry): (u64, &Entry)| LogEntry {
        index,
        term: Some(entry.term),
        label: entry_label(entry),
        committed: Some(index) <= commit,
    };
    LogOf {
        name,
        role: role(shown),
        term: shown.and_then(|shown| shown.term).unwrap_or(0),
        vote: shown
            .and_then(|shown| field(&shown.state, "voted_for"))
            .filter(|vote| !vote.is_null())
            .map(compact),
        commit,
        entries: entries.map(entry).collect(),
        votes: Vec::new(),
    }
}

/// Describes an entry without its term. A command alone needs no key.
pub(crate) fn entry_label(entry: &Entry) -> String {
    let Value::Object(mut fields) = entry.content.value() else { return entry.content.label() };
    fields.retain(|name, value| !is_same(name, "term") && value != "");
    match fields.iter().next() {
        None => "-".to_owned(),
        Some((name, value))
            if fields.len() == 1 && is_same(name, "command") && !value.is_object() =>
        {
            excerpt(&words(value))
        }
        _ => format!("({})", excerpt(&words(&fields.into()))),
    }
}
