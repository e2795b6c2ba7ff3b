//! Tests that branches are still there after a reload, the Back button and minimising. A branch begins like the
//! trace, and continues with an event that the user has chosen instead. The URL contains all branches.

use quorate_browser::Browser;

use crate::readability::assert_readable;
use crate::{VERDICT, count, drawn_rows, in_all_looks, on_trace, step};

const IS_BRANCH: &str =
    "document.querySelector('.tab.on')?.textContent.includes('Branch 1') ?? false";
const IS_TRACE: &str =
    "document.querySelector('.tab.on')?.textContent.startsWith('Trace') ?? false";

/// In the fifth step, chooses another event than the trace, which creates a branch. Returns the description
/// of the chosen event.
async fn branch(browser: &Browser) -> String {
    browser.click("#row-4").await;
    browser.until("document.querySelectorAll('.next li').length > 2").await;
    let other = "[...document.querySelectorAll('.next button')].find((one) => !one.textContent.includes('taken'))";
    browser.js(&format!("{other}.click()")).await;
    browser.until(IS_BRANCH).await;
    assert_eq!(step(browser).await, "5");
    browser.text("#row-5 .event-label").await
}

#[test]
fn a_branch_is_kept_after_a_reload_going_back_and_minimising() {
    in_all_looks(&crate::SEEDED, async |browser| {
        let event = branch(browser).await;
        assert_readable(browser, "a branch").await;
        browser.client().refresh().await.expect("it loads again");
        browser.until(IS_BRANCH).await;
        assert_eq!(browser.text("#row-5 .event-label").await, event);

        browser.client().back().await.expect("the trace");
        browser.until(IS_TRACE).await;
        assert_eq!(browser.text("h1").await, VERDICT);
        assert_eq!(count(browser, "[aria-label='Close Branch 1']").await, 1);
        browser.keys("m").await;
        let minimised = "[...document.querySelectorAll('.tab.on')].some((one) => one.textContent === 'minimised')";
        browser.until(minimised).await;
        assert_eq!(count(browser, "[aria-label='Close Branch 1']").await, 1);
        browser.keys("]").await;
        browser.until(IS_BRANCH).await;
        assert_eq!(browser.text("#row-5 .event-label").await, event);
    });
}

#[test]
fn a_branch_has_a_link_and_can_be_left_and_closed() {
    on_trace(&crate::SEEDED, async |browser, _| {
        let event = branch(browser).await;
        browser.until("location.hash.includes('tab=1')").await;
        let link = browser.js("location.href").await;
        let link = link.as_str().expect("an address").to_owned();
        // Creates a second branch, which begins in the first one. The second branch must stay when the first
        // one is closed.
        browser.click("#row-2").await;
        browser.until("document.querySelectorAll('.next li').length > 2").await;
        browser.js("document.querySelector('.next button:not(:has(.badge))').click()").await;
        browser
            .until("document.querySelector('.tab.on')?.textContent.includes('Branch 2') ?? false")
            .await;
        let second = browser.text("#row-3 .event-label").await;
        browser.click("[aria-label='Close Branch 1']").await;
        browser.until("document.querySelectorAll('[aria-label^=Close]').length === 1").await;
        browser.until("location.hash.includes('b=-')").await;
        browser.client().refresh().await.expect("it loads again");
        browser
            .until("document.querySelector('.tab.on')?.textContent.includes('Branch 2') ?? false")
            .await;
        assert_eq!(browser.text("#row-3 .event-label").await, second);
        assert_eq!(count(browser, "[aria-label^=Close]").await, 1);

        browser.goto(&link).await;
        browser.until(IS_BRANCH).await;
        assert_eq!(browser.text("#row-5 .event-label").await, event);
        // If the URL names a branch that does not exist, the trace must still be shown.
        browser.goto(&link.replace("tab=1", "tab=7")).await;
        browser.until("document.querySelector('.notice.bad') !== null").await;
        assert_eq!(browser.text("h1").await, VERDICT);
    });
}

#[test]
fn minimising_a_trace_keeps_the_selected_step() {
    crate::on_detours(async |browser| {
        let long = drawn_rows(browser).await;
        let is_form = |name: &str| {
            format!(
                "[...document.querySelectorAll('.tab.on')].some((one) => one.textContent === '{name}')"
            )
        };
        browser.keys("m").await;
        browser.until(&is_form("minimised")).await;
        assert!(drawn_rows(browser).await < long);
        assert_eq!(
            count(browser, ".row.now.violation").await,
            1,
            "the violation is still looked at"
        );
        // Selects an event that the original trace contains, too. After the switch to the original trace, the
        // event must still be selected.
        browser.keys("kkk").await;
        let event = browser.text(".row.now .event-label").await;
        browser.keys("m").await;
        browser.until(&is_form("as found")).await;
        assert_eq!(browser.text(".row.now .event-label").await, event);

        assert!(browser.text(".place").await.contains("with votes-twice"));
        browser.js("[...document.querySelectorAll('.tab button')].find((one) => one.textContent === 'without the bug').click()").await;
        browser.until(&is_form("without the bug")).await;
        assert!(!browser.text(".place").await.contains("votes-twice"));
        let why = browser.text(".verdict").await;
        assert!(why.contains("but only answers VoteReply(term 2, refused)"), "{why}");
        // The page now shows the path in the model without the bug. A branch that begins here also has no
        // bug, and its label must say so.
        browser.click("#row-1").await;
        browser.until("document.querySelectorAll('.next li').length > 2").await;
        browser.js("document.querySelector('.next button:not(:has(.badge))').click()").await;
        browser.until(IS_BRANCH).await;
        assert!(browser.text(".tab.on").await.contains("from 1, without the bug"));
        assert_eq!(count(browser, "[data-format=json]").await, 0);
        browser.click(".menu > button").await;
        assert_eq!(count(browser, "[data-format=html]").await, 1);
        assert_eq!(count(browser, "[data-format=json]").await, 0, "it is no counterexample");
    });
}

#[test]
fn going_back_in_the_browser_reopens_a_closed_branch() {
    on_trace(&crate::SEEDED, async |browser, _| {
        let event = branch(browser).await;
        browser.until("location.hash.includes('tab=1')").await;
        browser.click("[aria-label='Close Branch 1']").await;
        browser.until("document.querySelectorAll('[aria-label^=Close]').length === 0").await;
        browser.client().back().await.expect("the branch");
        browser.until(IS_BRANCH).await;
        assert_eq!(browser.text("#row-5 .event-label").await, event);
        // Goes to the start page, and returns to the trace that the program was started with.
        browser.click(".brand").await;
        browser.click(".opened a").await;
        browser.until("document.querySelector('.row.now') !== null").await;
        assert_eq!(browser.text("h1").await, VERDICT);
    });
}

#[test]
fn a_path_without_violation_cannot_be_minimised() {
    on_trace(&crate::SEEDED, async |browser, _| {
        let event = branch(browser).await;
        assert_eq!(browser.text("h1").await, "No safety property is violated along this path.");
        browser.keys("m").await;
        let notice = browser.text(".notice").await;
        assert!(notice.contains("so it cannot be minimised"), "{notice}");
        assert_eq!(browser.text("#row-5 .event-label").await, event);
    });
}
