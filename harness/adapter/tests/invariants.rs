//! Each invariant is violated by a run that should violate it, and by none of the runs that only look like that.

use adapter::Check;
use serde_json::{Value, json};

use crate::toy::{error, toy, verdict};

/// Returns servers with only one run. Each line has a server, and the fields of `first` that it changes. A message
/// leads from each line to the next. A server of a line with `"restart"` has to crash and restart instead.
fn script(first: Value, lines: Value) -> Check {
    toy(move |memory, question| {
        let me = question["at"].as_str().expect("a name");
        let next = memory["waits"].as_u64().filter(|_| question["do"] == "restart");
        let line = question["message"]
            .as_u64()
            .filter(|line| lines[*line as usize][1]["restart"] != true)
            .or(next);
        let mut sent = Vec::new();
        match (question["do"].as_str(), line) {
            (Some("start"), _) => {
                memory["state"] = first.clone();
                sent.extend((me == "S1").then(|| json!({"to": lines[0][0], "message": 0})));
            }
            (Some("deliver"), None) => memory["waits"] = question["message"].clone(),
            (_, Some(line)) => {
                for (name, value) in lines[line as usize][1].as_object().expect("fields") {
                    memory["state"][name] = value.clone();
                }
                memory["waits"] = Value::Null;
                let next = lines.get(line as usize + 1);
                sent.extend(next.map(|next| json!({"to": next[0], "message": line + 1})));
            }
            _ => {}
        }
        let state = &memory["state"];
        json!({"state": state, "invariants": state["invariants"], "dump": memory, "sent": sent})
    })
}

/// Returns a log with an entry for each letter, whose term is the digit behind it.
fn log(entries: &str) -> Value {
    let entry = |entry: &str| json!({"value": entry[..1], "term": entry[1..].parse::<u64>().expect("a term")});
    entries.split_whitespace().map(entry).collect()
}

/// Returns a run that begins with the leader S1 of term 1, which has committed `a` on S1 and S2, in three steps.
fn after_a_commit(lines: Value) -> Check {
    let mut all = vec![
        json!(["S1", {"current_term": 1, "role": "leader", "log": log("a1")}]),
        json!(["S2", {"current_term": 1, "log": log("a1")}]),
        json!(["S1", {"commit_index": 1}]),
    ];
    all.extend(lines.as_array().expect("lines").iter().cloned());
    script(
        json!({"current_term": 0, "role": "follower", "log": null, "commit_index": 0}),
        all.into(),
    )
}

#[test]
fn each_violation_of_a_log_with_terms_has_its_invariant() {
    let follower = |entries| json!({"current_term": 2, "role": "follower", "log": log(entries)});
    for (invariant, lines) in [
        ("election safety", json!([["S1", follower("a1")], ["S2", {"role": "StateLeader"}]])),
        ("leader append-only", json!([["S1", {"log": log("a1 b1")}], ["S1", {"log": log("a1")}]])),
        (
            "leader append-only",
            json!([["S1", {"log": log("a1 b1")}], ["S1", {"log": log("a1 c1")}]]),
        ),
        ("log matching", json!([["S3", {"log": log("b1")}]])),
        ("log matching", json!([["S2", follower("a1 c3")], ["S3", follower("b2 c3")]])),
        ("leader completeness", json!([["S3", {"current_term": 2, "role": {"Leader": {}}}]])),
        (
            "leader completeness",
            json!([
                ["S3", {"current_term": 2, "role": "leader", "log": log("a1")}],
                ["S1", {"log": log("a1 b1")}],
                ["S2", {"log": log("a1 b1")}],
                ["S1", {"commit_index": 2}],
            ]),
        ),
        ("state machine safety", json!([["S3", {"log": log("b2"), "commit_index": 1}]])),
        ("monotonic term", json!([["S2", {"current_term": 0}]])),
        ("monotonic commit index", json!([["S1", {"commit_index": 0}]])),
        ("committed entry on a quorum", json!([["S2", follower("b2")]])),
        ("committed entry on a quorum", json!([["S1", {"log": log("a1 b1"), "commit_index": 2}]])),
        (
            "committed entry on a quorum",
            json!([
                ["S1", {"voters": [["S1", "S2"], ["S3"]], "log": log("a1 b1")}],
                ["S2", {"log": log("a1 b1")}],
                ["S1", {"commit_index": 2}],
            ]),
        ),
        (
            "committed entry on a quorum",
            json!([
                ["S1", {"voters": ["S1", "S2"], "log": log("a1 b1")}],
                ["S2", {"log": log("a1 b1")}],
                ["S1", {"commit_index": 2}],
                ["S2", {"log": log("a1")}],
            ]),
        ),
    ] {
        let steps = 3 + lines.as_array().expect("lines").len();
        assert_eq!(verdict(after_a_commit(lines.clone())), (invariant, steps), "{lines}");
        assert_eq!(verdict(after_a_commit(lines.clone()).skip(invariant)).0, "holds", "{lines}");
    }
}

#[test]
fn correct_runs_that_look_suspicious_hold() {
    let compacted = json!({"snapshot_index": 1, "log": []});
    for lines in [
        json!([["S1", compacted], ["S2", compacted], ["S3", {"snapshot_index": 1, "current_term": 2, "role": "leader"}]]),
        json!([["S1", {"snapshot_index": 1, "log": log("b1")}], ["S2", {"log": log("a1 b1")}], ["S1", {"commit_index": 2}]]),
        // A leader of an earlier term may lack an entry that is committed later.
        json!([
            ["S2", {"current_term": 2, "role": "leader", "log": log("a1 b2")}],
            ["S3", {"current_term": 2, "log": log("a1 b2")}],
            ["S2", {"commit_index": 2}],
        ]),
        json!([["S1", {"log": log("a1 b1")}], ["S1", {"current_term": 2, "role": "follower", "log": log("a1 c2")}]]),
        json!([["S3", {"commit_index": 1}], ["S3", {"role": "not leader"}]]),
        // S1 becomes the only voter by b, commits that, and adds S3 again by c.
        json!([["S1", {"voters": ["S1", "S3"]}], ["S1", {"log": log("a1 b1 c1"), "commit_index": 2}]]),
        // The voters before the step or those after it may have decided.
        json!([["S1", {"voters": ["S1"], "log": log("a1 b1"), "commit_index": 2}]]),
        json!([["S1", {"voters": ["S1"]}], ["S1", {"voters": ["S1", "S3"], "log": log("a1 b1"), "commit_index": 2}]]),
    ] {
        assert_eq!(verdict(after_a_commit(lines.clone())).0, "holds", "{lines}");
    }
}

#[test]
fn a_restart_may_lose_the_term_and_the_commit_index_but_no_committed_entry() {
    let restart = |log| {
        let fields = json!({"restart": true, "current_term": 0, "role": "follower", "commit_index": 0, "log": log});
        verdict(after_a_commit(json!([["S1", fields]])).set("crashes", 1))
    };
    assert_eq!(restart(log("a1")).0, "holds");
    assert_eq!(restart(log("")), ("committed entry on a quorum", 6));
}

#[test]
fn applied_values_have_to_agree_stay_and_be_commands() {
    let run = |lines| verdict(script(json!({"applied": []}), lines));
    let (x, y) = (json!({"applied": ["x"]}), json!({"applied": ["y"]}));
    assert_eq!(run(json!([["S1", {"applied": ["x", 0, null]}], ["S2", x]])), ("holds", 3));
    assert_eq!(run(json!([["S1", x], ["S2", y]])), ("agreement", 2));
    assert_eq!(run(json!([["S1", x], ["S1", {"applied": []}]])), ("stability", 2));
    assert_eq!(run(json!([["S1", {"applied": [1]}]])), ("validity", 1));
    assert_eq!(run(json!([["S1", {"applied": [{"command": 1}]}]])), ("validity", 1));
    assert_eq!(run(json!([["S1", {"applied": [0, null]}]])).0, "inconclusive");
}

#[test]
fn a_log_without_terms_gets_two_commands_on_which_to_disagree() {
    let check = Check::answering(|declaration| {
        Box::new(move |line| {
            let question: Value = serde_json::from_str(line).expect("JSON");
            let applied = Vec::from_iter(question["message"]["ClientCommand"]["command"].as_u64());
            let answer = json!({"state": {"applied": applied}});
            if question["do"] == "begin" { declaration.to_string() } else { answer.to_string() }
        })
    });
    assert_eq!(verdict(check.set("crashes", 0).skip("stability")), ("agreement", 2));
}

#[test]
fn an_adapter_can_have_invariants_of_one_server_and_of_all() {
    let claims = |small, owners| json!({"invariants": {"small": small, "one owner": owners}});
    let run = |lines| verdict(script(claims(true, json!({})), lines));
    let owns = |key: &str, owner| claims(true, json!({key: owner}));
    assert_eq!(
        run(json!([["S1", owns("a", 1)], ["S2", owns("b", 2)], ["S3", owns("a", 1)]])),
        ("holds", 4)
    );
    assert_eq!(
        run(json!([["S1", owns("a", 1)], ["S1", owns("b", 1)], ["S2", owns("a", 2)]])),
        ("one owner", 3)
    );
    assert_eq!(run(json!([["S2", claims(false, Value::Null)]])), ("small", 1));
}

#[test]
fn without_a_leader_or_a_commit_the_verdict_is_not_holds() {
    let first = json!({"currentTerm": 0, "Role": "follower", "log": [], "commit": 0});
    let outcome = script(first, json!([["S1", {"Role": "leader"}]])).run().expect("a verdict");
    assert_eq!(
        outcome.to_string(),
        "inconclusive in 2 states; `an entry is committed` is never reached"
    );
    let unchecked: Vec<_> =
        outcome.facts.unchecked.iter().map(|one| (one.name, one.lacks.join(" "))).collect();
    let expected = [
        ("agreement", "applied"),
        ("validity", "applied"),
        ("stability", "applied"),
        ("linearizability", "clients"),
    ];
    assert_eq!(unchecked, expected.map(|(name, lacks)| (name, lacks.to_owned())));
}

/// Returns a register whose primary S1 acknowledges a write at once, and sends it to S2. `reader` answers reads.
fn register(reader: &'static str, offset: u64) -> Check {
    let check = toy(move |value, question| {
        let (me, message, mut sent) = (&question["at"], &question["message"], Vec::new());
        let reply = |reply| json!({"to": "client", "message": {"ClientReply": reply}});
        if let Some(command) = message["ClientCommand"]["command"].as_u64().filter(|_| me == "S1") {
            *value = command.into();
            sent =
                vec![json!({"to": "S2", "message": command}), reply(json!({"command": command}))];
        } else if let Some(read) = message["ClientRead"]["read"].as_u64().filter(|_| me == reader) {
            sent = vec![reply(json!({"read": read + offset, "value": value}))];
        } else if message.is_number() {
            *value = message.clone();
        }
        json!({"state": {"value": value}, "sent": sent})
    });
    check.declare("clients", "register").set("commands", 2).set("reads", 2)
}

#[test]
fn a_stale_read_is_not_linearizable() {
    assert_eq!(verdict(register("S1", 0)).0, "holds");
    assert_eq!(verdict(register("S3", 0).skip("no-error")), ("linearizability", 3));
    assert_eq!(verdict(register("S1", 1)), ("linearizability", 3));
    let text = register("S2", 0).run().expect("a verdict").to_string();
    assert!(text.contains("no order of the operations explains these answers.\n"), "{text}");
}

#[test]
fn equal_applied_indexes_need_equal_states() {
    let machine =
        |index: u64, sum: u64| json!({"applied": {"index": index, "state": {"sum": sum}}});
    let run = |last: Value| {
        script(machine(0, 0), json!([["S1", machine(1, 5)], ["S1", machine(2, 7)], ["S2", last]]))
    };
    assert_eq!(verdict(run(machine(1, 5))).0, "holds");
    assert_eq!(verdict(run(machine(3, 5))).0, "holds");
    assert_eq!(verdict(run(machine(1, 7))), ("agreement", 3));
    assert_eq!(verdict(run(machine(1, 7)).skip("agreement").invariant("any", |_| true)).0, "holds");
    assert!(error(run(json!({"applied": []}))).contains("a list in some answers"));
    assert!(error(run(json!({"applied": {"sum": 5}}))).contains("with its applied index"));
}

#[test]
fn a_repeated_command_is_a_remark_unless_it_breaks_a_promise() {
    let run = |applied: Value| {
        script(json!({"applied": []}), json!([["S1", {"applied": applied}]])).skip("validity")
    };
    let promised = |applied| verdict(run(applied).declare("at_most_once", true)).0;
    assert_eq!(
        [promised(json!([1, 2, 1])), promised(json!([1, 0, 2, 0]))],
        ["at most once", "holds"]
    );
    let outcome = run(json!([1, 2, 1])).run().expect("a verdict");
    assert!(
        outcome.violated().is_none() && outcome.facts.remarks.concat().contains("applied twice")
    );
}

#[test]
fn a_pass_on_connections_that_never_break_says_so() {
    let is_named = |disconnects: u8| {
        let check = script(json!({"applied": []}), json!([["S2", {"applied": ["a"]}]]));
        let check = check.declare("network", "ordered").set("disconnects", disconnects);
        check.run().expect("a verdict").facts.not_explored.contains(&"broken connections")
    };
    assert_eq!([is_named(0), is_named(1)], [true, false]);
}
