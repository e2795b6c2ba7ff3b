//! Tests that each protocol is drawn in its own words, and that the pictures are true.

use quorate_browser::{Browser, Explorer, with_browser};

use crate::readability::{assert_legible, assert_readable};
use crate::{SCREENS, assert_no_errors, count, open_trace, save_counterexample, set_look, texts};

/// For each protocol with a table of its own: a seeded bug, the title of the table, and its columns.
const TABLES: [(&str, &str, &str, &str); 8] = [
    ("totem", "counts-itself", "Rings and their tokens", "processor phase ring packets delivered"),
    (
        "redis-cluster",
        "takes-over",
        "Slots and their owners",
        "node role epoch slots a slots b slots c",
    ),
    ("gossip", "no-tombstones", "Versions of the entries", "site is key x key y"),
    ("quorum-register", "asks-too-few", "Values and their stamps", "node role value"),
    ("two-phase-commit", "vote-not-logged", "Decisions and their records", "node phase on disk"),
    ("byzantine-generals", "round-missing", "Orders and decisions", "general is decides was told"),
    ("multi-paxos", "skips-gaps", "Instances and their values", "server role promised instances"),
    (
        "omni-paxos",
        "elects-alone",
        "Ballots and elected leaders",
        "server role ballot elected promised heard",
    ),
];

#[test]
fn each_protocol_names_its_table_its_columns_and_its_legend() {
    with_browser(async |browser| {
        let tables =
            testing::slow_test_sample::part(TABLES.into_iter().enumerate(), 3, |(_, table)| *table);
        for (index, (protocol, bug, title, columns)) in tables {
            let folder = tempfile::tempdir().expect("a folder");
            let file = save_counterexample(folder.path(), &["check", protocol, "--bug", bug]);
            let explorer = Explorer::start(&[&file]);
            open_trace(browser, &explorer).await;
            assert_eq!(browser.text(".protocol-view h2").await, title);
            let heads = texts(browser, ".protocol-view thead th:not(.place-cell)").await;
            assert_eq!(heads.join(" "), columns);
            let legend = browser.text(".protocol-view .panel-head .quiet").await;
            assert!(!legend.contains("term") && !legend.contains("committed"), "{legend}");
            if protocol == "totem" {
                assert_eq!(texts(browser, ".ring .member").await, ["P1", "P2", "P3"]);
                assert_eq!(count(browser, ".ring circle.token").await, 1);
            }
            for (place, look) in SCREENS.into_iter().enumerate() {
                set_look(browser, look).await;
                browser.js("document.querySelector('.protocol-view').scrollIntoView()").await;
                browser
                    .js("new Promise((done) => requestAnimationFrame(() => setTimeout(done)))")
                    .await;
                // All tables share their markup, so axe sees each in one window, and the ring in all.
                match index == 0 || place == index % SCREENS.len() {
                    true => assert_readable(browser, protocol).await,
                    false => {
                        assert_legible(browser, &format!("{protocol} in {look:?}"), false).await
                    }
                }
            }
            assert_no_errors(browser, explorer.address(), None).await;
            // Leaves the page, which would report the end of its server as an error.
            browser.goto("about:blank").await;
        }
    });
}

#[test]
fn a_ring_shows_each_of_its_tokens() {
    crate::on_trace(&["check", "totem", "--bug", "two-tokens"], async |browser, _| {
        assert_eq!(count(browser, ".ring circle.token").await, 2);
    });
}

#[test]
fn a_chosen_value_is_marked_although_no_server_knows_it() {
    crate::on_trace(&["check", "multi-paxos", "--bug", "lowest-adopted"], async |browser, _| {
        let chosen = texts(browser, ".entry.committed b").await;
        assert!(!chosen.is_empty() && chosen.iter().all(|value| value == "a"), "{chosen:?}");
        assert!(browser.text(".protocol-view .panel-head").await.ends_with("chosen so far: 1:a"));
        let ring = "getComputedStyle(document.querySelector('.entry.new')).boxShadow";
        assert_eq!(browser.js(ring).await, "none");
    });
}

#[test]
fn equal_logs_show_the_committed_entry_that_they_have_lost() {
    let check = ["check", "raft", "--bug", "commits-earlier-term"];
    crate::on_trace(&check, async |browser, _| {
        let lost = texts(browser, ".lost-entry").await;
        assert_eq!(lost, ["No log has entry 1, a, which S1 had committed in step 4."]);
        assert_eq!(texts(browser, ".entry.gone b").await, ["a", "a"]);
    });
}

/// Asserts that no row of the diagram cuts off its text.
pub async fn assert_rows_are_whole(browser: &Browser) {
    let cut = "[...document.querySelectorAll('.row')].filter((row) => row.scrollHeight > row.clientHeight + 1)";
    let cut = browser.js(&format!("{cut}.map((row) => row.textContent)")).await;
    assert_eq!(cut, serde_json::json!([]));
}
