//! Two-phase commit, after "Consensus on Transaction Commit" (Gray and Lamport, ACM TODS 2006): a
//! transaction manager asks resource managers whether all of them can commit. This is a plain model
//! of stateright without actors, which consists of states, actions, and a function from a state to
//! the next one.
//!
//! A state has only ten bytes: sets of managers are bits, and sent messages are never removed, so one bit for
//! each message is enough. This makes the search fast, because a search of a plain model spends most of its
//! time on cloning and hashing states.
//!
//! `cargo run --release --example two_phase_commit -- 7` checks the model with seven resource managers.

use std::error::Error;
use std::sync::Arc;

use quorate::model_checking::{Options, Report, Watch, search};
use quorate::stateright::{Model, Property};

/// A transaction among some resource managers.
#[derive(Clone, Copy, Debug)]
pub struct Transaction {
    /// Number of resource managers, at most 16.
    pub managers: u8,
}

/// A set of resource managers: bit `n` stands for manager `n`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Managers(u16);

impl Managers {
    /// Returns the set of the first `count` managers. A shift by 16 would overflow a `u16`, so the shift is
    /// done in 32 bits.
    fn first(count: u8) -> Managers {
        Managers(((1u32 << count) - 1) as u16)
    }

    fn contains(self, manager: u8) -> bool {
        self.0 & 1 << manager != 0
    }

    fn insert(&mut self, manager: u8) {
        self.0 |= 1 << manager;
    }

    fn remove(&mut self, manager: u8) {
        self.0 &= !(1 << manager);
    }

    fn is_empty(self) -> bool {
        self.0 == 0
    }
}

/// Decision of the transaction manager. The manager sends its decision as soon as it decides, so this
/// value is both its state and the message that every resource manager can receive.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum Decision {
    /// All resource managers must commit.
    Commit,
    /// All resource managers must abort.
    Abort,
}

/// State of the whole system. A resource manager that is neither prepared, committed nor aborted is still
/// working.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct State {
    /// Resource managers that can commit, and wait for the decision.
    prepared: Managers,
    committed: Managers,
    aborted: Managers,
    /// Resource managers that have sent "prepared".
    sent: Managers,
    /// Resource managers whose "prepared" the transaction manager has received.
    heard: Managers,
    decision: Option<Decision>,
}

impl State {
    fn is_working(&self, manager: u8) -> bool {
        let settled = [self.prepared, self.committed, self.aborted];
        !settled.iter().any(|managers| managers.contains(manager))
    }

    /// Moves a resource manager to its final state, committed or aborted.
    fn settle(&mut self, manager: u8, decision: Decision) {
        for managers in [&mut self.prepared, &mut self.committed, &mut self.aborted] {
            managers.remove(manager);
        }
        match decision {
            Decision::Commit => self.committed.insert(manager),
            Decision::Abort => self.aborted.insert(manager),
        }
    }
}

/// An action of the model. Resource managers are identified by numbers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Action {
    /// The transaction manager receives "prepared" from this resource manager.
    Hear(u8),
    /// The transaction manager decides. Committing needs "prepared" from all resource managers; aborting is
    /// always possible.
    Decide(Decision),
    /// This resource manager is ready to commit, and sends "prepared".
    Prepare(u8),
    /// This resource manager aborts on its own, which is possible only while it is working.
    GiveUp(u8),
    /// This resource manager receives the decision, and commits or aborts.
    Obey(u8),
}

impl Model for Transaction {
    type State = State;
    type Action = Action;

    fn init_states(&self) -> Vec<State> {
        vec![State::default()]
    }

    fn actions(&self, state: &State, actions: &mut Vec<Action>) {
        if state.decision.is_none() {
            if state.heard == Managers::first(self.managers) {
                actions.push(Action::Decide(Decision::Commit));
            }
            actions.push(Action::Decide(Decision::Abort));
        }
        for manager in 0..self.managers {
            if state.decision.is_none() && state.sent.contains(manager) {
                actions.push(Action::Hear(manager));
            }
            if state.is_working(manager) {
                actions.extend([Action::Prepare(manager), Action::GiveUp(manager)]);
            }
            if state.decision.is_some() {
                actions.push(Action::Obey(manager));
            }
        }
    }

    fn next_state(&self, state: &State, action: Action) -> Option<State> {
        let mut next = *state;
        match action {
            Action::Hear(manager) => next.heard.insert(manager),
            Action::Decide(decision) => next.decision = Some(decision),
            Action::Prepare(manager) => {
                next.prepared.insert(manager);
                next.sent.insert(manager);
            }
            Action::GiveUp(manager) => next.settle(manager, Decision::Abort),
            Action::Obey(manager) => next.settle(manager, state.decision?),
        }
        Some(next)
    }

    fn properties(&self) -> Vec<Property<Self>> {
        vec![
            Property::always("nobody commits what another aborts", |_, state: &State| {
                state.committed.is_empty() || state.aborted.is_empty()
            }),
            Property::sometimes("all commit", |model: &Transaction, state: &State| {
                state.committed == Managers::first(model.managers)
            }),
            Property::sometimes("all abort", |model: &Transaction, state: &State| {
                state.aborted == Managers::first(model.managers)
            }),
        ]
    }
}

fn main() -> Result<(), Box<dyn Error>> {
    let managers = std::env::args().nth(1).map_or(Ok(7), |text| text.parse())?;
    if !(1..=16).contains(&managers) {
        return Err("the number of resource managers must be from 1 to 16".into());
    }
    let report = search(&Arc::new(Transaction { managers }), &Options::default(), &Watch::new())?;
    print(managers, &report);
    Ok(())
}

fn print(managers: u8, report: &Report<State, Action>) {
    println!("two-phase commit, {managers} resource managers: {}", report.verdict.name());
    for property in &report.properties {
        println!("  {}: {}", property.name, property.verdict.name());
    }
    let Report { distinct, generated, depth, .. } = report;
    println!("  {distinct} distinct states, {generated} generated, depth {depth}");
}
