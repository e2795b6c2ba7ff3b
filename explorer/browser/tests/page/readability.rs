//! Readability of all pages: the layout at three widths, and accessibility in the light and the dark
//! theme.

use quorate_browser::{Browser, Explorer, axe, with_browser};
use serde_json::Value;

use crate::{open_trace, save_counterexample};

pub(crate) const LAYOUT_FAULTS: &str = include_str!("layout_faults.js");
const WIDTHS: [(u32, u32); 3] = [(1440, 900), (900, 900), (390, 844)];

/// Arguments that produce traces with each kind of table (logs, ballots and epochs), and traces in which several
/// actors exchange messages within one step.
const TRACES: [&[&str]; 4] = [
    &["check", "raft", "--bug", "truncates-always"],
    &["check", "raft", "--scope", "figure-8", "--bug", "commits-earlier-term"],
    &["check", "basic-paxos", "--scope", "crash", "--bug", "promise-not-persisted"],
    &["check", "zab", "--scope", "votes", "--bug", "no-zxid-compared"],
];

#[test]
fn traces_are_legible_at_every_window_width() {
    with_browser(async |browser| {
        for arguments in testing::slow_test_sample::part(TRACES, 3, |arguments| *arguments) {
            let folder = tempfile::tempdir().expect("a folder");
            let explorer = Explorer::start(&[&save_counterexample(folder.path(), arguments)]);
            assert_trace_is_legible(browser, &explorer, &arguments.join(" ")).await;
        }
    });
}

async fn assert_trace_is_legible(browser: &Browser, explorer: &Explorer, what: &str) {
    for (width, height) in WIDTHS {
        browser.size(width, height).await;
        open_trace(browser, explorer).await;
        browser.until("document.querySelectorAll('.next li').length > 0").await;
        assert_legible(browser, &format!("{what}, {width} wide"), false).await;
        if width > 860 {
            let fits = "document.documentElement.scrollHeight <= innerHeight + 1";
            assert_eq!(browser.js(fits).await, true, "{what}: at {width} only its parts scroll");
        }
        // Opens the list of all properties. The key `k` then selects the step before the violation, so that the
        // page is also examined with another state than the one that it shows first.
        browser.click(".strip .link-button").await;
        browser.keys("k").await;
        assert_legible(browser, &format!("{what}, {width} wide, all properties"), false).await;
        browser.click(".card .link-button").await;
        browser
            .js("(document.querySelector('.inspector').scrollTop = 400, scrollTo(0, 900))")
            .await;
        assert_legible(browser, &format!("{what}, {width} wide, further down"), false).await;
        browser.keys("?").await;
        browser.until("document.querySelector('dialog[open]') !== null").await;
        assert_legible(browser, &format!("{what}, {width} wide, help"), false).await;
    }
}

#[test]
fn the_home_page_with_all_details_is_legible_at_every_window_width() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&["raft", "--bug", "vote-not-persisted"]);
        for (width, height) in WIDTHS {
            browser.size(width, height).await;
            browser.goto(&explorer.page("")).await;
            browser.until("document.querySelector('.run[data-status=finished] a') !== null").await;
            browser.click(".run-properties > .link-button").await;
            browser.click(".bounds summary").await;
            browser.js("scrollTo(0, 700)").await;
            assert_legible(browser, &format!("home, {width} wide, all open"), false).await;
        }
    });
}

/// Asserts that the current page is readable, both on the screen and with a screen reader.
pub(crate) async fn assert_readable(browser: &Browser, what: &str) {
    let look = "`${innerWidth} wide, ${matchMedia('(prefers-color-scheme: dark)').matches ? 'dark' : 'light'}`";
    let what = format!("{what}, {}", browser.js(look).await);
    assert_legible(browser, &what, false).await;
    if let Some(axe) = axe() {
        assert_accessible(browser, &axe, &what).await;
    }
}

/// Asserts that no text is cut off or overlaps another one. If `lenient`, the labels of events may be cut off,
/// because some tests use extremely long texts.
pub(crate) async fn assert_legible(browser: &Browser, what: &str, lenient: bool) {
    let found =
        browser.js(&format!("({LAYOUT_FAULTS})({lenient})", LAYOUT_FAULTS = layout_faults())).await;
    assert_eq!(found["wrong"].as_array().map(Vec::len), Some(0), "{what}: {:#}", found["wrong"]);
    assert!(found["texts"].as_u64() > Some(20), "{what}: only {} texts are seen", found["texts"]);
}

// Skips the comment at the beginning of the script, because only the function after it is an
// expression.
pub(crate) fn layout_faults() -> &'static str {
    &LAYOUT_FAULTS[LAYOUT_FAULTS.find("(lenient)").expect("a function")..]
}

#[test]
fn axe_finds_no_accessibility_problem_in_either_theme() {
    with_browser(async |browser| {
        let Some(axe) = axe() else { return };
        let folder = tempfile::tempdir().expect("a folder");
        let home = Explorer::start(&[]);
        let paxos = save_counterexample(folder.path(), TRACES[2]);
        let trace = Explorer::start(&[&paxos]);
        let history = Explorer::start(&["traces/data/stale-read.jsonl"]);
        for theme in ["light", "dark"] {
            browser.theme(theme).await;
            browser.goto(&home.page("#/path/nonsense")).await;
            browser.until("document.querySelector('[role=alert]') !== null").await;
            assert_accessible(browser, &axe, &format!("a damaged link, {theme}")).await;
            open_trace(browser, &trace).await;
            browser.until("document.querySelectorAll('.next li').length > 0").await;
            assert_accessible(browser, &axe, &format!("trace, {theme}")).await;
            browser.keys("kk").await;
            browser.click(".card .link-button").await;
            browser.click(".menu > button").await;
            assert_accessible(browser, &axe, &format!("trace with its menu, {theme}")).await;
            browser.goto(&history.page("")).await;
            browser.until("document.querySelectorAll('g.bar').length > 0").await;
            assert_accessible(browser, &axe, &format!("history, {theme}")).await;
            browser.keys("?").await;
            browser.until("document.querySelector('dialog[open]') !== null").await;
            assert_accessible(browser, &axe, &format!("help, {theme}")).await;
        }
    });
}

async fn assert_accessible(browser: &Browser, axe: &str, what: &str) {
    // The driver inserts the script, because the content security policy would forbid the page to load
    // it.
    if browser.js("'axe' in window").await == false {
        browser.client().execute(axe, Vec::new()).await.expect("axe loads");
    }
    let found = browser
        .js("axe.run(document, {resultTypes: ['violations']}).then((result) => ({passes: result.passes.length, violations: result.violations.map((one) => [one.id, one.help, one.nodes.slice(0, 3).map((node) => node.html)])}))")
        .await;
    assert!(found["passes"].as_u64() > Some(5), "{what}: axe has looked at the page");
    assert_eq!(found["violations"], Value::Array(Vec::new()), "{what}: {:#}", found["violations"]);
}

#[test]
fn the_layout_checks_find_planted_layout_faults() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let report = crate::report::trace_report(folder.path());
        crate::report::open(browser, folder.path(), &report).await;
        browser.until("document.querySelector('.row.now') !== null").await;
        assert_legible(browser, "as it is", false).await;
        // Creates three faults: a label over another one, a label that its frame cuts off, and an
        // element wider than the window.
        let spoil = "(() => {
            const labels = document.querySelectorAll('.event-label');
            labels[1].style.cssText = 'position: relative; top: 30px';
            document.querySelector('.step-panel h2').style.cssText = 'overflow: hidden; width: 20px; white-space: nowrap';
            document.querySelector('.verdict').style.width = '3000px';
        })()";
        browser.js(spoil).await;
        let found = browser.js(&format!("({})(false)", layout_faults())).await;
        let text = found["wrong"].to_string();
        for part in ["over each other", "cut off sideways", "the page is"] {
            assert!(text.contains(part), "{part} is not in {found:#}");
        }
        browser.js("console.error('noticed')").await;
        assert!(browser.errors().await.iter().any(|error| error.contains("noticed")));
        let policy =
            "document.querySelector('meta[http-equiv]').content.includes(\"default-src 'none'\")";
        assert_eq!(browser.js(policy).await, true);
    });
}
