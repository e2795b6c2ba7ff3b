//! The rule: a request that has failed never looks like an empty answer, or like one that is still on its way.

use quorate_browser::{Browser, Explorer, with_browser};

use crate::trace_page::search;
use crate::views::{generated, key_row, shown, upload, wait_for, with_two_violations};
use crate::{count, texts};

/// Waits for a notice that begins with `what` and tells what to do, and dismisses it.
async fn assert_fails(browser: &Browser, what: &str) {
    let notice = format!(
        "[...document.querySelectorAll('.notice.bad')].find((one) => /^{what}.*Reload the page/.test(one.textContent))"
    );
    browser.until(&format!("{notice} !== undefined")).await;
    browser.js(&format!("{notice}.querySelector('button').click()")).await;
}

#[test]
fn each_request_about_a_history_that_the_server_has_lost_asks_for_a_reload() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[&with_two_violations(folder.path(), 51_000)]);
        browser.goto(&explorer.page("")).await;
        let headline = shown(browser, "h1").await;
        browser.until("document.querySelectorAll('g.bar').length > 0").await;
        let other = generated(folder.path(), "correct.jsonl", "--operations 500 --keys 20");
        let _next = explorer.restart(&[&other]);

        browser.keys("jjjj").await;
        browser.click("button[title^='Zoom out']").await;
        browser.key(fantoccini::key::Key::Home).await;
        assert_fails(browser, "The operations cannot be described").await;
        search(browser, ".history-bar input", "write").await;
        browser
            .until("document.querySelector('.matches')?.textContent === 'the search failed'")
            .await;
        assert_fails(browser, "The search failed").await;
        browser.js(&format!("{}.querySelector('.link-button').click()", key_row("7"))).await;
        assert_fails(browser, "The key could not be judged").await;
        for format in ["html", "jsonl", "svg"] {
            browser.click(".menu > button").await;
            browser.click(&format!("[data-format={format}]")).await;
            assert_fails(browser, "The export failed").await;
        }
        browser.click(".states button").await;
        browser
            .until("/Reload the page/.test(document.querySelector('.states').textContent)")
            .await;

        assert_eq!(browser.text("h1").await.trim(), headline.as_str().expect("a text").trim());
        assert_eq!(count(browser, ".keys-panel .verdict-linearizable").await, 0);
        assert_eq!(browser.downloads().read_dir().expect("a folder").count(), 0);
    });
}

#[test]
fn small_uploads_do_not_push_out_a_large_one() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[]);
        browser.goto(&explorer.page("")).await;
        upload(browser, &[&with_two_violations(folder.path(), 51_000)]).await;
        let line = r#"{"process":0,"f":"write","value":1,"type":"ok","invoke":0,"return":9}"#;
        for _ in 0..4 {
            let sent = format!("fetch('/api/v1/histories', {{ method: 'POST', body: '{line}' }})");
            assert_eq!(browser.js(&format!("{sent}.then((answer) => answer.ok)")).await, true);
        }
        search(browser, ".history-bar input", "write 1000000000001").await;
        let found = shown(browser, ".matches").await;
        assert!(found.as_str().is_some_and(|text| text.ends_with("1 match")), "{found}");
    });
}

#[test]
fn a_check_ends_with_its_server() {
    with_browser(async |browser| {
        for is_restarted in [true, false] {
            let explorer = Explorer::start(&["raft", "--set", "servers=5", "--set", "terms=9"]);
            browser.goto(&explorer.page("")).await;
            wait_for(browser, ".run[data-status=running]").await;
            let _next = is_restarted.then(move || explorer.restart(&[]));
            wait_for(browser, ".run[data-status=failed]").await;
            let said = texts(browser, ".run .problem").await;
            assert_eq!(said, ["The server was stopped, which has ended this check."]);
        }
    });
}

#[test]
fn a_state_of_a_graph_that_cannot_be_loaded_says_so() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&["two-phase-commit"]);
        browser.goto(&explorer.page("")).await;
        browser.click(".graph-link button").await;
        wait_for(browser, "#actors-title").await;
        drop(explorer);
        browser.js("document.querySelector('.next button').click()").await;
        let said = browser.text(".panel.problem").await;
        assert!(said.contains("the server does not answer"), "{said}");
    });
}
