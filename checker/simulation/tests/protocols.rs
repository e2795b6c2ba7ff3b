//! Simulates the built-in protocols. Every test counts runs, and none time.

use checker::search::stepping::Recovery;
use checker::{Options, Verdict, Watch};
use models::PROTOCOLS;
use registry::{Listed, Request, RequestError, find};
use simulation::{Finding, Outcome, Settings, Simulation, Symptom};
use testing::slow_test_sample;

/// Reads the name of a protocol, followed by a bug and by pinned bounds.
fn parse(words: &str) -> (&'static dyn Listed, Request) {
    let (mut words, mut request) = (words.split(' '), Request::default());
    let protocol = find(PROTOCOLS, words.next().expect("a name")).expect("a protocol");
    for word in words {
        match word.split_once('=') {
            Some((name, value)) => request.set.push((name.to_owned(), value.to_owned())),
            None => request.bug = Some(word.to_owned()),
        }
    }
    (protocol, request)
}

fn prepare(words: &str) -> Result<Simulation, RequestError> {
    let (protocol, request) = parse(words);
    Simulation::new(protocol, &request)
}

fn simulate(words: &str, runs: u64, change: impl FnOnce(&mut Settings)) -> Outcome {
    let mut settings = Settings::with_runs(runs);
    change(&mut settings);
    let outcome = prepare(words).expect("a possible request").run(&settings, &Watch::new());
    outcome.unwrap_or_else(|error| panic!("{words}: {error}"))
}

/// Returns a violation, after its saved form has been replayed.
fn violation(words: &str, change: impl FnOnce(&mut Settings)) -> Finding {
    let outcome = simulate(words, 100_000, change);
    assert_eq!(outcome.verdict, Verdict::Violated, "{words}: {outcome}");
    let finding = outcome.finding.expect("a finding");
    let replayed = finding.instance.replay(&finding.saved().expect("a violation"));
    assert_eq!(replayed.map(|replayed| replayed.path.len()), Ok(finding.path.len()), "{words}");
    finding
}

#[test]
fn a_seed_and_a_run_give_one_finding_on_any_number_of_threads() {
    let found = |threads, run| {
        let finding = violation("basic-paxos adopts-lowest", |settings| {
            (settings.seed, settings.threads, settings.run, settings.shrinks) =
                (3, threads, run, false);
        });
        (finding.run, finding.saved())
    };
    let first = found(1, None);
    assert!(first.0 > 64, "the finding should not be in the first batch");
    assert_eq!(found(5, None), first);
    assert_eq!(found(2, Some(first.0)), first);
}

#[test]
fn a_number_of_runs_gives_the_same_counts_on_any_number_of_threads() {
    let counts = |threads, seed| {
        let summary = simulate("basic-paxos", 200, |settings| {
            (settings.threads, settings.seed) = (threads, seed)
        })
        .summary;
        (summary.runs, summary.steps, summary.behaviours, summary.late_behaviours, summary.events)
    };
    assert_eq!(counts(1, 0), counts(3, 0));
    assert_ne!(counts(1, 0), counts(1, 1));
    assert_eq!(counts(2, 0).0, 200);
}

#[test]
fn the_drawn_bounds_do_not_depend_on_the_bug() {
    for protocol in PROTOCOLS {
        let draws = |words: &str| {
            let simulation = prepare(words).expect("a protocol");
            [0, 1, 2].map(|seed| Request { bug: None, ..simulation.draw(seed) })
        };
        let correct = draws(protocol.name());
        assert_eq!(
            protocol.instance(&correct[0]).expect("possible bounds").begin().script_steps(),
            0
        );
        for bug in slow_test_sample::part(protocol.bugs().to_vec(), 4, |bug| bug.name) {
            assert_eq!(
                draws(&format!("{} {}", protocol.name(), bug.name)),
                correct,
                "{}",
                bug.name
            );
        }
    }
}

#[test]
fn hints_name_bounds_and_invariants_that_exist() {
    for protocol in PROTOCOLS {
        let (hints, properties) = (protocol.simulation_hints(), protocol.properties());
        for name in hints.extensions.concat().iter().chain(&hints.fixed) {
            assert!(protocol.bounds().iter().any(|spec| spec.name == *name), "{name}");
        }
        for name in hints.harms {
            assert!(properties.iter().any(|property| property.name == *name), "{name}");
        }
    }
}

#[test]
fn pinned_values_stay_and_the_others_are_drawn_to_suit_them() {
    // `check` refuses these values, because of the defaults of `restarts` and `servers`.
    let simulation = prepare("raft crashes=0 members=4").expect("possible with other values");
    for seed in 0..20 {
        let set = simulation.draw(seed).set;
        let value = |name| &*set.iter().find(|(known, _)| known == name).expect("a bound").1;
        assert_eq!([value("crashes"), value("restarts"), value("members")], ["0", "0", "4"]);
    }
    assert!(matches!(prepare("raft crashes=0 restarts=1"), Err(RequestError::Impossible { .. })));
    assert!(matches!(prepare("raft servers=99"), Err(RequestError::OutOfRange { .. })));
}

#[test]
fn a_pass_names_what_was_never_reached_and_needs_some_runs() {
    let outcome = simulate("raft", 1, |_| {});
    assert!(!outcome.summary.never_reached().is_empty(), "{outcome}");
    assert_eq!(outcome.summary.late_behaviours, outcome.summary.behaviours);
    assert_eq!(simulate("raft", 0, |_| {}).summary.doubt(), Some("no run has ended"));
    assert_eq!(
        simulate("basic-paxos", 1, |settings| settings.run = Some(u64::MAX)).summary.runs,
        63
    );
}

#[test]
#[ignore = "slow"]
fn correct_protocols_are_never_accused() {
    let runs = if slow_test_sample::is_everything() { 50_000 } else { 640 };
    for protocol in PROTOCOLS {
        let outcome = simulate(protocol.name(), runs, |_| {});
        assert_eq!(outcome.verdict, Verdict::Holds, "{}: {outcome}", protocol.name());
    }
}

#[test]
#[ignore = "slow"]
fn bugs_are_found_without_the_scripts_of_their_scopes() {
    for words in [
        "raft commits-unverified",
        "raft snapshot-without-sessions",
        "raft reads-before-own-entry",
        "raft promise-lost-by-restart reads=3 reading=lease ticks=9",
        "zab serves-too-early",
        "multi-paxos accept-does-not-promise",
        "quorum-register hint-lost",
    ] {
        violation(words, |settings| settings.shrinks = false);
    }
}

#[test]
#[ignore = "slow"]
fn a_counterexample_is_at_most_half_as_long_again_as_the_shortest() {
    for words in
        ["raft vote-not-persisted", "raft log-not-persisted", "basic-paxos proposes-own-value"]
    {
        let (protocol, request) = parse(words);
        let checked =
            protocol.instance(&request).expect("a bug").check(&Options::default(), &Watch::new());
        let shortest = checked.expect("a report").report.counterexample().expect("a path").1.len();
        let finding = violation(words, |_| {});
        assert!(
            2 * finding.path.len() <= 3 * shortest,
            "{words}: {} beside {shortest}",
            finding.path.len()
        );
        assert!(
            finding.instance.changed_bounds().len() <= 2,
            "{words}: {:?}",
            finding.instance.bounds()
        );
    }
}

#[test]
#[ignore = "slow"]
fn a_run_goes_on_from_an_early_warning_to_the_harm() {
    let finding = violation("multi-paxos skips-phase-1", |_| {});
    assert_eq!(finding.violated(), Some("agreement"));
    let (warning, step) = finding.warning.expect("an earlier violation");
    assert!(warning == "a chosen command survives a change of leader" && step < finding.path.len());
}

#[test]
#[ignore = "slow"]
fn a_cluster_that_does_not_recover_is_shown_with_its_lasso() {
    for (words, goal) in [
        ("raft no-heartbeats progress=0", "one leader lasts"),
        ("multi-paxos proposes-once", "a lasting leader commits"),
    ] {
        let Symptom::Lasso(lasso) = violation(words, |_| {}).symptom else {
            panic!("{words}: no lasso")
        };
        assert_eq!((lasso.repeats.goal.name, lasso.repeats.has_way_out), (goal, Some(false)));
    }
}

#[test]
#[ignore = "slow"]
fn a_documented_weakness_is_counted_and_is_no_violation() {
    let outcome =
        simulate("raft servers=3 changes=3 effect=log blank=1 prevote=0 loyalty=0", 2_000, |_| {});
    outcome.assert_no_violation();
    let limits = outcome.summary.recoveries.known_limits;
    assert!(
        limits.len() == 1 && limits.keys().all(|limit| limit.contains("a removed server")),
        "{limits:?}"
    );
}

/// Takes the events of a run, which follow its protocol and bounds with one on each line, and then heals the faults.
fn recovery_after(text: &str) -> Recovery {
    let mut lines = text.lines();
    let (protocol, request) = parse(lines.next().expect("a protocol"));
    let instance = protocol.instance(&request).expect("possible bounds");
    let (mut run, mut events) = (instance.simulated().model().begin(), Vec::new());
    for label in lines {
        let offers = run.offers().to_vec();
        let mut successors = offers.iter().enumerate().filter_map(|(index, offer)| {
            let mut next = run.fork();
            next.take(index, offer.act).map(|_| next)
        });
        let next = successors.find(|next| {
            let events = [&events[..], &[next.last_event()]].concat();
            let path = instance.simulated().path(&events, None).expect("a path");
            path.steps.last().is_some_and(|(event, _)| event.label == label)
        });
        run = next.unwrap_or_else(|| panic!("`{label}` is not possible"));
        events.push(run.last_event());
    }
    run.recovery()
}

#[test]
fn a_lagging_winner_is_a_known_limit_even_without_the_greatest_name() {
    // S3 waits alone as a prospective leader. The others elect S2 again and again, although S1 is ahead of it.
    let runs = [
        include_str!("runs/zab_waits_alone.txt"),
        include_str!("runs/zab_waits_after_the_faults.txt"),
    ];
    for recovery in runs.map(recovery_after) {
        assert!(
            matches!(recovery, Recovery::KnownLimit(limit) if limit.contains("lags behind")),
            "{recovery:?}"
        );
    }
}
