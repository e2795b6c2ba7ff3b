//! Checks docs/history-format.md and docs/other-tools.md: their examples can be read, and they list all functions
//! and formats.

use std::path::Path;

use formats::{Options, Source, read};
use history::{Format, Function, History};

fn page() -> String {
    let docs = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../../docs");
    let read = |name| std::fs::read_to_string(docs.join(name)).expect("the page is there");
    read("history-format.md") + &read("other-tools.md")
}

/// Reads all code examples on the page that are marked with this language.
fn examples(page: &str, language: &str) -> Vec<History> {
    let fence = format!("```{language}\n");
    let blocks = page.split(&fence).skip(1);
    let blocks = blocks.map(|block| block.split("```").next().unwrap_or_default());
    let read = |block: &str| {
        let source = Source::bytes("docs/history-format.md", block);
        read([source], &Options::default()).unwrap_or_else(|error| panic!("{error}\n{block}"))
    };
    blocks.map(read).collect()
}

#[test]
fn examples_on_the_page_are_read_as_described() {
    let page = page();
    let json = examples(&page, "jsonl");
    let counts: Vec<_> =
        json.iter().map(|h| (h.operations.len(), h.faults.len(), h.events.len())).collect();
    assert_eq!(counts, [(4, 0, 0), (3, 0, 0), (2, 0, 0), (0, 2, 0), (0, 0, 4)]);
    assert_eq!((json[0].pending(), json[1].pending()), (1, 1));
    assert_eq!(json[2].header.object.as_deref(), Some("cas-register"));
    assert_eq!(json[2].names.keys(), 2);
    assert_eq!(examples(&page, "csv")[0].operations[2].end(), 1_000_000_000);
    let edn = examples(&page, "edn");
    assert_eq!((edn.len(), edn[0].operations.len(), edn[0].faults.len()), (1, 2, 1));
    assert_eq!(edn[0].names.keys(), 1);
    let go = examples(&page, "json");
    assert_eq!((go.len(), go[0].operations.len(), go[0].format), (1, 2, Format::PorcupineKv));
    assert!(json.iter().chain(&edn).all(|history| history.warnings.is_empty()));
}

#[test]
fn the_page_lists_all_functions_formats_and_events() {
    let page = page();
    let names = Function::NAMES.into_iter().chain(formats::SYNONYMS).map(|(name, _)| name);
    for name in names.chain(Format::ALL.map(Format::name)) {
        assert!(page.contains(&format!("`{name}`")), "{name} is not on the page");
    }
    for kind in history::EventKind::ALL.into_iter().filter(|kind| kind.is_kept()) {
        let name = kind.name();
        assert!(page.contains(&format!("`{name}`:")), "{name} is not on the page");
    }
}

#[test]
fn the_page_states_the_defaults_of_each_format() {
    let page = page();
    for format in Format::ALL {
        let row = page.lines().find(|line| line.starts_with(&format!("| `{}`", format.name())));
        let cells: Vec<_> = row.expect("a row").split('|').map(str::trim).collect();
        let options = Options { format: Some(format), ..Options::default() };
        let history = read([Source::bytes("f", "")], &options).expect("an empty history");
        let conventions = history.conventions;
        let initial = history.names.show(conventions.initial).to_string();
        assert_eq!(cells[3].trim_matches('`'), initial, "{}", format.name());
        if format == Format::Plume {
            assert_eq!((cells[4], cells[5]), ("", ""), "Plume has no nil and no compare-and-set");
            continue;
        }
        let nil_read = match conventions.nil_read {
            history::NilRead::Value => "no value",
            history::NilRead::Wildcard => "says nothing",
        };
        let failed_cas = match conventions.failed_cas {
            history::FailedCas::Absent => "says nothing",
            history::FailedCas::Observed => "met another value",
        };
        assert_eq!((cells[4], cells[5]), (nil_read, failed_cas), "{}", format.name());
    }
}
