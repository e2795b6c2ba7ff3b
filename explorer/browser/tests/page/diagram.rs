//! Tests how the diagram draws delivered, copied and lost messages, and how the page explains why other
//! events are impossible.

use quorate_browser::{Browser, Explorer, with_browser};
use serde_json::json;

use crate::report::{changed, open, trace_report};
use crate::{assert_no_errors, count, open_trace, save_counterexample, step};

/// Returns the number of separate outlines in each arrow of this kind. The line of an arrow is one outline,
/// each arrowhead is another, and a cross has two.
async fn moves(browser: &Browser, kind: &str) -> Vec<u64> {
    let script = format!(
        "[...document.querySelectorAll('.diagram path.message.{kind}')].map((path) => path.getAttribute('d').split('M').length - 1)"
    );
    let found = browser.js(&script).await;
    found
        .as_array()
        .expect("a list")
        .iter()
        .map(|moves| moves.as_u64().expect("a number"))
        .collect()
}

#[test]
fn arrows_of_copied_messages_have_two_heads_and_of_lost_ones_a_cross() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let report = changed(&trace_report(folder.path()), |content| {
            let messages = &mut content["trace"]["messages"];
            *messages = json!([]);
            let ways = [("delivered", 1), ("copied", 2), ("lost", 3), ("ignored", 4)];
            for (id, (how, step)) in ways.into_iter().enumerate() {
                let message = json!({"id": id, "from": 0, "to": 1, "label": "Ping", "kind": "Ping", "sent": 0, "ends": [{"step": step, "how": how}], "in_flight": how == "copied"});
                messages.as_array_mut().expect("a list").push(message);
            }
        });
        open(browser, folder.path(), &report).await;
        browser.until("document.querySelector('.row.now') !== null").await;
        // The arrow of a delivered message has a line and a head, that of a copied one has two heads, and
        // only that of a lost one has a line and a cross of two strokes.
        assert_eq!(moves(browser, "delivered").await, [2]);
        assert_eq!(moves(browser, "copied").await, [3]);
        assert_eq!(moves(browser, "lost").await, [3]);
        assert_eq!(moves(browser, "ignored").await, [2]);
        // The copy that stayed in flight is drawn with a dashed line and a complete head.
        let flying = moves(browser, "flying").await;
        assert!(flying.len() == 1 && flying[0] > 3, "{flying:?}");
        let pale = "(() => { const of = (kind) => getComputedStyle(document.querySelector(`path.message.${kind}`)).stroke; return of('lost') !== of('ignored') && of('lost') !== of('delivered'); })()";
        assert_eq!(browser.js(pale).await, true, "nobody has lost what is ignored");
        assert_no_errors(browser, "file:", None).await;
    });
}

#[test]
fn each_message_is_drawn_as_delivered_copied_lost_or_in_flight() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[&save_counterexample(folder.path(), &crate::SEEDED)]);
        open_trace(browser, &explorer).await;
        // Each arrow of the diagram must have the kind that the trace contains.
        let all = "(async () => {
            const { trace } = await (await fetch('/api/v1/opened')).json();
            const drawn = [...document.querySelectorAll('.diagram path.message')];
            const wanted = trace.messages.flatMap((one) => [...one.ends.map((end) => end.how), ...(one.in_flight ? ['flying'] : [])]);
            const of = (kind) => [drawn.filter((path) => path.classList.contains(kind)).length, wanted.filter((how) => how === kind).length];
            return ['delivered', 'copied', 'lost', 'ignored', 'flying'].map(of);
        })()";
        let counts = browser.js(all).await;
        for pair in counts.as_array().expect("a list") {
            assert_eq!(pair[0], pair[1], "{counts}");
        }
        assert!(counts[0][0].as_u64() > Some(3), "{counts}");
    });
}

#[test]
fn the_page_explains_why_scripted_steps_have_no_alternatives() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let arguments = ["check", "raft", "--bug", "commits-unverified"];
        let explorer = Explorer::start(&[&save_counterexample(folder.path(), &arguments)]);
        open_trace(browser, &explorer).await;
        browser.js("document.querySelector(\"[aria-label='To the beginning']\").click()").await;
        let text = browser.text(".next-panel").await;
        assert!(text.contains("begins with a script"), "{text}");
        browser.click(".next-panel .link-button").await;
        let number = step(browser).await;
        assert!(number.starts_with('s'), "the end of the script is {number}");
        browser.until("document.querySelectorAll('.next li').length > 0").await;
        assert_no_errors(browser, explorer.address(), None).await;
    });
}

#[test]
fn the_key_c_fades_steps_that_did_not_cause_the_selected_one() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[&save_counterexample(folder.path(), &crate::SEEDED)]);
        open_trace(browser, &explorer).await;
        assert_eq!(count(browser, ".row.aside").await, 0);
        // No earlier step has caused the third step, so all other steps become pale.
        browser.click("#row-3").await;
        browser.keys("c").await;
        assert!(count(browser, ".row.aside").await > 0);
        browser.keys("c").await;
        assert_eq!(count(browser, ".row.aside").await, 0);
    });
}

#[test]
fn the_page_explains_why_a_crashed_server_can_only_restart() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let explorer = Explorer::start(&[&save_counterexample(folder.path(), &crate::SEEDED)]);
        open_trace(browser, &explorer).await;
        browser.until("document.querySelectorAll('.next li').length > 1").await;
        assert_eq!(count(browser, ".downtime").await, 0);
        // A server crashes in the fifth step.
        browser.click("#row-5").await;
        browser.until("document.querySelectorAll('.next li').length === 1").await;
        let text = browser.text(".downtime").await;
        assert!(text.contains("downtime 0") && text.contains("--set downtime=1"), "{text}");
    });
}
