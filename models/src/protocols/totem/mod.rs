//! Totem on a single ring (Amir, Moser, Melliar-Smith, Agarwal and Ciarfella, *The Totem Single-Ring Ordering
//! and Membership Protocol*, ACM TOCS 13(4), 1995).
//!
//! # The idea
//!
//! All processors on a network must deliver all messages in the same order. For this purpose, they form a
//! logical ring, and a *token* goes round. Only the processor that holds the token may broadcast, and the
//! token assigns the numbers of the messages. These numbers are the order.
//!
//! Messages get lost. Therefore the token also carries the numbers of messages that some member lacks, and
//! the number up to which all members have everything (`aru`). A message is *agreed* when all earlier
//! messages have arrived. A message is *safe* when every member has it. This is certain when the `aru` has
//! covered the message on two visits of the token in a row, because a member without the message would have
//! lowered the `aru` in between.
//!
//! If the token is lost, or a new processor appears, the ring ends. Its members *gather*: each one announces
//! which processors it knows, and which of them it excludes as failed, until all remaining processors announce
//! the same. A *commit* token makes them a ring. Then they *recover*: messages of the old ring that only some
//! members have are broadcast again on the new one. As a result, processors that stay together have delivered
//! the same messages, which is called extended virtual synchrony.
//!
//! # Reading order
//!
//! `scopes.rs` (the finite instances), `state.rs` (state and packets), `config.rs` (the configuration that
//! processors share), `algorithm.rs` (the token and the order), `membership.rs` (gather, commit and
//! recovery), `properties.rs` with `ghost_history.rs` (the properties that are checked),
//! `violation_explanations.rs` (explanations of violations), `bugs.rs` (the seeded bugs),
//! `obsolete_messages.rs` (messages that can be dropped).
//!
//! # What is modelled
//!
//! | the paper | here |
//! |---|---|
//! | processors | P1, P2 and so on, which begin as one ring; P1 has the first token |
//! | broadcast packets | a message to each member, any of which may be late or lost |
//! | the token with `token_seq`, `seq`, `aru`, `aru_id` and `rtr` | `Token` |
//! | Operational, Gather, Commit, Recovery | `Phase` |
//! | regular and transitional configurations | events that are reported to an application, and messages that are `late` |
//!
//! # What is left out, and why that is sound
//!
//! - *Flow control* limits how much is sent in a rotation. Here a processor sends all waiting messages.
//! - *The end of a recovery* is reached when, for a whole rotation, no member has sent or missed anything.
//!   The paper counts rotations for this purpose.
//! - *Rings that work* do not notice each other. They unite when a processor misses the token or restarts, because it
//!   announces its proposal to all processors.
//! - *An interrupted recovery* obliges no processor to deliver messages behind a gap that another one has delivered. No
//!   property compares processors that move to different rings.
//! - *Several rings* that are joined by gateways are another protocol.

mod algorithm;
mod bugs;
mod config;
mod example_explanations;
mod ghost_history;
mod labels;
mod liveness;
mod membership;
mod obsolete_messages;
mod picture;
mod properties;
mod scopes;
mod state;
#[cfg(test)]
mod tests;
mod violation_explanations;

use std::borrow::Cow;

use checker::system::{Course, Environment, Liveness, Pending, Property, Protocol, Step, Witness};

use crate::protocols::shared::check_restarts;
use bugs::SeededBug;
use config::{NO_LAST_TOKEN, ProcessorActor};
use ghost_history::History;
use registry::{Bug, Describe, Naming, Picture, Scope, SystemStateOf, Table, Variant};
pub use scopes::{Bounds, Service};
use state::{Message, Processor, State, Timer};

/// The entry of Totem in the registry of protocols.
pub struct Totem;

/// The modelled system: a group of processors, with the bounds of a scope.
#[derive(Clone, Debug)]
pub struct Group {
    /// Configuration of a processor, which is the same for all processors.
    actor: ProcessorActor,
}

impl Protocol for Group {
    type Actor = ProcessorActor;
    type Aux = History;

    fn actors(&self) -> Vec<ProcessorActor> {
        vec![self.actor.clone(); usize::from(self.actor.bounds.processors)]
    }

    fn environment(&self) -> Environment {
        let Bounds { crashes, restarts, duplicates, losses, messages, .. } = self.actor.bounds;
        let Bounds { timeouts, exclusions, resends, purge, downtime, .. } = self.actor.bounds;
        Environment {
            crashes,
            restarts,
            duplicates,
            losses,
            commands: messages,
            timers: vec![("timeouts", timeouts), ("exclusions", exclusions), ("resends", resends)],
            purge: purge == 1,
            downtime: downtime == 1,
            ..Environment::default()
        }
    }

    fn properties(&self) -> Vec<Property<Group>> {
        properties::properties(&self.actor.bounds)
    }

    fn reads_network(&self, property: &str) -> Option<bool> {
        let of_actors = [
            "the highest ring number is saved",
            "safe messages reach every member",
            "everybody has delivered everything",
        ];
        Some(!of_actors.contains(&property))
    }

    fn witness(&self, property: &str, course: &Course<'_, Group>) -> Option<Witness> {
        violation_explanations::witness(property, course)
            .or_else(|| example_explanations::witness(property, course))
    }

    fn initial_aux(&self) -> History {
        History::new(&self.actor.bounds)
    }

    fn record(&self, history: &mut Cow<'_, History>, step: &Step<'_, Group>) {
        ghost_history::record(self, history, step);
    }

    fn command(&self, number: u8) -> Option<Message> {
        Some(Message::Submit { number })
    }

    fn timer_bound(&self, timer: &Timer) -> Option<usize> {
        Some(match timer {
            Timer::TokenLoss => 0,
            Timer::Consensus => 1,
            Timer::Resend => 2,
        })
    }

    fn beyond(&self, state: &State) -> Option<&'static str> {
        (state.ring.token > self.actor.bounds.passes).then_some("passes")
    }

    fn is_obsolete(&self, pending: &Pending<'_, Group>) -> bool {
        obsolete_messages::is_obsolete(self, pending)
    }

    fn liveness(&self) -> Option<&dyn Liveness<Self>> {
        Some(self)
    }
}

impl Describe for Totem {
    type Protocol = Group;
    type Bounds = Bounds;

    const NAME: &'static str = "totem";
    const PAPER: &'static str = "Amir et al., The Totem Single-Ring Ordering and Membership \
                                 Protocol, ACM TOCS 13(4), 1995";
    const SUMMARY: &'static str =
        "broadcast in one order, by a token that goes round a ring, and new rings when it is lost";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        scopes::scopes()
    }

    fn naming_for_users(&self) -> Naming {
        Naming::default()
            .related(&["corosync"])
            .bound_aliases(&[("nodes", "processors"), ("servers", "processors")])
    }

    fn bugs(&self) -> &'static [Bug] {
        bugs::BUGS
    }

    fn variants(&self) -> &'static [Variant] {
        &[
            Variant { title: "Totem", scope: None, set: &[] },
            Variant { title: "Totem, after exclusions", scope: Some("leave"), set: &[] },
        ]
    }

    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[
            ("totem/algorithm.rs", include_str!("algorithm.rs")),
            ("totem/membership.rs", include_str!("membership.rs")),
        ]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Group {
        let bug = bug.and_then(SeededBug::named);
        Group { actor: ProcessorActor { bounds: bounds.clone(), bug, last_token: NO_LAST_TOKEN } }
    }

    fn kinds_within(&self, protocol: &Group) -> Vec<&'static str> {
        let Bounds { messages, timeouts, restarts, .. } = protocol.actor.bounds;
        let mut kinds = vec!["Token"];
        kinds.extend((messages > 0).then_some("Packet"));
        if timeouts > 0 || restarts > 0 {
            kinds.extend(["Join", "Commit"]);
        }
        kinds
    }

    fn timers_within(&self, protocol: &Group) -> Vec<Timer> {
        let Bounds { timeouts, exclusions, resends, .. } = protocol.actor.bounds;
        let all = [
            (timeouts, Timer::TokenLoss),
            (exclusions, Timer::Consensus),
            (resends, Timer::Resend),
        ];
        all.into_iter().filter(|(bound, _)| *bound > 0).map(|(_, timer)| timer).collect()
    }

    fn actor_name(&self, index: usize) -> String {
        Processor(index as u8).to_string()
    }

    fn timeout_label(&self, actor: &str, timer: &Timer) -> String {
        match timer {
            Timer::TokenLoss => format!("{actor} misses the token"),
            Timer::Consensus => format!("{actor} stops waiting for others"),
            Timer::Resend => format!("{actor} sends the token again"),
        }
    }

    fn message_label(&self, message: &Message) -> String {
        labels::message(message)
    }

    fn fields(&self, state: &State) -> Vec<(String, String)> {
        labels::fields(state)
    }

    fn view(&self, protocol: &Group, state: &SystemStateOf<Self>) -> Option<Picture> {
        Some(picture::picture(protocol, state))
    }

    fn table(&self, protocol: &Group, state: &SystemStateOf<Self>) -> Option<Table> {
        Some(picture::table(protocol, state))
    }

    fn validate(&self, bounds: &Bounds) -> Result<(), String> {
        check_restarts(bounds.restarts, bounds.crashes)
    }
}
