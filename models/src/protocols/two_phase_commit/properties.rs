//! Properties of two-phase commit and Paxos Commit. `sometimes` properties make sure that the model reaches
//! the interesting situations, because a model that does nothing would violate no other property.

use checker::system::{Condition, Property, Returning, SystemState, View};
use stateright::actor::Id;

use super::config::COORDINATOR;
use super::ghost_history::History;
use super::scopes::Variant;
use super::state::{
    CoordinatorLog, CoordinatorState, Decision, Participant, ParticipantState, Participants, Phase,
    Record, State, Status, Timer,
};
use super::{Bounds, Transaction};

/// Returns the properties that are checked in scopes with these bounds.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Transaction>> {
    let mut properties = vec![
        one_outcome(bounds),
        Property::always(
            "commit needs every vote",
            "a participant commits, or the client is told of a commit, only after all participants have voted to \
             commit",
            Condition::Aux(|transaction: &Transaction, history: &History| {
                !is_done(history, Decision::Commit)
                    || participant_without_vote(transaction, history).is_none()
            }),
        ),
    ];
    if bounds.variant == Variant::PaxosCommit {
        properties.push(Property::always(
            "nobody is blocked while a majority is up",
            "as long as a majority of the participants runs, each of them can learn the outcome, even \
             if the coordinator and other participants are down",
            Condition::System(|view| {
                let majority = view.protocol.shared.majority();
                participants(view.state).count() < majority || blocked(view).is_none()
            }),
        ));
    }
    if bounds.variant != Variant::Specification {
        properties.push(Property::always(
            "everybody decides when all are back",
            "if all crashed actors restart, all messages arrive and all timers fire, then every participant learns \
             the outcome",
            Condition::System(|view| {
                undecided(view.state).is_none()
                    || !view.is_quiet()
                    || undecided(&after_calm(view, Returning::Everybody)).is_none()
            }),
        ));
        properties.push(Property::always(
            "the client is told the outcome",
            "the client is told as soon as the outcome is certain, and again if the coordinator restarts with a commit \
             in its log; if nobody crashes or tries to finish the transaction, the coordinator decides when all \
             messages have arrived",
            Condition::System(|view| silent(view).is_none()),
        ));
    }
    if bounds.variant == Variant::PresumedAbort {
        properties.extend(of_presumed_abort(bounds));
    }
    properties.extend(reachability(bounds));
    properties
}

/// Returns the property that all participants learn the same outcome. Without an operator, participants do as
/// they are told, so the property is atomicity. An operator can break atomicity, but must not mislead those who
/// follow the protocol.
fn one_outcome(bounds: &Bounds) -> Property<Transaction> {
    let (name, statement) = match bounds.heuristics {
        0 => (
            "atomicity",
            "no participant commits if another one aborts, and the client is told the same outcome",
        ),
        _ => (
            "one outcome",
            "no participant learns that the transaction is committed if another one learns that it is aborted, and the \
             client is told the same outcome, whatever an operator decides by hand",
        ),
    };
    let condition = Condition::Aux(|_, history: &History| !has_both_outcomes(history));
    Property::always(name, statement, condition)
}

/// Returns the properties that only two-phase commit with presumed abort has.
fn of_presumed_abort(bounds: &Bounds) -> Vec<Property<Transaction>> {
    let asked = [
        // Asks only if announcements arrive: the coordinator would have to repeat those that get lost, which the
        // model leaves out.
        (
            bounds.unheard == 0,
            Property::always(
                "a finished commit leaves the log",
                "the coordinator forgets a commit when all participants run and have received all messages",
                Condition::System(|view| !remembers_for_ever(view)),
            ),
        ),
        // Asks only if an actor can stay down: otherwise, "everybody decides when all are back" says more.
        (
            bounds.crashes > bounds.restarts,
            Property::always(
                "nobody is blocked without need",
                "a participant is blocked only while the coordinator is down and all other running participants are \
                 in doubt too",
                Condition::System(|view| is_everybody_in_doubt(view) || blocked(view).is_none()),
            ),
        ),
        (
            bounds.heuristics > 0,
            Property::always(
                "damage by hand is reported",
                "if an operator has decided by hand for a participant, and the outcome is another one, then the client \
                 is told when the coordinator runs and all messages have arrived",
                Condition::System(|view| unreported(view).is_none()),
            ),
        ),
    ];
    asked.into_iter().filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

fn reachability(bounds: &Bounds) -> Vec<Property<Transaction>> {
    let presumed = bounds.variant == Variant::PresumedAbort;
    let replicated = bounds.variant == Variant::PaxosCommit;
    let asked = [
        (
            true,
            Property::sometimes(
                "everybody commits",
                "every participant has committed its part",
                Condition::Aux(|transaction: &Transaction, history: &History| {
                    history.committed == transaction.everybody()
                }),
            ),
        ),
        (
            true,
            Property::sometimes(
                "everybody aborts",
                "every participant has aborted its part",
                Condition::Aux(|transaction: &Transaction, history: &History| {
                    history.aborted == transaction.everybody()
                }),
            ),
        ),
        (
            presumed && bounds.crashes >= 1,
            Property::sometimes(
                "a participant is blocked",
                "the coordinator is down, and a participant that has voted to commit has to wait for it, \
                 because all other running participants are in doubt too",
                Condition::System(|view| is_down(view) && blocked(view).is_some()),
            ),
        ),
        (
            presumed && bounds.participants >= 2,
            Property::sometimes(
                "a participant learns the outcome from another",
                "a participant in doubt has asked, and another one that knew the outcome has told it to commit",
                Condition::Aux(|_, history: &History| history.helped),
            ),
        ),
        (
            presumed && bounds.crashes >= 1 && bounds.restarts >= 1,
            Property::sometimes(
                "an abort is presumed",
                "a participant that has voted to commit has aborted, because the coordinator does not know the \
                 transaction",
                Condition::Pair(is_presumed),
            ),
        ),
        (
            bounds.heuristics >= 1,
            Property::sometimes(
                "a decision by hand breaks atomicity",
                "an operator has committed or aborted the part of a participant in doubt, and the outcome is another \
                 one",
                Condition::Actor(
                    |_, _, state: &State| matches!(state, State::Participant(state) if state.is_damaged()),
                ),
            ),
        ),
        (
            replicated && bounds.crashes >= 1 && bounds.ballots >= 1,
            Property::sometimes(
                "a transaction is committed without the coordinator",
                "the coordinator is down, and a participant has committed after a ballot that a participant led in \
                 its place",
                Condition::System(|view| {
                    is_down(view) && participants(view.state).any(|(_, state)| has_finished(state))
                }),
            ),
        ),
    ];
    asked.into_iter().filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

fn has_both_outcomes(history: &History) -> bool {
    is_done(history, Decision::Commit) && is_done(history, Decision::Abort)
}

/// Returns whether `decision` has ever taken effect: some participant has committed or aborted accordingly,
/// or the client was told this outcome.
fn is_done(history: &History, decision: Decision) -> bool {
    let by = match decision {
        Decision::Commit => history.committed,
        Decision::Abort => history.aborted,
    };
    by.len() > 0 || history.told.contains(&decision)
}

/// Finds a participant that has never voted to commit.
pub(super) fn participant_without_vote(
    transaction: &Transaction,
    history: &History,
) -> Option<Participant> {
    transaction.everybody().iter().find(|participant| !history.voted.contains(*participant))
}

/// A state of the whole system.
type TransactionState = SystemState<Transaction>;

/// Iterates over the running participants.
fn participants(state: &TransactionState) -> impl Iterator<Item = (Id, &ParticipantState)> {
    state.running().filter_map(|(id, state)| match state {
        State::Participant(state) => Some((id, state)),
        State::Coordinator(_) => None,
    })
}

fn is_down(view: &View<'_, Transaction>) -> bool {
    view.state.state_of(Id::from(COORDINATOR)).is_none()
}

/// Finds a running participant that has neither committed nor aborted.
pub(super) fn undecided(state: &TransactionState) -> Option<Id> {
    let open = |status| matches!(status, Status::Working | Status::Prepared);
    participants(state).find(|(_, state)| open(state.status())).map(|(id, _)| id)
}

/// Finds a running participant that is blocked: it has voted to commit, and cannot learn the outcome before a
/// crashed actor restarts.
pub(super) fn blocked(view: &View<'_, Transaction>) -> Option<Id> {
    let in_doubt = |(_, state): &(Id, &ParticipantState)| state.status() == Status::Prepared;
    participants(view.state).find(in_doubt)?;
    if !view.is_quiet() {
        return None;
    }
    let after = after_calm(view, Returning::Nobody);
    participants(&after).find(in_doubt).map(|(id, _)| id)
}

/// Returns whether nobody can decide the transaction or knows the outcome: the coordinator is down, and all running
/// participants have voted to commit.
fn is_everybody_in_doubt(view: &View<'_, Transaction>) -> bool {
    is_down(view) && participants(view.state).all(|(_, state)| state.status() == Status::Prepared)
}

/// Continues the state without further faults, and without an operator who decides by hand.
pub(super) fn after_calm(view: &View<'_, Transaction>, returning: Returning) -> TransactionState {
    view.after_calm(returning, |timer| !matches!(timer, Timer::ByHand(_)))
}

/// Returns the state of the coordinator, if it is running.
fn coordinator(state: &TransactionState) -> Option<&CoordinatorState> {
    match state.state_of(Id::from(COORDINATOR))? {
        State::Coordinator(state) => Some(state),
        State::Participant(_) => None,
    }
}

/// Finds an actor that ought to have told the client the outcome: one that knows it, or the coordinator that
/// does not decide.
pub(super) fn silent(view: &View<'_, Transaction>) -> Option<Id> {
    let history = &*view.state.aux;
    if !history.silent_restart.is_absent() || waits_for_nothing(view) {
        return Some(Id::from(COORDINATOR));
    }
    let is_silent = |(_, state): &(Id, &State)| {
        certain(view.protocol, state).is_some_and(|outcome| !history.told.contains(&outcome))
    };
    view.state.running().find(is_silent).map(|(id, _)| id)
}

/// Returns the outcome, if this actor has decided the transaction, or has learned the outcome from a process that
/// did. The deciding process tells the client in the same step. In two-phase commit, only the coordinator decides.
fn certain(transaction: &Transaction, state: &State) -> Option<Decision> {
    match state {
        State::Coordinator(state) => match state.phase {
            Phase::Committed { .. } => Some(Decision::Commit),
            Phase::Aborted => Some(Decision::Abort),
            Phase::Idle | Phase::Collecting => None,
        },
        State::Participant(_) if transaction.shared.variant != Variant::PaxosCommit => None,
        State::Participant(state) => match (state.status(), state.log.record) {
            (Status::Committed, _) => Some(Decision::Commit),
            // Leaves out a participant that has aborted on its own, because it had not voted.
            (Status::Aborted, Record::Prepared) => Some(Decision::Abort),
            _ => None,
        },
    }
}

/// Returns whether the coordinator collects votes although all have voted, or have been asked to vote, and all
/// messages have arrived. In Paxos Commit, the coordinator also needs a majority of the participants, none of
/// which has begun a ballot to finish the transaction itself.
fn waits_for_nothing(view: &View<'_, Transaction>) -> bool {
    let is_collecting = |state: &CoordinatorState| state.phase == Phase::Collecting;
    let is_taken_over = |state: &ParticipantState| {
        state.log.acceptor.get().is_some_and(|acceptor| acceptor.promised > 0)
    };
    let can_decide = || match view.protocol.shared.variant {
        Variant::PaxosCommit => {
            participants(view.state).count() >= view.protocol.shared.majority()
                && !participants(view.state).any(|(_, state)| is_taken_over(state))
        }
        _ => true,
    };
    coordinator(view.state).is_some_and(is_collecting)
        && (all_run(view) || view.state.aux.voted == view.protocol.everybody())
        && can_decide()
        && view.is_quiet()
}

/// Returns whether the coordinator has a commit in its log although all participants run and have received all
/// messages, and so have acknowledged the commit.
fn remembers_for_ever(view: &View<'_, Transaction>) -> bool {
    let remembers = |state: &CoordinatorState| state.ledger == CoordinatorLog::Committed;
    coordinator(view.state).is_some_and(remembers) && all_run(view) && view.is_quiet()
}

fn all_run(view: &View<'_, Transaction>) -> bool {
    participants(view.state).count() == usize::from(view.protocol.shared.participants)
}

/// Finds a participant that has learned another outcome than the one that an operator chose for it, although the
/// client was not told, and will not be told by messages that are on their way.
pub(super) fn unreported(view: &View<'_, Transaction>) -> Option<Id> {
    let by_hand = view.state.aux.by_hand.get()?;
    let is_unreported = |(id, state): &(Id, &ParticipantState)| {
        let against = match state.status() {
            Status::Committed => by_hand.aborted,
            Status::Aborted => by_hand.committed,
            Status::Working | Status::Prepared => return false,
        };
        let me = Participant::at((*id).into());
        me.is_some_and(|me| against.contains(me) && !by_hand.reported.contains(me))
    };
    let (id, _) = participants(view.state).find(is_unreported)?;
    (!is_down(view) && view.is_quiet()).then_some(id)
}

fn is_presumed(_: &Transaction, (_, one): (Id, &State), (_, other): (Id, &State)) -> bool {
    match (one, other) {
        (
            State::Coordinator(CoordinatorState { phase: Phase::Idle, .. }),
            State::Participant(state),
        ) => state.aborted && state.log.record == Record::Prepared,
        _ => false,
    }
}

/// Returns whether a participant has committed, and has taken part in a ballot above 0. Participants lead
/// these ballots, and the coordinator leads only ballot 0.
fn has_finished(state: &ParticipantState) -> bool {
    let is_later = state.log.acceptor.get().is_some_and(|acceptor| acceptor.promised > 0);
    is_later && state.status() == Status::Committed
}

impl Transaction {
    /// Returns the set of all participants.
    pub(super) fn everybody(&self) -> Participants {
        Participants::up_to(self.shared.participants)
    }
}
