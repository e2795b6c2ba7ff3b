//! Chooses the steps of a cluster that nobody disturbs. The oldest message arrives first. If none can, the most urgent
//! timer fires.

use std::collections::{HashMap, HashSet};

use checker::fingerprint::{Fingerprint, fingerprint};
use checker::search::stepping::Act;
use checker::system::{Links, Pace};
use serde::Serialize;

use super::{Badge, Game, Move, PlayError, cluster};
use crate::instance::Instance;
use crate::paths::walk::{Mark, states_along};
use crate::systems::untyped_system::AnyState;
use crate::view::{EventView, MessageView};

/// How often a timeout is tried before it is left to the player. Without a quorum, elections would use up all terms.
const MOST_ATTEMPTS: usize = 3;

/// Number of past states that are read to find the oldest message. Messages from before them count as equally old.
pub const REMEMBERED_STATES: usize = 48;

/// The steps that a cluster takes after a path.
#[derive(Debug, Serialize)]
pub struct Continuation {
    /// The further steps.
    #[serde(skip)]
    pub steps: Vec<EventView>,
    /// The position at the end of the path, and after each further step.
    pub positions: Vec<Position>,
    /// Why there are no more steps.
    pub ending: Ending,
    /// All links, cut or not, as pairs of indices of actors.
    pub links: Vec<(usize, usize)>,
}

/// What a player sees and can do in a state.
#[derive(Debug, Serialize)]
pub struct Position {
    /// The possible events.
    pub moves: Vec<EventView>,
    /// The timeouts that close a connection with messages on it: an index in `moves`, and the names of both ends.
    pub closing: Vec<(usize, String, String)>,
    /// A badge for each actor that is running.
    pub badges: Vec<Option<Badge>>,
    /// The bounds that have prevented an event.
    pub limits: Vec<&'static str>,
}

/// Reason why a [`Continuation`] ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Ending {
    /// No message can arrive, and no timer is due.
    Quiescent,
    /// Timers are due, but they have fired in vain, or a bound prevents them.
    Stalled,
    /// The requested number of steps was taken.
    Unfinished,
}

/// Lets the cluster run for up to `most_steps` after a path, while the links in `cut` carry no messages. The instance
/// must be new, because it remembers the bounds that it has reached.
///
/// # Errors
/// See [`PlayError`].
pub fn run_on(
    instance: &dyn Instance,
    path: &[EventView],
    cut: &[(usize, usize)],
    most_steps: usize,
) -> Result<Continuation, PlayError> {
    let game = Game::of(instance)?;
    let (earlier, state) = states_along(game.system, path)?;
    continuation(game, (&earlier, state), cut, most_steps)
}

/// Like [`run_on`], after a path of which `recent` has the last state and the [`REMEMBERED_STATES`] before it.
///
/// # Errors
/// See [`PlayError`].
pub fn run_on_from(
    instance: &dyn Instance,
    recent: &[Mark],
    cut: &[(usize, usize)],
    most_steps: usize,
) -> Result<Continuation, PlayError> {
    let game = Game::of(instance)?;
    let mut earlier = Vec::from_iter(recent.iter().map(|mark| mark.state.clone()));
    let state = earlier.pop().filter(|state| game.system.is_state(state));
    continuation(game, (&earlier, state.ok_or(PlayError::NotPlayable)?), cut, most_steps)
}

fn continuation(
    game: Game<'_>,
    (earlier, mut state): (&[AnyState], AnyState),
    cut: &[(usize, usize)],
    most_steps: usize,
) -> Result<Continuation, PlayError> {
    let links = cluster::links(game.system);
    if let Some(&(one, other)) = cut.iter().find(|link| !links.contains(link)) {
        return Err(PlayError::NoSuchLink(one, other));
    }
    let mut schedule = Schedule {
        game,
        links: Links::of(links.iter().copied().filter(|link| !cut.contains(link))),
        ages: HashMap::new(),
        attempts: HashMap::new(),
        unheard: HashSet::new(),
    };
    for state in &earlier[earlier.len().saturating_sub(REMEMBERED_STATES)..] {
        schedule.age(&game.moves(state));
    }
    let mut steps = Vec::new();
    let mut positions = Vec::new();
    let ending = loop {
        let offered = game.moves(&state);
        schedule.age(&offered);
        let executed =
            offered.iter().filter_map(|one| Some((one, game.system.next(&state, &one.event)?)));
        let possible: Vec<Successor<'_>> = executed.collect();
        positions.push(position(game, &state, &possible));
        match schedule.message(&state, &possible).or_else(|| schedule.timer(&state, &possible)) {
            Some(_) if steps.len() == most_steps => break Ending::Unfinished,
            Some((chosen, next)) => {
                schedule.note(chosen);
                steps.push(game.system.event(&chosen.event));
                state = next.clone();
            }
            None if offered.iter().any(|one| schedule.urgency(&state, one) != Pace::Never) => {
                break Ending::Stalled;
            }
            None => break Ending::Quiescent,
        }
    };
    Ok(Continuation { steps, positions, ending, links })
}

/// A possible move, and the state after it.
type Successor<'a> = (&'a Move, AnyState);

fn position(game: Game<'_>, state: &AnyState, possible: &[Successor<'_>]) -> Position {
    let mut limits = game.system.bounds_reached();
    limits.retain(|name| *name != "duplicates");
    // A system does not note this bound, because a search loses nothing by it.
    let has = |act| possible.iter().any(|(one, _)| one.act == act);
    if game.system.environment().losses > 0 && has(Act::Deliver) && !has(Act::Drop) {
        limits.push("losses");
    }
    let timeouts = possible.iter().enumerate().filter(|(_, (one, _))| one.act == Act::Timeout);
    let closing =
        timeouts.filter(|_| game.system.has_connections()).filter_map(|(index, (one, _))| {
            let executed = game.system.execute(state, &one.event)?;
            let is_earlier =
                |lost: &MessageView| executed.sent.iter().all(|sent| sent.message != *lost);
            let lost = executed.vanished.lost.into_iter().find(is_earlier)?;
            Some((index, lost.from, lost.to))
        });
    Position {
        closing: closing.collect(),
        moves: possible.iter().map(|(one, _)| game.system.event(&one.event)).collect(),
        badges: (0..game.system.actors()).map(|actor| game.system.badge(state, actor)).collect(),
        limits,
    }
}

/// What the choice of the next step remembers about the earlier ones.
struct Schedule<'a> {
    game: Game<'a>,
    /// The links that are not cut.
    links: Links,
    /// For each move, the number of states in a row in which it has been offered.
    ages: HashMap<Fingerprint, usize>,
    /// How often each timer has fired.
    attempts: HashMap<Fingerprint, usize>,
    /// Timers since which no message has arrived from their actor, each with this actor.
    unheard: HashSet<(Fingerprint, usize)>,
}

impl Schedule<'_> {
    fn age(&mut self, offered: &[Move]) {
        let age = |one: &Move| (one.key, self.ages.get(&one.key).map_or(0, |age| age + 1));
        self.ages = offered.iter().map(age).collect();
    }

    fn note(&mut self, taken: &Move) {
        match taken.act {
            Act::Timeout => {
                *self.attempts.entry(taken.key).or_default() += 1;
                self.unheard.insert((taken.key, taken.actor));
            }
            Act::Deliver => self.unheard.retain(|(_, actor)| *actor != taken.from),
            _ => {}
        }
    }

    /// Chooses the oldest message that arrives or is lost.
    fn message<'s>(
        &self,
        state: &AnyState,
        possible: &'s [Successor<'s>],
    ) -> Option<&'s Successor<'s>> {
        let system = self.game.system;
        let can_arrive = |one: &Move| {
            self.links.has(one.from, one.actor) && system.badge(state, one.actor).is_some()
        };
        let due = possible.iter().filter(|(one, _)| match one.act {
            Act::Deliver => can_arrive(one),
            Act::Drop => system.tolerates_loss() && !can_arrive(one),
            _ => false,
        });
        due.rev().max_by_key(|(one, _)| self.ages[&one.key])
    }

    /// Chooses the most urgent timer. The state's fingerprint breaks ties, like a randomised timeout.
    fn timer<'s>(
        &self,
        state: &AnyState,
        possible: &'s [Successor<'s>],
    ) -> Option<&'s Successor<'s>> {
        let seed = self.game.system.fingerprint(state);
        let due = possible.iter().filter_map(|successor @ (one, _)| {
            let attempts = self.attempts.get(&one.key).copied().unwrap_or(0);
            let is_futile =
                attempts >= MOST_ATTEMPTS || self.unheard.contains(&(one.key, one.actor));
            let rank = match self.urgency(state, one) {
                Pace::Often => 0,
                Pace::Early if !is_futile => 1,
                Pace::Patient if !is_futile => 2,
                _ => return None,
            };
            Some(((rank, attempts, fingerprint(&(seed, one.key))), successor))
        });
        due.min_by_key(|(order, _)| *order).map(|(_, successor)| successor)
    }

    fn urgency(&self, state: &AnyState, one: &Move) -> Pace {
        self.game.system.urgency(state, self.links, &one.event)
    }
}
