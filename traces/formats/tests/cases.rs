//! Broken and unusual files, each with the expected error or history. A case is a title after `===`, then
//! the content of the file up to `---`, and then the expected text. `UPDATE=1` replaces the expected texts
//! by the current ones.

use std::fmt::Write as _;
use std::path::Path;

use formats::{Options, Source, read};
use history::{Format, History, Outcome, StepKind, Value};

/// Returns a history as text: one operation in a line, then faults and warnings.
fn told(history: &History) -> String {
    let names = &history.names;
    let mut text = format!("{}, initial value ", history.format.name());
    let _ = writeln!(text, "{}", names.show(history.conventions.initial));
    text.extend(history.has_no_clock.then_some("no clock\n"));
    for (place, operation) in history.operations.iter().enumerate() {
        let process = names.show(names.process(operation.process));
        let function = operation.function.name(names);
        let _ = write!(text, "{}: {process} {function}", history.line_of(place));
        if let Some(key) = operation.key {
            let _ = write!(text, " of {}", names.show(names.key(key)));
        }
        if operation.argument != Value::Nil {
            let _ = write!(text, " {}", names.show(operation.argument));
        }
        for step in history.steps(operation).unwrap_or_default() {
            let elements =
                history.elements(step).iter().map(|element| names.show(*element).to_string());
            let value = match step.kind {
                StepKind::Unanswered => "?".to_owned(),
                StepKind::ReadList => format!("list({})", elements.collect::<Vec<_>>().join(" ")),
                _ => names.show(step.value()).to_string(),
            };
            let _ =
                write!(text, " [{} {} {value}]", step.kind.name(), names.show(names.key(step.key)));
        }
        let _ = write!(text, ", {}", operation.call);
        let _ = match operation.outcome {
            Outcome::Ok { at } if history.has_transactions() => write!(text, "–{at} ok"),
            Outcome::Failed { at } if history.has_transactions() => write!(text, "–{at} failed"),
            Outcome::Ok { at } => match names.previous(operation.result) {
                Some(previous) => write!(text, "–{at} ok, replaced {}", names.show(previous)),
                None => write!(text, "–{at} ok {}", names.show(operation.result)),
            },
            Outcome::Failed { at } => match names.refusal(operation.result) {
                Some(error) => write!(text, "–{at} refused: {error}"),
                None => write!(text, "–{at} failed {}", names.show(operation.result)),
            },
            Outcome::Pending => write!(text, "– pending"),
        };
        if let Some(node) = operation.node {
            let _ = write!(text, ", node {}", names.text(node));
        }
        if let Some(version) = operation.version {
            let _ = write!(text, ", version {version}");
        }
        text.push('\n');
    }
    for fault in &history.faults {
        let (function, detail) = (names.text(fault.function), fault.detail.map(|d| names.text(d)));
        let _ = writeln!(text, "{}: fault {function} {detail:?} at {}", fault.line, fault.at);
    }
    for event in &history.events {
        let (kind, node) = (event.kind.name(), names.text(event.node));
        let (peer, detail) =
            (event.peer.map(|p| names.text(p)), event.detail.map(|d| names.text(d)));
        let numbers = (event.message, event.term);
        let _ = writeln!(
            text,
            "{}: {node} {kind} {peer:?} {numbers:?} {detail:?} at {}",
            event.line, event.at
        );
    }
    for warning in &history.warnings {
        let _ = writeln!(text, "{warning}");
    }
    for notice in &history.notices {
        let _ = writeln!(text, "{notice}");
    }
    if let Some(why) = &history.why_inconclusive {
        let _ = writeln!(text, "{}: {}", why.name, why.message);
    }
    text
}

fn said(file: &str, options: &Options) -> String {
    match read([Source::bytes("f", file)], options) {
        Ok(history) => told(&history),
        Err(error) => format!("{error}\n"),
    }
}

/// Checks all cases in a file of the folder `cases`.
fn cases(name: &str, options: &Options) {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("cases").join(name);
    let text = std::fs::read_to_string(&path).expect("the cases are there");
    let mut parts = text.split("=== ");
    let mut now = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let (title, rest) = part.split_once('\n').expect("a title has a line");
        let (shown, _) = rest.split_once("---\n").expect("a case has two parts");
        // Replaces names such as `<tab>` by the invisible characters that they stand for.
        let unseen = [("<tab>", "\t"), ("<esc>", "\u{1b}"), ("<mark>", "\u{feff}")];
        let file =
            unseen.iter().fold(shown.to_owned(), |file, (name, byte)| file.replace(name, byte));
        let said = said(&file, options);
        let _ = write!(now, "=== {title}\n{shown}---\n{said}\n");
    }
    let now = format!("{}\n", now.trim_end());
    if std::env::var_os("UPDATE").is_some() {
        std::fs::write(&path, now).expect("it can be written");
    } else {
        assert_eq!(text, now, "{name}; UPDATE=1 writes what is said now");
    }
}

#[test]
fn json_lines_are_read_as_in_the_cases() {
    cases("json-lines.txt", &Options::default());
}

#[test]
fn jepsen_edn_is_read_as_in_the_cases() {
    cases("jepsen-edn.txt", &Options::default());
}

#[test]
fn jepsen_edn_with_the_clock_time_is_read_as_in_the_cases() {
    let clock = Some(history::Clock::Nanoseconds);
    cases("jepsen-edn-by-time.txt", &Options { clock, ..Options::default() });
}

#[test]
fn jepsen_logs_are_read_as_in_the_cases() {
    let format = Some(Format::JepsenLog);
    cases("jepsen-log.txt", &Options { format, ..Options::default() });
}

#[test]
fn operations_of_porcupine_are_read_as_in_the_cases() {
    cases("porcupine-json.txt", &Options::default());
}

#[test]
fn events_of_porcupine_are_read_as_in_the_cases() {
    cases("porcupine-events.txt", &Options::default());
}

#[test]
fn tables_are_read_as_in_the_cases() {
    cases("tables.txt", &Options::default());
}

#[test]
fn other_words_and_wrappings_are_read_as_in_the_cases() {
    cases("other-words.txt", &Options::default());
}

#[test]
fn porcupine_logs_are_read_as_in_the_cases() {
    cases("porcupine-kv.txt", &Options::default());
}

#[test]
fn files_without_times_are_read_as_in_the_cases() {
    cases("without-times.txt", &Options::default());
}

#[test]
fn unusual_fields_and_steps_are_read_as_in_the_cases() {
    cases("fields.txt", &Options::default());
}

/// Steps with the long names `read` and `write` never take the fast paths.
#[test]
fn plain_steps_are_read_like_all_others() {
    let pieces = [
        "1",
        "0",
        "300000",
        "-3",
        " 7",
        "null",
        "[1]",
        "01",
        "1.5",
        "\"x\"",
        "1234567890123456789",
        "1,2",
        "",
    ];
    let (mut random, mut readable) = (fastrand::Rng::with_seed(1), 0);
    for _ in 0..2_000 {
        let [a, b, c, d] =
            [4, pieces.len(), pieces.len(), 7].map(|most| pieces[random.usize(..most)]);
        let kind = ["ok", "fail"][random.usize(..2)];
        let json = |r, w| {
            format!(r#"{{"process":0,"type":"{kind}","value":[["{r}",{a},{b}], ["{w}",{c},{d}]]}}"#)
        };
        let edn = |r, w| {
            format!("{{:type :{kind} :value [[:{r} {a} {b}] [:{w} {c} {d}]]}}")
                .replace("null", "nil")
        };
        for both in [[json("r", "w"), json("read", "write")], [edn("r", "w"), edn("read", "write")]]
        {
            let [fast, slow] =
                both.clone().map(|text| read([Source::bytes("f", text)], &Options::default()).ok());
            assert_eq!(fast.as_ref().map(told), slow.as_ref().map(told), "{both:?}");
            readable += usize::from(fast.is_some());
        }
    }
    assert!(readable > 1_000, "{readable}");
}
