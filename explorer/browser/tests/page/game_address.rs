//! The URL is the whole state of a game. Menus, Back, Reset and a reload agree with it.

use std::collections::BTreeMap;

use quorate_browser::Browser;
use serde_json::json;
use testing::slow_test_sample;

use crate::long_work::set_search_options;
use crate::play::{play, settle, wait_for, with_explorer};
use crate::whole_lessons::{assert_all_servers_are_seen, go_to, leave_by, lessons, play_menus};
use crate::{choose, count};

/// Lessons with settings that a new game does not have. Each sample of the tests includes them.
const UNUSUAL_LESSONS: [&str; 3] = ["raft/crash-before-answer", "raft/figure-8", "zab/trunc"];

/// The value of each menu, by its name.
type Menus = BTreeMap<String, String>;

async fn menus(browser: &Browser) -> Menus {
    let all = "[...document.querySelectorAll('.play-bar select')]";
    let values = format!("Object.fromEntries({all}.map((menu) => [menu.name, menu.value]))");
    serde_json::from_value(browser.js(&values).await).expect("menus")
}

async fn steps(browser: &Browser) -> u64 {
    let steps = browser.js("Number(document.querySelector('.play-page').dataset.step)").await;
    steps.as_u64().expect("a number")
}

fn click_on(name: &str) -> String {
    format!("document.querySelector('[name={name}]').click()")
}

/// Returns JavaScript that chooses a value in a menu.
pub(crate) fn choice(name: &str, value: &str) -> String {
    let menu = format!("document.querySelector('select[name={name}]')");
    format!("{menu}.value = '{value}'; {menu}.dispatchEvent(new Event('change'))")
}

/// Chooses a value right after a step of the old game, and asserts that a new one begins with all other settings.
async fn assert_only_one_menu_changes(browser: &Browser, name: &str, value: &str, what: &str) {
    let mut expected = menus(browser).await;
    expected.insert(name.to_owned(), value.to_owned());
    leave_by(browser, &format!("{}; {}", click_on("step"), choice(name, value))).await;
    assert_eq!((menus(browser).await, steps(browser).await), (expected, 0), "{what}: {name}");
    assert_eq!(browser.js("location.hash.includes('game=')").await, false, "{what}: {name}");
}

async fn assert_a_command_is_possible(browser: &Browser, what: &str) {
    settle(browser).await;
    assert!(count(browser, "[data-move=client]:enabled").await > 0, "{what}");
}

#[test]
fn one_can_play_on_from_each_lesson_and_keeps_its_settings() {
    with_explorer(async |browser, explorer| {
        browser.size(1280, 720).await;
        for route in lessons(browser, explorer).await {
            go_to(browser, &format!("{route}?at=9999")).await;
            let servers = count(browser, ".server").await;
            leave_by(browser, &click_on("play-on")).await;
            assert_all_servers_are_seen(browser, &route).await;
            if !UNUSUAL_LESSONS.iter().any(|name| route.ends_with(name))
                && !slow_test_sample::selects(&route, 6)
            {
                continue;
            }
            assert_a_command_is_possible(browser, &route).await;
            let settings = menus(browser).await;
            browser.js(&click_on("reset")).await;
            wait_for(browser, ".play-page[data-step=\"0\"]").await;
            assert_eq!(menus(browser).await, settings, "{route}");
            // All protocols have this bug, and it needs no setting.
            assert_only_one_menu_changes(browser, "bug", "quorum-too-small", &route).await;
            assert_eq!(count(browser, ".server").await, servers, "{route}");
        }
    });
}

#[test]
fn new_commands_follow_the_one_that_a_lesson_has_repeated() {
    with_explorer(async |browser, explorer| {
        let offered = "document.querySelector('[data-move=client]:enabled').title.split(' to ')[0]";
        browser.goto(&explorer.page("#/scenario/raft/crash-before-answer?at=9999")).await;
        browser.click("[name=play-on]").await;
        settle(browser).await;
        assert_eq!(browser.js(offered).await, "a client sends command b");
        play(browser, "[name=reset]").await;
        settle(browser).await;
        for command in ["a", "a", "b", "c"] {
            assert_eq!(browser.js(offered).await, format!("a client sends command {command}"));
            play(browser, "[data-move=client]:enabled").await;
        }
        leave_by(browser, &choice("resends", "")).await;
        assert!(!menus(browser).await.contains_key("resends"));
    });
}

#[test]
fn each_menu_of_each_protocol_keeps_the_others() {
    with_explorer(async |browser, explorer| {
        for menu in play_menus(browser, explorer).await {
            let protocol = menu["protocol"].as_str().expect("a name");
            go_to(browser, &format!("#/play/{protocol}?paused&speed=slow")).await;
            assert_only_one_menu_changes(browser, "bug", "quorum-too-small", protocol).await;
            let choices: Vec<(String, Vec<String>)> =
                serde_json::from_value(menu["choices"].clone()).expect("choices");
            for (name, values) in &choices {
                assert_only_one_menu_changes(browser, name, &values[1], protocol).await;
            }
        }
    });
}

#[test]
fn back_reset_and_a_reload_agree_with_the_game() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page("#/play/zab?servers=4&logs=committed&paused")).await;
        choose(browser, "speed", "slow").await;
        let settings = menus(browser).await;
        play(browser, "[name=step]").await;
        leave_by(browser, &choice("servers", "5")).await;
        leave_by(browser, "history.back()").await;
        assert_eq!((menus(browser).await, steps(browser).await), (settings.clone(), 1));
        leave_by(browser, "history.forward()").await;
        assert_eq!((count(browser, ".server").await, steps(browser).await), (5, 0));
        leave_by(browser, "history.back()").await;

        let before = browser.js("location.hash").await;
        play(browser, "[name=reset]").await;
        browser.until(&format!("location.hash !== {before}")).await;
        browser.client().refresh().await.expect("a reload");
        wait_for(browser, ".play-page").await;
        assert_eq!((menus(browser).await, steps(browser).await), (settings, 0));
    });
}

#[test]
fn another_protocol_keeps_the_settings_that_it_has_too() {
    with_explorer(async |browser, explorer| {
        let route = "#/play/zab?servers=5&sync=zxid&bug=no-truncation&speed=fast&paused";
        browser.goto(&explorer.page(route)).await;
        wait_for(browser, ".play-page").await;
        leave_by(browser, &choice("protocol", "raft")).await;
        let expected = json!({ "protocol": "raft", "servers": "5", "bug": "", "speed": "fast" });
        assert_eq!(json!(menus(browser).await), expected);
    });
}

#[test]
fn the_game_that_a_search_offers_can_be_taken_twice() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page("#/play/basic-paxos?bug=promise-not-persisted&paused")).await;
        // Shortens the part of the search that finds nothing, because a value is chosen already.
        set_search_options(browser, &json!({ "runs": 1, "max_states": 10 })).await;
        for _ in 0..2 {
            settle(browser).await;
            browser.click("[name=search]").await;
            wait_for(browser, "[name=follow]").await;
            assert!(browser.text(".findings").await.contains("the beginning of a new game"));
            leave_by(browser, &click_on("follow")).await;
            assert!(count(browser, ".invariants .verdict-violated").await > 0);
            play(browser, "[name=reset]").await;
            assert_eq!(steps(browser).await, 0);
        }
    });
}

#[test]
fn the_space_bar_pauses_after_a_speed_was_chosen() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page("#/play/raft")).await;
        choose(browser, "speed", "slow").await;
        browser.js("document.querySelector('[name=speed]').focus()").await;
        assert_eq!(browser.text("[name=run]").await, "Pause");
        browser.keys(" ").await;
        browser.until("document.querySelector('[name=run]').textContent.includes('Run')").await;
    });
}
