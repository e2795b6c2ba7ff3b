//! The first page, and the page that compares scopes.

use quorate_browser::{Browser, Explorer, with_browser};

use crate::readability::assert_readable;
use crate::{assert_no_errors, choose, is_in_view, screens, set_look, texts};

/// Counts the rows in which the elements that a CSS selector finds begin.
async fn rows(browser: &Browser, selector: &str) -> u64 {
    let tops = format!("[...document.querySelectorAll('{selector}')].map((one) => one.offsetTop)");
    browser.js(&format!("new Set({tops}).size")).await.as_u64().expect("a number")
}

#[test]
fn start_is_on_the_first_screen_and_the_new_check_comes_into_view() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        for (number, look) in (1..).zip(screens()) {
            set_look(browser, look).await;
            browser.goto(&explorer.page("")).await;
            choose(browser, "protocol", "raft").await;
            choose(browser, "bug", "vote-not-persisted").await;
            assert!(is_in_view(browser, "button[type=submit]").await, "{look:?}");
            let ways = texts(browser, ".ways :is(h1, h2)").await;
            assert_eq!(ways, ["Check a protocol", "Open a file", "Measure"]);
            assert_eq!(rows(browser, ".ways > section").await, if look.0 > 860 { 1 } else { 2 });
            browser.click("button[type=submit]").await;
            let verdict = format!(".run[data-run$=\"-{number}\"][data-status=finished] .badge");
            assert_eq!(browser.text(&verdict).await, "violated");
            browser.until(&crate::in_view(&verdict)).await;
            let lines = "document.querySelector('.run .steps').getBoundingClientRect().height / 18";
            assert_eq!(browser.js(lines).await, 1, "`8 steps` has one line in {look:?}");
            assert_readable(browser, "the first page").await;
        }
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn a_simulation_can_be_stopped_and_its_counterexample_opened() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        browser.goto(&explorer.page("")).await;
        choose(browser, "protocol", "raft").await;
        browser.click("button.simulate").await;
        browser.click(".simulation[data-status=running] header button").await;
        assert_eq!(browser.text(".simulation[data-status=finished] .badge").await, "inconclusive");
        assert!(browser.text(".simulation").await.contains("which is no proof"));
        assert_readable(browser, "a simulation without a violation").await;
        choose(browser, "bug", "votes-twice").await;
        browser.click("button.simulate").await;
        let violated = browser.text(".simulation.bad .name").await;
        assert_readable(browser, "a simulation with a violation").await;
        browser.click(".simulation .properties button").await;
        browser.until("document.querySelector('#row-3') !== null").await;
        let verdict = browser.text(".trace-page section.verdict").await;
        assert!(verdict.to_lowercase().contains(&violated), "{violated}: {verdict}");
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn scopes_are_compared_and_each_path_can_be_opened() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        browser.goto(&explorer.page("")).await;
        choose(browser, "protocol", "quorum-register").await;
        browser.click(".to-scopes").await;
        choose(browser, "scope-1", "small").await;
        let main = "[...document.querySelectorAll('[name=scope-1] > option')].map((one) => one.value).join(' ')";
        assert_eq!(
            browser.js(main).await,
            " small default large crash atomic regular stale read-repair hinted-handoff consistent available \
             sloppy-quorum"
        );
        choose(browser, "scope-2", "stale").await;
        browser.click("button[type=submit]").await;
        let is_done = "/\\d$/.test(document.querySelector('.scopes tbody:last-child td:last-child')?.textContent)";
        browser.until(is_done).await;
        for look in screens() {
            set_look(browser, look).await;
            browser.client().refresh().await.expect("it loads again");
            browser.until(is_done).await;
            assert_readable(browser, "compared scopes").await;
        }
        let runs = browser
            .js("fetch('/api/v1/runs').then((one) => one.json()).then((all) => all.runs.length)");
        assert_eq!(runs.await, 2, "a reload checks nothing again");
        browser.click(".scopes a[href$='-2/not%20linearizable']").await;
        let statement = browser.text(".trace-page .statement").await;
        assert!(statement.starts_with("not linearizable is reached"), "{statement}");
        // The server executes this path again, and has to know the question then, too.
        browser.keys("m").await;
        browser.until("location.hash.includes('form=minimised')").await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn a_check_names_the_parts_without_an_effect() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[
            "raft",
            "--scope",
            "small",
            "--set",
            "rounds=1",
            "--set",
            "duplicates=1",
        ]);
        browser.goto(&explorer.page("")).await;
        browser.click("button[type=submit]").await;
        let warning = browser.text(".run[data-status=finished] .problem").await;
        assert!(warning.starts_with("`duplicates` has no effect"), "{warning}");
        assert_no_errors(browser, explorer.address(), None).await;
    });
}
