//! Tests the page of a trace: searching, filtering and exporting, the explanation of the seeded bug, and the
//! message when the server has ended.

use std::fs;

use quorate_browser::{Browser, Explorer, with_browser};
use serde_json::json;

use crate::readability::assert_readable;
use crate::{
    VERDICT, assert_no_errors, count, drawn_rows, in_all_looks, looks, open_trace,
    save_counterexample, set_look,
};

/// Replaces the content of a text field, as a user does by typing.
pub(crate) async fn search(browser: &Browser, selector: &str, text: &str) {
    let typed = format!(
        "(() => {{
            const field = document.querySelector({selector:?});
            field.value = {text:?};
            field.dispatchEvent(new Event('input', {{ bubbles: true }}));
        }})()"
    );
    browser.js(&typed).await;
}

#[test]
fn a_search_also_finds_steps_by_the_state_that_they_change() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let raft = Explorer::start(&[&save_counterexample(folder.path(), &crate::SEEDED)]);
        let arguments = ["check", "zab", "--bug", "accepted-epoch-not-persisted"];
        let zab = Explorer::start(&[&save_counterexample(folder.path(), &arguments)]);
        // The search for a role finds the steps that change who is leader, although no label contains
        // the word.
        let leaders = json!([
            "S1 receives VoteReply(term 1, granted) from S2",
            "S1 restarts",
            "S3 receives VoteReply(term 1, granted) from S1"
        ]);
        for (explorer, text, wanted) in
            [(&raft, "leader", leaders), (&zab, "accepted 0", json!(["S1 restarts"]))]
        {
            for look in looks() {
                set_look(browser, look).await;
                open_trace(browser, explorer).await;
                search(browser, ".diagram-bar input", text).await;
                let found = "[...document.querySelectorAll('.row.found .event-label')].map((one) => one.textContent)";
                assert_eq!(browser.js(found).await, wanted);
                browser.until("document.querySelectorAll('.next li').length > 0").await;
            }
            assert_no_errors(browser, explorer.address(), None).await;
        }
    });
}

#[test]
fn hidden_actors_and_messages_stay_hidden_after_a_reload() {
    in_all_looks(&crate::SEEDED, async |browser| {
        let all = drawn_rows(browser).await;
        browser.click(".diagram-bar > .text-button:last-of-type").await;
        assert_readable(browser, "a filter").await;
        let of = |name: &str, what: &str| {
            format!(
                "[...document.querySelectorAll('.filter-name')].find((one) => one.textContent.startsWith('{name}')).querySelector('{what}').click()"
            )
        };
        browser.js(&of("S2", "button")).await;
        browser.until("document.querySelectorAll('.lane').length === 1").await;
        // The rows are: the only event of S2, the initial state, and the selected step.
        assert_eq!(drawn_rows(browser).await, 3);
        browser.until("location.hash.includes('without=S1&without=S3')").await;
        browser.client().refresh().await.expect("it loads again");
        browser.until("document.querySelectorAll('.lane').length === 1").await;
        browser.js("[...document.querySelectorAll('.filter > .link-button')].pop().click()").await;
        browser.until("document.querySelectorAll('.lane').length === 3").await;
        assert_eq!(drawn_rows(browser).await, all);
        let arrows = count(browser, "path.message").await;
        browser.js(&of("VoteReply", "input")).await;
        assert!(count(browser, "path.message").await < arrows);
        assert!(drawn_rows(browser).await < all);
    });
}

#[test]
fn the_seeded_bug_is_shown_with_the_source_line_that_it_changes() {
    in_all_looks(&crate::SEEDED, async |browser| {
        let summary = browser.text(".seeded-bug summary").await;
        assert!(
            summary.contains("vote-not-persisted: A server does not write its vote"),
            "{summary}"
        );
        browser.click(".seeded-bug summary").await;
        let line = browser.text(".seeded-bug .changed").await;
        assert_eq!(line.trim(), "Some(SeededBug::VoteNotPersisted) => saved.voted_for = None,");
        assert_readable(browser, "a seeded bug").await;
    });
}

#[test]
fn overwritten_votes_of_paxos_are_struck_through() {
    let arguments = ["check", "basic-paxos", "--bug", "value-not-persisted"];
    in_all_looks(&arguments, async |browser| {
        browser.until("document.querySelectorAll('.ballots td del').length > 0").await;
        let style = "getComputedStyle(document.querySelector('.ballots del')).textDecorationLine";
        assert_eq!(browser.js(style).await, "line-through");
        assert_readable(browser, "ballots").await;
    });
}

#[test]
fn the_trace_is_exported_as_a_report_and_as_text() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[&save_counterexample(folder.path(), &crate::SEEDED)]);
        for look in looks() {
            set_look(browser, look).await;
            open_trace(browser, &explorer).await;
            browser.click(".menu > button").await;
            let is_seen = "(() => { const box = document.querySelector('.menu-list').getBoundingClientRect(); return box.left >= 0 && box.right <= innerWidth && box.bottom <= innerHeight; })()";
            assert_eq!(browser.js(is_seen).await, true, "all exports are seen");
        }
        browser.click("[data-format=text]").await;
        let text = fs::read_to_string(browser.downloaded("txt").await).expect("a text");
        assert!(
            text.contains(VERDICT) && text.contains("S1: role leader → follower · vote S1 → -"),
            "{text}"
        );
        browser.click(".menu > button").await;
        browser.click("[data-format=html]").await;
        let page = browser.downloaded("html").await;
        assert_no_errors(browser, explorer.address(), None).await;
        browser.goto("about:blank").await;
        drop(explorer);
        browser.goto(&format!("file://{}", page.display())).await;
        browser.until("document.querySelector('.row.now') !== null").await;
        assert_eq!(browser.text("h1").await, VERDICT);
        browser.until("document.querySelectorAll('.next li').length > 1").await;
        assert_no_errors(browser, "file:", None).await;
    });
}

#[test]
fn the_page_reports_at_once_that_its_server_has_ended() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        for look in looks() {
            set_look(browser, look).await;
            let explorer = Explorer::start(&[&save_counterexample(folder.path(), &crate::SEEDED)]);
            open_trace(browser, &explorer).await;
            browser.until("performance.getEntriesByType('resource').length > 5").await;
            assert_eq!(count(browser, ".notice.bad").await, 0);
            drop(explorer);
            let began = std::time::Instant::now();
            let notice = browser.text(".notice.bad").await;
            assert!(notice.contains("has ended"), "{notice}");
            assert!(began.elapsed().as_secs() < 10, "after {:?}", began.elapsed());
            assert_eq!(browser.text("h1").await, VERDICT);
            browser.errors().await;
        }
    });
}
