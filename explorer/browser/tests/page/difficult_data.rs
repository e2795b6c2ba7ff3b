//! Tests with difficult data: texts that look like markup, run from right to left or are extremely
//! long, and very large traces and recordings.

use quorate_browser::{Browser, with_browser};
use serde_json::{Value, json};

use crate::readability::assert_legible;
use crate::report::{changed, history_report, open, trace_report};
use crate::{assert_no_errors, count, step};

const MARKUP: &str =
    "<img src=x onerror=\"window.hacked = true\"><script>window.hacked = true</script>";
const RIGHT_TO_LEFT: &str = "\u{202e}שלום \u{202e}مرحبا (term 1)";

fn long() -> String {
    "0123456789 abcdefghi".repeat(512)
}

#[test]
fn markup_in_the_labels_of_a_trace_is_shown_as_plain_text() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let report = changed(&trace_report(folder.path()), |content| {
            let trace = &mut content["trace"];
            for (index, text) in
                [MARKUP.to_owned(), RIGHT_TO_LEFT.to_owned(), long()].iter().enumerate()
            {
                trace["steps"][index + 1]["label"] = json!(text);
                trace["steps"][index + 1]["action"]["label"] = json!(text);
                trace["initial"]["actors"][index]["fields"][0][1] = json!(text);
                trace["properties"][index]["name"] = json!(text);
                trace["properties"][index]["statement"] = json!(text);
            }
            for message in trace["messages"].as_array_mut().expect("messages") {
                message["label"] = json!(format!("{MARKUP}{RIGHT_TO_LEFT}"));
            }
            trace["sentence"] = json!(format!("`{MARKUP}` is broken after {RIGHT_TO_LEFT}"));
            let place = json!({"actor": MARKUP, "step": 1, "what": MARKUP});
            trace["witness"] = json!({
                "sentence": format!("{MARKUP} (step 1) and {RIGHT_TO_LEFT} `{MARKUP}`"),
                "places": [place],
            });
            trace["property"] = json!(MARKUP);
            trace["protocol"] = json!(MARKUP);
            trace["steps"][0]["label"] = json!("\u{1}\u{ffff}");
        });
        for (width, height) in [(1440, 900), (390, 844)] {
            browser.size(width, height).await;
            open(browser, folder.path(), &report).await;
            browser.until("document.querySelector('.row.now') !== null").await;
            read_trace_by_keyboard(browser).await;
        }
        browser.click(".menu > button").await;
        browser.click("[data-format=svg]").await;
        let svg = std::fs::read_to_string(browser.downloaded("svg").await).expect("a text");
        assert!(svg.contains("&lt;img") && !svg.contains("<img") && !svg.contains("<script"));
        assert!(svg.contains("\u{fffd}\u{fffd}") && !svg.contains(['\u{1}', '\u{ffff}']));
        assert_no_errors(browser, "file:", None).await;
    });
}

async fn read_trace_by_keyboard(browser: &Browser) {
    for key in ["v", "kkkkkkkk", "j", "j", "j", "j", "j", "j"] {
        browser.keys(key).await;
        assert_legible(browser, &format!("after {key}"), true).await;
    }
    browser.click(".strip .link-button").await;
    browser.click(".properties button").await;
    assert_eq!(browser.js("window.hacked ?? null").await, Value::Null);
    let alien = "#app :is(img, script, iframe, object, embed, a[href^=javascript])";
    assert_eq!(count(browser, alien).await, 0);
    assert_eq!(browser.text("h1 strong").await, MARKUP);
    assert_eq!(browser.text(".place-button").await, format!("{MARKUP} (step 1)"));
    let shown = browser.js("document.querySelector('#row-2 .event-label').textContent").await;
    assert_eq!(shown, MARKUP);
}

#[test]
fn markup_in_the_labels_of_a_history_is_shown_as_plain_text() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let report = changed(&history_report(folder.path()), |content| {
            let history = &mut content["history"];
            for (index, operation) in
                history["operations"].as_array_mut().expect("operations").iter_mut().enumerate()
            {
                let text = [MARKUP.to_owned(), RIGHT_TO_LEFT.to_owned(), long()][index % 3].clone();
                operation["label"] = json!(text);
            }
            history["processes"][0]["name"] = json!(MARKUP);
            history["file"] = json!(MARKUP);
            history["faults"] = json!([{"label": MARKUP, "from": 0, "to": 1_000_000}]);
        });
        open(browser, folder.path(), &report).await;
        browser.until("document.querySelectorAll('g.bar').length > 0").await;
        for _ in 0..4 {
            browser.keys("j").await;
            assert_legible(browser, "a hostile history", true).await;
        }
        assert_eq!(browser.js("window.hacked ?? null").await, Value::Null);
        assert_eq!(count(browser, "#app :is(img, script, iframe)").await, 0);
        assert_no_errors(browser, "file:", None).await;
    });
}

/// Replaces the content of a trace by `steps` new steps, in which three servers pass on a token.
fn long_trace(trace: &mut Value, steps: usize) {
    let names = ["S1", "S2", "S3"];
    let actor = |name: &str| json!({"name": name, "crashed": false, "state": {"passed": 0}, "timers": [], "storage": null, "fields": [["passed", "0"]]});
    trace["initial"] = json!({"actors": names.map(actor), "network": [], "history": {}, "spent": {}, "view": null});
    trace["lanes"] = json!(names.map(|name| json!({"name": name, "client": false})));
    trace["steps"] = (0..steps)
        .map(|index| {
            let lane = index % 3;
            let causes: Vec<_> = [3, 1].iter().filter_map(|back| index.checked_sub(*back)).collect();
            let label = format!("{} receives Token({index}) from {}", names[lane], names[(lane + 2) % 3]);
            json!({
                "action": {"kind": "deliver", "actor": names[lane], "label": label}, "lane": lane, "label": label,
                "fingerprint": format!("{index:032x}"), "changed": [lane], "sends": [index + 1], "consumes": index, "how": "delivered",
                "patch": [{"op": "replace", "path": format!("/actors/{lane}/fields/0/1"), "value": index.to_string()}],
                "causes": causes,
            })
        })
        .collect();
    trace["messages"] = (0..=steps)
        .map(|id| {
            let end = json!({"step": id, "how": "delivered"});
            let ends = if id < steps { vec![end] } else { Vec::new() };
            json!({"id": id, "from": (id + 2) % 3, "to": id % 3, "label": format!("Token({id})"), "kind": "Token", "sent": id as i64 - 1, "ends": ends, "in_flight": id == steps})
        })
        .collect();
    trace["keyframes"] = keyframes(&trace["initial"], steps);
    trace["violation"] = json!(steps - 1);
    trace["next"] = Value::Null;
    trace["view"] = json!("none");
}

fn keyframes(initial: &Value, steps: usize) -> Value {
    let frame = |row: usize| {
        let mut state = initial.clone();
        for lane in 0..3 {
            let latest = (0..row).rev().take(3).find(|index| index % 3 == lane);
            state["actors"][lane]["fields"][0][1] = json!(latest.unwrap_or(0).to_string());
        }
        (row.to_string(), state)
    };
    (64..=steps).step_by(64).map(frame).collect::<serde_json::Map<_, _>>().into()
}

#[test]
fn a_trace_of_50000_steps_is_drawn_in_part_and_every_step_is_reachable() {
    const STEPS: usize = 50_000;
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let report = changed(&trace_report(folder.path()), |content| {
            long_trace(&mut content["trace"], STEPS)
        });
        open(browser, folder.path(), &report).await;
        browser.until("document.querySelector('.row.now') !== null").await;
        assert_eq!(step(browser).await, STEPS.to_string());
        let mut longest = 0.0_f64;
        for (key, row) in [("Home", 0), ("End", STEPS), ("Home", 0), ("v", STEPS), ("k", STEPS - 1)]
        {
            let jump = format!(
                "(async () => {{
                    const began = performance.now();
                    document.body.dispatchEvent(new KeyboardEvent('keydown', {{key: '{key}', bubbles: true, cancelable: true}}));
                    await new Promise((done) => requestAnimationFrame(() => setTimeout(done)));
                    return performance.now() - began;
                }})()"
            );
            longest = longest.max(browser.js(&jump).await.as_f64().expect("a time"));
            assert_eq!(step(browser).await, row.to_string());
            let nodes = browser.js("document.querySelectorAll('*').length").await;
            assert!(nodes.as_u64() < Some(1500), "{nodes} nodes");
            let passed = browser.text(".card:first-of-type dd").await;
            assert!(row == 0 || passed.contains("499"), "the state is that of the row: {passed}");
        }
        let seen = "(() => { const row = document.getElementById('row-50000').getBoundingClientRect(); const frame = document.querySelector('.diagram').getBoundingClientRect(); return row.bottom <= frame.bottom + 1 && row.top >= frame.top; })()";
        assert_eq!(browser.js(seen).await, true, "the last row is in view");
        too_long(browser, STEPS).await;
        eprintln!("50,000 steps: the longest of five jumps, with its frame, took {longest:.0} ms");
    });
}

/// If a trace is too long for one picture, the export menu must say that the picture contains only a part of
/// it.
async fn too_long(browser: &Browser, steps: usize) {
    browser.keys("v").await;
    browser.click(".menu > button").await;
    let offered = browser.text("[data-format=svg]").await;
    assert!(offered.contains("5,000 steps around this one"), "{offered}");
    browser.click("[data-format=svg]").await;
    let svg = std::fs::read_to_string(browser.downloaded("svg").await).expect("a text");
    assert_eq!(svg.matches("class=\"number\"").count(), 5_000);
    assert!(svg.contains(&format!(">{steps}<")), "the last step is in the picture");
}

#[test]
fn a_history_of_100000_operations_is_drawn_with_few_elements() {
    const OPERATIONS: u64 = 100_000;
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let report = changed(&history_report(folder.path()), |content| {
            let history = &mut content["history"];
            history["processes"] =
                (0..20).map(|number| json!({"name": number.to_string()})).collect();
            history["operations"] = (0..OPERATIONS)
                .map(|id| {
                    let call = (id / 20) * 1_000_000 + (id % 20) * 40_000;
                    json!({"id": id, "process": id % 20, "key": null, "label": format!("write {id}"), "function": "write", "call": call, "return": call + 900_000, "outcome": "ok", "node": null, "line": id + 1, "order": null, "core": (50_000..50_003).contains(&id)})
                })
                .collect();
            history["core"] = json!({"operations": [50_000, 50_001, 50_002], "sentences": ["They contradict each other."], "minimal": true, "from": null, "to": null});
            history["clock"] = json!({"unit": "ns", "base": "0"});
        });
        open(browser, folder.path(), &report).await;
        browser.until("document.querySelectorAll('g.bar.core').length === 3").await;
        assert_legible(browser, "the core of 100,000 operations", false).await;
        browser.js("[...document.querySelectorAll('.buttons button')].find((one) => one.textContent === 'all').click()").await;
        browser.until("document.querySelectorAll('path.bar.dense').length > 0").await;
        let nodes = browser.js("document.querySelectorAll('*').length").await;
        assert!(nodes.as_u64() < Some(1500), "{nodes} nodes");
        assert_legible(browser, "all of 100,000 operations", false).await;
    });
}
