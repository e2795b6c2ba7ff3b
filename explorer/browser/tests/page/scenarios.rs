//! Tests the paths that the explorer opens by name: scenarios and examples.

use std::fs;

use quorate_browser::{Browser, Explorer, with_browser};

use crate::pictures::assert_rows_are_whole;
use crate::readability::assert_readable;
use crate::report::{open, report};
use crate::{assert_no_errors, count, looks, open_trace, set_look, step, texts};

async fn open_lesson(browser: &Browser, explorer: &Explorer, route: &str) {
    browser.goto("about:blank").await;
    browser.goto(&explorer.page(&format!("#/scenario/{route}"))).await;
    browser.until("document.querySelector('main') !== null").await;
}

#[test]
fn a_lesson_comes_first_and_leads_through_its_notes_to_the_next_one() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        browser.goto(&explorer.page("")).await;
        browser.click("main > :first-child a[href$='raft/split-vote']").await;
        assert_eq!(browser.text(".lesson-page h1").await, "A split vote");
        browser.click("[name=next]").await;
        assert_eq!(browser.text(".note").await, "Each server has voted for itself in term 1.");
        assert_eq!(texts(browser, ".protocol-view .role").await, ["candidate"; 3]);
        assert_eq!(texts(browser, ".packet text").await, ["RequestVote"; 6]);
        for look in looks() {
            set_look(browser, look).await;
            assert_readable(browser, "a lesson").await;
        }
        browser.click(".next-lesson").await;
        browser.until("document.querySelector('h1')?.textContent === 'Replication'").await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn pictures_show_gaps_indices_losses_and_partitions() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        open_lesson(browser, &explorer, "multi-paxos/filling-gaps?at=6").await;
        assert_eq!(texts(browser, "tbody tr:nth-child(3) .place-cell").await, ["", "b1"]);
        open_lesson(browser, &explorer, "raft/figure-8?at=15").await;
        assert_eq!(texts(browser, "thead .place-cell").await, ["index 1", "index 2"]);
        assert_eq!(texts(browser, "[data-place=\"2\"] .gone b").await, ["b", "b"]);
        open_lesson(browser, &explorer, "raft/split-brain?at=9").await;
        assert_eq!(count(browser, ".wire.cut").await, 2);
        browser.click("[data-part=steps]").await;
        browser.until("document.querySelectorAll('.space-time .cut-off').length === 1").await;
        assert!(!browser.text(".cards").await.contains("Heal"));
        open_lesson(browser, &explorer, "raft/replication?at=10").await;
        assert_eq!(texts(browser, ".packet.lost text").await, ["AppendEntries"]);
    });
}

#[test]
fn a_game_goes_on_from_a_lesson() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        open_lesson(browser, &explorer, "raft/split-brain?at=12").await;
        browser.click("[name=play-on]").await;
        browser.until("document.querySelector('.play-page') !== null").await;
        assert_eq!(texts(browser, ".server.leads .name").await, ["S1", "S2"]);
        assert_eq!(count(browser, ".link-switch.cut").await, 2);
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn the_steps_of_a_lesson_have_its_notes_but_a_branch_has_not() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        open_lesson(browser, &explorer, "raft/split-vote?at=3&view=steps").await;
        assert!(browser.text(".row.now .step-note").await.starts_with("Each server has voted"));
        for look in looks() {
            set_look(browser, look).await;
            assert_rows_are_whole(browser).await;
        }
        browser.click(".next button[title]").await;
        browser.until("document.querySelector('.step-note') === null").await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn the_page_of_a_scenario_needs_no_server() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let page = report(folder.path(), &["explore", "zab", "--scenario", "trunc"]);
        open(browser, folder.path(), &page).await;
        browser.click("[name=next]").await;
        assert!(browser.text(".note").await.starts_with("S1 led epoch 1"));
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
            browser
                .goto(&explorer.page(&format!("#/scenario/{protocol}/normal-run?view=steps")))
                .await;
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
