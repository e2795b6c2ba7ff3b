//! Checks the scenarios: they are paths of the models, their notes stand beside the states that they were written for,
//! and the manual shows them. `UPDATE=1` rewrites the golden files and the tables.

use std::path::PathBuf;

use checker::system::Kind;
use registry::{Listed, Scenario};

fn path(file: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join(file)
}

fn read(file: &str) -> String {
    std::fs::read_to_string(path(file)).unwrap_or_else(|error| panic!("{file}: {error}"))
}

fn assert_file_has(file: &str, expected: &str) {
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(path(file), expected).expect("the file can be written");
    }
    assert!(read(file) == expected, "{file} is out of date: run with UPDATE=1, and read the diff");
}

fn taught() -> Vec<&'static dyn Listed> {
    let mut protocols = models::PROTOCOLS.to_vec();
    protocols.retain(|protocol| !protocol.teaching_scenarios().is_empty());
    assert_eq!(protocols.len(), 4);
    protocols
}

/// Executes a scenario, asserts all invariants, and returns each note with the state that it describes.
fn notes_with_states(protocol: &'static dyn Listed, scenario: &Scenario) -> String {
    let name = scenario.name;
    let instance = protocol.instance(&scenario.request()).expect("an instance");
    let events = scenario.events(&*instance).unwrap_or_else(|error| panic!("{name}: {error:?}"));
    let (mut walk, mut text) = (instance.begin(), format!("# {name}\n"));
    for (event, step) in events.iter().zip(&scenario.steps) {
        walk.take(event).expect("a walk can take the same step");
        for (property, holds) in instance.properties().iter().zip(walk.satisfied()) {
            assert!(holds || property.kind != Kind::Always, "{name} violates {}", property.name);
        }
        if step.note.is_empty() {
            continue;
        }
        text += &format!("{}\n", step.note);
        for actor in walk.state().actors {
            let fields: Vec<_> =
                actor.fields.iter().map(|(name, value)| format!("{name} {value}")).collect();
            let state = if actor.crashed { "crashed" } else { &fields.join("; ") };
            text += &format!("    {}: {state}\n", actor.name);
        }
    }
    text
}

#[test]
fn each_note_stands_beside_the_state_that_it_describes() {
    for protocol in taught() {
        let scenarios = protocol.teaching_scenarios();
        let texts: Vec<_> = scenarios.iter().map(|one| notes_with_states(protocol, one)).collect();
        assert_file_has(
            &format!("tests/manual/scenarios/{}.txt", protocol.name()),
            &texts.join("\n"),
        );
    }
}

#[test]
fn the_page_of_a_protocol_lists_its_scenarios() {
    const BEGIN: &str = "<!-- scenarios -->\n";
    for protocol in taught() {
        let name = protocol.name();
        let file = format!("docs/protocols/{name}.md");
        let page = read(&file);
        let (before, rest) = page.split_once(BEGIN).expect("the beginning of the table");
        let after = &rest[rest.find("<!-- end -->").expect("the end of the table")..];
        let mut table = format!(
            "`quorate explore {name} --scenario NAME` leads through one of these runs.\n\n"
        );
        table += "| name | what happens |\n|---|---|\n";
        for Scenario { name, title, .. } in protocol.teaching_scenarios() {
            table += &format!("| `{name}` | {title} |\n");
        }
        assert_file_has(&file, &format!("{before}{BEGIN}\n{table}\n{after}"));
    }
}

/// The browser draws these files, with `UPDATE=1 .ci/browser`. Their line breaks depend on its fonts.
#[test]
fn the_diagram_of_a_normal_run_has_its_steps_and_notes() {
    let line =
        regex::Regex::new(r#"<text class="(?:label|note)"[^>]*>([^<]*)<"#).expect("a pattern");
    for protocol in taught() {
        let svg = read(&format!("docs/images/{}-normal-run.svg", protocol.name()));
        let drawn: Vec<_> = line.captures_iter(&svg).map(|found| found[1].to_owned()).collect();
        let normal = &protocol.teaching_scenarios()[0];
        let texts = normal.steps.iter().flat_map(|step| [step.label, &step.note]);
        let expected: Vec<_> = texts.filter(|text| !text.is_empty()).collect();
        assert_eq!(drawn[1..].join(" "), expected.join(" "));
    }
}
