//! Tests the page of a history that is checked by counting.

use std::fs;

use quorate_browser::with_browser;

use crate::readability::assert_readable;
use crate::report::{open, report};
use crate::{assert_no_errors, texts};

const LOST: &str = include_str!("../../../../examples/broadcast.edn");

#[test]
fn a_loss_is_named_with_and_without_its_level() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let folder = folder.path();
        fs::write(folder.join("a.edn"), LOST).expect("it is written");
        open(browser, folder, &report(folder, &["validate", "a.edn", "--level", "eventual"])).await;
        assert!(browser.text(".verdict.bad h1").await.contains("1 element is lost: 77."));
        browser.until("document.querySelector('.bars .badge-number') !== null").await;
        assert_eq!(texts(browser, ".bars .badge-number").await.concat(), "AB");
        assert!(!browser.text("main").await.contains("be ordered"));
        assert_readable(browser, "a lost element").await;

        open(browser, folder, &report(folder, &["validate", "a.edn"])).await;
        assert!(browser.text(".verdict.bad").await.contains("In the end: 1 element is lost: 77"));
        assert_no_errors(browser, "file:", None).await;
    });
}
