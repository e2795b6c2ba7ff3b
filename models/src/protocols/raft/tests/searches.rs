//! Searches with bounds that once led to a wrong verdict.

use checker::{Limits, Options, Verdict, Watch};

use crate::protocols::raft::Raft;
use registry::{Listed, Request};

/// Scopes with changed bounds. In the first two, the disk writes entries before a server knows which configuration is
/// committed. In the last one, a refusal with pipelining shows that its sender is alive.
const SEARCHES: [(&str, &[(&str, &str)]); 3] = [
    (
        "unsynced-tail",
        &[("members", "1"), ("changes", "2"), ("effect", "applied"), ("commands", "0")],
    ),
    (
        "unsynced-tail",
        &[
            ("members", "1"),
            ("changes", "1"),
            ("goal", "2"),
            ("effect", "applied"),
            ("commands", "0"),
        ],
    ),
    ("check-quorum", &[("pipeline", "1"), ("rounds", "0")]),
];

#[test]
fn no_search_calls_the_protocol_violated_or_contradictory() {
    for (scope, set) in SEARCHES {
        let set = set.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
        let request = Request { scope: Some(scope.to_owned()), set: set.collect(), bug: None };
        let instance = Raft.instance(&request).expect("possible bounds");
        let limits = Limits { states: Some(50_000), ..Limits::default() };
        let options = Options { limits, ..Options::default() };
        let checked = instance.check(&options, &Watch::new()).expect("no contradiction");
        assert_ne!(checked.report.verdict, Verdict::Violated, "{request:?}");
    }
}
