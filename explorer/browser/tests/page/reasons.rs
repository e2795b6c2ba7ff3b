//! Tests that the page of a recording opens with the reason for its verdict, however large the core is.

use std::fs;
use std::path::{Path, PathBuf};

use quorate_browser::{Browser, Explorer, with_browser};
use serde_json::json;

use crate::readability::assert_readable;
use crate::report::{open, report};
use crate::{assert_no_errors, count, is_in_view, screens, set_look, texts};

const REASON: &str = "Stale read: process 3 saw 0 after 9 was acknowledged. \
                      Up to line 247 there is an order; with line 248 there is none: read = 0 (line 247) needs the \
                      value 0, but write 9 (line 245) had returned before, and all 60 operations that wrote 0 had \
                      returned before that one was called.";

/// Writes a recording as Jepsen does, with a tenth of a second between two lines. Its core has 62 operations: 60 writes
/// of 0, a write of 9, and a read of 0. A partition and a killed node overlap at the end.
fn write_recording(folder: &Path) -> PathBuf {
    let line = |process: &str, kind: &str, function: &str, value: &str| {
        format!("{{:process {process}, :type :{kind}, :f :{function}, :value {value}")
    };
    let mut lines = Vec::new();
    for (turn, value) in ["9", "0"].iter().cycle().take(121).enumerate() {
        if turn == 119 {
            let grudge = r#"[:isolated {"n1" #{"n2" "n3"}, "n2" #{"n1"}, "n3" #{"n1"}}]"#;
            lines
                .extend([":one", grudge].map(|to| line(":nemesis", "info", "start-partition", to)));
        }
        if turn == 120 {
            lines.extend(["nil", "\"n3\""].map(|to| line(":nemesis", "info", "kill", to)));
        }
        lines.extend(
            ["invoke", "ok"].map(|kind| line(&(turn % 3).to_string(), kind, "write", value)),
        );
    }
    lines.extend([line("3", "invoke", "read", "nil"), line("3", "ok", "read", "0")]);
    lines.extend(["stop-partition", "start"].map(|name| line(":nemesis", "info", name, "nil")));
    let timed = lines.iter().zip(1..).map(|(line, at)| format!("{line}, :time {at}00000000}}\n"));
    let run = folder.join("etcd/20260101T101500");
    fs::create_dir_all(&run).expect("a folder");
    fs::write(run.join("history.edn"), timed.collect::<String>()).expect("a recording");
    run.join("history.edn")
}

async fn assert_opens_on_the_contradiction(browser: &Browser) {
    browser.until("document.querySelector('g.bar.now.unordered') !== null").await;
    let title = "etcd/20260101T101500/history.edn is not linearizable as a register.";
    assert_eq!(browser.text("h1").await, format!("{title} {REASON}"));
    assert!(is_in_view(browser, "h1").await);
    assert_eq!(browser.text(".step-label").await, "read = 0");
    let rows = texts(browser, ".core-panel > ol.core .event").await;
    assert_eq!(rows, ["60 operations that wrote 0", "write 9", "read = 0"]);
    let mut letters = texts(browser, ".badge-number").await;
    letters.sort();
    assert_eq!(letters, ["A", "B", "C"], "the last write of 0, the write of 9, and the read");
    let faults = texts(browser, ".faults-panel li bdi").await;
    assert_eq!(faults, ["n1 cut off from n2 n3", "kill n3"]);
    assert_eq!(texts(browser, "g.fault text").await, faults, "neither label is covered");
    let ticks = texts(browser, "svg.axis > g:not(.fault) text").await;
    assert!(ticks.iter().all(|tick| tick.starts_with('2') && tick.ends_with(" s")), "{ticks:?}");
    assert!(!ticks.is_empty());
}

async fn assert_shows_states(browser: &Browser) {
    browser.click(".states > button").await;
    browser.until("document.querySelector('.states .misfit') !== null").await;
    let cells = texts(browser, ".states tbody tr:nth-last-child(-n+2) > *").await;
    assert_eq!(cells, ["0", "write 9", "9", "9", "read = 0", "does not fit"]);
}

#[test]
fn a_long_core_opens_on_its_end_with_the_reason_in_the_first_line() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[write_recording(folder.path()).to_str().expect("a name")]);
        for look in screens() {
            set_look(browser, look).await;
            browser.goto(&explorer.page("")).await;
            assert_opens_on_the_contradiction(browser).await;
            assert_shows_states(browser).await;
            assert_readable(browser, "a long core").await;
        }
        browser.click("h1 a:nth-of-type(2)").await;
        assert_eq!(browser.text(".step-label").await, "write 9");
        browser.click(".core-panel > .fold > button").await;
        let core = texts(browser, ".core-panel > .fold .core .event").await;
        assert_eq!(core[core.len() - 3..], ["write 0", "write 9", "read = 0"]);
        let folded = browser.text(".core-panel > .fold > .link-button").await;
        assert_eq!(folded, "42 operations before them");
        browser.click(".core-panel > .fold > .link-button").await;
        assert_eq!(count(browser, ".core-panel > .fold li").await, 62);
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn a_report_has_the_reason_and_the_states_without_a_server() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = write_recording(folder.path());
        let page = report(folder.path(), &["validate", file.to_str().expect("a name")]);
        open(browser, folder.path(), &page).await;
        assert_opens_on_the_contradiction(browser).await;
        assert_shows_states(browser).await;
        assert_no_errors(browser, "file:", None).await;

        let by_time = Explorer::start(&[file.to_str().expect("a name"), "--clock", "time"]);
        browser.goto(&by_time.page("")).await;
        let is_by_time =
            "document.querySelector('h1')?.textContent.includes('Up to the return of')";
        browser.until(is_by_time).await;
        assert_eq!(browser.js("document.querySelectorAll('h1 a').length").await, json!(2));
    });
}

#[test]
fn the_server_asks_a_running_model_for_its_states() {
    with_browser(async |browser| {
        let lock = concat!(env!("CARGO_MANIFEST_DIR"), "/../../examples/own_models/fenced_lock");
        let explorer =
            Explorer::start(&[&format!("{lock}.jsonl"), "--", "python3", &format!("{lock}.py")]);
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelector('g.bar.now.unordered') !== null").await;
        assert!(browser.text("h1").await.contains("not linearizable by your model"));
        browser.click(".states > button").await;
        browser.until("document.querySelector('.states .misfit') !== null").await;
        let cells = texts(browser, ".states tbody tr:last-child > *").await;
        assert!(cells[0].contains(r#""fence": 7"#) && cells[1] == "acquire → 5", "{cells:?}");
        assert_no_errors(browser, explorer.address(), None).await;
    });
}
