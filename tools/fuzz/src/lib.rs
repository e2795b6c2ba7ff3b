//! The checks that the fuzzers make. For any bytes, reading must return a value, or an error with a place
//! in the file. Everything that could be read must also be writable.

use formats::{Options, Problem, Source, read, write_jepsen_edn, write_json_lines};
use history::{Clock, Format};

/// Reads a recording in the given format, or detects the format if it is `None`. Checks that the recording
/// can be written and read again.
pub fn history(bytes: &[u8], format: Option<Format>) {
    // The first byte decides with which options the other bytes are read.
    let (choice, bytes) = bytes.split_first().map_or((0, bytes), |(first, rest)| (*first, rest));
    if let Ok(history) = formats::verbatim::read([Source::bytes("file", bytes)]) {
        assert!(history.operations.iter().all(|one| history.description(one).is_some()));
    }
    let clock = (choice & 1 == 1).then_some(Clock::Nanoseconds);
    let options = Options { format, clock, ..Options::default() };
    let history = match read([Source::bytes("file", bytes)], &options) {
        Ok(history) => history,
        Err(error) => {
            let is_whole = matches!(
                error.problem,
                Problem::UnknownFormat { .. }
                    | Problem::UnknownColumns { .. }
                    | Problem::Archive
                    | Problem::Compressed { .. }
                    | Problem::OtherFileOfJepsen { .. }
            );
            assert!(error.file == "file" && (error.line > 0 || is_whole), "{error}");
            let ends = |end| bytes.iter().filter(|byte| **byte == end).count();
            // If the file has no line feeds, its lines end with carriage returns.
            let lines = 1 + if ends(b'\n') > 0 { ends(b'\n') } else { ends(b'\r') };
            let is_compressed = bytes.starts_with(&[0x1f, 0x8b]);
            assert!(is_compressed || error.line as usize <= lines, "{error}");
            return;
        }
    };
    let mut written = Vec::new();
    write_json_lines(&history, &mut written).expect("it is memory");
    let options = Options { format: Some(Format::JsonLines), ..Options::default() };
    let again = read([Source::bytes("again", written)], &options);
    let again = again.expect("the recording that was just written can be read");
    assert_eq!(again.operations.len(), history.operations.len());
    assert_eq!(again.events.len(), history.events.len());
    assert_eq!(again.faults.len(), history.faults.len());
    // Jepsen's format cannot represent every history, so an error is allowed here, but no panic.
    let _ = write_jepsen_edn(&history, Vec::new());
}

/// Reads a saved counterexample, and replays it if the bytes are valid.
#[cfg(feature = "all")]
pub fn counterexample(bytes: &[u8]) {
    use models::PROTOCOLS;
    use registry::{Request, SavedCounterexample, find};

    let Ok(saved) = serde_json::from_slice::<SavedCounterexample>(bytes) else { return };
    let set = saved.bounds.iter().map(|(name, value)| (name.clone(), value.to_string()));
    let request =
        Request { scope: Some(saved.scope.clone()), bug: saved.bug.clone(), set: set.collect() };
    let Ok(protocol) = find(PROTOCOLS, &saved.protocol) else { return };
    let Ok(instance) = protocol.instance(&request) else { return };
    let _ = instance.replay(&saved).map_err(|error| error.to_string());
}

/// Reads a schedule of faults. If the bytes are valid, checks that the schedule stays the same when it is
/// written and read again.
#[cfg(feature = "all")]
pub fn schedule(bytes: &[u8]) {
    let Ok(schedule) = serde_json::from_slice::<recorder::Schedule>(bytes) else { return };
    let written = serde_json::to_vec(&schedule).expect("it is memory");
    let again: recorder::Schedule = serde_json::from_slice(&written).expect("we wrote it");
    assert_eq!(again, schedule);
}

/// Judges a file as the log of servers of each protocol.
#[cfg(feature = "all")]
pub fn server_logs(bytes: &[u8]) {
    let file = tempfile::NamedTempFile::new().expect("a temporary file");
    std::fs::write(&file, bytes).expect("room for the file");
    for protocol in conformance::PROTOCOLS {
        let Ok(found) = conformance::Found::among(*protocol, &[file.path().to_owned()], &|| false)
        else {
            continue;
        };
        for report in
            diagnosis::check(*protocol, &found, &diagnosis::Options::default()).unwrap_or_default()
        {
            let is_explained = report.explained == report.lines;
            assert!(is_explained || report.verdict != diagnosis::Verdict::Conforms);
        }
    }
}

/// Drives servers whose answers are the lines of the bytes. Lines that are rules are allowed. If the bytes are a saved
/// difference, replays it.
#[cfg(feature = "all")]
pub fn adapter_answers(bytes: &[u8]) {
    use drive::{Adapter, Fault, Rule, SavedFailure};
    use registry::{Request, find};
    use serde_json::{Value, json};

    /// The lines of an input, as the answers of an adapter.
    struct Lines<'a>(std::str::Lines<'a>);
    impl Adapter for Lines<'_> {
        fn ask(&mut self, _: &Value) -> Result<Value, Fault> {
            Ok(self.0.find_map(|line| serde_json::from_str(line).ok()).unwrap_or(json!({})))
        }

        fn reset(&mut self) {}
    }
    let (text, watch) = (String::from_utf8_lossy(bytes), checker::Watch::new());
    let instance =
        |name: &str, request: &Request| find(models::PROTOCOLS, name).ok()?.instance(request).ok();
    let mut adapter = Lines(text.lines());
    if let Ok(saved) = serde_json::from_str::<SavedFailure>(&text) {
        let Some(model) = instance(&saved.protocol, &saved.request()) else { return };
        let _ = drive::replay(&*model, &mut adapter, (&saved.steps, &saved.allowed), &watch);
        return;
    }
    let request = Request { scope: Some("lost-entries".to_owned()), ..Request::default() };
    let mut options = drive::Options::default();
    options.allowed.0 = text.lines().filter_map(|line| Rule::parse(line).ok()?).collect();
    options.suggest = true;
    let model = instance("raft", &request).expect("a scope");
    if let Ok(report) = drive::drive(&*model, &mut adapter, &options, &watch) {
        let rules = report.suggestions.text(&options.allowed);
        assert!(rules.lines().all(|line| Rule::parse(line).is_ok()), "{rules}");
    }
}

/// Checks servers whose answers are the lines of the input, in a cycle. Only the adapter may be blamed for an error.
#[cfg(feature = "all")]
pub fn real_code_answers(bytes: &[u8]) {
    let text = String::from_utf8_lossy(bytes).into_owned();
    let check = adapter::Check::answering(move |_| {
        let mut lines = text.lines().map(str::to_owned).collect::<Vec<_>>().into_iter().cycle();
        Box::new(move |_| lines.next().unwrap_or_default())
    });
    let limits = checker::Limits { depth: Some(2), ..Default::default() };
    let result = check.options(checker::Options { limits, threads: 1, ..Default::default() }).run();
    assert!(!matches!(result, Err(adapter::Error::Search(_))), "{result:?}");
}
