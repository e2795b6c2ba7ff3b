//! A healed run has to apply something new. Only a closed set of states makes a lack of that a violation.

use std::thread::sleep;
use std::time::Duration;

use checker::Verdict;
use serde_json::{Value, json};
use simulation::{Outcome, Settings};

use crate::toy::{count, toy};

/// Simulates one server that applies each command while its memory is `ready`. `step` may also return a message to
/// itself. The memory's `hidden` part is not in the dump.
fn server(step: fn(&mut Value, &str) -> Option<Value>) -> Outcome {
    let check = toy(move |memory, question| {
        let action = question["do"].as_str().expect("an action");
        if action == "start" {
            *memory = json!({"ready": true, "applied": 0});
        } else if action == "command" && memory["ready"] == true {
            count(memory, "applied");
        }
        let sent = step(memory, action).map(|message| json!([{"to": "S1", "message": message}]));
        let applied = vec!["x"; memory["applied"].as_u64().expect("a number") as usize];
        let dump = [&memory["ready"], &memory["shown"]];
        json!({"state": {"applied": applied}, "timers": ["t"], "sent": sent, "dump": dump})
    });
    let check = check.set("servers", 1).set("crashes", 1).set("commands", 2);
    check.simulate(&Settings::with_runs(96)).expect("an outcome")
}

fn wedge(memory: &mut Value, action: &str) -> Option<Value> {
    if action == "restart" {
        memory["ready"] = false.into();
    }
    None
}

#[test]
fn a_lasso_needs_states_that_repeat_and_dumps_that_explain_them() {
    assert_eq!(server(wedge).finding.and_then(|finding| finding.violated()), Some("progress"));
    let counting = server(|memory, action| {
        count(memory, "shown");
        wedge(memory, action)
    });
    let hiding = server(|memory, action| {
        wedge(memory, action);
        (action == "timeout").then(|| json!(count(memory, "hidden") % 2))
    });
    assert_eq!([counting.verdict, hiding.verdict], [Verdict::Inconclusive; 2]);
}

#[test]
fn a_way_out_by_another_order_of_events_is_no_violation() {
    // Two commands in a row help, but a fair run has a timeout between them.
    let outcome = server(|memory, action| {
        if action == "command" && memory["shown"] == true {
            memory["ready"] = true.into();
        }
        memory["shown"] = (action == "command").into();
        wedge(memory, action)
    });
    assert_eq!(outcome.verdict, Verdict::Inconclusive);
}

#[test]
fn servers_that_decide_only_once_pass() {
    let outcome = server(|memory, _| {
        memory["ready"] = (memory["applied"] == 0).into();
        None
    });
    assert_eq!(
        (outcome.verdict, outcome.summary.recoveries.known_limits.len()),
        (Verdict::Holds, 1)
    );
}

#[test]
fn endless_messages_are_shown_for_one_pass_and_named_by_their_type() {
    let outcome = server(|_, action| {
        ["command", "deliver"].contains(&action).then(|| json!({"n": 1, "type": "Again"}))
    });
    let text = outcome.to_string();
    assert!(text.contains("do not stop answering each other after 3 steps"), "{text}");
    assert!(text.contains("S1 receives Again(n 1)"), "{text}");
}

#[test]
fn an_invariant_that_fails_in_the_healed_run_is_a_violation() {
    let check = toy(
        |_, question| json!({"state": {"commit_index": 0}, "invariants": {"fine": question["do"] != "command"}}),
    );
    let finding =
        check.simulate(&Settings::with_runs(8)).expect("an outcome").finding.expect("a violation");
    assert_eq!((finding.violated(), finding.path.len()), (Some("fine"), 1));
}

#[test]
fn the_followers_of_a_removed_leader_need_not_catch_up() {
    let check = toy(|memory, question| {
        let (at, action) = (question["at"].as_str().expect("a name"), &question["do"]);
        if at == "S1" && action == "command" {
            count(memory, "commit");
        }
        let sent =
            (at == "S2" && action == "timeout").then(|| json!([{"to": "S3", "message": "beat"}]));
        let (term, role) =
            (1 + u8::from(at == "S1"), if at == "S3" { "follower" } else { "leader" });
        let state =
            json!({"term": term, "role": role, "commit": memory["commit"].as_u64().unwrap_or(0)});
        json!({"state": state, "timers": ["t"], "sent": sent})
    });
    let outcome = check.set("servers", 3).simulate(&Settings::with_runs(8)).expect("an outcome");
    assert_eq!(outcome.summary.recoveries.recovered, 1);
}

/// Simulates a server that commits a command, and then sends itself this many messages. Only a healed run gets beyond
/// the thousandth, from which on each takes a `pause`.
fn cut_short(messages: u64, pause: Duration) -> Outcome {
    let check = toy(move |memory, question| {
        let mut hops = question["message"].as_u64();
        if question["do"] == "command" {
            count(memory, "commit");
            hops = Some(0);
        }
        if hops > Some(1000) {
            sleep(pause);
        }
        let next = hops.filter(|hops| *hops < messages);
        let sent = next.map(|hops| json!([{"to": "S1", "message": hops + 1}]));
        json!({"state": {"commit": memory["commit"].as_u64().unwrap_or(0)}, "sent": sent})
    });
    let mut settings = Settings::with_runs(8);
    settings.time = Some(Duration::from_secs(1));
    check.set("servers", 1).set("commands", 1).simulate(&settings).expect("an outcome")
}

#[test]
fn an_answer_that_the_time_limit_cuts_off_is_no_lack_of_progress() {
    let outcome = cut_short(1001, Duration::from_secs(3));
    assert!(outcome.finding.is_none(), "{outcome}");
    assert_eq!(outcome.summary.recoveries.suspected, 0);
}

#[test]
fn the_time_limit_ends_a_healed_run_whose_answers_are_prompt() {
    let outcome = cut_short(1900, Duration::from_millis(10));
    assert_eq!((outcome.verdict, outcome.summary.recoveries.recovered), (Verdict::Inconclusive, 0));
}
