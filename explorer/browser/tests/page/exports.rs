//! Tests each format of the export menu with the file that the browser downloads.

use std::fs;

use quorate_browser::{Explorer, run_program, with_browser};

use crate::{assert_no_errors, open_trace, save_counterexample};

#[test]
fn every_export_format_is_downloaded() {
    with_browser(async |browser| {
        let folder = tempfile::tempdir().expect("a folder");
        let file = save_counterexample(folder.path(), &crate::SEEDED);
        let explorer = Explorer::start(&[&file]);
        open_trace(browser, &explorer).await;
        let mut texts = Vec::new();
        for (format, ending) in [
            ("json", "json"),
            ("svg", "svg"),
            ("mermaid", "mmd"),
            ("shiviz", "log"),
            ("rust", "rs"),
        ] {
            browser.click(".menu > button").await;
            browser.click(&format!("[data-format={format}]")).await;
            let path = browser.downloaded(ending).await;
            texts.push((path.clone(), fs::read_to_string(path).expect("a text")));
        }
        let [(json, _), (_, svg), (_, mermaid), (_, shiviz), (_, rust)] = &texts[..] else {
            panic!("five files");
        };
        let replayed = run_program(&["replay", json.to_str().expect("a name")], folder.path());
        assert_eq!(replayed.status.code(), Some(1), "{replayed:?}");
        assert!(svg.starts_with("<?xml") && svg.contains("class=\"message delivered"), "{svg}");
        assert!(svg.contains("receives RequestVote"), "{svg}");
        assert!(mermaid.contains("sequenceDiagram"), "{mermaid}");
        assert!(shiviz.contains("{\"S1\":") || shiviz.contains("\"S1\":1"), "{shiviz}");
        assert!(rust.contains("#[test]"), "{rust}");
        assert_no_errors(browser, explorer.address(), None).await;
    });
}
