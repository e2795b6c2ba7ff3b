//! The rule: what a page shows or exports is all of what it claims, and belongs to the file that it names.

use std::fs;
use std::path::Path;

use fantoccini::key::Key;
use quorate_browser::{Browser, Explorer, with_browser};
use serde_json::Value;

use crate::pictures::assert_rows_are_whole;
use crate::report::{changed, open, report};
use crate::trace_page::search;
use crate::views::{
    VERDICTS, WITH_LOGS, exported, generated, judge, key_row, shown, transactions, upload,
    wait_for, wait_until_shown, with_two_violations,
};
use crate::{SEEDED, count, save_counterexample, texts};

/// Exports the page as HTML and opens it. Asserts that it has the same verdicts after the JavaScript `choice` has
/// chosen the same violation. Returns its content.
async fn assert_export_agrees(browser: &Browser, folder: &Path, choice: &str) -> Value {
    let verdicts = shown(browser, VERDICTS).await;
    let file = exported(browser, "html", "html", folder).await;
    browser.goto(&format!("file://{}", file.display())).await;
    wait_for(browser, ".verdict").await;
    browser.js(choice).await;
    wait_until_shown(browser, VERDICTS, &verdicts).await;
    let mut content = Value::Null;
    changed(&fs::read_to_string(file).expect("a page"), |all| content = all.take());
    content
}

#[test]
fn an_export_has_the_verdicts_of_its_page() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let (of_transactions, path) =
            (transactions(folder.path()), save_counterexample(folder.path(), &SEEDED));
        for opened in [&[&*of_transactions][..], &[&path], &["--protocol", "raft", WITH_LOGS]] {
            let explorer = Explorer::start(opened);
            browser.goto(&explorer.page("")).await;
            assert_export_agrees(browser, folder.path(), "null").await;
        }
    });
}

#[test]
fn an_export_has_the_judged_keys_and_all_operations_of_those_with_a_violation() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        for operations in [1000, 60_000] {
            let explorer = Explorer::start(&[&with_two_violations(folder.path(), operations)]);
            browser.goto(&explorer.page("")).await;
            judge(browser, "7", "linearizable").await;
            judge(browser, "late", "not linearizable").await;
            let text = fs::read_to_string(exported(browser, "text", "txt", folder.path()).await);
            let text = text.expect("a text");
            for line in ["0: not linearizable", "7: linearizable", "C  read = 1 (process 999"] {
                assert!(text.contains(line), "{line} is not in: {text}");
            }
            let choice = format!("{}.querySelector('button').click()", key_row("late"));
            let history = &assert_export_agrees(browser, folder.path(), &choice).await["history"];
            let list = |name: &str| history[name].as_array().expect("a list").iter();
            for key in list("keys").filter(|key| key["key"] == "0" || key["key"] == "late") {
                let has = list("operations").filter(|one| one["key"] == key["key"]).count();
                assert_eq!(key["operations"], has, "{key}");
            }
        }
    });
}

#[test]
fn home_and_end_show_operations_and_an_export_has_those_around_them() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = generated(folder.path(), "correct.jsonl", "--operations 51000 --keys 20");
        let explorer = Explorer::start(&[&file]);
        browser.goto(&explorer.page("#/history?from=9000&to=9040")).await;
        let mut before = shown(browser, ".window").await;
        for key in [Key::Home, Key::End] {
            browser.key(key).await;
            let window = shown(browser, ".window").await;
            assert!(window != before && !window.to_string().contains('-'), "{window}");
            assert!(count(browser, "g.bar").await > 3, "{window}");
            before = window;
        }
        browser.js(&format!("{}.querySelector('button').click()", key_row("7"))).await;
        let history = &assert_export_agrees(browser, folder.path(), "null").await["history"];
        let operations = history["operations"].as_array().expect("a list");
        let keys = history["keys"].as_array().expect("a list");
        let whole = &keys.iter().find(|key| key["key"] == "7").expect("the key")["operations"];
        assert_eq!(*whole, operations.iter().filter(|one| one["key"] == "7").count());
        assert!(operations.iter().any(|one| one["id"] == 50_999), "the chart has the last one");
    });
}

#[test]
fn a_page_of_transactions_finds_keys_and_names_and_has_all_anomalies() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let arguments = "--object list-append --operations 51000 --keys 8";
        let small = transactions(folder.path());
        for file in [&generated(folder.path(), "large.jsonl", arguments), &small] {
            let explorer = Explorer::start(&[file]);
            browser.goto(&explorer.page("")).await;
            wait_for(browser, ".history-bar").await;
            let text = fs::read_to_string(file).expect("a history");
            let uses_key =
                |line: &&str| line.contains("\"r\",10,") || line.contains("\"append\",10,");
            let expected = format!(" {} matches", text.lines().filter(uses_key).count());
            search(browser, ".history-bar input", "key 10").await;
            let found = format!(" {}", shown(browser, ".matches").await.as_str().expect("a text"));
            assert!(found.ends_with(&expected) && expected != " 0 matches", "{found}, {expected}");
        }
        search(browser, ".history-bar input", "T1").await;
        assert_eq!(shown(browser, ".matches").await, "1 match");

        let told = quorate_browser::run_program(&["validate", &small], folder.path()).stdout;
        let told = String::from_utf8_lossy(&told);
        let told = Vec::from_iter(told.lines().filter_map(|line| line.strip_prefix("  - ")));
        let listed = texts(browser, ".anomalies bdi").await;
        assert!(told.len() > 1 && told.len() == listed.len(), "{told:?}, {listed:?}");
        assert!(
            told.iter().zip(&listed).all(|(line, title)| line.starts_with(title)),
            "{listed:?}"
        );
    });
}

#[test]
fn the_files_of_a_recording_are_uploaded_in_any_order_and_any_subset() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let path = |name: &str| folder.path().join(name).display().to_string();
        generated(folder.path(), "history.jsonl", "--operations 100 --violation stale");
        let fault = r#"{"process":"nemesis","f":"kill","value":"n1","invoke":5,"return":90}"#;
        fs::write(path("faults.jsonl"), fault).expect("it is written");
        for name in ["run.json", "schedule.json", "timeline.json"] {
            fs::write(path(name), "{\n  \"schema\": 1\n}\n").expect("it is written");
        }
        let explorer = Explorer::start(&[]);
        browser.goto(&explorer.page("")).await;
        for (names, said) in [
            ("faults.jsonl history.jsonl", "history.jsonl, faults.jsonl is not linearizable"),
            ("timeline.json history.jsonl schedule.json", "history.jsonl is not linearizable"),
            ("run.json faults.jsonl timeline.json history.jsonl", "is not linearizable"),
            ("run.json faults.jsonl", "whose operations are in history.jsonl"),
        ] {
            let files = Vec::from_iter(names.split(' ').map(path));
            upload(browser, &Vec::from_iter(files.iter().map(String::as_str))).await;
            let text = browser.text(".verdict h1, .notice.bad").await;
            assert!(text.contains(said), "{names}: {text}");
        }
    });
}

#[test]
fn the_logs_in_the_picture_have_what_the_text_says_of_them() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let page = report(folder.path(), &["validate", "--protocol", "raft", WITH_LOGS]);
        open(browser, folder.path(), &page).await;
        browser.click("[data-part=steps]").await;
        wait_for(browser, ".logs").await;
        let text = browser.text(".verdict").await;
        assert!(text.contains("answered by n3 at revision 36 (index 46); revision 51 (index 66)"));
        assert_eq!(texts(browser, ".logs tbody th").await, ["n2", "n1", "n3"]);
        assert_eq!(texts(browser, ".logs thead th:nth-child(5)").await, ["commit"]);
        let commits = texts(browser, ".logs tbody td:nth-child(5)").await;
        let commit = |row: usize| commits[row].parse::<u32>().expect("a number");
        assert!(commit(1) == 66 && (46..66).contains(&commit(2)), "{commits:?}");
    });
}

#[test]
fn a_report_ticks_only_what_was_asked_and_cuts_off_no_mark() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let page = report(folder.path(), &["check", "raft", "--bug", "no-heartbeats"]);
        open(browser, folder.path(), &page).await;
        assert!(browser.text(".checks .verdict-skipped").await.contains("not asked"));

        let design = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/designs/fenced_lock.py");
        let page = report(folder.path(), &["check", design, "--bug", "no-fence"]);
        let what = "lost `voted_for S3` in its restart; it had that since step 3";
        let mark = serde_json::json!([{ "step": 2, "actor": "S1", "what": what }]);
        let page = changed(&page, |content| content["trace"]["witness"]["marks"] = mark);
        open(browser, folder.path(), &page).await;
        let file = exported(browser, "json", "json", folder.path()).await;
        assert!(file.ends_with("fenced-lock-no-fence.json"), "{}", file.display());
        // A mark needs one more line than a lighter font would only in a narrow range of widths.
        for width in (1000..1500).step_by(25) {
            browser.size(width, 900).await;
            wait_for(browser, ".row .culprit").await;
            assert_rows_are_whole(browser).await;
        }
    });
}
