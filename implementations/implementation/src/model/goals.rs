//! The `sometimes` properties that a pass needs. Without them, servers that do nothing would be correct.

use checker::system::{Condition, Property};

use super::ghost::Ghost;
use super::invariants::{LEADER_CHANGES, LINEARIZABILITY};
use super::protocol::RealCode;
use super::server_state::ServerState;
use crate::adapter::declaration::MOST_EVENTS;
use crate::adapter::shown::Field;

/// Condition of the own event with this index.
fn has_had_effect<const INDEX: usize>(_: &RealCode, ghost: &Ghost) -> bool {
    ghost.effective_events >> INDEX & 1 == 1
}

const EFFECTS: [fn(&RealCode, &Ghost) -> bool; MOST_EVENTS] =
    for_each_index!(has_had_effect: 0 1 2 3 4 5 6 7 8 9 10 11 12 13 14 15);

impl RealCode {
    pub(super) fn goals(&self) -> Vec<Property<Self>> {
        let mut goals = self.goals_of_progress();
        if goals.is_empty() {
            let changed = Condition::Actor(|_, _, node: &ServerState| node.has_changed());
            goals.push(Property::sometimes(
                "a server changes",
                "Some server leaves its first state",
                changed,
            ));
        }
        if self.needs_new_leader {
            let changed = Condition::Aux(|_, ghost: &Ghost| ghost.have_led.count_ones() > 1);
            goals.push(Property::sometimes(
                LEADER_CHANGES,
                "A second server becomes leader",
                changed,
            ));
        }
        for (event, has_had_effect) in self.servers().declaration.events.iter().zip(EFFECTS) {
            // A simulation also draws events that nobody has asked for.
            if self.bounds.get(event.name) > 0 && (event.is_asked_for || !self.servers().is_live) {
                let says = "This event changes a server, or sends a message";
                goals.push(Property::sometimes(event.goal, says, Condition::Aux(has_had_effect)));
            }
        }
        goals
    }

    fn goals_of_progress(&self) -> Vec<Property<Self>> {
        let (shown, mut goals) = (&self.first.shown, Vec::new());
        // Many protocols have roles, but no leader. Those with terms have one.
        if shown.has(Field::Role) && shown.has(Field::Term) {
            let leads = Condition::Actor(|_, _, node: &ServerState| node.shown.is_leading());
            goals.push(Property::sometimes(
                "a leader is elected",
                "Some server becomes leader",
                leads,
            ));
        }
        if shown.has(Field::CommitIndex) {
            let rises = Condition::Actor(|code: &Self, _, node: &ServerState| {
                node.shown.commit_index > code.first.shown.commit_index
            });
            goals.push(Property::sometimes(
                "an entry is committed",
                "The commit index of some server rises",
                rises,
            ));
        }
        if shown.has(Field::Applied) {
            let applies =
                Condition::Actor(|_, _, node: &ServerState| node.shown.progress() > Some(0));
            goals.push(Property::sometimes(
                "a command is applied",
                "Some server applies the command of a client",
                applies,
            ));
        }
        if self.invariants.has(LINEARIZABILITY) && self.bounds.get("reads") > 0 {
            let reads = Condition::Aux(|_, ghost: &Ghost| {
                ghost.clients.returned().any(|(_, value)| value.is_some())
            });
            goals.push(Property::sometimes(
                "a written value is read",
                "Some read returns the number of a command",
                reads,
            ));
        }
        goals
    }
}
