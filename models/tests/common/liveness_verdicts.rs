//! The expected verdicts on liveness, in the folder `tests/liveness`: a file for each protocol, with a line for each
//! variant, network and kind of start. `every_scope.rs` includes this file too, so it uses no other helpers.

use std::path::{Path, PathBuf};

use checker::search::liveness::{Outlook, Starts};
use checker::{Limits, Options, Watch};
use registry::{
    GoalView, Instance, Listed, NETWORKS, Network, Request, group_by_scope, instance_in_network,
};

/// Limit on the states of a search, which ends it if a mistake in the protocol makes it endless.
const MOST_STATES: u64 = 1_000_000;

/// Returns the path of a protocol's expected verdicts.
pub fn path(protocol: &dyn Listed) -> PathBuf {
    // Packages at different depths include this file.
    let above = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors();
    let folder = above.map(|one| one.join("models/tests/liveness")).find(|one| one.is_dir());
    folder.expect("the folder of verdicts").join(format!("{}.txt", protocol.name()))
}

/// Returns the verdicts on all goals in each network.
pub fn judge(
    instance: &dyn Instance,
    networks: &[Network],
    max_distance: u8,
    watch: &Watch,
) -> Vec<Vec<GoalView>> {
    let limits = Limits { states: Some(MOST_STATES), ..Limits::default() };
    let options = Options { limits, threads: 1, ..Options::default() };
    let questions: Vec<_> = networks.iter().map(|network| network.question.clone()).collect();
    instance
        .judge_liveness((&questions, max_distance), &options, watch)
        .expect("the protocol does not panic")
}

/// Returns a verdict in a word, or as the number of rounds.
pub fn word(outlook: &Outlook) -> String {
    match outlook {
        Outlook::Always { rounds: Some(rounds) } => rounds.to_string(),
        Outlook::Always { rounds: None } => "always".to_owned(),
        Outlook::WithLuck { .. } => "luck".to_owned(),
        Outlook::Never => "never".to_owned(),
        other => format!("{other:?}"),
    }
}

/// Judges each variant of a protocol in the named networks, and returns the text of its file. Questions among five
/// servers start only with a leader, because they would take too long otherwise.
pub fn table(protocol: &'static dyn Listed, max_distance: u8, watch: &Watch) -> String {
    let mut text = format!(
        "# Liveness of `{}`: for each goal, the highest number of rounds, or `luck`, or `never`.\n\
         # If a change is right, run: UPDATE=1 cargo test --release --test models liveness -- --include-ignored\n",
        protocol.name()
    );
    for variant in protocol.variants() {
        let set = variant
            .set
            .iter()
            .map(|(name, value)| ((*name).to_owned(), (*value).to_owned()))
            .collect();
        let request = Request { scope: variant.scope.map(str::to_owned), set, bug: None };
        let defined = NETWORKS.map(|name| instance_in_network(protocol, &request, name).ok());
        for (instance, columns) in group_by_scope(defined.into_iter().flatten().enumerate()) {
            let is_small = instance.has_leader() && instance.begin().state().actors.len() < 5;
            let with_starts = |(_, network): (usize, Network)| {
                let mut from_any = network.clone();
                from_any.question.starts = Starts::Any;
                [network].into_iter().chain(is_small.then_some(from_any))
            };
            let networks: Vec<_> = columns.into_iter().flat_map(with_starts).collect();
            for (network, goals) in
                networks.iter().zip(judge(&*instance, &networks, max_distance, watch))
            {
                let from = if network.question.starts == Starts::Any { "any" } else { "leader" };
                let words: Vec<_> = goals.iter().map(|goal| word(&goal.outlook)).collect();
                text += &format!(
                    "{} | {:<20} | from {from:<6} | {}\n",
                    variant.title,
                    network.name,
                    words.join(", ")
                );
            }
        }
    }
    text
}
