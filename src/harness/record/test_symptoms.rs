//! Says what the failures of a user's test mean: findings after faults, and a wrong setup without any.

use std::path::Path;

use recorder::{TestFailure, TestResult};

use super::symptoms::Symptom;
use crate::harness::output::finding::TEST_FAILED;
use crate::shared::runtime::error::{Failure, Kind};

/// Returns the first symptom of each kind that the test shows.
pub(super) fn of(result: &TestResult) -> Vec<Symptom> {
    let out_of_service = result.out_of_service.first().map(|node| {
        let summary = format!(
            "{node} listened before the faults, and does not within two minutes after the last one"
        );
        Symptom::new("node-out-of-service", summary)
    });
    let failures = result.failures.iter().map(|failure| {
        let TestFailure { command, how, at_ns, output, .. } = failure;
        Symptom {
            at: Some(*at_ns),
            output: output.clone(),
            ..Symptom::new(name_of(failure), format!("`{command}` {how}"))
        }
    });
    out_of_service.into_iter().chain(failures).collect()
}

pub(super) fn name_of(failure: &TestFailure) -> &'static str {
    match (failure.is_final, failure.hangs) {
        (false, false) => TEST_FAILED,
        (false, true) => "test-hangs",
        (true, false) => "final-test-failed",
        (true, true) => "final-test-hangs",
    }
}

/// Returns the error for a command that does not pass in the run without faults, whose files are in `directory`.
pub(super) fn error_without_faults(failure: &TestFailure, directory: &Path) -> Failure {
    let TestFailure { command, how, output, .. } = failure;
    let test = if failure.is_final { "the final test" } else { "the test" };
    let (what, cure) = match failure.hangs {
        true => {
            ("never ends", "let it end, as `timeout 30 COMMAND || true` does, or raise --timeout")
        }
        // The shell ends like this if it cannot start the program.
        false if how.ends_with(" 126") || how.ends_with(" 127") => {
            ("cannot be started", "check its path, and that it is executable")
        }
        false => (
            "fails even without faults",
            "repair the test or its setup, or wait for slow nodes in --join-command",
        ),
    };
    let mut message = format!("{test} {what}: `{command}` {how}");
    if !output.is_empty() {
        message += "; its last output:";
        message.extend(output.iter().map(|line| format!("\n  {line}")));
    }
    let hint = format!("{cure}; the logs of this run are in {}", directory.display());
    Failure::new(Kind::Cluster, message).hint(hint)
}
