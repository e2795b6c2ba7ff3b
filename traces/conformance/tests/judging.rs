//! Judges logs that a test has made.

use std::path::{Path, PathBuf};

use conformance::{Error, PROTOCOLS};
use diagnosis::{ClusterReport, Options};

/// Returns the path of a sample.
pub fn data(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).with_file_name("data").join(name)
}

/// Returns the content of a file, which may be compressed.
pub fn unpacked(path: &Path) -> Vec<u8> {
    let (stored, mut bytes) = (std::fs::read(path).expect("a sample"), Vec::new());
    let read = std::io::copy(&mut flate2::read::GzDecoder::new(&stored[..]), &mut bytes);
    if read.is_ok() { bytes } else { stored }
}

/// Returns the files at or below a path, by their names.
pub fn files(path: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    let entries = walkdir::WalkDir::new(path).sort_by_file_name().into_iter().flatten();
    entries.map(walkdir::DirEntry::into_path).filter(|path| path.is_file())
}

pub fn texts(path: &Path) -> Vec<String> {
    files(path).map(|file| String::from_utf8(unpacked(&file)).expect("text")).collect()
}

/// Returns the protocol of a sample.
pub fn protocol(name: &str) -> &'static str {
    if ["zookeeper", "multi", "datalogdir"].iter().any(|word| name.contains(word)) {
        "zab"
    } else {
        "raft"
    }
}

/// Returns the files of a sample, decompressed, each with its name.
pub fn sample(name: &str) -> Vec<(String, Vec<u8>)> {
    let named = |path: PathBuf| {
        let name = path.strip_prefix(data("")).expect("a sample").display().to_string();
        (name.trim_end_matches(".gz").to_owned(), unpacked(&path))
    };
    files(&data(name)).map(named).collect()
}

pub fn judge_path(
    protocol: &str,
    path: &Path,
    is_complete: bool,
) -> Result<Vec<ClusterReport>, Error> {
    let protocol = PROTOCOLS.iter().find(|known| known.name() == protocol).expect("a protocol");
    let options = Options { is_complete, ..Options::default() };
    diagnosis::check(
        *protocol,
        &conformance::Found::among(*protocol, &[path.to_owned()], &|| false)?,
        &options,
    )
}

/// Judges files with these names and contents, and returns the report on each format and cluster.
pub fn judge_named(
    protocol: &str,
    files: &[(impl AsRef<Path>, impl AsRef<[u8]>)],
) -> Result<Vec<ClusterReport>, Error> {
    judge_with(protocol, files, &Options::default())
}

pub fn judge_with(
    protocol: &str,
    files: &[(impl AsRef<Path>, impl AsRef<[u8]>)],
    options: &Options<'_>,
) -> Result<Vec<ClusterReport>, Error> {
    let folder = tempfile::tempdir().expect("a folder");
    for (name, content) in files {
        let path = folder.path().join(name);
        std::fs::create_dir_all(path.parent().expect("a folder")).expect("a folder");
        std::fs::write(path, content).expect("a file");
    }
    let protocol = PROTOCOLS.iter().find(|known| known.name() == protocol).expect("a protocol");
    let mut found = conformance::Found::among(*protocol, &[folder.path().to_owned()], &|| false)?;
    found.strip_prefix(folder.path());
    diagnosis::check(*protocol, &found, options)
}

/// Judges files with these contents.
pub fn try_judge(protocol: &str, files: &[impl AsRef<[u8]>]) -> Result<Vec<ClusterReport>, Error> {
    judge_named(protocol, &Vec::from_iter((0..).map(|number| format!("log{number}")).zip(files)))
}

/// Judges files of one format.
pub fn judge(protocol: &str, files: &[impl AsRef<[u8]>]) -> ClusterReport {
    let reports = try_judge(protocol, files).unwrap_or_else(|error| panic!("{error}"));
    let [report] = reports.try_into().expect("logs in one format");
    report
}

/// Returns the line that a report refuses.
pub fn refused_line(report: &ClusterReport) -> Option<u32> {
    report.refusal.as_ref().map(|refusal| refusal.at.line)
}

/// Returns the seeded bugs that share the first rank.
pub fn best_suspects(report: &ClusterReport) -> Vec<&'static str> {
    report.suspects.iter().filter(|suspect| suspect.rank == 1).map(|suspect| suspect.bug).collect()
}

/// Writes a log into Cargo's folder for tests, and describes its report, for the message of a failed test.
pub fn kept(name: &str, log: &str, report: &ClusterReport) -> String {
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
