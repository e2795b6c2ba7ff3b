//! Scopes of Basic Paxos: the finite instances that can be checked, and the bounds that define them.

use checker::system::Cue::{self, Crash, Deliver, Lose, Timeout};

use registry::{Scope, bounds};

bounds! {
    /// Bounds of a scope of Basic Paxos. Users see the comment of each field as the description of the bound.
    pub struct Bounds {
        /// number of acceptors
        acceptors: 1..=7 = 3,
        /// number of proposers, each with a client that puts a value
        proposers: 1..=4 = 2,
        /// number of separate learners (a proposer learns the value too, if its proposal is chosen)
        learners: 0..=3 = 0,
        /// highest proposal number
        numbers: 1..=16 = 3,
        /// number of gets that clients send
        commands: 0..=9 = 1,
        /// number of crashes in a run; only acceptors and proposers can crash
        crashes: 0..=9 = 0,
        /// number of restarts after crashes
        restarts: 0..=9 = 0,
        /// number of messages that arrive twice
        duplicates: 0..=9 = 0,
        /// number of messages that the network loses; 0 finds the same violations, because messages may never arrive
        losses: 0..=9 = 0,
        /// how an acceptor answers a request that it does not grant
        acceptor: AcceptorRule {
            /// acceptors refuse, and report their minProposal
            Refuses = "refuses",
            /// acceptors do not answer
            Ignores = "ignores",
            /// acceptors answer in the same way as to a request that they grant
            AnswersAlways = "answers-always",
        } = Refuses,
        /// which Prepare requests an acceptor grants
        prepare: PrepareRule {
            /// requests with n > minProposal
            Greater = "greater",
            /// requests with n >= minProposal
            GreaterOrEqual = "greater-or-equal",
        } = Greater,
        /// which Accept requests an acceptor grants
        accept: AcceptRule {
            /// requests with n >= minProposal
            GreaterOrEqual = "greater-or-equal",
            /// requests with n > minProposal, which is wrong: no value can ever be chosen
            Greater = "greater",
        } = GreaterOrEqual,
        /// whether two proposers may use the same number
        numbering: Numbering {
            /// each proposer has its own numbers
            Unique = "unique",
            /// all proposers use the numbers 1, 2, 3 and so on
            Shared = "shared",
        } = Unique,
        /// whether a value is already chosen when the search begins; some `sometimes` properties are then left out
        beginning: Beginning {
            /// no value is chosen yet
            Open = "open",
            /// a value is already chosen, by events that precede the search
            Chosen = "chosen",
        } = Open,
        /// 1: other actors continue while an actor is down; 0 finds the same violations, because messages may be late
        downtime: 0..=1 = 0,
        /// 1: remove messages that can have no effect any more, so that the search has fewer states
        purge: 0..=1 = 1,
    }
}

pub(super) fn scopes() -> Vec<Scope<Bounds>> {
    let two = Bounds { numbers: 2, ..Bounds::default() };
    let three = Bounds::default();
    let crash = |bounds: &Bounds| Bounds { crashes: 1, restarts: 1, ..bounds.clone() };
    let scope = |name, summary, bounds| Scope { name, summary, bounds, script: Vec::new() };
    let mut scopes = vec![
        scope(
            "small",
            "two proposers with one proposal number each; the search takes less than a second",
            two.clone(),
        ),
        scope(
            "default",
            "two proposers that use the numbers 1 to 3, a crash with restart, a message that arrives twice",
            Bounds { duplicates: 1, ..crash(&three) },
        ),
        scope(
            "large",
            "two proposers that use the numbers 1 to 4, so that each can begin a second proposal, and a \
             crash with restart; the search takes about ten seconds and 100 MB of memory",
            Bounds { numbers: 4, ..crash(&three) },
        ),
        scope(
            "crash",
            "two proposers with one proposal number each, and a crash with restart",
            crash(&two),
        ),
        scope(
            "losses",
            "two proposers with one proposal number each, a crash with restart, a message that arrives \
             twice, and one that is lost",
            Bounds { duplicates: 1, losses: 1, ..crash(&two) },
        ),
        scope(
            "three-numbers",
            "two proposers that use the numbers 1 to 3, no faults",
            three.clone(),
        ),
        scope(
            "learner",
            "a separate learner, to which the acceptors report what they accept, and two gets by clients",
            Bounds { learners: 1, commands: 2, ..two.clone() },
        ),
        scope(
            "learner-three-numbers",
            "a separate learner, to which the acceptors report what they accept, and the proposal \
             numbers 1 to 3",
            Bounds { learners: 1, ..three.clone() },
        ),
        scope(
            "answers-always",
            "acceptors that send the same answer whether they grant a request or not, and a crash \
             with restart",
            Bounds { acceptor: AcceptorRule::AnswersAlways, ..crash(&three) },
        ),
        scope(
            "ignores",
            "acceptors that do not answer a request that they refuse, and a crash with restart",
            Bounds { acceptor: AcceptorRule::Ignores, ..crash(&three) },
        ),
        scope(
            "granted-again",
            "acceptors that also grant a Prepare with n = minProposal, and a message that arrives twice",
            Bounds { prepare: PrepareRule::GreaterOrEqual, duplicates: 1, ..three.clone() },
        ),
        scope(
            "shared-numbers",
            "two proposers that both use the numbers 1 and 2, and acceptors that promise each \
             number only once",
            Bounds { numbering: Numbering::Shared, ..two.clone() },
        ),
    ];
    scopes.extend(scripted_scopes(&two, &three));
    scopes.push(one_acceptor());
    scopes
}

/// Returns the only scope with more proposers than acceptors, which tells their numbers apart.
fn one_acceptor() -> Scope<Bounds> {
    Scope {
        name: "one-acceptor",
        summary: "two proposers and a single acceptor, which also grants a Prepare with n = minProposal",
        bounds: Bounds { acceptors: 1, prepare: PrepareRule::GreaterOrEqual, ..Bounds::default() },
        script: Vec::new(),
    }
}

/// Returns the scopes that begin after a script of events, instead of in the initial state.
fn scripted_scopes(two: &Bounds, three: &Bounds) -> Vec<Scope<Bounds>> {
    let to_nine = Bounds { proposers: 3, numbers: 9, ..three.clone() };
    let chosen = Beginning::Chosen;
    vec![
        Scope {
            name: "five-seven-nine",
            summary: "begins after the acceptors A and B have accepted value 7 under number 5, and \
                C has accepted nothing; the proposer P3 begins proposal 9 for value 6 of its \
                client, and P1 is down",
            bounds: Bounds { beginning: chosen, crashes: 1, ..to_nine.clone() },
            script: [five_seven(&[A, B]), vec![Crash(P1)]].concat(),
        },
        Scope {
            name: "half-accepted",
            summary: "begins after only the acceptor A has accepted value 7 of the proposer P2 \
                under number 5; P3 begins proposal 9 for value 6 of its client, and P2 is down for good",
            bounds: Bounds { crashes: 1, ..to_nine },
            script: [five_seven(&[A]), vec![Crash(P2)]].concat(),
        },
        Scope {
            name: "two-accepted",
            summary: "begins after the acceptor A has accepted value 8 under number 1, and B and C \
                have accepted value 7 under number 2",
            bounds: Bounds { proposers: 3, beginning: chosen, ..three.clone() },
            script: two_accepted(),
        },
        Scope {
            name: "number-again",
            summary: "begins after the proposer P1 has proposed value 8 under number 1, and the \
                acceptor A has promised number 2 to P2; with acceptors that also answer requests \
                that they do not grant, and a crash with restart",
            bounds: Bounds {
                acceptor: AcceptorRule::AnswersAlways,
                crashes: 1,
                restarts: 1,
                ..three.clone()
            },
            script: number_again(),
        },
        Scope {
            name: "late-accept",
            summary: "begins after value 7 was chosen under number 2, while requests to accept \
                value 8 under number 1 are still in flight to all acceptors",
            bounds: Bounds { numbers: 3, beginning: chosen, ..two.clone() },
            script: late_accept(),
        },
    ]
}

const A: usize = 0;
const B: usize = 1;
const C: usize = 2;
const ACCEPTORS: [usize; 3] = [A, B, C];
const P1: usize = 3;
const P2: usize = 4;
const P3: usize = 5;

/// Returns the events in which a message of a proposer arrives at the given acceptors, and is lost on
/// the way to all other acceptors.
fn reaches(proposer: usize, message: &'static str, acceptors: &[usize]) -> Vec<Cue> {
    let cue = |acceptor: usize| match acceptors.contains(&acceptor) {
        true => Deliver(proposer, acceptor, message),
        false => Lose(proposer, acceptor, message),
    };
    ACCEPTORS.map(cue).to_vec()
}

/// Returns the events with which a proposer begins a proposal, and its Prepare reaches only these
/// acceptors.
fn prepares(proposer: usize, acceptors: &[usize]) -> Vec<Cue> {
    let mut script = vec![Timeout(proposer, "Propose")];
    script.extend(reaches(proposer, "Prepare", acceptors));
    script
}

/// Returns the events that deliver the replies of these acceptors to the Prepare of a proposer.
fn replies(proposer: usize, acceptors: &[usize]) -> Vec<Cue> {
    acceptors.iter().map(|&acceptor| Deliver(acceptor, proposer, "PrepareReply")).collect()
}

/// Returns the events before the search begins: the proposer P2 proposes value 7 under number 5, and only the
/// acceptors in `accepted` accept it. P2 does not learn this, because their replies are lost. The proposer P3 then
/// begins proposals 3, 6 and 9. The Prepares for 3 and 6 are lost, and those for 9 are in flight at the end.
fn five_seven(accepted: &[usize]) -> Vec<Cue> {
    let unheard = accepted.iter().map(|&acceptor| Lose(acceptor, P2, "AcceptReply"));
    [
        prepares(P2, &[]),
        prepares(P2, &[A, B]),
        replies(P2, &[A, B]),
        reaches(P2, "Accept", accepted),
        unheard.collect(),
        prepares(P3, &[]),
        prepares(P3, &[]),
        vec![Timeout(P3, "Propose")],
    ]
    .concat()
}

/// Returns the events before the search begins: only the acceptor A accepts value 8 under number 1. The acceptors
/// B and C then choose value 7 under number 2, because they know nothing of value 8.
fn two_accepted() -> Vec<Cue> {
    [
        prepares(P1, &[A, B]),
        replies(P1, &[A, B]),
        reaches(P1, "Accept", &[A]),
        prepares(P2, &[B, C]),
        replies(P2, &[B, C]),
        reaches(P2, "Accept", &[B, C]),
    ]
    .concat()
}

/// Returns the events before the search begins: the proposer P1 asks the acceptors to accept value 8 under number
/// 1, after B and C have promised this number. Before any acceptor receives the request, A promises number 2 to
/// the proposer P2. If P1 then crashes and forgets its number, it can propose another value under number 1.
fn number_again() -> Vec<Cue> {
    [
        prepares(P1, &[B, C]),
        replies(P1, &[B, C]),
        vec![Timeout(P2, "Propose"), Deliver(P2, A, "Prepare"), Deliver(A, P2, "PrepareReply")],
    ]
    .concat()
}

/// Returns the events before the search begins: the proposer P1 asks the acceptors to accept value 8 under number
/// 1. Before this request arrives anywhere, A and B choose value 7 of P2 under number 2.
fn late_accept() -> Vec<Cue> {
    [
        prepares(P1, &[A, B]),
        replies(P1, &[A, B]),
        prepares(P2, &[A, B]),
        replies(P2, &[A, B]),
        reaches(P2, "Accept", &[A, B]),
    ]
    .concat()
}
