//! A checkpoint that another build has saved: it opens if the system is the same. If the system has changed, it is
//! refused, or the search has the results of the oracle for the changed system.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use checker::search::scale::{ScaleError, ScaleReport, search_system_at_scale};
use checker::system::{Event, System, SystemState};
use checker::{Limits, Options, Report, Watch};
use testing::at_scale::{Place, WAYS, Way, of_build, search_in};
use testing::slow_test_sample;

use super::random_systems::{Scenario, Scripted};
use crate::common::{compare, explore_if_small};

type Found = (Report<SystemState<Scenario>, Event<Scripted>>, ScaleReport);

fn system(scenario: &Scenario) -> Arc<System<Scenario>> {
    Arc::new(System::new(scenario.clone()).expect("a system"))
}

fn search(
    scenario: &Scenario,
    build: &str,
    depth: Option<u32>,
    (way, directory): (Way, &Path),
) -> Result<Found, ScaleError> {
    let limits = Limits { depth, ..Limits::default() };
    let options = Options { keep_going: true, threads: 1, limits, ..Options::default() };
    let mut of_processes = search_in(way, directory, |scale| {
        search_system_at_scale(&system(scenario), &options, &of_build(scale, build), &Watch::new())
    });
    of_processes.swap_remove(0)
}

#[test]
#[ignore = "slow"]
fn a_checkpoint_of_another_build_is_refused_or_gives_the_results_of_the_oracle() {
    let ways: Vec<Way> = WAYS.into_iter().filter(|way| way.1 != Place::Memory).collect();
    let mut outcomes = BTreeSet::new();
    for seed in slow_test_sample::seeds("changed systems", 4_000, 16) {
        let old = Scenario::random(seed);
        let new = old.changed(seed);
        let Some(old_truth) = explore_if_small(&system(&old), 400) else { continue };
        let Some(new_truth) = explore_if_small(&system(&new), 800) else { continue };
        let directory = tempfile::tempdir().expect("a directory");
        let place = (ways[seed as usize % ways.len()], directory.path());
        let depth = old_truth.depth * 2 / 3;
        search(&old, "old", Some(depth), place).expect("a report");
        match search(&new, "new", None, place) {
            Ok((report, _)) => {
                compare(&report, &new_truth, &seed);
                // The old build must not trust the levels that the new one has added.
                match search(&old, "old", None, place) {
                    Ok((report, _)) => compare(&report, &old_truth, &seed),
                    Err(_) => drop(outcomes.insert("differs only in later levels".to_owned())),
                }
            }
            Err(error) => {
                assert!(
                    error.to_string().contains("checkpoint of another search"),
                    "{seed}: {error}"
                );
                outcomes.insert(error.to_string());
                let (report, facts) = search(&old, "upgraded", None, place).expect("it opens");
                assert_eq!(facts.restored_levels, depth + 1, "{seed}");
                compare(&report, &old_truth, &seed);
            }
        }
    }
    for expected in
        ["a handler", "number of events", "the property", "other hashes", "later levels"]
    {
        assert!(outcomes.iter().any(|one| one.contains(expected)), "{expected}: {outcomes:#?}");
    }
}
