//! Tests the paths that the explorer opens by name: scenarios and examples.

use std::fs;

use quorate_browser::{Explorer, with_browser};

use crate::pictures::assert_rows_are_whole;
use crate::readability::assert_readable;
use crate::report::{open, report};
use crate::{assert_no_errors, count, looks, open_trace, set_look, step, texts};

#[test]
fn a_scenario_is_one_click_away_and_leads_through_its_notes() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        browser.goto(&explorer.page("")).await;
        browser.click("a[href$='raft/split-vote']").await;
        assert_eq!(browser.text(".verdict h1").await, "A split vote");
        browser.click(".next-note").await;
        assert_eq!(
            browser.text(".row.now .step-note").await,
            "Each server has voted for itself in term 1."
        );
        assert_eq!(texts(browser, ".protocol-view .role").await, ["candidate"; 3]);
        for look in looks() {
            set_look(browser, look).await;
            assert_readable(browser, "a scenario").await;
            assert_rows_are_whole(browser).await;
        }
        // The notes are not true of a branch.
        browser.click(".next button[title]").await;
        browser.until("document.querySelector('.next-note') === null").await;
        assert_eq!(count(browser, ".step-note").await, 0);
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn the_page_of_a_scenario_needs_no_server() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let page = report(folder.path(), &["explore", "zab", "--scenario", "trunc"]);
        open(browser, folder.path(), &page).await;
        browser.click(".next-note").await;
        assert!(browser.text(".row.now .step-note").await.starts_with("S1 led epoch 1"));
        assert_no_errors(browser, "file:", None).await;
    });
}

#[test]
fn an_example_opens_where_it_reaches_its_property() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&["raft", "--example", "a vote is split"]);
        open_trace(browser, &explorer).await;
        assert_eq!(step(browser).await, "3");
        assert_eq!(texts(browser, ".protocol-view .role").await, ["candidate"; 3]);
    });
}

/// With `UPDATE=1`, writes the diagrams to docs/images.
#[test]
fn the_diagrams_of_the_manual_are_drawn() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        for protocol in ["raft", "zab", "basic-paxos", "multi-paxos"] {
            browser.goto("about:blank").await;
            browser.goto(&explorer.page(&format!("#/scenario/{protocol}/normal-run"))).await;
            browser.click(".menu > button").await;
            browser.click("[data-format=svg]").await;
            let file = browser.downloaded("svg").await;
            let svg = fs::read_to_string(&file).expect("a text");
            fs::remove_file(file).expect("the download can be removed");
            assert!(svg.contains("<text class=\"note\""), "{svg}");
            if std::env::var_os("UPDATE").is_some() {
                let images = concat!(env!("CARGO_MANIFEST_DIR"), "/../../docs/images");
                fs::write(format!("{images}/{protocol}-normal-run.svg"), svg)
                    .expect("it is written");
            }
        }
    });
}
