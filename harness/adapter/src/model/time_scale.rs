//! Relates the sleeps and timers of servers with virtual clocks to their election timeout, so that a short one does not
//! count as much as an election. Nothing is concluded from names: the durations are measured on new servers.

use super::invariants::Invariants;
use crate::adapter::effects::Role;
use crate::adapter::input::Input;
use crate::servers::node::{Node, Step};
use crate::servers::{NoOutcome, Servers};

/// Limit on the timeouts of a new server that shows no election.
const MOST_TIMEOUTS: usize = 256;
/// The scale of servers that do nothing by themselves, in microseconds.
const WITHOUT_TIMERS: i64 = 1_000_000;
/// A moment is this part of the election timeout.
const MOMENTS: i64 = 10;

/// The measured election timeout of servers with virtual clocks, by which other durations count as long or short.
#[derive(Debug, Default)]
pub(crate) struct TimeScale {
    /// Microseconds until a new server that hears nothing stands for election, or else sends its rarest kind of message.
    timeout: i64,
    /// The kinds of messages that it sends earlier, such as pings.
    routine: Vec<String>,
}

impl TimeScale {
    /// Takes the longest timeout among the servers, since they usually draw theirs at random.
    pub(crate) fn measure(live: &Servers, invariants: &Invariants) -> Result<Self, NoOutcome> {
        let mut longest = TimeScale::default();
        for server in 0..live.count {
            let own = TimeScale::of_server(live, server, invariants)?;
            if own.timeout > longest.timeout {
                longest = own;
            }
        }
        Ok(longest)
    }

    fn of_server(
        live: &Servers,
        server: usize,
        invariants: &Invariants,
    ) -> Result<Self, NoOutcome> {
        let (mut node, mut scale) = (live.start(server)?.node, TimeScale::default());
        let (mut now, mut kinds) = (0, Vec::new());
        for _ in 0..MOST_TIMEOUTS {
            let Some(timer) = node.timers.first().filter(|_| !node.shown.is_leading()) else {
                break;
            };
            let after = live.next(&node, &Input::Timeout(timer.clone()))?;
            live.hand_over(&after.node, invariants.failure_of(&after.node))?;
            if after.node.error().is_some() || after.node.is_silent && !live.declaration.has_clocks
            {
                break;
            }
            now += after.effects.waited;
            let stands = has_moved_on(&node, &after.node);
            let sent = after.effects.sent.iter().map(|sent| sent.content.kind().to_owned());
            let new: Vec<_> = sent.filter(|kind| !kinds.contains(kind)).collect();
            if stands || !new.is_empty() {
                scale = TimeScale { timeout: now, routine: kinds.clone() };
            }
            if stands {
                break;
            }
            kinds.extend(new);
            node = after.node;
        }
        Ok(scale)
    }

    /// Returns the election timeout in microseconds; 0 if there is none.
    pub(crate) fn timeout(&self) -> i64 {
        self.timeout
    }

    /// Returns the event that lets a server finish a short sleep.
    pub(crate) fn nap(&self) -> Input {
        let scale = if self.timeout == 0 { WITHOUT_TIMERS } else { self.timeout };
        Input::Nap(scale / MOMENTS)
    }

    /// Returns the event that runs a clock past the routine, to an election or a heartbeat.
    pub(crate) fn wait(&self, is_election: bool) -> Input {
        Input::Wait(match is_election {
            true if self.routine.is_empty() => 0,
            true => 2 * self.timeout,
            false => self.timeout / MOMENTS,
        })
    }

    /// Whether the step to this state has only let time pass, with nothing but routine in it.
    pub(crate) fn was_routine(&self, node: &Node) -> bool {
        let Some(Step { from, input, outcome }) = node.last_step() else { return false };
        let mut sent = outcome.effects.sent.iter();
        let has_news =
            sent.clone().any(|sent| self.routine.iter().all(|kind| kind != sent.content.kind()));
        match input {
            Input::Wait(_) => !has_news && !has_moved_on(&from, node),
            // A leader that sleeps between a reply and its next heartbeat has nothing left to finish.
            Input::Nap(_) => {
                from.shown.state == node.shown.state
                    && outcome.effects.syncs.is_empty()
                    && !sent.any(|sent| matches!(sent.role, Role::Reply(_)))
                    && (!has_news || from.is_silent && from.shown.is_leading())
            }
            _ => false,
        }
    }
}

/// Whether a server has another term or role. If it shows none, any change counts.
fn has_moved_on(from: &Node, to: &Node) -> bool {
    match from.shown.implies_leader() {
        true => to.shown.has_other_standing(&from.shown),
        false => from.shown.state != to.shown.state,
    }
}
