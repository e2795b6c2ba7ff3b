//! Properties about how a run ends if no further fault happens: all messages arrive, nodes exchange heartbeats, and
//! replicas stand for election, until nothing changes any more.

use std::sync::Arc;

use checker::system::{Condition, Property, Returning, SystemState, View};
use stateright::actor::Id;

use crate::protocols::redis_cluster::state::{Node, Owner, Slots, State, Timer};
use crate::protocols::redis_cluster::{Bounds, Cluster};
use crate::protocols::shared::Member;

/// Returns the properties about the end of a run.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Cluster>> {
    // In a round, messages to other nodes are lost. If all packets with which a new node introduces itself are lost,
    // the administrator has to introduce it again.
    if bounds.newcomers == 1 && bounds.rounds == 1 {
        return Vec::new();
    }
    let mut properties = vec![Property::always(
        "all nodes agree in the end",
        "if all nodes work again, they end with the same owners of all slots, replicas end with the data of their \
         masters, and no node counts as failed",
        Condition::System(|view| disagreement(view).is_none()),
    )];
    if bounds.crashes > 0 {
        properties.push(Property::always(
            "the cluster recovers from a crash",
            "if one node stays down, the others end with the same owners of all slots, a replica replaces the node, \
             and its old failure reports do not count any more; slots that a takeover has given to two nodes in one \
             epoch may stay contested",
            Condition::System(|view| lasting_damage(view).is_none()),
        ));
    }
    properties
}

/// A node at the end of a run, and in words what is wrong with it.
pub(in super::super) type Flaw = (Id, String);

/// Finds a node that still disagrees with the others at the end of the run. Returns `None` while a node is down.
pub(in super::super) fn disagreement(view: &View<'_, Cluster>) -> Option<Flaw> {
    if view.state.running().count() < view.state.locals.len() || !view.is_quiet() {
        return None;
    }
    let is_regular = |timer: &Timer| !matches!(timer, Timer::Suspect(_));
    flaw(view.protocol, &view.after_calm(Returning::Nobody, is_regular))
}

/// Finds a node that has not coped with the crash of another one at the end of the run. Returns `None` unless exactly
/// one node is down.
pub(in super::super) fn lasting_damage(view: &View<'_, Cluster>) -> Option<Flaw> {
    let nodes = (0..view.state.locals.len()).map(Id::from);
    let down: Vec<Id> = nodes.filter(|id| view.state.state_of(*id).is_none()).collect();
    let [id] = down[..] else { return None };
    let node = view.protocol.actor.shared.node(id)?;
    if !view.is_quiet() {
        return None;
    }
    let fires = FIRES_WITHOUT[usize::from(node.number())];
    let mut end = view.after_calm(Returning::Nobody, fires);
    if view.protocol.bounds().takeovers > 0 {
        leave_out_contested_slots(node, &mut end);
    }
    flaw(view.protocol, &end)
}

/// Removes the slots of `down` that another node has got in the same epoch, as a takeover allows. Only the two could
/// settle that, so nodes that have accepted `down` as owner or master never accept the other one.
fn leave_out_contested_slots(down: Node, end: &mut SystemState<Cluster>) {
    let owners = || end.running().flat_map(|(_, state)| &state.config.slots);
    let has_rival = |&(slots, owner): &(&Slots, &Owner)| {
        owners().any(|(its, rival)| (its, rival.epoch) == (slots, owner.epoch) && rival != owner)
    };
    let contested = owners().filter(|(_, owner)| owner.node == down).filter(has_rival);
    let contested: Vec<Slots> = contested.map(|(slots, _)| *slots).collect();
    if contested.is_empty() {
        return;
    }
    for node in end.locals.iter_mut().filter_map(|local| Arc::make_mut(local).running.as_mut()) {
        node.state.config.slots.retain(|slots, _| !contested.contains(slots));
        node.state.config.follows.take_if(|master| *master == down);
    }
}

/// For each node, a function that tells which timers fire at the end of a run in which this node is down.
const FIRES_WITHOUT: [fn(&Timer) -> bool; 8] = [
    fires_without::<0>,
    fires_without::<1>,
    fires_without::<2>,
    fires_without::<3>,
    fires_without::<4>,
    fires_without::<5>,
    fires_without::<6>,
    fires_without::<7>,
];

/// Returns whether a timer fires while the node with the number `DOWN` is down. The others suspect only this node,
/// because all running nodes answer. The number is a constant, because `after_calm` accepts no closure with variables.
fn fires_without<const DOWN: u8>(timer: &Timer) -> bool {
    !matches!(timer, Timer::Suspect(node) if node.number() != DOWN)
}

/// A node that is up, with its state.
type Running<'a> = (Id, Node, &'a State);

/// Finds a node that disagrees with the others in the last state of a run.
fn flaw(cluster: &Cluster, end: &SystemState<Cluster>) -> Option<Flaw> {
    let name = |(id, state)| Some((id, cluster.actor.shared.node(id)?, state));
    let mut nodes: Vec<Running<'_>> = end.running().filter_map(name).collect();
    // Leaves out the new node D until somebody has introduced it.
    let is_member = |node, nodes: &[Running<'_>]| {
        nodes.iter().any(|(_, other, state)| *other != node && state.config.known.contains(node))
    };
    if !is_member(Node::D, &nodes) {
        nodes.retain(|(_, node, _)| *node != Node::D);
    }
    let has_data = cluster.bounds().rounds == 0;
    nodes.iter().find_map(|(id, _, state)| {
        let flaw = wrong_belief(state, &nodes).or_else(|| difference(state, &nodes));
        let flaw = flaw.or_else(|| missing_data(state, &nodes).filter(|_| has_data));
        flaw.map(|flaw| (*id, flaw))
    })
}

/// Finds a running node that `state` counts as failed, or a node that is down and still matters to `state`.
fn wrong_belief(state: &State, nodes: &[Running<'_>]) -> Option<String> {
    let runs = |node| nodes.iter().any(|(_, running, _)| *running == node);
    let failed = state.suspects.union(state.config.failed).iter().find(|node| runs(*node));
    let master = state.config.follows.filter(|master| !runs(*master));
    let mut reporters = state.reports.values().flat_map(|reporters| reporters.iter());
    let reporter = reporters.find(|reporter| !runs(*reporter));
    let failed = failed.map(|node| format!("still counts {node} as failed"));
    let master = master.map(|node| format!("still follows {node}, which is down"));
    let reporter = reporter.map(|node| format!("still counts a report of {node}, which is down"));
    failed.or(master).or(reporter)
}

/// Finds a difference between the configurations of a node and of the first one.
fn difference(state: &State, nodes: &[Running<'_>]) -> Option<String> {
    let (_, other, its) = nodes.first()?;
    let (own, its) = (&state.config, &its.config);
    let runs = |node| nodes.iter().any(|(_, running, _)| *running == node);
    // A new node does not hear of slots whose owner is down.
    let differs = |(slots, owner): (&Slots, &Owner)| {
        let [own, its] = [own, its].map(|config| config.slots.get(slots));
        own != its && (runs(owner.node) || (own.is_some() && its.is_some()))
    };
    let what = [
        (own.slots.iter().chain(&its.slots).any(differs), "knows other owners of the slots than"),
        (own.known != its.known, "knows other nodes than"),
        (own.current_epoch != its.current_epoch, "is in another epoch than"),
    ];
    what.into_iter().find(|(differs, _)| *differs).map(|(_, what)| format!("{what} {other}"))
}

/// Finds a replica of the slots of A whose data differs from the data of its master.
fn missing_data(state: &State, nodes: &[Running<'_>]) -> Option<String> {
    let owner = state.config.slots.get(&Slots(Node::A))?.node;
    let (_, _, master) = nodes.iter().find(|(_, node, _)| *node == owner)?;
    let (own, its) = (state.config.data.get()?, master.config.data.get()?);
    let lacks = state.config.follows == Some(owner) && own.writes != its.writes;
    lacks.then(|| format!("has other data than its master {owner}"))
}
