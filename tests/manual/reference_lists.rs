//! Checks that lists of names in the manual are whole.
//!
//! No set of commands provokes every reason or error, so these names are read from the sources that define them.

use std::collections::BTreeSet;
use std::path::Path;

use regex::Regex;

/// Matches a string literal that is a name in JSON, and no sentence.
const NAME: &str = r#""([a-z][a-z-]*)""#;

/// Returns the text of a file, or of all files below a folder.
fn read(path: impl AsRef<Path>) -> String {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join(path);
    match std::fs::read_dir(&path) {
        Ok(files) => files.map(|file| read(file.expect("a file").path())).collect(),
        Err(_) => std::fs::read_to_string(&path)
            .unwrap_or_else(|error| panic!("{}: {error}", path.display())),
    }
}

/// Returns the first group of each match. Panics without a match, because the code has then moved.
fn captured(pattern: &str, text: &str) -> BTreeSet<String> {
    let regex = Regex::new(pattern).expect("a pattern");
    let names: BTreeSet<_> = regex.captures_iter(text).map(|found| found[1].to_owned()).collect();
    assert!(!names.is_empty(), "nothing matches {pattern}");
    names
}

/// Returns the part of a file from `start` up to the next `end`, or else to the end of the file.
fn part(file: &str, start: &str, end: &str) -> String {
    let text = read(file);
    let (_, rest) = text.split_once(start).unwrap_or_else(|| panic!("{file} lacks `{start}`"));
    rest.split(end).next().unwrap_or(rest).to_owned()
}

/// Returns the names from `start` up to the end of the method that begins there.
fn names_in_method(file: &str, start: &str) -> BTreeSet<String> {
    let method = part(file, start, "\n    }\n");
    captured(NAME, &method.lines().filter(|line| !line.contains("#[cfg")).collect::<String>())
}

fn assert_lists(text: &str, names: &BTreeSet<String>) {
    let missing: Vec<_> =
        names.iter().filter(|name| !text.contains(&format!("`{name}`"))).collect();
    assert!(missing.is_empty(), "{missing:?} are missing in:\n{text}");
}

#[test]
fn the_reference_has_exactly_the_reasons_for_an_unknown_verdict() {
    let reasons = [
        names_in_method("traces/linearize/src/common/budget.rs", "impl Reason"),
        names_in_method("traces/consistency/src/judge/vacuous_verdicts.rs", "impl Unproved"),
        names_in_method("traces/consistency/src/isolation/report.rs", "fn reason("),
        captured(&format!(r"\s\({NAME}, "), &read("traces/explanations/src/workloads.rs")),
        captured(
            &format!(r"Inconclusive \{{\s*name: {NAME}"),
            &(read("traces/history/src") + &read("traces/formats/src")),
        ),
        captured(
            &format!(r"Verdict::(?:unknown|cut_short)\([^,]+,\s*{NAME}"),
            &read("src/traces/output"),
        ),
    ];
    let reasons: BTreeSet<_> = reasons.into_iter().flatten().collect();
    let table = part("docs/json.md", "### Reasons for an unknown verdict", "\n#");
    assert_eq!(captured(r"\n\| `([a-z-]+)` \|", &table), reasons);
}

#[test]
fn the_reference_has_every_kind_of_error_limit_and_undone_work() {
    for (list, end, file, start) in [
        ("## Errors", "\n#", "src/shared/runtime/error.rs", "impl Kind"),
        ("| `limit_reached`", "\n", "checker/src/search/common/report.rs", "impl Cut"),
        ("| `undone`", "\n", "src/traces/output/remarks.rs", "impl Undone"),
    ] {
        assert_lists(&part("docs/json.md", list, end), &names_in_method(file, start));
    }
}
