//! Changes the answers of a correct model, as adapters do that show less, or whose servers differ.

use std::time::Duration;

use checker::{Verdict, Watch};
use drive::{
    Adapter, Defect, DriveResult, Error, Fault, ModelAdapter, Options, Repeated, Topic, Walks,
};
use registry::Request;
use serde_json::{Value, json};
use testing::slow_test_sample::seeds;

use crate::servers::{allowing, drive, instance, request};

/// Drives Raft with one term, which has all kinds of events but few questions.
fn raft(options: &Options, change: impl FnMut(&Value, &mut Value)) -> DriveResult {
    let request = Request { set: vec![("terms".into(), "1".into())], ..request("small", None) };
    let model = instance("raft", &request).expect("an instance");
    drive(&*model, &*model, options, change)
}

fn sent(answer: &mut Value) -> &mut Vec<Value> {
    answer["sent"].as_array_mut().expect("a list")
}

fn remove(object: &mut Value, field: &str) {
    object.as_object_mut().map(|fields| fields.remove(field));
}

fn sentences(report: &DriveResult) -> Vec<&str> {
    let differences = report.failure.iter().flat_map(|failure| &failure.differences);
    differences.map(|difference| difference.sentence.as_str()).collect()
}

#[test]
fn parts_that_an_adapter_leaves_out_are_not_judged() {
    let changes: [fn(&mut Value); 7] = [
        |answer| remove(answer, "sent"),
        |answer| remove(answer, "state"),
        |answer| answer["state"] = json!({"own": 1}),
        |answer| sent(answer).iter_mut().for_each(|one| remove(one, "message")),
        |answer| sent(answer).iter_mut().for_each(|one| *one = json!({"to": one["to"], "own": 1})),
        |answer| sent(answer).reverse(),
        |answer| {
            for one in sent(answer) {
                one["message"] =
                    json!(one["message"].as_object().and_then(|fields| fields.keys().next()));
            }
        },
    ];
    for (index, change) in changes.into_iter().enumerate() {
        let report = raft(&Options::default(), |_, answer| change(answer));
        assert_eq!(report.verdict(), Verdict::Holds, "{index}: {report:?}");
    }
    let fields = raft(&Options::default(), |_, answer| {
        answer["state"] = json!({"current_term": answer["state"]["current_term"], "vote": 1});
    });
    let fields = fields.tally.fields();
    assert_eq!(
        Vec::from_iter(fields.left_out),
        ["commit_index", "last_applied", "log", "role", "voted_for"]
    );
    assert_eq!(Vec::from_iter(fields.unknown), ["vote"]);
}

#[test]
fn a_kind_of_event_without_any_comparison_leaves_the_verdict_open() {
    let report = raft(&Options::default(), |question, answer| {
        if question["do"] == "restart" {
            *answer = json!({"state": {"own": 1}});
        }
    });
    assert_eq!(
        (report.verdict(), report.tally.unjudged()),
        (Verdict::Inconclusive, vec!["restart"])
    );
}

#[test]
fn each_id_comes_back_with_its_message_and_at_most_once() {
    let mut in_flight = Vec::new();
    let report = raft(&Options::default(), |question, answer| {
        if question["do"] == "begin" {
            in_flight.clear();
        } else if question["do"] == "deliver" {
            let [from, to, id, message] =
                ["from", "at", "id", "message"].map(|field| &question[field]);
            let expected = json!({"from": from, "to": to, "id": id, "message": message});
            let index =
                in_flight.iter().position(|sent| *sent == expected).expect("a message in flight");
            in_flight.remove(index);
        }
        in_flight.extend(sent(answer).clone());
    });
    assert!(report.verdict() == Verdict::Holds && report.stale_deliveries > 0);
}

#[test]
fn a_missing_message_is_a_difference_and_if_allowed_ends_the_paths_that_need_it() {
    let silent = |_: &Value, answer: &mut Value| {
        sent(answer).retain(|one| one["message"].get("AppendReply").is_none())
    };
    let report = raft(&Options::default(), silent);
    assert_eq!(
        sentences(&report),
        [
            "S2 sends no AppendReply to S1, but the model sends AppendReply(term 1, success true, match_index 0)"
        ]
    );
    let report = raft(&allowing("missing AppendReply"), silent);
    assert_eq!(report.verdict(), Verdict::Inconclusive);
    assert_eq!(report.never_sent["AppendReply"], report.paths.ended_early);
    assert_eq!(report.unreached.values().sum::<u64>(), report.questions - report.asked);
    assert!(report.unreached["deliver AppendReply"] > 0);
    // Other paths have reached every request for a vote, except the one to a leader that has committed its entry.
    assert_eq!(report.unreached["deliver RequestVote"], 1, "{:?}", report.unreached);
}

#[test]
fn a_missing_answer_that_no_path_needs_changes_no_verdict() {
    let report = raft(&allowing("missing VoteReply after stale RequestVote"), |_, answer| {
        sent(answer).retain(|one| one["message"]["VoteReply"]["granted"] != false);
    });
    assert_eq!((report.verdict(), report.tally.allowed.len()), (Verdict::Holds, 1));
}

#[test]
fn a_rule_ignores_a_field_or_stops_the_path_or_lets_another_message_take_its_place() {
    let wrong = |_: &Value, answer: &mut Value| {
        for reply in sent(answer).iter_mut().filter_map(|one| one["message"].get_mut("AppendReply"))
        {
            reply["match_index"] = json!(9);
        }
    };
    for (rules, verdict) in [
        ("ignore match_index\nignore AppendReply.term\nmissing AppendReply", Verdict::Violated),
        ("ignore AppendReply.match_index after RequestVote", Verdict::Violated),
        ("ignore AppendReply.match_index", Verdict::Holds),
        ("ignore AppendReply after AppendEntries", Verdict::Holds),
        ("stop AppendReply.match_index", Verdict::Inconclusive),
        ("missing AppendReply\nextra AppendReply", Verdict::Inconclusive),
    ] {
        assert_eq!(raft(&allowing(rules), wrong).verdict(), verdict, "{rules}");
    }
}

/// Each seed changes the answers to some kinds of events in one of four ways.
#[test]
fn suggested_rules_allow_all_differences_of_the_next_run() {
    for seed in seeds("suggestions", 40, 10) {
        let change = |question: &Value, answer: &mut Value| {
            let length = question["message"].to_string().len() as u64;
            match fastrand::Rng::with_seed(seed ^ length << 32).u8(..6) {
                _ if question["do"] == "begin" => {}
                0 => drop(sent(answer).pop()),
                1 => sent(answer).push(json!({"to": "S1", "message": "Ping #1"})),
                2 => answer["state"] = json!({"log": [7]}),
                3 => sent(answer).iter_mut().for_each(|one| one["to"] = json!("S3")),
                _ => {}
            }
        };
        let options = Options { suggest: true, ..Options::default() };
        let first = raft(&options, change);
        assert_eq!(first.failure.is_some(), first.suggestions.count() > 0);
        let second = raft(&allowing(&first.suggestions.text(&options.allowed)), change);
        assert!(second.failure.is_none(), "seed {seed}: {:?}", second.failure);
    }
}

#[test]
fn the_order_of_messages_counts_only_on_ordered_links() {
    let model = instance("zab", &request("conflict", None)).expect("an instance");
    let reversed =
        |rules| drive(&*model, &*model, &allowing(rules), |_, answer| sent(answer).reverse());
    let failure = reversed("").failure.expect("a failure");
    assert_eq!(failure.differences[0].topic, Topic::Order, "{failure:?}");
}

#[test]
fn a_failure_that_changes_when_it_is_run_again_is_called_so() {
    let mut restarts = 0;
    let report = raft(&Options::default(), |question, answer| {
        restarts += u32::from(question["do"] == "restart");
        if question["do"] == "restart" && restarts == 3 {
            answer["state"]["current_term"] = json!(9);
        }
    });
    let repeated = report.failure.map(|failure| failure.repeated);
    assert_eq!(repeated, Some(Repeated::Changed("no step differed from the model".to_owned())));
}

/// The servers differ only after one sequence of steps, whatever their states are then.
#[test]
fn random_walks_find_what_depends_on_more_than_the_state_and_a_seed_repeats_them() {
    let run = |walks, seed| {
        let (mut options, mut asked) = (Options::default(), Vec::new());
        (options.walks, options.seed) = (walks, seed);
        raft(&options, |question, answer| {
            asked.push(question["at"].clone());
            asked.retain(|_| question["do"] != "begin");
            if asked == ["S3", "S3", "S2", "S1", "S3"] {
                answer["state"] = json!({"commit_index": 9});
            }
        })
    };
    assert_eq!(run(None, 0).verdict(), Verdict::Holds);
    let [first, second] = [(); 2].map(|()| run(Some(Walks::Count(2000)), 0));
    assert_eq!(first.failure.map(|failure| failure.path.len()), Some(5));
    assert_eq!((first.walks, first.walks.differing), (second.walks, 1));
}

/// A correct model that accepts `start`. It fails, or is interrupted, at the question with a certain number.
struct Disturbed<'a> {
    servers: ModelAdapter<'a>,
    asked: u64,
    at: u64,
    interrupts: Option<&'a Watch>,
}

impl Adapter for Disturbed<'_> {
    fn ask(&mut self, question: &Value) -> Result<Value, Fault> {
        self.asked += 1;
        match self.interrupts {
            _ if question["do"] == "start" => return Ok(json!({})),
            _ if self.asked != self.at => {}
            Some(watch) => watch.interrupt(),
            None => return Ok(json!({"error": "a race"})),
        }
        self.servers.ask(question)
    }

    fn reset(&mut self) {}
}

#[test]
fn neither_a_single_failure_nor_an_interrupt_at_any_question_passes() {
    let model = instance("raft", &request("lone-server", None)).expect("an instance");
    let options = Options { walks: Some(Walks::Count(2)), ..Options::default() };
    let run = |at, interrupts: bool| {
        let watch = Watch::new();
        let servers = ModelAdapter::new(model.handlers());
        let mut adapter =
            Disturbed { servers, asked: 0, at, interrupts: interrupts.then_some(&watch) };
        let report = drive::drive(&*model, &mut adapter, &options, &watch).expect("a report");
        (report.verdict(), adapter.asked)
    };
    let (verdict, questions) = run(0, false);
    assert_eq!(verdict, Verdict::Holds);
    for at in 1..questions {
        assert_eq!(run(at, false).0, Verdict::Violated, "{at}");
        assert_eq!(run(at, true).0, Verdict::Inconclusive, "{at}");
    }
}

#[test]
fn walks_for_a_time_have_a_least_number() {
    let options = Options { walks: Some(Walks::Time(Duration::ZERO)), ..Options::default() };
    assert_eq!(raft(&options, |_, _| {}).walks.count(), 100);
}

/// Replaces a random part of a value by a random value.
fn damage(value: &mut Value, random: &mut fastrand::Rng) {
    let parts: Vec<&mut Value> = match value {
        Value::Array(items) => items.iter_mut().collect(),
        Value::Object(fields) => fields.values_mut().collect(),
        _ => Vec::new(),
    };
    if let Some(part) = random.choice(parts).filter(|_| random.u8(..5) > 0) {
        return damage(part, random);
    }
    let others =
        json!([null, -1, 1.5, "", "S9", "a\n# b", [], [[]], {}, {"": {}}, {"0": 1, "1.": null}]);
    *value = others[random.usize(..11)].clone();
}

#[test]
fn damaged_answers_lead_to_a_verdict_or_an_error_and_to_rules_that_can_be_read() {
    struct Damaged<'a>(ModelAdapter<'a>, fastrand::Rng);
    impl Adapter for Damaged<'_> {
        fn ask(&mut self, question: &Value) -> Result<Value, Fault> {
            let mut answer = self.0.ask(question)?;
            if self.1.u8(..8) == 0 {
                damage(&mut answer, &mut self.1);
            }
            Ok(answer)
        }

        fn reset(&mut self) {}
    }
    let model = instance("raft", &request("lost-entries", None)).expect("an instance");
    let options = Options { suggest: true, ..Options::default() };
    for seed in seeds("damaged answers", 2000, 20) {
        let servers = ModelAdapter::new(model.handlers());
        let mut adapter = Damaged(servers, fastrand::Rng::with_seed(seed));
        match drive::drive(&*model, &mut adapter, &options, &Watch::new()) {
            Ok(report) => {
                let rules = allowing(&report.suggestions.text(&options.allowed)).allowed.0;
                assert_eq!(rules.len(), report.suggestions.count(), "seed {seed}");
                let test = report.failure.map(|failure| drive::exported_test(&failure, &[]));
                let story = test
                    .iter()
                    .flat_map(|test| test.lines().skip(10).take_while(|line| !line.is_empty()));
                assert!(story.into_iter().all(|line| line.starts_with('#')), "seed {seed}");
            }
            Err(error) => assert!(
                matches!(
                    error,
                    Error::Adapter {
                        fault: Fault::Unreadable { defect: Defect::WrongForm(_), .. },
                        ..
                    }
                ),
                "{error}"
            ),
        }
    }
}
