//! Gossip: anti-entropy and rumour mongering (Demers, Greene, Hauser, Irish, Larson, Shenker, Sturgis,
//! Swinehart and Terry, *Epidemic Algorithms for Replicated Database Maintenance*, PODC 1987).
//!
//! # The idea
//!
//! Many sites have a replica of one database, and clients can update any replica. No site knows which other
//! sites have received an update. Instead, every site contacts a random other site now and then.
//!
//! With *anti-entropy*, two sites compare their whole databases, and one or both of them take the newer
//! entries of the other. This is reliable, because every update reaches every site in the end. But most of
//! the compared entries are equal, which makes anti-entropy expensive.
//!
//! With *rumours*, a site tells only entries that are new to it, and stops when too many sites already knew
//! them. This is cheap and fast. But a rumour can die before all sites have heard it, so anti-entropy is
//! needed in addition.
//!
//! A deletion has to spread too, and leaves a *tombstone*: an entry without a value. Without tombstones, a
//! site that has not heard of the deletion would bring the old value back.
//!
//! # Reading order
//!
//! `scopes.rs` (the finite instances and the variants), `state.rs` (state and messages), `interest.rs` (when
//! a site loses interest in a rumour), `algorithm.rs` (anti-entropy), `rumours.rs` (rumour mongering),
//! `properties.rs` with `ghost_history.rs` (the properties that are checked), `violation_explanations.rs`
//! (explanations of violations), `bugs.rs` (the seeded bugs), `obsolete_messages.rs` (messages that can be
//! dropped), `experiments/` (simulations of speed and cost with thousands of sites).
//!
//! # What is modelled
//!
//! | the paper | here |
//! |---|---|
//! | sites, each with a database | S1, S2 and so on; the keys x, y and z |
//! | timestamps, all different | versions: a number that grows with each update of a key, and the writer for ties |
//! | death certificates | tombstones, which stay for ever |
//! | rumours go to random sites | to any site; leaving out the one from which a rumour came is a choice of the model |
//! | push, pull, push-pull | the bound `direction`; a comparison takes one to three messages |
//! | susceptible, infective, removed | a site lacks an entry; has it and tells it; has it and tells it no more |
//! | feedback or blind, counter or coin | the bounds `answer`, `interest` and `k` |
//!
//! # What is left out, and why that is sound
//!
//! - *Cycles*: the paper divides time into cycles, in which each site has a contact. Here, two sites may have
//!   a contact at any time. A contact may also fail to reach a site, as if its messages were lost.
//! - *Removal of tombstones*: this is safe only when all sites have the tombstone, and no site can know this.
//!   The bug `no-tombstones` shows how a deleted value comes back without its tombstone.
//! - *Direct mail*: this is a rumour with a fan-out to all sites.

mod algorithm;
mod bugs;
mod config;
mod example_explanations;
mod experiments;
mod ghost_history;
mod interest;
mod labels;
mod obsolete_messages;
mod picture;
mod properties;
mod rumours;
mod scopes;
mod state;
#[cfg(test)]
mod tests;
mod violation_explanations;

use std::borrow::Cow;

use checker::system::{
    Course, Environment, Event, Pending, Property, Protocol, Step, Subject, Witness,
};

use crate::protocols::shared::{Name, Servers, check_restarts};
use bugs::SeededBug;
use config::Site;
use ghost_history::History;
use registry::measure::Experiment;
use registry::{Bug, Describe, Naming, Picture, Scope, SystemStateOf, Table};
pub use scopes::{Answer, Bounds, Comparing, Direction, Interest, Partners, Spreading};
use state::{Coin, Key, Message, State, Timer};

/// The entry of gossip in the registry of protocols.
pub struct Gossip;

/// The modelled system: sites, with the bounds of a scope.
#[derive(Clone, Debug)]
pub struct Cluster {
    /// Configuration of a site, which is the same for all sites.
    site: Site,
}

impl Protocol for Cluster {
    type Actor = Site;
    type Aux = History;

    fn actors(&self) -> Vec<Site> {
        vec![self.site.clone(); usize::from(self.site.bounds.sites)]
    }

    fn environment(&self) -> Environment {
        let bounds = &self.site.bounds;
        let Bounds { crashes, restarts, duplicates, contacts, .. } = *bounds;
        Environment {
            crashes,
            restarts,
            duplicates,
            commands: bounds.commands(),
            timers: if contacts > 0 { vec![("contacts", contacts)] } else { Vec::new() },
            purge: bounds.purge == 1,
            downtime: bounds.downtime == 1,
            rounds: bounds.contacts_are_atomic(),
            ..Environment::default()
        }
    }

    fn properties(&self) -> Vec<Property<Cluster>> {
        properties::properties(&self.site.bounds)
    }

    fn reads_network(&self, property: &str) -> Option<bool> {
        let of_actors = [
            "two that have compared are equal",
            "a ring converges in time and not before",
            "an update has reached everybody",
            "a deletion has reached everybody",
            "a rumour dies before all have heard it",
        ];
        Some(!of_actors.contains(&property))
    }

    fn witness(&self, property: &str, course: &Course<'_, Cluster>) -> Option<Witness> {
        violation_explanations::witness(property, course)
            .or_else(|| example_explanations::witness(property, course))
    }

    fn initial_aux(&self) -> History {
        ghost_history::initial(self)
    }

    fn begin_event(&self, history: &mut Cow<'_, History>) {
        if history.compared.is_some() {
            history.to_mut().compared = None;
        }
    }

    fn record(&self, history: &mut Cow<'_, History>, step: &Step<'_, Cluster>) {
        ghost_history::record(self, history, step);
    }

    /// Returns the `number`-th command of the clients, from 1. The updates come first, then the deletions, and
    /// then the updates that write the first value of a key again. All three go through the keys in turn.
    fn command(&self, number: u8) -> Option<Message> {
        let Bounds { writes, deletes, rewrites, keys, .. } = self.site.bounds;
        let place = number - 1;
        let (place, value) = if place < writes {
            (place, Some(number))
        } else if place < writes + deletes || rewrites == 0 {
            (place - writes, None)
        } else {
            let place = place - writes - deletes;
            (place, Some(place % keys + 1))
        };
        Some(Message::Write { key: Key(place % keys), value })
    }

    fn timer_bound(&self, _: &Timer) -> Option<usize> {
        // Returns the index of the bound `contacts`, the only timer bound. No bound is needed if each contact
        // between sites is a single event, because a contact that changes nothing then adds no state to the
        // search.
        (!self.site.bounds.contacts_are_atomic()).then_some(0)
    }

    /// Returns the indices of all sites, because the protocol treats them alike. Returns none in a ring, where
    /// sites push in turn. Also returns none if there are several commands: two sites can then write versions
    /// with the same number, and the indices of these sites decide which version is newer.
    fn interchangeable(&self) -> Vec<usize> {
        let bounds = &self.site.bounds;
        let is_even = bounds.commands() <= 1 && bounds.partners == Partners::Anybody;
        if is_even { (0..bounds.sites.into()).collect() } else { Vec::new() }
    }

    fn is_obsolete(&self, pending: &Pending<'_, Cluster>) -> bool {
        obsolete_messages::is_obsolete(self, pending)
    }
}

impl Describe for Gossip {
    type Protocol = Cluster;
    type Bounds = Bounds;

    const NAME: &'static str = "gossip";
    const PAPER: &'static str = "Demers et al., Epidemic Algorithms for Replicated Database \
                                 Maintenance, PODC 1987";
    const SUMMARY: &'static str =
        "replicas that converge through random contacts: anti-entropy and rumours";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        scopes::scopes()
    }

    fn part(&self, bounds: &Bounds) -> Option<&'static str> {
        bounds.has_rumours().then_some("rumours")
    }

    fn naming_for_users(&self) -> Naming {
        Naming::default()
            .related(&["epidemic", "anti-entropy"])
            .bound_aliases(&[("nodes", "sites"), ("servers", "sites")])
    }

    fn bugs(&self) -> &'static [Bug] {
        bugs::BUGS
    }

    fn experiments(&self) -> &'static [&'static dyn Experiment] {
        &[&experiments::Rumours, &experiments::AntiEntropy]
    }

    fn sources(&self) -> &'static [(&'static str, &'static str)] {
        &[
            ("gossip/algorithm.rs", include_str!("algorithm.rs")),
            ("gossip/rumours.rs", include_str!("rumours.rs")),
        ]
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Cluster {
        Cluster { site: Site { bounds: bounds.clone(), bug: bug.and_then(SeededBug::named) } }
    }

    fn kinds_within(&self, protocol: &Cluster) -> Vec<&'static str> {
        let bounds = &protocol.site.bounds;
        let mut kinds = Vec::new();
        if bounds.has_anti_entropy() {
            kinds.push("Entries");
            kinds.extend(match (bounds.comparing, bounds.direction) {
                (Comparing::Whole, Direction::Push) => &[][..],
                (Comparing::Whole, Direction::Pull) => &["Ask"],
                (Comparing::Whole, Direction::PushPull) => &["Exchange"],
                (_, Direction::Pull) => &["Digest"],
                _ => &["Digest", "Reply"],
            });
        }
        if bounds.has_rumours() {
            kinds.push("Rumour");
            kinds.extend((bounds.answer == Answer::Feedback).then_some("Heard"));
        }
        kinds
    }

    fn timers_within(&self, protocol: &Cluster) -> Vec<Timer> {
        let bounds = &protocol.site.bounds;
        let compares = bounds.has_anti_entropy().then_some(Timer::Compare(Name(1)));
        let tells = bounds.has_rumours().then_some(Timer::Tell(Servers::default()));
        compares.into_iter().chain(tells).collect()
    }

    fn timeout_label(&self, actor: &str, timer: &Timer) -> String {
        match timer {
            Timer::Compare(with) => format!("{actor} compares with {with}"),
            Timer::Tell(listeners) => {
                let names: Vec<_> = listeners.iter().map(|site| site.to_string()).collect();
                format!("{actor} tells its rumours to {}", names.join(" and "))
            }
        }
    }

    fn choice_label(&self, actor: &str, _: &str, coin: &Coin) -> String {
        let does = if coin.goes_on { "goes on telling" } else { "loses interest in" };
        format!("{actor} {does} {}", coin.key)
    }

    /// Describes a contact with another site or with several. If the messages have not reached all of these
    /// sites, the text says which ones they have reached.
    fn round_label(&self, trigger: &Event<Site>, label: String, reached: &[String]) -> String {
        let named = match trigger.subject() {
            Subject::Timer(Timer::Compare(_)) => 1,
            Subject::Timer(Timer::Tell(listeners)) => listeners.len(),
            _ => 0,
        };
        match reached {
            _ if reached.len() >= named => label,
            [] => format!("{label}, and is not heard"),
            some => format!("{label}, and is heard by {} only", some.join(" and ")),
        }
    }

    fn message_label(&self, message: &Message) -> String {
        labels::message(message)
    }

    fn fields(&self, state: &State) -> Vec<(String, String)> {
        labels::fields(state)
    }

    fn memory_labels(&self) -> &'static [(&'static str, &'static str)] {
        &[("has", "its entries"), ("tells", "its rumours")]
    }

    fn view(&self, protocol: &Cluster, state: &SystemStateOf<Self>) -> Option<Picture> {
        Some(picture::picture(protocol, state))
    }

    fn table(&self, protocol: &Cluster, state: &SystemStateOf<Self>) -> Option<Table> {
        Some(picture::table(protocol, state))
    }

    fn validate(&self, bounds: &Bounds) -> Result<(), String> {
        if bounds.comparing == Comparing::Tree {
            return Err(
                "comparing=tree works only in `measure gossip anti-entropy`: it finds the same \
                        differences as digests, and sends less; set comparing=digests"
                    .to_owned(),
            );
        }
        let ring = Bounds {
            spreading: Spreading::AntiEntropy,
            direction: Direction::Push,
            comparing: Comparing::Whole,
            contacts: 0,
            crashes: 0,
            duplicates: 0,
            ..bounds.clone()
        };
        if bounds.partners == Partners::Ring && *bounds != ring {
            return Err("partners=ring excludes faults and other ways to compare; \
                        begin with the scope `ring`"
                .to_owned());
        }
        check_restarts(bounds.restarts, bounds.crashes)
    }
}
