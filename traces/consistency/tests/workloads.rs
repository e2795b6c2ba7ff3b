//! The checks that count, against their definitions. The oracles try all pairs, subsets and matchings.

use std::collections::BTreeSet;

use consistency::workloads::{Anomaly, Level, Object, Options, Verdict, WorkloadReport, check};
use fastrand::Rng;
use formats::Source;
use history::{History, Operation, Outcome, Value};
use serde_json::{Value as Json, json};

/// The time at which the workload ends. All its operations have returned by then.
const END: u64 = 100;

/// Returns a few overlapping operations, and then one final observation of each of `finals` processes.
fn random_history(
    random: &mut Rng,
    finals: u64,
    change: impl Fn(&mut Rng) -> Json,
    observation: impl Fn(&mut Rng) -> Json,
) -> History {
    let mut lines = vec![json!({"schema": 1, "initial": null, "until": END})];
    let count = random.u64(1..7);
    for process in 0..count + finals {
        let is_final = process >= count;
        let mut line =
            if !is_final && random.u8(..3) > 0 { change(random) } else { observation(random) };
        let call = random.u64(..40) + if is_final { END } else { 0 };
        let kind =
            if is_final { "ok" } else { ["ok", "ok", "ok", "info", "fail"][random.usize(..5)] };
        (line["process"], line["type"]) = (json!(process), json!(kind));
        (line["invoke"], line["return"]) = (json!(call), json!(call + random.u64(..20)));
        lines.push(line);
    }
    let text = String::from_iter(lines.iter().map(|line| format!("{line}\n")));
    formats::read([Source::bytes("h", text)], &formats::Options::default()).expect("a history")
}

/// The operations of a history, by their roles.
struct Roles<'a> {
    history: &'a History,
    /// The changes that may have taken effect.
    changes: Vec<&'a Operation>,
    answers: Vec<&'a Operation>,
    finals: Vec<&'a Operation>,
}

impl Roles<'_> {
    fn of(history: &History) -> Roles<'_> {
        let all = |is_wanted: fn(&Operation) -> bool| {
            Vec::from_iter(history.operations.iter().filter(|one| is_wanted(one)))
        };
        Roles {
            history,
            changes: all(|one| {
                !one.function.observes() && !matches!(one.outcome, Outcome::Failed { .. })
            }),
            answers: all(|one| one.function.observes() && one.is_ok()),
            finals: all(|one| one.call >= END),
        }
    }

    fn elements(&self, read: &Operation) -> Vec<Value> {
        match read.result {
            Value::List(list) => self.history.names.list(list).to_vec(),
            Value::Nil => Vec::new(),
            single => vec![single],
        }
    }

    /// Returns the values that an answer has, although no change had been called with them.
    fn unexpected(&self) -> BTreeSet<Value> {
        let is_added = |value, read: &Operation| {
            self.changes.iter().any(|one| one.argument == value && one.call <= read.end())
        };
        let of = |read: &&Operation| {
            Vec::from_iter(self.elements(read).into_iter().filter(|value| !is_added(*value, read)))
        };
        self.answers.iter().flat_map(of).collect()
    }
}

fn values(report: &WorkloadReport, anomaly: Anomaly) -> BTreeSet<Value> {
    report
        .finding(anomaly)
        .iter()
        .flat_map(|finding| &finding.items)
        .map(|item| item.value)
        .collect()
}

/// Calls `compare` with random histories and their reports, and demands that both firm verdicts are frequent.
fn for_many(
    object: Object,
    level: Level,
    history: impl Fn(&mut Rng) -> History,
    compare: impl Fn(&Roles<'_>, &WorkloadReport) -> bool,
) {
    let (mut kept, mut broken) = (0, 0);
    for seed in 0..4000 {
        let history = history(&mut Rng::with_seed(seed));
        let report =
            check(&history, Options { object, level, has_final_reads: false }).expect("it fits");
        assert!(
            compare(&Roles::of(&history), &report),
            "seed {seed}: {report:?}\n{:#?}",
            history.operations
        );
        kept += usize::from(report.verdict() == Verdict::Kept);
        broken += usize::from(report.verdict() == Verdict::Broken);
    }
    assert!(kept > 100 && broken > 100, "{kept} kept, {broken} broken");
}

#[test]
fn a_set_has_the_anomalies_of_their_definitions() {
    let read = |random: &mut Rng| json!({"f": "read", "result": Vec::from_iter([0, 1, 1].into_iter().filter(|_| random.u8(..3) > 0))});
    let history = |random: &mut Rng| {
        random_history(random, 3, |random| json!({"f": "add", "value": random.u8(..2)}), read)
    };
    for_many(Object::Set, Level::Eventual, history, |roles, report| {
        let has = |read: &Operation, value| roles.elements(read).contains(&value);
        let lacks = |read: &Operation, value| {
            let adds = || roles.changes.iter().filter(|one| one.argument == value);
            let shows = |other: &&&Operation| {
                has(other, value) && adds().any(|add| add.call <= other.end())
            };
            !has(read, value)
                && adds().chain(roles.answers.iter().filter(shows)).any(|one| one.end() < read.call)
        };
        let all = |is_wanted: &dyn Fn(Value) -> bool| {
            BTreeSet::from_iter([0, 1].map(Value::Int).into_iter().filter(|one| is_wanted(*one)))
        };
        let is_missed = |value| roles.finals.iter().any(|read| lacks(read, value));
        let is_there = |value| roles.finals.iter().any(|read| has(read, value));
        let diverged = all(&|value| is_missed(value) && is_there(value));
        let lacking =
            roles.finals.iter().filter(|read| diverged.iter().any(|value| lacks(read, *value)));
        let late = all(&|value| {
            !is_missed(value)
                && is_there(value)
                && roles.answers.iter().any(|read| lacks(read, value))
        });
        values(report, Anomaly::Lost) == all(&|value| is_missed(value) && !is_there(value))
            && lacking.count()
                == report.finding(Anomaly::Diverged).map_or(0, |finding| finding.lacking.len())
            && values(report, Anomaly::Diverged) == diverged
            && values(report, Anomaly::Late) == late
            && values(report, Anomaly::Unexpected) == roles.unexpected()
    });
}

#[test]
fn a_counter_is_compared_with_all_subsets_of_its_pending_changes() {
    let add =
        |random: &mut Rng| json!({"f": "add", "value": ([-3, 1, 1, 2, 5][random.usize(..5)])});
    let history = |random: &mut Rng| {
        let end = random.i64(0..4);
        random_history(
            random,
            2,
            add,
            |random| json!({"f": "read", "result": end + i64::from(random.u8(..6) == 0)}),
        )
    };
    for_many(Object::Counter, Level::Eventual, history, |roles, report| {
        let number =
            |value| if let Value::Int(number) = value { number } else { panic!("no number") };
        let sums = |is_final: bool| {
            let subsets = (0..1_u32 << roles.changes.len()).map(|set| {
                roles.changes.iter().enumerate().map(move |(bit, one)| (set >> bit & 1 == 1, one))
            });
            let possible = subsets.filter(|subset| {
                !is_final || subset.clone().all(|(is_in, one)| is_in || !one.is_ok())
            });
            BTreeSet::<i64>::from_iter(
                possible.map(|subset| {
                    subset.filter(|one| one.0).map(|one| number(one.1.argument)).sum()
                }),
            )
        };
        let (ever, in_the_end) = (sums(false), sums(true));
        let is_invented = |read: &&Operation| {
            ever.iter().all(|sum| *sum < number(read.result))
                || ever.iter().all(|sum| *sum > number(read.result))
        };
        let is_broken = roles.answers.iter().any(is_invented)
            || roles.finals.iter().any(|read| !in_the_end.contains(&number(read.result)));
        is_broken == (report.verdict() == Verdict::Broken)
    });
}

#[test]
fn a_register_is_compared_with_every_choice_of_the_writes_that_its_final_reads_saw() {
    let history = |random: &mut Rng| {
        let end = random.usize(..4);
        let read = |random: &mut Rng| json!({"f": "read", "result": ([None, Some(1), Some(2), Some(3)][if random.u8(..5) == 0 { random.usize(..4) } else { end }])});
        random_history(random, 2, |random| json!({"f": "write", "value": random.u8(1..4)}), read)
    };
    for_many(Object::Register, Level::Eventual, history, |roles, report| {
        // `None` stands for the initial value.
        let sources = |read: &Operation| {
            let writes = roles
                .changes
                .iter()
                .filter(|one| one.argument == read.result)
                .map(|one| Some(**one));
            let is_last = |source: &Option<Operation>| {
                !roles
                    .changes
                    .iter()
                    .any(|one| one.is_ok() && source.is_none_or(|source| source.end() < one.call))
            };
            Vec::from_iter(
                writes.chain((read.result == Value::Nil).then_some(None)).filter(is_last),
            )
        };
        let is_pending =
            |source: &Option<Operation>| source.is_some_and(|one| one.outcome == Outcome::Pending);
        let can_follow = |first: &Operation, second: &Operation| {
            first.call <= second.end() && sources(second).iter().any(is_pending)
        };
        let [one, other] = roles.finals[..] else { panic!("two final reads") };
        let agree = one.result == other.result || can_follow(one, other) || can_follow(other, one);
        let is_kept = agree
            && !sources(one).is_empty()
            && !sources(other).is_empty()
            && roles.unexpected().is_empty();
        is_kept == (report.verdict() != Verdict::Broken)
    });
}

#[test]
fn a_queue_is_compared_with_a_matching_of_what_went_in_and_came_out() {
    let history = |random: &mut Rng| {
        let drain = |random: &mut Rng| json!({"f": "drain", "result": Vec::from_iter([0, 1, 1].into_iter().filter(|_| random.bool()))});
        random_history(random, 1, |random| json!({"f": "enqueue", "value": random.u8(..2)}), drain)
    };
    for level in [Level::AtLeastOnce, Level::ExactlyOnce] {
        for_many(Object::Queue, level, history, |roles, report| {
            let mut left = roles.changes.clone();
            left.sort_by_key(|one| !one.is_ok());
            let mut twice = BTreeSet::new();
            for value in roles.answers.iter().flat_map(|drain| roles.elements(drain)) {
                match left.iter().position(|one| one.argument == value) {
                    Some(place) => drop(left.remove(place)),
                    None => drop(twice.insert(value)),
                }
            }
            let lost =
                BTreeSet::from_iter(left.iter().filter(|one| one.is_ok()).map(|one| one.argument));
            let is_open = roles
                .history
                .operations
                .iter()
                .any(|one| one.function.observes() && one.outcome == Outcome::Pending);
            match roles.unexpected() {
                unexpected if !unexpected.is_empty() => {
                    values(report, Anomaly::Unexpected) == unexpected
                }
                _ if values(report, Anomaly::Duplicated) != twice => false,
                _ if is_open && !lost.is_empty() => {
                    report.undecided.is_some() && report.finding(Anomaly::Lost).is_none()
                }
                _ => {
                    let is_broken =
                        !lost.is_empty() || level == Level::ExactlyOnce && !twice.is_empty();
                    values(report, Anomaly::Lost) == lost
                        && is_broken == (report.verdict() == Verdict::Broken)
                }
            }
        });
    }
}

#[test]
fn identifiers_are_compared_in_pairs() {
    let generate = |random: &mut Rng| json!({"f": "generate", "result": random.u8(..9)});
    for_many(
        Object::UniqueIds,
        Level::Unique,
        |random| random_history(random, 0, generate, generate),
        |roles, report| {
            let answered = || roles.changes.iter().filter(|one| one.is_ok());
            let twice = answered().filter(|one| {
                answered().any(|other| other.line != one.line && other.result == one.result)
            });
            values(report, Anomaly::Duplicated) == twice.map(|one| one.result).collect()
        },
    );
}

#[test]
fn the_reads_of_a_bank_are_compared_in_pairs() {
    let transfer =
        |_: &mut Rng| json!({"f": "transfer", "value": {"from": 0, "to": 1, "amount": 1}});
    let read = |random: &mut Rng| {
        let first = random.i64(-1..10);
        json!({"f": "read", "result": [first, 10 - first - i64::from(random.u8(..9) == 0)]})
    };
    for level in [Level::NoOverdraft, Level::ConstantTotal] {
        for_many(
            Object::Bank,
            level,
            |random| random_history(random, 2, transfer, read),
            |roles, report| {
                let balances = |read: &Operation| {
                    roles
                        .elements(read)
                        .into_iter()
                        .map(|one| if let Value::Int(number) = one { number } else { 0 })
                };
                let differ = |one: &&Operation| {
                    roles
                        .answers
                        .iter()
                        .any(|other| balances(one).sum::<i64>() != balances(other).sum::<i64>())
                };
                let is_overdrawn =
                    roles.answers.iter().any(|read| balances(read).any(|balance| balance < 0));
                (roles.answers.iter().any(differ) || is_overdrawn && level == Level::NoOverdraft)
                    == (report.verdict() == Verdict::Broken)
            },
        );
    }
}
