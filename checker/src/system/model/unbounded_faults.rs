//! Lifts the limits on crashes, duplicates and repeated timers from a system.

use super::System;
use crate::system::{Condition, MessageStatus, Protocol, SystemState};

/// What a system [with unbounded faults](System::with_unbounded_faults) covers, and what it leaves out.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct UnboundedFaults {
    /// Names of the limits of the environment that are lifted.
    pub lifted: Vec<&'static str>,
    /// Properties that are not checked, because they [read the network](Protocol::reads_network).
    pub left_out: Vec<&'static str>,
    /// Properties that may read the network. They are inconclusive unless a path shows them.
    pub undeclared: Vec<&'static str>,
}

/// Reason why a system cannot be searched with unbounded faults.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[non_exhaustive]
pub enum NeedsBounds {
    /// The network is ordered.
    #[error("unbounded faults need an unordered network, and this one has ordered links")]
    OrderedLinks,
    /// Messages travel in rounds.
    #[error(
        "unbounded faults need messages that arrive one by one, and these travel in atomic `rounds`"
    )]
    Rounds,
    /// The protocol does not [tolerate](Protocol::tolerates_any_number_of) duplicates.
    #[error("unbounded faults include `duplicates`, which this protocol does not tolerate")]
    Duplicates,
    /// The system has more actors than the search supports.
    #[error("unbounded faults are possible for at most {MOST_ACTORS} actors")]
    TooManyActors,
    /// The script was executed within the limits.
    #[error("`with_unbounded_faults` has to be called before `behind`")]
    Script,
}

const MOST_ACTORS: usize = 61;

impl<P: Protocol> System<P> {
    /// Allows any number of duplicates, and of the other events that the protocol
    /// [tolerates](Protocol::tolerates_any_number_of). Crashes stay bounded if the environment has none, or fewer
    /// restarts than crashes. Call this method before [`System::behind`].
    ///
    /// With default options, [`search_system`](crate::search_system) then explores sets of states. Its report has
    /// their number in `explored`, and 0 in `distinct`. Paths are shrunk, but need not be shortest. With another
    /// engine, `coverage` or a limit on depth, it explores single states, with up to 255 events of each kind.
    ///
    /// # Errors
    /// See [`NeedsBounds`].
    pub fn with_unbounded_faults(mut self) -> Result<System<P>, NeedsBounds> {
        if self.unbounded.is_some() {
            return Ok(self);
        }
        let obstacles = [
            (self.is_ordered(), NeedsBounds::OrderedLinks),
            (self.environment.rounds, NeedsBounds::Rounds),
            (!self.protocol.tolerates_any_number_of("duplicates"), NeedsBounds::Duplicates),
            (self.actors() > MOST_ACTORS, NeedsBounds::TooManyActors),
            (self.prefix.is_some(), NeedsBounds::Script),
        ];
        if let Some((_, obstacle)) = obstacles.into_iter().find(|(applies, _)| *applies) {
            return Err(obstacle);
        }
        self.protocol.expect_unbounded_faults(&mut self.environment);
        self.actors = self.protocol.actors();

        let adapted = self.protocol.properties();
        self.properties.splice(..adapted.len(), adapted);
        let lifted = self.lift_limits();
        self.unbounded.get_or_insert_default().lifted = lifted;
        self.leave_out_network_properties();
        Ok(self)
    }

    /// Returns what is unbounded and what is left out; `None` if faults are bounded.
    pub fn unbounded_faults(&self) -> Option<&UnboundedFaults> {
        self.unbounded.as_ref()
    }

    /// Returns a state as a script has to see it: without the messages that bounded faults would have removed.
    pub(super) fn as_if_bounded(&self, state: &SystemState<P>) -> SystemState<P> {
        let mut purged = state.clone();
        if self.unbounded.is_some() {
            purged
                .network
                .purge(|envelope, _| self.status(state, envelope) != MessageStatus::Lives);
        }
        purged
    }

    pub(crate) fn is_lifted(&self, limit: &str) -> bool {
        self.unbounded.as_ref().is_some_and(|unbounded| unbounded.lifted.contains(&limit))
    }

    /// Raises the limits as far as a single path can count, and returns their names.
    fn lift_limits(&mut self) -> Vec<&'static str> {
        let tolerates = |limit: &str| self.protocol.tolerates_any_number_of(limit);
        let environment = &mut self.environment;
        environment.downtime = true;
        let mut limits = Vec::new();
        if (1..=environment.restarts).contains(&environment.crashes) && tolerates("crashes") {
            limits.push(("crashes", &mut environment.crashes));
            limits.push(("restarts", &mut environment.restarts));
        }
        limits.push(("duplicates", &mut environment.duplicates));
        let timers = environment.timers.iter_mut().filter(|(name, _)| tolerates(name));
        limits.extend(timers.map(|(name, limit)| (*name, limit)));
        limits.iter_mut().for_each(|(_, limit)| **limit = u8::MAX);
        limits.into_iter().map(|(name, _)| name).collect()
    }

    /// Sorts out the properties that a search with unbounded faults cannot decide.
    pub(super) fn leave_out_network_properties(&mut self) {
        let Some(unbounded) = &mut self.unbounded else { return };
        unbounded.undeclared.clear();
        for property in
            self.properties.iter().filter(|one| matches!(one.condition, Condition::System(_)))
        {
            match self.protocol.reads_network(property.name) {
                Some(true) => unbounded.left_out.push(property.name),
                Some(false) => {}
                None => unbounded.undeclared.push(property.name),
            }
        }
        self.properties.retain(|property| !unbounded.left_out.contains(&property.name));
    }
}
