//! Interface by which a protocol describes itself: scopes, seeded bugs, names and labels.

pub(crate) mod free_play;
pub(crate) mod naming;
pub(crate) mod scenarios;
pub(crate) mod seeded_bugs_macro;
pub(crate) mod simulation_hints;

use checker::search::liveness::GoalInfo;
use checker::system::{self, Cue, Kind};
use serde::Serialize;
use stateright::actor::Actor;

use self::free_play::FreePlay;
use self::naming::Naming;
use self::simulation_hints::SimulationHints;
use super::bounds::{BoundSet, BoundSetting};
use super::measure::Experiment;
use crate::view::default_texts;
use crate::view::default_texts::{lower_case_text, text, tree};
use crate::view::picture::Picture;
use crate::view::table::Table;

/// Finite instance of a protocol: a value for each bound, and the events that happen before a search begins.
#[derive(Clone, Debug)]
pub struct Scope<B> {
    /// Name of the scope for `--scope`.
    pub name: &'static str,
    /// Text for users: the purpose of the scope, and its approximate size.
    pub summary: &'static str,
    /// Values of the protocol's bounds.
    pub bounds: B,
    /// Events that happen before a search of this scope begins; empty if the search begins in the initial
    /// state.
    pub script: Vec<Cue>,
}

/// A seeded bug: one wrong line in the algorithm, which users switch on by name.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Bug {
    /// Name of the bug for `--bug`.
    pub name: &'static str,
    /// Name of the property that the bug violates. The bug violates no other property on a shorter path.
    pub breaks: &'static str,
    /// Name of the scope in which a search finds the bug in less than a minute.
    pub scope: &'static str,
    /// Text for users that says what the code does wrong.
    pub summary: &'static str,
    /// Text for users that says which real system made the same mistake; empty if no such system is known.
    pub seen_in: &'static str,
}

/// A seeded bug that violates no safety property, and shows only in a network that lasts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct LivenessBug {
    /// The bug. Its field `breaks` names a goal.
    pub bug: Bug,
    /// Name of a network in which the bug makes the verdict worse.
    pub network: &'static str,
}

/// A form of a protocol that has its own row in the table of networks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Variant {
    /// Title of the row.
    pub title: &'static str,
    /// Scope of the row; `None` for the scope that each network chooses.
    pub scope: Option<&'static str>,
    /// Bounds to change, as pairs of name and value.
    pub set: &'static [(&'static str, &'static str)],
}

/// Part of an algorithm's source text, around the line that a seeded bug changes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub struct Excerpt {
    /// Name of the source file.
    pub file: &'static str,
    /// Number of the line that checks whether the bug is switched on. Lines count from 1.
    pub line: usize,
    /// Number of the first line in `text`. Lines count from 1.
    pub first: usize,
    /// The changed line with a few lines around it, without their common indentation.
    pub text: String,
}

/// Number of lines that an excerpt shows before and after the line that a bug changes.
const AROUND: usize = 3;

impl Excerpt {
    /// Finds the line that a bug changes, in source files given as pairs of name and text. The line contains
    /// the bug's variant of the enum `SeededBug`: for `vote-not-persisted`, this is
    /// `SeededBug::VoteNotPersisted`.
    pub(super) fn of(sources: &[(&'static str, &'static str)], bug: &str) -> Option<Excerpt> {
        let capital = |word: &str| {
            let (first, rest) = word.split_at(word.len().min(1));
            first.to_uppercase() + rest
        };
        let variant = format!("SeededBug::{}", bug.split('-').map(capital).collect::<String>());
        // Whether a line contains the variant as a complete name. Longer names that begin in the same way
        // belong to other bugs.
        let is_it = |line: &str| {
            let behind = line.split(&variant).nth(1);
            behind.is_some_and(|rest| !rest.starts_with(|c: char| c.is_alphanumeric()))
        };
        sources.iter().find_map(|(file, text)| {
            let lines: Vec<&str> = text.lines().collect();
            let at = lines.iter().position(|line| is_it(line))?;
            let first = at.saturating_sub(AROUND);
            let shown = &lines[first..lines.len().min(at + AROUND + 1)];
            let blank = |line: &&str| line.len() - line.trim_start().len();
            let indent = shown.iter().filter(|line| !line.trim().is_empty()).map(blank).min()?;
            let shown = shown.iter().map(|line| line.get(indent..).unwrap_or_default());
            let text = shown.collect::<Vec<_>>().join("\n");
            Some(Excerpt { file, line: at + 1, first: first + 1, text })
        })
    }
}

/// Interface by which a protocol describes itself to the command line and the explorer. One of its scopes has
/// to be named `default`: a check uses this scope if the user names none.
pub trait Describe: Send + Sync + 'static {
    /// The algorithm, as a set of actors with properties.
    type Protocol: system::Protocol;
    /// Struct with the protocol's bounds, defined by the macro [`bounds!`](crate::bounds).
    type Bounds: BoundSet;

    /// Name of the protocol on the command line.
    const NAME: &'static str;
    /// Paper that the protocol follows.
    const PAPER: &'static str;
    /// Text for users that says in a sentence what the protocol is.
    const SUMMARY: &'static str;

    /// Returns the finite instances of the protocol that users choose with `--scope`.
    fn scopes(&self) -> Vec<Scope<Self::Bounds>>;

    /// Returns the heading under which lists show scopes with these bounds. A protocol with optional parts
    /// returns the name of the part that the bounds switch on; `None` for scopes without such a part.
    fn part(&self, bounds: &Self::Bounds) -> Option<&'static str> {
        let _ = bounds;
        None
    }

    /// Returns the seeded bugs, which users switch on with `--bug`.
    fn bugs(&self) -> &'static [Bug];

    /// Returns the seeded bugs that break only liveness.
    fn liveness_bugs(&self) -> &'static [LivenessBug] {
        &[]
    }

    /// Returns the forms of the protocol that `check --network all` compares; empty if there is only one.
    fn variants(&self) -> &'static [Variant] {
        &[]
    }

    /// Returns the simulations that measure quantities of the protocol, such as its speed or cost.
    fn experiments(&self) -> &'static [&'static dyn Experiment] {
        &[]
    }

    /// Returns what `quorate simulate` should know about the bounds and invariants.
    fn hints_for_simulation(&self) -> SimulationHints {
        SimulationHints::default()
    }

    /// Whether a check without a scope or bounds, and one of all scopes, also search with unbounded faults.
    #[doc(hidden)]
    fn wants_unbounded_faults(&self) -> bool {
        false
    }

    /// Returns the aliases of the protocol and its bounds, and the order of its scopes.
    #[doc(hidden)]
    fn naming_for_users(&self) -> Naming {
        Naming::default()
    }

    /// Returns the scenarios that teach the protocol, in the format that `scenarios.rs` describes.
    #[doc(hidden)]
    fn scenario_text(&self) -> &'static str {
        ""
    }

    /// Returns how the protocol runs in the explorer's free play; `None` if it has none.
    #[doc(hidden)]
    fn free_play(&self) -> Option<&dyn FreePlay<Self::Protocol, Self::Bounds>> {
        None
    }

    /// Returns the source files of the algorithm as pairs of name and text. Reports use them to show the line
    /// that a seeded bug changes, which they find by the bug's variant of an enum `SeededBug`.
    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[]
    }

    /// Creates the algorithm with these bounds, and with a seeded bug if `bug` is a name from
    /// [`Describe::bugs`].
    fn protocol(&self, bounds: &Self::Bounds, bug: Option<&'static str>) -> Self::Protocol;

    /// Checks whether these bounds are possible together.
    ///
    /// # Errors
    /// The reason why they are impossible, as a sentence for users.
    fn validate(&self, bounds: &Self::Bounds) -> Result<(), String> {
        let _ = bounds;
        Ok(())
    }

    /// Returns the variants of the messages that actors send each other, so that a search can report which
    /// variants never arrived. If the list is empty, a search reports only the variants that did arrive.
    fn message_kinds(&self) -> &'static [&'static str] {
        &[]
    }

    /// Returns the variants of the messages that actors send each other with the bounds of `protocol`.
    /// Implement this method instead of [`Describe::message_kinds`] if the variants depend on the bounds.
    fn kinds_within(&self, protocol: &Self::Protocol) -> Vec<&'static str> {
        let _ = protocol;
        self.message_kinds().to_vec()
    }

    /// Returns one timer of each variant, so that a search can report which timers never fired.
    fn timers(&self) -> Vec<TimerOf<Self>> {
        Vec::new()
    }

    /// Returns one timer of each variant that exists with the bounds of `protocol`. Implement this method
    /// instead of [`Describe::timers`] if the timers depend on the bounds.
    fn timers_within(&self, protocol: &Self::Protocol) -> Vec<TimerOf<Self>> {
        let _ = protocol;
        self.timers()
    }

    /// Returns the name by which reports and the explorer call the actor with this index.
    fn actor_name(&self, index: usize) -> String {
        format!("S{}", index + 1)
    }

    /// Returns the name by which reports and the explorer call the actor with this index. Implement this method
    /// instead of [`Describe::actor_name`] if the number of actors in each role depends on the bounds of
    /// `protocol`.
    fn name_within(&self, protocol: &Self::Protocol, index: usize) -> String {
        let _ = protocol;
        self.actor_name(index)
    }

    /// Describes in a short sentence that a timer of this actor fired. The sentence should say what the timer
    /// is for, as in "client 1 wants the lock".
    fn timeout_label(&self, actor: &str, timer: &TimerOf<Self>) -> String {
        format!("{actor}: {} timeout", lower_case_text(&tree(timer)))
    }

    /// Describes in a short sentence that this actor has chosen `value` at random. `key` is the name that the
    /// actor gave to the choice.
    fn choice_label(&self, actor: &str, key: &str, value: &RandomOf<Self>) -> String {
        format!("{actor}: {key} = {}", text(&tree(value)))
    }

    /// Describes a round in a short sentence. A round is one event: a timeout or command (`trigger`,
    /// described by `label`), and all messages that follow from it between the actor and the actors in
    /// `reached`.
    fn round_label(&self, trigger: &EventOf<Self>, label: String, reached: &[String]) -> String {
        let _ = trigger;
        let reached = if reached.is_empty() { "nobody" } else { &reached.join(", ") };
        format!("{label}, reaching {reached}")
    }

    /// Returns the property that is known to fail with these bounds: a violated `always` property, or a
    /// `sometimes` property that is never reached. Such bounds select a wrong variant of the protocol, to
    /// demonstrate what is wrong with it.
    fn known_violation(&self, bounds: &Self::Bounds) -> Option<&'static str> {
        let _ = bounds;
        None
    }

    /// Describes a message in a few words.
    fn message_label(&self, message: &MessageOf<Self>) -> String {
        text(&tree(message))
    }

    /// Returns the fields of a local state as pairs of name and value, short enough for a terminal. By default, an
    /// enum is split into its variant and the fields of this variant, and each `Id` is shown as the name of its actor.
    fn fields(&self, state: &StateOf<Self>) -> Vec<(String, String)> {
        default_texts::fields(&tree(state))
    }

    /// Returns a state in the form in which an engineer would draw this protocol on a whiteboard. If the result
    /// is `None`, the explorer shows the plain states of the actors.
    fn view(&self, protocol: &Self::Protocol, state: &SystemStateOf<Self>) -> Option<Picture> {
        let _ = (protocol, state);
        None
    }

    /// Returns a state as a table whose title, columns and legend are in the protocol's own words. The explorer draws
    /// this table instead of [`Describe::view`].
    fn table(&self, protocol: &Self::Protocol, state: &SystemStateOf<Self>) -> Option<Table> {
        let _ = (protocol, state);
        None
    }

    /// Returns pairs of a name in [`Describe::fields`] and the words that complete "S1 has forgotten …" if a restart
    /// loses this field. Other fields are called "its" with their name.
    fn memory_labels(&self) -> &'static [(&'static str, &'static str)] {
        &[]
    }
}

/// State of the whole system of a protocol: its actors, the network, and the auxiliary history, which records
/// past events for the properties.
pub type SystemStateOf<D> = system::SystemState<<D as Describe>::Protocol>;

/// The actor of a described protocol. The aliases below name its associated types.
type ActorOf<D> = <<D as Describe>::Protocol as system::Protocol>::Actor;
type EventOf<D> = system::Event<ActorOf<D>>;
type MessageOf<D> = <ActorOf<D> as Actor>::Msg;
type RandomOf<D> = <ActorOf<D> as Actor>::Random;
type TimerOf<D> = <ActorOf<D> as Actor>::Timer;
type StateOf<D> = <ActorOf<D> as Actor>::State;

/// Summary of a scope for code that does not know the protocol's types.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ScopeInfo {
    /// Name of the scope for `--scope`.
    pub name: &'static str,
    /// Text for users: the purpose of the scope, and its approximate size.
    pub summary: &'static str,
    /// Optional part of the protocol that the scope switches on; see [`Describe::part`].
    pub part: Option<&'static str>,
    /// Name and value of each bound.
    pub bounds: Vec<(&'static str, BoundSetting)>,
    /// Number of events that happen before a search of this scope begins.
    pub prefix_steps: usize,
}

/// Summary of a property for code that does not know the protocol's types. The property's condition is missing,
/// because its type depends on the protocol's types.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct PropertyInfo {
    /// Name of the property in reports.
    pub name: &'static str,
    /// Whether the property has to be true in every reachable state (`always`) or in at least one
    /// (`sometimes`).
    pub kind: Kind,
    /// Text for users that says what the property means.
    pub statement: &'static str,
}

impl PropertyInfo {
    pub(super) fn of<P: system::Protocol>(property: &system::Property<P>) -> PropertyInfo {
        let system::Property { name, kind, statement, .. } = *property;
        PropertyInfo { name, kind, statement }
    }
}

/// Describes a goal like an `always` property, because a counterexample violates both.
impl From<GoalInfo> for PropertyInfo {
    fn from(goal: GoalInfo) -> PropertyInfo {
        PropertyInfo { name: goal.name, kind: Kind::Always, statement: goal.statement }
    }
}
