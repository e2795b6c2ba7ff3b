//! Describes a design to the registry: builds it within bounds, and names its nodes and events.

use std::sync::{Arc, Mutex};

use checker::system::{Environment, NetworkKind};
use registry::{Bug, Describe, RuntimeBounds, Scope};

use crate::actor::{Choice, Message, Node, Phase, State, Timer};
use crate::code::{Code, Interpreter, Setup};
use crate::declaration::{Declaration, Role, distinct};
use crate::goals::{Goals, Signals};
use crate::protocol::Designed;
use crate::values::Value;

/// The engine for rows of numbers has no room for more.
const MOST_NODES: usize = 60;

/// Describes a design to the registry.
pub(crate) struct Description {
    pub(crate) declaration: &'static Declaration,
    pub(crate) interpreter: &'static Mutex<Interpreter>,
    pub(crate) signals: &'static Signals,
    pub(crate) defaults: RuntimeBounds,
    pub(crate) bugs: &'static [Bug],
    pub(crate) history: Value,
}

impl Description {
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
        Setup { nodes, bug }
    }

    pub(crate) fn designed(&self, bounds: &RuntimeBounds, bug: Option<&'static str>) -> Designed {
        let declaration = self.declaration;
        let code = Code::new(self.interpreter, self.setup(bounds, bug));
        let takes_all = declaration.goals().next().is_some();
        let mut limits = Vec::new();
        let roles = code.setup.nodes.iter().map(|(_, role)| &declaration.roles[*role]);
        let nodes = roles.map(|role| Node {
            code,
            crash: role.crash,
            timers: timers(role, bounds, bug, &mut limits),
            takes_all,
        });
        let nodes = nodes.collect();
        let environment = Environment {
            network: if declaration.ordered {
                NetworkKind::Ordered
            } else {
                NetworkKind::Unordered
            },
            crashes: bounds.get("crashes"),
            restarts: bounds.get("crashes"),
            losses: bounds.get("losses"),
            duplicates: bounds.get("duplicates"),
            timers: limits,
            purge: false,
            ..Environment::default()
        };
        let design = Designed {
            declaration,
            code,
            nodes,
            environment,
            history: self.history,
            prospects: None,
        };
        let goals = Goals::new(&design, self.signals);
        Designed {
            prospects: Some(Arc::new(move |goal, state| goals.prospect(goal, state))),
            ..design
        }
    }
}

/// Returns the actions of one node, and adds a limit for each that has a bound.
fn timers(
    role: &'static Role,
    bounds: &RuntimeBounds,
    bug: Option<&str>,
    limits: &mut Vec<(&'static str, u8)>,
) -> Vec<Timer> {
    let all = role.actions.iter().enumerate();
    let existing =
        all.filter(|(_, one)| one.only_with.is_none() || one.only_with.as_deref() == bug);
    let timers = existing.map(|(action, one)| {
        let limit = one.times.map(|_| {
            limits.push((&one.full_name, bounds.get(&one.full_name)));
            limits.len() - 1
        });
        Timer { action, name: &one.full_name, limit, is_fault: one.fault }
    });
    timers.collect()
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
        self.designed(bounds, bug)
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
        let mut all = Vec::from_iter(design.nodes.iter().flat_map(|node| node.timers.clone()));
        all.sort_by_key(|timer| timer.name);
        all.dedup_by_key(|timer| timer.name);
        all
    }

    fn name_within(&self, design: &Designed, index: usize) -> String {
        design.code.setup.nodes[index].0.clone()
    }

    fn timeout_label(&self, node: &str, timer: &Timer) -> String {
        format!("{node}: {}", timer.name.rsplit('.').next().unwrap_or_default())
    }

    fn choice_label(&self, node: &str, _: &str, (_, chosen): &Choice) -> String {
        format!("{node} chooses {chosen}")
    }

    fn message_label(&self, message: &Message) -> String {
        if let Message::Sent(value) = message { value.text.clone() } else { String::new() }
    }

    fn fields(&self, node: &State) -> Vec<(String, String)> {
        let mut fields = node.value.and_then(|value| value.fields.clone()).unwrap_or_default();
        if let Phase::Failed(error) = node.phase {
            fields.push(("raises".to_owned(), error.text.clone()));
        }
        fields
    }
}
