//! Finds the seeded bugs with which the model explains a refused line.

use std::cmp::Reverse;
use std::collections::HashSet;

use conformance::{Blocked, Error, Listed, Order, Setup};
use rayon::prelude::*;
use registry::Bug;

use crate::passes::{Ended, Passes, total};
use crate::report::Suspect;

/// The result of a pass with one seeded bug.
struct Trial {
    /// `None` if the bug does not explain the refused line.
    suspect: Option<Suspect>,
    /// Number of steps that the bug would have changed, whether they had the bug or not.
    occasions: u64,
    is_stopped: bool,
}

/// Returns the bugs that explain a refused line, the best one first, or `None` if the search was stopped. Each pass
/// begins at the first line, because a crash can hide the cause long before a line shows it.
pub(crate) fn find(
    protocol: &dyn Listed,
    passes: &Passes<'_>,
    ended: &Ended,
    refused: &Blocked,
) -> Result<Option<Vec<Suspect>>, Error> {
    let server = usize::from(refused.server);
    let try_bug = |(bug, variant): (&'static Bug, usize)| {
        let setup =
            Setup { variant, suspect: Some(bug.name), measures_coverage: false, ..ended.setup };
        let mut pass = passes.run(setup, Order::Greedy, &mut |_, _, _| {})?;
        let flaws = pass.flaws();
        let first = flaws.first.filter(|_| pass.explained()[server] > ended.explained[server]);
        let suspect = first.map(|first| Suspect {
            bug: bug.name,
            summary: bug.summary,
            rank: 0,
            explained: total(pass.explained()),
            flawed_steps: flaws.steps,
            first: passes.logs.location(first),
            until: pass.blocked().map(|blocked| passes.logs.location(blocked.place)),
        });
        Ok(Trial { suspect, occasions: pass.usage().occasions, is_stopped: pass.is_stopped() })
    };
    let bugs = protocol.bugs().into_iter().filter(|(_, is_in_steps)| *is_in_steps);
    let variants = passes.case.variants();
    let candidates =
        Vec::from_iter(bugs.flat_map(|(bug, _)| (0..variants).map(move |variant| (bug, variant))));
    let trials: Vec<_> = candidates.into_par_iter().map(try_bug).collect::<Result<_, Error>>()?;
    Ok(trials.iter().all(|trial| !trial.is_stopped).then(|| ranked(trials)))
}

/// Returns each bug that explains the line once, with its rank.
fn ranked(mut trials: Vec<Trial>) -> Vec<Suspect> {
    // Among equals, a bug that could have struck more often than it did is less likely, and is named later.
    trials.sort_by_key(|trial| trial.occasions);
    let mut suspects = Vec::from_iter(trials.into_iter().filter_map(|trial| trial.suspect));
    let merit = |suspect: &Suspect| (Reverse(suspect.explained), suspect.flawed_steps);
    suspects.sort_by_key(merit);
    let mut named = HashSet::new();
    suspects.retain(|suspect| named.insert(suspect.bug));
    for index in 0..suspects.len() {
        suspects[index].rank =
            1 + suspects.partition_point(|other| merit(other) < merit(&suspects[index]));
    }
    suspects
}
