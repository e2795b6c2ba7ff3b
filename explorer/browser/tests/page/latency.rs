//! Tests the plot of latency.

use quorate_browser::with_browser;

use crate::readability::assert_readable;
use crate::report::{open, report};
use crate::{looks, set_look, texts};

/// Returns ten seconds of writes, more than a report holds. They take 0.1 ms, and fail from the fifth second to the
/// seventh.
fn recording() -> String {
    let write = |number: u64| {
        let (call, key) = (number * 160_000, number / 100);
        let kind = if (5..7).contains(&(call / 1_000_000_000)) { "fail" } else { "ok" };
        let times = format!(r#""invoke":{call},"return":{}"#, call + 100_000);
        format!(
            "{{\"process\":0,\"key\":{key},\"f\":\"write\",\"value\":{number},\"type\":\"{kind}\",{times}}}\n"
        )
    };
    let rest = r#"{"process":"nemesis","f":"kill","value":"n1","invoke":5000000000,"return":6500000000}
        {"process":1,"key":0,"f":"read","type":"info","invoke":5000000000,"return":6000000000}
        {"process":2,"key":0,"f":"read","result":99,"type":"ok","invoke":9000000000,"return":9000100000}"#;
    (0..62_500).map(write).collect::<String>() + rest
}

#[test]
fn the_plot_of_a_report_covers_all_operations() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        std::fs::write(folder.path().join("writes.jsonl"), recording()).expect("it is written");
        open(browser, folder.path(), &report(folder.path(), &["validate", "writes.jsonl"])).await;
        browser.until("document.querySelector('.latency-picture .dots') !== null").await;
        assert_eq!(browser.text(".latency-head .link-button").await, "longest outage: 2 s");
        let labels = texts(browser, ".latency-picture text, .axis text").await;
        assert!(
            ["kill n1", "100 µs", "1 s", "8 s"]
                .iter()
                .all(|one| labels.iter().any(|label| label == one)),
            "{labels:?}"
        );
        let dots = "[...document.querySelectorAll('.latency-picture .dots')].map((one) => one.getAttribute('d').split('M').length - 1)";
        let dots: Vec<u64> = serde_json::from_value(browser.js(dots).await).expect("numbers");
        assert!(
            matches!(dots[..], [384..=386, 96..=98, 1]),
            "a fifth of 480 columns has failed: {dots:?}"
        );
        browser.click(".latency-head .link-button").await;
        browser.until("document.querySelector('.window').textContent.startsWith('4.9')").await;
        for look in looks() {
            set_look(browser, look).await;
            assert_readable(browser, "the plot of latency").await;
        }
        browser.click(".latency-head .plain").await;
        browser.until("document.querySelector('.latency-picture') === null").await;
    });
}
