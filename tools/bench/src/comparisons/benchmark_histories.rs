//! The histories on which judges are compared. They are generated from a seed, so everybody measures the same
//! histories.

use crate::suite::HistoryComparison;
use consistency::generate::{Kind, Recipe, Violation};

/// Recipe of a history with a single key, in which each value is written only once. The history has
/// no pending operations and no violation.
const fn distinct_values(kind: Kind, operations: usize, clients: usize) -> Recipe {
    Recipe { clients, ..Recipe::new(kind, operations) }
}

/// Recipe of a history with compare-and-sets, in which all operations use only five values.
const fn few_values(operations: usize, clients: usize) -> Recipe {
    Recipe { values: Some(5), ..distinct_values(Kind::CasRegister, operations, clients) }
}

/// Numbers of operations and of clients for `--quick`: few enough that every judge finishes.
const QUICK: (usize, usize) = (60, 3);

/// All comparisons of `bench` on histories, in the order in which they are shown.
pub(crate) const HISTORY_COMPARISONS: &[HistoryComparison] = &[
    HistoryComparison {
        name: "kv",
        title: "one register per key, each value written once",
        recipe: Recipe { keys: 1_000, ..distinct_values(Kind::Register, 1_000_000, 50) },
        quick: Recipe { keys: 3, ..distinct_values(Kind::Register, QUICK.0, QUICK.1) },
    },
    HistoryComparison {
        name: "register",
        title: "one register, each value written once",
        recipe: distinct_values(Kind::Register, 1_000_000, 20),
        quick: distinct_values(Kind::Register, QUICK.0, QUICK.1),
    },
    HistoryComparison {
        name: "register-small",
        title: "one register, each value written once, few operations",
        recipe: distinct_values(Kind::Register, 1_000, 5),
        quick: distinct_values(Kind::Register, QUICK.0, QUICK.1),
    },
    HistoryComparison {
        name: "cas-violated",
        title: "one compare-and-set register, 5 values in all, and a stale read",
        recipe: Recipe { violation: Some(Violation::Stale), ..few_values(1_000, 10) },
        quick: Recipe { violation: Some(Violation::Stale), ..few_values(20, 2) },
    },
    HistoryComparison {
        name: "cas-20",
        title: "one compare-and-set register, 5 values in all, many clients",
        recipe: few_values(1_000, 20),
        quick: few_values(QUICK.0, QUICK.1),
    },
    HistoryComparison {
        name: "cas-long",
        title: "one compare-and-set register, 5 values in all, many operations",
        recipe: few_values(100_000, 5),
        quick: few_values(QUICK.0, QUICK.1),
    },
    HistoryComparison {
        name: "cas-pending",
        title: "one compare-and-set register, 5 values in all, 2 % unknown outcomes",
        recipe: Recipe { pending: 2, ..few_values(1_000, 5) },
        quick: Recipe { pending: 2, ..few_values(30, 2) },
    },
    HistoryComparison {
        name: "set",
        title: "a set of distinct elements: additions, removals and lookups",
        recipe: distinct_values(Kind::Set, 300_000, 10),
        quick: distinct_values(Kind::Set, QUICK.0, QUICK.1),
    },
    HistoryComparison {
        name: "queue",
        title: "a queue of distinct elements",
        recipe: distinct_values(Kind::Queue, 200_000, 10),
        quick: distinct_values(Kind::Queue, QUICK.0, QUICK.1),
    },
    HistoryComparison {
        name: "queue-repeating",
        title: "a queue, 5 values in all",
        recipe: Recipe { values: Some(5), ..distinct_values(Kind::Queue, 2_000, 8) },
        quick: Recipe { values: Some(5), ..distinct_values(Kind::Queue, 20, 2) },
    },
    HistoryComparison {
        name: "stack",
        title: "a stack of distinct elements",
        recipe: distinct_values(Kind::Stack, 200_000, 10),
        quick: distinct_values(Kind::Stack, QUICK.0, QUICK.1),
    },
    HistoryComparison {
        name: "stack-growing",
        title: "a stack of distinct elements, with more pushes than pops",
        recipe: Recipe { growing: true, ..distinct_values(Kind::Stack, 150_000, 10) },
        quick: Recipe { growing: true, ..distinct_values(Kind::Stack, QUICK.0, QUICK.1) },
    },
    HistoryComparison {
        name: "kv-appends",
        title: "one text per key: writes, appends and reads",
        recipe: Recipe { growing: true, keys: 10, ..distinct_values(Kind::KeyValue, 2_000, 50) },
        quick: Recipe {
            growing: true,
            keys: 3,
            ..distinct_values(Kind::KeyValue, QUICK.0, QUICK.1)
        },
    },
    HistoryComparison {
        name: "set-growing",
        title: "a set of distinct elements: additions, and reads of the whole set",
        recipe: Recipe { growing: true, ..distinct_values(Kind::Set, 1_000, 10) },
        quick: Recipe { growing: true, ..distinct_values(Kind::Set, QUICK.0, QUICK.1) },
    },
];
