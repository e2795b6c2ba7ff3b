//! The rule: the URL is the whole state of a view. A reload, Back and a link in an open tab all agree with it.

use quorate_browser::{Browser, Explorer, with_browser};

use crate::report::{open, report};
use crate::trace_page::search;
use crate::views::{
    POSITION, VERDICTS, WITH_LOGS, generated, judge, shown, transactions, upload, wait_for,
    wait_until_shown, with_two_violations,
};
use crate::{SEEDED, assert_no_errors, save_counterexample};

fn view() -> String {
    format!("{VERDICTS}, {POSITION}")
}

/// Asserts that the present view comes back after a reload, and after a link to `other` parameters and Back.
async fn assert_address_has_the_view(browser: &Browser, other: &str) {
    let before = shown(browser, &view()).await;
    browser.client().refresh().await.expect("it loads again");
    wait_until_shown(browser, &view(), &before).await;

    let link = format!("location.hash = location.hash.split('?')[0] + '?{other}'");
    browser.js(&format!("(window.left = document.querySelector('main'), {link})")).await;
    browser.until("!window.left.isConnected").await;
    let linked = shown(browser, &view()).await;
    assert_ne!(linked, before, "{other}");
    browser.client().refresh().await.expect("it loads again");
    wait_until_shown(browser, &view(), &linked).await;

    browser.client().back().await.expect("the first view");
    wait_until_shown(browser, &view(), &before).await;
}

#[test]
fn every_view_of_an_upload_is_in_its_address() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[]);
        browser.goto(&explorer.page("")).await;

        upload(browser, &[&with_two_violations(folder.path(), 1000)]).await;
        judge(browser, "7", "linearizable").await;
        judge(browser, "late", "not linearizable").await;
        search(browser, ".history-bar input", "key late").await;
        assert_address_has_the_view(browser, "op=5").await;

        upload(browser, &[&transactions(folder.path())]).await;
        browser.click(".anomalies li:nth-child(3) button").await;
        assert_address_has_the_view(browser, "op=5&q=T1").await;

        upload(browser, &[&save_counterexample(folder.path(), &SEEDED)]).await;
        browser.keys("kkc").await;
        assert_address_has_the_view(browser, "at=2&q=vote").await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn every_view_of_a_report_is_in_its_address() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let page = report(folder.path(), &["validate", "--protocol", "raft", WITH_LOGS]);
        open(browser, folder.path(), &page).await;
        wait_for(browser, ".history-chart").await;
        browser.keys("jj+").await;
        assert_address_has_the_view(browser, "op=5").await;
        browser.click("[data-part=steps]").await;
        browser.click("[aria-label='Previous step']").await;
        assert_address_has_the_view(browser, "view=leaders").await;
    });
}

#[test]
fn going_back_shows_the_earlier_upload() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[]);
        browser.goto(&explorer.page("")).await;
        upload(browser, &[&with_two_violations(folder.path(), 100)]).await;
        let earlier = shown(browser, &view()).await;
        upload(browser, &[&generated(folder.path(), "later.jsonl", "--operations 50")]).await;
        assert!(browser.text("h1").await.contains("later.jsonl is linearizable"));
        browser.js("history.go(-2)").await;
        wait_until_shown(browser, &view(), &earlier).await;
        assert_no_errors(browser, explorer.address(), None).await;

        let _next = explorer.restart(&[]);
        browser.client().refresh().await.expect("it loads again");
        let problem = browser.text("[role=alert]").await;
        assert!(problem.contains("has to be opened again"), "{problem}");
    });
}

/// JavaScript that opens a game of Raft in which a leader has sent 170 rounds of heartbeats.
const LONG_GAME: &str = "(async () => {
    const { post } = await import('/common/api.js');
    const { codeOfGame, linkOfPlay } = await import('/play/address.js');
    const actions = ({ trace }) => trace.steps.map((step) => step.action);
    const elected = await post('/play', { protocol: 'raft', path: [] });
    const heartbeat = elected.positions.at(-1).moves.find((move) => move.detail === 'Heartbeat');
    const start = actions(elected);
    const round = actions(await post('/play', { protocol: 'raft', path: [...start, heartbeat] })).slice(start.length);
    const game = await codeOfGame({ set: {}, cut: [], path: start.concat(...Array(170).fill(round)) });
    location.hash = linkOfPlay('raft', { game });
})()";

#[test]
fn a_long_game_that_was_opened_as_a_path_outlives_its_server() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        browser.goto(&explorer.page("#/home")).await;
        browser.js(LONG_GAME).await;
        browser.until("document.querySelector('.play-page')?.dataset.step > 500").await;
        browser.click("[name=open]").await;
        browser.click("[aria-label='To the end']").await;
        let before = shown(browser, &view()).await;
        assert!(before.as_str().is_some_and(|text| text.contains("step 5")), "{before}");
        let _next = explorer.restart(&[]);
        browser.client().refresh().await.expect("it loads again");
        wait_until_shown(browser, &view(), &before).await;
    });
}
