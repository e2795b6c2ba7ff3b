//! Describes a design to the registry: builds it within bounds, and names its nodes and events.

use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, Weak};

use adapter::threads::lock;
use checker::system::{Environment, NetworkKind};
use registry::{Bug, Describe, RuntimeBounds, Scope};

use crate::actor::{CrashesWithin, Node};
use crate::code::{Code, Interpreter, Setup, Task};
use crate::declaration::{Crash, Declaration, Role, distinct};
use crate::events::{CRASH_WITHIN, Choice, Message, NodeAction, Phase, START, State, Timer};
use crate::goals::{Goals, Memories};
use crate::protocol::Designed;
use crate::retries::Retries;
use crate::signals::Signals;
use crate::values::Value;

/// The engine for rows of numbers has no room for more.
const MOST_NODES: usize = 60;

/// The values of all bounds, and the bug.
type Variant = (RuntimeBounds, Option<&'static str>);

/// Describes a design to the registry.
#[derive(Clone)]
pub(crate) struct Description {
    pub(crate) declaration: &'static Declaration,
    pub(crate) interpreter: &'static Mutex<Interpreter>,
    pub(crate) signals: &'static Signals,
    /// What is known about the goals of the instances that exist.
    pub(crate) memories: &'static Mutex<Vec<(Variant, Weak<Memories>)>>,
    pub(crate) defaults: RuntimeBounds,
    pub(crate) bugs: &'static [Bug],
    pub(crate) history: Value,
    /// Whether nodes reserve crashes for later steps, which about doubles the states.
    pub(crate) reserves_crashes: bool,
}

impl Description {
    /// Returns a description with signals of its own, because several searches can run at the same time.
    pub(crate) fn for_search(&self, reserves_crashes: bool) -> &'static Description {
        let signals = Box::leak(Box::default());
        Box::leak(Box::new(Description { signals, reserves_crashes, ..self.clone() }))
    }

    pub(crate) fn code(&self, bounds: &RuntimeBounds, bug: Option<&'static str>) -> Code {
        Code::new(self.interpreter, self.setup(bounds, bug))
    }

    fn setup(&self, bounds: &RuntimeBounds, bug: Option<&'static str>) -> Setup {
        let mut nodes = Vec::new();
        for (index, Role { name, count, .. }) in self.declaration.roles.iter().enumerate() {
            match count {
                Some(_) => nodes.extend(
                    (1..=bounds.get(name)).map(|number| (format!("{name}{number}"), index)),
                ),
                None => nodes.push((name.clone(), index)),
            }
        }
        let own = self.declaration.own_bounds.iter().map(|own| bounds.get(&own.name));
        Setup { nodes, bounds: own.collect(), bug }
    }

    fn node(&self, code: Code, role: &Role, actions: Vec<Option<NodeAction>>, crashes: u8) -> Node {
        let declaration = self.declaration;
        let most = match role.crash {
            _ if !self.reserves_crashes => 0,
            Crash::Restarts if role.has_start => crashes,
            _ => 1,
        };
        // On an ordered link, a message is late only while its sender is up, and its timers limit that.
        let counts_messages =
            declaration.counts_messages() || declaration.ordered && declaration.has_timers();
        let is_endless = actions.iter().map(|one| one.is_some_and(|one| one.limit.is_none()));
        Node {
            code,
            crash: role.crash,
            takes_all: declaration.counts_messages(),
            crashes_within: (role.crash != Crash::Never && crashes > 0)
                .then_some(CrashesWithin { most, counts_messages }),
            retries: Retries::new(code, is_endless.collect(), declaration.ordered, self.history),
            actions,
            signals: self.signals,
        }
    }

    /// Forgets what searches have found out about goals, so that their order cannot influence the next one.
    pub(crate) fn forget_prospects(&self) {
        lock(self.memories).iter().filter_map(|(_, one)| one.upgrade()).for_each(|one| one.clear());
    }

    /// Lets a report reuse what the search has found out about goals. Random runs share nothing, so that they repeat.
    fn memories(&self, variant: Variant) -> Arc<Memories> {
        if self.signals.is_sampling.load(Relaxed) {
            return Arc::default();
        }
        let mut all = lock(self.memories);
        all.retain(|(_, memories)| memories.strong_count() > 0);
        let known = all.iter().find(|(known, _)| *known == variant);
        known.and_then(|(_, memories)| memories.upgrade()).unwrap_or_else(|| {
            let new = Arc::default();
            all.push((variant, Arc::downgrade(&new)));
            new
        })
    }
}

/// Returns the actions of one node, and adds a limit for each that has a bound.
fn actions(
    role: &'static Role,
    bounds: &RuntimeBounds,
    bug: Option<&str>,
    limits: &mut Vec<(&'static str, u8)>,
) -> Vec<Option<NodeAction>> {
    let all = role.actions.iter().map(|one| {
        if one.only_with.is_some() && one.only_with.as_deref() != bug {
            return None;
        }
        let limit = one.times.map(|_| {
            limits.push((&one.full_name, bounds.get(&one.full_name)));
            limits.len() - 1
        });
        Some(NodeAction { name: &one.full_name, bit: one.bit, limit })
    });
    all.collect()
}

impl Describe for Description {
    type Protocol = Designed;
    type Bounds = RuntimeBounds;

    const NAME: &'static str = "design";
    const PAPER: &'static str = "";
    const SUMMARY: &'static str = "Your own design";

    fn scopes(&self) -> Vec<Scope<RuntimeBounds>> {
        vec![Scope {
            name: "default",
            summary: "the bounds in the file",
            bounds: self.defaults.clone(),
            script: Vec::new(),
        }]
    }

    fn bugs(&self) -> &'static [Bug] {
        self.bugs
    }

    fn protocol(&self, bounds: &RuntimeBounds, bug: Option<&'static str>) -> Designed {
        let (declaration, code) = (self.declaration, self.code(bounds, bug));
        let crashes = bounds.get("crashes");
        let mut limits = Vec::new();
        let roles = code.setup.nodes.iter().map(|(_, role)| &declaration.roles[*role]);
        let nodes = roles
            .map(|role| self.node(code, role, actions(role, bounds, bug, &mut limits), crashes));
        let nodes = nodes.collect();
        let environment = Environment {
            network: if declaration.ordered {
                NetworkKind::Ordered
            } else {
                NetworkKind::Unordered
            },
            crashes,
            restarts: crashes,
            losses: bounds.get("losses"),
            duplicates: bounds.get("duplicates"),
            timers: limits,
            purge: false,
            ..Environment::default()
        };
        let design = Designed {
            declaration,
            code,
            signals: self.signals,
            nodes,
            environment,
            history: self.history,
            drift: declaration.has_timers().then(|| bounds.get("drift")),
            reserves_crashes: self.reserves_crashes,
            goals: None,
        };
        let goals = Goals::new(&design, self.memories((bounds.clone(), bug)));
        Designed { goals: Some(Arc::new(goals)), ..design }
    }

    fn validate(&self, bounds: &RuntimeBounds) -> Result<(), String> {
        let nodes = self.setup(bounds, None).nodes;
        if self.declaration.ordered && bounds.get("duplicates") > 0 {
            return Err("an ordered network has no `duplicates`".to_owned());
        } else if nodes.len() > MOST_NODES {
            return Err(format!("a design can have at most {MOST_NODES} nodes"));
        }
        distinct("nodes", nodes.iter().map(|(name, _)| &**name))
    }

    fn timers_within(&self, design: &Designed) -> Vec<Timer> {
        let all = design.nodes.iter().flat_map(|node| node.actions.iter().flatten());
        let mut all = Vec::from_iter(all.copied());
        all.sort_by_key(|action| action.name);
        all.dedup_by_key(|action| action.name);
        // Coverage reads only the name and the limit.
        all.into_iter()
            .map(|action| Timer::Task(Task { action: 0, arguments: None }, action))
            .collect()
    }

    fn name_within(&self, design: &Designed, index: usize) -> String {
        design.name(index).to_owned()
    }

    fn timeout_label(&self, node: &str, timer: &Timer) -> String {
        match timer.text().split_once('.') {
            Some((_, action)) => format!("{node}: {action}"),
            None => format!("{node} will crash within a later step"),
        }
    }

    fn choice_label(&self, node: &str, key: &str, (_, chosen): &Choice) -> String {
        match (key, *chosen) {
            (START, _) => format!("{node} starts"),
            (CRASH_WITHIN, "") => format!("{node} runs a part of its step"),
            (CRASH_WITHIN, _) => format!("{node} chooses {chosen}, and runs a part of its step"),
            _ => format!("{node} chooses {chosen}"),
        }
    }

    fn message_label(&self, message: &Message) -> String {
        message.content().map_or_else(String::new, |content| content.text.clone())
    }

    fn fields(&self, node: &State) -> Vec<(String, String)> {
        let mut fields = node.value.and_then(|value| value.fields.clone()).unwrap_or_default();
        if let Phase::Failed(error) = node.phase {
            fields.push(("raises".to_owned(), error.text.clone()));
        }
        fields
    }
}
