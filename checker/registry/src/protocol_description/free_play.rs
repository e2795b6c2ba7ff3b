//! What a protocol declares for free play in the explorer.

use checker::system::{Linked, Pace, Protocol};
use serde::Serialize;
use stateright::actor::{Actor, Id};

/// Name of the scope of free play. No list has it, because no search of it would end.
pub const PLAY_SCOPE: &str = "play";

/// Bound on terms, crashes and other counters in free play. They are bytes, and handlers need room to add to them.
pub const MOST_IN_PLAY: u8 = 200;

/// Bound on commands in free play. Each has a letter of its own.
pub const COMMANDS_IN_PLAY: u8 = 26;

/// Pairs of the name of a bound and its value.
pub type Settings = &'static [(&'static str, &'static str)];

/// How the protocol `P` with the bounds `B` runs by itself. Nothing here adds a step to the model: it only chooses among
/// the possible ones.
pub trait FreePlay<P: Protocol, B> {
    /// Returns the bounds of [`PLAY_SCOPE`], which may exceed the ranges of `--set`.
    fn bounds(&self) -> B;

    /// Switches on what only a cluster needs that runs for ever, such as timers that repeat a message.
    fn adapt(&self, protocol: &mut P) {
        let _ = protocol;
    }

    /// Returns the bounds that a player chooses, each with its values. The protocol is correct with all of them.
    fn choices(&self) -> &'static [(&'static str, &'static [&'static str])];

    /// Returns a few sentences for a new player.
    fn advice(&self) -> &'static str;

    /// Returns the settings that a seeded bug needs, given the bounds of the scope in which a search finds it. `None`
    /// if the bug is in an extension that free play does not run.
    fn settings_for(&self, bug: &str, found_in: &B) -> Option<Settings>;

    /// Whether the actors make up for lost messages. If not, a message waits until it can arrive.
    fn tolerates_loss(&self) -> bool;

    /// Says how soon a timer fires, once no message can arrive. [`Pace::Never`] leaves it to the player.
    fn urgency(
        &self,
        cluster: &Linked<'_, P>,
        actor: Id,
        timer: &<P::Actor as Actor>::Timer,
    ) -> Pace;

    /// Summarises the state of an actor.
    fn badge(&self, state: &<P::Actor as Actor>::State) -> Badge;

    /// Whether two actors ever exchange messages.
    fn are_linked(&self, protocol: &P, one: usize, other: usize) -> bool {
        let _ = (protocol, one, other);
        true
    }
}

/// What the picture of a cluster says about a running actor.
#[derive(Clone, Debug, Serialize)]
pub struct Badge {
    role: &'static str,
    counter: (&'static str, u8),
    leads: bool,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub(crate) is_cut_off: bool,
}

impl Badge {
    /// Creates a badge from a role in one word, and the name and value of a counter such as the term.
    pub fn new(role: &'static str, counter: (&'static str, u8), leads: bool) -> Badge {
        Badge { role, counter, leads, is_cut_off: false }
    }

    /// Says whether the model itself has cut all links of the actor, as it may in a scenario.
    #[must_use]
    pub fn cut_off(self, is_cut_off: bool) -> Badge {
        Badge { is_cut_off, ..self }
    }
}

/// What a player can choose before a protocol starts.
#[derive(Clone, Debug, Serialize)]
pub struct PlayMenu {
    /// Name of the protocol.
    pub protocol: &'static str,
    /// See [`FreePlay::advice`].
    pub advice: &'static str,
    /// See [`FreePlay::choices`].
    pub choices: &'static [(&'static str, &'static [&'static str])],
    /// Names of the seeded bugs that can be played, each with the settings that it needs.
    pub bugs: Vec<(&'static str, Settings)>,
}
