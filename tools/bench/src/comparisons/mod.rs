//! The list of all comparisons, and the models that only they explore.

mod benchmark_histories;
mod example_models;
mod raft_actors;
mod raft_typed;

use crate::suite::{Check, EngineSettings, Model, ModelComparison, Subject, Suite};
use checker::Engine::{Quorate, QuorateDfs, StaterightBfs, StaterightDfs};
use theirs::counts_of;

/// All comparisons of `quorate-bench`, on models and on histories.
pub static SUITE: Suite = Suite {
    lines: &[
        ModelComparison {
            name: "stateright-paxos",
            title: "stateright's own Paxos, with `.quorate()` and with `.checker()`",
            subject: model("stateright-paxos", 3),
            quick: model("stateright-paxos", 2),
            contestants: BOTH_ORDERS,
        },
        ModelComparison {
            name: "stateright-paxos-threads",
            title: "stateright's own Paxos, on two threads",
            subject: model("stateright-paxos", 3),
            quick: model("stateright-paxos", 2),
            contestants: TWO_THREADS,
        },
        ModelComparison {
            name: "stateright-paxos-declared",
            title: "stateright's own Paxos, with a declaration of what its invariant reads",
            subject: model("stateright-paxos-declared", 3),
            quick: model("stateright-paxos-declared", 2),
            contestants: BOTH_ORDERS,
        },
        ModelComparison {
            name: "stateright-abd",
            title: "stateright's own register, replicated on two servers",
            subject: model("stateright-abd", 3),
            quick: model("stateright-abd", 2),
            contestants: BOTH_ORDERS,
        },
        ModelComparison {
            name: "stateright-single-copy",
            title: "stateright's own register on one server",
            subject: model("stateright-single-copy", 4),
            quick: model("stateright-single-copy", 3),
            contestants: BOTH_ORDERS,
        },
        ModelComparison {
            name: "stateright-raft",
            title: "stateright's own Raft, with a limit on depth",
            subject: model("stateright-raft", 10),
            quick: model("stateright-raft", 7),
            contestants: ONE_THREAD,
        },
        ModelComparison {
            name: "stateright-commit",
            title: "stateright's own two-phase commit, a `Model` without actors",
            subject: model("stateright-commit", 8),
            quick: model("stateright-commit", 5),
            contestants: BOTH_ORDERS,
        },
        ModelComparison {
            name: "stateright-commit-threads",
            title: "stateright's own two-phase commit, on two threads",
            subject: model("stateright-commit", 8),
            quick: model("stateright-commit", 5),
            contestants: TWO_THREADS,
        },
        ModelComparison {
            name: "stateright-replicas",
            title: "a `Model` whose states have maps and strings",
            subject: model("stateright-replicas", 7),
            quick: model("stateright-replicas", 4),
            contestants: &[
                EngineSettings::on(Quorate, 2),
                EngineSettings::on(Quorate, 1),
                EngineSettings::on(StaterightBfs, 1),
                EngineSettings::on(StaterightBfs, 2),
            ],
        },
        small("small-commit", "a small test: two-phase commit", model("stateright-commit", 5)),
        small(
            "small-replicas",
            "a small test: states with maps and strings",
            model("stateright-replicas", 5),
        ),
        small("small-paxos", "a small test: Paxos on actors", model("stateright-paxos", 2)),
        small(
            "small-single-copy",
            "a small test: a register on one server",
            model("stateright-single-copy", 3),
        ),
        small("small-abd", "a very small test: a replicated register", model("stateright-abd", 2)),
        ModelComparison {
            name: "paxos",
            title: "linearizability of single-decree Paxos on stateright's ActorModel",
            subject: model("paxos", 3),
            quick: model("paxos", 2),
            contestants: ONE_THREAD,
        },
        ModelComparison {
            name: "raft",
            title: "Raft as a system of Quorate, which stateright explores as a `Model`",
            subject: raft("default", &[]),
            quick: raft("small", &[]),
            contestants: &[
                EngineSettings::on(Quorate, 1),
                EngineSettings::on(Quorate, 1).without_symmetry(),
                EngineSettings::on(StaterightBfs, 1),
            ],
        },
        ModelComparison {
            name: "raft-actors",
            title: "Raft on stateright's ActorModel",
            subject: model("raft-actors", 2),
            quick: model("raft-actors", 1),
            contestants: ONE_THREAD,
        },
        ModelComparison {
            name: "two-phase-commit",
            title: "two-phase commit as a `Model` without actors",
            subject: model("two-phase-commit", 8),
            quick: model("two-phase-commit", 5),
            contestants: ONE_THREAD,
        },
        ModelComparison {
            name: "paxos-threads",
            title: "the same Paxos as in `paxos`, on two threads",
            subject: model("paxos", 3),
            quick: model("paxos", 2),
            contestants: TWO_THREADS,
        },
        ModelComparison {
            name: "raft-threads",
            title: "the same Raft as in `raft`, on two threads",
            subject: raft("default", &[]),
            quick: raft("small", &[]),
            contestants: &[
                EngineSettings::on(Quorate, 2),
                EngineSettings::on(Quorate, 2).without_symmetry(),
                EngineSettings::on(StaterightBfs, 2),
                EngineSettings::on(StaterightDfs, 2),
            ],
        },
        ModelComparison {
            name: "scaling",
            title: "Quorate on two threads and on one, with a larger scope of Raft",
            subject: raft("default", &[("duplicates", 2)]),
            quick: raft("small", &[("duplicates", 1)]),
            contestants: &[EngineSettings::on(Quorate, 2), EngineSettings::on(Quorate, 1)],
        },
    ],
    models: &[
        theirs("stateright-paxos", "clients", |size, options, _| {
            Ok(theirs::single_decree(size, options))
        }),
        theirs("stateright-paxos-declared", "clients", |size, options, _| {
            Ok(theirs::declared_single_decree(size, options))
        }),
        theirs("stateright-abd", "clients", |size, options, _| Ok(theirs::register(size, options))),
        theirs("stateright-single-copy", "clients", |size, options, _| {
            Ok(theirs::single_copy(size, options))
        }),
        theirs("stateright-raft", "steps deep", |size, options, _| {
            Ok(theirs::raft_to(size, options))
        }),
        theirs("stateright-commit", "resource managers", |size, options, _| {
            Ok(theirs::commit(size, options))
        }),
        theirs("stateright-replicas", "writes", |size, options, _| {
            Ok(theirs::replicas(size, options))
        }),
        Model { name: "paxos", unit: "clients", check: example_models::paxos },
        Model {
            name: "raft-actors",
            unit: "terms",
            check: |terms, options, watch| raft_actors::check(terms, options, watch).map(counts_of),
        },
        Model {
            name: "two-phase-commit",
            unit: "resource managers",
            check: example_models::two_phase_commit,
        },
        // Two scopes of Raft, as models that keep Raft's own types. When one of these scopes is compared,
        // stateright's engines explore its model here, and not the protocol from the registry. The registry
        // hides the types, which would make stateright's engines slower.
        Model {
            name: "raft/default",
            unit: "instance",
            check: |_, options, watch| raft_typed::check("default", options, watch).map(counts_of),
        },
        Model {
            name: "raft/small",
            unit: "instance",
            check: |_, options, watch| raft_typed::check("small", options, watch).map(counts_of),
        },
    ],
    recordings: benchmark_histories::HISTORY_COMPARISONS,
    judges: crate::JUDGES,
    left_out: crate::LEFT_OUT,
};

/// Declares a comparison on a model of at most 20,000 states, the size of most tests.
const fn small(name: &'static str, title: &'static str, subject: Subject) -> ModelComparison {
    ModelComparison { name, title, subject, quick: subject, contestants: BOTH_ORDERS }
}

/// Declares a model that is written for stateright as a model for `bench`.
const fn theirs(name: &'static str, unit: &'static str, check: Check) -> Model {
    Model { name, unit, check }
}

/// Each of stateright's two checkers stands beside the engine that replaces it.
const BOTH_ORDERS: &[EngineSettings] = &[
    EngineSettings::on(Quorate, 1),
    EngineSettings::on(StaterightBfs, 1),
    EngineSettings::on(QuorateDfs, 1),
    EngineSettings::on(StaterightDfs, 1),
];
/// Breadth-first engines on one thread. stateright's depth-first search is left out, because it misses states
/// if there is a limit on depth: a state that it first reaches on a long path is not explored again on a
/// shorter one.
const ONE_THREAD: &[EngineSettings] =
    &[EngineSettings::on(Quorate, 1), EngineSettings::on(StaterightBfs, 1)];
const TWO_THREADS: &[EngineSettings] = &[
    EngineSettings::on(Quorate, 2),
    EngineSettings::on(StaterightBfs, 2),
    EngineSettings::on(StaterightDfs, 2),
];

const fn model(name: &'static str, size: u8) -> Subject {
    Subject::Model { name, size }
}

const fn raft(scope: &'static str, set: &'static [(&'static str, u8)]) -> Subject {
    Subject::Protocol { name: "raft", scope, set }
}
