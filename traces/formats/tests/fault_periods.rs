//! Tests that faults get their ends from the recording, whatever name the repair has.

use formats::{Options, Source, read};
use history::{Clock, FaultPeriod};

/// Reads faults from lines `name, detail, second`. Returns their names and spans in seconds.
fn spans(lines: &[(&str, &str, u64)]) -> Vec<String> {
    let line = |(name, detail, at): &(&str, &str, u64)| {
        format!(
            "{{:process :nemesis, :type :info, :f :{name}, :value {detail}, :time {at}000000000}}\n"
        )
    };
    let text: String = lines.iter().map(line).collect();
    let options = Options { clock: Some(Clock::Nanoseconds), ..Options::default() };
    let history = read([Source::bytes("faults.edn", text)], &options).expect("faults");
    let second = |time: u64| time / 1_000_000_000;
    let fault_periods = history.fault_periods();
    let told = fault_periods.iter().map(|one| {
        let end = one.to.map_or("?".to_owned(), |to| second(to).to_string());
        format!("{} {}-{end}", one.name, second(one.from))
    });
    told.collect()
}

#[test]
fn a_repair_ends_only_its_own_kind_of_fault() {
    assert_eq!(spans(&[("partition", "\"n1\"", 1), ("heal", "nil", 4)]), ["partition 1-4"]);
    assert_eq!(spans(&[("pause", "[\"n1\"]", 1), ("resume", "nil", 2)]), ["pause 1-2"]);
    let both = [("start-kill", "nil", 1), ("start-partition", "nil", 2), ("stop-kill", "nil", 3)];
    assert_eq!(spans(&both), ["start-kill 1-3", "start-partition 2-?"]);
}

#[test]
fn starting_a_node_ends_only_faults_of_this_node() {
    let lines = [
        ("kill", "{\"n1\" :killed}", 1),
        ("kill", "{\"n2\" :killed}", 2),
        ("start", "{\"n1\" :started}", 3),
    ];
    assert_eq!(spans(&lines), ["kill 1-3", "kill 2-?"]);
    // Nodes that were killed in one line can be started one by one.
    let lines =
        [("kill", "[\"n1\" \"n2\" \"n3\"]", 1), ("start", "\"n1\"", 3), ("start", "[\"n2\"]", 5)];
    assert_eq!(spans(&lines), ["kill 1-3", "kill 1-5", "kill 1-?"]);
    let all = [lines[0], ("start", ":all", 5)];
    assert_eq!(spans(&all), ["kill 1-5"]);
}

#[test]
fn repeated_lines_do_not_end_a_fault_twice() {
    // Jepsen writes a line when the nemesis begins to work, and another one when it is done.
    let lines = [
        ("start", "nil", 1),
        ("start", "\"Cut off n1\"", 2),
        ("stop", "nil", 5),
        ("stop", "\"fully connected\"", 6),
        ("start", "nil", 8),
    ];
    assert_eq!(spans(&lines), ["start 1-5", "start 2-5", "start 8-?"]);
}

#[test]
fn a_grudge_says_who_was_cut_off_from_whom() {
    let cuts =
        |detail| FaultPeriod { name: "start", detail: Some(detail), from: 0, to: None }.cuts();
    for (detail, expected) in [
        (r#"[:isolated {"n3" #{"n1"}, "n1" #{"n3" "n2"}, "n2" #{"n1"}}]"#, "n1 cut off from n2 n3"),
        (
            "Cut off [:n3 #[:n4 :n1], :n2 #[:n4 :n1], :n4 #[:n3 :n2], :n1 #[:n3 :n2]]",
            "n1 n4 cut off from n2 n3",
        ),
        (r#"["isolated",{"n1":["n2"],"n2":["n1"],"n3":[]}]"#, "n1 cut off from n2"),
        (r#"[:isolated {"n1" #{"n2"}}]"#, "n1 deaf to n2"),
        (
            "{:a #{:b}, :b #{:a :c}, :c #{:b :d}, :d #{:c}}",
            "a cut off from b; b cut off from c; c cut off from d",
        ),
    ] {
        assert_eq!(cuts(detail).as_deref(), Some(expected), "{detail}");
    }
    for other in
        ["n1", r#"[:killed ["n1"]]"#, r#"{"n1" :killed}"#, r#"[["n1"],["n2"]]"#, "]}[{", ""]
    {
        assert_eq!(cuts(other), None, "{other}");
    }
}
