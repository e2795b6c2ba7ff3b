//! Compares the engines that judge linearizability with a search through all permutations.

use crate::common::{
    self, Call, Cell, Queue, Shape, assert_is_core, brute_force, cells, core_of, queues,
};
use linearize::{Engine, Entry, Limits, Object, Reason, Verdict, check, check_by, verify};

/// Number of random histories of each shape.
const ROUNDS: u64 = if cfg!(feature = "long") { 3_000_000 } else { 12_000 };

/// Asserts that every engine that can judge the history agrees with the oracle, and that the orders that the
/// engines return are valid. Returns whether the history is linearizable.
fn judge_by_all<T: Object>(object: &T, history: &[Entry<T::Operation>], seed: u64) -> bool
where
    T::Operation: std::fmt::Debug,
{
    let expected = brute_force(object, history);
    let members: Vec<u32> = (0..history.len() as u32).collect();
    let mut judged = 0;
    let by_one = |engine| check_by(engine, object, history, &Limits::default());
    let verdicts = Engine::ALL.map(|engine| (engine.name(), by_one(engine)));
    let by_all = check(object, history, &Limits::default()).verdict;
    for (engine, verdict) in verdicts.into_iter().chain([("together", Some(by_all))]) {
        let Some(verdict) = verdict else { continue };
        judged += 1;
        let told = format!("{engine} on history {seed}: {history:?}");
        match verdict {
            Verdict::Linearizable(orders) => {
                assert!(expected, "there is no order, says the oracle; {told}");
                for order in &orders {
                    assert_eq!(verify(object, history, order, order), Ok(()), "{order:?} {told}");
                }
                let returned =
                    members.iter().filter(|&&place| !history[place as usize].is_pending());
                let is_there = |place: &&u32| orders.iter().flatten().any(|other| other == *place);
                assert!(returned.into_iter().all(|place| is_there(&place)), "{orders:?} {told}");
            }
            Verdict::NotLinearizable(_) => assert!(!expected, "there is an order; {told}"),
            Verdict::Unknown(reason) => panic!("{reason:?} without limits; {told}"),
        }
    }
    assert!(judged > 1);
    expected
}

/// Asserts that between 5 and 95 percent of the random histories are linearizable. Otherwise one of the
/// two verdicts would hardly be tested.
fn assert_both_kinds(linearizable: u64, rounds: u64) {
    let share = linearizable as f64 / rounds as f64;
    assert!((0.05..0.95).contains(&share), "{share}");
}

#[test]
fn verdicts_on_random_registers_agree_with_brute_force() {
    for (number, shape) in Shape::ALL.into_iter().enumerate() {
        let mut linearizable = 0;
        for seed in 0..ROUNDS {
            let history = cells(shape, seed << 8 | number as u64);
            linearizable += u64::from(judge_by_all(&Cell { initial: 0 }, &history, seed));
        }
        assert_both_kinds(linearizable, ROUNDS);
    }
}

#[test]
fn verdicts_on_random_queues_agree_with_brute_force() {
    let rounds = ROUNDS / 2;
    let judged = (0..rounds).map(|seed| judge_by_all(&Queue, &queues(seed), seed));
    assert_both_kinds(judged.map(u64::from).sum(), rounds);
}

#[test]
fn no_operation_can_be_left_out_of_a_minimal_core() {
    let mut cores = 0;
    for seed in 0..ROUNDS / 4 {
        for (number, shape) in Shape::ALL.into_iter().enumerate() {
            let history = cells(shape, seed << 8 | number as u64);
            let cell = Cell { initial: 0 };
            if let Some(core) = core_of(&cell, &history) {
                assert_is_core(&cell, &history, &core, seed);
                cores += 1;
            }
        }
        let history = queues(seed);
        if let Some(core) = core_of(&Queue, &history) {
            assert_is_core(&Queue, &history, &core, seed);
        }
    }
    assert!(cores > ROUNDS / 8, "{cores}");
}

#[test]
fn equivalent_histories_get_the_same_verdict() {
    let cell = Cell { initial: 0 };
    let holds = |history: &[Entry<Call>]| {
        matches!(check(&cell, history, &Limits::default()).verdict, Verdict::Linearizable(_))
    };
    for seed in 0..ROUNDS / 12 {
        for (number, shape) in Shape::ALL.into_iter().enumerate() {
            let history = cells(shape, seed << 8 | number as u64);
            let expected = holds(&history);
            let mut shuffled = history.clone();
            fastrand::Rng::with_seed(seed).shuffle(&mut shuffled);
            assert_eq!(holds(&shuffled), expected, "shuffled, {seed}");
            let mut scaled = history.clone();
            for entry in &mut scaled {
                entry.call = entry.call * 3 + 1_000;
                if !entry.is_pending() {
                    entry.end = entry.end * 3 + 1_000;
                }
            }
            assert_eq!(holds(&scaled), expected, "other times, {seed}");
            for place in 0..history.len() {
                let mut wider = history.clone();
                wider[place].call = wider[place].call.saturating_sub(2);
                assert!(!expected || holds(&wider), "{place} is called earlier, {seed}");
                let mut weaker = history.clone();
                match cell.without_result(&weaker[place].operation) {
                    Some(operation) => {
                        weaker[place] = Entry::pending(weaker[place].call, operation);
                    }
                    None => drop(weaker.remove(place)),
                }
                assert!(!expected || holds(&weaker), "{place} is weakened, {seed}");
            }
        }
    }
}

#[test]
fn keys_are_judged_separately() {
    let cell = Cell { initial: 0 };
    for seed in 0..ROUNDS / 12 {
        let mut together = Vec::new();
        let mut expected = true;
        for key in 0..3 {
            let mut history = cells(Shape::Few, seed * 3 + key);
            expected &= brute_force(&cell, &history);
            history.iter_mut().for_each(|entry| entry.operation.key = key as u32);
            together.extend(history);
        }
        let report = check(&cell, &together, &Limits::default());
        assert!(report.is_by_key && report.parts <= 3);
        assert_eq!(matches!(report.verdict, Verdict::Linearizable(_)), expected, "{seed}");
    }
}

#[test]
fn repeated_checks_report_the_same_violation() {
    let cell = Cell { initial: 0 };
    let (mut together, mut violated) = (Vec::new(), 0);
    for key in 0..60 {
        let mut history = cells(Shape::Few, u64::from(key));
        violated += u32::from(!brute_force(&cell, &history));
        history.iter_mut().for_each(|entry| entry.operation.key = key);
        together.extend(history);
    }
    assert!(violated > 5);
    let judge = || check(&cell, &together, &Limits::default()).verdict;
    let first = judge();
    assert!((0..500).all(|_| judge() == first));
}

#[test]
fn nearly_empty_histories_are_judged() {
    use linearize::Access::{Cas, Differs, Read, Write};
    let cell = Cell { initial: 0 };
    let on = |access| Call { key: 0, access };
    let is_linearizable = |history: &[Entry<Call>]| judge_by_all(&cell, history, 0);
    assert!(is_linearizable(&[]));
    assert!(is_linearizable(&[Entry::pending(0, on(Write(1)))]));
    assert!(is_linearizable(&[Entry::pending(u64::MAX - 1, on(Cas(4, 1)))]));
    assert!(is_linearizable(&[Entry::complete(0, 0, on(Read(0)))]));
    assert!(!is_linearizable(&[Entry::complete(0, u64::MAX - 1, on(Read(1)))]));
    assert!(is_linearizable(&[
        Entry::complete(5, 5, on(Read(1))),
        Entry::pending(5, on(Write(1)))
    ]));
    assert!(!is_linearizable(&[
        Entry::complete(5, 5, on(Read(1))),
        Entry::pending(6, on(Write(1)))
    ]));
    assert!(is_linearizable(&[Entry::complete(0, 1, on(Cas(0, 0)))]));
    assert!(!is_linearizable(&[Entry::complete(0, 1, on(Differs(0)))]));
    let twice = [Entry::complete(0, 9, on(Cas(0, 1))), Entry::complete(0, 9, on(Cas(0, 2)))];
    assert!(!is_linearizable(&twice));
    let cycle = [Entry::complete(0, 9, on(Cas(1, 2))), Entry::complete(0, 9, on(Cas(2, 1)))];
    assert!(!is_linearizable(&cycle));
}

#[test]
fn a_judge_that_reaches_a_limit_gives_no_verdict() {
    let history = common::hard(60);
    let cell = Cell { initial: 0 };
    let opaque = common::Opaque(cell);
    let limits = Limits { steps: Some(5_000), ..Limits::default() };
    assert_eq!(check(&opaque, &history, &limits).verdict, Verdict::Unknown(Reason::Steps));
    let limits = Limits { time: Some(std::time::Duration::ZERO), ..Limits::default() };
    assert_eq!(check(&opaque, &history, &limits).verdict, Verdict::Unknown(Reason::Time));
    let limits = Limits { memory: Some(1), ..Limits::default() };
    assert_eq!(check(&opaque, &history, &limits).verdict, Verdict::Unknown(Reason::Memory));
}

#[test]
fn invalid_linearizations_are_rejected() {
    use linearize::Access::{Read, Write};
    use linearize::InvalidOrder;
    let on = |access| Call { key: 0, access };
    let history = [
        Entry::complete(0, 1, on(Write(1))),
        Entry::complete(2, 3, on(Write(2))),
        Entry::complete(4, 5, on(Read(2))),
        Entry::pending(0, on(Write(3))),
    ];
    let of = |order: &[u32]| verify(&Cell { initial: 0 }, &history, &[0, 1, 2, 3], order);
    assert_eq!(of(&[0, 1, 2]), Ok(()));
    assert_eq!(of(&[3, 0, 1, 2]), Ok(()));
    assert_eq!(of(&[0, 1]), Err(InvalidOrder::Missing(2)));
    assert_eq!(of(&[0, 1, 2, 2]), Err(InvalidOrder::Unexpected(2)));
    assert_eq!(of(&[0, 1, 2, 7]), Err(InvalidOrder::Unexpected(7)));
    assert_eq!(of(&[0, 1, 3, 2]), Err(InvalidOrder::Impossible(2)));
    assert_eq!(of(&[1, 0, 2]), Err(InvalidOrder::Impossible(2)));
    assert_eq!(of(&[1, 2, 0]), Err(InvalidOrder::Reordered(2, 0)));
}
