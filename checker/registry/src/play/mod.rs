//! Free play: a cluster that runs by itself between the moves of a player.
//!
//! A game is an ordinary path in the scope [`PLAY_SCOPE`]. A cut link is no part of a state: it only decides which of
//! the model's steps `schedule.rs` takes.

mod adoption;
mod cluster;
mod raised_bounds;
mod schedule;
mod search;

use checker::fingerprint::{Fingerprint, fingerprint};
use checker::search::stepping::Act;
use checker::system::MOST_LINKED;
use stateright::actor::Id;

pub use self::adoption::Adopted;
pub use self::cluster::{Cluster, cluster_along};
pub use self::raised_bounds::raised_bounds;
pub use self::schedule::{Continuation, Ending, Position, REMEMBERED_STATES, run_on, run_on_from};
pub use self::search::{Effort, Findings, Future};
use crate::instance::Instance;
use crate::paths::walk::WalkError;
pub use crate::protocol_description::free_play::{
    Badge, COMMANDS_IN_PLAY, FreePlay, MOST_IN_PLAY, PLAY_SCOPE, PlayMenu, Settings,
};
use crate::request::RequestError;
use crate::systems::untyped_system::{AnyEvent, AnyState, EventHead, UntypedSystem};

/// Reason why a game cannot go on.
#[derive(Debug, thiserror::Error)]
pub enum PlayError {
    /// The instance is not one for free play.
    #[error(
        "free play needs the scope `{PLAY_SCOPE}`, with at most {MOST_LINKED} actors and without rounds or duplicates"
    )]
    NotPlayable,
    /// A link that is to be cut does not exist.
    #[error("there is no link between the actors {0} and {1}")]
    NoSuchLink(usize, usize),
    /// A step of the path is impossible.
    #[error(transparent)]
    Path(#[from] WalkError),
    /// The instance of a game cannot be built.
    #[error(transparent)]
    Request(#[from] RequestError),
    /// The search has failed.
    #[error(transparent)]
    Search(#[from] checker::SearchError),
}

/// The system of an instance for free play.
#[derive(Clone, Copy)]
struct Game<'a> {
    system: &'a dyn UntypedSystem,
}

impl<'a> Game<'a> {
    fn of(instance: &'a dyn Instance) -> Result<Game<'a>, PlayError> {
        let system = instance.simulated().0;
        let environment = system.environment();
        let fits = system.has_free_play()
            && instance.scope() == PLAY_SCOPE
            && system.actors() <= MOST_LINKED
            && system.unbounded_faults().is_none()
            && !environment.rounds
            && environment.duplicates == 0;
        fits.then_some(Game { system }).ok_or(PlayError::NotPlayable)
    }

    /// Returns those of the events that may happen in a state that free play has.
    fn moves(self, state: &AnyState) -> Vec<Move> {
        let as_move = |event: AnyEvent| {
            let EventHead { kind, actor, from } = self.system.head(&event);
            let act = match kind.name {
                "deliver" => Act::Deliver,
                "drop" => Act::Drop,
                "timeout" => Act::Timeout,
                "client" => Act::Client,
                "crash" => Act::Crash,
                "restart" => Act::Restart,
                _ => return None,
            };
            let from = from.unwrap_or(actor);
            let key = fingerprint(&(
                act,
                Id::from(from),
                Id::from(actor),
                self.system.content_key(&event),
            ));
            Some(Move { event, act, actor, from, key })
        };
        self.system.events(state).into_iter().filter_map(as_move).collect()
    }

    fn invariants(self) -> Invariants {
        let all = self.system.properties().into_iter().enumerate();
        let invariants = all.filter(|(_, one)| one.kind == checker::system::Kind::Always);
        invariants.map(|(index, one)| (index, one.name)).collect()
    }

    /// Returns the first of these invariants that a state violates.
    fn violated(self, invariants: &Invariants, state: &AnyState) -> Option<&'static str> {
        let found = invariants.iter().find(|(index, _)| !self.system.satisfies(state, *index));
        found.map(|(_, name)| *name)
    }
}

/// Indices and names of invariants.
type Invariants = Vec<(usize, &'static str)>;

/// An event, with what a scheduler needs to know of it.
#[derive(Clone)]
struct Move {
    event: AnyEvent,
    act: Act,
    actor: usize,
    /// Sender of a message; for other events, the actor.
    from: usize,
    /// Identifies the move among those of a state, and stays the same in later states.
    key: Fingerprint,
}

impl PartialEq for Move {
    fn eq(&self, other: &Move) -> bool {
        self.key == other.key
    }
}
