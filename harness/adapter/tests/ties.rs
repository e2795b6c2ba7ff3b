//! A step of servers with threads may have a result that never comes again. That is no fault of theirs.

use std::cell::Cell;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering::Relaxed};

use adapter::{Cause, Check, Error};
use checker::Verdict;
use serde_json::{Value, json};
use simulation::{Outcome, Settings};

use crate::toy::{count, toy};

/// Number of timeouts after which a faulty server violates its invariant.
const FATAL: u64 = 5;

/// Numbers of a start and of a timeout in the first run. Earlier steps only find out what can be checked.
const START: u64 = 6;
const TIMEOUT: u64 = 8;

/// Returns servers that show the `order` of their threads in the step before the last, or in the last if `is_prompt`.
/// It gets the number of the step, counted over all adapters.
fn threaded(
    is_prompt: bool,
    order: impl Fn(u64) -> u64 + Clone + Send + Sync + 'static,
    is_fine: fn(u64, u64) -> bool,
) -> Check {
    let steps = Arc::new(AtomicU64::new(0));
    let check = toy(move |memory, question| {
        let order = order(steps.fetch_add(1, Relaxed));
        let earlier = std::mem::replace(&mut memory["order"], order.into());
        let shown = if is_prompt { order } else { earlier.as_u64().unwrap_or(0) };
        let timeouts = count(memory, "steps") - 1;
        json!({
            "state": {"order": shown, "timeouts": timeouts, "timer": question["timer"]},
            "timers": ["Election", "Heartbeat"],
            "invariants": {"fine": is_fine(timeouts, shown)},
        })
    });
    check.declare("threads", json!(true)).set("servers", 2)
}

fn only_in(rare: u64) -> impl Fn(u64) -> u64 + Clone {
    move |step| u64::from(step == rare)
}

fn simulate(check: Check) -> Result<Outcome, Error> {
    let mut settings = Settings::with_runs(32);
    settings.threads = 1;
    check.simulate(&settings)
}

fn assert_refused(order: impl Fn(u64) -> u64 + Clone + Send + Sync + 'static) {
    let result = simulate(threaded(false, order, |_, _| true));
    let error = result.err().expect("an error").to_string();
    assert!(error.contains("is not deterministic"), "{error}");
}

#[test]
fn correct_servers_pass_although_a_step_takes_a_rare_order() {
    for is_prompt in [true, false] {
        for rare in [START, TIMEOUT] {
            let result = simulate(threaded(is_prompt, only_in(rare), |_, _| true));
            assert_eq!(result.map(|outcome| outcome.verdict), Ok(Verdict::Holds), "step {rare}");
        }
    }
}

#[test]
fn a_violation_is_found_behind_a_rare_order() {
    let result = simulate(threaded(true, only_in(TIMEOUT), |timeouts, _| timeouts < FATAL));
    let finding = result.expect("an outcome").finding.expect("a violation");
    assert_eq!(finding.path.len() as u64, FATAL);
}

#[test]
fn a_violation_that_needs_the_rare_order_gets_no_verdict() {
    assert!(simulate(threaded(true, only_in(TIMEOUT), |_, order| order == 0)).is_err());
}

/// Returns servers with threads whose answer with this number, counted over all adapters, is damaged.
fn failing_once(number: u64, damage: fn(&mut Value)) -> Check {
    let answers = Arc::new(AtomicU64::new(0));
    let check = toy(move |memory, question| {
        let state = json!({"term": count(memory, "steps"), "wrong": false});
        let mut answer =
            json!({"state": state, "timers": ["a", "b"], "invariants": {"fine": true}});
        if question["do"] != "start" && answers.fetch_add(1, Relaxed) == number {
            damage(&mut answer);
        }
        answer
    });
    let check = check.invariant("right", |states| states.values().all(|one| one["wrong"] == false));
    check.declare("threads", true).set("servers", 1).set("elections", 4)
}

#[test]
fn a_failure_in_any_single_answer_is_reported_with_its_text() {
    type Damage = fn(&mut Value);
    let failures: [(&str, Damage); 4] = [
        ("a race", |answer| *answer = json!({"error": "a race"})),
        ("`fine`", |answer| answer["invariants"]["fine"] = false.into()),
        ("went back from term", |answer| answer["state"]["term"] = 0.into()),
        ("`right`", |answer| answer["state"]["wrong"] = true.into()),
    ];
    for (text, damage) in failures {
        for number in 0..24 {
            let mut settings = Settings::with_runs(32);
            (settings.threads, settings.shrinks) = (1, false);
            match failing_once(number, damage).simulate(&settings) {
                Err(Error::Adapter { message, cause: Some(Cause::SporadicFailure), .. }) => {
                    assert!(
                        message.contains(text) && message.contains("start; timeout"),
                        "{message}"
                    );
                }
                other => panic!("{text} in {number}: {:?}", other.map(|one| one.to_string())),
            }
        }
    }
}

#[test]
fn results_that_never_repeat_are_refused() {
    assert_refused(|step| step);
}

#[test]
fn results_that_keep_changing_like_a_coarse_clock_are_refused() {
    assert_refused(|step| step / 200);
}

#[test]
fn too_many_rare_results_are_refused() {
    assert_refused(|step| if step % 5 == 0 { step } else { 0 });
}

#[test]
fn a_variable_that_outlives_its_server_is_refused() {
    thread_local! {
        /// Each adapter has a thread of its own.
        static IS_USED: Cell<bool> = const { Cell::new(false) };
    }
    assert_refused(|_| IS_USED.replace(true).into());
}

#[cfg(unix)]
#[test]
fn repaired_servers_pass_a_replay_whose_last_pass_takes_a_rare_order() {
    use adapter::Implementation;

    /// The twelfth timeout of a process goes another way. The argument is the value of the invariant after a timeout.
    const ADAPTER: &str = r#"
        answer() { echo '{"state":{"order":'$1'},"timers":["Election"],"invariants":{"fine":'$2'}}'; }
        while read -r line; do
            case $line in
                *begin*) echo '{"threads":true,"bounds":{"crashes":0,"commands":0}}' ;;
                *timeout*) timeouts=$((timeouts + 1)); answer $((timeouts == 12)) $1 ;;
                *) answer 0 true ;;
            esac
        done"#;
    let request = registry::Request::default();
    let watch = checker::Watch::new();
    let connect = |is_fine| {
        let command = ["sh", "-c", ADAPTER, "sh", is_fine].map(Into::into);
        Implementation::connect(&command, &request, Default::default(), &watch).expect("an adapter")
    };
    let faulty = connect("false");
    let simulation = simulation::Simulation::new(faulty.listed(), &request).expect("bounds");
    let outcome = simulation.run(&Settings::with_runs(8), &watch).expect("an outcome");
    let saved = outcome.finding.and_then(|finding| finding.saved()).expect("a violation");

    let repaired = connect("true");
    let instance =
        repaired.listed().instance(&registry::Request::of_saved(&saved)).expect("bounds");
    let rerun = repaired.rerun(&*instance, &saved, &checker::Watch::new());
    assert_eq!(rerun.map(|rerun| rerun.is_shown), Ok(false));
}
