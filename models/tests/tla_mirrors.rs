//! Pins the counts of the mirrors in TLA+: each model still has the states that TLC found in its mirror.
//!
//! TLC does not run here. If a model changes, change its mirror too, run `quorate-bench --tlc JAR --only NAME`, and
//! copy the counts into the `.cfg` file. The tests of `bench` pin the mirrors of designs, and of models that only
//! `bench` has.

use std::collections::BTreeSet;
use std::path::Path;

use checker::Engine;
use checker::search::PropertyVerdict;
use models::protocols::tla_mirrors::{ALL, MEASURED, Mirror, QUICK};
use registry::{CheckReport, find};
use stateright::Expectation;

use crate::common::{self, Selection};

/// Searches the scope that a mirror names. Symmetry reduction saves time here, and changes no count.
fn check(mirror: &Mirror) -> Option<CheckReport> {
    let arguments: Vec<_> = mirror.arguments().collect();
    let ["check", protocol, "--no-symmetry", "--scope", scope, options @ ..] = &arguments[..]
    else {
        assert!(arguments[0] == "workload" || arguments[1].ends_with(".py"), "{}", mirror.name);
        return None;
    };
    let bounds = options.chunks(2).map(|option| {
        assert_eq!(option[0], "--set");
        let (bound, value) = option[1].split_once('=').expect("a bound");
        (bound, value.parse().expect("a number"))
    });
    let protocol = find(models::PROTOCOLS, protocol).expect("a protocol");
    let instance = common::instance(protocol, scope, None, &bounds.collect::<Vec<_>>());
    Some(common::check(&*instance, Engine::Quorate, 2, Selection::Long.most()))
}

/// Makes `leader append-only` equal to `LeaderAppendOnly`.
fn letters(name: &str) -> String {
    name.replace([' ', '-'], "").to_lowercase()
}

#[test]
fn each_model_has_the_counts_and_the_invariants_of_its_mirror() {
    for mirror in ALL {
        let Some(CheckReport { report, .. }) = check(mirror) else { continue };
        let Mirror { name, module, configuration, .. } = mirror;
        assert!(report.complete, "{name}");
        let counts = format!(
            r"\* TLC on {module}.tla: {} states generated, {} distinct states found",
            report.generated, report.distinct
        );
        assert_eq!(configuration.lines().nth(1), Some(&*counts), "{name}");

        let mut ours = Vec::new();
        for property in report.properties.iter().filter(|it| it.expectation == Expectation::Always)
        {
            assert_eq!(property.verdict, PropertyVerdict::Holds, "{name}: {}", property.name);
            ours.push(letters(property.name));
        }
        let (_, theirs) = configuration.split_once("INVARIANTS").expect("invariants");
        assert_eq!(ours, theirs.split_whitespace().map(letters).collect::<Vec<_>>(), "{name}");
    }
}

#[test]
fn each_configuration_is_embedded() {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../tla");
    let files = std::fs::read_dir(folder).expect("a folder");
    let files: Vec<_> = files.map(|file| file.expect("a file").file_name()).collect();
    let names: BTreeSet<_> =
        files.iter().filter_map(|file| file.to_str()?.strip_suffix(".cfg")).collect();
    assert_eq!(names, ALL.iter().map(|mirror| mirror.name).collect());
    assert!(MEASURED.iter().chain(QUICK).all(|name| names.contains(name)));
}
