//! Measures how long Quorate takes to judge small histories. Two runs of `cargo bench` show the effect of a
//! change to the engines that judge histories. For comparison, stateright's tester judges the histories that it
//! can finish, and so does porcupine-rs if the feature `rivals` is switched on. `quorate-bench` measures large
//! histories, and memory.

use std::hint::black_box;

use bench::suite::Judged;
use bench::{JUDGES, LEFT_OUT};
use consistency::generate::{Kind, Recipe, Violation};
use consistency::judge::{Recorded, Translated};
use consistency::objects::{CasRegister, Queue, Register, Set, Stack};
use criterion::{BatchSize, BenchmarkId, Criterion, Throughput, criterion_group, criterion_main};
use linearize::{Limits, Verdict, check};

/// Returns the recipe from which a history with 1,000 operations of five clients is generated.
fn recipe(kind: Kind) -> Recipe {
    Recipe::new(kind, 1_000)
}

/// Measures how long Quorate takes to judge a history that is generated from `recipe`. The history is
/// linearizable unless the recipe plants a violation.
fn judge<T: Recorded>(criterion: &mut Criterion, name: &str, recipe: &Recipe) {
    let history = recipe.generate();
    let Ok(Translated { object, entries, .. }) = T::translate(&history) else {
        panic!("{name} is not a history of the object `{}`", T::NAME);
    };
    let mut group = criterion.benchmark_group("linearize");
    group.throughput(Throughput::Elements(entries.len() as u64));
    group.bench_with_input(BenchmarkId::from_parameter(name), &entries, |bencher, entries| {
        bencher.iter(|| {
            let verdict = check(&object, black_box(entries), &Limits::default()).verdict;
            let is_linearizable = matches!(verdict, Verdict::Linearizable(_));
            assert_eq!(is_linearizable, recipe.violation.is_none(), "{name}");
        });
    });
    group.finish();
}

fn histories(criterion: &mut Criterion) {
    let distinct = recipe(Kind::Register);
    let few = Recipe { values: Some(5), ..recipe(Kind::CasRegister) };
    let stale = Some(Violation::Stale);
    judge::<Register>(criterion, "register", &distinct);
    judge::<Register>(
        criterion,
        "register-violated",
        &Recipe { violation: stale, ..distinct.clone() },
    );
    judge::<Register>(criterion, "keys", &Recipe { keys: 50, ..distinct });
    judge::<CasRegister>(criterion, "cas", &few);
    judge::<CasRegister>(criterion, "cas-pending", &Recipe { pending: 2, ..few.clone() });
    judge::<CasRegister>(criterion, "cas-violated", &Recipe { violation: stale, ..few });
    judge::<Set>(criterion, "set", &recipe(Kind::Set));
    judge::<Queue>(criterion, "queue", &recipe(Kind::Queue));
    judge::<Queue>(criterion, "queue-pending", &Recipe { pending: 2, ..recipe(Kind::Queue) });
    judge::<Stack>(criterion, "stack", &recipe(Kind::Stack));
    judge::<Stack>(criterion, "stack-growing", &Recipe { growing: true, ..recipe(Kind::Stack) });
}

/// Measures all judges on the same histories of 100 operations, and asserts that each judge finds them
/// linearizable.
fn side_by_side(criterion: &mut Criterion) {
    let small = |kind| Recipe { operations: 100, ..recipe(kind) };
    let few = Recipe { values: Some(5), ..small(Kind::CasRegister) };
    // Leaves out queues, because stateright's tester takes a minute for one with 100 operations.
    let recipes = [("register-100", small(Kind::Register)), ("cas-100", few)];
    if let Some(why) = LEFT_OUT {
        println!("{why}");
    }
    for (name, recipe) in recipes {
        let history = recipe.generate();
        let mut group = criterion.benchmark_group(name);
        for judge in JUDGES {
            group.bench_function(judge.name, |bencher| {
                bencher.iter_batched(
                    || (judge.prepare)(&history).expect("all judges accept registers"),
                    |judge| assert_eq!(judge(), Judged::Linearizable, "{name}"),
                    BatchSize::SmallInput,
                );
            });
        }
        group.finish();
    }
}

criterion_group!(all, histories, side_by_side);
criterion_main!(all);
