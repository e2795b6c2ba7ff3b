//! Keeps what the nodes and the test have written through an SDK for assertions.

use std::collections::BTreeMap;
use std::path::Path;

use formats::passwords::Passwords;
use serde::de::IgnoredAny;
use serde::{Deserialize, Serialize};
use supervisor::Letter;

use super::masking::masked;
use crate::Error;
use crate::own_test::SETUP_COMPLETE;

/// Name of the file with a [`SdkLine`] in each line. It exists only if there is any.
pub const SDK_OUTPUT: &str = "assertions.log";

/// One message of an SDK.
#[derive(Debug, Serialize, Deserialize)]
pub struct SdkLine {
    /// The index of the node that has written it, or `None` for the test.
    pub node: Option<usize>,
    /// The time of the history, which is negative while the cluster starts.
    pub at_ns: i64,
    /// The message, which should be JSON.
    pub text: String,
}

impl SdkLine {
    fn says_setup_is_complete(&self) -> bool {
        serde_json::from_str::<BTreeMap<String, IgnoredAny>>(&self.text)
            .is_ok_and(|fields| fields.contains_key(SETUP_COMPLETE))
    }
}

/// Writes the letters of a run whose history begins at `zero_unix_ns`. Returns the time at which the setup was complete.
pub(super) fn write(
    directory: &Path,
    letters: &[Letter],
    zero_unix_ns: i64,
    passwords: &Passwords,
) -> Result<Option<i64>, Error> {
    let lines = Vec::from_iter(letters.iter().map(|Letter { node, unix_ns, text }| SdkLine {
        node: *node,
        at_ns: unix_ns - zero_unix_ns,
        text: masked(text, passwords),
    }));
    if !lines.is_empty() {
        let path = directory.join(SDK_OUTPUT);
        let json = |line| serde_json::to_string(line).unwrap_or_default() + "\n";
        std::fs::write(&path, String::from_iter(lines.iter().map(json)))
            .map_err(|error| Error::file(&path, format!("cannot be written: {error}")))?;
    }
    Ok(lines.iter().find(|line| line.says_setup_is_complete()).map(|line| line.at_ns))
}
