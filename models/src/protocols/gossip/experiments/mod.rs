//! Simulations of gossip among thousands of sites, which measure how fast it is and what it costs.
//!
//! Time is divided into cycles, as in the paper. In each cycle, every site that has something to do contacts
//! other sites at random. A contacted site answers with the state that it had at the beginning of the cycle.

mod anti_entropy;
mod rumours;
#[cfg(test)]
mod tests;

pub(super) use anti_entropy::AntiEntropy;
pub(super) use rumours::Rumours;

use registry::measure::{Curve, Parameter, Rng};

/// Parameter of the simulations: the number of sites.
const SITES: Parameter = Parameter::number("sites", "number of sites", (2, 1_000_000), 1_000);

/// Parameter of the simulations: the percentage of messages that are lost.
const LOSS: Parameter =
    Parameter::number("loss", "percentage of messages that are lost", (0, 99), 0);

/// Labels of the curve that shows which share of the sites has the update after each cycle.
const ARRIVALS: Curve = Curve { share: "sites that have the update", unit: "cycle", step: 1 };

/// Picks a random site other than `site`. `sites` is the number of all sites.
fn other(site: usize, sites: usize, random: &mut Rng) -> usize {
    let other = random.usize(..sites - 1);
    other + usize::from(other >= site)
}

/// Decides at random whether a message is lost. `loss` is the probability in percent.
fn is_lost(loss: u32, random: &mut Rng) -> bool {
    loss > 0 && random.u32(..100) < loss
}
