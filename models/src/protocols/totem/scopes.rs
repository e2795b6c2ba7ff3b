//! Scopes of Totem: the finite instances that can be checked, and the bounds that define them.

use checker::system::Cue::{self, Client, Crash, Deliver, Lose, Timeout};

use registry::{Scope, bounds};

bounds! {
    /// Bounds of a scope of Totem. Users see the comment of each field as the description of the bound.
    pub struct Bounds {
        /// number of processors, which begin as one ring
        processors: 2..=5 = 3,
        /// when a processor may deliver a message
        service: Service {
            /// a processor delivers a message after all messages with lower numbers
            Agreed = "agreed",
            /// like `agreed`, but only after all members of the ring have received the message
            Safe = "safe",
        } = Agreed,
        /// number of messages that clients broadcast
        messages: 0..=9 = 2,
        /// number of times that the token is passed on in each ring
        passes: 1..=99 = 7,
        /// number of times that a processor misses the token and starts to form a new ring
        timeouts: 0..=9 = 0,
        /// number of times that a processor excludes others because they have not agreed to a new ring in time
        exclusions: 0..=9 = 0,
        /// number of times that the token is sent again
        resends: 0..=9 = 0,
        /// number of crashes in a run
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
    /// Returns whether every ring has all processors as members, because no processor can be excluded or
    /// crash.
    pub fn has_one_membership(&self) -> bool {
        self.exclusions == 0 && self.crashes == 0
    }

    /// Returns whether a new ring may leave out messages of the old one, because an earlier message is lost.
    pub fn may_leave_out_messages(&self) -> bool {
        self.messages >= 2 && (self.timeouts > 0 || self.restarts > 0)
    }

    /// Returns whether a property asks how each run ends if no further fault happens. Only lost messages make
    /// this interesting. The processors must have all timers that they need after the faults of the scope.
    pub fn asks_for_end(&self) -> bool {
        let may_form_rings = self.timeouts > 0 && self.exclusions > 0;
        let keep_first_ring = self.timeouts == 0 && self.crashes == 0;
        self.losses > 0 && self.resends > 0 && (may_form_rings || keep_first_ring)
    }
}

pub(super) fn scopes() -> Vec<Scope<Bounds>> {
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    let safe = Bounds { service: Service::Safe, ..Bounds::default() };
    let new_ring = Bounds { messages: 1, timeouts: 1, passes: 4, ..Bounds::default() };
    let mut scopes = vec![
        scope(
            "small",
            "three processors, two messages, and a token that goes round twice",
            Bounds::default(),
        ),
        scope(
            "default",
            "the token is lost, and the same three processors form a new ring",
            new_ring.clone(),
        ),
        scope(
            "safe",
            "like `small`, but a message is delivered only when all processors have it",
            safe.clone(),
        ),
        scope(
            "resent",
            "like `safe` with one message, and the token is sent again although it was not lost",
            Bounds { messages: 1, resends: 2, ..safe },
        ),
        Scope {
            name: "leave",
            summary: "begins when P3 has crashed and only P2 has received P3's message; P1 and P2 form a ring \
                      without P3",
            bounds: Bounds { exclusions: 2, crashes: 1, passes: 4, ..new_ring.clone() },
            script: crashed_with_message(),
        },
        scope(
            "apart",
            "two processors that exclude each other, and may form a common ring again",
            Bounds { processors: 2, exclusions: 1, timeouts: 2, ..new_ring.clone() },
        ),
        scope(
            "join",
            "two processors, of which one crashes and joins again",
            Bounds { processors: 2, crashes: 1, restarts: 1, exclusions: 1, passes: 3, ..new_ring },
        ),
    ];
    scopes.extend(scopes_about_the_end());
    scopes
}

/// Returns the scopes that ask how each run ends if no further fault happens. Most of them begin after a script that
/// uses up the timeouts, so the search itself is short.
fn scopes_about_the_end() -> Vec<Scope<Bounds>> {
    let lossy = Bounds { losses: 1, resends: 1, ..Bounds::default() };
    let new_ring = Bounds { timeouts: 1, exclusions: 1, ..lossy.clone() };
    let two = Bounds { processors: 2, ..new_ring.clone() };
    vec![
        Scope {
            name: "lossy",
            summary: "like `safe` with one message, and any packet or token may be lost",
            bounds: Bounds { service: Service::Safe, messages: 1, passes: 6, ..lossy },
            script: Vec::new(),
        },
        Scope {
            name: "orphans",
            summary: "begins when P2 has crashed after three messages, of which nobody has received the second one; P1 \
                      and P3 form a ring",
            bounds: Bounds { messages: 4, crashes: 1, passes: 5, ..new_ring.clone() },
            script: crashed_after_lost_message(),
        },
        Scope {
            name: "merge",
            summary: "begins when members of two rings have tried to form a common one, and have lost its token before \
                      all of them had the messages of their old rings",
            bounds: Bounds { messages: 4, timeouts: 2, resends: 4, ..new_ring.clone() },
            script: interrupted_merger(),
        },
        Scope {
            name: "behind",
            summary: "begins when P2 has formed a ring without the others, which have lost the token of the old ring",
            bounds: Bounds { service: Service::Safe, ..new_ring },
            script: alone_on_later_ring(),
        },
        Scope {
            name: "return",
            summary: "begins when P1 works alone after P2 has crashed; P2 restarts",
            bounds: Bounds { crashes: 1, restarts: 1, passes: 4, ..two.clone() },
            script: alone_after_crash(),
        },
        Scope {
            name: "alone",
            summary: "begins when one of two processors has crashed for ever; the other one goes on alone",
            bounds: Bounds { service: Service::Safe, crashes: 1, passes: 4, ..two.clone() },
            script: vec![Lose(0, 1, "Token"), Crash(1)],
        },
        Scope {
            name: "interrupted",
            summary: "begins when two processors form a new ring, on which they have to recover a message; the token may \
                      be lost again",
            bounds: Bounds { timeouts: 2, passes: 3, ..two.clone() },
            script: recovering_message(),
        },
        Scope {
            name: "copies",
            summary: "begins when two processors form a new ring; the network may copy messages",
            bounds: Bounds {
                losses: 0,
                resends: 0,
                messages: 0,
                timeouts: 2,
                duplicates: 2,
                passes: 3,
                ..two.clone()
            },
            script: vec![Timeout(0, "TokenLoss"), Deliver(0, 1, "Join"), Deliver(1, 0, "Join")],
        },
        Scope {
            name: "agreed-again",
            summary: "begins when two processors have agreed on a new ring, but its commit token is lost: they have to agree \
                      again",
            bounds: Bounds { losses: 0, resends: 0, messages: 0, timeouts: 3, passes: 3, ..two },
            script: vec![
                Timeout(0, "TokenLoss"),
                Timeout(1, "TokenLoss"),
                Deliver(0, 1, "Join"),
                Deliver(1, 0, "Join"),
                Lose(0, 1, "Commit"),
            ],
        },
    ]
}

// Scripts ----------------------------------------------------------------------------------------

/// The beginnings of the packets with the numbers 1, 2 and 3 on the first ring.
const PACKETS: [&str; 3] = [
    "Packet { ring: Ring { number: 1, representative: Processor(0) }, seq: 1",
    "Packet { ring: Ring { number: 1, representative: Processor(0) }, seq: 2",
    "Packet { ring: Ring { number: 1, representative: Processor(0) }, seq: 3",
];

/// Returns the part of a script in which the commit token goes round a new ring twice. Then the first member sends the
/// first token of the ring.
fn commit(members: &[usize]) -> Vec<Cue> {
    let next = members.iter().cycle().skip(1);
    let round = members.iter().zip(next).map(|(from, to)| Deliver(*from, *to, "Commit"));
    let round: Vec<_> = round.collect();
    [round.clone(), round].concat()
}

/// Returns the script in which P3 broadcasts a message and crashes, after only P2 has received the message.
fn crashed_with_message() -> Vec<Cue> {
    vec![
        Client(2),
        Deliver(0, 1, "Token"),
        Deliver(1, 2, "Token"),
        Deliver(2, 1, "Packet"),
        Crash(2),
    ]
}

/// Returns the script in which P2 broadcasts a, b and c. Nobody receives b, and only P3 receives a and c. Then P3
/// broadcasts d, and P2 crashes. P1 and P3 look for a new ring.
fn crashed_after_lost_message() -> Vec<Cue> {
    vec![
        Client(1),
        Client(1),
        Client(1),
        Deliver(0, 1, "Token"),
        Lose(1, 0, PACKETS[0]),
        Lose(1, 0, PACKETS[1]),
        Lose(1, 0, PACKETS[2]),
        Deliver(1, 2, PACKETS[0]),
        Lose(1, 2, PACKETS[1]),
        Deliver(1, 2, PACKETS[2]),
        Client(2),
        Deliver(1, 2, "Token"),
        Lose(2, 0, "Token"),
        Crash(1),
        Timeout(0, "TokenLoss").with(&[2]),
    ]
}

/// Returns the script in which three processors on two rings try to form a common ring. P1 lacks d, P2 lacks c, and P3
/// has received only b.
fn interrupted_merger() -> Vec<Cue> {
    // P2 broadcasts a and b, of which P1 receives only a, and P3 only b. P1 and P2 agree on a ring without P3.
    let first_ring = vec![
        Client(1),
        Client(1),
        Deliver(0, 1, "Token"),
        Deliver(1, 0, PACKETS[0]),
        Lose(1, 0, PACKETS[1]),
        Lose(1, 2, PACKETS[0]),
        Deliver(1, 2, PACKETS[1]),
        Lose(1, 2, "Token"),
        Timeout(0, "TokenLoss").with(&[1]),
        Timeout(0, "Consensus"),
        Lose(0, 2, "Join"),
        Deliver(0, 1, "Join"),
        Lose(1, 2, "Join"),
        Deliver(1, 0, "Join"),
    ];
    // P1 and P2 recover b on their ring. Then P1 broadcasts c, and P2 broadcasts d.
    let second_ring = vec![
        Deliver(0, 1, "Token"),
        Deliver(1, 0, "Packet"),
        Deliver(1, 0, "Token"),
        Deliver(0, 1, "Token"),
        Deliver(1, 0, "Token"),
        Deliver(0, 1, "Token"),
        Client(0),
        Deliver(1, 0, "Token"),
        Lose(0, 1, "Packet"),
        Client(1),
        Deliver(0, 1, "Token"),
        Lose(1, 0, "Packet"),
        Lose(1, 0, "Token"),
    ];
    // All three agree on a ring.
    let agreement = vec![
        Timeout(2, "TokenLoss").with(&[1]),
        Timeout(1, "Resend").with(&[0]),
        Timeout(1, "Resend").with(&[0]),
        Timeout(2, "Resend"),
        Lose(2, 1, "Join"),
        Deliver(2, 0, "Join"),
    ];
    // P2 broadcasts d again, and P3 broadcasts b. The token is lost before P1 can broadcast c.
    let third_ring = vec![
        Deliver(0, 1, "Token"),
        Deliver(1, 0, "Packet"),
        Lose(1, 2, "Packet"),
        Deliver(1, 2, "Token"),
        Deliver(2, 0, "Packet"),
        Deliver(2, 1, "Packet"),
        Lose(2, 0, "Token"),
    ];
    [first_ring, commit(&[0, 1]), second_ring, agreement, commit(&[0, 1, 2]), third_ring].concat()
}

/// Returns the script in which P2 broadcasts a message that only P1 receives. The token is lost, and P2 forms a ring of
/// its own before the others answer.
fn alone_on_later_ring() -> Vec<Cue> {
    vec![
        Client(1),
        Deliver(0, 1, "Token"),
        Deliver(1, 0, "Packet"),
        Lose(1, 2, "Packet"),
        Lose(1, 2, "Token"),
        Timeout(1, "TokenLoss").with(&[]),
        Timeout(1, "Consensus").with(&[]),
    ]
}

/// Returns the script in which P2 crashes, and P1 forms a ring of its own.
fn alone_after_crash() -> Vec<Cue> {
    vec![
        Lose(0, 1, "Token"),
        Crash(1),
        Timeout(0, "TokenLoss").with(&[]),
        Timeout(0, "Consensus").with(&[]),
    ]
}

/// Returns the script in which P2 broadcasts a message that P1 does not receive, and both form a new ring. Then P2
/// accepts another message.
fn recovering_message() -> Vec<Cue> {
    let lost = vec![
        Client(1),
        Deliver(0, 1, "Token"),
        Lose(1, 0, "Packet"),
        Lose(1, 0, "Token"),
        Timeout(0, "TokenLoss"),
        Deliver(0, 1, "Join"),
        Deliver(1, 0, "Join"),
    ];
    [lost, commit(&[0, 1]), vec![Client(1)]].concat()
}
