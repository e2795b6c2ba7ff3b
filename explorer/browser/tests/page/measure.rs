//! Results of measurements, on their page and in a report.

use fantoccini::Locator;
use quorate_browser::{Explorer, with_browser};

use crate::readability::assert_readable;
use crate::{assert_no_errors, count, looks, set_look};

const CURVES: &str = "document.querySelectorAll('.curves .curve').length";

#[test]
fn settings_in_the_address_and_in_the_form_are_measured() {
    with_browser(async |browser| {
        let explorer = Explorer::start(&[]);
        browser.goto(&explorer.page("")).await;
        browser.until("document.querySelector('a[href=\"#/measure\"]') !== null").await;
        browser.click("a[href='#/measure']").await;
        browser.until(&format!("{CURVES} === 1")).await;
        let address = "#/measure/gossip/rumours?sites=60&k=1-3&runs=40";
        browser.goto(&explorer.page(address)).await;
        browser.until(&format!("{CURVES} === 3")).await;
        assert_eq!(count(browser, ".quantities tbody tr").await, 3);
        let field = browser.client().find(Locator::Css("input[name=k]")).await.expect("the field");
        assert_eq!(field.prop("value").await.expect("a value").as_deref(), Some("1-3"));
        field.send_keys(",5").await.expect("keys");
        browser.click("form button[type=submit]").await;
        browser.until(&format!("{CURVES} === 4")).await;
        browser.until("location.hash.includes('k=1-3%2C5')").await;
        field.send_keys("x").await.expect("keys");
        browser.click("form button[type=submit]").await;
        browser.until("document.querySelector('.notice.bad') !== null").await;
        assert!(browser.text(".notice.bad").await.contains("cannot be `5x`"));
        for look in looks() {
            set_look(browser, look).await;
            browser.goto(&explorer.page(address)).await;
            browser.until(&format!("{CURVES} === 3")).await;
            assert_readable(browser, "what was measured").await;
        }
        assert_no_errors(browser, explorer.address(), Some("400")).await;
    });
}

#[test]
fn a_report_shows_published_numbers_beside_measured_ones() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let published = ["measure", "gossip", "--published", "--runs", "20"];
        let report = crate::report::report(folder.path(), &published);
        for look in looks() {
            set_look(browser, look).await;
            crate::report::open(browser, folder.path(), &report).await;
            browser.until(&format!("{CURVES} === 10")).await;
            assert!(browser.text(".quantities td:nth-child(3)").await.contains("paper: 0.18"));
            assert_readable(browser, "tables of a paper").await;
        }
    });
}
