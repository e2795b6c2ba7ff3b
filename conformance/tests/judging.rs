//! Judges logs that a test has made.

use conformance::{Error, Options, PROTOCOLS, Report};

/// Judges files with these contents, and returns the report on each format.
pub fn try_judge(protocol: &str, files: &[impl AsRef<[u8]>]) -> Result<Vec<Report>, Error> {
    let folder = tempfile::tempdir().expect("a folder");
    let path = |number: usize| folder.path().join(format!("log{number}"));
    for (number, content) in files.iter().enumerate() {
        std::fs::write(path(number), content).expect("a file");
    }
    let protocol = PROTOCOLS.iter().find(|known| known.name() == protocol).expect("a protocol");
    protocol.judge(
        &protocol.find(&(0..files.len()).map(path).collect::<Vec<_>>())?,
        &Options::default(),
    )
}

/// Judges files of one format.
pub fn judge(protocol: &str, files: &[impl AsRef<[u8]>]) -> Report {
    let reports = try_judge(protocol, files).unwrap_or_else(|error| panic!("{error}"));
    let [report] = reports.try_into().expect("logs in one format");
    report
}

/// Returns the line that a report refuses.
pub fn refused_line(report: &Report) -> Option<u32> {
    report.refusal.as_ref().map(|refusal| refusal.at.line)
}

/// Returns the seeded bugs that share the first rank.
pub fn best_suspects(report: &Report) -> Vec<&'static str> {
    report.suspects.iter().filter(|suspect| suspect.rank == 1).map(|suspect| suspect.bug).collect()
}

/// Writes a log into Cargo's folder for tests, and describes its report, for the message of a failed test.
pub fn kept(name: &str, log: &str, report: &Report) -> String {
    let path = std::path::Path::new(env!("CARGO_TARGET_TMPDIR"))
        .join(format!("{}.jsonl", name.replace(' ', "-")));
    std::fs::write(&path, log).expect("a file");
    let refusal =
        report.refusal.as_ref().map(|refusal| (refusal.at.line, &refusal.label, &refusal.reason));
    format!(
        "{}: {:?} {:?} {refusal:?} {:?}",
        path.display(),
        report.verdict,
        report.unknown,
        best_suspects(report)
    )
}
