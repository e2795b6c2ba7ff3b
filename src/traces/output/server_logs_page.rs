//! Turns the lines around a verdict on the logs of servers into a trace for the explorer.

use conformance::Quote;
use diagnosis::{Account, ClusterReport, Excerpt, Refusal, ShownLine, Snapshot, Verdict};
use explorer::trace::{CheckName, LogFindings, ObservedLine, ObservedRun};
use registry::{ActorView, EventView, LogOf, MessageView, Picture, StateView, compact};
use serde::Serialize;
use serde_json::{Value, json};

use super::server_logs::{MOST_SHOWN, NO_INVARIANT, ServerLogs, charge, diagnosis};
use crate::shared::output::formatting::{counted, thousands};

/// Returns the trace for the logs that say most about a violation.
pub fn page(logs: &ServerLogs) -> Option<explorer::Trace> {
    let merit = |report: &&ClusterReport| {
        (
            report.verdict == Verdict::Refused,
            report.commits.len(),
            report.alarms.len(),
            report.explained,
        )
    };
    let report = logs.reports.iter().max_by_key(merit)?;
    let excerpt = labelled(logs, report.excerpt.clone()?);
    let (mut details, explanations) = (verdict(logs, report), logs.explanations());
    details.extend(explanations.iter().map(|sentence| format!("{sentence}.")));
    details.push(format!(
        "The steps show {} of {}, with the states of the model{}.",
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
    let accounts = logs.by_urgency().into_iter().filter_map(|report| account(logs, report));
    let [class, name] = logs.class_and_name(report);
    Some(explorer::trace::observed(ObservedRun {
        protocol: logs.protocol.to_owned(),
        headline: report
            .refusal
            .as_ref()
            .map_or_else(|| logs.headline(report), |refusal| logs.labelled(&refusal.reason) + "."),
        details,
        initial: state(&excerpt.servers, &excerpt.initial),
        lines: lines.collect(),
        is_violation: report.refusal.is_some() || !explanations.is_empty(),
        logs: Some(LogFindings {
            accounts: accounts.take(MOST_SHOWN).collect(),
            refusal: report.refusal.as_ref().map(|refusal| marks(refusal, &excerpt.lines)),
            check: CheckName { class, name },
            explanations,
        }),
    }))
}

/// Gives the servers of an excerpt the names that the rest of the page has for them.
fn labelled(logs: &ServerLogs, mut excerpt: Excerpt) -> Excerpt {
    let mut texts = Vec::from_iter(&mut excerpt.servers);
    let mut snapshots = vec![&mut excerpt.initial];
    for ShownLine { server, label, message, after, .. } in &mut excerpt.lines {
        texts.extend([server, label]);
        texts.extend(message.iter_mut().flat_map(|one| [&mut one.from, &mut one.to]));
        snapshots.push(after);
    }
    for Snapshot { fields, picture, .. } in snapshots {
        texts.extend(fields.iter_mut().flatten().flatten().map(|(_, value)| value));
        if let Picture::Logs { servers } = picture {
            for LogOf { name, vote, votes, .. } in servers {
                texts.extend([name].into_iter().chain(vote).chain(votes));
            }
        }
    }
    texts.into_iter().for_each(|text| *text = logs.labelled(text));
    excerpt
}

/// Returns the sentences on alarms and on a refusal.
fn verdict(logs: &ServerLogs, report: &ClusterReport) -> Vec<String> {
    let alarms = || logs.reports.iter().flat_map(|report| &report.alarms).take(MOST_SHOWN);
    let mut details =
        Vec::from_iter(alarms().map(|alarm| format!("Alarm: {} ({}).", alarm.sentence, alarm.at)));
    details.extend(alarms().find_map(|alarm| alarm.advice).map(str::to_owned));
    if let Some(refusal) = &report.refusal {
        details.push(format!(
            "{}. {}: {}.",
            logs.headline(report),
            charge(refusal, report.unit),
            refusal.at
        ));
        details.extend(refusal.invariant.is_none().then(|| NO_INVARIANT.to_owned()));
        details.extend(diagnosis(report).into_iter().take(1));
    }
    details
}

/// What the page marks at a refused line.
#[derive(Serialize)]
struct Marks {
    /// For each field that differs: its name, its value in the log, and its value in the model.
    fields: Vec<[String; 3]>,
    /// The line that has set them.
    earlier: Option<String>,
    /// The row of that line, from 1, if the page has it.
    row: Option<usize>,
}

fn marks(refusal: &Refusal, lines: &[ShownLine]) -> Value {
    let fields = refusal.fields.iter();
    let row = lines.iter().rposition(|line| Some(&line.at) == refusal.earlier.as_ref());
    json!(Marks {
        fields: fields
            .map(|one| [one.field.clone(), compact(&one.seen), compact(&one.model)])
            .collect(),
        earlier: refusal.earlier.as_ref().map(ToString::to_string),
        row: row.map(|row| row + 1),
    })
}

/// The account of one cluster, with what the page shows around it.
#[derive(Serialize)]
struct ShownAccount<'a> {
    #[serde(flatten)]
    account: &'a Account,
    title: String,
    /// Whether the logs lack evidence.
    has_gaps: bool,
    errors: &'a [Quote],
    /// For each pattern of elections: a sentence, and the command that it introduces.
    advice: Vec<(String, String)>,
}

fn account(logs: &ServerLogs, report: &ClusterReport) -> Option<Value> {
    let (account, check) =
        (report.account.as_ref()?, format!("{} check {}", logs.program, logs.protocol));
    let advice: Vec<_> = account
        .patterns
        .iter()
        .flat_map(|pattern| super::account::advice(pattern, &check))
        .collect();
    let cluster = report.cluster.as_ref().map(|cluster| format!(" ({cluster})"));
    Some(json!(ShownAccount {
        account,
        title: format!("Who led when{}", cluster.unwrap_or_default()),
        has_gaps: !report.missing.is_empty(),
        errors: &report.errors,
        advice,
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
    StateView { view: Some(snapshot.picture.clone()), ..StateView::of_actors(actors) }
}
