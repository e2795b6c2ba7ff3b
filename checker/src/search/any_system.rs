//! Searches actor systems with their types hidden, so that the engines are compiled once for all protocols.

use std::sync::Arc;

use super::common::error::{SearchError, guarded};
use super::common::options::{Engine, Options};
use super::common::report::Report;
use super::common::untyped_values::Complete;
use super::common::watch::Watch;
use super::models::erased::Erased;
use super::models::typed::Typed;
use super::run::run;
use super::spaces::interned::{Machine, SystemMachine, decoupled};
use super::spaces::whole_states::WholeStates;
use super::stateright_compatibility::stateright_checkers;
use super::stateright_compatibility::whole_state_search::explore_steady;
use super::strategies::{explore, explore_rows};
use crate::fingerprint::{Quick, fingerprint};
use crate::system::{Protocol, System, UnboundedFaults};

/// Interface to an actor system that hides the system's types.
pub(super) trait AnySystem {
    /// Returns the system with its states divided into components, such as the states of the single actors. A
    /// search gives each distinct component a number, and represents a state as a row of these numbers. `None` if
    /// the system's environment allows events that the engine for such rows does not support.
    fn machine(&self) -> Option<Box<dyn Machine + '_>>;
    /// Returns the system for a decoupled search; `None` if its faults are bounded.
    fn unbounded(&self) -> Option<(Box<dyn Machine + '_>, &UnboundedFaults)>;
    /// Whether the system removes messages from the network when the protocol calls them obsolete.
    fn drops_obsolete(&self) -> bool;
    /// Returns the system as a model with whole states.
    fn model(&self) -> Result<Erased, SearchError>;
}

impl<P: Protocol> AnySystem for Arc<System<P>> {
    fn machine(&self) -> Option<Box<dyn Machine + '_>> {
        Some(Box::new(SystemMachine::new(self)?))
    }

    fn unbounded(&self) -> Option<(Box<dyn Machine + '_>, &UnboundedFaults)> {
        Some((Box::new(SystemMachine::decoupled(self)), self.unbounded_faults()?))
    }

    fn drops_obsolete(&self) -> bool {
        self.environment().purge && !self.is_ordered() && self.unbounded_faults().is_none()
    }

    fn model(&self) -> Result<Erased, SearchError> {
        let model = Typed::new(self)?.with_kinds(crate::system::is_same_kind::<P>);
        Ok(Erased::new(model, lasting_fingerprint))
    }
}

/// Hashes with a function that never changes. The hashes of states decide which of the shortest paths is reported, and
/// documents and tests quote such paths for Quorate's own systems.
fn lasting_fingerprint(state: &Complete) -> Quick {
    Quick { print: fingerprint(state), is_doubtful: false, is_ambiguous: false, words: 1 }
}

/// Explores a system: as rows of numbers if possible, and otherwise by whole states.
pub(super) fn search(
    system: &dyn AnySystem,
    options: &Options,
    watch: &Watch,
) -> Result<Report<Complete, Complete>, SearchError> {
    let model = Arc::new(system.model()?);
    let allows_sets =
        options.engine == Engine::Quorate && !options.coverage && options.limits.depth.is_none();
    if let Some((machine, unbounded)) = system.unbounded().filter(|_| allows_sets) {
        let report = run(&*model, options, None, watch, &mut |plan| {
            guarded(|| decoupled::explore(&*machine, unbounded, plan, watch).erased())
        })?;
        return Ok(report.undecided(&unbounded.undeclared));
    }
    let report = run(&*model, options, None, watch, &mut |plan| {
        if !plan.engine.is_ours() {
            return stateright_checkers::explore(&model, plan, watch);
        }
        let machine = system.machine();
        let explore_rows = |machine| explore_rows(machine, plan, watch);
        match machine.as_deref().map(explore_rows).transpose()?.flatten() {
            Some(found) => Ok(found),
            // Explores only once. A second search that compares whole states is not needed, because the
            // `Hash` of these states leaves nothing out, and so distinguishes all of them.
            None => {
                let space = || WholeStates::new(&*model, plan);
                explore_steady(watch, space, |whole| explore(whole, plan, watch))
                    .map(|(found, _)| found)
            }
        }
    })?;
    if options.engine.is_ours() || !report.shows_no_mistake() || !system.drops_obsolete() {
        return Ok(report);
    }
    // Explores the system again with Quorate's engine, to verify that obsolete messages have no effect.
    // stateright's engines do not verify this.
    let options = Options { engine: Engine::Quorate, ..options.clone() };
    let before = watch.restart();
    let verified = search(system, &options, watch)?;
    watch.go_back(before);
    Ok(if verified.complete { report } else { report.left_open(verified.cut) })
}
