//! Judges generated histories of every object. A history must be linearizable, unless a violation was planted
//! in it. If a violation was planted, the minimal core must have as many operations as the violation.

use std::time::Duration;

use consistency::OBJECTS;
use consistency::generate::{Kind, Recipe, Violation};
use consistency::judge::{Answer, JudgeOptions, Judgement, judge_as};
use formats::{Options, Source, write_jepsen_edn, write_json_lines};
use history::Outcome;
use linearize::{Attention, Level, Limits};

fn options<'a>(limits: &'a Limits, attention: &'a Attention) -> JudgeOptions<'a> {
    JudgeOptions {
        level: Level::Linearizable,
        limits,
        core_time: Duration::from_secs(60),
        weaker_time: Duration::ZERO,
        attention,
    }
}

fn judge(recipe: &Recipe) -> Judgement {
    let history = recipe.generate();
    let object = OBJECTS.iter().find(|object| object.name() == recipe.kind.name());
    let (limits, attention) = (Limits::default(), Attention::default());
    let options = options(&limits, &attention);
    object.expect("it is listed").judge(&history, &options).expect("it is of this object")
}

fn recipes() -> impl Iterator<Item = Recipe> {
    let kinds = Kind::ALL.into_iter();
    kinds.flat_map(|kind| {
        (0..24).map(move |seed| Recipe {
            clients: 2 + seed as usize % 4,
            keys: 1 + seed as usize % 3,
            values: (seed % 2 == 1).then_some(3),
            growing: seed % 4 == 3,
            pending: seed as u32 % 3,
            versions: seed % 5 == 0,
            seed,
            ..Recipe::new(kind, 150)
        })
    })
}

#[test]
fn generated_histories_are_linearizable() {
    for recipe in recipes() {
        let judgement = judge(&recipe);
        assert!(matches!(judgement.answer, Answer::Linearizable(_)), "{recipe:?} {judgement:?}");
    }
}

#[test]
fn cores_are_as_small_as_the_planted_violations() {
    for recipe in recipes() {
        for violation in [Violation::Stale, Violation::Invented] {
            let recipe = Recipe { violation: Some(violation), ..recipe.clone() };
            let Answer::NotLinearizable(core) = judge(&recipe).answer else {
                panic!("{recipe:?} is not found");
            };
            let size = match (violation, recipe.kind) {
                (Violation::Invented, _) => 1,
                (_, Kind::Set) => 2,
                (_, Kind::Queue | Kind::Stack) => 4,
                _ => 3,
            };
            assert!(core.is_minimal, "{recipe:?}");
            assert_eq!(core.operations.len(), size, "{recipe:?}");
        }
    }
}

/// A generated history that is written to a file and read again must be judged by the same object and get the
/// same verdict.
#[test]
fn histories_that_are_written_and_read_again_keep_their_verdict() {
    let violations = [None, Some(Violation::Stale), Some(Violation::Invented)];
    for (recipe, violation) in recipes().zip(violations.into_iter().cycle()) {
        let recipe = Recipe { violation, operations: 60, ..recipe };
        let history = recipe.generate();
        let (mut json, mut edn) = (Vec::new(), Vec::new());
        write_json_lines(&history, &mut json).expect("it is memory");
        write_jepsen_edn(&history, &mut edn).expect("it is memory");
        for bytes in [json, edn] {
            let source = Source::bytes("f", bytes);
            let mut again = formats::read([source], &Options::default()).expect("a recording");
            let (limits, attention) = (Limits::default(), Attention::default());
            let options = options(&limits, &attention);
            let judged = judge_as(OBJECTS, None, &mut again, &options);
            let (object, judgement) = judged.expect("it is of the same object");
            assert_eq!(object.name(), recipe.kind.name());
            let is_linearizable = matches!(judgement.answer, Answer::Linearizable(_));
            assert_eq!(is_linearizable, violation.is_none(), "{:?} {recipe:?}", again.format);
        }
    }
}

/// With a coarse clock, most processes return and call again at the same recorded time. The history
/// must be judged linearizable nevertheless.
#[test]
fn histories_with_a_coarse_clock_are_judged_linearizable() {
    for kind in [Kind::Register, Kind::CasRegister, Kind::Queue, Kind::Stack] {
        let mut history = Recipe { clients: 10, ..Recipe::new(kind, 3_000) }.generate();
        for operation in &mut history.operations {
            operation.call /= 6;
            if let Outcome::Ok { at } | Outcome::Failed { at } = &mut operation.outcome {
                *at /= 6;
            }
        }
        let limits = Limits { steps: Some(1_000_000), ..Limits::default() };
        let attention = Attention::default();
        let judged = judge_as(OBJECTS, None, &mut history, &options(&limits, &attention));
        let (_, Judgement { answer, .. }) = judged.expect("it is of some object");
        assert!(matches!(answer, Answer::Linearizable(_)), "{kind:?}: {answer:?}");
    }
}

#[test]
fn equal_seeds_generate_equal_histories() {
    let recipe = Recipe { pending: 5, ..Recipe::new(Kind::CasRegister, 300) };
    let other = Recipe { seed: 1, ..recipe.clone() };
    assert_eq!(recipe.generate().operations, recipe.generate().operations);
    assert_ne!(recipe.generate().operations, other.generate().operations);
}

/// The documentation has figures for the speed of each engine, which were measured on generated histories.
/// These histories must really be judged by the engine that the documentation names.
#[test]
fn each_kind_of_history_is_judged_by_the_documented_engine() {
    let engines = |recipe: Recipe| judge(&recipe).engines;
    assert_eq!(engines(Recipe::new(Kind::Register, 200)), ["register-distinct"]);
    assert_eq!(engines(Recipe::new(Kind::Queue, 200)), ["queue-distinct"]);
    assert_eq!(engines(Recipe::new(Kind::Stack, 200)), ["stack-distinct"]);
    let few = Recipe { values: Some(4), ..Recipe::new(Kind::Register, 200) };
    assert_eq!(engines(few.clone()), ["depth-first"]);
    assert_eq!(engines(Recipe { clients: 30, ..few.clone() }), ["register-frontier"]);
    assert_eq!(engines(Recipe { versions: true, ..few }), ["register-versions"]);
}
