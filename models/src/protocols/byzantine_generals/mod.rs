//! The Byzantine generals (Lamport, Shostak and Pease, *The Byzantine Generals Problem*, ACM TOPLAS
//! 4(3), 1982).
//!
//! # The idea
//!
//! A commander orders its lieutenants to attack or to retreat. Some generals are traitors, who may
//! say anything to anybody. All loyal lieutenants must do the same, and if the commander is loyal,
//! they must follow its order.
//!
//! A lieutenant can therefore not trust the order that it receives. With the algorithm OM, it also
//! asks the other lieutenants what they were told, and follows the majority. This works only if
//! there are more than three times as many generals as traitors. With three generals and one
//! traitor, a lieutenant that hears two different orders cannot know which of the other two
//! generals lies. With signed messages it can, because nobody can change what a loyal general has
//! signed (the algorithm SM).
//!
//! The other protocols here assume that there are no traitors: servers crash and messages are lost,
//! but no server lies. The bug `byzantine-acceptor` of Basic Paxos shows how much harm a single
//! liar does to such a protocol.
//!
//! # What is modelled
//!
//! | the paper | here |
//! |---|---|
//! | the commander and its lieutenants | G1, and G2, G3 and so on |
//! | traitors | any general may become a traitor before it says anything, up to `traitors` of them |
//! | OM(m), SM(m) | m is the bound `traitors` |
//! | "the absence of a message can be detected" | with oral messages, a lieutenant decides when it has every message; with signed messages, its decision counts when no message is in flight |
//! | `choice` among signed orders | attack if that is the only order, otherwise retreat |

mod algorithm;
mod bugs;
mod labels;
mod picture;
mod properties;
mod scopes;
mod state;
#[cfg(test)]
mod tests;
mod violation_explanations;

use checker::system::{Course, Environment, Event, Pending, Property, Protocol, Together, Witness};

use algorithm::{GeneralActor, general};
use bugs::SeededBug;
use registry::{Bug, Describe, Naming, Picture, Scope, SystemStateOf, Table};
pub use scopes::{Bounds, Messages};
use state::{General, Message, Order, State, Timer};

/// Entry of the Byzantine generals in the registry of protocols.
pub struct ByzantineGenerals;

/// The modelled system: all generals, with the bounds of a scope.
#[derive(Clone, Debug)]
pub struct Army {
    actor: GeneralActor,
}

impl Protocol for Army {
    type Actor = GeneralActor;
    type Aux = ();

    fn actors(&self) -> Vec<GeneralActor> {
        vec![self.actor.clone(); self.actor.bounds.generals.into()]
    }

    fn environment(&self) -> Environment {
        let Bounds { traitors, conspirators, purge, rounds, .. } = self.actor.bounds;
        let timers = vec![("traitors", traitors - conspirators)];
        Environment { timers, purge: purge == 1, rounds: rounds == 1, ..Environment::default() }
    }

    fn properties(&self) -> Vec<Property<Army>> {
        properties::properties(&self.actor.bounds)
    }

    fn reads_network(&self, property: &str) -> Option<bool> {
        // With signed messages, lieutenants decide when none is in flight.
        let is_signed = self.actor.bounds.messages == scopes::Messages::Signed;
        let of_messages = ["every loyal lieutenant decides", "a traitor keeps an order to itself"];
        Some(is_signed || of_messages.contains(&property))
    }

    fn witness(&self, property: &str, course: &Course<'_, Army>) -> Option<Witness> {
        violation_explanations::witness(property, course)
    }

    fn initial_aux(&self) {}

    fn timer_bound(&self, timer: &Timer) -> Option<usize> {
        (*timer == Timer::Betray).then_some(0)
    }

    /// Excludes states in which a message was lost, because the paper assumes that every message arrives. Only an
    /// atomic round can lose messages.
    fn beyond_together(&self) -> Option<Together<Army>> {
        let lost: Together<Army> = |army, states| army.actor.has_lost(states).then_some("losses");
        (self.actor.bounds.rounds == 1).then_some(lost)
    }

    /// Returns the indices of the lieutenants, which are interchangeable because the rules treat them alike.
    /// The commander is not, because only it gives the first order. With atomic rounds, a traitor speaks to the
    /// lieutenants in the order of their indices, so they are not interchangeable.
    fn interchangeable(&self) -> Vec<usize> {
        let Bounds { generals, conspirators, rounds, .. } = self.actor.bounds;
        let first = usize::from(conspirators.max(1));
        if rounds == 1 { Vec::new() } else { (first..generals.into()).collect() }
    }

    /// Returns whether the receiver would ignore the message. Such a message stays obsolete, because a
    /// general never forgets what it was told.
    fn is_obsolete(&self, pending: &Pending<'_, Army>) -> bool {
        let Message { order, route } = &pending.envelope.message;
        let (from, to) = (general(pending.envelope.from), general(pending.envelope.to));
        !self.actor.is_new_to(to, pending.receiver, from, route, *order)
    }
}

impl Describe for ByzantineGenerals {
    type Protocol = Army;
    type Bounds = Bounds;

    const NAME: &'static str = "byzantine-generals";
    const PAPER: &'static str =
        "Lamport, Shostak and Pease, The Byzantine Generals Problem, ACM TOPLAS 4(3), 1982";
    const SUMMARY: &'static str =
        "agreement although some lie: how many have to be loyal, and what signatures change";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        scopes::scopes()
    }

    fn naming_for_users(&self) -> Naming {
        Naming::default()
            .related(&["bft"])
            .bound_aliases(&[("nodes", "generals"), ("servers", "generals")])
    }

    fn bugs(&self) -> &'static [Bug] {
        bugs::BUGS
    }

    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[("byzantine_generals/algorithm.rs", include_str!("algorithm.rs"))]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Army {
        Army { actor: GeneralActor { bounds: bounds.clone(), bug: bug.and_then(SeededBug::named) } }
    }

    fn actor_name(&self, index: usize) -> String {
        General(index as u8).to_string()
    }

    fn timeout_label(&self, actor: &str, timer: &Timer) -> String {
        match timer {
            Timer::Betray => format!("{actor} is a traitor"),
            Timer::Say { to, route, order } => {
                let message = Message { order: *order, route: route.clone() };
                format!("{actor} sends {to} \"{}\"", self.message_label(&message))
            }
        }
    }

    fn choice_label(&self, actor: &str, _: &str, order: &Order) -> String {
        match order {
            Order::Attack => format!("{actor} orders to attack"),
            Order::Retreat => format!("{actor} orders to retreat"),
        }
    }

    /// Describes an atomic round by its first event, because all messages that follow from it arrive.
    fn round_label(&self, _: &Event<GeneralActor>, label: String, _: &[String]) -> String {
        label
    }

    fn message_label(&self, message: &Message) -> String {
        let order = match message.order {
            Order::Attack => "attack",
            Order::Retreat => "retreat",
        };
        match &message.route[..] {
            [.., commander, last] => format!("{commander} told {last} to {order}"),
            _ => order.to_owned(),
        }
    }

    fn fields(&self, state: &State) -> Vec<(String, String)> {
        labels::fields(state)
    }

    fn view(&self, protocol: &Army, state: &SystemStateOf<Self>) -> Option<Picture> {
        Some(picture::picture(protocol, state))
    }

    fn table(&self, protocol: &Army, state: &SystemStateOf<Self>) -> Option<Table> {
        Some(picture::table(protocol, state))
    }

    fn validate(&self, bounds: &Bounds) -> Result<(), String> {
        let Bounds { traitors, conspirators, excess, rounds, .. } = *bounds;
        if conspirators > traitors {
            return Err(
                "`conspirators` are traitors; set `traitors` to the same number or a higher one"
                    .to_owned(),
            );
        }
        if rounds == 1 && (excess == 1 || bounds.messages == Messages::Signed) {
            return Err("rounds=1 needs messages=oral and excess=0; otherwise, the order in which messages arrive \
                        can change decisions".to_owned());
        }
        Ok(())
    }
}
