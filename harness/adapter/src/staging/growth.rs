//! Decides which bound grows next. No fixed scope suits all libraries: one heartbeat multiplies the states of most by ten
//! or more, but some send nothing without one.

use checker::search::PropertyVerdict;
use registry::{CheckReport, Request};

use crate::adapter::declaration::Declaration;
use crate::model::bounds::{Bounds, CALL_TIMEOUTS, ELECTIONS, HEARTBEATS};
use crate::model::invariants::LEADER_CHANGES;

/// How far a bound may exceed its default if all goals are reached, and otherwise.
const SURPLUS: (i16, i16) = (2, 7);

/// A bound that neither the user nor the adapter has set.
struct Free {
    name: &'static str,
    value: u8,
    default: u8,
}

impl Free {
    fn surplus(&self) -> i16 {
        i16::from(self.value) - i16::from(self.default)
    }
}

/// Chooses the bound that the next search raises.
pub(super) struct Growth<'a> {
    asked: Request,
    declaration: &'a Declaration,
    free: Vec<Free>,
    is_plain: bool,
}

impl<'a> Growth<'a> {
    /// Begins with the smallest scope. Unless the check `is_plain`, only the heartbeats are free.
    pub(super) fn new(
        asked: &Request,
        declaration: &'a Declaration,
        defaults: &Bounds,
        is_plain: bool,
    ) -> Self {
        let events = declaration.events.iter().map(|event| event.name);
        let names = [ELECTIONS, "crashes", CALL_TIMEOUTS, HEARTBEATS, "commands", "reads"]
            .into_iter()
            .chain(events);
        let is_free = |name: &&str| {
            (is_plain || *name == HEARTBEATS)
                && defaults.get(name) > 0
                && asked.set.iter().chain(&declaration.bounds).all(|(set, _)| set != name)
        };
        let free = names.filter(is_free).map(|name| {
            let default = defaults.get(name);
            let begins_lower = [ELECTIONS, "crashes", CALL_TIMEOUTS, HEARTBEATS].contains(&name);
            let value = if begins_lower { default / 2 } else { default };
            Free { name, default, value }
        });
        Growth { asked: asked.clone(), declaration, free: free.collect(), is_plain }
    }

    pub(super) fn pin(&mut self, bound: &str, value: u8) {
        self.asked.set.push((bound.to_owned(), value.to_string()));
    }

    pub(super) fn request(&self) -> Request {
        self.free
            .iter()
            .fold(self.asked.clone(), |request, free| request.with(free.name, free.value))
    }

    /// Raises one bound after a search that has ended, and returns whether a goal or the default asks for that. `None`
    /// if no larger scope is wanted.
    pub(super) fn grow(&mut self, last: &CheckReport) -> Option<bool> {
        let unreached =
            last.report.properties.iter().filter(|one| one.verdict == PropertyVerdict::Violated);
        let unreached: Vec<_> = unreached.map(|one| one.name).collect();
        let is_of_event =
            |goal: &str| self.declaration.events.iter().any(|event| event.goal == goal);
        let lacks_progress =
            unreached.iter().any(|goal| *goal != LEADER_CHANGES && !is_of_event(goal));
        let most = match (self.is_plain, unreached.is_empty()) {
            (true, true) => SURPLUS.0,
            (true, false) => SURPLUS.1,
            (false, _) => {
                if lacks_progress {
                    SURPLUS.1
                } else {
                    0
                }
            }
        };
        // A crash helps no goal.
        let can_wait = |free: &Free| free.name == "crashes" && !unreached.is_empty();
        let may_grow = |free: &&mut Free| {
            free.surplus() < 0
                || free.surplus() < most
                    && !can_wait(free)
                    && free.value < u8::MAX
                    && last.bounds_reached.contains(&free.name)
        };
        let next = self.free.iter_mut().filter(may_grow).min_by_key(|free| {
            let is_cure = match free.name {
                HEARTBEATS => lacks_progress,
                ELECTIONS => unreached == [LEADER_CHANGES],
                _ => false,
            };
            // Further timeouts multiply the states most.
            let is_cheaper = free.surplus() < 0 || ["commands", "reads"].contains(&free.name);
            (!is_cure, can_wait(free), free.surplus(), !is_cheaper)
        })?;
        next.value += 1;
        let is_vital = next.name != HEARTBEATS || self.declaration.has_clocks;
        Some(!unreached.is_empty() || next.surplus() <= 0 && is_vital)
    }
}
