//! Tests of all experiments in the registry, which are simulations that measure a protocol. The tests concern the
//! descriptions, the parameters, and the published tables that the experiments reproduce.

use std::sync::atomic::AtomicBool;
use std::time::{Duration, Instant};

use registry::measure::{Experiment, Plan, measure, published, settings};

use crate::common::protocol_contract::{is_kebab_case, repeated};

fn all() -> Vec<&'static dyn Experiment> {
    models::PROTOCOLS.iter().flat_map(|protocol| protocol.experiments()).copied().collect()
}

#[test]
fn every_experiment_has_unique_names_and_descriptions() {
    assert!(all().len() >= 3);
    for protocol in models::PROTOCOLS {
        let names = protocol.experiments().iter().map(|experiment| experiment.name());
        assert_eq!(repeated(names), Vec::<&str>::new(), "{}", protocol.name());
    }
    for experiment in all() {
        let name = experiment.name();
        assert!(is_kebab_case(name), "{name}");
        let parameters = experiment.parameters();
        assert_eq!(repeated(parameters.iter().map(|parameter| parameter.name)), Vec::<&str>::new());
        for parameter in parameters {
            assert!(is_kebab_case(parameter.name), "{name} {}", parameter.name);
            let range = parameter.min..=parameter.max;
            assert!(range.contains(&parameter.default), "{name} {}", parameter.name);
        }
        let texts = [experiment.summary(), experiment.method(), experiment.curve().share];
        let summaries = parameters.iter().map(|parameter| parameter.summary);
        let quantities = experiment.quantities().iter().flat_map(|one| [one.name, one.summary]);
        for text in texts.into_iter().chain(summaries).chain(quantities) {
            assert!(!text.is_empty() && text.trim() == text, "{name}: {text:?}");
        }
    }
}

/// Measures each experiment with the smallest and the largest value of each parameter. Values above `LARGE`
/// are left out, because such runs would take too long.
#[test]
fn every_setting_can_be_measured() {
    const LARGE: u32 = 2_000;
    let plan = Plan { runs: 3, seed: 5, threads: 1, until: None };
    for experiment in all() {
        for parameter in experiment.parameters() {
            for value in [parameter.min, parameter.max.min(LARGE)] {
                let set = [(parameter.name.to_owned(), parameter.text(value))];
                let Ok(settings) = settings(experiment, &set) else { continue };
                let stop = AtomicBool::new(false);
                let measured = measure(experiment, &settings[0], &plan, &stop).expect("no panic");
                let what = format!("{} with {set:?}: {measured:?}", experiment.name());
                assert_eq!(measured.estimates.len(), experiment.quantities().len(), "{what}");
                assert!(measured.estimates.iter().all(|one| one.mean.is_finite()), "{what}");
                assert!(
                    measured.curve.iter().all(|share| (0.0..=1.0 + 1e-9).contains(share)),
                    "{what}"
                );
                assert!(measured.curve.windows(2).all(|pair| pair[0] <= pair[1] + 1e-9), "{what}");
            }
        }
    }
}

/// Verifies that a run ends when the time is over, even if all numbers among the parameters have their
/// largest values.
#[test]
fn a_measurement_ends_at_its_time_limit() {
    const TIME: Duration = Duration::from_millis(200);
    for experiment in all() {
        let numbers =
            experiment.parameters().iter().filter(|parameter| parameter.values.is_empty());
        let set: Vec<_> = numbers.map(|one| (one.name.to_owned(), one.text(one.max))).collect();
        let settings = settings(experiment, &set).expect("settings");
        let began = Instant::now();
        let plan = Plan { runs: u32::MAX, seed: 1, threads: 1, until: Some(began + TIME) };
        let stop = AtomicBool::new(false);
        let measured = measure(experiment, &settings[0], &plan, &stop).expect("no panic");
        let (name, took) = (experiment.name(), began.elapsed());
        assert!(measured.runs < u32::MAX, "{name}");
        // The tolerance is large, because busy machines and test builds are slow. A run that ignores the time
        // would take much longer still.
        assert!(took < 50 * TIME, "{name} takes {took:?}");
    }
}

#[test]
fn published_tables_have_only_columns_that_are_measured() {
    for experiment in all() {
        let names: Vec<_> = experiment.quantities().iter().map(|quantity| quantity.name).collect();
        let cases = published(experiment).expect("settings");
        let rows: usize = experiment.published().iter().map(|table| table.rows.len()).sum();
        assert_eq!(cases.len(), rows);
        for table in experiment.published() {
            assert!(table.columns.iter().all(|(name, _)| names.contains(name)), "{}", table.title);
            let is_whole = |numbers: &[&str]| {
                let are_numbers = numbers.iter().all(|number| number.parse::<f64>().is_ok());
                numbers.len() == table.columns.len() && are_numbers
            };
            assert!(table.rows.iter().all(|(_, numbers)| is_whole(numbers)), "{}", table.title);
        }
    }
}
