//! The judge of transactions: against a search through all orders, on planted anomalies, and on simulated databases.

use std::collections::BTreeSet;
use std::sync::atomic::AtomicBool;

use consistency::isolation::generate::{Planted, Recipe};
use consistency::isolation::{
    Assumption, Finding, Isolation, IsolationReport, Level, Options, Timing, Undecided, Verdict,
    judge,
};
use consistency::judge::{Answer, JudgeOptions, decide_as};
use fastrand::Rng;
use formats::Source;
use history::History;
use linearize::Reason;

use crate::isolation_oracle::Sample;

/// Number of random histories of each kind.
const SAMPLES: u64 = if cfg!(feature = "long") { 100_000 } else { 2_500 };

pub fn read(text: &str) -> History {
    formats::read([Source::bytes("h", text)], &formats::Options::default()).expect("a history")
}

pub fn judged(history: &History) -> IsolationReport {
    judged_with(history, |_| {})
}

pub fn judged_with(history: &History, change: impl FnOnce(&mut Options)) -> IsolationReport {
    let mut options = Options::default();
    change(&mut options);
    judge(history, &options, &AtomicBool::new(false))
}

fn level(name: &str) -> Level {
    Level::named(name).expect("a level")
}

fn names(report: &IsolationReport) -> Vec<String> {
    report.findings.iter().map(Finding::name).collect()
}

fn plain(sample: &Sample) -> String {
    sample.edn(|key| key.to_string(), |value| value.to_string())
}

/// Compares all verdicts with the oracle. Returns the names of the anomalies that were found.
fn agrees_with_the_oracle(
    has_lists: bool,
    repeats_values: bool,
    any_initial: bool,
) -> BTreeSet<String> {
    let (mut found, mut kept) = (BTreeSet::new(), vec![0; Level::all().count()]);
    let mut ambiguous = 0;
    for seed in 0..SAMPLES {
        let sample =
            Sample::random(&mut Rng::with_seed(seed), has_lists, repeats_values, any_initial);
        let text = plain(&sample);
        let asked = Level::all().nth(seed as usize % kept.len()).expect("a level");
        let (mut history, has_no_clock) = (read(&text), seed % 5 == 0);
        history.has_no_clock = has_no_clock;
        let report = judged_with(&history, |options| {
            (options.level, options.any_initial) = (asked, any_initial)
        });
        assert!(
            report.findings.iter().all(|one| report.verdict(one.level) == Verdict::Broken
                && Level::strongest_for(&history).implies(one.level)),
            "seed {seed}"
        );
        for (index, &(level, verdict)) in report.verdicts.iter().enumerate() {
            let keeps = match verdict {
                Verdict::Kept | Verdict::Unknown(Undecided::NothingInferred) => true,
                Verdict::Broken => false,
                Verdict::Unknown(Undecided::NoClock)
                    if has_no_clock && level.timing == Timing::RealTime =>
                {
                    continue;
                }
                Verdict::Unknown(Undecided::RepeatedValues) if repeats_values || any_initial => {
                    ambiguous += 1;
                    continue;
                }
                other => panic!("seed {seed}: {other:?} for {}\n{text}", level.name()),
            };
            assert_eq!(
                keeps,
                if any_initial {
                    sample.keeps_with_any_initial(level)
                } else {
                    sample.keeps(level)
                },
                "seed {seed}, {}\n{text}{report:#?}",
                level.name()
            );
            let implied =
                report.verdicts.iter().filter(|(other, _)| keeps && level.implies(*other));
            assert!(implied.clone().all(|(_, other)| *other == verdict), "seed {seed}\n{text}");
            assert_eq!(
                !keeps,
                report.findings.iter().any(|one| level.implies(one.level)),
                "seed {seed}"
            );
            kept[index] += u64::from(keeps);
        }
        let weak = Isolation::MonotonicAtomicView..=Isolation::Causal;
        for one in report.findings.iter().filter(|one| {
            !has_lists && !any_initial && one.count.is_none() && weak.contains(&one.level.isolation)
        }) {
            assert_eq!(
                one.cycle.iter().filter(|edge| edge.kind.name() == "rw").count(),
                1,
                "{text}{one:#?}"
            );
        }
        if !repeats_values && !any_initial {
            is_minimal(&sample, &report);
        }
        found.extend(names(&report));
    }
    assert!(ambiguous < SAMPLES / 2, "{ambiguous} verdicts are unknown");
    assert!(
        kept[1..].iter().all(|count| *count > SAMPLES / 10),
        "too few histories keep a level: {kept:?}"
    );
    found
}

/// Checks that each cycle is closed. In histories without other anomalies, also checks that its transactions break its
/// level, and that none of them can be left out.
fn is_minimal(sample: &Sample, report: &IsolationReport) {
    let has_only_cycles = report.findings.iter().all(|finding| finding.count.is_none());
    for finding in report.findings.iter().filter(|finding| finding.count.is_none()) {
        let (cycle, text) = (&finding.cycle, plain(sample));
        let next = cycle.iter().cycle().skip(1);
        let is_weak = finding.level.isolation < Isolation::RepeatableRead;
        assert!(!(has_only_cycles && is_weak && cycle.is_empty()), "{text}{finding:#?}");
        assert!(
            cycle.iter().zip(next).all(|(one, next)| one.to == next.from),
            "{text}{finding:#?}"
        );
        // The order of a list may be known only from a transaction that is not on the cycle.
        if has_only_cycles && !sample.has_lists {
            assert!(!sample.only(&finding.transactions).keeps(finding.level), "{text}{finding:#?}");
        }
        for index in (0..finding.transactions.len()).filter(|_| has_only_cycles) {
            let mut rest = finding.transactions.clone();
            rest.remove(index);
            assert!(
                finding.is_minimal && sample.only(&rest).keeps(finding.level),
                "{text}{finding:#?}"
            );
        }
    }
}

#[test]
#[ignore = "slow"]
fn lists_have_the_verdicts_of_a_search_through_all_orders() {
    let found = agrees_with_the_oracle(true, false, false);
    for name in [
        "G0",
        "G1a",
        "G1b",
        "G1c",
        "G-single",
        "G2-item",
        "G0-realtime",
        "G-single-process",
        "lost-update",
    ] {
        assert!(found.contains(name), "no random history has {name}: {found:?}");
    }
}

#[test]
#[ignore = "slow"]
fn registers_have_the_verdicts_of_a_search_through_all_orders() {
    let found = agrees_with_the_oracle(false, false, false);
    for name in ["G1a", "G1b", "G1c", "G-single", "G2-item", "G-single-realtime", "lost-update"] {
        assert!(found.contains(name), "no random history has {name}: {found:?}");
    }
}

#[test]
#[ignore = "slow"]
fn registers_with_repeated_values_have_the_verdicts_of_a_search_through_all_orders() {
    agrees_with_the_oracle(false, true, false);
}

#[test]
#[ignore = "slow"]
fn any_initial_values_have_the_verdicts_of_a_search_through_all_values() {
    agrees_with_the_oracle(false, false, true);
    agrees_with_the_oracle(false, true, true);
}

#[test]
#[ignore = "slow"]
fn renamed_keys_and_values_change_nothing() {
    for seed in 0..SAMPLES / 2 {
        let sample = Sample::random(&mut Rng::with_seed(seed), seed % 2 == 0, seed % 4 == 1, false);
        let renamed = sample.edn(
            |key| [":b", "\"a\"", "[7 :c]"][key].to_owned(),
            |value| if value % 3 == 0 { format!("\"v{value}\"") } else { (-value).to_string() },
        );
        let [before, after] = [plain(&sample), renamed].map(|text| {
            let report = judged(&read(&text));
            let examples: Vec<_> =
                report.findings.iter().map(|one| (one.name(), one.transactions.clone())).collect();
            (report.verdicts, examples)
        });
        assert_eq!(before, after, "seed {seed}");
    }
}

/// Returns a history in which all transactions overlap. Each line has the outcome and the steps of one.
pub fn concurrent(lines: &str) -> History {
    let line = |(process, line): (usize, &str), is_call: bool| {
        let (outcome, steps) = line.trim().split_once(' ').expect("an outcome");
        format!(
            "{{:process {process}, :type :{}, :value [{steps}]}}\n",
            if is_call { "invoke" } else { outcome }
        )
    };
    let all = |is_call| lines.split(';').enumerate().map(move |one| line(one, is_call));
    read(&all(true).chain(all(false)).collect::<String>())
}

/// The name of an anomaly, the weakest level that it breaks, and a history with it.
const PLANTED: [(&str, &str, &str); 31] = [
    (
        "G-single",
        "causal",
        "ok [:append :x 1] [:append :z 1]; ok [:append :x 2]; ok [:r :x [1 2]] [:append :y 1]; ok [:r :y [1]] [:r :z []]",
    ),
    ("garbage-read", "read-uncommitted", "ok [:w :x 1]; ok [:r :x 2]"),
    ("garbage-read", "read-uncommitted", "ok [:append :x 1]; ok [:r :x [2 1]]"),
    ("duplicate-elements", "read-uncommitted", "ok [:append :x 1]; ok [:r :x [1 1]]"),
    (
        "G0",
        "read-uncommitted",
        "ok [:append :x 1] [:append :y 1]; ok [:append :x 2] [:append :y 2]; ok [:r :x [1 2]] [:r :y [2 1]]",
    ),
    ("G1a", "read-committed", "fail [:append :x 1]; ok [:r :x [1]]"),
    ("G1a", "read-committed", "fail [:w :x 1]; ok [:r :x 1]"),
    ("dirty-update", "read-committed", "fail [:append :x 1]; ok [:append :x 2]; ok [:r :x [1 2]]"),
    ("dirty-update", "read-committed", "fail [:w :x 1]; ok [:r :x 1] [:w :x 2]"),
    ("G1b", "read-committed", "ok [:append :x 1] [:append :x 2]; ok [:r :x [1]]"),
    ("G1b", "read-committed", "ok [:w :x 1] [:w :x 2]; ok [:r :x 1]"),
    (
        "incompatible-order",
        "read-committed",
        "ok [:append :x 1]; ok [:append :x 2]; ok [:r :x [1 2]]; ok [:r :x [2 1]]",
    ),
    ("incompatible-order", "read-committed", "ok [:append :x 1] [:append :x 2]; ok [:r :x [2 1]]"),
    ("G1c", "read-committed", "ok [:append :x 1] [:r :y [1]]; ok [:append :y 1] [:r :x [1]]"),
    ("G1c", "read-committed", "ok [:w :x 1] [:r :y 1]; ok [:w :y 1] [:r :x 1]"),
    ("internal", "read-committed", "ok [:append :x 1] [:r :x []]"),
    ("internal", "read-committed", "ok [:r :x 1] [:w :x 1]"),
    ("internal", "read-atomic", "ok [:w :x 1]; ok [:r :x nil] [:r :x 1]"),
    (
        "lost-update",
        "snapshot-isolation",
        "ok [:r :x []] [:append :x 1]; ok [:r :x []] [:append :x 2]",
    ),
    (
        "lost-update",
        "snapshot-isolation",
        "ok [:w :x 1]; ok [:r :x 1] [:w :x 2]; ok [:r :x 1] [:w :x 3]",
    ),
    (
        "G-single",
        "monotonic-atomic-view",
        "ok [:append :x 1] [:append :y 1]; ok [:r :x [1]] [:r :y []]",
    ),
    ("G-single", "monotonic-atomic-view", "info [:w :x 1] [:w :y 1]; ok [:r :x 1] [:r :y nil]"),
    ("G-single", "read-atomic", "ok [:w :x 1] [:w :y 1]; ok [:r :y nil] [:r :x 1]"),
    ("G-single", "causal", "ok [:w :x 1]; ok [:r :x 1] [:w :y 1]; ok [:r :y 1] [:r :x nil]"),
    (
        "G0",
        "read-committed",
        "info [:append :x 1] [:append :y 1]; ok [:append :x 2] [:append :y 2]; ok [:r :x [1 2]] [:r :y [2 1]]",
    ),
    (
        "G-single",
        "snapshot-isolation",
        "ok [:r :x nil] [:w :y 1] [:w :z 1]; ok [:r :y nil] [:w :x 1] [:w :z 2]",
    ),
    (
        "G-nonadjacent",
        "snapshot-isolation",
        "ok [:append :x 1]; ok [:append :y 1]; ok [:r :x [1]] [:r :y []]; ok [:r :x []] [:r :y [1]]",
    ),
    (
        "G-nonadjacent",
        "snapshot-isolation",
        "ok [:w :x 1]; ok [:w :y 1]; ok [:r :x 1] [:r :y nil]; ok [:r :x nil] [:r :y 1]",
    ),
    ("G2-item", "serializable", "ok [:r :x []] [:append :y 1]; ok [:r :y []] [:append :x 1]"),
    ("G2-item", "serializable", "ok [:r :x nil] [:w :y 1]; ok [:r :y nil] [:w :x 1]"),
    (
        "G2-item",
        "serializable",
        "ok [:w :x 1] [:w :y 1]; ok [:r :x 1] [:r :y 1] [:w :y 2]; ok [:r :x 1] [:r :y 1] [:w :x 2]",
    ),
];

#[test]
fn each_planted_anomaly_is_named_and_breaks_exactly_its_levels() {
    for (name, weakest, lines) in PLANTED {
        let report = judged(&concurrent(lines));
        assert!(names(&report).contains(&name.to_owned()), "{lines}: {report:#?}");
        for &(other, verdict) in &report.verdicts {
            assert_eq!(
                verdict == Verdict::Broken,
                other.implies(level(weakest)),
                "{lines}: {}",
                other.name()
            );
        }
    }
}

#[test]
fn an_order_of_writes_that_is_inferred_is_explained_before_the_cycle() {
    let history =
        read(include_str!("../../../tests/recordings/transactions/later-reads-disagree.edn"));
    let report = judged(&history);
    assert_eq!(names(&report), ["G-single-process", "G-single-realtime"]);
    let finding = &report.findings[1];
    let expected = [
        "To keep the level, T1 would have to write 7 to :a before T2 writes 8, because T1 returned before T2 was called.",
        "T2 returned before T3 was called by the same process, so T2 must come before T3.",
        "T3 read 7 from :a, which in that order T2 overwrites with 8, so T3 must come before T2.",
        "Then T2 would come before itself, which is impossible.",
    ];
    assert_eq!(finding.sentences, expected);
}

#[test]
fn an_unknown_outcome_counts_only_if_a_read_has_seen_it() {
    let unseen = judged(&concurrent(
        "info [:append :x 1] [:append :y 1]; ok [:append :x 2]; ok [:r :x [2]] [:r :y []]",
    ));
    assert_eq!(
        (unseen.verdict(Level::STRICT_SERIALIZABLE), unseen.proved_by_reads),
        (Verdict::Kept, 0)
    );
    assert_eq!(unseen.order, Some(vec![1, 2]));
    let seen = judged(&concurrent("info [:append :x 1] [:append :y 1]; ok [:r :x [1]] [:r :y []]"));
    assert_eq!((names(&seen), seen.proved_by_reads), (vec!["G-single".to_owned()], 1));
}

#[test]
fn a_history_without_dependencies_is_unknown() {
    for lines in [
        "ok [:append :x 1]; ok [:append :x 2]",
        "ok [:r :x nil]; info [:w :x 1]",
        "ok [:w :x 1] [:r :x 1]; ok [:r :y nil]",
    ] {
        let report = judged(&concurrent(lines));
        assert!(
            report
                .verdicts
                .iter()
                .all(|(_, verdict)| *verdict == Verdict::Unknown(Undecided::NothingInferred)),
            "{lines}"
        );
    }
}

#[test]
fn a_value_that_is_appended_twice_leads_to_no_wrong_verdict() {
    let verdict = |lines| judged(&concurrent(lines)).verdict(level("serializable"));
    assert_eq!(verdict("fail [:append :x 1]; ok [:append :x 1]; ok [:r :x [1]]"), Verdict::Kept);
    assert_eq!(verdict("ok [:append :x 1]; ok [:append :x 1]; ok [:r :x [1 1]]"), Verdict::Kept);
    let twice = verdict("ok [:append :x 1]; ok [:append :x 1]; ok [:r :x [1 1 1]]");
    assert!(matches!(twice, Verdict::Unknown(Undecided::AmbiguousList(_))), "{twice:?}");
}

#[test]
fn each_assumption_breaks_a_level_that_is_kept_without_it() {
    let sequence = |lines: &[(u8, &str)]| {
        let line = |(process, steps): &(u8, &str)| {
            ["invoke", "ok"]
                .map(|kind| format!("{{:process {process} :type :{kind} :value [{steps}]}}\n"))
        };
        read(&lines.iter().flat_map(line).collect::<String>())
    };
    let stale = |process| sequence(&[(0, "[:w :x 1]"), (0, "[:w :x 2]"), (process, "[:r :x 1]")]);
    let circular = concurrent("ok [:r :x 2] [:w :x 1]; ok [:r :x 1] [:w :x 2]");
    let verdict = |history: &History, assumed: &[Assumption]| {
        judged_with(history, |options| options.assumptions = assumed.to_vec())
            .verdict(level("read-uncommitted"))
    };
    let cases = [
        (Assumption::WritesFollowReads, circular),
        (Assumption::SequentialKeys, stale(0)),
        (Assumption::LinearizableKeys, stale(1)),
    ];
    for (index, (assumption, history)) in cases.iter().enumerate() {
        assert_eq!(verdict(history, &Assumption::ALL[..index]), Verdict::Kept, "{assumption:?}");
        let report = judged_with(history, |options| options.assumptions = vec![*assumption]);
        assert_eq!(names(&report)[0], "cyclic-versions");
        assert!(report.findings[0].sentences[0].contains(assumption.name()), "{report:#?}");
    }
}

/// Returns a recipe with random bounds.
fn random_recipe(seed: u64) -> Recipe {
    let (mut random, mut recipe) = (Rng::with_seed(seed), Recipe::default());
    let levels: Vec<Level> = Level::all().collect();
    (recipe.seed, recipe.transactions, recipe.has_lists) = (seed, 300, random.bool());
    (recipe.steps, recipe.clients, recipe.keys) =
        (random.usize(1..6), random.usize(1..12), random.usize(1..12));
    (recipe.pending, recipe.level) = (random.u32(..3) * 10, levels[random.usize(..levels.len())]);
    recipe
}

#[test]
fn simulated_databases_keep_their_levels() {
    let mut broken = BTreeSet::new();
    for seed in 0..SAMPLES / 40 {
        let recipe = random_recipe(seed);
        let report = judged_with(&recipe.generate(), |options| options.level = recipe.level);
        assert_eq!(report.verdict(recipe.level), Verdict::Kept, "{recipe:?}: {report:#?}");
        assert!(
            report.verdicts.iter().all(|(_, verdict)| !matches!(verdict, Verdict::Unknown(_))),
            "{recipe:?}: {report:#?}"
        );
        broken.extend(names(&report));
    }
    assert!(broken.contains("G2-item") && broken.contains("G-single-process"), "{broken:?}");
}

#[test]
fn true_assumptions_change_no_verdict() {
    for seed in 0..SAMPLES / 100 {
        let mut recipe = random_recipe(seed);
        (recipe.has_lists, recipe.level) = (false, Level::STRICT_SERIALIZABLE);
        let report = judged_with(&recipe.generate(), |options| {
            options.assumptions = Assumption::ALL.to_vec()
        });
        assert_eq!(report.verdict(recipe.level), Verdict::Kept, "{recipe:?}: {report:#?}");
    }
}

#[test]
fn a_planted_cycle_is_found_among_many_transactions() {
    for has_lists in [true, false] {
        let mut recipe = Recipe::default();
        (recipe.has_lists, recipe.transactions, recipe.pending, recipe.planted) =
            (has_lists, 5_000, 20, Some(Planted::Cycle));
        let report = judged(&recipe.generate());
        assert_eq!(
            (names(&report), &report.findings[0].transactions[..]),
            (vec!["G-single".to_owned()], &[2_500, 2_501][..])
        );
        assert_eq!(report.strongest_kept(), [level("strong-read-committed")]);
    }
}

#[test]
fn limits_lead_to_no_verdict() {
    let history = Recipe::default().generate();
    let limited = judged_with(&history, |options| options.limits.steps = Some(10));
    assert_eq!(
        limited.verdict(Level::STRICT_SERIALIZABLE),
        Verdict::Unknown(Undecided::Limit(Reason::Steps))
    );
    let interrupted = judge(&history, &Options::default(), &AtomicBool::new(true));
    assert!(
        interrupted
            .verdicts
            .iter()
            .all(|(_, verdict)| *verdict == Verdict::Unknown(Undecided::Limit(Reason::Interrupt)))
    );
}

/// Compare-and-sets of unknown outcome become transactions with conditions. The judge of registers knows these, too.
#[test]
#[ignore = "slow"]
fn conditions_have_the_verdicts_of_the_judge_of_registers() {
    let mut kept = 0;
    for seed in 0..SAMPLES {
        let mut random = Rng::with_seed(seed);
        let line = |process| {
            let (call, [old, new]) = (random.u64(..12), [random.u8(..3), random.u8(..4)]);
            let (function, value) = [
                ("read", "null".to_owned()),
                ("write", new.to_string()),
                ("cas", format!("[{old},{new}]")),
            ][random.usize(..4).min(2)]
            .clone();
            let kind = if function != "read" && random.u8(..3) > 0 { "info" } else { "ok" };
            let result = if function == "read" { new.to_string() } else { "null".to_owned() };
            let times = format!(r#""invoke":{call},"return":{}"#, call + random.u64(1..5));
            format!(
                r#"{{"process":{process},"f":"{function}","value":{value},"result":{result},"type":"{kind}",{times}}}"#
            ) + "\n"
        };
        let text: String = (0..7).map(line).collect();
        let mut history = read(&text);
        let (limits, attention) = Default::default();
        let (core_time, weaker_time) = Default::default();
        let options = JudgeOptions {
            level: linearize::Level::Linearizable,
            limits: &limits,
            core_time,
            weaker_time,
            attention: &attention,
        };
        let Ok((_, judgement)) =
            decide_as(consistency::OBJECTS, Some("cas-register"), &mut history, &options)
        else {
            panic!("{text}")
        };
        let is_linearizable = !matches!(judgement.answer, Answer::NotLinearizable(_));
        let verdict = judged(&history.into_transactions().expect("transactions"))
            .verdict(Level::STRICT_SERIALIZABLE);
        let keeps = matches!(verdict, Verdict::Kept | Verdict::Unknown(Undecided::NothingInferred));
        assert!(
            keeps == is_linearizable && (keeps || verdict == Verdict::Broken),
            "{verdict:?}\n{text}"
        );
        kept += u64::from(keeps);
    }
    assert!((SAMPLES / 10..SAMPLES * 9 / 10).contains(&kept), "{kept}");
}
