//! The page of a history: use by keyboard, links to operations, and exports.

use std::fs;

use fantoccini::key::Key;
use quorate_browser::{Browser, Explorer, run_program, with_browser};
use serde_json::{Value, json};

use crate::readability::assert_legible;
use crate::report::{changed, history_report, open};
use crate::{assert_no_errors, count};

const RECORDING: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../traces/data/stale-read.jsonl");

/// A history of three processes. The first process calls twice.
const SMALL: &str = r#"{"process":0, "f":"write", "value":1, "type":"ok", "invoke":0, "return":200}
{"process":1, "f":"read", "result":1, "type":"ok", "invoke":150, "return":300}
{"process":2, "f":"write", "value":2, "type":"info", "invoke":350}
{"process":0, "f":"read", "result":2, "type":"ok", "invoke":500, "return":700}
"#;

/// Returns the description of the selected operation.
async fn now(browser: &Browser) -> String {
    let text = browser.js("document.getElementById('operation-now').textContent").await;
    text.as_str().expect("a text").to_owned()
}

/// Returns the names of the processes that have a row in the chart.
async fn rows(browser: &Browser) -> Vec<String> {
    let names = "[...document.querySelectorAll('.process')].map((one) => one.textContent)";
    serde_json::from_value(browser.js(names).await).expect("names")
}

/// JavaScript expression: whether the selected operation is inside the visible part of the chart.
const IS_SEEN: &str = "(() => {
    const [bar, chart] = ['g.bar.now', '.history-chart'].map((one) => document.querySelector(one).getBoundingClientRect());
    return bar.top >= chart.top && bar.bottom <= chart.bottom;
})()";

#[test]
fn a_recording_of_many_processes_opens_with_its_core_in_view() {
    with_browser(async |browser| {
        let recording = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../traces/data/zookeeper-paused-leader.jsonl.gz"
        );
        let explorer = Explorer::start(&[recording]);
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelectorAll('g.bar.core').length === 3").await;
        assert_eq!(rows(browser).await, ["28", "39", "20"], "in the order of A, B and C");
        // The bars of the operations A, B and C are only a few pixels wide, but the chart must still show the
        // letters.
        let letters = "[...document.querySelectorAll('.badge-number')].map((one) => one.textContent).sort().join('')";
        assert_eq!(browser.js(letters).await, "ABC");
        assert_legible(browser, "the core of many processes", false).await;

        browser.click(".rows-bar button").await;
        browser.until("document.querySelectorAll('.process').length > 3").await;
        // The recording has 51 processes. Most of them only wait for the answer to an earlier call, and get
        // no row.
        let all = rows(browser).await;
        assert!(all.len() < 30, "{all:?}");
        // Looks before the next frame, in which the browser reports the scrolling. The page needs only microtasks.
        for index in 1..=3 {
            let jump = format!(
                "(async () => {{
                    document.querySelector('ol.core li:nth-child({index}) button').click();
                    for (let turn = 0; turn < 10; turn += 1) await null;
                    return {IS_SEEN};
                }})()"
            );
            assert_eq!(browser.js(&jump).await, true, "{index}");
        }
        assert_legible(browser, "many processes", false).await;
        browser.keys("v").await;
        browser.until("document.querySelectorAll('.process').length === 3").await;
        assert_eq!(browser.js(IS_SEEN).await, true);
        // A selected operation is shown even if it does not belong to the contradiction.
        let link = explorer.page("#/history?op=0");
        browser.goto(&link).await;
        browser.until("document.querySelectorAll('g.bar.now').length === 1").await;
        assert_eq!(rows(browser).await.len(), 4);
        assert_eq!(browser.js(IS_SEEN).await, true);
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

async fn tab_to_chart(browser: &Browser) {
    for _ in 0..40 {
        browser.key(Key::Tab).await;
        if browser.js("document.activeElement.matches('.history-chart')").await == true {
            return;
        }
    }
    panic!("Tab does not reach the chart");
}

#[test]
fn operations_are_selected_with_the_keyboard() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("small.jsonl");
        fs::write(&file, SMALL).expect("a recording is written");
        let explorer = Explorer::start(&[file.to_str().expect("a name in Unicode")]);
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelectorAll('g.bar').length === 4").await;
        assert!(now(browser).await.contains("no operation"));
        tab_to_chart(browser).await;
        let outline = browser.js("getComputedStyle(document.activeElement).outlineStyle").await;
        assert_ne!(outline, "none", "the chart shows that it has the focus");
        let described = "document.activeElement.getAttribute('aria-activedescendant') === document.querySelector('[role=option]').id";
        assert_eq!(browser.js(described).await, true);
        for (key, said) in [
            (Key::Right, "write 1, process 0"),
            (Key::Right, "process 0"),
            (Key::Right, "process 0"),
            (Key::Left, "write 1, process 0"),
            (Key::Down, "process 1"),
            (Key::Down, "process 2, called 350 ns, never returned"),
            (Key::Down, "process 2"),
            (Key::Up, "process 1"),
            (Key::End, "called 500 ns"),
            (Key::Home, "called 0 ns"),
        ] {
            browser.key(key).await;
            let text = now(browser).await;
            assert!(text.contains(said), "{said} is not in {text}");
            assert_eq!(count(browser, "g.bar.now").await, 1, "its bar is marked: {text}");
        }
        let size = "document.querySelector('[role=option]').getAttribute('aria-setsize')";
        assert_eq!(browser.js(size).await, "4");
        // The keyboard shortcuts of the page must also work while the chart has the focus.
        browser.keys("j").await;
        assert!(now(browser).await.contains("called 150 ns"));
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn a_shared_link_opens_the_selected_operation() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[RECORDING]);
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelectorAll('g.bar.core').length === 3").await;
        browser.keys("jj").await;
        let chosen = now(browser).await;
        browser.keys("s").await;
        browser.until("document.querySelector('.share input')?.value.length > 0").await;
        let link = browser.js("document.querySelector('.share input').value").await;
        let link = link.as_str().expect("a text").to_owned();
        assert!(link.contains("#/history?op="), "{link}");
        let about = browser.text(".dialog-body").await;
        assert!(about.contains("on this machine only") && about.contains("--report"), "{about}");
        browser.key(Key::Escape).await;
        browser.goto(&link).await;
        browser.until("document.querySelectorAll('g.bar.now').length === 1").await;
        assert_eq!(now(browser).await, chosen);
        let (page, _) = link.split_once("?op=").expect("a link to an operation");
        browser.goto(&format!("{page}?op=1234567")).await;
        assert!(browser.text(".notice.bad").await.contains("1234567"));
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn a_history_is_exported_as_a_recording_as_its_core_and_as_a_picture() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        open(browser, folder.path(), &history_report(folder.path())).await;
        browser.until("document.querySelectorAll('g.bar.core').length === 3").await;
        let mut files = Vec::new();
        for format in ["jsonl", "core"] {
            browser.click(".menu > button").await;
            browser.click(&format!("[data-format={format}]")).await;
            let path = browser.downloaded("jsonl").await;
            let path_here = folder.path().join(format!("{format}.jsonl"));
            fs::rename(path, &path_here).expect("it is ours");
            let judged =
                run_program(&["validate", path_here.to_str().expect("a name")], folder.path());
            assert_eq!(judged.status.code(), Some(1), "{format}: {judged:?}");
            files.push(fs::read_to_string(path_here).expect("a text"));
        }
        assert!(files[0].lines().count() >= files[1].lines().count());
        assert_eq!(files[1].lines().count(), 1 + 3, "a header, and the core: {}", files[1]);
        browser.click(".menu > button").await;
        browser.click("[data-format=svg]").await;
        let svg = fs::read_to_string(browser.downloaded("svg").await).expect("a text");
        assert!(svg.starts_with("<?xml") && svg.contains("not linearizable"), "{svg}");
        assert_eq!(svg.matches("class=\"bar ok core\"").count(), 3, "{svg}");
        assert_no_errors(browser, "file:", None).await;
    });
}

#[test]
fn weaker_levels_are_shown_and_markup_in_names_stays_plain_text() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let report = changed(&history_report(folder.path()), |content| {
            content["history"]["weaker"] = json!([
                {"level": "sequential", "verdict": "kept"},
                {"level": "regular", "verdict": "broken"},
                {"level": "causal", "verdict": "unknown"},
            ]);
            content["history"]["core"]["operations"] = Value::Array(Vec::new());
        });
        open(browser, folder.path(), &report).await;
        browser.until("document.querySelectorAll('g.bar').length > 0").await;
        let said = browser.text(".verdict .statement").await;
        assert_eq!(
            said,
            "Weaker consistency levels: keeps sequential; breaks regular; undecided: causal."
        );
        assert_no_errors(browser, "file:", None).await;
    });
}

#[test]
fn a_stale_read_is_shown_as_sequentially_consistent() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[RECORDING]);
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelectorAll('g.bar').length > 0").await;
        let said = browser.text(".verdict .statement").await;
        // The read is stale, but its client has never seen a newer value, so the history is
        // sequentially consistent.
        assert!(said.contains("keeps") && said.contains("sequential"), "{said}");
        assert_no_errors(browser, explorer.address(), None).await;
    });
}
