//! The report on one network as text: the verdict first, then the loop, then what the verdict covers.

use checker::search::liveness::{FirstLeaders, Outlook, Starts, Undecided};
use registry::GoalView;

use super::{next_commands, scope};
use crate::protocols::check::report::{FAIRNESS, NetworkRun, ScopeReport};
use crate::protocols::output::counterexample::{lasso_text, steps_with_notes};
use crate::protocols::output::instance::{class, subject};
use crate::shared::output::formatting::{
    DIM, bytes, counted, fitted_table, paragraph, seconds, thousands, width,
};
use crate::shared::output::outcome::Outcome;

pub(crate) fn report(run: &ScopeReport<'_>, judged: &NetworkRun) -> Outcome {
    let Some(worst) = judged.worst() else { return Outcome::default() };
    let mut text = "\n".to_owned();
    if let Some(path) = &worst.unrest {
        let sentence = "From this state after the faults, messages and fast timers go on like this. This is a \
                        livelock, unless a slow timer ends it.";
        let steps = steps_with_notes(path, 0, &[], width());
        text += &format!("{}\n{steps}\n", paragraph("", sentence, width()));
    }
    text.extend(judged.lasso().map(|lasso| lasso_text(lasso, width()) + "\n"));
    text += &scope(run);
    text += &paragraph("  network ", &judged.network.summary, width());
    text += &paragraph("  from    ", &starts(judged), width());
    if let Some(leaders) = first_leaders(judged) {
        text += &paragraph("  leader  ", &leaders, width());
    }
    text += &paragraph("  fairness: ", FAIRNESS, width());
    let head = ["property", "verdict", "starts", "states"].map(str::to_owned).to_vec();
    let row = |goal: &GoalView| {
        vec![
            goal.goal.name.to_owned(),
            goal.summary(),
            thousands(goal.starts),
            thousands(goal.states),
        ]
    };
    let rows = std::iter::once(head).chain(judged.goals.iter().map(row));
    let rows = fitted_table(&rows.collect::<Vec<_>>());
    text += &format!("\n{DIM}{}{DIM:#}\n{}\n", rows[0].trim_end(), rows[1..].concat());
    let safety = &run.checked.report;
    text += &format!(
        "  {} for safety, {} for liveness, {} at the peak\n\n",
        seconds(safety.elapsed.as_secs_f64()),
        seconds(judged.seconds),
        bytes(run.peak_memory)
    );
    for sentence in meaning(judged, safety.distinct) {
        text += &paragraph("  ", &sentence, width());
    }
    text.extend(judged.lasso().map(|_| next_commands(run)));
    let (subject, name) = (subject(run.instance), &judged.network.name);
    Outcome {
        headline_check: Some([class(run.instance), check_name(judged, worst)]),
        ..Outcome::new(format!("{subject}, network {name}: {}", headline(worst)), text)
    }
}

/// Returns the name of a goal's check in an outcome.
pub(crate) fn check_name(judged: &NetworkRun, goal: &GoalView) -> String {
    format!("{} in the network {}", goal.goal.name, judged.network.name)
}

/// Says in one line what the verdict on a goal is.
pub(crate) fn headline(goal: &GoalView) -> String {
    match &goal.outlook {
        Outlook::Undecided(reason) => format!("inconclusive, {reason}"),
        _ => format!("`{}`: {}", goal.goal.name, goal.summary()),
    }
}

/// Describes the states in which the faults end.
fn starts(judged: &NetworkRun) -> String {
    let leader = match judged.network.question.starts {
        Starts::Led(None) => "one leader".to_owned(),
        Starts::Led(Some(index)) => judged.network.actors[index].clone(),
        _ => return "every reachable state".to_owned(),
    };
    format!("the states in which all follow {leader}; `--from any` starts in every reachable state")
}

/// Gives the worst verdict for each server that can lead when the faults end, unless the question names one or none.
fn first_leaders(judged: &NetworkRun) -> Option<String> {
    let of_any_goal = |set: fn(FirstLeaders) -> u8| {
        judged.goals.iter().fold(0, |all, goal| all | set(goal.first_leaders))
    };
    let never = of_any_goal(|leaders| leaders.never);
    let with_luck = of_any_goal(|leaders| leaders.with_luck) & !never;
    let always = of_any_goal(|leaders| leaders.always) & !never & !with_luck;
    let covered = always | with_luck | never;
    let groups = [
        ("never after", never),
        ("with luck after", with_luck),
        ("always after", always),
        ("the scope has no start with", !covered),
    ];
    let groups = groups.iter().filter_map(|(verdict, set)| {
        let names = judged.names(*set);
        (!names.is_empty()).then(|| format!("{verdict} {}", names.join(", ")))
    });
    (covered != 0 && judged.network.question.starts == Starts::Led(None))
        .then(|| format!("{}; `--leader` chooses one", groups.collect::<Vec<_>>().join("; ")))
}

/// Returns sentences that explain what the verdict covers. The search for safety has found `states` states.
fn meaning(judged: &NetworkRun, states: u64) -> Vec<String> {
    let mut sentences = vec![format!(
        "No safety property is violated in the {} reachable states of the scope. When the faults end, all messages in \
         flight are lost. From then on, no bounds apply, and the timeouts of a round come in any order. Counters such \
         as terms keep their order, and their distances up to {}.",
        thousands(states),
        judged.max_distance
    )];
    let advice = judged.worst().and_then(|goal| match goal.outlook {
        Outlook::Undecided(Undecided::MissingLeaders) => {
            Some("The verdict would depend on names. Choose another --scope, or one --leader.")
        }
        Outlook::Undecided(Undecided::NoLaggingLog) => {
            Some("Logs need an entry to differ: add one, for example with `--set commands=1`.")
        }
        _ => None,
    });
    let caveat = judged.worst().and_then(|goal| goal.goal.caveat);
    sentences.extend(advice.into_iter().chain(caveat).map(str::to_owned));
    if judged.goals.iter().any(|goal| matches!(goal.outlook, Outlook::WithLuck { .. })) {
        let counts = if judged.surely { "counts" } else { "would count" };
        sentences.push(format!(
            "With luck: some order of timeouts fails for ever, but there is always a way out, which random timeouts find \
             sooner or later. `--surely` {counts} this as a violation."
        ));
    }
    let mattered: u64 = judged.goals.iter().map(|goal| goal.order_mattered).sum();
    if mattered > 0 {
        sentences.push(format!(
            "In {}, the order of messages and fast timers mattered. The verdict covers the first-to-last order and its \
             reverse, but no others.",
            counted(mattered, "step")
        ));
    }
    sentences
}
