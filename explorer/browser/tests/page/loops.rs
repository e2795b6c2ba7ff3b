//! Tests the page of a path that ends in a loop, which shows that a goal of liveness is missed.

use quorate_browser::{Explorer, with_browser};

use crate::readability::assert_readable;
use crate::{assert_no_errors, choose, count, on_trace, step, texts};

#[test]
fn a_loop_is_marked_and_another_timeout_can_be_chosen() {
    on_trace(&["check", "raft", "--network", "quorum-loss"], async |browser, _| {
        let verdict = browser.text("h1").await;
        assert!(
            verdict.starts_with("Steps 10 to 13 repeat for ever; each time the term grows by one."),
            "{verdict}"
        );
        assert_eq!(count(browser, ".row.repeats").await, 4);
        assert!(browser.text("#row-10 .loop-begins").await.contains("the loop begins here"));
        assert_eq!(texts(browser, ".strip .name").await, ["one leader lasts: violated"]);
        assert!(browser.text(".statement.network").await.contains("quorum-loss"));
        assert_readable(browser, "a loop").await;
        crate::pictures::assert_rows_are_whole(browser).await;

        browser.click("#row-9").await;
        browser.until("document.querySelectorAll('.next li').length > 2").await;
        let other = "[...document.querySelectorAll('.next button')].find((one) => !one.textContent.includes('taken'))";
        browser.js(&format!("{other}.click()")).await;
        browser
            .until("document.querySelector('.tab.on')?.textContent.includes('Branch 1') ?? false")
            .await;
        assert_eq!(step(browser).await, "10");
        assert!(browser.text("#row-10 .event-label").await.contains("election timeout"));
    });
}

#[test]
fn the_page_checks_liveness_in_the_chosen_network() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&["raft", "--bug", "no-heartbeats"]);
        let of_run = |number: u8, part: &str| {
            format!(".run[data-run$=\"-{number}\"][data-status=finished] {part}")
        };
        browser.goto(&explorer.page("")).await;
        assert_eq!(browser.text(&of_run(1, ".badge")).await, "violated");
        assert!(browser.text(&of_run(1, ".liveness")).await.contains("never, from some states"));
        assert_readable(browser, "a check of liveness").await;
        choose(browser, "protocol", "omni-paxos").await;
        choose(browser, "network", "chained").await;
        browser.click("button[type=submit]").await;
        assert_eq!(browser.text(&of_run(2, ".badge")).await, "holds");
        assert_eq!(browser.text(&of_run(2, ".liveness strong")).await, "chained");
        browser.click(&of_run(1, ".liveness a")).await;
        assert!(browser.text(".statement.network").await.contains("all reach each other"));
        assert_no_errors(browser, explorer.address(), None).await;
    });
}
