//! Checks how mistakes in a protocol are reported. A panic is an error with its place in the code, and never a
//! verdict. This holds for a panic of the model, and for one in the program itself. A handler that never does anything
//! makes the verdict on all scopes inconclusive. A part that the search would ignore is an error, or is named.
//!
//! This test is a program that runs itself. If the variable `QUORATE_TEST_PROTOCOL` is set, it is a command line
//! with the broken protocol.

#[path = "common/neutral_options.rs"]
mod neutral_options;

use std::borrow::Cow;
use std::process::{Command, ExitCode, Output};
use std::sync::LazyLock;

use checker::system::Ignored;
use quorate::protocol::{Condition, Environment, Pending, Property, Protocol};
use quorate::registry::{Bug, Describe, Scope};
use quorate::simulation::SimulationHints;
use quorate::stateright::actor::{Actor, Id, Out};

/// Variable that makes this program a command line instead of a test.
const AS_COMMAND: &str = "QUORATE_TEST_PROTOCOL";

static MISTAKE: LazyLock<Option<String>> = LazyLock::new(|| std::env::var(AS_COMMAND).ok());

fn main() -> ExitCode {
    if std::env::var_os(AS_COMMAND).is_some() {
        return quorate::main(&[&Broken]);
    }
    let search = run(&["--bug", "in-the-handler"], 2);
    assert_eq!(search["error"]["kind"], "model", "{search}");
    assert_eq!(search["error"]["message"], "the model panicked: the handler is broken");
    let hint = search["error"]["hint"].as_str().expect("a hint");
    assert!(hint.contains("tests/broken_protocols.rs:"), "{hint}");

    let outside = run(&["--bug", "at-the-beginning"], 2);
    assert_eq!(outside["error"]["kind"], "internal", "{outside}");
    let message = outside["error"]["message"].as_str().expect("a message");
    let place = "the beginning is broken (at tests/broken_protocols.rs:";
    assert!(message.contains(place), "{message}");

    assert_eq!(run(&[], 0)["verdict"], "holds");
    let all = run(&["--scope", "all"], 3);
    assert_eq!(
        (&all["verdict"], &all["scopes"][0]["verdict"]),
        (&"inconclusive".into(), &"holds".into())
    );
    let never = serde_json::json!([{"kind": "deliver", "message": "Greeting", "fired": 0}]);
    assert_eq!(all["never_fired"], never);
    let (text, _) = output(&["--scope", "all"]);
    assert!(text.contains("no scope: message Greeting never did anything"), "{text}");
    ignored_parts_are_reported();
    a_wrong_reduction_is_switched_off();
    random_runs_follow_the_scopes();
    no_option_takes_a_stage_away();
    ExitCode::SUCCESS
}

fn ignored_parts_are_reported() {
    for scope in ["default", "all"] {
        let error = &run(&["--bug", "closes", "--scope", scope], 2)["error"];
        let message = error["message"].as_str().expect("a message");
        assert_eq!(error["kind"], "model");
        assert!(
            message.contains("the protocol contradicts itself: `Protocol::close`"),
            "{message}"
        );
        assert!(!message.contains("bounds"), "{message}");
    }

    let sentence = Ignored::Commands.sentence();
    assert_eq!(run(&["--set", "commands=1"], 0)["ignored"], serde_json::json!([sentence]));
    assert_eq!(run(&[], 0).get("ignored"), None);
    for command in [
        "check broken --set commands=1",
        "check broken --set commands=1 --scope all",
        "compare broken default default --set commands=1",
    ] {
        let (text, _) = output_of(&command.split(' ').collect::<Vec<_>>());
        let text = text.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(text.contains(sentence), "{command}: {text}");
    }

    let (text, _) = output(&["--bug", "misspelt"]);
    assert!(
        text.contains("`misspelt` should break `anything` in this scope, but breaks nothing"),
        "{text}"
    );
}

fn a_wrong_reduction_is_switched_off() {
    let directory = tempfile::tempdir().expect("a directory");
    let file = directory.path().join("saved.json").display().to_string();
    for (bug, scope, code) in [
        ("obsolete-harmless", "default", 0),
        ("obsolete-harmful", "default", 1),
        ("obsolete-harmful", "all", 1),
    ] {
        let output = command(&["check", "broken", "--bug", bug, "--scope", scope, "--save", &file]);
        let warning = String::from_utf8_lossy(&output.stderr);
        assert_eq!(output.status.code(), Some(code), "{warning}");
        assert!(warning.contains("searched again without this reduction"), "{warning}");
    }
    let (text, code) = output_of(&["replay", &file]);
    assert!(code == Some(1) && text.contains("S1 (step 1) contradicts `anything`"), "{text}");
}

fn random_runs_follow_the_scopes() {
    let directory = tempfile::tempdir().expect("a directory");
    let file = directory.path().join("saved.json").display().to_string();
    let arguments = ["--bug", "in-no-scope", "--scope", "all", "--save", &file];
    let report = run(&arguments, 1);
    assert_eq!(report["scopes"][0]["verdict"], "holds");
    assert_eq!(report["simulation"]["verdict"], "violated");
    for (text, code) in [output(&arguments), output_of(&["replay", &file])] {
        assert!(code == Some(1) && text.contains("S1 (step 1) contradicts `anything`"), "{text}");
    }
    let (text, _) = output(&["--scope", "all"]);
    assert!(text.contains("30,000 random runs"), "{text}");
}

fn no_option_takes_a_stage_away() {
    let directory = tempfile::tempdir().expect("a directory");
    let program = std::env::current_exe().expect("this program");
    // Only random runs, unbounded faults and bounded faults find these mistakes, in this order.
    let rows = [
        ("in-no-scope", "--scope all"),
        ("counts-twice", ""),
        ("counts-twice", "--scope all"),
        ("in-flight", ""),
    ];
    for (mistake, scope) in rows {
        let exit = |options: &str| {
            let folder = tempfile::tempdir_in(&directory).expect("a directory");
            let words = format!("check broken {scope} {options}");
            let mut check = Command::new(&program);
            check.args(words.split_whitespace()).env(AS_COMMAND, mistake).current_dir(&folder);
            check.output().expect("it runs").status.code()
        };
        assert_eq!(exit(""), Some(1), "{mistake}");
        for options in neutral_options::OF_CHECK
            .iter()
            .chain(neutral_options::OF_MODELS)
            .chain(neutral_options::OF_BOTH)
        {
            assert_ne!(exit(options), Some(0), "{mistake} {scope} {options}");
        }
    }
}

fn command(arguments: &[&str]) -> Output {
    let program = std::env::current_exe().expect("this program");
    Command::new(program).args(arguments).env(AS_COMMAND, "1").output().expect("it runs")
}

/// Checks the broken protocol with these arguments. Returns what is printed, and the exit code.
fn output(arguments: &[&str]) -> (String, Option<i32>) {
    output_of(&[&["check", "broken"], arguments].concat())
}

/// Runs any command. Returns what is printed, and the exit code.
fn output_of(arguments: &[&str]) -> (String, Option<i32>) {
    let output = command(arguments);
    assert!(output.stderr.is_empty(), "{}", String::from_utf8_lossy(&output.stderr));
    (String::from_utf8(output.stdout).expect("text"), output.status.code())
}

fn run(arguments: &[&str], exit_code: i32) -> serde_json::Value {
    let (text, code) = output(&[arguments, &["--format", "json"]].concat());
    assert_eq!(code, Some(exit_code), "{text}");
    serde_json::from_str(&text).expect("JSON")
}

struct Broken;

quorate::registry::bounds! {
    /// Bounds of the protocol.
    pub struct Bounds {
        /// commands of clients, although the protocol has none
        commands: 0..=1 = 0,
        /// a switch that no scope sets
        rare: 0..=1 = 0,
    }
}

impl Describe for Broken {
    type Protocol = Sender;
    type Bounds = Bounds;
    const NAME: &'static str = "broken";
    const PAPER: &'static str = "none";
    const SUMMARY: &'static str = "a protocol that panics or does nothing";

    fn scopes(&self) -> Vec<Scope<Bounds>> {
        let (bounds, script) = (Bounds::default(), Vec::new());
        vec![Scope { name: "default", summary: "", bounds, script }]
    }

    fn bugs(&self) -> &'static [Bug] {
        const fn bug(name: &'static str) -> Bug {
            Bug { name, breaks: "anything", scope: "default", summary: "", seen_in: "" }
        }
        const {
            &[
                bug("in-the-handler"),
                bug("at-the-beginning"),
                bug("closes"),
                bug("misspelt"),
                bug("obsolete-harmless"),
                bug("obsolete-harmful"),
                bug("in-no-scope"),
            ]
        }
    }

    fn protocol(&self, bounds: &Bounds, bug: Option<&'static str>) -> Sender {
        assert!(bug != Some("at-the-beginning"), "the beginning is broken");
        // A mistake of which the command line knows nothing, as after an edit.
        let bug = bug.or(MISTAKE.as_deref());
        let bug = bug.filter(|bug| *bug != "in-no-scope" || bounds.rare == 1);
        Sender { bug, commands: bounds.commands }
    }

    fn hints_for_simulation(&self) -> SimulationHints {
        SimulationHints::new(&[&["rare"]], &["anything"])
    }

    fn wants_unbounded_faults(&self) -> bool {
        MISTAKE.as_deref() == Some("counts-twice")
    }

    fn message_kinds(&self) -> &'static [&'static str] {
        &["Greeting"]
    }
}

#[derive(Clone)]
struct Sender {
    bug: Option<&'static str>,
    commands: u8,
}

impl Sender {
    fn has_wrong_reduction(&self) -> bool {
        self.bug.is_some_and(|bug| bug.starts_with("obsolete"))
    }
}

impl Actor for Sender {
    type Msg = ();
    type State = u8;
    type Timer = ();
    type Storage = ();
    type Random = ();

    fn on_start(&self, id: Id, _: &Option<()>, out: &mut Out<Self>) -> u8 {
        out.send(id, ());
        0
    }

    fn on_msg(&self, _: Id, read: &mut Cow<u8>, _: Id, (): (), _: &mut Out<Self>) {
        assert!(self.bug != Some("in-the-handler"), "the handler is broken");
        if self.has_wrong_reduction() || matches!(self.bug, Some("in-no-scope" | "counts-twice")) {
            *read.to_mut() = 2.min(**read + 1);
        }
    }
}

impl Protocol for Sender {
    type Actor = Sender;
    type Aux = ();

    fn actors(&self) -> Vec<Sender> {
        vec![self.clone()]
    }

    fn environment(&self) -> Environment {
        Environment { commands: self.commands, ..Environment::default() }
    }

    fn close(&self) -> Option<()> {
        (self.bug == Some("closes")).then_some(())
    }

    fn properties(&self) -> Vec<Property<Self>> {
        let holds = |own: &Sender, _, read: &u8| {
            *read <= u8::from(matches!(own.bug, Some("obsolete-harmless" | "counts-twice")))
        };
        let is_quiet = Condition::System(|view| view.state.network.in_flight().is_empty());
        let quiet = (self.bug == Some("in-flight"))
            .then(|| Property::always("quiet", "no message", is_quiet));
        [Property::always("anything", "nothing", Condition::Actor(holds))]
            .into_iter()
            .chain(quiet)
            .collect()
    }

    fn reads_network(&self, _: &str) -> Option<bool> {
        Some(true)
    }

    fn is_obsolete(&self, _: &Pending<'_, Self>) -> bool {
        self.has_wrong_reduction()
    }

    fn initial_aux(&self) {}
}
