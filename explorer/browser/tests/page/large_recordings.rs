//! Tests recordings that are too large to be sent to the page at once. The page must still find every key,
//! client, node and time.

use fantoccini::key::Key;
use quorate_browser::{Browser, Explorer, run_program, with_browser};

use crate::readability::assert_readable;
use crate::trace_page::search;
use crate::{assert_no_errors, count, looks, set_look};

/// Generates a recording in which the operations on the first key contradict each other, and returns its
/// path. `operations` and `keys` are the numbers of operations and keys.
fn large(folder: &std::path::Path, operations: &str, keys: &str) -> String {
    let file = folder.join("large.jsonl").to_str().expect("a name in Unicode").to_owned();
    let arguments = [
        "generate",
        "--operations",
        operations,
        "--keys",
        keys,
        "--clients",
        "12",
        "--violation",
        "stale",
        "--save",
        &file,
    ];
    let made = run_program(&arguments, folder);
    assert!(made.status.success(), "{made:?}");
    file
}

/// Selects a key by searching for it, and clicking the only key that remains in the list.
async fn choose(browser: &Browser, key: &str) {
    search(browser, ".keys-panel input", key).await;
    browser.until("document.querySelectorAll('.keys-panel li').length === 1").await;
    browser.click(".keys-panel li .plain").await;
    browser.until("document.querySelector('.keys-panel li .plain').getAttribute('aria-pressed') === 'true'").await;
}

#[test]
fn any_key_of_a_large_recording_is_shown_and_judged() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[&large(folder.path(), "100000", "299")]);
        for look in looks() {
            set_look(browser, look).await;
            browser.goto(&explorer.page("")).await;
            browser.until("document.querySelectorAll('g.bar.core').length === 3").await;
            assert!(browser.text(".verdict").await.contains("100,003 operations"));
            choose(browser, "298").await;
            browser.until("document.querySelectorAll('g.bar').length > 3").await;
            browser.keys("j").await;
            browser
                .until("/^(read|write)/.test(document.getElementById('operation-now').textContent)")
                .await;
            assert_eq!(browser.text(".keys-panel li .verdict").await, "not judged");
            browser.click(".keys-panel li .link-button").await;
            browser.until("document.querySelector('.keys-panel li .verdict').textContent === 'linearizable'").await;
            browser.until("document.querySelectorAll('g.bar .point').length > 0").await;
            assert_readable(browser, "a large recording").await;
        }
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn a_page_takes_no_verdict_from_the_next_server_on_its_port() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = large(folder.path(), "2000", "29");
        let explorer = Explorer::start(&[&file]);
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelectorAll('g.bar.core').length === 3").await;
        choose(browser, "28").await;
        let _next = explorer.restart(&[&file]);
        browser.click(".keys-panel li .link-button").await;
        browser.until("document.body.textContent.includes('Reload the page')").await;
        assert_eq!(browser.text(".keys-panel li .verdict").await, "not judged");
    });
}

#[test]
fn exporting_a_single_key_preserves_its_verdict() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[&large(folder.path(), "60000", "29")]);
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelectorAll('g.bar.core').length === 3").await;
        // At first, the key with the contradiction is selected, and its operations can be exported. With all
        // keys, there are too many operations to export.
        browser.click(".keys-panel .panel-head .link-button").await;
        browser.click(".menu > button").await;
        assert_eq!(count(browser, "[data-format=jsonl]").await, 0);
        browser.key(Key::Escape).await;
        choose(browser, "28").await;
        let many = browser.text(".keys-panel li .quiet").await;
        let many = many.trim_end_matches(" operations");
        browser.click(".menu > button").await;
        browser.click("[data-format=jsonl]").await;
        let file = browser.downloaded("jsonl").await;
        let file = file.to_str().expect("a name in Unicode");
        let judged = run_program(&["validate", file], folder.path());
        let said = String::from_utf8_lossy(&judged.stdout).into_owned();
        assert!(judged.status.success() && said.contains(many), "{many}: {said}");
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn keys_that_look_alike_and_a_missing_key_are_distinguished() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("keys.jsonl");
        let line = |at: u32, key: &str, done: &str| {
            let (from, to) = (at * 100, at * 100 + 50);
            format!(
                "{{\"process\":0,{key}{done},\"type\":\"ok\",\"invoke\":{from},\"return\":{to}}}\n"
            )
        };
        let (write, stale) = ("\"f\":\"write\",\"value\":1", "\"f\":\"read\",\"result\":0");
        let keys = ["\"key\":1,", "\"key\":\"1\",", "\"key\":\"\",", ""];
        let mut text: String = (0..).zip(keys).map(|(at, key)| line(at, key, write)).collect();
        // The contradiction of key 1 is found first, so the other keys are not judged.
        text += &line(4, keys[0], stale);
        text += &line(5, keys[3], stale);
        std::fs::write(&file, text).expect("a recording is written");
        let explorer = Explorer::start(&[file.to_str().expect("a name in Unicode")]);
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelectorAll('g.bar').length === 6").await;
        let names = "[...document.querySelectorAll('.keys-panel .name')].map((one) => one.textContent).sort().join()";
        assert_eq!(browser.js(names).await, "\"\",\"1\",1,no key");
        let row = "[...document.querySelectorAll('.keys-panel li')].find((one) => one.textContent.startsWith('no key'))";
        browser.js(&format!("{row}.querySelector('button').click()")).await;
        assert_eq!(
            browser.js(&format!("{row}.querySelector('.verdict').textContent")).await,
            "not judged"
        );
        browser.js(&format!("{row}.querySelector('.link-button').click()")).await;
        browser
            .until(&format!("{row}.querySelector('.verdict').textContent === 'not linearizable'"))
            .await;
        browser.until(&format!("{row}.contains(document.activeElement)")).await;
        assert_eq!(browser.js("document.querySelectorAll('g.bar:not(.aside)').length").await, 2);
        browser.until("/key=&/.test(location.hash)").await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn a_search_wraps_around_and_ignores_missing_texts() {
    with_browser(async |browser| {
        let recording = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../traces/data/zookeeper-paused-leader.jsonl.gz"
        );
        let explorer = Explorer::start(&[recording]);
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelectorAll('g.bar.core').length === 3").await;
        let now = "document.getElementById('operation-now').textContent";
        let first = browser.js(now).await;
        for text in ["nobody wrote this", "99 min"] {
            search(browser, ".history-bar input", text).await;
            browser.click(".history-bar input").await;
            browser.key(Key::Enter).await;
            assert_eq!(browser.js(now).await, first, "{text}");
        }
        search(browser, ".history-bar input", "write 10").await;
        browser.until("/^[1-9]/.test(document.querySelector('.matches').textContent)").await;
        let many = browser
            .js("Number(/(\\d+) match/.exec(document.querySelector('.matches').textContent)[1])")
            .await;
        assert!(many.as_u64() > Some(1), "{many}");
        browser.key(Key::Enter).await;
        let at = browser.js(now).await;
        for _ in 0..many.as_u64().expect("a number") {
            browser.key(Key::Enter).await;
        }
        assert_eq!(browser.js(now).await, at, "round after {many}");
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn a_search_finds_keys_clients_nodes_and_times() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[&large(folder.path(), "60000", "299")]);
        for look in looks() {
            set_look(browser, look).await;
            browser.goto(&explorer.page("")).await;
            browser.until("document.querySelectorAll('g.bar.core').length === 3").await;
            // The list shows 60 keys, and more of them after a click.
            assert_eq!(count(browser, ".keys-panel li").await, 60);
            browser.js("document.querySelector('.keys-panel > .link-button').click()").await;
            browser.until("document.querySelectorAll('.keys-panel li').length === 240").await;
            for text in ["process 7", "key 298", "write 1000000000001"] {
                search(browser, ".history-bar input", text).await;
                browser
                    .until("/^[1-9]/.test(document.querySelector('.matches')?.textContent ?? '')")
                    .await;
            }
            assert_eq!(browser.text(".matches").await, "1 match");
            assert_no_errors(browser, explorer.address(), None).await;
        }

        let recording = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../traces/data/zookeeper-paused-leader.jsonl.gz"
        );
        let small = Explorer::start(&[recording]);
        for look in looks() {
            set_look(browser, look).await;
            browser.goto(&small.page("")).await;
            browser.until("document.querySelectorAll('g.bar.core').length === 3").await;
            let reason = browser.text(".core-panel").await;
            assert!(
                reason.contains("C came from n2, which had been paused from 8.41 to 10.60 s."),
                "{reason}"
            );
            search(browser, ".history-bar input", "n2").await;
            browser.until("/^[1-9]/.test(document.querySelector('.matches').textContent)").await;
            search(browser, ".history-bar input", "2.5 s").await;
            browser.click(".history-bar input").await;
            browser.key(Key::Enter).await;
            let called = browser.js("document.getElementById('operation-now').textContent").await;
            assert!(called.as_str().is_some_and(|text| text.contains("called 2.5")), "{called}");
            assert_no_errors(browser, small.address(), None).await;
        }
    });
}

#[test]
fn each_warning_is_shown_on_its_own_line() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = folder.path().join("suspicious.jsonl");
        let text = r#"{"process":0, "f":"write", "value":1, "type":"ok", "invoke":0, "return":200}
{"process":0, "f":"write", "value":3, "type":"ok", "invoke":100, "return":250}
{"process":2, "f":"write", "value":2, "type":"info", "invoke":350}
{"process":2, "f":"read", "result":2, "type":"ok", "invoke":500, "return":700}
"#;
        std::fs::write(&file, text).expect("a recording is written");
        let explorer = Explorer::start(&[file.to_str().expect("a name in Unicode")]);
        for look in looks() {
            set_look(browser, look).await;
            browser.goto(&explorer.page("")).await;
            browser.until("document.querySelectorAll('g.bar').length === 4").await;
            assert_eq!(count(browser, ".notice.warning p").await, 2);
            let fits = "(() => { const box = document.querySelector('.notice').getBoundingClientRect(); return box.right <= innerWidth - 8 && box.height < 120; })()";
            assert_eq!(browser.js(fits).await, true, "they fit");
            assert_readable(browser, "warnings").await;
        }
        assert_no_errors(browser, explorer.address(), None).await;
    });
}
