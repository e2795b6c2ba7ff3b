//! Free play, and the button that raises the bounds of a path.

use quorate_browser::{Browser, Explorer, with_browser};

use crate::readability::assert_readable;
use crate::{SEEDED, assert_no_errors, choose, count, looks, on_trace, set_look, step, texts};

pub(crate) fn with_explorer(test: impl AsyncFnOnce(&Browser, &Explorer)) {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        browser.size(1280, 800).await;
        test(browser, &explorer).await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

pub(crate) async fn wait_for(browser: &Browser, selector: &str) {
    browser.until(&format!("document.querySelector('{selector}') !== null")).await;
}

/// Clicks, and waits until the move is shown.
pub(crate) async fn play(browser: &Browser, selector: &str) {
    browser.click(selector).await;
    wait_for(browser, ".play-page[aria-busy=false]").await;
}

/// Steps until the cluster rests, which is faster than letting it run.
pub(crate) async fn settle(browser: &Browser) {
    wait_for(browser, ".play-page").await;
    let step = "document.querySelector('[name=step]')";
    let steps = format!("Array.from({{ length: 40 }}, () => {step}.click())");
    let rests = "document.querySelector('[data-rests=true][aria-busy=false]') !== null";
    browser.until(&format!("{rests} || ({steps}, false)")).await;
}

async fn leaders(browser: &Browser) -> Vec<String> {
    texts(browser, ".server.leads .name").await
}

fn button(server: &str, kind: &str) -> String {
    format!(".server-controls [data-name={server}] [data-move={kind}]")
}

#[test]
fn a_running_cluster_replaces_its_crashed_leader_and_undo_brings_it_back() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page("")).await;
        browser.click(".to-play a[href$=raft]").await;
        choose(browser, "speed", "fast").await;
        wait_for(browser, ".server.leads").await;
        let first = leaders(browser).await;
        play(browser, ".server.leads").await;
        wait_for(browser, ".server.leads").await;
        assert_eq!(texts(browser, ".server.down .name").await, first);
        play(browser, "[name=undo]").await;
        assert_eq!(leaders(browser).await, first);

        play(browser, &button(&first[0], "isolate")).await;
        settle(browser).await;
        assert_eq!(leaders(browser).await.len(), 2, "the isolated leader still leads");
        for leader in leaders(browser).await {
            play(browser, &button(&leader, "client")).await;
        }
        crate::screenshots::keep(browser, "play").await;
        play(browser, ".link-switch.cut").await;
        play(browser, ".link-switch.cut").await;
        settle(browser).await;
        assert_eq!(leaders(browser).await.len(), 1);
        assert_eq!(count(browser, ".invariants .verdict-violated").await, 0);
    });
}

#[test]
fn cuts_and_answers_stand_in_the_path_and_the_space_bar_pauses() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page("#/play/basic-paxos?paused")).await;
        settle(browser).await;
        play(browser, &button("P1", "client")).await;
        let steps = step(browser).await;
        browser.keys(" ").await;
        browser.until("document.querySelector('[name=run]').textContent.includes('Pause')").await;
        assert_eq!(step(browser).await, steps);
        play(browser, &button("A", "isolate")).await;
        browser.click("[name=open]").await;
        wait_for(browser, ".trace-page").await;
        browser.key(fantoccini::key::Key::End).await;
        wait_for(browser, ".row.now .step-note").await;
        assert_eq!(browser.text(".step-note").await, "Then the player cuts A–P1, A–P2.");
        let changes = browser.text(".row.now .changes").await;
        assert!(changes.contains("P1 answers") && changes.contains('8'), "{changes}");
    });
}

#[test]
fn single_moves_survive_a_reload() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page("#/play/multi-paxos?paused")).await;
        play(browser, &button("S1", "timeout")).await;
        browser.until("location.hash.includes('game=')").await;
        browser.client().refresh().await.expect("a reload");
        play(browser, ".flight [data-move=drop]").await;
        play(browser, ".flight [data-move=deliver]").await;
        play(browser, ".flight [data-move=deliver]").await;
        assert_eq!(leaders(browser).await, ["S1"]);
        play(browser, &button("S1", "client")).await;
        assert_eq!(count(browser, ".packet").await, 2);
        assert_eq!(step(browser).await, "5");
    });
}

#[test]
fn a_connection_loses_its_messages_and_the_last_command_is_announced() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page("#/play/zab?paused")).await;
        settle(browser).await;
        play(browser, &button("S3", "client")).await;
        play(browser, ".flight [data-move=drop]").await;
        let flight = texts(browser, ".flight .event").await;
        assert_eq!(flight.iter().filter(|one| one.starts_with("PROPOSE")).count(), 1, "{flight:?}");
        for (width, height, theme) in looks() {
            set_look(browser, (width, height, theme)).await;
            assert_readable(browser, "free play").await;
        }

        browser.goto(&explorer.page("#/play/multi-paxos?paused&bug=no-deduplication")).await;
        settle(browser).await;
        let command = "document.querySelector('[data-move=client]:enabled')";
        browser.js(&format!("Array.from({{ length: 8 }}, () => {command}.click())")).await;
        assert!(browser.text(".notice.warning").await.contains("room for only 2 commands"));
    });
}

#[test]
fn a_search_leads_to_the_violation_of_a_seeded_bug() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page("#/play/basic-paxos?paused")).await;
        choose(browser, "bug", "proposes-own-value").await;
        browser
            .until("document.querySelector('.cluster').textContent.includes('seeded bug')")
            .await;
        settle(browser).await;
        browser.click("[name=search]").await;
        play(browser, "[name=follow]").await;
        let violated = browser.text(".invariants .verdict-violated").await;
        assert!(violated.contains("a chosen value stays chosen"), "{violated}");
        browser.click("[name=open]").await;
        wait_for(browser, ".trace-page .row.violation").await;
    });
}

#[test]
fn a_search_begins_a_new_game_if_a_value_is_chosen_before_the_bug_can_act() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page("#/play/basic-paxos?paused&bug=adopts-lowest")).await;
        settle(browser).await;
        browser.click("[name=search]").await;
        browser.click("[name=follow]").await;
        wait_for(browser, ".invariants .verdict-violated").await;
        assert_eq!(count(browser, ".server").await, 6);
    });
}

#[test]
fn one_click_lets_the_others_go_on_while_a_server_is_down() {
    on_trace(&SEEDED, async |browser, _| {
        let events = "document.querySelectorAll('.next li').length";
        // A server crashes in the fifth step.
        browser.click("#row-5").await;
        wait_for(browser, ".downtime").await;
        browser.click("[name=raise]").await;
        browser.until(&format!("{events} > 1")).await;
        browser.click(".next li button").await;
        wait_for(browser, "#row-6.now").await;
        browser.client().refresh().await.expect("a reload");
        wait_for(browser, "#row-6.now").await;
        assert_eq!(count(browser, ".card.crashed").await, 1);
        assert!(browser.text(".tab.on").await.contains("downtime 1"));
    });
}
