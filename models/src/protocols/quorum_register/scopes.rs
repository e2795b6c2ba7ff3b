//! Scopes of the register on quorums: the finite instances that can be checked, and the bounds that define
//! them.

use registry::{Scope, bounds};

bounds! {
    /// Bounds of a scope of the register. Users see the comment of each field as the description of the bound.
    pub struct Bounds {
        /// number of replicas (N)
        replicas: 1..=5 = 3,
        /// number of replicas that have to store a value before the write returns (W)
        w: 1..=5 = 2,
        /// number of replicas that have to send their record first, in a read and in a write (R)
        r: 1..=5 = 2,
        /// number of clients that write; each writes a value of its own
        writers: 1..=3 = 1,
        /// number of clients that only read
        readers: 0..=3 = 1,
        /// number of reads by each client that only reads
        reads: 1..=3 = 2,
        /// 1: the first writer deletes its value after it has written it
        deletes: 0..=1 = 0,
        /// number of reads by each writer after its write
        lookups: 0..=2 = 0,
        /// 1: before a read returns, W replicas have to store its value (write-back)
        writeback: 0..=1 = 1,
        /// 1: after a read, the client sends the value to replicas that had an older one (read repair)
        repair: 0..=1 = 0,
        /// 1: if a replica does not answer a write, another one keeps the write for it (hinted handoff)
        hints: 0..=1 = 0,
        /// 1: a hint counts towards W, as in Dynamo (sloppy quorum); 0: a hint does not count, as in Cassandra
        sloppy: 0..=1 = 0,
        /// 1: replicas send each other their records in the background (anti-entropy)
        exchange: 0..=1 = 0,
        /// number of repairs: leaving hints, handing them over, and sending a record to all replicas
        background: 0..=9 = 2,
        /// 1: the last replica and the last client are cut off from all others until the network heals
        partition: 0..=1 = 0,
        /// number of crashes in a run; only replicas can crash
        crashes: 0..=9 = 0,
        /// number of restarts after crashes
        restarts: 0..=9 = 0,
        /// number of messages that arrive twice
        duplicates: 0..=9 = 0,
        /// number of messages that the network loses
        losses: 0..=9 = 0,
        /// 1: other actors continue while an actor is down; 0 finds the same violations, because messages may be late
        downtime: 0..=1 = 0,
        /// 1: remove messages that can have no effect any more, so that the search has fewer states
        purge: 0..=1 = 1,
    }
}

impl Bounds {
    /// Returns whether every read quorum has a replica in common with every write quorum: R + W > N.
    pub fn quorums_intersect(&self) -> bool {
        self.r + self.w > self.replicas
    }

    /// Returns whether hints count towards W.
    pub fn counts_hints(&self) -> bool {
        self.hints == 1 && self.sloppy == 1
    }

    /// Returns whether a read always finds the last write that has returned. This needs a replica that the read
    /// asks, and that has stored the write. Hints are no substitute, because replicas do not use them in answers.
    pub fn reads_find_writes(&self) -> bool {
        self.quorums_intersect() && !self.counts_hints()
    }

    /// Returns whether a read makes all replicas equal: it waits for all of them, and then sends the newest record
    /// to those that had an older one.
    pub fn reads_repair_all(&self) -> bool {
        let repairs = self.repair == 1 || self.writeback == 1;
        repairs && self.r == self.replicas && self.all_reads() > 0
    }

    /// Returns the number of reads by all clients together.
    pub fn all_reads(&self) -> u8 {
        self.readers * self.reads + self.lookups * self.writers
    }

    /// Returns the number of reads that clients can perform while another client writes.
    pub fn reads_beside_a_write(&self) -> u8 {
        self.readers * self.reads + self.lookups * (self.writers - 1)
    }
}

pub(super) fn scopes() -> Vec<Scope<Bounds>> {
    let register = Bounds { reads: 1, ..Bounds::default() };
    let twice = Bounds::default();
    let two = Bounds { writers: 2, ..register.clone() };
    let regular = Bounds { writeback: 0, ..twice.clone() };
    let read_one = Bounds { replicas: 2, r: 1, w: 2, ..twice.clone() };
    let scopes = [
        ("small", "a client writes, and another one reads", register.clone()),
        ("default", "two clients write, and a third one reads", two.clone()),
        (
            "large",
            "two clients write, and a third one reads twice; the search takes a few seconds",
            Bounds { writers: 2, ..twice.clone() },
        ),
        ("two-writers", "two clients write, and nobody reads", Bounds { readers: 0, ..two }),
        (
            "deletion",
            "a client writes and deletes, and another one reads",
            Bounds { deletes: 1, ..register.clone() },
        ),
        (
            "deletion-and-write",
            "a client writes and deletes, another one writes; both then read. Two replicas store each write, \
             and either of them answers a read",
            Bounds { writers: 2, readers: 0, deletes: 1, lookups: 1, ..read_one.clone() },
        ),
        (
            "crash",
            "a client writes, and another one reads; a replica crashes and restarts",
            Bounds { crashes: 1, restarts: 1, ..register },
        ),
        (
            "read-one",
            "like `deletion` with two replicas: both store each write, and either of them answers a read, of which \
             there are two; a replica crashes and restarts",
            Bounds { deletes: 1, crashes: 1, restarts: 1, ..read_one },
        ),
        (
            "atomic",
            "a client writes, and another one reads twice: the second read never returns an older value",
            twice,
        ),
        (
            "regular",
            "like `atomic`, but reads do not write back: the second read may return an older value",
            regular.clone(),
        ),
        (
            "stale",
            "like `regular` with R + W = N: a read may miss a write that has returned",
            Bounds { r: 1, ..regular.clone() },
        ),
    ];
    let all =
        scopes.into_iter().chain(repairs(&regular)).chain(hints(&regular)).chain(partitions());
    all.map(|(name, summary, bounds)| Scope { name, summary, bounds, script: Vec::new() }).collect()
}

/// The name, the summary and the bounds of a scope.
type Named = (&'static str, &'static str, Bounds);

/// Returns the scopes about repairs: ways in which a replica gets a write that it has missed.
fn repairs(regular: &Bounds) -> [Named; 4] {
    let lossy = Bounds { reads: 1, losses: 1, ..regular.clone() };
    // Two replicas are enough for one to miss a write that the other one has acknowledged.
    let two = Bounds { replicas: 2, w: 1, readers: 0, ..lossy.clone() };
    [
        (
            "read-repair",
            "a message is lost, and clients that read send the newest record to replicas with an older one",
            Bounds { repair: 1, ..lossy.clone() },
        ),
        (
            "read-all",
            "like `read-repair`, but two messages are lost, and a client that writes, deletes and reads waits for all \
             replicas",
            Bounds {
                replicas: 3,
                r: 3,
                deletes: 1,
                lookups: 1,
                repair: 1,
                losses: 2,
                ..two.clone()
            },
        ),
        (
            "anti-entropy",
            "a message is lost, and replicas send each other their records",
            Bounds { exchange: 1, background: 1, ..lossy },
        ),
        (
            "anti-entropy-and-crash",
            "like `anti-entropy` with two replicas and R = W = 1; a client writes and deletes, and a replica crashes",
            Bounds { r: 1, deletes: 1, exchange: 1, crashes: 1, ..two },
        ),
    ]
}

/// Returns the scopes in which other replicas keep writes for a replica that has missed them.
fn hints(regular: &Bounds) -> [Named; 5] {
    let hints = Bounds { reads: 1, losses: 1, hints: 1, ..regular.clone() };
    let two = Bounds { replicas: 2, w: 1, readers: 0, ..hints.clone() };
    [
        (
            "hinted-handoff",
            "two messages are lost, and another replica keeps the write for the one that has missed it",
            Bounds { readers: 0, losses: 2, ..hints.clone() },
        ),
        (
            "hints-and-reads",
            "like `hinted-handoff` without lost messages, and a client reads",
            Bounds { background: 1, losses: 0, ..hints },
        ),
        (
            "hints-for-two-writes",
            "a client writes and deletes, a message is lost, and one of two replicas keeps both writes for the other \
             one",
            Bounds { deletes: 1, background: 3, ..two.clone() },
        ),
        (
            "hints-and-crash",
            "like `hints-for-two-writes` with R = 1; the client also reads, and a replica crashes, which may keep a \
             write for the other one",
            Bounds {
                r: 1,
                deletes: 1,
                lookups: 1,
                writeback: 1,
                background: 1,
                crashes: 1,
                ..two.clone()
            },
        ),
        (
            "sloppy-and-crash",
            "a client writes and reads, and one of two replicas crashes and restarts; a hint for this replica counts as \
             if it had the write already",
            Bounds { r: 1, w: 2, lookups: 1, sloppy: 1, crashes: 1, restarts: 1, losses: 0, ..two },
        ),
    ]
}

/// Returns the scopes about a partition. Two of them model a registry of services. With quorums of a majority, the
/// registry stays consistent, and with quorums of one replica, it stays available. The other two show what happens
/// if hints count towards W.
fn partitions() -> [Named; 4] {
    let services = Bounds { writers: 2, readers: 0, lookups: 1, partition: 1, ..Bounds::default() };
    let strict = Bounds {
        r: 1,
        w: 3,
        reads: 1,
        writeback: 0,
        hints: 1,
        background: 1,
        partition: 1,
        ..Bounds::default()
    };
    [
        (
            "consistent",
            "a registry of services during a partition that heals: every operation needs a majority",
            services.clone(),
        ),
        (
            "available",
            "like `consistent`, but any single replica can answer, and replicas converge later",
            Bounds { r: 1, w: 1, writeback: 0, ..services },
        ),
        (
            "strict-quorum",
            "a client writes to all replicas during a partition, and another one reads from any of them; a replica \
             that is cut off gets the write later, from a hint",
            strict.clone(),
        ),
        (
            "sloppy-quorum",
            "like `strict-quorum`, but the hint counts as if the replica had the write already",
            Bounds { sloppy: 1, ..strict },
        ),
    ]
}
