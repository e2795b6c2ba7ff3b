//! Lessons and games show all their parts on the first screen.

use quorate_browser::{Browser, Explorer};
use serde_json::{Value, json};

use crate::play::{settle, wait_for, with_explorer};
use crate::readability::layout_faults;
use crate::texts;

const UNSEEN_PARTS: &str = include_str!("unseen_parts.js");

/// Returns a JavaScript expression: the elements with these selectors that a visitor cannot see.
pub(crate) fn unseen(selectors: &[&str]) -> String {
    let function = &UNSEEN_PARTS[UNSEEN_PARTS.find("(selectors)").expect("a function")..];
    format!("({function})({})", json!(selectors))
}

/// Opens the first page, and returns the URL fragments of all lessons.
pub(crate) async fn lessons(browser: &Browser, explorer: &Explorer) -> Vec<String> {
    browser.goto(&explorer.page("")).await;
    wait_for(browser, ".lessons").await;
    let links = "[...document.querySelectorAll('.lessons a[href*=scenario]')]";
    let routes = browser.js(&format!("{links}.map((link) => link.hash)")).await;
    let routes: Vec<String> = serde_json::from_value(routes).expect("routes");
    assert_eq!(routes.len(), 26);
    routes
}

/// Opens the first page, and returns the menus of all protocols with free play.
pub(crate) async fn play_menus(browser: &Browser, explorer: &Explorer) -> Vec<Value> {
    browser.goto(&explorer.page("")).await;
    wait_for(browser, "main").await;
    let answer = browser.js("(await fetch('/api/v1/play')).json()").await;
    let menus = answer["protocols"].as_array().expect("a list").clone();
    assert!(menus.len() >= 4, "{answer}");
    menus
}

/// Runs a JavaScript expression that leads to another page, and waits until that has replaced the present one.
pub(crate) async fn leave_by(browser: &Browser, expression: &str) {
    let replaced = "new MutationObserver((_, observer) => {
        if (old.isConnected || !document.querySelector('main')) return;
        observer.disconnect();
        done();
    }).observe(document.body, { childList: true, subtree: true })";
    let old = "const old = document.querySelector('main')";
    browser.js(&format!("new Promise((done) => {{ {old}; {replaced}; {expression}; }})")).await;
}

pub(crate) async fn go_to(browser: &Browser, route: &str) {
    leave_by(browser, &format!("location.hash = '{route}'")).await;
}

/// Asserts that each server is seen in the ring, in the table, and with its buttons.
pub(crate) async fn assert_all_servers_are_seen(browser: &Browser, what: &str) {
    let parts = unseen(&[".stage", ".play-picture :is(th, td)", ".server-controls li"]);
    assert_eq!(browser.js(&parts).await, json!([]), "{what}");
}

/// Returns a JavaScript expression that goes through the notes of the open lesson, and returns what is not whole.
fn faults_of_notes() -> String {
    let legend = ".protocol-view .panel-head .quiet";
    let table = ".protocol-view, .protocol-view :is(table, th, td, li)";
    let parts =
        unseen(&["html", "[aria-live] .note", ".lesson-controls > *", ".stage", legend, table]);
    format!(
        "(async () => {{
            const next = document.querySelector('[name=next]');
            const faults = [];
            for (;;) {{
                const {{ step }} = document.querySelector('main').dataset;
                faults.push(...[...{parts}, ...({})(false).wrong].map((fault) => `step ${{step}}: ${{fault}}`));
                if (next.disabled) return faults;
                next.click();
                while (document.querySelector('main').dataset.step === step) await new Promise((done) => setTimeout(done));
            }}
        }})()",
        layout_faults()
    )
}

#[test]
fn each_note_of_each_lesson_is_whole_on_a_phone_and_on_a_small_laptop() {
    with_explorer(async |browser, explorer| {
        let routes = lessons(browser, explorer).await;
        for width in [390, 1280] {
            browser.size(width, 720).await;
            for route in &routes {
                go_to(browser, route).await;
                assert_eq!(
                    browser.js(&faults_of_notes()).await,
                    json!([]),
                    "{route}, {width} wide"
                );
                let has_votes = texts(browser, "thead th").await.contains(&"vote".to_owned());
                assert!(has_votes || !route.contains("/raft/"), "{route}");
            }
        }
    });
}

#[test]
fn a_page_opens_at_its_top() {
    with_explorer(async |browser, explorer| {
        browser.size(390, 400).await;
        for route in ["#/scenario/raft/figure-7", "#/play/raft?paused"] {
            lessons(browser, explorer).await;
            assert_eq!(browser.js("(scrollTo(0, 200), scrollY)").await, 200);
            go_to(browser, route).await;
            assert_eq!(browser.js("scrollY").await, 0, "{route}");
        }
    });
}

#[test]
fn the_largest_game_of_each_protocol_shows_all_servers_on_a_small_laptop() {
    with_explorer(async |browser, explorer| {
        browser.size(1280, 720).await;
        for menu in play_menus(browser, explorer).await {
            let choices: Vec<(String, Vec<String>)> =
                serde_json::from_value(menu["choices"].clone()).expect("choices");
            let largest =
                choices.iter().map(|(name, values)| format!("{name}={}", values[values.len() - 1]));
            let query = Vec::from_iter(largest).join("&");
            let route =
                format!("#/play/{}?paused&{query}", menu["protocol"].as_str().expect("a name"));
            go_to(browser, &route).await;
            settle(browser).await;
            assert_all_servers_are_seen(browser, &route).await;
            browser.click("[data-move=client]:enabled").await;
            wait_for(browser, ".play-page[aria-busy=false]").await;
            settle(browser).await;
            assert_all_servers_are_seen(browser, &format!("{route}, after a command")).await;
        }
    });
}
