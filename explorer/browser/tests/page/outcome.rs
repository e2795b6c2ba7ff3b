//! Tests that a page has the verdict of its command, and one time axis for a history and the logs of its servers.

use std::fs;
use std::path::Path;

use quorate_browser::{Browser, Explorer, run_program, with_browser};
use serde_json::{Value, json};

use crate::home_page_to_branch::choose_file;
use crate::readability::assert_readable;
use crate::report::{changed, open, report};
use crate::{assert_no_errors, count, looks, set_look, texts};

const LOG: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/page/elections.log");

/// The midnight before the elections in [`LOG`], in Unix seconds. The second one is won 4.038 s later.
const MIDNIGHT: u64 = 1_772_323_200;

/// Writes logs that conform, and a history in which a fault and a read begin with the second leader. The read is stale
/// unless it returns 2.
fn write_recording(folder: &Path, read: u32) {
    let history = format!(
        r#"{{"schema":1,"clock":"ns"}}
{{"process":0,"f":"write","value":1,"type":"ok","invoke":1000000000,"return":2100000000}}
{{"process":0,"f":"write","value":2,"type":"ok","invoke":2200000000,"return":2300000000}}
{{"process":"nemesis","f":"kill","value":"n1","invoke":4038000000,"return":7000000000}}
{{"process":1,"f":"read","result":{read},"type":"ok","invoke":4038000000,"return":5000000000}}
"#
    );
    fs::create_dir(folder.join("run")).expect("a folder");
    fs::write(folder.join("run/history.jsonl"), history).expect("it is written");
    fs::copy(LOG, folder.join("run/etcd.log")).expect("it is copied");
}

fn recording_report(folder: &Path, read: u32) -> String {
    write_recording(folder, read);
    report(folder, &["validate", "--protocol", "raft", "run"])
}

/// Asserts that each view has the violation as its headline, and each verdict once.
async fn assert_violation_leads(browser: &Browser) {
    assert_eq!(browser.text(".parts-switch .on").await, "History");
    for (part, evidence) in
        [("history", "g.bar.core"), ("leaders", ".role-lane"), ("steps", ".row")]
    {
        browser.click(&format!("[data-part={part}]")).await;
        browser.until(&format!("document.querySelector('{evidence}') !== null")).await;
        assert!(browser.text("h1").await.contains("not linearizable"), "{part}");
        let head = browser.text(".bad[data-verdict=violated]").await;
        for verdict in ["not linearizable", "conforms to raft"] {
            assert_eq!(head.matches(verdict).count(), 1, "{part}: {head}");
        }
    }
}

#[test]
fn the_worst_verdict_leads_in_a_report_on_a_server_in_an_upload_and_in_an_export() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        open(browser, folder.path(), &recording_report(folder.path(), 1)).await;
        assert_violation_leads(browser).await;
        assert_no_errors(browser, "file:", None).await;
        let run = folder.path().join("run").display().to_string();
        let explorer = Explorer::start(&["--protocol", "raft", &run]);
        browser.goto(&explorer.page("")).await;
        assert_violation_leads(browser).await;
        choose_file(browser, &explorer, &format!("{run}/history.jsonl\n{run}/etcd.log")).await;
        assert_violation_leads(browser).await;
        browser.click(".menu > button").await;
        browser.click("[data-format=html]").await;
        let exported = fs::read_to_string(browser.downloaded("html").await).expect("a text");
        assert_no_errors(browser, explorer.address(), None).await;
        open(browser, folder.path(), &exported).await;
        assert_violation_leads(browser).await;
    });
}

/// Returns where the read begins on the screen, and asserts that its dot, the fault and the second leader are there.
async fn common_place(browser: &Browser) -> f64 {
    let edge = |selector: &str, index: i32, side: &str| {
        format!(
            "[...document.querySelectorAll('{selector}')].at({index}).getBoundingClientRect().{side}"
        )
    };
    let edges = [
        edge("g.bar > path:first-child", -1, "left"),
        edge(".latency-picture .dots.of-ok", 0, "right"),
        edge(".axis .fault rect", 0, "left"),
        edge(".reign", 1, "left"),
    ];
    let places = browser.js(&format!("[{}]", edges.join(","))).await;
    let places: Vec<f64> = serde_json::from_value(places).expect("numbers");
    assert!(places.iter().all(|place| (place - places[0]).abs() < 2.0), "{places:?}");
    places[0]
}

#[test]
fn faults_leaders_latency_and_operations_move_together_if_the_clocks_allow_it() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let report = recording_report(folder.path(), 2);
        let with_clock = |clock: Value| changed(&report, |content| content["logs_clock"] = clock);
        open(browser, folder.path(), &with_clock(json!(MIDNIGHT))).await;
        browser.click(".latency-head .plain").await;
        let before = common_place(browser).await;
        browser.keys("+++").await;
        browser.key(fantoccini::key::Key::Left).await;
        assert!(common_place(browser).await > before + 50.0);
        assert_readable(browser, "one time axis").await;
        // Logs without dates, as those with a virtual clock.
        open(browser, folder.path(), &with_clock(json!(0)).replace("2026-03-01 ", "")).await;
        browser.click(".latency-head .plain").await;
        common_place(browser).await;
        let misfits = [
            (Value::Null, "no common clock"),
            (json!(MIDNIGHT + 3600), "another time"),
            (json!(MIDNIGHT - 3600), "another time"),
        ];
        for (clock, why) in misfits {
            open(browser, folder.path(), &with_clock(clock)).await;
            assert!(browser.text(".apart").await.contains(why));
            assert_eq!(count(browser, ".reign").await, 0);
        }
        assert_no_errors(browser, "file:", None).await;
    });
}

#[test]
fn a_linearizable_history_does_not_hide_an_inconclusive_outcome() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let report = changed(&recording_report(folder.path(), 2), |content| {
            let outcome = &mut content["outcome"];
            outcome["verdict"] = json!("inconclusive");
            outcome["headline"] = json!("run: unfinished");
            outcome["not_checked"] = json!(["n1 got no final reads"]);
            outcome["warnings"] = json!(["<a> and <b> look independent"]);
        });
        open(browser, folder.path(), &report).await;
        assert_eq!(
            browser.text(".undecided[data-verdict=inconclusive] h1").await.trim(),
            "run: unfinished"
        );
        assert_eq!(
            texts(browser, ".notice, h1, .not-checked").await,
            [
                "<a> and <b> look independent",
                "run: unfinished",
                "Not checked: n1 got no final reads"
            ]
        );
        for look in looks() {
            set_look(browser, look).await;
            assert_readable(browser, "an inconclusive outcome").await;
        }
    });
}

#[test]
fn a_green_check_has_a_page_and_a_suspicion_is_no_violation() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let green = report(folder.path(), &["check", "raft", "--scope", "small"]);
        open(browser, folder.path(), &green).await;
        assert!(browser.text(".good[data-verdict=holds] h1").await.contains("raft"));
        assert!(count(browser, ".checks .verdict-holds").await > 0);
        browser.size(390, 844).await;
        assert_readable(browser, "an outcome alone").await;
        browser.size(1280, 800).await;
        // Without a part of the dump, the livelock of this adapter cannot be proven.
        let adapters =
            Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/implementations/adapters");
        for name in ["serving.py", "wedged.py"] {
            let code = fs::read_to_string(adapters.join(name)).expect("an adapter");
            fs::write(folder.path().join(name), code.replace(r#", "dump": self.ready"#, ""))
                .expect("it is written");
        }
        let simulate =
            ["simulate", "--runs", "40", "--report", "s.html", "--", "python3", "wedged.py"];
        run_program(&simulate, folder.path());
        browser.goto(&format!("file://{}/s.html", folder.path().display())).await;
        assert!(
            browser
                .text(".undecided[data-verdict=inconclusive] h1")
                .await
                .starts_with("Inconclusive")
        );
        assert_eq!(texts(browser, ".to-violation").await, ["Suspicion"]);
        let page = browser.text("main").await;
        assert!(!page.contains("broken") && !page.contains("violated"), "{page}");
        assert_readable(browser, "a suspicion").await;
        assert_no_errors(browser, "file:", None).await;
    });
}

#[test]
fn a_loop_that_luck_leaves_is_no_violation() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let report = report(folder.path(), &["check", "raft", "--network", "chained"]);
        open(browser, folder.path(), &report).await;
        assert_eq!(browser.text(".good[data-verdict=holds]").await.matches("with luck").count(), 1);
        assert_eq!(texts(browser, ".to-violation").await, ["Loop"]);
        assert!(!browser.text("main").await.contains("violated"));
    });
}

#[test]
fn fields_decide_which_checks_are_listed_and_an_outcome_without_them_opens() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let report = recording_report(folder.path(), 1);
        let checks = json!([
            {"name": "a", "verdict": "holds", "summary": "other words", "in_headline": true},
            {"name": "b", "verdict": "holds", "summary": "fine", "names_subject": true},
            {"name": "old", "verdict": "holds", "summary": "holds"},
        ]);
        let outcome = json!({
            "verdict": "holds", "headline": "fine", "warnings": [], "not_checked": [], "checks": checks,
        });
        let alone = json!({"kind": "outcome", "outcome": outcome});
        open(browser, folder.path(), &changed(&report, |content| *content = alone)).await;
        assert_eq!(texts(browser, ".checks li").await, ["fine", "old: holds"]);

        let released = include_str!("../../../../tests/released/80eaaa1e/page-of-recording.json");
        let released = serde_json::from_str(released).expect("JSON");
        open(browser, folder.path(), &changed(&report, |content| *content = released)).await;
        assert!(browser.text(".bad h1").await.contains("not linearizable"));
        assert_no_errors(browser, "file:", None).await;
    });
}
