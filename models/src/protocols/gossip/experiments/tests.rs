//! Compares the results of the simulations with the tables of the paper, and with results that can be
//! calculated.

use std::sync::atomic::AtomicBool;

use super::{AntiEntropy, Rumours};
use registry::measure::{
    Experiment, Measured, Plan, agrees, measure, measure_each, published, settings,
};

fn measured(experiment: &dyn Experiment, runs: u32, set: &[(&str, &str)]) -> Measured {
    let set: Vec<_> = set.iter().map(|(k, v)| ((*k).to_owned(), (*v).to_owned())).collect();
    let settings = settings(experiment, &set).expect("settings");
    let plan = Plan { runs, seed: 1, threads: 2, until: None };
    measure(experiment, &settings[0], &plan, &AtomicBool::new(false)).expect("no panic")
}

fn means(measured: &Measured) -> Vec<f64> {
    measured.estimates.iter().map(|estimate| estimate.mean).collect()
}

#[test]
#[ignore = "slow"]
fn measurements_agree_with_the_tables_of_the_paper() {
    let plan = Plan { runs: 400, seed: 1, threads: 2, until: None };
    let cases = published(&Rumours).expect("settings");
    assert_eq!(cases.len(), 10);
    let all = measure_each(&Rumours, &cases, &plan, &AtomicBool::new(false)).expect("no panic");
    for (case, measured) in cases.iter().zip(all) {
        for (quantity, mean) in Rumours.quantities().iter().zip(means(&measured)) {
            let (printed, is_judged) = case.printed(quantity.name).expect("a column");
            let name = quantity.name;
            assert!(
                !is_judged || agrees(printed, mean),
                "{case:?}: {name} is {mean}, not {printed}"
            );
        }
    }
}

/// Sites get no answers here, and stop after one contact, so every site tells the rumour to one random site. The
/// sites form a chain, which ends when the rumour reaches a site that is already in it. This is the birthday
/// problem: how many people does it take until two of them have the same birthday?
#[test]
fn a_rumour_that_each_site_tells_once_ends_as_in_the_birthday_problem() {
    let blind = [("answer", "blind"), ("sites", "365"), ("back", "1")];
    let [residue, traffic, _, last] = means(&measured(&Rumours, 4_000, &blind))[..] else {
        panic!("four quantities")
    };
    // The expected length of the chain is the sum of the probabilities that it has at least 1, 2, 3 and more
    // links: 1 + (1 - 1/364) + (1 - 1/364)(1 - 2/364) + ...
    let mut expected = 0.0;
    let mut goes_on = 1.0;
    for known in 0..364 {
        goes_on *= 1.0 - f64::from(known) / 364.0;
        expected += goes_on;
    }
    assert!((last - expected).abs() < 0.05 * expected, "{last}, not {expected}");
    assert!((traffic * 365.0 - last - 1.0).abs() < 1e-6, "one contact more than new sites");
    assert!(((1.0 - residue) * 365.0 - last - 1.0).abs() < 1e-6);
}

#[test]
fn anti_entropy_after_a_rumour_brings_it_to_every_site() {
    let alone = measured(&Rumours, 50, &[("sites", "300")]);
    let repaired = measured(&Rumours, 50, &[("sites", "300"), ("repair", "10"), ("loss", "20")]);
    assert!(alone.estimates[0].least > 0.0, "{alone:?}");
    assert_eq!(repaired.estimates[0].most, 0.0, "{repaired:?}");
    assert_eq!(repaired.curve.last(), Some(&1.0));
}

#[test]
fn a_rumour_sent_to_all_sites_reaches_them_in_one_cycle() {
    let mail = measured(&Rumours, 3, &[("sites", "50"), ("fanout", "49"), ("answer", "blind")]);
    assert_eq!(mail.curve, [1.0 / 50.0, 1.0]);
    // With two sites, the second one cannot tell the rumour to any site, because the first one is its source.
    let two = measured(&Rumours, 3, &[("sites", "2"), ("back", "0"), ("answer", "blind")]);
    assert_eq!(two.curve, [0.5, 1.0]);
}

/// Compares the speed of push and pull near the end, when only a small share p of the sites lacks the update.
/// A cycle of pulls reduces p to p squared, and a cycle of pushes only to about a third (p/e).
#[test]
fn pull_reaches_the_last_sites_in_fewer_cycles_than_push() {
    let last = |direction| {
        means(&measured(&AntiEntropy, 40, &[("sites", "10000"), ("direction", direction)]))[1]
    };
    let [push, pull, both] = ["push", "pull", "push-pull"].map(last);
    // With pushes, an update needs log2(n) cycles while few sites have it, and ln(n) cycles to reach the last
    // ones.
    assert!((push - (10_000_f64.log2() + 10_000_f64.ln())).abs() < 1.5, "{push}");
    assert!(pull < push - 4.0 && both < pull - 4.0, "{push} {pull} {both}");
}

#[test]
fn comparing_by_hash_tree_sends_only_differing_entries_and_their_path() {
    let sent = |comparing, sites: &str, updates: &str| {
        let set =
            [("keys", "1024"), ("comparing", comparing), ("sites", sites), ("updates", updates)];
        let means = means(&measured(&AntiEntropy, 30, &set));
        [means[2], means[3]]
    };
    // Two sites that differ in one entry are equal after one cycle, in which each compares with the other.
    // The expected values are the entries and the hashes that are sent in a comparison. Whole databases are sent in
    // both comparisons, and only the site that lacks the entry gets one more in the answer.
    assert_eq!(sent("whole", "2", "1"), [1_024.5, 0.0]);
    assert_eq!(sent("digests", "2", "1"), [1.0, 1_024.0]);
    // A tree over 1,024 keys has ten levels below its root: one hash for the root, and two on each level.
    assert_eq!(sent("tree", "2", "1"), [1.0, 21.0]);
    let [entries, hashes] = sent("tree", "100", "64");
    assert!(hashes < 1_024.0 && entries < 64.0, "{entries} {hashes}");
}
