//! Tests of the explorer's page in Chromium, served by the program or as a single file. Without a
//! browser, the tests are skipped and print a message.

mod addresses;
mod branches;
mod clicks;
mod compare;
mod diagram;
mod difficult_data;
mod exports;
mod failed_requests;
mod findings;
mod first_page;
mod game_address;
mod guarantees;
mod history;
mod home_page_to_branch;
mod large_recordings;
mod latency;
mod links;
mod long_work;
mod loops;
mod measure;
mod outcome;
mod pictures;
mod play;
mod readability;
mod real_code;
mod reasons;
mod report;
mod scenarios;
mod screenshots;
mod trace_page;
mod transactions;
mod verdict;
mod views;
mod whole_lessons;
mod whole_pages;
mod workloads;

use fantoccini::Locator;
use quorate_browser::{Browser, Explorer, with_browser};
use testing::slow_test_sample;

/// Arguments that produce the trace used by most tests.
const SEEDED: [&str; 4] = ["check", "raft", "--bug", "vote-not-persisted"];

/// The verdict that the page shows for the trace that [`SEEDED`] produces.
const VERDICT: &str = "S1 (step 4) and S3 (step 8) were both elected in term 1.";

/// Returns width, height and theme of the windows in which a test looks at the page: a wide one and a narrow one. In a
/// sample, each has one theme, and together they have both.
fn looks() -> Vec<(u32, u32, &'static str)> {
    let all = [(1280, 800, "light"), (1280, 800, "dark"), (390, 844, "light"), (390, 844, "dark")];
    match (slow_test_sample::is_everything(), slow_test_sample::selects(&"wide in light", 2)) {
        (true, _) => all.to_vec(),
        (false, true) => vec![all[0], all[3]],
        (false, false) => vec![all[1], all[2]],
    }
}

/// Windows of a laptop, of the same at 200 % zoom, and of a phone, each in both themes.
const SCREENS: [(u32, u32, &str); 6] = [
    (1280, 800, "light"),
    (1280, 800, "dark"),
    (640, 400, "light"),
    (640, 400, "dark"),
    (390, 844, "light"),
    (390, 844, "dark"),
];

/// Returns the [`SCREENS`] that this run tests. A sample has each size once, and both themes.
fn screens() -> Vec<(u32, u32, &'static str)> {
    match slow_test_sample::is_everything() {
        true => SCREENS.to_vec(),
        false => vec![SCREENS[0], SCREENS[3], SCREENS[4]],
    }
}

/// Sets the size and theme of the browser window.
async fn set_look(browser: &Browser, (width, height, theme): (u32, u32, &str)) {
    browser.size(width, height).await;
    browser.theme(theme).await;
}

/// Writes a counterexample of a seeded bug into `folder` and returns its path.
fn save_counterexample(folder: &std::path::Path, arguments: &[&str]) -> String {
    let file = folder.join("counterexample.json");
    let path = file.to_str().expect("a name in Unicode").to_owned();
    let arguments: Vec<_> = arguments.iter().copied().chain(["--save", &path]).collect();
    let output = quorate_browser::run_program(&arguments, folder);
    assert!(file.exists(), "{}", String::from_utf8_lossy(&output.stderr));
    path
}

/// Opens the page with the trace that the explorer was started with.
async fn open_trace(browser: &Browser, explorer: &Explorer) {
    browser.goto(&explorer.page("")).await;
    browser.until("document.querySelector('.row.now') !== null").await;
}

/// Finds a counterexample with this command, and runs the test on its page.
fn on_trace(check: &[&str], test: impl AsyncFnOnce(&Browser, &Explorer)) {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[&save_counterexample(folder.path(), check)]);
        open_trace(browser, &explorer).await;
        test(browser, &explorer).await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

/// Runs the test on a counterexample with needless steps. It is a file, because every command shrinks its paths.
fn on_detours(test: impl AsyncFnOnce(&Browser)) {
    with_browser(async |browser| {
        let explorer =
            Explorer::start(&[concat!(env!("CARGO_MANIFEST_DIR"), "/tests/page/detours.json")]);
        open_trace(browser, &explorer).await;
        test(browser).await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

/// Finds a counterexample with this command, and runs the test on its page in each of [`looks`].
fn in_all_looks(check: &[&str], test: impl AsyncFn(&Browser)) {
    in_looks(&looks(), check, test);
}

/// Finds a counterexample with this command, and runs the test on its page in each of these windows.
fn in_looks(looks: &[(u32, u32, &str)], check: &[&str], test: impl AsyncFn(&Browser)) {
    on_trace(check, async |browser, explorer| {
        for &look in looks {
            set_look(browser, look).await;
            open_trace(browser, explorer).await;
            test(browser).await;
        }
    });
}

/// Returns the number of the selected step.
async fn step(browser: &Browser) -> String {
    let text = browser.js("document.querySelector('.row.now .number').textContent.trim()").await;
    text.as_str().expect("a text").to_owned()
}

/// Counts the elements that a CSS selector finds.
async fn count(browser: &Browser, selector: &str) -> usize {
    browser.client().find_all(Locator::Css(selector)).await.expect("a selector").len()
}

/// Counts the rows of the diagram, which draws only as many as fit the size that it has measured.
async fn drawn_rows(browser: &Browser) -> usize {
    browser.next_frame().await;
    count(browser, ".row").await
}

/// Returns the texts of the elements that a CSS selector finds.
async fn texts(browser: &Browser, selector: &str) -> Vec<String> {
    let all = format!("[...document.querySelectorAll('{selector}')]");
    let texts = browser.js(&format!("{all}.map((one) => one.textContent.trim())")).await;
    serde_json::from_value(texts).expect("texts")
}

/// Returns a JavaScript expression: whether the element that a CSS selector finds is wholly in the window.
fn in_view(selector: &str) -> String {
    let edges = format!("document.querySelector('{selector}').getBoundingClientRect()");
    format!("{edges}.top >= 0 && {edges}.bottom <= innerHeight")
}

async fn is_in_view(browser: &Browser, selector: &str) -> bool {
    browser.js(&in_view(selector)).await == true
}

/// Waits for the menu with this name, and chooses a value in it.
async fn choose(browser: &Browser, name: &str, value: &str) {
    let menu = format!("select[name={name}]");
    browser.until(&format!("document.querySelector('{menu} [value={value}]') !== null")).await;
    let menu = browser.client().find(Locator::Css(&menu)).await.expect("the menu");
    menu.select_by_value(value).await.expect("the value is there");
}

/// Asserts that the console has no errors except those that contain `expected`, and that the page has
/// sent requests only to `origin`.
async fn assert_no_errors(browser: &Browser, origin: &str, expected: Option<&str>) {
    let errors = browser.errors().await;
    let errors: Vec<_> =
        errors.iter().filter(|error| expected.is_none_or(|text| !error.contains(text))).collect();
    assert!(errors.is_empty(), "the console says {errors:#?}");
    let asked = browser.requests().await;
    assert!(!asked.is_empty(), "requests are logged");
    let own = |address: &str| {
        let allowed = [origin, "data:", "blob:", "about:"];
        // An earlier page of the test may have asked whether its own server still runs.
        let port =
            address.strip_prefix("http://127.0.0.1:").and_then(|rest| rest.strip_suffix('/'));
        allowed.iter().any(|start| address.starts_with(start))
            || port.is_some_and(|port| port.parse::<u16>().is_ok())
    };
    let others: Vec<_> = asked.iter().filter(|address| !own(address)).collect();
    assert!(others.is_empty(), "the page asks {others:#?}");
}
