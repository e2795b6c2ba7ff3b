//! Takes the screenshots for the documentation. With `UPDATE=1`, the test writes them to docs/images;
//! otherwise it only verifies that they can be taken.

use std::fs;
use std::path::Path;

use quorate_browser::{Browser, Explorer, with_browser};

use crate::{open_trace, save_counterexample};

/// A recording of ZooKeeper, whose leader was paused and replaced.
const RECORDING: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/../../traces/data/zookeeper-paused-leader.jsonl.gz");

/// Largest size of a screenshot, because the repository keeps every version of it.
const MOST_BYTES: usize = 300_000;

#[test]
fn the_screenshots_of_the_documentation_are_taken() {
    with_browser(async |browser| {
        browser.size(1280, 800).await;
        trace(browser, &crate::SEEDED, "raft").await;
        let paxos = ["check", "basic-paxos", "--scope", "crash", "--bug", "promise-not-persisted"];
        trace(browser, &paxos, "paxos").await;
        let history = Explorer::start(&[RECORDING]);
        browser.size(1280, 520).await;
        browser.goto(&history.page("")).await;
        browser.until("document.querySelectorAll('g.bar').length > 0").await;
        keep(browser, "history").await;
        let healthy = Explorer::start(&[&RECORDING.replace("paused-leader", "sync-reads")]);
        browser.size(1280, 640).await;
        browser.goto(&healthy.page("")).await;
        browser.until("document.querySelector('.latency-picture') !== null").await;
        keep(browser, "latency").await;
        let transactions = Explorer::start(&[crate::transactions::RECORDING]);
        browser.size(1280, 720).await;
        browser.goto(&transactions.page("")).await;
        browser.until("document.querySelectorAll('.dependency').length > 0").await;
        keep(browser, "transactions").await;
    });
}

async fn trace(browser: &Browser, arguments: &[&str], name: &str) {
    let folder = tempfile::tempdir().expect("a folder");
    let explorer = Explorer::start(&[&save_counterexample(folder.path(), arguments)]);
    open_trace(browser, &explorer).await;
    browser.until("document.querySelectorAll('.next li').length > 0").await;
    keep(browser, name).await;
}

pub async fn keep(browser: &Browser, name: &str) {
    let picture = browser.picture().await;
    assert!(picture.starts_with(b"\x89PNG"), "a picture");
    assert!(picture.len() < MOST_BYTES, "{name} has {} bytes", picture.len());
    if std::env::var_os("UPDATE").is_some() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/images");
        fs::create_dir_all(&folder).expect("a folder");
        fs::write(folder.join(format!("{name}.png")), picture).expect("a picture is written");
    }
}
