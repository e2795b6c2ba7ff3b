//! Converts verdicts to JUnit reports, which CI systems can read. Each property or recording is a test case.

use std::time::Duration;

use checker::Verdict;
use checker::search::{PropertyReport, PropertyVerdict};
use models::isolation;
use models::judge::Answer;
use models::registry::{Covered, EventView, StateView};
use quick_junit::{NonSuccessKind, Report, TestCase, TestCaseStatus, TestSuite};

use super::check;
use super::check::result_data::{CheckRun, NetworkRun, NetworkTable};
use super::check::scope_all as check_scope_all;
use super::counterexample::{self, ShownPath};
use super::drive::{self, DriveRun};
use super::liveness;
use super::simulate::Simulated;
use super::validate::{ServerLogs, Text, Transactions, Validated};
use crate::runtime::error::Failure;

/// Width of lines in columns. A report is written to a file, so there is no terminal that decides it.
const WIDTH: usize = 120;

/// Returns the report on a check of one scope.
pub(crate) fn check(run: &CheckRun<'_>) -> Report {
    of_suites(vec![suite(run)])
}

/// Returns the report on a check of several scopes. `never_fired` has the kinds of events that had no effect in any
/// scope. Each of them is a test case, because they make the verdict inconclusive.
pub(crate) fn checks(
    runs: &[CheckRun<'_>],
    never_fired: &[Covered],
    random: Option<&Simulated<'_>>,
) -> Report {
    let mut suites: Vec<TestSuite> = runs.iter().map(suite).collect();
    suites.extend(random.into_iter().flat_map(|random| simulation(random).test_suites));
    if !never_fired.is_empty() {
        let mut suite = TestSuite::new("all scopes");
        suite.add_test_cases(never_fired.iter().map(|covered| {
            let status = problem(NonSuccessKind::Error, "inconclusive", "never did anything", "");
            TestCase::new(check_scope_all::event(covered), status)
        }));
        suites.push(suite);
    }
    of_suites(suites)
}

fn suite(run: &CheckRun<'_>) -> TestSuite {
    let report = &run.checked.report;
    let bug = run.instance.bug().map_or(String::new(), |bug| format!(".{}", bug.name));
    let class = format!("{}.{}{bug}", run.instance.protocol(), run.instance.scope());
    let mut suite = TestSuite::new(check::subject(run.instance));
    suite.set_time(report.elapsed);
    for property in &report.properties {
        let mut case = TestCase::new(property.name, status(run, property));
        case.set_classname(class.as_str());
        suite.add_test_case(case);
    }
    for name in run.instance.unbounded_faults().iter().flat_map(|unbounded| &unbounded.left_out) {
        let mut case = TestCase::new(*name, TestCaseStatus::skipped());
        case.status.set_message("not checked with unbounded faults, because it reads the network");
        case.set_classname(class.as_str());
        suite.add_test_case(case);
    }
    // A suspicion, or a scope that was too small, is no property of the search.
    if run.real.is_some() && run.verdict() == Verdict::Inconclusive && suite.errors == 0 {
        let status =
            of_verdict(run.verdict(), check::first_line(run).trim_end(), &check::report(run));
        let mut case = TestCase::new("progress and reach", status);
        case.set_classname(class.as_str());
        suite.add_test_case(case);
    }
    suite.add_test_cases(run.liveness.into_iter().flat_map(|judged| goals(judged, &class)));
    suite
}

/// Returns the report on a simulation. It is one test case, because the properties differ between runs.
pub(crate) fn simulation(simulated: &Simulated<'_>) -> Report {
    let texts = (simulated.headline(), simulated.text());
    let mut case =
        TestCase::new("simulation", of_verdict(simulated.outcome.verdict, &texts.0, &texts.1));
    let mut suite = TestSuite::new(simulated.subject());
    case.set_classname(simulated.report.protocol);
    suite.set_time(simulated.outcome.summary.elapsed).add_test_case(case);
    of_suites(vec![suite])
}

/// Returns the report on servers that were driven through a model.
pub(crate) fn drive(run: &DriveRun<'_>) -> Report {
    let (message, details) = (drive::first_line(run), drive::report(run));
    let mut case = TestCase::new(
        "the servers do the same as the model",
        of_verdict(run.report.verdict(), message.trim_end(), &details),
    );
    case.set_classname(format!("{}.{}", run.instance.protocol(), run.instance.scope()));
    let mut suite = TestSuite::new(check::subject(run.instance));
    suite.set_time(Duration::from_secs_f64(run.total_seconds)).add_test_case(case);
    of_suites(vec![suite])
}

fn of_verdict(verdict: Verdict, message: &str, details: &str) -> TestCaseStatus {
    match verdict {
        Verdict::Holds => TestCaseStatus::success(),
        Verdict::Violated => problem(NonSuccessKind::Failure, verdict.name(), message, details),
        Verdict::Inconclusive => problem(NonSuccessKind::Error, verdict.name(), message, details),
    }
}

/// Returns the report on a table of networks, with a suite for each row.
pub(crate) fn networks(table: &NetworkTable<'_>) -> Report {
    let suites = table.rows.iter().map(|row| {
        let mut suite = TestSuite::new(row.title.as_str());
        for cell in row.cells.iter().flatten() {
            let class = format!("{}.{}", cell.protocol, cell.scope);
            let kind = if cell.safety == Verdict::Violated {
                NonSuccessKind::Failure
            } else {
                NonSuccessKind::Error
            };
            let unsafe_scope = || {
                vec![TestCase::new(
                    &*class,
                    problem(kind, cell.safety.name(), &liveness::table::word(cell), ""),
                )]
            };
            suite.add_test_cases(
                cell.run.as_ref().map_or_else(unsafe_scope, |judged| goals(judged, &class)),
            );
        }
        suite
    });
    of_suites(suites.collect())
}

/// Returns a test case for each goal in a network.
fn goals(judged: &NetworkRun, class: &str) -> Vec<TestCase> {
    let cases = judged.goals.iter().map(|goal| {
        let (verdict, message) = (judged.verdict_on(goal), liveness::text::headline(goal));
        let steps = goal
            .lasso
            .as_ref()
            .map_or_else(String::new, |lasso| liveness::text::show(lasso, WIDTH));
        let status = of_verdict(verdict, &message, &steps);
        let mut case = TestCase::new(
            format!("{} in the network {}", goal.goal.name, judged.network.name),
            status,
        );
        case.set_classname(class);
        case
    });
    cases.collect()
}

fn status(run: &CheckRun<'_>, property: &PropertyReport<StateView, EventView>) -> TestCaseStatus {
    let skipped = |message| {
        let mut status = TestCaseStatus::skipped();
        status.set_message(message);
        status
    };
    match property.verdict {
        PropertyVerdict::Violated if run.instance.questions().contains(&property.name) => {
            skipped("a question, whose answer is no violation")
        }
        _ if run.is_out_of_reach(property.name)
            && run.judgement.verdict == Verdict::Inconclusive =>
        {
            problem(
                NonSuccessKind::Error,
                "inconclusive",
                "not reached, so the invariants say little",
                "",
            )
        }
        _ if run.is_out_of_reach(property.name) => {
            skipped("not reached: the changed bounds may be the reason")
        }
        PropertyVerdict::Holds | PropertyVerdict::Reached => TestCaseStatus::success(),
        PropertyVerdict::Violated => {
            let kind = NonSuccessKind::Failure;
            let message = check::violation(run, property);
            problem(kind, "violated", &message, &trace(run, property))
        }
        // The search ended at a violation of another property, which already makes the suite fail. This
        // property is therefore only marked as skipped.
        PropertyVerdict::Inconclusive if run.judgement.verdict == Verdict::Violated => {
            skipped("not decided: the search ended at a violation of another property")
        }
        PropertyVerdict::Inconclusive => {
            let message = format!("inconclusive, {}", check::end_reason(run));
            problem(NonSuccessKind::Error, "inconclusive", &message, "")
        }
    }
}

/// Returns the path to a violation, in the same form as in a terminal.
fn trace(run: &CheckRun<'_>, property: &PropertyReport<StateView, EventView>) -> String {
    let described = run.instance.properties().into_iter().find(|known| known.name == property.name);
    let Some((described, path)) = described.zip(property.path.as_ref()) else {
        return String::new();
    };
    let prefix_steps = run.checked.prefix_steps;
    counterexample::show(&ShownPath::new(run.instance, described, prefix_steps, path), WIDTH)
}

/// Returns the test case for a recording that was judged.
pub(crate) fn recording(validated: &Validated<'_>) -> TestCase {
    let kind = match validated.judgement.answer {
        _ if validated.survey.verdict().is_some() => Some((NonSuccessKind::Failure, "violated")),
        Answer::Linearizable(_) | Answer::Kept(_) => None,
        Answer::NotLinearizable(_) | Answer::Broken(_) => {
            Some((NonSuccessKind::Failure, "violated"))
        }
        Answer::Unknown(_) | Answer::Weakened | Answer::Contradictory(_) => {
            Some((NonSuccessKind::Error, "unknown"))
        }
    };
    of_recording(
        Text::new(validated),
        kind,
        validated.judgement.level.name(),
        validated.judgement.elapsed,
    )
}

/// Returns the test case for a recording of transactions.
pub(crate) fn transactions(judged: &Transactions<'_>) -> TestCase {
    let kind = match judged.verdict() {
        _ if judged.survey.verdict().is_some() => Some((NonSuccessKind::Failure, "violated")),
        isolation::Verdict::Kept => None,
        isolation::Verdict::Broken => Some((NonSuccessKind::Failure, "violated")),
        _ => Some((NonSuccessKind::Error, "unknown")),
    };
    of_recording(judged.text(), kind, judged.options.level.name(), judged.report.elapsed)
}

/// Returns the test case for a report. `kind` has the kind and the name of its problem, if it has one.
fn of_recording(
    text: Text,
    kind: Option<(NonSuccessKind, &str)>,
    level: &str,
    elapsed: Duration,
) -> TestCase {
    let status = kind.map_or_else(TestCaseStatus::success, |(kind, name)| {
        problem(kind, name, &text.headline, &text.whole)
    });
    let mut case = TestCase::new(text.file, status);
    case.set_classname(level).set_time(elapsed);
    // A test that passed has no description, but its warnings and notes must not get lost.
    if kind.is_none() && !text.remarks.is_empty() {
        case.set_system_out(text.whole);
    }
    case
}

/// Returns the test case for the logs of servers in one format.
pub(crate) fn server_logs(logs: &ServerLogs<'_>, report: &conformance::Report) -> TestCase {
    let of = |kind, name| problem(kind, name, &logs.headline(report), &logs.whole(report));
    let status = match report.verdict {
        conformance::Verdict::Conforms => TestCaseStatus::success(),
        conformance::Verdict::Refused => of(NonSuccessKind::Failure, "violated"),
        _ if logs
            .reports
            .chunk_by(|one, next| one.format == next.format)
            .any(|format| format.iter().all(|other| other.unknown.is_none())) =>
        {
            TestCaseStatus::skipped()
        }
        _ => of(NonSuccessKind::Error, "unknown"),
    };
    let cluster = report.cluster.as_ref().map(|cluster| format!(" ({cluster})"));
    let mut case = TestCase::new(logs.name() + &cluster.unwrap_or_default(), status);
    case.set_classname(format!("{}.{}", logs.protocol, report.format)).set_time(logs.took);
    case
}

/// Returns the report on several recordings.
pub(crate) fn recordings(cases: Vec<TestCase>) -> Report {
    let mut suite = TestSuite::new("recordings");
    suite.add_test_cases(cases);
    of_suites(vec![suite])
}

/// Returns the test case for a recording that was not judged, with the reason.
pub(crate) fn unjudged(name: &str, reason: &str) -> TestCase {
    TestCase::new(name, problem(NonSuccessKind::Error, "unknown", reason, ""))
}

/// Returns the test case for a recording that caused a failure.
pub(crate) fn failed(failure: &Failure) -> TestCase {
    // The message begins with the name of the file.
    let name = failure.message.split(": ").next().unwrap_or_default();
    TestCase::new(name, error(failure))
}

/// Returns the report on a command that failed without a verdict.
pub(crate) fn failure(command: &str, failure: &Failure) -> Report {
    let mut suite = TestSuite::new(command);
    suite.add_test_case(TestCase::new(command, error(failure)));
    of_suites(vec![suite])
}

fn error(failure: &Failure) -> TestCaseStatus {
    let hint = failure.hint.as_deref().unwrap_or_default();
    problem(NonSuccessKind::Error, failure.kind.name(), &failure.message, hint)
}

fn problem(kind: NonSuccessKind, name: &str, message: &str, details: &str) -> TestCaseStatus {
    let mut status = TestCaseStatus::non_success(kind);
    status.set_type(name).set_message(message);
    if !details.is_empty() {
        status.set_description(details);
    }
    status
}

fn of_suites(suites: Vec<TestSuite>) -> Report {
    let mut report = Report::new("quorate");
    report.add_test_suites(suites);
    report
}
