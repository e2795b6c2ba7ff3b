//! Counters with timeouts, against a search through all orders.

use consistency::judge::{Recorded, Translated};
use consistency::objects::Counter;
use fastrand::Rng;
use formats::{Options, Source};
use linearize::{Engine, Limits, Verdict, check, check_by, verify};

use crate::common::{assert_is_core, brute_force, core_of};

const AMOUNTS: [&[i64]; 7] =
    [&[1], &[1, 2, 3, 4, 5], &[0, 2, 6], &[-2, -3], &[1, -1], &[3, -2], &[-5, -1, 1, 2, 4]];

struct Workload {
    operations: u64,
    amounts: &'static [i64],
    /// The shares of the additions that return a count, and of those that time out.
    counted: f32,
    timeouts: f32,
    /// The operation that changes the count by a further amount.
    fault: Option<(u64, i64)>,
}

impl Workload {
    fn random(operations: u64, random: &mut Rng) -> Workload {
        Workload {
            operations,
            amounts: AMOUNTS[random.usize(..AMOUNTS.len())],
            counted: f32::from(random.u8(..3)) / 2.0,
            timeouts: random.f32() / 2.0,
            fault: Some((random.u64(..operations), random.i64(-3..=3))),
        }
    }

    fn run(&self, random: &mut Rng) -> Translated<Counter> {
        let mut count = 0;
        let line = |index: u64| {
            let call = 10 + index - random.u64(..5);
            let end = 10 + index + random.u64(..5);
            let amount = self.amounts[random.usize(..self.amounts.len())];
            count += self.fault.filter(|(at, _)| *at == index).map_or(0, |(_, amount)| amount);
            let fields = if random.u8(..5) < 2 {
                format!(r#""f":"read","type":"ok","result":{count}"#)
            } else if random.f32() < self.timeouts {
                count += amount * random.i64(0..2);
                format!(r#""f":"add","type":"info","value":{amount}"#)
            } else {
                count += amount;
                let result = if random.f32() < self.counted { &count.to_string() } else { "null" };
                format!(r#""f":"add","type":"ok","value":{amount},"result":{result}"#)
            };
            format!("{{{fields},\"process\":{index},\"invoke\":{call},\"return\":{end}}}\n")
        };
        let text = String::from_iter((0..self.operations).map(line));
        Counter::translate(
            &formats::read([Source::bytes("f", &*text)], &Options::default()).unwrap(),
        )
        .unwrap()
    }
}

fn is_linearizable(Translated { object, entries, .. }: &Translated<Counter>) -> bool {
    let limits = Limits { steps: Some(5_000_000), ..Limits::default() };
    match check(object, entries, &limits).verdict {
        Verdict::Linearizable(orders) => {
            verify(object, entries, &Vec::from_iter(0..entries.len() as u32), &orders.concat())
                .unwrap();
            true
        }
        Verdict::NotLinearizable(_) => false,
        Verdict::Unknown(reason) => panic!("{reason:?}"),
    }
}

#[test]
fn verdicts_and_cores_are_those_of_a_search_through_all_orders() {
    let mut violations = 0;
    for seed in 0..2000 {
        let random = &mut Rng::with_seed(seed);
        let run @ Translated { object, entries, .. } =
            &Workload::random(2 + seed % 7, random).run(random);
        assert_eq!(is_linearizable(run), brute_force(object, entries), "seed {seed}");
        if let Some(core) = core_of(object, entries) {
            assert_is_core(object, entries, &core, seed);
            violations += 1;
        }
    }
    assert!((400..1600).contains(&violations), "{violations}");
}

/// Only in longer histories does the search drop configurations and go back.
#[test]
fn longer_histories_have_the_verdicts_of_the_engine_for_any_object() {
    for seed in 0..300 {
        let random = &mut Rng::with_seed(seed);
        let run = Workload::random(45, random).run(random);
        let expected = check_by(Engine::DepthFirst, &run.object, &run.entries, &Limits::default());
        assert_eq!(
            is_linearizable(&run),
            matches!(expected, Some(Verdict::Linearizable(_))),
            "seed {seed}"
        );
    }
}

#[test]
fn many_timeouts_need_few_steps_and_leave_a_small_core() {
    let random = &mut Rng::with_seed(1);
    for amounts in AMOUNTS {
        for counted in [0.0, 1.0] {
            let correct =
                Workload { operations: 1500, amounts, counted, timeouts: 0.1, fault: None };
            assert!(is_linearizable(&correct.run(random)), "{amounts:?}");
            let sign = amounts.iter().sum::<i64>().signum();
            let is_monotonic = sign != 0 && amounts.iter().all(|amount| amount * sign >= 0);
            let loss = if is_monotonic { -40 * sign } else { 1000 };
            let faulty = Workload { fault: Some((1400, loss)), ..correct }.run(random);
            assert!(!is_linearizable(&faulty), "{amounts:?}");
            if is_monotonic {
                assert_eq!(core_of(&faulty.object, &faulty.entries).unwrap().len(), 2);
            }
        }
    }
}
