//! Properties of Fast Paxos: the requirements of the paper's section 2.1, and the invariants from which they
//! follow. `sometimes` properties make sure that the model reaches the interesting situations, because a
//! model that does nothing would violate no other property.
//!
//! Every property has a result for every state, even for states that only a seeded bug can produce.

use std::sync::Arc;

use checker::system::{Condition, Property, Returning, View};
use stateright::actor::Id;

use super::Agents;
use super::ghost_history::{History, NotableEvent, Votes};
use super::quorums::Quorums;
use super::scopes::Bounds;
use super::state::{Acceptor, COORDINATORS, CoordinatorState, Phase, Picked, Round, State, Value};

/// Returns the properties that are checked in scopes with these bounds. A `sometimes` property is
/// left out if no state within these bounds can satisfy it.
pub(super) fn properties(bounds: &Bounds) -> Vec<Property<Agents>> {
    let mut properties = safety();
    // A run without faults can show progress only if coordinators decide at once. Otherwise, each of their timers
    // for a new round fires before they have decided.
    if bounds.patience == 0 {
        properties.push(Property::always(
            "a coordinator alone gets a value chosen",
            "if the other coordinator stops, and enough acceptors for a classic quorum run, then a coordinator \
             learns a value",
            Condition::System(|view| stuck_coordinator(view).is_none()),
        ));
    }
    properties.extend(reachability(bounds));
    properties
}

fn safety() -> Vec<Property<Agents>> {
    vec![
        Property::always(
            "agreement",
            "no two different values are ever chosen (§2.1, consistency)",
            Condition::Aux(agreement),
        ),
        Property::always(
            "validity",
            "acceptors vote only for proposed values, so no other value is chosen or learned (§2.1, nontriviality)",
            Condition::Aux(validity),
        ),
        Property::always(
            "a chosen value stays chosen",
            "when a value is chosen in a round, all votes of later rounds are for that value (§2.2.2, CP)",
            Condition::Aux(stays_chosen),
        ),
        Property::always(
            "votes that chose are kept",
            "an acceptor that voted for a chosen value keeps this vote until it votes in a later round (§2.2.1)",
            Condition::ActorAndAux(keeps_what_chose),
        ),
        Property::always(
            "a learner learns only a chosen value",
            "if a learner believes that a value is chosen, a quorum has voted for it in one round (§2.1)",
            Condition::ActorAndAux(learns_what_is_chosen),
        ),
        Property::always(
            "one value per classic round",
            "no two acceptors vote for different values in a classic round (§2.2.1)",
            Condition::Aux(one_value_per_classic_round),
        ),
        Property::always(
            "one vote per acceptor and round",
            "no acceptor votes for two values in one round, fast or classic (§3.1)",
            Condition::Aux(|_, history: &History| !history.voted_twice),
        ),
        Property::always(
            "no vote is above the promise",
            "no acceptor has voted in a round after the last one that it has joined: vrnd ≤ rnd (§2.2.1)",
            Condition::Actor(|_, _, state: &State| !votes_above_promise(state)),
        ),
    ]
}

/// Returns the `sometimes` properties that a state within these bounds can satisfy.
fn reachability(bounds: &Bounds) -> Vec<Property<Agents>> {
    let possible = Possible { bounds, quorums: bounds.quorums() };
    let asked = [of_one_round(&possible), of_recovery(&possible), of_later_rounds(&possible)];
    let asked = asked.into_iter().flatten();
    asked.filter(|(asked, _)| *asked).map(|(_, property)| property).collect()
}

/// Decides which situations are possible within the bounds of a scope, so that `sometimes`
/// properties look only for those.
struct Possible<'a> {
    bounds: &'a Bounds,
    quorums: Quorums,
}

impl Possible<'_> {
    fn any_round(&self, is_wanted: impl Fn(Round) -> bool) -> bool {
        (1..=self.bounds.rounds).any(is_wanted)
    }

    fn is_fast(&self, round: Round) -> bool {
        self.quorums.is_fast(round)
    }

    fn has_later(&self, round: Round) -> bool {
        round < self.bounds.rounds
    }

    /// Returns whether two acceptors can vote for different values.
    fn disagreement(&self) -> bool {
        self.bounds.values >= 2 && self.bounds.acceptors >= 2
    }

    /// Returns whether every quorum of this size leaves out at least one acceptor.
    fn misses_one(&self, size: usize) -> bool {
        size < usize::from(self.bounds.acceptors)
    }

    /// Returns whether a value can get votes in this round, but too few to be chosen, and a later
    /// round can follow.
    fn too_few(&self, round: Round) -> bool {
        self.quorums.size(round) > 1 && self.has_later(round)
    }

    /// Returns whether a coordinator can find, after a collision in this round, that no value was
    /// chosen. For this, it must have enough votes for recovery, but they must be so evenly divided
    /// that no value can reach a fast quorum, even with the votes that are missing.
    fn free_recovery(&self, round: Round) -> bool {
        let next = round + 1;
        let same = Quorums::coordinator(round) == Quorums::coordinator(next);
        let (acceptors, enough) = (usize::from(self.bounds.acceptors), self.quorums.size(next));
        let most = if self.bounds.patience == 1 { acceptors } else { enough };
        let finds_nothing = |votes: usize| {
            let alike = votes.div_ceil(usize::from(self.bounds.values).min(votes).max(1));
            alike + acceptors.saturating_sub(votes) < self.quorums.size(round)
        };
        // Requires a restart for each crash. With fewer restarts, the coordinator of this round may
        // have crashed before the search begins, as in the scope `half-voted`. Such a coordinator
        // never restarts, and no other agent can recover in its place.
        let stays_up = self.bounds.restarts >= self.bounds.crashes;
        let possible = self.is_fast(round) && self.has_later(round) && same && stays_up;
        possible && (enough..=most).any(finds_nothing)
    }
}

/// A property, and whether it applies with the given bounds.
type Asked = (bool, Property<Agents>);

fn of_one_round(possible: &Possible<'_>) -> Vec<Asked> {
    let fast = possible.any_round(|round| possible.is_fast(round));
    let learned = Property::sometimes(
        "a value is learned",
        "a learner has learned a value",
        Condition::Actor(|_, _, state: &State| learned_by(state).is_some()),
    );
    let one_step = in_history(
        "a fast round chooses in one step",
        "a fast round chooses a value that no coordinator has picked (§3.1)",
        chosen_without_coordinator,
    );
    let classic = in_history(
        "a classic round chooses",
        "a value is chosen in a classic round",
        chosen_in_classic_round,
    );
    let collision = in_history(
        "a collision",
        "acceptors vote for different values in a fast round (§3.2)",
        |_, history| history.collided().next().is_some(),
    );
    vec![
        (true, learned),
        (fast, one_step),
        (possible.any_round(|round| !possible.is_fast(round)), classic),
        (fast && possible.disagreement(), collision),
    ]
}

fn of_recovery(possible: &Possible<'_>) -> Vec<Asked> {
    let after_fast =
        possible.any_round(|round| possible.is_fast(round) && possible.has_later(round));
    let several = possible.disagreement();
    let recovers = in_history(
        "the coordinator recovers from a collision",
        "after a collision, a coordinator finds that no value was chosen, and may pick any value (§3.2)",
        |_, history| history.notable_event == Some(NotableEvent::Recovered),
    );
    let forced = in_history(
        "recovery has to pick what may be chosen",
        "a coordinator has to pick a certain value, because a fast quorum may have voted for it (O4, §3.1)",
        |_, history| {
            let forced = [NotableEvent::Forced, NotableEvent::ForcedAmongSeveral];
            history.notable_event.is_some_and(|what| forced.contains(&what))
        },
    );
    let among_several = in_history(
        "recovery finds what may be chosen among several",
        "acceptors report votes for several values, and the coordinator picks the one that may be chosen (Figure 2)",
        |_, history| history.notable_event == Some(NotableEvent::ForcedAmongSeveral),
    );
    let chooses = in_history(
        "a round after a collision chooses",
        "after a collision, a value is chosen in a later round",
        chosen_after_collision,
    );
    let fast_quorum = usize::from(possible.bounds.fast);
    vec![
        (several && possible.any_round(|round| possible.free_recovery(round)), recovers),
        (after_fast, forced),
        (after_fast && several && possible.misses_one(fast_quorum), among_several),
        (after_fast && several, chooses),
    ]
}

fn of_later_rounds(possible: &Possible<'_>) -> Vec<Asked> {
    let later_misses_one = |round: Round| {
        (round + 1..=possible.bounds.rounds).any(|j| possible.misses_one(possible.quorums.size(j)))
    };
    let completed = in_history(
        "a value with too few votes is chosen later",
        "a value gets too few votes in one round, and a later round chooses it",
        |agents, history| outlives(agents, history, |value, chosen| value == chosen),
    );
    let given_up = in_history(
        "a value with too few votes is given up",
        "a value gets too few votes in one round, and a later round chooses another value",
        |agents, history| outlives(agents, history, |value, chosen| value != chosen),
    );
    let can_give_up = |round| possible.too_few(round) && later_misses_one(round);
    vec![
        (possible.any_round(|round| possible.too_few(round)), completed),
        (possible.disagreement() && possible.any_round(can_give_up), given_up),
    ]
}

fn in_history(
    name: &'static str,
    statement: &'static str,
    condition: fn(&Agents, &History) -> bool,
) -> Property<Agents> {
    Property::sometimes(name, statement, Condition::Aux(condition))
}

/// Returns whether an acceptor has voted in a later round than the last one that it has joined.
pub(super) fn votes_above_promise(state: &State) -> bool {
    let acceptor = state.acceptor();
    acceptor.is_some_and(|own| own.vote.is_some_and(|vote| vote.round > own.rnd))
}

/// Returns the value that this agent has learned, if it is a learner and has learned any.
fn learned_by(state: &State) -> Option<Value> {
    match state.coordinator()?.phase {
        Phase::Learned(value) => Some(value),
        _ => None,
    }
}

/// Finds a running coordinator that never learns a value, although enough acceptors run for a classic quorum, no
/// further fault happens, and the other coordinator has stopped. With two active coordinators, each could end the
/// rounds of the other one for ever.
pub(super) fn stuck_coordinator(view: &View<'_, Agents>) -> Option<Id> {
    let acceptors = view.state.running().filter(|(_, state)| state.acceptor().is_some()).count();
    if acceptors < usize::from(view.protocol.bounds.classic) || !view.is_quiet() {
        return None;
    }
    let learns = |(id, own): &(Id, &CoordinatorState)| {
        let mut state = view.state.clone();
        let other = usize::from(COORDINATORS) - 1 - usize::from(*id);
        Arc::make_mut(&mut state.locals[other]).running = None;
        let view = View { protocol: view.protocol, state: &state };
        let fires = if needs_new_round(&view, own) { |_: &_| true } else { |_: &_| false };
        let after = view.after_calm(Returning::Nobody, fires);
        after.state_of(*id).is_some_and(|state| learned_by(state).is_some())
    };
    let mut running =
        view.state.running().filter_map(|(id, state)| Some((id, state.coordinator()?)));
    running.find(|coordinator| !learns(coordinator)).map(|(id, _)| id)
}

/// Returns whether this coordinator may need a further round to get a value chosen. A coordinator needs none if it has
/// picked a value or may pick any, and enough acceptors run that have joined no later round. A lost message can also
/// make a further round necessary.
fn needs_new_round(view: &View<'_, Agents>, state: &CoordinatorState) -> bool {
    let has_picked =
        matches!(state.phase, Phase::Free | Phase::Phase2 { picked: Picked::Value(_), .. });
    let acceptors = view.state.running().filter_map(|(_, state)| state.acceptor());
    let willing = acceptors.filter(|acceptor| acceptor.rnd <= state.crnd).count();
    !has_picked || willing < view.protocol.quorums().size(state.crnd) || view.state.spent.losses > 0
}

fn agreement(agents: &Agents, history: &History) -> bool {
    conflicting_choices(agents, history).is_none()
}

/// Finds two different values that are both chosen. Returns the votes for each of them.
pub(super) fn conflicting_choices(agents: &Agents, history: &History) -> Option<[Votes; 2]> {
    let quorums = agents.quorums();
    let mut chosen = history.chosen(&quorums);
    let first = chosen.next()?;
    Some([*first, *chosen.find(|votes| votes.value != first.value)?])
}

fn validity(agents: &Agents, history: &History) -> bool {
    never_proposed(agents, history).is_none()
}

/// Finds votes for a value that nobody has proposed.
pub(super) fn never_proposed(agents: &Agents, history: &History) -> Option<Votes> {
    let proposed = 1..=agents.bounds.values;
    history.votes.iter().copied().find(|votes| !proposed.contains(&votes.value.0))
}

/// Returns whether, once a round has chosen a value, acceptors vote only for this value in later
/// rounds (condition CP of §2.2.2). The paper also demands this for a value that "might yet be
/// chosen". Such a value needs no separate check: the history keeps all votes, so a violation shows
/// as soon as the value is chosen.
fn stays_chosen(agents: &Agents, history: &History) -> bool {
    contradicted_choice(agents, history).is_none()
}

/// Finds a chosen value that a later round contradicts. Returns the votes that chose the value, and
/// the later votes for another one.
pub(super) fn contradicted_choice(agents: &Agents, history: &History) -> Option<[Votes; 2]> {
    let quorums = agents.quorums();
    history.chosen(&quorums).find_map(|chosen| {
        let mut later = history.votes.iter().filter(|votes| votes.round > chosen.round);
        Some([*chosen, *later.find(|votes| votes.value != chosen.value)?])
    })
}

/// Returns whether an acceptor that voted for a chosen value still has this vote, or one of a later
/// round. Only then can a coordinator find out about the chosen value by asking a quorum (§2.2).
fn keeps_what_chose(agents: &Agents, id: Id, state: &State, history: &History) -> bool {
    forgotten(agents, id, state, history).is_none()
}

/// Finds a chosen value whose vote this acceptor has lost: the acceptor has voted for the value, but its
/// state contains neither this vote nor one of a later round. Returns the votes that chose the value.
pub(super) fn forgotten(
    agents: &Agents,
    id: Id,
    state: &State,
    history: &History,
) -> Option<Votes> {
    let (acceptor, kept) = (Acceptor::at(usize::from(id))?, state.acceptor()?);
    let quorums = agents.quorums();
    let mut chosen = history.chosen(&quorums).filter(|votes| votes.voters.contains(acceptor));
    let is_kept = |votes: &Votes| {
        kept.vote.is_some_and(|vote| {
            vote.round > votes.round || (vote.round, vote.value) == (votes.round, votes.value)
        })
    };
    chosen.find(|votes| !is_kept(votes)).copied()
}

fn learns_what_is_chosen(agents: &Agents, _: Id, state: &State, history: &History) -> bool {
    learned_wrongly(agents, state, history).is_none()
}

/// Returns the value that a learner has learned, if no quorum has voted for that value.
pub(super) fn learned_wrongly(agents: &Agents, state: &State, history: &History) -> Option<Value> {
    let quorums = agents.quorums();
    let is_chosen = |value| history.chosen(&quorums).any(|votes| votes.value == value);
    learned_by(state).filter(|value| !is_chosen(*value))
}

/// Returns whether all votes of each classic round are for one value. In fast rounds, acceptors may
/// vote for different values, but each of them only once.
fn one_value_per_classic_round(agents: &Agents, history: &History) -> bool {
    collided_classic(agents, history).is_none()
}

/// Finds a classic round with votes for different values.
pub(super) fn collided_classic(agents: &Agents, history: &History) -> Option<Round> {
    let quorums = agents.quorums();
    history.collided().find(|round| !quorums.is_fast(*round))
}

fn chosen_without_coordinator(agents: &Agents, history: &History) -> bool {
    let quorums = agents.quorums();
    history.chosen(&quorums).any(|votes| history.opened.contains(&votes.round))
}

fn chosen_in_classic_round(agents: &Agents, history: &History) -> bool {
    let quorums = agents.quorums();
    history.chosen(&quorums).any(|votes| !quorums.is_fast(votes.round))
}

fn chosen_after_collision(agents: &Agents, history: &History) -> bool {
    let quorums = agents.quorums();
    let first = history.collided().min();
    first.is_some_and(|collided| history.chosen(&quorums).any(|votes| votes.round > collided))
}

/// Returns whether a value got too few votes to be chosen in its round, and a later round has
/// chosen a value. `wanted` receives the earlier value and the chosen one, and decides whether this
/// pair counts. Rounds with votes for several values do not count.
fn outlives(agents: &Agents, history: &History, wanted: fn(Value, Value) -> bool) -> bool {
    let quorums = agents.quorums();
    let too_few = history.votes.iter().filter(|votes| {
        votes.voters.len() < quorums.size(votes.round)
            && history.collided().all(|round| round != votes.round)
    });
    too_few.into_iter().any(|votes| {
        let later = history.chosen(&quorums).filter(|chosen| chosen.round > votes.round);
        later.into_iter().any(|chosen| wanted(votes.value, chosen.value))
    })
}
