//! Simulates anti-entropy among many sites: how long it takes until all sites are equal, and how much they
//! send to compare their databases.

use super::super::scopes::{Comparing, Direction};
use super::{ARRIVALS, LOSS, SITES, is_lost, other};
use registry::measure::{Curve, Experiment, Parameter, Quantity, Rng, Sample, Settings};

/// Experiment that simulates anti-entropy.
pub struct AntiEntropy;

const PARAMETERS: &[Parameter] = &[
    SITES,
    Parameter::choice::<Direction>(
        "direction",
        "which site gets newer entries when two sites compare",
    ),
    Parameter::choice::<Comparing>("comparing", "how two sites find out which entries differ"),
    Parameter::number("keys", "number of entries in the database", (64, 100_000_000), 1_000),
    Parameter::number(
        "updates",
        "number of entries that are updated at cycle 0, each at a random site",
        (1, 64),
        1,
    ),
    LOSS,
];

const QUANTITIES: &[Quantity] = &[
    Quantity {
        name: "average arrival",
        unit: "cycles",
        summary: "average cycle in which an update arrives at a site",
    },
    Quantity {
        name: "last arrival",
        unit: "cycles",
        summary: "cycle after which all sites have all updates",
    },
    Quantity {
        name: "entries",
        unit: "",
        summary: "average number of entries sent in a comparison, until all sites are equal",
    },
    Quantity {
        name: "hashes",
        unit: "",
        summary: "average number of hashes or versions sent in a comparison, until all sites are equal",
    },
];

impl Experiment for AntiEntropy {
    fn name(&self) -> &'static str {
        "anti-entropy"
    }

    fn summary(&self) -> &'static str {
        "how long it takes until all sites are equal, and how much they send to compare"
    }

    fn method(&self) -> &'static str {
        "All sites begin with the same database. At cycle 0, some entries are updated, each at a random site. In each \
         cycle, every site compares its database with that of a random other site; the comparison uses both databases \
         as they were at the beginning of the cycle. With digests, sites send the version of each key, and then the \
         entries that differ. With a tree of hashes, they send the hash of the whole database, and for each part that \
         differs the hashes of its two halves. A run ends when all sites are equal."
    }

    fn parameters(&self) -> &'static [Parameter] {
        PARAMETERS
    }

    fn quantities(&self) -> &'static [Quantity] {
        QUANTITIES
    }

    fn curve(&self) -> Curve {
        ARRIVALS
    }

    fn run(
        &self,
        settings: &Settings,
        random: &mut Rng,
        is_over: &dyn Fn() -> bool,
    ) -> Option<Sample> {
        let mut replicas = Replicas::new(settings, random);
        while replicas.missing > 0 {
            if is_over() {
                return None;
            }
            replicas.cycle(random);
        }
        Some(replicas.sample())
    }
}

/// The settings of one simulation of anti-entropy.
struct Replicas {
    direction: Direction,
    comparing: Comparing,
    loss: u32,
    keys: u64,
    /// Indices of the updated keys among all keys, sorted.
    places: Vec<u64>,
    /// For each site, a bitmask of the updates that have arrived there. Bit i stands for the key `places[i]`.
    has: Vec<u64>,
    /// Number of arrivals that are still missing. Each update has to arrive at each site, so a site that lacks
    /// three updates counts as three.
    missing: u64,
    /// For each cycle, the number of arrivals up to its end. An update that has reached three sites counts as
    /// three.
    arrived: Vec<u64>,
    comparisons: u64,
    entries: u64,
    hashes: u64,
}

impl Replicas {
    fn new(settings: &Settings, random: &mut Rng) -> Replicas {
        let updates = settings.number("updates");
        let keys = u64::from(settings.number("keys"));
        let mut places = Vec::new();
        while places.len() < updates as usize {
            let place = random.u64(..keys);
            if !places.contains(&place) {
                places.push(place);
            }
        }
        places.sort_unstable();
        let mut has = vec![0; settings.number("sites") as usize];
        for update in 0..updates {
            let site = random.usize(..has.len());
            has[site] |= 1 << update;
        }
        Replicas {
            direction: settings.choice("direction"),
            comparing: settings.choice("comparing"),
            loss: settings.number("loss"),
            keys,
            places,
            missing: (has.len() as u64 - 1) * u64::from(updates),
            has,
            arrived: vec![updates.into()],
            comparisons: 0,
            entries: 0,
            hashes: 0,
        }
    }

    fn cycle(&mut self, random: &mut Rng) {
        let mut after = self.has.clone();
        for site in 0..self.has.len() {
            let other = other(site, self.has.len(), random);
            self.comparisons += 1;
            if is_lost(self.loss, random) {
                continue;
            }
            let (mine, theirs) = (self.has[site], self.has[other]);
            let given = if self.direction == Direction::Pull { 0 } else { mine & !theirs };
            let taken = if self.direction == Direction::Push { 0 } else { theirs & !mine };
            self.send(mine ^ theirs, given.count_ones().into(), taken.count_ones().into());
            after[other] |= given;
            after[site] |= taken;
        }
        let count = |has: &[u64]| has.iter().map(|has| u64::from(has.count_ones())).sum::<u64>();
        let arrived = count(&after);
        self.missing = (self.has.len() * self.places.len()) as u64 - arrived;
        self.arrived.push(arrived);
        self.has = after;
    }

    /// Counts the entries and hashes that two sites send in one comparison. `differing` is a bitmask of the
    /// updates that only one of the two sites has. The site that begins the comparison gives `given` newer entries
    /// to the other site, and takes `taken` newer ones from it.
    fn send(&mut self, differing: u64, given: u64, taken: u64) {
        let (entries, hashes) = match self.comparing {
            // The first site sends all its entries, and the other one answers with those that are newer there.
            Comparing::Whole if self.direction == Direction::PushPull => (self.keys + taken, 0),
            Comparing::Whole => (self.keys, 0),
            Comparing::Digests => (given + taken, self.keys),
            Comparing::Tree => (given + taken, self.hashes_of(differing)),
        };
        self.entries += entries;
        self.hashes += hashes;
    }

    /// Returns how many hashes two sites send if they compare their databases by a binary tree of hashes.
    /// They send the hash of the root. For each inner node with a difference below it, they also send the
    /// hashes of its two children.
    fn hashes_of(&self, differing: u64) -> u64 {
        let depth = u64::from(u64::BITS - (self.keys - 1).leading_zeros());
        let mut places = (0..).zip(&self.places).filter(|(bit, _)| differing >> bit & 1 == 1);
        let Some((_, mut last)) = places.next() else { return 1 };
        // Counts the inner nodes that have a difference below them. The first differing leaf adds all nodes
        // on its path from the root. Each further leaf adds only the nodes that are not on the path to the
        // previous leaf.
        let mut inner = depth;
        for (_, place) in places {
            inner += u64::from(u64::BITS - (place ^ last).leading_zeros()) - 1;
            last = place;
        }
        1 + 2 * inner
    }

    fn sample(&self) -> Sample {
        let all = (self.has.len() * self.places.len()) as f64;
        let curve: Vec<f64> = self.arrived.iter().map(|arrived| *arrived as f64 / all).collect();
        // Computes the average cycle in which an update arrives: adds up, over all cycles, the share of
        // arrivals that are still missing at the end of the cycle. An arrival in cycle n is missing at the end
        // of the cycles 0 to n - 1, so it counts n times.
        let average = curve.iter().map(|share| 1.0 - share).sum();
        let comparisons = self.comparisons.max(1) as f64;
        let values = vec![
            average,
            (curve.len() - 1) as f64,
            self.entries as f64 / comparisons,
            self.hashes as f64 / comparisons,
        ];
        Sample { values, curve }
    }
}
