//! Scopes of gossip: the finite instances that can be checked, and the bounds that define them.

use registry::{Scope, bounds};

bounds! {
    /// Bounds of a scope of gossip. Users see the comment of each field as the description of the bound.
    pub struct Bounds {
        /// number of sites; each has a replica of the database
        sites: 2..=8 = 3,
        /// how updates spread
        spreading: Spreading {
            /// by anti-entropy: sites compare their whole databases
            AntiEntropy = "anti-entropy",
            /// by rumours: sites tell new entries to others, until they lose interest
            Rumours = "rumours",
            /// by rumours, and by anti-entropy for the sites that no rumour has reached
            Both = "both",
        } = AntiEntropy,
        /// which site gets newer entries when two sites compare
        direction: Direction {
            /// both sites
            PushPull = "push-pull",
            /// the site that was contacted
            Push = "push",
            /// the site that begins the comparison
            Pull = "pull",
        } = PushPull,
        /// how two sites find out which entries differ
        comparing: Comparing {
            /// sites send versions, and then only the entries that differ
            Digests = "digests",
            /// sites send all their entries
            Whole = "whole",
            /// sites send hashes of smaller and smaller parts of the database (only for `measure`)
            Tree = "tree",
        } = Digests,
        /// which other sites a site compares with
        partners: Partners {
            /// any other site
            Anybody = "anybody",
            /// the next site in a ring; the sites send their entries one after the other
            Ring = "ring",
        } = Anybody,
        /// whether a site that tells a rumour gets an answer
        answer: Answer {
            /// the other site answers whether the rumour was news
            Feedback = "feedback",
            /// the other site gives no answer
            Blind = "blind",
        } = Feedback,
        /// when a site loses interest in a rumour
        interest: Interest {
            /// after k contacts in a row with sites that already know it; without answers, after k contacts
            Counter = "counter",
            /// with probability 1/k after a contact with a site that knows it; without answers, after each contact
            Coin = "coin",
        } = Counter,
        /// counter: a site stops telling a rumour after k contacts; coin: with probability 1/k after a contact
        k: 1..=9 = 1,
        /// number of sites to which a rumour is told at once
        fanout: 1..=7 = 1,
        /// number of updates by clients
        writes: 0..=9 = 2,
        /// number of deletions by clients, after the updates
        deletes: 0..=9 = 0,
        /// number of updates by clients after the deletions; each writes the first value of its key again
        rewrites: 0..=9 = 0,
        /// number of keys, which clients use in turn
        keys: 1..=3 = 1,
        /// number of contacts, whose messages can be delayed; 0: any number of contacts, each a single event
        contacts: 0..=20 = 0,
        /// number of crashes in a run
        crashes: 0..=9 = 0,
        /// number of restarts after crashes
        restarts: 0..=9 = 0,
        /// number of messages that arrive twice
        duplicates: 0..=9 = 0,
        /// 1: other actors continue while an actor is down; 0 finds the same violations, because messages may be late
        downtime: 0..=1 = 0,
        /// 1: remove messages that can have no effect any more, so that the search has fewer states
        purge: 0..=1 = 1,
        /// 1: also verify how long sites tell each rumour, and how a run ends if no further fault happens
        audit: 0..=1 = 0,
    }
}

impl Bounds {
    /// Returns whether sites tell rumours.
    pub fn has_rumours(&self) -> bool {
        self.spreading != Spreading::AntiEntropy
    }

    /// Returns whether sites compare their databases.
    pub fn has_anti_entropy(&self) -> bool {
        self.spreading != Spreading::Rumours
    }

    /// Returns whether a contact between sites is a single event, so that its messages are never in flight.
    pub fn contacts_are_atomic(&self) -> bool {
        self.contacts == 0
    }

    /// Returns the number of commands that clients issue in a run.
    pub fn commands(&self) -> u8 {
        self.writes + self.deletes + self.rewrites
    }

    /// Returns whether the sites are in a ring, and only spread the updates that they have at the beginning.
    /// Then the number of pushes decides whether all sites have the same entries.
    pub fn is_closed_ring(&self) -> bool {
        self.partners == Partners::Ring && self.commands() == 0
    }

    /// Returns the number of pushes after which all sites of a ring have the same entries. The first half of
    /// the pushes collects all updates at the last site, and the second half brings them to the other sites.
    pub fn pushes_until_equal(&self) -> u8 {
        2 * (self.sites - 1)
    }
}

pub(super) fn scopes() -> Vec<Scope<Bounds>> {
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    let rumour = Bounds { spreading: Spreading::Rumours, writes: 1, ..Bounds::default() };
    let ring = Bounds {
        partners: Partners::Ring,
        direction: Direction::Push,
        comparing: Comparing::Whole,
        writes: 0,
        ..Bounds::default()
    };
    [
        scope(
            "small",
            "three sites, two updates at any of them, and a crash with restart",
            Bounds { crashes: 1, restarts: 1, ..Bounds::default() },
        ),
        scope(
            "default",
            "three sites, an update of each of two keys, and a deletion of each",
            Bounds { keys: 2, deletes: 2, ..Bounds::default() },
        ),
        scope(
            "in-flight",
            "two contacts whose messages can be delayed: entries can change before an answer arrives",
            Bounds { contacts: 2, deletes: 1, ..Bounds::default() },
        ),
        scope(
            "push",
            "two updates; a site that begins a comparison only sends entries, and gets none",
            Bounds { direction: Direction::Push, ..Bounds::default() },
        ),
        scope(
            "pull",
            "two updates; a site that begins a comparison only gets entries, and sends none",
            Bounds { direction: Direction::Pull, ..Bounds::default() },
        ),
        scope("ring", "three sites in a closed ring, each with an update of its own", ring.clone()),
        scope("ring-of-six", "like `ring` with six sites", Bounds { sites: 6, ..ring }),
        scope(
            "rumours",
            "four sites, which may stop telling a rumour before all have heard it",
            Bounds { sites: 4, ..rumour.clone() },
        ),
        scope(
            "blind-coin",
            "like `rumours` without answers; a coin decides whether a site continues to tell the rumour",
            Bounds {
                sites: 4,
                answer: Answer::Blind,
                interest: Interest::Coin,
                k: 2,
                ..rumour.clone()
            },
        ),
        scope(
            "fanout",
            "four sites that each tell a rumour to two others at once, and a crash with restart",
            Bounds { sites: 4, fanout: 2, k: 2, crashes: 1, restarts: 1, ..rumour.clone() },
        ),
        scope(
            "both",
            "rumours, with anti-entropy for the sites that they miss: every update reaches all sites",
            Bounds { sites: 4, spreading: Spreading::Both, ..rumour },
        ),
    ]
    .into_iter()
    .chain(audited_scopes())
    .collect()
}

/// Returns the scopes in which things happen more than once, and optional parts meet: a second update of a key, a
/// deletion before it, crashes in between, and late messages.
fn audited_scopes() -> Vec<Scope<Bounds>> {
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    let twice = Bounds { writes: 1, rewrites: 1, audit: 1, ..Bounds::default() };
    let crash = Bounds { crashes: 1, restarts: 1, ..twice.clone() };
    let rumours = Bounds { spreading: Spreading::Rumours, ..twice.clone() };
    vec![
        scope(
            "whole",
            "two sites that send all their entries; a key is deleted and written again, and a site restarts",
            Bounds {
                sites: 2,
                comparing: Comparing::Whole,
                writes: 2,
                deletes: 1,
                keys: 2,
                ..crash.clone()
            },
        ),
        scope(
            "whole-pull",
            "like `whole` with three sites and one key; a site that begins a comparison only gets entries",
            Bounds {
                comparing: Comparing::Whole,
                direction: Direction::Pull,
                deletes: 1,
                ..crash.clone()
            },
        ),
        scope(
            "ring-update",
            "three sites in a ring, in which a client updates an entry at any time",
            Bounds {
                partners: Partners::Ring,
                direction: Direction::Push,
                comparing: Comparing::Whole,
                ..twice.clone()
            },
        ),
        scope(
            "second-rumour",
            "three sites that tell a rumour to both others at once; a second update of the key, and a crash with restart",
            Bounds { spreading: Spreading::Rumours, fanout: 2, k: 2, ..crash },
        ),
        scope(
            "two-rumours",
            "rumours about two keys, one of which is deleted; a coin decides whether a site continues to tell them",
            Bounds {
                sites: 2,
                interest: Interest::Coin,
                k: 2,
                fanout: 2,
                writes: 2,
                deletes: 1,
                keys: 2,
                ..rumours.clone()
            },
        ),
        scope(
            "blind-counter",
            "three sites that get no answers, and stop telling a rumour after two contacts",
            Bounds { answer: Answer::Blind, k: 2, ..rumours.clone() },
        ),
        scope(
            "late-answer",
            "rumours and anti-entropy between two sites, with messages in flight while entries change",
            Bounds {
                sites: 2,
                spreading: Spreading::Both,
                writes: 2,
                deletes: 1,
                rewrites: 0,
                contacts: 3,
                ..rumours
            },
        ),
    ]
}
