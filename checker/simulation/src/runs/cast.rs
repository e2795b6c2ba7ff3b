//! All that a strategy knows of a model before a run.

use checker::search::stepping::{Act, Offer, Purpose, Steppable};

use super::naps::Naps;

/// What a strategy knows about the actors of a model before a run.
pub(super) struct Cast {
    pub(super) actors: u16,
    pub(super) keeps_order: bool,
    pub(super) has_clocks: bool,
    pub(super) shows_leaders: bool,
    /// Whether the local rules can judge elections.
    pub(super) shows_terms: bool,
    /// Whether there are own events, or may be.
    pub(super) has_own_events: bool,
    /// `None` unless the actors have virtual clocks.
    pub(super) naps: Option<Naps>,
    /// Variants of the timers that are set in the initial state.
    initial_timers: Vec<u32>,
}

impl Cast {
    pub(super) fn of(model: &dyn Steppable) -> Cast {
        let mut run = model.begin_anew();
        let shows_leaders = run.leads(0).is_some();
        let shows_terms = run.replica(0).is_some_and(|replica| replica.term.is_some());
        let timers = run.offers().iter().filter(|offer| offer.act == Act::Timeout);
        Cast {
            actors: model.actors().max(1) as u16,
            keeps_order: model.keeps_order(),
            has_clocks: model.has_clocks(),
            shows_leaders,
            shows_terms,
            has_own_events: timers
                .clone()
                .any(|offer| matches!(offer.purpose, Purpose::Own | Purpose::Unknown)),
            naps: timers.clone().any(|offer| offer.purpose == Purpose::Nap).then(Naps::default),
            initial_timers: timers.map(|offer| offer.variant).collect(),
        }
    }

    /// Whether an offer is a timeout of the algorithm, as far as that is known.
    pub(super) fn is_timer(&self, offer: &Offer) -> bool {
        offer.purpose == Purpose::Heartbeat || self.is_initial(offer)
    }

    /// Whether an offer is a timeout such as new actors have, which usually begins an election.
    pub(super) fn is_initial(&self, offer: &Offer) -> bool {
        match offer.purpose {
            Purpose::Unknown => {
                offer.act == Act::Timeout && self.initial_timers.contains(&offer.variant)
            }
            purpose => purpose == Purpose::Election,
        }
    }
}
