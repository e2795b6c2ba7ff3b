//! From the list of protocols to a branch of a counterexample, by mouse and by keyboard.

use fantoccini::key::Key;
use quorate_browser::{Browser, Explorer, with_browser};

use crate::{assert_no_errors, count, drawn_rows, open_trace, save_counterexample, step};

#[test]
fn a_seeded_bug_is_found_and_its_trace_explored() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        browser.goto(&explorer.page("")).await;
        start_run(browser, "vote-not-persisted").await;
        browser.click(".run[data-status=finished] a.text-button").await;
        browser.until("document.querySelector('.row.violation.now') !== null").await;
        assert_eq!(browser.text("h1").await, crate::VERDICT);
        let last = step(browser).await;
        walk(browser, &last).await;
        branch(browser).await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

/// Starts a check with the form, and waits for its end.
async fn start_run(browser: &Browser, bug: &str) {
    crate::choose(browser, "protocol", "raft").await;
    crate::choose(browser, "bug", bug).await;
    browser.click("form button[type=submit]").await;
    browser.until("document.querySelector('.run[data-status=finished]') !== null").await;
    assert!(browser.text(".run h3").await.contains(bug));
    assert_eq!(count(browser, ".run .verdict-violated a.text-button").await, 1);
}

async fn walk(browser: &Browser, last: &str) {
    browser.click("[aria-label='To the beginning']").await;
    assert_eq!(step(browser).await, "0");
    browser.click("[aria-label='Next step']").await;
    browser.click("[aria-label='Next step']").await;
    assert_eq!(step(browser).await, "2");
    browser.click("[aria-label='Previous step']").await;
    assert_eq!(step(browser).await, "1");
    assert!(count(browser, ".card .changed").await > 0, "what step 1 has changed is marked");
    browser.click("#row-3").await;
    assert_eq!(step(browser).await, "3");
    browser.click(".to-violation").await;
    assert_eq!(step(browser).await, last);
    let verdict = "document.querySelector('.strip .verdict-violated') !== null";
    browser.until(verdict).await;
}

async fn branch(browser: &Browser) {
    browser.click("#row-1").await;
    browser.until("document.querySelectorAll('.next li').length > 1").await;
    assert_eq!(count(browser, ".next .badge:not(.bad):not(.good)").await, 1, "one event is taken");
    let other = "[...document.querySelectorAll('.next button')].find((one) => !one.textContent.includes('taken')).querySelector('.event').textContent";
    let wanted = browser.js(other).await.as_str().expect("a label").to_owned();
    browser.js("[...document.querySelectorAll('.next button')].find((one) => !one.textContent.includes('taken')).click()").await;
    browser
        .until("document.querySelector('.tab.on')?.textContent.includes('Branch 1') ?? false")
        .await;
    assert_eq!(step(browser).await, "2");
    assert_eq!(browser.text("#row-2 .event-label").await, wanted);
    // Choosing another event at the end of the branch extends the same branch.
    browser.until("document.querySelectorAll('.next button').length > 0").await;
    browser.click(".next li:first-child button").await;
    browser.until("document.querySelector('.row.now .number').textContent.trim() === '3'").await;
    let tabs = "[aria-label='Trace and branches'] .tab";
    assert_eq!(count(browser, tabs).await, 2, "the trace and one branch");
    browser.click(".tabs .tab:first-child button").await;
    browser.until("document.querySelector('.tab.on').textContent.includes('Trace')").await;
    assert_eq!(
        count(browser, ".row .number svg").await,
        2,
        "the fork and the violation have a sign"
    );
    browser.click(".tabs .tab:nth-child(2) button:first-child").await;
    browser.until("document.querySelector('.tab.on').textContent.includes('Branch 1')").await;
    browser.click("[aria-label='Close Branch 1']").await;
    browser
        .until("document.querySelectorAll('.tabs[aria-label=\"Trace and branches\"]').length === 0")
        .await;
}

#[test]
fn a_trace_is_found_and_read_with_the_keyboard_only() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelector('select[name=bug]') !== null").await;
        tab_to(browser, "select[name=bug]").await;
        browser.keys("vote-not").await;
        tab_to(browser, "form button[type=submit]").await;
        browser.key(Key::Enter).await;
        browser.until("document.querySelector('.run a.text-button') !== null").await;
        tab_to(browser, ".run a.text-button").await;
        browser.key(Key::Enter).await;
        browser.until("document.querySelector('.row.now.violation') !== null").await;
        step_by_keys(browser).await;
        search_by_keys(browser).await;
        dialogs_by_keys(browser).await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

/// Presses Tab until the element that a selector finds has the focus, and asserts that the focus is
/// visible.
async fn tab_to(browser: &Browser, selector: &str) {
    for _ in 0..120 {
        browser.key(Key::Tab).await;
        if browser.js(&format!("document.activeElement.matches('{selector}')")).await == true {
            let outline = browser.js("getComputedStyle(document.activeElement).outlineStyle").await;
            assert_ne!(outline, "none", "{selector} shows that it has the focus");
            return;
        }
    }
    panic!("Tab does not reach {selector}");
}

async fn step_by_keys(browser: &Browser) {
    let last = step(browser).await;
    browser.key(Key::Home).await;
    assert_eq!(step(browser).await, "0");
    browser.keys("jj").await;
    browser.key(Key::Down).await;
    browser.key(Key::Right).await;
    assert_eq!(step(browser).await, "4");
    browser.keys("k").await;
    browser.key(Key::Left).await;
    assert_eq!(step(browser).await, "2");
    browser.keys("p").await;
    assert_eq!(count(browser, ".row.pinned").await, 1);
    browser.keys("v").await;
    assert_eq!(step(browser).await, last);
    assert!(browser.text(".cards-panel .panel-head").await.contains("since step 2"));
    browser.keys("p").await;
    // Playing from the last step starts again at the beginning.
    browser.keys(" ").await;
    let last_number: u32 = last.parse().expect("a number");
    browser
        .until(&format!("(() => {{ const at = Number(document.querySelector('.row.now .number').textContent); return at > 0 && at < {last_number}; }})()"))
        .await;
    browser.keys(" ").await;
    tab_to(browser, ".track input").await;
    browser.key(Key::End).await;
    assert_eq!(step(browser).await, last, "the slider follows the keyboard");
}

async fn search_by_keys(browser: &Browser) {
    browser.keys("/").await;
    browser.keys("crashes").await;
    browser.key(Key::Enter).await;
    let label = browser.text(".row.now .event-label").await;
    assert!(label.contains("crashes"), "{label}");
    assert_eq!(count(browser, ".row.found").await, 1);
    browser.key(Key::Escape).await;
    assert_eq!(count(browser, ".row.found").await, 0);
    assert_eq!(browser.js("document.activeElement === document.body").await, true);
}

async fn dialogs_by_keys(browser: &Browser) {
    browser.keys("?").await;
    browser.until("document.querySelector('dialog[open]') !== null").await;
    browser.key(Key::Escape).await;
    browser.until("document.querySelector('dialog') === null").await;
    let theme = "document.documentElement.dataset.theme ?? ''";
    browser.keys("t").await;
    assert_eq!(browser.js(theme).await, "dark");
    browser.keys("t").await;
    assert_eq!(browser.js(theme).await, "light");
    tab_to(browser, ".menu > button").await;
    browser.key(Key::Enter).await;
    browser.until("document.activeElement.getAttribute('role') === 'menuitem'").await;
    browser.key(Key::Down).await;
    assert_eq!(browser.js("document.activeElement.dataset.format").await, "svg");
    browser.key(Key::Escape).await;
    browser.until("document.activeElement.matches('.menu > button')").await;
    // Enter chooses an event and creates a branch.
    browser.keys("k").await;
    browser.until("document.querySelectorAll('.next button').length > 0").await;
    tab_to(browser, ".next li:last-child button").await;
    browser.key(Key::Enter).await;
    browser.until("document.querySelectorAll('.row').length > 1").await;
}

#[test]
fn a_trace_can_be_switched_between_minimised_and_as_found() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = save_counterexample(folder.path(), &crate::SEEDED);
        let explorer = Explorer::start(&[&file]);
        open_trace(browser, &explorer).await;
        let found = drawn_rows(browser).await;
        browser.keys("m").await;
        let on = "document.querySelector('.tab.on')?.textContent === 'minimised'";
        browser.until(on).await;
        assert!(drawn_rows(browser).await <= found);
        assert_eq!(browser.text("h1").await, crate::VERDICT);
        browser.keys("m").await;
        browser.until("document.querySelector('.tab.on')?.textContent === 'as found'").await;
        assert_eq!(drawn_rows(browser).await, found);
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn a_protocol_named_on_the_command_line_is_checked_at_once() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&["raft", "--bug", "quorum-too-small"]);
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelector('.run[data-status=finished] a') !== null").await;
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelectorAll('.run').length > 0").await;
        assert_eq!(count(browser, ".run").await, 1, "looking again starts nothing again");
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn files_are_opened_from_the_home_page() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = save_counterexample(folder.path(), &crate::SEEDED);
        let explorer = Explorer::start(&[]);
        choose_file(browser, &explorer, &file).await;
        browser.until("document.querySelector('.row.now.violation') !== null").await;
        let hash = browser.js("location.hash").await;
        assert!(hash.as_str().is_some_and(|hash| hash.starts_with("#/path/")), "{hash}");
        let history = concat!(env!("CARGO_MANIFEST_DIR"), "/../../traces/data/stale-read.jsonl");
        let history = std::fs::canonicalize(history).expect("the recording is there");
        choose_file(browser, &explorer, history.to_str().expect("a name")).await;
        browser.until("document.querySelectorAll('g.bar.core').length === 3").await;
        assert_no_errors(browser, explorer.address(), None).await;
        let wrong = folder.path().join("wrong.json");
        std::fs::write(&wrong, "{\"schema\": 1, \"protocol\": \"rafd\"}").expect("a file");
        choose_file(browser, &explorer, wrong.to_str().expect("a name")).await;
        browser.until("document.querySelector('.notice.bad') !== null").await;
    });
}

#[test]
fn uploads_omit_states_of_large_counterexamples_and_refuse_large_recordings() {
    const TOO_MUCH: usize = 65 << 20;
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = save_counterexample(folder.path(), &crate::SEEDED);
        let explorer = Explorer::start(&[]);
        // Makes the file too large to be sent, by adding a long state. The page must still open the
        // counterexample, because states are not needed: the page removes them before it sends a large file.
        let text = std::fs::read_to_string(&file).expect("a text");
        let mut large: serde_json::Value = serde_json::from_str(&text).expect("JSON");
        large["steps"][0]["state"] = "x".repeat(TOO_MUCH).into();
        std::fs::write(&file, large.to_string()).expect("a file");
        choose_file(browser, &explorer, &file).await;
        browser.until("document.querySelector('.row.now.violation') !== null").await;
        // The page cannot make a recording smaller, so it must refuse a large one.
        let recording = folder.path().join("large.jsonl");
        std::fs::write(&recording, " ".repeat(TOO_MUCH)).expect("a file");
        choose_file(browser, &explorer, recording.to_str().expect("a name")).await;
        let said = browser.text(".notice.bad").await;
        assert!(said.contains("65.0 MiB") && said.contains("quorate explore FILE"), "{said}");
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

pub(crate) async fn choose_file(browser: &Browser, explorer: &Explorer, path: &str) {
    browser.goto(&explorer.page("#/home")).await;
    browser.until("document.querySelector('input[type=file]') !== null").await;
    let input = browser.client().find(fantoccini::Locator::Css("input[type=file]")).await;
    input.expect("a field for files").send_keys(path).await.expect("it takes a file");
}
