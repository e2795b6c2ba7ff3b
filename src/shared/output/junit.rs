//! Converts an outcome to a JUnit report, which CI systems can read.

use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};

use super::outcome::{Check, Outcome};
use super::style::plain;
use crate::shared::runtime::error::{Exit, Failure, Kind};

pub(crate) fn xml(outcome: &Outcome) -> Result<String, Failure> {
    let warnings = outcome.warnings.iter().map(|text| format!("warning: {text}\n"));
    let gaps = outcome.not_checked.iter().map(|text| format!("not checked: {text}\n"));
    let head: String = warnings.chain([format!("{}\n", outcome.headline)]).chain(gaps).collect();
    let mut report = Report::new("quorate");
    for checks in outcome.checks.chunk_by(|one, next| one.suite == next.suite) {
        let mut suite = TestSuite::new(plain(&checks[0].suite));
        suite.time = checks.iter().map(|check| Some(check.took)).sum();
        suite.add_test_cases(checks.iter().map(case));
        suite.system_out = report.test_suites.is_empty().then(|| plain(&head).into());
        report.add_test_suite(suite);
    }
    report.to_string().map_err(|error| {
        Failure::new(Kind::Internal, format!("the JUnit report cannot be generated: {error}"))
    })
}

fn case(check: &Check) -> TestCase {
    let mut status = match check.verdict {
        None => TestCaseStatus::skipped(),
        Some(Exit::Holds) => TestCaseStatus::success(),
        Some(Exit::Violated) => TestCaseStatus::non_success(NonSuccessKind::Failure),
        Some(_) => TestCaseStatus::non_success(NonSuccessKind::Error),
    };
    status.set_message(plain(&check.summary));
    if let Some(verdict) = check.verdict {
        status.set_type(check.kind.unwrap_or(verdict.name()));
    }
    let mut case = TestCase::new(plain(&check.name), status);
    case.classname = (!check.class.is_empty()).then(|| plain(&check.class).into());
    case.time = Some(check.took).filter(|time| !time.is_zero());
    match check.verdict {
        _ if check.evidence.is_empty() => {}
        Some(Exit::Holds) => _ = case.set_system_out(plain(&check.evidence)),
        _ => _ = case.status.set_description(plain(&check.evidence)),
    }
    case
}
