//! Tests the page of a search's findings, and that of each finding with its timeline.

#![cfg(all(target_os = "linux", target_arch = "x86_64"))]

use std::path::Path;
use std::process::Command;

use quorate_browser::{Browser, run_program, with_browser};
use serde_json::{Value, json};

use crate::readability::assert_readable;
use crate::report::{changed, open};
use crate::{count, screens, set_look, texts};

/// A node that forgets its data, and logs five lines a second.
const NODE: &str = "echo '<b>worried</b>'; ./ticking & exec ./kv memory";

/// Returns the report of a search with two findings.
fn search(folder: &Path) -> Value {
    let servers = concat!(env!("CARGO_MANIFEST_DIR"), "/../../tests/fault_injection/servers");
    for name in ["kv", "kv_client", "ticking"] {
        let mut compiler = Command::new("cc");
        compiler.args(["-w", "-pthread", "-o", name, &format!("{servers}/{name}.c")]);
        assert!(compiler.current_dir(folder).status().expect("a compiler").success());
    }
    let options = "record command --search --keep-going --runs 12 --nodes 2 --seconds 3 --rate 10 --clients 2 \
                   --faults kill --alarm worried --format json --out found --node-command";
    let words = options.split_whitespace().chain([NODE, "--", "./kv_client"]);
    let output = run_program(&Vec::from_iter(words), folder);
    serde_json::from_slice(&output.stdout).unwrap_or_else(|_| panic!("{output:?}"))
}

async fn command(browser: &Browser) -> String {
    browser.next_frame().await;
    browser.text(".run-moment .run-command code").await
}

#[test]
fn one_page_leads_to_the_timeline_of_each_finding() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let report = search(folder.path());
        let findings = report["findings"].as_array().expect("findings");
        let index =
            folder.path().join(report["page"].as_str().unwrap_or_else(|| panic!("{report}")));
        for (number, finding) in (1..).zip(findings) {
            browser.goto(&format!("file://{}", index.display())).await;
            browser.click(&format!(".search-findings li:nth-child({number}) a")).await;
            browser.until("document.querySelector('.run-chart svg') !== null").await;
            assert_has_all_of_the_terminal(browser, finding).await;
        }
        let page = folder.path().join("found/lost-write/report.html");
        let address = format!("file://{}", page.display());
        for look in screens() {
            set_look(browser, look).await;
            browser.goto(&address).await;
            browser.until("document.querySelector('.run-chart svg') !== null").await;
            assert_readable(browser, "a finding").await;
        }
        browser.size(1280, 800).await;
        browser.goto(&address).await;
        assert_logs_follow_the_moment(browser, folder.path()).await;
        assert_long_logs_are_whole(browser, &page).await;
        assert_eq!(browser.errors().await, [""; 0]);
    });
}

async fn assert_has_all_of_the_terminal(browser: &Browser, finding: &Value) {
    let text = |value: &Value| value.as_str().expect("a text").to_owned();
    let summary = text(&finding["summary"]).replace('`', "");
    assert!(browser.text("h1").await.contains(summary.trim_end_matches('.')), "{summary}");
    let facts = browser.text(".run-facts").await;
    for field in ["setup", "clock", "replay"] {
        assert!(facts.contains(&text(&finding[field])), "{field}: {facts}");
    }
    let logs = finding["logs"].as_array().expect("lines");
    let cited = Vec::from_iter(logs.iter().map(|line| text(&line["text"])));
    assert_eq!(texts(browser, ".run-entries .is-cited bdi").await, cited);
    let faults = finding["faults"].as_array().expect("faults");
    assert_eq!(count(browser, ".run-chart .run-fault").await, faults.len());
    assert_eq!(count(browser, ".run-entries b").await, 0, "a line stays text");
}

async fn assert_logs_follow_the_moment(browser: &Browser, folder: &Path) {
    assert!(command(browser).await.contains("--until history.jsonl:"));
    let opening = browser.text(".run-moment h2").await;
    browser.click(".run-chart svg").await;
    browser.next_frame().await;
    let chosen = browser.text(".run-moment h2").await;
    let seconds =
        |text: &str| text.trim_matches(['A', 't', ' ', 's']).parse::<f64>().expect("a time");
    let around = texts(browser, "[aria-current] .run-time, [aria-current] + li .run-time").await;
    // The list rounds its times to milliseconds.
    let between = seconds(&around[0]) - 0.001..seconds(&around[1]) + 0.001;
    assert!(chosen != opening && between.contains(&seconds(&chosen)), "{chosen}: {around:?}");
    browser.click(".run-entries .is-fault").await;
    browser.next_frame().await;
    assert!(browser.text(".run-moment ul").await.contains("kill n1 for"));

    browser.click(".run-filter input[type=search]").await;
    browser.keys("TICK 1 at").await;
    browser.click(".run-filter .check:nth-of-type(3) input").await;
    browser.next_frame().await;
    let sources = texts(browser, ".run-source").await;
    assert!(sources.len() >= 2 && sources.iter().all(|one| one == "n1"), "{sources:?}");
    browser.click(".run-entries li").await;
    browser.until("location.hash.includes('until=n1%2Flog%3A2')").await;
    browser.client().refresh().await.expect("the page is loaded again");
    let stop = command(browser).await;
    assert_eq!(texts(browser, ".run-source").await, sources, "the URL has the filter");

    assert!(stop.ends_with("replay found/lost-write --trust --until n1/log:2"), "{stop}");
    let output = run_program(&Vec::from_iter(stop.split(' ').skip(1)), folder);
    let log = std::fs::read_to_string(folder.join("stopped-1/n1/log"));
    assert_eq!(log.unwrap_or_else(|_| panic!("{output:?}")).lines().count(), 2);

    browser.click("[data-part=history]").await;
    assert!(browser.text("h1").await.starts_with("The history is not linearizable"));
}

async fn assert_long_logs_are_whole(browser: &Browser, page: &Path) {
    let report = changed(&std::fs::read_to_string(page).expect("a page"), |content| {
        let line = |number: u64| json!({"log": 2, "number": number, "at": number * 1000, "text": format!("line {number}.")});
        content["run"]["lines"] = (1..=100_000).map(line).collect();
        content["run"]["omitted_lines"] = json!([7, 0]);
    });
    open(browser, page.parent().expect("a folder"), &report).await;
    assert!(browser.text(".run-omitted").await.contains("lacks 7 earlier lines"));
    let before = count(browser, ".run-entries li").await;
    browser.click(".run-entries li:first-child button").await;
    browser.until(&format!("document.querySelectorAll('.run-entries li').length > {before}")).await;
    browser.click(".run-filter input[type=search]").await;
    browser.keys("line 77.").await;
    browser.next_frame().await;
    assert_eq!(texts(browser, ".run-entries bdi").await, ["line 77."]);
}
