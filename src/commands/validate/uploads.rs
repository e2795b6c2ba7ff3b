//! Judges the logs of servers that a visitor has chosen on the page.

use std::path::{Path, PathBuf};
use std::time::Duration;

use base::limits::Meter;

use crate::output::validate::{ServerLogs, page};

const TIME_LIMIT: Duration = Duration::from_secs(60);

/// Returns `None` if no protocol recognises any of the files. `program` is for the commands on the page.
pub(crate) fn judge(
    program: &str,
    files: &[(String, &[u8])],
    memory: Option<u64>,
) -> Result<Option<explorer::Trace>, String> {
    let unwritable = |error: std::io::Error| format!("the files cannot be stored: {error}");
    let (folder, mut paths) = (tempfile::tempdir().map_err(unwritable)?, Vec::new());
    for (number, (name, content)) in files.iter().enumerate() {
        let name = PathBuf::from(Path::new(name).file_name().unwrap_or("log".as_ref()));
        let path = if paths.contains(&name) {
            format!("{number}-{}", name.display()).into()
        } else {
            name
        };
        std::fs::write(folder.path().join(&path), content).map_err(unwritable)?;
        paths.push(path);
    }
    let meter = Meter::start(Some(TIME_LIMIT), memory);
    let (stop, mut options) = (|| meter.exceeded().is_some(), conformance::Options::default());
    (options.stop, options.wants_excerpt) = (&stop, true);
    let prefix = folder.path().join("").display().to_string();
    let problem = |error: conformance::Error| error.to_string().replace(&prefix, "");
    for protocol in conformance::PROTOCOLS {
        let mut found = protocol.find(&[folder.path().to_owned()]).map_err(problem)?;
        found.strip_prefix(folder.path());
        let reports = protocol.judge(&found, &options).map_err(problem)?;
        if !reports.is_empty() {
            let (protocol, stopped) = (protocol.name(), stop().then_some("a limit was reached"));
            let logs = ServerLogs {
                program: program.to_owned(),
                protocol,
                paths: &paths,
                reports,
                joined: None,
                stopped,
                took: Duration::ZERO,
            };
            return page(&logs).map(Some).map_err(|failure| failure.message);
        }
    }
    Ok(None)
}
