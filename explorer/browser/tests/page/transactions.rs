//! Tests the page of a recording of transactions: the cycle as arrows, its argument, and the table of levels.

use std::fs;

use quorate_browser::{Browser, Explorer, with_browser};

use crate::readability::assert_readable;
use crate::report::{open, report};
use crate::{assert_no_errors, count, looks, set_look, texts};

pub(crate) const RECORDING: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/../../traces/data/serializable-not-strict.edn");

async fn assert_shows_the_cycle(browser: &Browser) {
    browser.until("document.querySelectorAll('.dependency').length === 3").await;
    assert_eq!(texts(browser, ".dependency text").await, ["rw :a", "session", "wr :b"]);
    assert_eq!(texts(browser, ".core-panel ol.core b").await, ["T1", "T2", "T3"]);
    let argument = texts(browser, ".core-panel > p").await;
    assert!(
        argument[0].starts_with("T1 read [] from :a, without the 5 that T2 appended"),
        "{argument:?}"
    );
    assert_eq!(
        texts(browser, ".levels tbody tr:last-child > *").await,
        ["serializable", "kept", "broken", "broken"]
    );
    assert_eq!(count(browser, ".states").await, 0, "transactions have no states of one key");
}

#[test]
fn a_cycle_of_transactions_is_drawn_as_arrows_between_their_bars() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[RECORDING]);
        for look in looks() {
            set_look(browser, look).await;
            browser.goto(&explorer.page("")).await;
            assert_shows_the_cycle(browser).await;
            assert_readable(browser, "a cycle").await;
        }
        assert!(
            browser.text("h1").await.contains(
                "breaks strict-serializable. Found: causality violation (G-single-process"
            )
        );
        browser.click(".menu > button").await;
        browser.click("[data-format=svg]").await;
        let picture = fs::read_to_string(browser.downloaded("svg").await).expect("a picture");
        assert_eq!(picture.matches("class=\"arrow\"").count(), 3, "{picture}");
        assert_no_errors(browser, explorer.address(), None).await;

        let folder = tempfile::tempdir().expect("a folder");
        let page = report(folder.path(), &["validate", RECORDING, "--level", "serializable"]);
        open(browser, folder.path(), &page).await;
        assert_shows_the_cycle(browser).await;
        assert!(
            browser
                .text("h1")
                .await
                .contains("keeps serializable. But it breaks strong-session-causal")
        );

        let long = concat!(
            env!("CARGO_MANIFEST_DIR"),
            "/../../tests/recordings/isolation/7-steps-hidden.jsonl"
        );
        let folder = tempfile::tempdir().expect("a folder");
        open(browser, folder.path(), &report(folder.path(), &["validate", long])).await;
        browser.until("document.querySelectorAll('.dependency').length === 2").await;
        assert_eq!(texts(browser, ".core-panel .event").await[0], r#"…, r "x" nil, w "y" 1"#);
    });
}
