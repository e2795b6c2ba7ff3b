//! Tests that the verdict names the actors that caused the violation, and that a restart shows which data the
//! crash has lost.

use crate::readability::assert_readable;
use crate::{VERDICT, count, in_all_looks, in_looks, screens, step};

#[test]
fn the_headline_names_the_responsible_steps_and_links_to_them() {
    in_looks(&screens(), &crate::SEEDED, async |browser| {
        assert_eq!(browser.text("h1").await, VERDICT);
        let statement = browser.text(".verdict .statement:not(.marked-steps)").await;
        assert!(statement.starts_with("election safety is broken after step 8."), "{statement}");
        let height =
            browser.js("document.querySelector('.verdict').offsetHeight / innerHeight").await;
        assert!(height.as_f64() < Some(0.33), "the head takes {height} of the window");
        browser.click(".bug-effect .place-button").await;
        assert_eq!(step(browser).await, "6");
        assert_eq!(browser.text("#row-4 .culprit").await, "S1: elected in term 1");
        assert_eq!(browser.text("#row-6 .culprit").await, "S1 has forgotten its vote");
        assert_eq!(browser.text("#row-8 .culprit").await, "S3: elected in term 1");
        assert_eq!(count(browser, "path.culprit").await, 3, "each has a ring in its lane");
        browser.click("h1 .place-button").await;
        assert_eq!(step(browser).await, "4");
        assert_readable(browser, "a verdict").await;
    });
}

#[test]
fn a_restart_shows_the_state_that_was_lost_in_the_crash() {
    let arguments = ["check", "zab", "--bug", "accepted-epoch-not-persisted"];
    in_all_looks(&arguments, async |browser| {
        let restart = "[...document.querySelectorAll('.row')].find((row) => row.textContent.includes('S1 restarts'))";
        let changes = browser.js(&format!("{restart}.querySelector('.changes').textContent")).await;
        let changes = changes.as_str().expect("a text");
        assert!(changes.ends_with("accepted 1 → 0"), "{changes}");
        browser.js(&format!("{restart}.click()")).await;
        let marked = "[...document.querySelectorAll('.card.active .changed dt')].map((one) => one.textContent)";
        assert_eq!(browser.js(marked).await, serde_json::json!(["role", "accepted"]));
        let card = browser.text(".card.active").await;
        assert!(card.contains("before its crash"), "{card}");
        assert_readable(browser, "a restart").await;
    });
}
