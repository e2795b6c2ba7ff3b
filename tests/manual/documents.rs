//! Checks the documents: their commands print the output that they show, their code is compiled, their links
//! lead to files and headings that exist, and every page can be reached from the README.

#![cfg(unix)]

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use regex::Regex;

use crate::common::document_commands::{assert_prints_what_it_shows, commands, matches};

const SUMMARY: &str = "docs/SUMMARY.md";

fn root() -> &'static Path {
    Path::new(env!("CARGO_MANIFEST_DIR"))
}

/// Returns the texts of all pages, by their paths from the root.
fn pages() -> BTreeMap<String, String> {
    let mut folders = vec![root().join("docs")];
    let mut files: Vec<PathBuf> =
        ["README.md", "ARCHITECTURE.md", "CHANGELOG.md", "CONTRIBUTING.md"]
            .map(|name| root().join(name))
            .into();
    while let Some(folder) = folders.pop() {
        for entry in std::fs::read_dir(folder).expect("a folder") {
            let path = entry.expect("an entry").path();
            if path.is_dir() { folders.push(path) } else { files.push(path) }
        }
    }
    files.retain(|path| path.extension().is_some_and(|extension| extension == "md"));
    let name = |path: &Path| {
        path.strip_prefix(root()).expect("it is below the root").display().to_string()
    };
    files.iter().map(|path| (name(path), std::fs::read_to_string(path).expect("a text"))).collect()
}

fn assert_none(rule: &str, wrong: &[String]) {
    assert!(wrong.is_empty(), "{rule}:\n  {}\n", wrong.join("\n  "));
}

// ---- Commands and code -------------------------------------------------------------------------

/// Declares a test for each page that shows commands, so that the pages are tested in parallel.
macro_rules! printed {
    ($($(#[$tier:meta])* $name:ident: $page:literal,)*) => {
        const PRINTED: &[&str] = &[$($page),*];
        $(
            #[test]
            $(#[$tier])*
            fn $name() {
                assert_prints_what_it_shows($page);
            }
        )*
    };
}

printed! {
    readme_prints_what_it_shows: "README.md",
    #[ignore = "slow"]
    tour_prints_what_it_shows: "docs/tour.md",
    invariants_prints_what_it_shows: "docs/invariants.md",
    #[ignore = "slow"]
    unbounded_faults_prints_what_it_shows: "docs/unbounded-faults.md",
    #[ignore = "slow"]
    simulation_prints_what_it_shows: "docs/simulation.md",
    #[ignore = "slow"]
    liveness_prints_what_it_shows: "docs/liveness.md",
    revisions_and_watches_prints_what_it_shows: "docs/revisions-and-watches.md",
    large_searches_prints_what_it_shows: "docs/large-searches.md",
    #[ignore = "slow"]
    adapters_prints_what_it_shows: "docs/adapters.md",
    linearizability_prints_what_it_shows: "docs/linearizability.md",
    workloads_prints_what_it_shows: "docs/workloads.md",
    your_model_prints_what_it_shows: "docs/your-model.md",
    isolation_prints_what_it_shows: "docs/isolation.md",
    trace_validation_prints_what_it_shows: "docs/trace-validation.md",
    leader_changes_prints_what_it_shows: "docs/leader-changes.md",
    #[ignore = "slow"]
    model_based_testing_prints_what_it_shows: "docs/model-based-testing.md",
    json_prints_what_it_shows: "docs/json.md",
    #[ignore = "slow"]
    raft_prints_what_it_shows: "docs/protocols/raft.md",
    basic_paxos_prints_what_it_shows: "docs/protocols/basic-paxos.md",
    #[ignore = "slow"]
    multi_paxos_prints_what_it_shows: "docs/protocols/multi-paxos.md",
    fast_paxos_prints_what_it_shows: "docs/protocols/fast-paxos.md",
    zab_prints_what_it_shows: "docs/protocols/zab.md",
    omni_paxos_prints_what_it_shows: "docs/protocols/omni-paxos.md",
    #[ignore = "slow"]
    two_phase_commit_prints_what_it_shows: "docs/protocols/two-phase-commit.md",
    #[ignore = "slow"]
    quorum_register_prints_what_it_shows: "docs/protocols/quorum-register.md",
    byzantine_generals_prints_what_it_shows: "docs/protocols/byzantine-generals.md",
    gossip_prints_what_it_shows: "docs/protocols/gossip.md",
    redis_cluster_prints_what_it_shows: "docs/protocols/redis-cluster.md",
    totem_prints_what_it_shows: "docs/protocols/totem.md",
}

#[test]
fn no_command_is_shown_in_two_places() {
    let mut shown: BTreeMap<String, Vec<String>> = BTreeMap::new();
    for (page, text) in pages() {
        let commands = commands(&text);
        assert_eq!(
            !commands.is_empty(),
            PRINTED.contains(&&*page) || page == crate::manual::first_protocol_page::PAGE,
            "{page}: the list `printed!` must have exactly the pages that show commands"
        );
        for command in commands {
            shown.entry(command.text).or_default().push(page.clone());
        }
    }
    let twice = shown.iter().filter(|(_, pages)| pages.len() > 1);
    let twice: Vec<_> =
        twice.map(|(command, pages)| format!("`{command}`: {}", pages.join(", "))).collect();
    assert_none("a command is shown in one place only, so that it runs only once", &twice);
}

/// Checks the options of commands in `sh` blocks. Such commands take long or do not end, so they are shown
/// without output and never run.
#[test]
fn commands_that_are_never_run_have_only_existing_options() {
    let known: BTreeMap<_, _> = crate::command_line::help_and_completions::commands()
        .into_iter()
        .map(|command| {
            (command.clone(), crate::command_line::help_and_completions::options(&command))
        })
        .collect();
    let (mut seen, mut wrong) = (0, Vec::new());
    for (page, text) in pages() {
        let blocks = text.split("```sh\n").skip(1).filter_map(|block| block.split("```").next());
        let blocks: Vec<_> = blocks.map(|block| block.replace("\\\n", " ")).collect();
        let lines = blocks.iter().flat_map(|block| block.lines());
        for line in lines.filter_map(|line| line.strip_prefix("quorate ")) {
            // Leaves out comments, quoted texts, and the command of an adapter or a client.
            let own: String =
                line.split('#').next().unwrap_or(line).split('\'').step_by(2).collect();
            let mut words = own.split_whitespace().take_while(|word| *word != "--");
            let command = words.next().unwrap_or_default();
            let options = words.filter(|word| word.starts_with("--"));
            let is_known = |option: &str| {
                known.get(command).is_some_and(|known| known.iter().any(|name| name == option))
            };
            wrong.extend(
                options
                    .filter(|option| !is_known(option))
                    .map(|option| format!("{page}: {command} {option}")),
            );
            seen += 1;
        }
    }
    assert!(seen > 10);
    assert_none("every option of a command exists", &wrong);
}

/// Checks that every block of code in the documents is copied from an example, which is compiled. The code in
/// `docs/stateright.md` is exempt, because it is compiled as documentation tests.
#[test]
fn code_in_the_documents_is_copied_from_an_example() {
    let folders = [
        "examples",
        "examples/designs",
        "examples/own_models",
        "examples/track_record/hashicorp",
        "kits/rust/tests",
    ];
    let examples = folders
        .iter()
        .flat_map(|folder| std::fs::read_dir(root().join(folder)).expect("the examples"));
    let examples: Vec<_> = examples
        .filter_map(|entry| std::fs::read_to_string(entry.expect("an example").path()).ok())
        .collect();
    let mut wrong = Vec::new();
    for (page, text) in pages().into_iter().filter(|(page, _)| page != "docs/stateright.md") {
        // That page shows how to use Porcupine's own API.
        let go = (page != "docs/other-tools.md").then_some("```go\n");
        let blocks = ["```rust\n", "```python\n"]
            .into_iter()
            .chain(go)
            .flat_map(|begin| text.split(begin).skip(1));
        for block in blocks.filter_map(|block| block.split("```").next()) {
            if !examples.iter().any(|example| example.contains(block)) {
                wrong.push(format!("{page}: {}", block.lines().next().unwrap_or_default()));
            }
        }
    }
    assert_none("a block of code must be a literal part of a file in examples/", &wrong);
}

#[test]
fn an_ellipsis_in_expected_output_matches_any_number_of_lines() {
    let expected = ["a", "...", "d"].map(str::to_owned);
    assert!(matches(&expected, &["a", "d"]));
    assert!(matches(&expected, &["a", "b", "c", "d"]));
    assert!(!matches(&expected, &["a", "b", "c", "d", "e"]));
    assert!(!matches(&expected, &["b", "d"]));
    assert!(!matches(&expected[..1], &["a", "d"]));
}

// ---- Links -------------------------------------------------------------------------------------

/// Returns the anchor of a heading, as GitHub generates it.
fn anchor(heading: &str) -> String {
    let kept = |c: &char| c.is_alphanumeric() || [' ', '-', '_'].contains(c);
    heading.to_lowercase().chars().filter(kept).collect::<String>().replace(' ', "-")
}

fn anchors(text: &str) -> BTreeSet<String> {
    let headings = text.lines().filter(|line| line.starts_with('#'));
    headings.map(|line| anchor(line.trim_start_matches('#').trim())).collect()
}

/// Returns the links of a page to files of this repository: the path from the root, and the anchor of a
/// heading if the link has one.
fn links(page: &str, text: &str) -> Vec<(PathBuf, Option<String>)> {
    let pattern = Regex::new(r"\]\(([^)\s]+)\)").expect("a pattern");
    let mut links = Vec::new();
    for found in pattern.captures_iter(text).filter(|found| !found[1].contains("://")) {
        let (file, heading) = found[1]
            .split_once('#')
            .map_or((&found[1], None), |(file, heading)| (file, Some(heading)));
        let mut path = PathBuf::from(page);
        if !file.is_empty() {
            path.pop();
            for part in Path::new(file) {
                if part == ".." {
                    path.pop();
                } else {
                    path.push(part)
                }
            }
        }
        links.push((path, heading.map(str::to_owned)));
    }
    links
}

#[test]
fn every_link_leads_to_an_existing_file_and_heading() {
    let pages = pages();
    let mut wrong = Vec::new();
    for (page, text) in &pages {
        for (path, heading) in links(page, text) {
            let name = path.display().to_string();
            let has_heading = |heading: &String| {
                pages.get(&name).is_some_and(|text| anchors(text).contains(heading))
            };
            if !root().join(&path).exists() {
                wrong.push(format!("{page}: there is no {name}"));
            } else if let Some(heading) = heading.filter(|heading| !has_heading(heading)) {
                wrong.push(format!("{page}: {name} has no heading #{heading}"));
            }
        }
    }
    assert_none("a link leads to a file that exists, and to a heading in that file", &wrong);
}

#[test]
fn every_page_is_within_two_links_of_the_readme_and_the_book_is_closed() {
    let pages = pages();
    let targets = |page: &str| -> BTreeSet<String> {
        links(page, &pages[page]).iter().map(|(path, _)| path.display().to_string()).collect()
    };
    let (chapters, from_readme) = (targets(SUMMARY), targets("README.md"));
    let mut wrong = Vec::new();
    for page in pages.keys().filter(|page| *page != "README.md") {
        let is_chapter = page.starts_with("docs/") && page != SUMMARY;
        if !(if is_chapter { &chapters } else { &from_readme }).contains(page) {
            wrong.push(format!("{page} is not listed"));
        }
        let outside = targets(page).into_iter().filter(|to| is_chapter && !to.starts_with("docs/"));
        wrong.extend(outside.map(|to| format!("{page} links to {to}, which mdBook lacks")));
    }
    assert_none("docs/SUMMARY.md lists the chapters, and the README all other pages", &wrong);
}

#[test]
fn every_source_that_the_book_names_exists() {
    let pattern =
        Regex::new(r"`((?:examples|\.ci|[\w/]+/(?:src|tests|data))/[\w./-]*)`").expect("a pattern");
    let mut wrong = Vec::new();
    for (page, text) in pages() {
        let missing = pattern.captures_iter(&text).filter(|path| !root().join(&path[1]).exists());
        wrong.extend(missing.map(|path| format!("{page}: {}", &path[1])));
    }
    assert_none("a path in a document exists", &wrong);
}

// ---- Contents ----------------------------------------------------------------------------------

#[test]
fn the_readme_is_short() {
    assert!(pages()["README.md"].lines().count() <= 100);
}

#[test]
fn the_terms_of_the_field_are_in_the_readme_the_glossary_and_the_help() {
    let help = crate::common::run(&crate::common::quorate(), &["--help"], root()).stdout;
    let pages = pages();
    for text in [&pages["README.md"], &pages["docs/glossary.md"], &*String::from_utf8_lossy(&help)]
    {
        let terms = "invariant, trace validation, model-based testing, lasso, mutation testing, fault injection";
        for term in terms.split(", ") {
            assert!(text.to_lowercase().contains(term), "`{term}` is not in:\n{text}");
        }
    }
}

#[test]
fn every_protocol_has_a_page() {
    let pages = pages();
    let wanted = models::PROTOCOLS.iter().map(|one| format!("docs/protocols/{}.md", one.name()));
    let missing: Vec<_> = wanted.filter(|page| !pages.contains_key(page)).collect();
    assert_none("a protocol has a page", &missing);
}

#[test]
#[ignore = "slow"]
fn each_misconception_has_a_command_that_shows_it() {
    let page = &pages()["docs/protocols/README.md"];
    let (_, table) = page.split_once("## Common misconceptions").expect("the heading");
    let commands: Vec<_> = table.split('`').skip(3).step_by(2).collect();
    assert!(commands.len() > 5, "{commands:?}");
    for command in commands.iter().filter(|one| testing::slow_test_sample::selects(one, 2)) {
        let printed = crate::common::shell::shell(&format!("quorate check {command}"), root());
        let code = i32::from(command.contains("--bug"));
        assert_eq!(printed.status.code(), Some(code), "{command}: {}", printed.stderr);
    }
}

#[test]
#[ignore = "slow"]
fn every_json_field_is_in_the_reference() {
    let page = std::fs::read_to_string(root().join("docs/json.md")).expect("the page");
    let logs = |name| root().join("traces/conformance/data").join(name).display().to_string();
    let known: BTreeSet<&str> = page.split('`').skip(1).step_by(2).collect();
    let recording = root().join("traces/data/stale-read.jsonl").display().to_string();
    let transactions = root().join("tests/recordings/transactions/later-reads-disagree.edn");
    let mut wrong = BTreeSet::new();
    for command in [
        &["check", "raft", "--bug", "votes-twice", "--coverage"][..],
        &["check", "raftt"],
        &["simulate", "raft", "--bug", "quorum-too-small"],
        &["check", "raft", "--max-depth", "1", "--disk", "saved"],
        &["measure", "gossip", "--published", "--runs", "3"],
        &["list"],
        &["validate", &recording],
        &["validate", &transactions.display().to_string()],
        &["validate", "--protocol", "raft", &logs("etcd-cut-off-member")],
        &["validate", "--protocol", "raft", &logs("raft-rs-vote-not-persisted.ndjson.gz")],
        &["record", "raft-rs", "--seconds", "2", "--validate"],
    ] {
        let (_, report) = crate::common::json(
            &crate::common::quorate(),
            &[command, &["--format", "json"]].concat(),
        );
        let fields = fields(&report).into_iter().filter(|field| !known.contains(&**field));
        wrong.extend(fields.map(|field| format!("{} of {}", field, command[0])));
    }
    assert_none("docs/json.md must describe every field", &wrong.into_iter().collect::<Vec<_>>());
}

/// JSON objects in which a protocol or a recording determines the names of the fields, such as the names of
/// bounds. `docs/json.md` cannot list these fields, so the test ignores them.
const OPEN: [&str; 13] = [
    "bounds",
    "settings",
    "set",
    "state",
    "message",
    "history",
    "spent",
    "storage",
    "timers",
    "weaker",
    "levels",
    "drawn",
    "invariants",
];

/// Returns the names of all fields in a report, at every depth.
fn fields(value: &serde_json::Value) -> BTreeSet<String> {
    match value {
        serde_json::Value::Array(items) => items.iter().flat_map(fields).collect(),
        serde_json::Value::Object(object) => {
            let inner = object.iter().filter(|(name, _)| !OPEN.contains(&&***name));
            inner.flat_map(|(_, value)| fields(value)).chain(object.keys().cloned()).collect()
        }
        _ => BTreeSet::new(),
    }
}
