//! Tools for the tests of rules: they describe what a page shows, and prepare pages of several kinds.

use std::path::{Path, PathBuf};

use fantoccini::Locator;
use quorate_browser::{Browser, run_program};
use serde_json::Value;

/// The folder of a recording of etcd with a stale read, and the logs of its servers.
pub(crate) const WITH_LOGS: &str =
    concat!(env!("CARGO_MANIFEST_DIR"), "/../../traces/conformance/data/etcd-cut-off-member");

/// CSS selector of everything that states a verdict.
pub(crate) const VERDICTS: &str =
    ".verdict h1, .checks li, .keys-panel li .plain, .core-panel li, .levels td, .anomalies li";

/// CSS selector of everything that says which part of a result is shown.
pub(crate) const POSITION: &str = ".window, .matches, .rows-bar, #operation-now, .position, .tab.on, \
                                   .keys-panel [aria-pressed=true], .diagram-bar [aria-pressed=true]";

/// Returns a JavaScript expression: the texts of the elements that a CSS selector finds, one in a line.
fn lines_of(selector: &str) -> String {
    format!(
        "[...document.querySelectorAll('{selector}')].map((one) => one.textContent).join('\\n')"
    )
}

/// Returns the texts of these elements, once the page has loaded its descriptions and written its URL.
pub(crate) async fn shown(browser: &Browser, selector: &str) -> Value {
    let is_loading = "document.querySelector('.verdict') === null \
                      || document.querySelector('.core-panel .event bdi:empty') !== null \
                      || /^,/.test(document.getElementById('operation-now')?.textContent ?? '') \
                      || document.querySelector('.matches')?.textContent === 'searching…'";
    browser.until(&format!("!({is_loading})")).await;
    browser.next_frame().await;
    // Timers fire in order, so this one ends after the one with which the page writes its URL.
    browser.js("new Promise((done) => setTimeout(done, 150))").await;
    browser.js(&lines_of(selector)).await
}

/// Waits until these elements have the texts that [`shown`] has returned.
pub(crate) async fn wait_until_shown(browser: &Browser, selector: &str, texts: &Value) {
    browser.until(&format!("{} === {texts}", lines_of(selector))).await;
}

pub(crate) async fn wait_for(browser: &Browser, selector: &str) {
    browser.until(&format!("document.querySelector('{selector}') !== null")).await;
}

/// Runs `generate` with these arguments, and returns the path of the history.
pub(crate) fn generated(folder: &Path, name: &str, arguments: &str) -> String {
    let all = ["generate", "--save", name].into_iter().chain(arguments.split(' '));
    let made = run_program(&Vec::from_iter(all), folder);
    assert!(made.status.success(), "{made:?}");
    folder.join(name).display().to_string()
}

/// Generates a history with a violation on the key 0, and appends one on the key `late`.
pub(crate) fn with_two_violations(folder: &Path, operations: usize) -> String {
    let arguments = format!("--operations {operations} --keys 20 --clients 10 --violation stale");
    let file = generated(folder, &format!("two-{operations}.jsonl"), &arguments);
    let mut text = std::fs::read_to_string(&file).expect("a history");
    let steps = [r#""write","value":1"#, r#""write","value":2"#, r#""read","result":1"#];
    for (step, at) in steps.into_iter().zip((operations * 4..).step_by(10)) {
        let times = format!(r#""invoke":{at},"return":{}"#, at + 5);
        text += &format!(r#"{{"process":999,"key":"late","f":{step},"type":"ok",{times}}}"#);
        text.push('\n');
    }
    std::fs::write(&file, text).expect("it is written");
    file
}

/// Generates transactions with several anomalies.
pub(crate) fn transactions(folder: &Path) -> String {
    let arguments = "--object list-append --operations 2000 --keys 8 --level snapshot-isolation";
    generated(folder, "transactions.jsonl", arguments)
}

/// Returns a JavaScript expression: the row of a key in the list of keys.
pub(crate) fn key_row(key: &str) -> String {
    let rows = "[...document.querySelectorAll('.keys-panel li')]";
    format!("{rows}.find((one) => one.querySelector('.name').textContent === '{key}')")
}

/// Has a key judged, and waits for this verdict.
pub(crate) async fn judge(browser: &Browser, key: &str, verdict: &str) {
    let row = key_row(key);
    browser.until(&format!("{row}?.querySelector('.link-button:enabled') != null")).await;
    browser.js(&format!("{row}.querySelector('.link-button').click()")).await;
    let is_chosen = format!("{row}.querySelector('[aria-pressed=true]') !== null");
    let has_verdict = format!("{row}.querySelector('.verdict').textContent === '{verdict}'");
    browser.until(&format!("{is_chosen} && {has_verdict}")).await;
}

/// Follows the link to the first page, and opens these files there.
pub(crate) async fn upload(browser: &Browser, files: &[&str]) {
    browser.click("a.brand").await;
    choose_files(browser, files).await;
    wait_for(browser, ".verdict, .notice.bad").await;
}

/// Begins to open these files on the first page.
pub(crate) async fn choose_files(browser: &Browser, files: &[&str]) {
    wait_for(browser, "#file").await;
    let input = browser.client().find(Locator::Css("#file")).await.expect("a field for files");
    input.send_keys(&files.join("\n")).await.expect("it takes the files");
}

/// Exports the page in a format, and moves the download with this ending into `folder`.
pub(crate) async fn exported(
    browser: &Browser,
    format: &str,
    ending: &str,
    folder: &Path,
) -> PathBuf {
    browser.click(".menu > button").await;
    browser.click(&format!("[data-format={format}]")).await;
    let download = browser.downloaded(ending).await;
    let file = folder.join(download.file_name().expect("a name"));
    std::fs::rename(download, &file).expect("it is moved");
    file
}
