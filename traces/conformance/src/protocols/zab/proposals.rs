//! Proposes the steps that may lead a server to a goal. Each proposal does as little as the goal requires.

use models::protocols::zab::single_step::SeededBug;

use super::goal::{Goal, Histories};
use super::kernel::{Call, Kernel, Step, bugs_of};
use super::line::{Epoch, Standing, Zxid};
use super::state::{Led, Network, Role, State, last_zxid};
use crate::cluster::servers::{Server, Servers};
use crate::validation::search::{Outbox, PathOf, Steps};

/// Greatest number of leaders that are proposed for one step. They come by epoch, and each widens the search.
const LEADERS: usize = 3;

/// The steps of one server, for the search.
pub(super) struct Proposals<'a> {
    pub kernel: &'a mut Kernel,
    pub network: &'a Network,
    pub me: Server,
    /// The servers whose acknowledgements may establish a leader.
    pub supporters: Servers,
    /// The seeded bug that steps may have.
    pub bug: Option<SeededBug>,
    /// Whether the server may restart without a line that says so.
    pub restarts_unseen: bool,
}

impl Steps for Proposals<'_> {
    type State = State;
    type Step = Step;
    type Said = ();
    type Goal = Goal;

    fn propose(&self, from: &PathOf<Self>, goal: &Goal, steps: &mut Vec<Step>) {
        let (state, seen) = (&from.state, &goal.seen);
        if state.is_down {
            return steps.push(Step::Restart);
        }
        if from.steps.last().is_some_and(|(_, step)| *step == Step::Restart)
            && !self.restarts_unseen
        {
            return;
        }
        let wanted = [seen.last, goal.has, seen.delivered, goal.acknowledges]
            .into_iter()
            .flatten()
            .max()
            .unwrap_or_default();
        if Some(state.current) <= self.kernel.believed {
            let last = seen.last.filter(|last| Some(last.epoch) <= self.kernel.believed);
            let last = last.unwrap_or(last_zxid(&self.kernel.tree, state.written));
            steps.push(Step::Believe(seen.current.unwrap_or(last.epoch.max(state.current)), last));
        }
        let index = |zxid: Option<Zxid>| self.histories().index(state.history, zxid?);
        steps.extend(index(seen.last.or(goal.acknowledges)).map(Step::Write));
        match state.role {
            Role::Looking => self.looking(state, goal, wanted, steps),
            Role::Promised(leader) => self.synchronizing(state, goal, (leader, wanted), steps),
            Role::Following(leader, _) => {
                let led = self.network.offer(state.accepted, leader);
                steps.extend(
                    led.and_then(|led| self.histories().index(led.history, wanted))
                        .map(Step::Accept),
                );
                steps.extend(index(seen.delivered).map(Step::Deliver));
            }
            Role::Discovering => steps.push(Step::CountPromises),
            Role::Synchronizing => steps.push(Step::Establish(self.supporters)),
            Role::Established => {
                steps.extend(
                    (wanted.epoch == state.accepted).then_some(Step::Propose(wanted.counter)),
                );
                steps.extend(index(seen.delivered).map(Step::Commit));
            }
        }
        steps.extend((state.role != Role::Looking).then_some(Step::Look));
        steps.extend(
            (self.restarts_unseen && self.bug.is_some() && from.steps.is_empty())
                .then_some(Step::Restart),
        );
    }

    fn play(
        &mut self,
        state: &State,
        step: Step,
        is_flawed: bool,
        _: &mut Outbox<()>,
    ) -> Option<State> {
        let call =
            Call { me: self.me, state, network: self.network, bug: self.bug.filter(|_| is_flawed) };
        self.kernel.play(call, step).ok()
    }

    fn may_be_flawed(&self, step: Step) -> bool {
        self.bug.is_some_and(|bug| bugs_of(step).contains(&bug))
    }

    fn is_met(&self, state: &State, _: &[()], goal: &Goal) -> bool {
        goal.is_met(self.histories(), state)
    }
}

impl Proposals<'_> {
    pub(super) fn histories(&self) -> Histories<'_> {
        Histories { tree: &self.kernel.tree, network: self.network }
    }

    fn looking(&self, state: &State, goal: &Goal, wanted: Zxid, steps: &mut Vec<Step>) {
        let seen = &goal.seen;
        let epoch: Epoch =
            seen.accepted.or(seen.current).unwrap_or(wanted.epoch).max(state.accepted);
        if let Some(Standing::Prospective | Standing::Established) = seen.role {
            return steps.push(Step::Lead(epoch));
        }
        let is_named = |leader: Server| !matches!(seen.role, Some(Standing::Following(Some(named))) if named != leader);
        if seen.accepted.is_some() {
            let proposers = self
                .network
                .leaders
                .range((epoch, 0)..=(epoch, Server::MAX))
                .map(|((_, leader), _)| *leader);
            return steps.extend(
                proposers
                    .filter(|leader| is_named(*leader))
                    .map(|leader| Step::Promise(leader, epoch)),
            );
        }
        let has_wanted = |(_, leader, led): &(Epoch, Server, Led)| {
            let index = self.histories().index(led.history, wanted);
            *leader != self.me
                && is_named(*leader)
                && index
                    .is_some_and(|index| seen.delivered < Some(wanted) || index <= led.delivered)
        };
        let offers = self.network.offers(epoch).filter(has_wanted).take(LEADERS);
        steps.extend(offers.map(|(epoch, leader, _)| Step::Promise(leader, epoch)));
    }

    fn synchronizing(
        &self,
        state: &State,
        goal: &Goal,
        (leader, wanted): (Server, Zxid),
        steps: &mut Vec<Step>,
    ) {
        let Some(led) = self.network.offer(state.accepted, leader) else { return };
        let least = led.initial.last.max(self.kernel.tree.common(state.history, led.history).last);
        // Entries that the line does not show on the disk come later, as proposals.
        let shown = goal.seen.last.or(goal.acknowledges).filter(|last| *last == wanted);
        let last = shown
            .and_then(|last| self.histories().index(led.history, last))
            .unwrap_or(0)
            .max(least);
        steps.extend([true, false].map(|is_complete| Step::Synchronize { last, is_complete }));
    }
}
