//! Tests that work ends at a limit, and that a limit never changes a verdict.

use std::sync::atomic::{AtomicBool, Ordering::Relaxed};
use std::time::Duration;

use consistency::OBJECTS;
use consistency::generate::{Kind, Recipe, Violation};
use consistency::isolation::{self, Undecided, Verdict};
use consistency::judge::{Answer, JudgeOptions, Weaker, decide_as};
use linearize::{Attention, Level, Limits, Reason};

#[test]
fn an_interrupt_after_the_verdict_leaves_the_violation_and_begins_nothing() {
    for kind in [Kind::Register, Kind::Queue] {
        let mut history =
            Recipe { violation: Some(Violation::Stale), ..Recipe::new(kind, 10_000) }.generate();
        let time = Duration::from_secs(3600);
        let options = JudgeOptions {
            level: Level::Linearizable,
            limits: &Limits::default(),
            core_time: time,
            weaker_time: time,
            attention: &Attention::default(),
        };
        let (object, mut judgement) =
            decide_as(OBJECTS, None, &mut history, &options).expect("it fits");
        options.attention.interrupt.store(true, Relaxed);
        explanations::explain(&mut judgement, object, &history, &options, |_, _| String::new());
        judgement.judge_weaker(object, &history, &options);
        assert!(matches!(judgement.answer, Answer::NotLinearizable(core) if !core.is_minimal));
        assert_eq!(judgement.weaker, [(Level::Sequential, Weaker::Unknown(Reason::Interrupt))]);
        for level in Level::ALL {
            let judgement =
                object.decide(&history, &JudgeOptions { level, ..options }).expect("it fits");
            assert!(matches!(judgement.answer, Answer::Unknown(Reason::Interrupt)));
        }
    }
}

#[test]
fn the_time_for_other_levels_limits_their_cycles_but_not_the_verdict() {
    let [weak, strong] = ["read-committed", "serializable"]
        .map(|name| isolation::Level::named(name).expect("a level"));
    let mut recipe = isolation::generate::Recipe::default();
    (recipe.level, recipe.transactions, recipe.keys, recipe.steps) = (weak, 8_000, 1_000, 8);
    recipe.level.isolation = isolation::Isolation::Snapshot;
    let history = recipe.generate();
    for (level, seconds, expected) in [
        (weak, 0, Verdict::Unknown(Undecided::Limit(Reason::Time))),
        (weak, 3600, Verdict::Broken),
        (strong, 0, Verdict::Broken),
    ] {
        let mut options = isolation::Options::default();
        (options.level, options.time_for_others) = (level, Some(Duration::from_secs(seconds)));
        let report = isolation::judge(&history, &options, &AtomicBool::new(false));
        assert_eq!(report.verdict(strong), expected, "{level:?} with {seconds} s");
        assert!(level == strong || report.verdict(weak) == Verdict::Kept);
        assert!(report.findings.iter().all(|finding| finding.is_minimal));
    }
}
