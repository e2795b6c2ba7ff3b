//! Turns the lines around a verdict on the logs of servers into a trace for the explorer.

use conformance::{ShownLine, Snapshot, Verdict};
use explorer::trace::{ObservedLine, ObservedRun};
use models::registry::{ActorView, EventView, MessageView, StateView, compact};
use serde_json::{Value, json};

use super::server_logs::{ServerLogs, diagnosis};
use crate::output::formatting::{counted, thousands};
use crate::runtime::error::{Failure, Kind};

/// Returns the trace for the logs that say most about a violation.
pub(crate) fn page(logs: &ServerLogs<'_>) -> Result<explorer::Trace, Failure> {
    let merit = |report: &&conformance::Report| {
        (report.verdict == Verdict::Refused, report.commits.len(), report.explained)
    };
    let report = logs.reports.iter().max_by_key(merit);
    let Some((report, excerpt)) =
        report.and_then(|report| Some((report, report.excerpt.as_ref()?)))
    else {
        return Err(Failure::new(
            Kind::File,
            format!("no page can be made: {}", logs.stopped.unwrap_or_default()),
        ));
    };
    let (mut details, explanations) = (Vec::new(), logs.explanations());
    if let Some(refusal) = &report.refusal {
        details.push(format!("No step of the model explains {}: {}.", refusal.at, refusal.reason));
        let fields =
            refusal.fields.iter().map(|one| (&one.field, compact(&one.seen), compact(&one.model)));
        details.extend(fields.map(|(field, seen, model)| {
            format!("`{field}` is {seen} in the log, and {model} in the model.")
        }));
        details.extend(diagnosis(report).into_iter().take(1));
    }
    if !explanations.is_empty() {
        details.push("The history of the clients is not linearizable.".to_owned());
        details.extend(explanations.iter().map(|sentence| format!("{sentence}.")));
    }
    details.push(format!(
        "The page shows {} of {}, with the states of the model{}.",
        thousands(excerpt.lines.len() as u64),
        counted(report.lines, report.unit),
        if excerpt.before > 0 {
            format!("; {} earlier ones are explained", thousands(excerpt.before))
        } else {
            String::new()
        },
    ));
    let is_down = |snapshot: &Snapshot, server: &str| {
        excerpt
            .servers
            .iter()
            .zip(&snapshot.fields)
            .any(|(name, fields)| name == server && fields.is_none())
    };
    let before = [&excerpt.initial].into_iter().chain(excerpt.lines.iter().map(|line| &line.after));
    let lines = excerpt.lines.iter().zip(before).map(|(line, before)| {
        let downs = (is_down(before, &line.server), is_down(&line.after, &line.server));
        observed_line(line, (report.unit, downs), state(&excerpt.servers, &line.after))
    });
    Ok(explorer::trace::observed(ObservedRun {
        protocol: logs.protocol.to_owned(),
        headline: logs.headline(report),
        details,
        initial: state(&excerpt.servers, &excerpt.initial),
        lines: lines.collect(),
        is_violation: report.refusal.is_some() || !explanations.is_empty(),
    }))
}

/// `downs` says whether the server is down before and after the line.
fn observed_line(
    line: &ShownLine,
    (unit, downs): (&str, (bool, bool)),
    after: StateView,
) -> ObservedLine {
    let message = line.message.as_ref().map(|shown| MessageView {
        from: shown.from.clone(),
        to: shown.to.clone(),
        message: json!({ shown.kind: shown.label }),
        label: shown.label.clone(),
    });
    let (sent, received) = if message.as_ref().is_some_and(|message| message.from == line.server) {
        (message, None)
    } else {
        (None, message)
    };
    let kind = match downs {
        (false, true) => "crash",
        (true, false) => "restart",
        _ if received.is_some() => "deliver",
        _ => "line",
    };
    let (from, message) = received.map(|received| (received.from, received.message)).unzip();
    let label =
        format!("{} {} ({unit} {})", conformance::subject(&line.server), line.label, line.at.line);
    let (kind, actor) = (kind.to_owned(), line.server.clone());
    let event = EventView {
        kind,
        actor,
        from,
        message,
        detail: None,
        peers: None,
        answers: Vec::new(),
        label,
    };
    ObservedLine { event, sent, after }
}

fn state(servers: &[String], snapshot: &Snapshot) -> StateView {
    let actor = |(name, fields): (&String, &Option<Vec<(String, String)>>)| ActorView {
        name: name.clone(),
        crashed: fields.is_none(),
        state: fields.as_ref().map_or(Value::Null, |fields| fields.iter().cloned().collect()),
        timers: Value::Null,
        storage: Value::Null,
        fields: fields.clone().unwrap_or_default(),
    };
    let actors = servers.iter().zip(&snapshot.fields).map(actor).collect();
    StateView {
        actors,
        network: Vec::new(),
        history: Value::Null,
        spent: Value::Null,
        view: Some(snapshot.picture.clone()),
    }
}
