//! Comparing two traces side by side, and the graph of all states of a small instance.

use fantoccini::key::Key;
use quorate_browser::{Browser, Explorer, with_browser};

use crate::readability::assert_readable;
use crate::{VERDICT, assert_no_errors, count, in_looks, looks, screens, set_look};

/// Selects another trace to be shown beside the current one.
async fn compare(browser: &Browser, with: &str) {
    let choice = format!(
        "(() => {{
            const select = document.querySelector('.comparing select');
            select.value = '{with}';
            select.dispatchEvent(new Event('change', {{ bubbles: true }}));
        }})()"
    );
    browser.js(&choice).await;
    browser.until("document.querySelector('.beside') !== null").await;
}

#[test]
fn a_trace_is_compared_with_the_same_path_without_the_bug() {
    in_looks(&screens(), &crate::SEEDED, async |browser| {
        compare(browser, "0 right").await;
        // With the bug, the vote is not saved, so the states differ after the first step.
        let parting = browser.text(".pair.parting").await;
        assert!(
            parting.contains("The traces differ from here on")
                && parting.contains("has saved voted_for null / \"S1\""),
            "{parting}"
        );
        // The page marks a second place where the traces differ. From there on, their events differ, too.
        assert_eq!(count(browser, ".pair.parting").await, 2);
        // Without the bug, S1 remembers its vote after the restart, so it refuses the next request.
        let missing = "[...document.querySelectorAll('.pair')].findIndex((one) => one.querySelector('.missing'))";
        assert_eq!(browser.js(missing).await, 7);
        let end = browser.text(".beside-end").await;
        assert!(end.contains(VERDICT), "{end}");
        let ending = browser.text(".pair .ending").await;
        let refusal = "Without the bug, S1 receives RequestVote(term 1, last 0@0) from S3, but only answers \
                       VoteReply(term 1, refused).";
        assert!(ending.starts_with(refusal), "{ending}");
        assert_readable(browser, "two traces").await;
        browser.until("location.hash.includes('beside=0.right')").await;
        browser.client().refresh().await.expect("it loads again");
        browser.until("document.querySelectorAll('.pair').length === 9").await;
    });
}

#[test]
fn a_trace_is_compared_with_its_minimised_form() {
    crate::on_detours(async |browser| {
        compare(browser, "0 minimised").await;
        assert!(count(browser, ".pair .missing").await > 0);
        let parting = "document.querySelector('.pair.parting .missing') !== null";
        assert_eq!(browser.js(parting).await, true, "they part where a step is left out");
        // When the minimised trace is selected, the original trace must be shown beside it.
        browser.keys("m").await;
        browser.until("document.querySelector('.comparing select').value === '0 found'").await;
        browser
            .until("document.querySelector('.beside-head').textContent === 'minimisedas found'")
            .await;
    });
}

#[test]
fn the_state_graph_of_a_small_instance_is_drawn_in_levels() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&["zab", "--scope", "small"]);
        for look in looks() {
            set_look(browser, look).await;
            browser.goto(&explorer.page("#/home")).await;
            // Waits for the form, because in a narrow window it pushes the link down when it appears.
            browser.until("document.querySelector('form button') !== null").await;
            browser.click(".graph-link button").await;
            browser.until("document.querySelector('.state-graph svg') !== null").await;
            assert_eq!(browser.text("h1").await, "977 states in 19 levels.");
            let levels = count(browser, ".state-graph .level").await;
            browser.js("[...document.querySelectorAll('.level-name')].find((one) => one.textContent.includes('level 2:')).click()").await;
            assert_eq!(
                count(browser, ".state-graph .level").await,
                levels + 1,
                "a level is folded"
            );
            browser.js("document.querySelector('.state-graph').focus()").await;
            for _ in 0..3 {
                browser.key(Key::Down).await;
            }
            browser.until("document.querySelector('.inspector h2').nextSibling.textContent.trim() === 'level 3'").await;
            browser.until("document.querySelectorAll('.inspector .card').length === 3").await;
            assert_readable(browser, "a state graph").await;
            browser.click(".inspector a.text-button").await;
            browser.until("document.querySelectorAll('.row').length === 4").await;
        }
        assert_no_errors(browser, explorer.address(), None).await;
    });
}
