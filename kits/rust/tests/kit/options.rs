//! Each option has its effect, and a node keeps its promises.

use std::time::Duration;

use quorate_tokio::{Node, Options, States};
use serde_json::json;
use tokio::time::{Instant, sleep, timeout};

use crate::{assert_says, failure, few_runs, probe};

const SECOND: Duration = Duration::from_secs(1);

fn no_crashes() -> Options {
    few_runs().bound("crashes", 0).runs(15)
}

/// Fails as soon as S1 shows `value` under `key`.
fn never(key: &'static str, value: serde_json::Value) -> Options {
    no_crashes().invariant("never", move |states| states["S1"][key] != value)
}

#[track_caller]
fn assert_reached<F: Future<Output = ()> + Send + 'static>(
    options: Options,
    task: impl Fn(Node) -> F + Sync,
) {
    assert_says(&failure(|| probe::run(options.runs(3000), task)), &["violated", "never"]);
}

async fn send_two(node: Node) {
    node.send(1 - node.index(), &1);
    node.send(1 - node.index(), &2);
}

async fn write_late(node: Node) {
    sleep(10 * SECOND).await;
    node.disk().set("late", &true);
}

#[test]
fn servers() {
    probe::run(few_runs().servers(4), async |node| {
        assert_eq!(node.names(), ["S1", "S2", "S3", "S4"])
    });
}

#[test]
fn ordered() {
    probe::run(never("received", json!([2, 1])).ordered(), send_two);
    assert_reached(never("received", json!([2, 1])), send_two);
}

#[test]
fn duplicates_need_a_bound() {
    probe::run(never("received", json!([1, 1])), send_two);
    assert_reached(never("received", json!([1, 1])).bound("duplicates", 2), send_two);
}

#[test]
fn event_and_skip() {
    probe::run(never("event", json!("compact")).event("compact").skip("never"), send_two);
    assert_reached(never("event", json!("compact")).event("compact"), send_two);
}

#[test]
fn several_leaders() {
    let lead = async |node: Node| {
        node.disk().set("current_term", &1);
        node.disk().set("role", &"follower");
        sleep(SECOND).await;
        node.disk().set("role", &"Leader");
    };
    let allowed = probe::run(no_crashes().several_leaders(), lead);
    assert_says(&failure(|| probe::run(no_crashes(), lead)), &["election safety"]);
    assert_says(&allowed, &["`Heartbeat` counted as heartbeats"]);
}

#[test]
fn at_most_once() {
    let repeat = async |node: Node| {
        node.disk().set("applied", &[0; 0]);
        sleep(SECOND).await;
        node.disk().set("applied", &[1, 1]);
    };
    let options = || no_crashes().skip("validity").skip("progress");
    let allowed = probe::run(options(), repeat);
    assert_says(
        &failure(|| probe::run(options().at_most_once(), repeat)),
        &["`at most once` is violated"],
    );
    assert_says(&allowed, &["applied twice"]);
}

#[test]
fn goal() {
    let options =
        || no_crashes().runs(2).goal("S1 wakes", |states: &States| states["S1"]["late"] == true);
    probe::run(options(), write_late);
    assert_says(&failure(|| probe::run(options(), async |_| {})), &["S1 wakes"]);
}

#[test]
fn patience() {
    probe::run(never("late", json!(true)).patience(SECOND / 1000), write_late);
    assert_reached(never("late", json!(true)), write_late);
}

#[test]
fn pause() {
    let options =
        || never("late", json!(true)).arguments(["--set", "elections=0", "--set", "heartbeats=0"]);
    assert_reached(options().pause(6 * SECOND), write_late);
}

#[test]
fn tick_and_drift() {
    // S1 has a lease of 4 s, and S2 takes over 7 s after it has heard from S1.
    let lease = async |node: Node| {
        if node.index() == 0 {
            node.disk().set("holds", &true);
            sleep(4 * SECOND).await;
            node.disk().set("holds", &false);
        } else if node.call::<u64>(0, &1).await.is_ok() {
            sleep(7 * SECOND).await;
            node.disk().set("holds", &true);
        }
    };
    let options = || {
        no_crashes()
            .invariant("never", |states| !states.values().all(|state| state["holds"] == true))
    };
    let report = probe::run(options().tick(SECOND).drift(7), lease);
    assert_reached(options(), lease);
    assert_says(&report, &["drift 7", "`Tick`"]);
}

#[test]
#[should_panic(expected = "`Options::drift` needs `Options::tick`")]
fn drift_without_tick() {
    probe::run(few_runs().drift(5), send_two);
}

#[test]
#[should_panic(expected = "`Server::read`")]
fn reads_without_the_method() {
    probe::run(few_runs().reads(), send_two);
}

#[test]
fn panic_in_an_invariant_is_no_violation() {
    let report = failure(|| {
        probe::run(few_runs().invariant("broken", |states| states["S9"] == 1), send_two)
    });
    assert_says(&report, &["`broken` panicked at"]);
    assert!(!report.contains("violated"), "{report}");
}

#[test]
fn calls_get_their_own_replies() {
    let call = async |node: Node| {
        for number in 0..5 {
            match timeout(SECOND, node.call::<u64>(1 - node.index(), &number)).await {
                Ok(Ok(reply)) => assert_eq!(reply, number + 1),
                Ok(Err(_)) => node.disk().set("failed", &true),
                Err(_) => {}
            }
        }
    };
    probe::run(few_runs(), call);
    assert_reached(never("failed", json!(true)), call);
}

#[test]
fn only_timeouts_move_the_clock() {
    probe::run(
        few_runs().arguments(["--set", "elections=0", "--set", "heartbeats=0"]),
        async |node| {
            let start = Instant::now();
            tokio::spawn(sleep(SECOND));
            let _ = node.call::<u64>(1 - node.index(), &1).await;
            assert_eq!(start.elapsed(), Duration::ZERO);
        },
    );
}

#[test]
fn only_a_batch_is_atomic() {
    let options = || {
        few_runs()
            .runs(15)
            .invariant("never", |states| states.values().all(|state| state["a"] == state["b"]))
    };
    probe::run(options(), async |node| {
        sleep(SECOND).await;
        let value = node.random();
        node.disk().batch("both", |batch| ["a", "b"].iter().for_each(|key| batch.set(key, &value)));
    });
    assert_reached(options(), async |node| {
        sleep(SECOND).await;
        let value = node.random();
        ["a", "b"].iter().for_each(|key| node.disk().set(key, &value));
    });
}

#[test]
fn random_numbers_differ_between_servers() {
    let options =
        no_crashes().invariant("differ", |states| states["S1"]["id"] != states["S2"]["id"]);
    probe::run(options, async |node| node.disk().set("id", &node.random()));
}

#[test]
fn short_sleeps_and_fast_timers_use_up_no_timeouts() {
    let one_timeout = never("answered", json!(true)).bound("elections", 1).bound("heartbeats", 1);
    assert_reached(one_timeout, async |node| {
        let (pinging, peer) = (node.clone(), 1 - node.index());
        tokio::spawn(async move {
            loop {
                sleep(SECOND / 100).await;
                pinging.send(peer, &1);
            }
        });
        sleep(SECOND).await;
        node.disk().set("awake", &true);
        if node.call::<u64>(peer, &2).await.is_ok() {
            sleep(SECOND / 500).await;
            node.disk().set("answered", &true);
        }
    });
}
