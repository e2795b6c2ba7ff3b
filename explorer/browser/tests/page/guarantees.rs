//! Tests how the chart draws the findings about the guarantees of a store.

use std::fs;

use quorate_browser::{Browser, Explorer, with_browser};

use crate::readability::assert_readable;
use crate::report::{open, report};
use crate::{assert_no_errors, looks, set_look, texts};

/// A stale read, and a watch that gets an event twice in one response and then skips a revision.
const SEVERAL: &str = r#"{"schema":1,"initial":null,"versions":"revision"}
{"process":0,"key":"x","f":"write","value":5,"type":"ok","invoke":1,"return":4,"version":7}
{"process":0,"key":"x","f":"write","value":6,"type":"ok","invoke":5,"return":8,"version":8}
{"process":0,"key":"x","f":"write","value":7,"type":"ok","invoke":9,"return":12,"version":9}
{"process":1,"key":"x","f":"read","result":6,"type":"ok","invoke":15,"return":18,"version":8,"revision":8}
{"watch":0,"from":7,"node":"n1","at":6,"events":[[7,"x",5],[7,"x",5]]}
{"watch":0,"from":7,"node":"n1","at":30,"events":[[9,"x",7]]}
"#;

/// Returns the letters in the rows of watches, and those in the rows of processes.
async fn letters(browser: &Browser) -> [String; 2] {
    [
        texts(browser, ".of-evidence .letter").await.concat(),
        texts(browser, ".bars .badge-number").await.concat(),
    ]
}

#[test]
fn a_watch_that_has_lost_a_delete_is_drawn() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&["traces/data/etcd-lost-delete.jsonl.gz"]);
        browser.goto(&explorer.page("")).await;
        assert_eq!(browser.text(".of-evidence .name").await, "watch n2");
        assert!(browser.text(".verdict.bad h1").await.ends_with("breaks resumable-watches"));
        assert_eq!(letters(browser).await, ["B", "A"]);
        assert_eq!(browser.text(".step-label").await, "delete(5) → revision 118");
        assert!(!browser.text("main").await.contains("write nil"));
        browser.click(".menu > button").await;
        browser.click("[data-format=svg]").await;
        let svg = fs::read_to_string(browser.downloaded("svg").await).expect("a text");
        assert!([">watch n2<", ">A<", ">B<"].iter().all(|text| svg.contains(text)), "{svg}");
        for look in looks() {
            set_look(browser, look).await;
            assert_readable(browser, "a broken guarantee").await;
        }
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn the_chart_has_the_letters_of_one_finding_at_a_time() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        fs::write(folder.path().join("a.jsonl"), SEVERAL).expect("it is written");
        open(browser, folder.path(), &report(folder.path(), &["validate", "a.jsonl"])).await;
        browser.until("document.querySelector('g.bar.unordered') !== null").await;
        let of_core = letters(browser).await;
        let findings = [
            ("increasing-revisions", ["", "AB"]),
            ("unique-watches", ["AB", ""]),
            ("reliable-watches", ["AC", "B"]),
        ];
        for (panel, (name, expected)) in (2..).zip(findings) {
            browser.click(&format!(".guarantee:nth-child({panel}) .panel-head button")).await;
            assert_eq!(browser.text(".guarantee.marked h2").await, format!("Breaks {name}"));
            assert_eq!(letters(browser).await, expected, "{name}");
        }
        browser.click(".core-panel .panel-head button").await;
        assert_eq!(letters(browser).await, of_core);
        assert_no_errors(browser, "file:", None).await;
    });
}
