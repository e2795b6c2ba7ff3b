//! Tests that `list` is short, that nothing is lost by that, and that errors name the same scopes first.

use std::process::Command;

use registry::SHORT_LIST;

use crate::common;

fn printed(arguments: &[&str]) -> String {
    let output = Command::new(common::quorate()).args(arguments).env("COLUMNS", "80").output();
    let output = output.expect("it runs");
    String::from_utf8([output.stdout, output.stderr].concat()).expect("a text")
}

/// Returns the first words of the lines that are indented by exactly two spaces.
fn first_words(text: &str) -> Vec<&str> {
    let words = text.lines().filter_map(|line| line.strip_prefix("  ")?.split(' ').next());
    words.filter(|word| !word.is_empty()).collect()
}

#[test]
fn a_summary_fits_in_120_lines_and_the_rest_appears_on_request() {
    for protocol in models::PROTOCOLS {
        let summary = printed(&["list", protocol.name()]);
        assert!(summary.lines().count() <= 120, "{summary}");
        let all = printed(&["list", protocol.name(), "--all"]);
        let scopes = protocol.scopes().into_iter().map(|one| one.name);
        let properties = protocol.properties().into_iter().map(|one| one.name);
        let bounds = protocol.bounds().iter().map(|one| one.name);
        let bugs = protocol.bugs().iter().map(|one| one.name);
        for name in scopes.chain(properties).chain(bounds).chain(bugs) {
            assert!(all.contains(&format!("\n  {name}")), "{}: {name}", protocol.name());
        }
    }
}

#[test]
fn the_summary_and_errors_begin_with_the_main_scopes() {
    for protocol in models::PROTOCOLS {
        let scopes = protocol.scopes_for_users().into_iter().take(SHORT_LIST);
        let main: Vec<_> = scopes.map(|one| one.name).collect();
        let declared: Vec<_> = protocol.naming().first_scope_names().collect();
        assert!(main.starts_with(&declared), "{declared:?} are not all scopes");
        let summary = printed(&["list", protocol.name()]);
        let (_, table) = summary.split_once("(--scope)").expect("a heading");
        assert!(first_words(table).starts_with(&main), "{summary}");
        let error = printed(&["check", protocol.name(), "--scope", "x"]);
        assert!(error.contains(&main.join(", ")) && error.len() < 350, "{error}");
    }
}

#[test]
fn one_name_is_looked_up_alone() {
    for (arguments, names) in [
        ("together-7", &["together-7"][..]),
        ("no-heartbeats", &["no-heartbeats"]),
        ("noop", &["blank"]),
        ("pre-vote", &["pre-vote", "prevote"]),
        ("--scope pre-vote", &["pre-vote"]),
        ("--bug votes-twice", &["votes-twice"]),
    ] {
        let command: Vec<_> = ["list", "raft"].into_iter().chain(arguments.split(' ')).collect();
        assert_eq!(first_words(&printed(&command)), names);
        let (_, json) =
            common::json(&common::quorate(), &[&command[..], &["--format=json"]].concat());
        let lists =
            ["scopes", "bounds", "properties", "bugs", "goals", "liveness_bugs", "experiments"];
        let entries =
            lists.iter().flat_map(|list| json["protocols"][0][list].as_array().expect(list));
        assert_eq!(entries.map(|one| one["name"].clone()).collect::<Vec<_>>(), names);
    }
    assert!(printed(&["list", "raft", "figure8"]).ends_with("did you mean `figure-8`?\n"));
}
