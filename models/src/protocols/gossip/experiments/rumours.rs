//! Simulates a rumour among many sites: how many sites never hear it, how often it is told, and how long it
//! takes.

use super::super::interest::{Decision, InterestRule};
use super::super::scopes::{Answer, Interest};
use super::{ARRIVALS, LOSS, SITES, is_lost, other};
use registry::measure::{Curve, Experiment, Parameter, Published, Quantity, Rng, Sample, Settings};

/// Experiment that simulates rumours.
pub struct Rumours;

const PARAMETERS: &[Parameter] = &[
    SITES,
    Parameter::choice::<Answer>("answer", "whether a site that tells a rumour gets an answer"),
    Parameter::choice::<Interest>("interest", "when a site loses interest in a rumour"),
    Parameter::number(
        "k",
        "counter: a site stops telling a rumour after k contacts; coin: with probability 1/k after a contact",
        (1, 99),
        1,
    ),
    Parameter::number(
        "fanout",
        "number of sites to which a site tells the rumour in a cycle",
        (1, 99),
        1,
    ),
    Parameter::number("back", "1: a rumour may be told to the site from which it came", (0, 1), 1),
    LOSS,
    Parameter::number(
        "repair",
        "number of cycles between comparisons of all sites with random others (anti-entropy); 0: no comparisons",
        (0, 1_000),
        0,
    ),
];

const QUANTITIES: &[Quantity] = &[
    Quantity {
        name: "residue",
        unit: "",
        summary: "share of the sites that never hear the rumour",
    },
    Quantity {
        name: "traffic",
        unit: "messages",
        summary: "how often the rumour is told, divided by the number of sites",
    },
    Quantity {
        name: "average arrival",
        unit: "cycles",
        summary: "average cycle in which a site hears the rumour, without the sites that never hear it",
    },
    Quantity {
        name: "last arrival",
        unit: "cycles",
        summary: "cycle in which the last site hears the rumour",
    },
];

const PAPER: &str =
    "Demers et al., Epidemic Algorithms for Replicated Database Maintenance, PODC 1987";

const REMARK: &str = "The average arrival is shown, but not compared: it is earlier here than in the paper, \
                      although the last arrival agrees.";

const COLUMNS: &[(&str, bool)] =
    &[("residue", true), ("traffic", true), ("average arrival", false), ("last arrival", true)];

const PUBLISHED: &[Published] = &[
    Published {
        title: "Table 1, feedback and counters",
        source: PAPER,
        settings: &[("sites", "1000"), ("answer", "feedback"), ("interest", "counter")],
        by: "k",
        columns: COLUMNS,
        remark: REMARK,
        rows: &[
            ("1", &["0.18", "1.7", "11.0", "16.8"]),
            ("2", &["0.037", "3.3", "12.1", "16.9"]),
            ("3", &["0.011", "4.5", "12.5", "17.4"]),
            ("4", &["0.0036", "5.6", "12.7", "17.5"]),
            ("5", &["0.0012", "6.7", "12.8", "17.7"]),
        ],
    },
    Published {
        title: "Table 2, blind and coin",
        source: PAPER,
        settings: &[("sites", "1000"), ("answer", "blind"), ("interest", "coin")],
        by: "k",
        columns: COLUMNS,
        remark: REMARK,
        rows: &[
            ("1", &["0.96", "0.04", "19", "38"]),
            ("2", &["0.20", "1.6", "17", "33"]),
            ("3", &["0.060", "2.8", "15", "32"]),
            ("4", &["0.021", "3.9", "14.1", "32"]),
            ("5", &["0.008", "4.9", "13.8", "32"]),
        ],
    },
];

impl Experiment for Rumours {
    fn name(&self) -> &'static str {
        "rumours"
    }

    fn summary(&self) -> &'static str {
        "how many sites a rumour misses, how often it is told, and how long it takes"
    }

    fn method(&self) -> &'static str {
        "One site has an update at cycle 0. In each cycle, every site that tells the rumour picks random other sites \
         and tells it to them. A contacted site knows only what it knew at the beginning of the cycle. After each \
         contact, a site decides whether it continues to tell the rumour, by the rules that `check` explores. The \
         counter counts contacts in a row with sites that already knew the rumour. A run ends when no site tells the \
         rumour any more; with `repair`, also all sites must have heard it."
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

    fn published(&self) -> &'static [Published] {
        PUBLISHED
    }

    fn validate(&self, settings: &Settings) -> Result<(), String> {
        if settings.number("fanout") >= settings.number("sites") {
            return Err(
                "a site can tell the rumour at most to all other sites; set fanout lower than sites".to_owned()
            );
        }
        Ok(())
    }

    fn run(
        &self,
        settings: &Settings,
        random: &mut Rng,
        is_over: &dyn Fn() -> bool,
    ) -> Option<Sample> {
        let mut epidemic = Epidemic::new(settings);
        while epidemic.goes_on() {
            epidemic.cycle(random, is_over)?;
        }
        Some(epidemic.sample())
    }
}

/// A site that still tells the rumour to others.
#[derive(Clone, Copy)]
struct Teller {
    site: u32,
    /// Index of the site from which this one has heard the rumour; `NEVER` for the site that had the update
    /// first.
    from: u32,
    /// Number of contacts since the last one in which the rumour was news to the other site.
    needless: u8,
}

/// Stands for "none". In place of a cycle, it means that the site has never heard the rumour. In place of the
/// index of a site, it means that the rumour came from no other site.
const NEVER: u32 = u32::MAX;

/// The settings of one simulation of rumour mongering.
struct Epidemic {
    interest_rule: InterestRule,
    fanout: u32,
    goes_back: bool,
    loss: u32,
    repair: u32,
    cycle: u32,
    /// For each site, the cycle in which it first heard the rumour, or `NEVER`.
    arrived: Vec<u32>,
    /// For each cycle, the number of sites that first heard the rumour in this cycle.
    arrivals: Vec<u32>,
    tellers: Vec<Teller>,
    told: u64,
}

impl Epidemic {
    fn new(settings: &Settings) -> Epidemic {
        let mut arrived = vec![NEVER; settings.number("sites") as usize];
        arrived[0] = 0;
        let interest_rule = InterestRule {
            answer: settings.choice("answer"),
            interest: settings.choice("interest"),
            k: settings.number("k") as u8,
        };
        Epidemic {
            interest_rule,
            fanout: settings.number("fanout"),
            goes_back: settings.number("back") == 1,
            loss: settings.number("loss"),
            repair: settings.number("repair"),
            cycle: 0,
            arrived,
            arrivals: vec![1],
            tellers: vec![Teller { site: 0, from: NEVER, needless: 0 }],
            told: 0,
        }
    }

    fn heard(&self) -> u32 {
        self.arrivals.iter().sum()
    }

    fn goes_on(&self) -> bool {
        let is_repaired = self.repair > 0 && (self.heard() as usize) < self.arrived.len();
        !self.tellers.is_empty() || is_repaired
    }

    /// Simulates one cycle. Returns `None` if `is_over` says that the simulation has to stop. The function
    /// calls `is_over` several times, because a cycle with a million sites can take long.
    fn cycle(&mut self, random: &mut Rng, is_over: &dyn Fn() -> bool) -> Option<()> {
        self.cycle += 1;
        self.arrivals.push(0);
        let mut tellers = Vec::with_capacity(2 * self.tellers.len());
        for some in std::mem::take(&mut self.tellers).chunks(1_000) {
            if is_over() {
                return None;
            }
            for teller in some {
                let goes_on = self.tell(*teller, &mut tellers, random);
                tellers.extend(goes_on);
            }
        }
        self.tellers = tellers;
        if self.repair > 0 && self.cycle.is_multiple_of(self.repair) {
            if is_over() {
                return None;
            }
            self.compare(random);
        }
        Some(())
    }

    /// Simulates the contacts of one site in this cycle. Adds the sites that hear the rumour for the first
    /// time to `new`; they tell it from the next cycle on. Returns the site itself if it continues to tell
    /// the rumour.
    fn tell(
        &mut self,
        mut teller: Teller,
        new: &mut Vec<Teller>,
        random: &mut Rng,
    ) -> Option<Teller> {
        let mut goes_on = true;
        let mut told = Vec::new();
        for _ in 0..self.fanout {
            let Some(listener) = self.listener(teller, &told, random) else { break };
            told.push(listener);
            self.told += 1;
            let is_lost = is_lost(self.loss, random);
            let was_news = !is_lost && self.arrived[listener] >= self.cycle;
            if was_news && self.hears(listener) {
                new.push(Teller { site: listener as u32, from: teller.site, needless: 0 });
            }
            // Does not count the contact if the message was lost, because the site gets no answer to it.
            if is_lost && self.interest_rule.answer == Answer::Feedback {
                continue;
            }
            match self.interest_rule.decide(teller.needless, was_news) {
                Decision::GoesOn(needless) => teller.needless = needless,
                Decision::Tosses => goes_on &= random.u8(..self.interest_rule.k) > 0,
                Decision::Stops => goes_on = false,
            }
        }
        // The site also stops if there was no other site that it could tell.
        (goes_on && !told.is_empty()).then_some(teller)
    }

    /// Picks a random site that `teller` may tell next. `told` lists the sites that it has already told in
    /// this cycle. Returns `None` if no site is left, for example with two sites, if the other one is the
    /// source of the rumour.
    fn listener(&self, teller: Teller, told: &[usize], random: &mut Rng) -> Option<usize> {
        let site = teller.site as usize;
        let is_source = |other: usize| !self.goes_back && other as u32 == teller.from;
        let has_source = usize::from(!self.goes_back && teller.from != NEVER);
        if told.len() + has_source + 1 >= self.arrived.len() {
            return None;
        }
        let mut others = std::iter::repeat_with(|| other(site, self.arrived.len(), random));
        others.find(|other| !told.contains(other) && !is_source(*other))
    }

    /// Records that a site hears the rumour in this cycle. Returns whether the site hears it for the first
    /// time.
    fn hears(&mut self, site: usize) -> bool {
        let is_first = self.arrived[site] == NEVER;
        if is_first {
            self.arrived[site] = self.cycle;
            self.arrivals[self.cycle as usize] += 1;
        }
        is_first
    }

    /// Simulates anti-entropy in addition to rumours: every site makes a push-pull with a random other one. A
    /// site that gets the update in this way does not tell it as a rumour.
    fn compare(&mut self, random: &mut Rng) {
        for site in 0..self.arrived.len() {
            let other = other(site, self.arrived.len(), random);
            let has = |site: usize| self.arrived[site] < self.cycle;
            let (one, two) = (has(site), has(other));
            if one != two && !is_lost(self.loss, random) {
                self.hears(if one { other } else { site });
            }
        }
    }

    fn sample(&self) -> Sample {
        let sites = self.arrived.len() as f64;
        let heard = f64::from(self.heard());
        let mut so_far = 0;
        let last = self.arrivals.iter().rposition(|arrivals| *arrivals > 0).unwrap_or(0);
        let curve = self.arrivals[..=last].iter().map(|arrivals| {
            so_far += arrivals;
            f64::from(so_far) / sites
        });
        let times =
            (0_u32..).zip(&self.arrivals).map(|(cycle, n)| f64::from(cycle) * f64::from(*n));
        let average = times.sum::<f64>() / heard;
        Sample {
            values: vec![1.0 - heard / sites, self.told as f64 / sites, average, last as f64],
            curve: curve.collect(),
        }
    }
}
