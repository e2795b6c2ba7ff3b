//! Tests of the clicks on which the other tests rely.

use quorate_browser::with_browser;
use serde_json::json;

use crate::play::{wait_for, with_explorer};

#[test]
fn a_click_reaches_a_button_that_moves_away_and_no_other_button() {
    with_browser(async |browser| {
        browser.goto("about:blank").await;
        // Inserts another button at the position of the wanted one when the mouse first moves there.
        let page = "(() => {
            const button = (id) => `<button id=${id} style='display: block; width: 99px'>${id}</button>`;
            document.body.innerHTML = button('wanted');
            const insert = () => document.body.insertAdjacentHTML('afterbegin', button('other'));
            document.querySelector('#wanted').addEventListener('mousemove', insert, { once: true });
            window.clicked = [];
            document.body.addEventListener('click', (event) => clicked.push(event.target.id));
        })()";
        browser.js(page).await;
        browser.click("#wanted").await;
        assert_eq!(browser.text("button").await, "other", "the wanted button has moved");
        assert_eq!(browser.js("clicked").await, json!(["wanted"]));
    });
}

#[test]
fn a_click_on_a_link_waits_until_its_page_has_replaced_an_equal_one() {
    with_explorer(async |browser, explorer| {
        browser.goto(&explorer.page("")).await;
        wait_for(browser, "#file").await;
        let slow_down = "(original) => {
            window.field = document.querySelector('#file');
            const pause = () => new Promise((done) => setTimeout(done, 300));
            window.fetch = (...all) => pause().then(() => original(...all));
        }";
        browser.js(&format!("({slow_down})(fetch)")).await;
        browser.click("a.brand").await;
        assert_eq!(browser.js("field.isConnected").await, false);
    });
}
