//! Long work starts once and can be stopped, and an error appears where its user is looking.

use std::time::{Duration, Instant};

use fantoccini::Locator;
use fantoccini::actions::{InputSource, MOUSE_BUTTON_LEFT, MouseActions, PointerAction};
use quorate_browser::{Browser, Explorer, with_browser};
use serde_json::{Value, json};

use crate::game_address::choice;
use crate::play::{wait_for, with_explorer};
use crate::readability::assert_readable;
use crate::views::{choose_files, generated};
use crate::whole_lessons::{leave_by, unseen};
use crate::{assert_no_errors, choose, count, texts};

/// A measurement that would run into the server's time limit.
const ENDLESS: &str = "#/measure/gossip/rumours?sites=2000&k=3,%205&runs=1000000";

/// Adds options of the API to each search that the open page requests.
pub(crate) async fn set_search_options(browser: &Browser, options: &Value) {
    let body = format!("JSON.stringify({{ ...JSON.parse(request.body), ...{options} }})");
    let changed = format!("url.endsWith('/search') ? {{ ...request, body: {body} }} : request");
    let wrap =
        format!("(original) => {{ window.fetch = (url, request) => original(url, {changed}); }}");
    browser.js(&format!("({wrap})(fetch)")).await;
}

async fn double_click(browser: &Browser, selector: &str) {
    wait_for(browser, selector).await;
    let element = browser.client().find(Locator::Css(selector)).await.expect("the element");
    let to_element = PointerAction::MoveToElement { element, duration: None, x: 0.0, y: 0.0 };
    let mut mouse = MouseActions::new("mouse".to_owned()).then(to_element);
    for _ in 0..2 {
        mouse = mouse.then(PointerAction::Down { button: MOUSE_BUTTON_LEFT });
        mouse = mouse.then(PointerAction::Up { button: MOUSE_BUTTON_LEFT });
    }
    browser.client().perform_actions(mouse).await.expect("a double click");
}

async fn assert_error_is_seen(browser: &Browser, text: &str) {
    let shown = format!("document.querySelector('.notice.bad')?.textContent.includes('{text}')");
    browser.until(&shown).await;
    assert_eq!(browser.js("scrollY > 0").await, true, "the top of the page is out of view");
    assert_eq!(browser.js(&unseen(&[".notice.bad"])).await, json!([]), "{text}");
}

#[test]
fn a_double_click_starts_one_check() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page("")).await;
        choose(browser, "bug", "votes-twice").await;
        double_click(browser, "button[type=submit]").await;
        wait_for(browser, ".run[data-status=finished]").await;
        let runs = browser.js("(await (await fetch('/api/v1/runs')).json()).runs.length").await;
        assert_eq!(runs, 1);
    });
}

#[test]
fn errors_are_seen_on_a_scrolled_first_page() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        browser.size(390, 400).await;
        for (value, button) in [("99", "[type=submit]"), ("x", ".simulate")] {
            browser.goto(&explorer.page("")).await;
            browser.click(".bounds summary").await;
            browser.click(".bounds [name=servers]").await;
            browser.keys(value).await;
            browser.click(".bounds summary").await;
            browser.click(button).await;
            assert_error_is_seen(browser, "servers").await;
            wait_for(browser, ".bounds[open]").await;
        }
        browser.goto(&explorer.page("")).await;
        browser.click(".simulate").await;
        wait_for(browser, ".simulation[data-status=running]").await;
        browser.js("document.querySelector('.simulate').click()").await;
        assert_error_is_seen(browser, "a simulation runs already").await;
        assert_no_errors(browser, explorer.address(), Some("status of 4")).await;
    });
}

#[test]
fn a_stopped_measurement_tells_its_runs() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page(ENDLESS)).await;
        browser.click("[name=stop]").await;
        let said = browser.text(".incomplete").await;
        assert!(said.ends_with("of 2,000,000 runs."), "{said}");
        // The second row would have had half of the time if Stop had no effect.
        let made = texts(browser, ".runs-made").await;
        assert!(
            said.contains(&format!("after {} of", made[0])) && made[1] == "0",
            "{said} {made:?}"
        );
        assert_eq!(texts(browser, ".quantities tbody th").await, ["3", "5"]);
        assert_readable(browser, "a stopped measurement").await;
    });
}

#[test]
fn another_experiment_replaces_the_one_that_runs() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page(ENDLESS)).await;
        wait_for(browser, "[name=stop]").await;
        leave_by(browser, &choice("experiment", "raft election")).await;
        wait_for(browser, ".quantities").await;
        assert_eq!(count(browser, "input[name=timeout]").await, 1);
        assert_eq!(count(browser, ".notice, .incomplete").await, 0);
    });
}

#[test]
fn a_search_can_be_stopped() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page("#/play/raft?paused")).await;
        let limit = Duration::from_secs(60);
        let options = json!({ "time_limit_seconds": limit.as_secs(), "max_states": 10 });
        set_search_options(browser, &options).await;
        let began = Instant::now();
        double_click(browser, "[name=search]").await;
        assert_eq!(browser.text(".findings p").await, "Searching for a few seconds…");
        browser.click("[name=stop]").await;
        wait_for(browser, "[name=search]").await;
        assert_eq!(browser.text(".findings p").await, "The search was stopped.");
        assert!(began.elapsed() < limit);
    });
}

/// JavaScript that holds back each upload until `release()`, and counts those that the page has given up.
const HOLD_UPLOADS: &str = "((original) => {
    const held = new Promise((done) => { window.release = done; });
    window.abandoned = 0;
    window.fetch = async (url, request) => {
        if (!url.endsWith('/pages')) return original(url, request);
        request.signal.addEventListener('abort', () => { abandoned += 1; });
        return held.then(() => original(url, request));
    };
})(fetch)";

#[test]
fn an_upload_ends_with_stop_with_other_files_and_with_its_page() {
    with_explorer(async |browser, explorer| {
        let folder = tempfile::tempdir().expect("a folder");
        let [early, late] = ["early.jsonl", "late.jsonl"]
            .map(|name| generated(folder.path(), name, "--operations 50"));
        browser.goto(&explorer.page("")).await;
        wait_for(browser, "button[type=submit]").await;
        browser.js(HOLD_UPLOADS).await;
        let begin = async |file: &str, name: &str| {
            choose_files(browser, &[file]).await;
            let said = "document.querySelector('.uploading span')?.textContent";
            browser.until(&format!("{said} === 'Reading and judging {name}…'")).await;
        };
        begin(&early, "early.jsonl").await;
        assert_readable(browser, "an upload").await;
        browser.click(".uploading [name=stop]").await;
        browser.until("abandoned === 1 && document.querySelector('.uploading') === null").await;

        begin(&early, "early.jsonl").await;
        browser.click("a.brand").await;
        browser.until("abandoned === 2").await;

        begin(&early, "early.jsonl").await;
        begin(&late, "late.jsonl").await;
        browser.until("abandoned === 3").await;
        assert_eq!(count(browser, ".notice").await, 0);
        browser.js("release()").await;
        assert!(browser.text(".verdict h1").await.contains("late.jsonl is linearizable"));
    });
}
