//! The table of networks as text, with a row for each variant of a protocol.

use checker::Verdict;
use checker::search::liveness::Outlook;

use super::report::{Cell, NetworkTableReport};
use crate::protocols::args::FromArg;
use crate::protocols::check::report::{Asked, FAIRNESS};
use crate::protocols::check::text::liveness::headline;
use crate::shared::output::formatting::{
    BOLD, counted, fact, fitted_table, paragraph, seconds, shell_word, width,
};
use crate::shared::output::next_steps;

/// Returns the text below the headline.
pub(super) fn details(networks: &NetworkTableReport<'_>) -> String {
    let NetworkTableReport { program, asked, .. } = networks;
    let head =
        std::iter::once("").chain(networks.networks.iter().copied()).map(str::to_owned).collect();
    let rows = networks.rows.iter().map(|row| {
        let cells = row.cells.iter().map(|cell| cell.as_ref().map_or("-".to_owned(), word));
        std::iter::once(row.title.clone()).chain(cells).collect()
    });
    let rows = fitted_table(&std::iter::once(head).chain(rows).collect::<Vec<_>>());
    let mut text = format!("\n{BOLD}{}{BOLD:#}\n{}\n", rows[0].trim_end(), rows[1..].concat());
    let legend = "Rounds of timeouts until the protocol has recovered, at most. With `luck`, some order of timeouts fails for \
                  ever, but there is always a way out. With `never`, there is none from some states.";
    text += &paragraph("  ", legend, width());
    text += &paragraph("  Fairness: ", &format!("{FAIRNESS}."), width());
    let goals = networks.cells().filter_map(|cell| cell.run.as_ref()?.worst());
    let mut caveats: Vec<_> = goals.filter_map(|goal| goal.goal.caveat).collect();
    caveats.dedup();
    text.extend(caveats.iter().map(|caveat| paragraph("  ", caveat, width())));
    for row in &networks.rows {
        let runs = row.cells.iter().flatten().filter_map(|cell| cell.run.as_ref());
        let open = runs.filter_map(|run| {
            Some((run, run.worst().filter(|goal| matches!(goal.outlook, Outlook::Undecided(_)))?))
        });
        open.for_each(|(run, goal)| {
            text += &paragraph(
                "  ",
                &format!("{}, {}: {}.", row.title, run.network.name, headline(goal)),
                width(),
            )
        });
    }
    text += &format!(
        "  {} in {}\n",
        counted(networks.cells().count() as u64, "verdict"),
        seconds(networks.seconds)
    );
    let cells = networks.rows.iter().flat_map(|row| row.cells.iter().zip(&networks.networks));
    let mut failed = cells.filter_map(|(cell, network)| Some((cell.as_ref()?, network)));
    if let Some((cell, network)) = failed.find(|(cell, _)| cell.verdict() == Verdict::Violated) {
        let command = format!("{program} check {}", options(cell, network, asked).join(" "));
        text += &next_steps::commands("To see why one of them fails", &[command]);
    }
    text.extend(networks.refused.iter().map(|gap| fact("not checked", gap)));
    text
}

/// Returns the arguments of `check` that ask the question of one cell again.
fn options(cell: &Cell, network: &str, asked: &Asked) -> Vec<String> {
    let mut words = vec![format!("{} --scope {}", cell.protocol, cell.scope)];
    words.extend(cell.set.iter().map(|(name, value)| format!("--set {name}={value}")));
    words.extend(asked.request.bug.iter().map(|bug| format!("--bug {bug}")));
    words.push(format!("--network {}", shell_word(network)));
    let liveness = &asked.liveness;
    words.extend((liveness.from == Some(FromArg::Any)).then(|| "--from any".to_owned()));
    words.extend(liveness.leader.iter().map(|name| format!("--leader {}", shell_word(name))));
    words.extend(liveness.surely.then(|| "--surely".to_owned()));
    words.extend(liveness.max_distance.map(|most| format!("--max-distance {most}")));
    words
}

/// Returns the worst verdict of a cell in one or two words.
pub(super) fn word(cell: &Cell) -> String {
    match cell.run.as_ref().and_then(|run| run.worst()).map(|goal| &goal.outlook) {
        None if cell.safety == Verdict::Violated => "unsafe".to_owned(),
        Some(Outlook::Always { rounds: Some(0) }) => "at once".to_owned(),
        Some(Outlook::Always { rounds: Some(rounds) }) => counted((*rounds).into(), "round"),
        Some(Outlook::Always { rounds: None }) => "always".to_owned(),
        Some(Outlook::WithLuck { .. }) => "luck".to_owned(),
        Some(Outlook::Never) => "never".to_owned(),
        _ => "inconclusive".to_owned(),
    }
}
