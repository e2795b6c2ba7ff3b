//! The names of anomalies, and the sentences of their arguments.

use consistency::isolation::Level;
use consistency::isolation::generate::Recipe;

use crate::isolation::{concurrent, judged, judged_with, read};

#[test]
fn anomalies_have_the_names_that_users_know() {
    for (name, lines) in [
        ("dirty read", "fail [:w 0 1]; ok [:r 0 1]"),
        (
            "dirty write",
            "ok [:append 0 1] [:append 1 1]; ok [:append 0 2] [:append 1 2]; ok [:r 0 [1 2]] [:r 1 [2 1]]",
        ),
        ("future read", "ok [:r 0 1] [:w 0 1]"),
        ("non-repeatable read", "ok [:w 0 1]; ok [:r 0 nil] [:r 0 1]"),
        ("read skew", "ok [:w 0 1] [:w 1 1]; ok [:r 0 nil] [:r 1 1]"),
        ("causality violation", "ok [:w 0 1]; ok [:r 0 1] [:w 1 1]; ok [:r 1 1] [:r 0 nil]"),
        ("lost update", "ok [:r 0 []] [:append 0 2]; ok [:append 0 1]; ok [:r 0 [1 2]]"),
        (
            "lost update",
            "ok [:w 0 1]; ok [:w 0 1]; ok [:r 0 1] [:w 0 2]; ok [:r 0 1] [:w 0 2]; ok [:r 0 1] [:w 0 2]",
        ),
        ("long fork", "ok [:w 0 1]; ok [:w 1 1]; ok [:r 0 1] [:r 1 nil]; ok [:r 0 nil] [:r 1 1]"),
        ("write skew", "ok [:r 0 nil] [:w 1 1]; ok [:r 1 nil] [:w 0 1]"),
        ("read-only anomaly", "ok [:r 0 nil] [:w 1 1]; ok [:w 0 1]; ok [:r 0 1] [:r 1 nil]"),
    ] {
        assert_eq!(judged(&concurrent(lines)).findings[0].common_name, Some(name), "{lines}");
    }
}

#[test]
fn an_order_of_writes_against_the_clock_is_not_told_as_a_fact() {
    let (mut recipe, mut seen) = (Recipe::default(), [0; 2]);
    (recipe.has_lists, recipe.transactions, recipe.keys, recipe.clients) = (false, 40, 4, 3);
    recipe.level = Level::named("read-committed").expect("a level");
    for seed in 0..40 {
        recipe.seed = seed;
        let mut history = recipe.generate();
        // With the clock reversed, every true order is against it.
        for one in history.operations.iter_mut().filter(|_| seed % 4 == 0) {
            (one.call, one.outcome) =
                (1000 - one.end(), history::Outcome::Ok { at: 1000 - one.call });
        }
        for finding in judged(&history).findings {
            for sentence in
                finding.sentences.iter().filter(|one| one.contains("would have to write"))
            {
                let numbers = sentence
                    .split(' ')
                    .filter_map(|word| word.strip_prefix('T')?.parse::<usize>().ok());
                let named: Vec<_> = numbers
                    .map(|number| history.operations[finding.transactions[number - 1] as usize])
                    .collect();
                let is_against = named[1].precedes(&named[0]);
                assert_eq!(
                    sentence.contains("only a case to exclude"),
                    is_against,
                    "seed {seed}: {sentence}"
                );
                seen[usize::from(is_against)] += 1;
            }
        }
    }
    assert!(seen[0] > seen[1] && seen[1] > 0, "{seen:?}");
}

#[test]
fn a_shortened_list_keeps_the_element_that_the_argument_uses() {
    let others: String = (2..=9).map(|element| format!("[:append 0 {element}]")).collect();
    for outcome in ["ok", "fail"] {
        let lines = format!(
            "{outcome} [:append 0 1] [:append 1 1]; ok {others}; ok [:r 0 [1 2 3 4 5 6 7 8 9]] [:r 1 []]"
        );
        let argument = judged(&concurrent(&lines)).findings[0].sentences.concat();
        assert!(argument.contains("[1 … 4 5 6 7 8 9]"), "{argument}");
    }
}

/// Threads share the keys of a history of this size.
#[test]
fn anomalies_are_counted_over_all_keys() {
    let lines: Vec<_> =
        (0..6_000).map(|key| format!("fail [:w {key} 1]; ok [:r {key} 1]")).collect();
    let report = judged(&concurrent(&lines.join(";")));
    let found: Vec<_> =
        report.findings.iter().map(|one| (one.count, &one.transactions[..])).collect();
    assert_eq!((found, report.registers), (vec![(Some(6_000), &[0, 1][..])], 6_000));
}

#[test]
fn an_example_names_the_initial_values_on_which_it_rests() {
    for (lines, name, expected) in [
        ("r(1,5,0,0) w(2,1,0,0) r(1,6,1,1) r(2,1,1,1)", "garbage-read", "key 1 began with 5"),
        (
            "r(2,3,0,0) w(2,1,0,0) w(1,2,0,0) w(1,1,1,1) r(2,1,1,1) r(1,2,1,2) r(2,3,1,2)",
            "G-single",
            "assumes that key 1 began with 0",
        ),
    ] {
        let report =
            judged_with(&read(&lines.replace(' ', "\n")), |options| options.any_initial = true);
        let finding = &report.findings[0];
        assert!(
            finding.name() == name && finding.sentences.concat().contains(expected),
            "{finding:#?}"
        );
    }
}
