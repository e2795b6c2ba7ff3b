//! The specification of Chand, Liu and Stoller, "Formal Verification of Multi-Paxos for Distributed Consensus"
//! (FM 2016), in its revised form: `multi-paxos/MultiPaxos.tla` in the repository DistAlgo/proofs, commit d4b6585.
//!
//! Variables, operators and the four phases have the module's names. [`Rule`] lists what we have added. This file
//! knows nothing of the model.

use std::collections::{BTreeMap, BTreeSet};

use serde::Serialize;

/// Index of a process, which is both a proposer and an acceptor. Every majority of them is a quorum.
pub type Process = usize;
pub type Ballot = u8;
pub type Slot = u8;
pub type Value = u8;
/// A set of decrees, with at most one value for each slot.
pub type Decrees = BTreeMap<Slot, Value>;
/// The latest vote of an acceptor in each slot.
pub type Voted = BTreeMap<Slot, (Ballot, Value)>;
/// The reason why a step is not allowed.
pub type Refusal = &'static str;

/// An action of the module, or a deliberate difference from it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rule {
    Phase1a,
    Phase1b,
    Phase2a,
    Phase2b,
    /// Relaxes `Phase2a`: free slots may get any values. `NewProposals` leaves them to a `CHOOSE`, which is
    /// arbitrary but fixed.
    AnyNewProposals,
    /// Relaxes `Phase2a`: the proposer leaves out a slot that it has learned, which needs no more votes.
    SkipLearned,
    /// An extra action: after `Phase2a`, the proposer adds a decree in a slot that is still free. The module has
    /// one 2a message for each ballot, so a command that arrives later would need a new phase 1.
    LaterDecree,
    /// Relaxes `Phase2b`: the acceptor votes for one of several decrees, because each travels by itself.
    SingleVote,
    /// An extra action: a process learns a value for which `Chosen` holds. The module has no learners.
    Learn,
}

impl Rule {
    pub const ALL: [Rule; 9] = [
        Rule::Phase1a,
        Rule::Phase1b,
        Rule::Phase2a,
        Rule::Phase2b,
        Rule::AnyNewProposals,
        Rule::SkipLearned,
        Rule::LaterDecree,
        Rule::SingleVote,
        Rule::Learn,
    ];
}

/// An action of one process, with the values of the variables that it quantifies over.
#[derive(Clone, Debug)]
pub enum Action {
    Phase1a(Ballot),
    Phase1b(Ballot),
    Phase2a(Decrees),
    Phase2b(Ballot, Slot, Value),
    LaterDecree(Slot, Value),
    Learn(Slot, Value),
}

/// The variables of the module, and `learned`. Each vector has an element for each process.
#[derive(Clone, Debug, PartialEq, Eq, Hash, Serialize)]
pub struct State {
    /// All messages that were ever sent.
    msgs: BTreeSet<Message>,
    pub a_voted: Vec<Voted>,
    /// Highest ballot that each acceptor has seen; `None` is the module's -1.
    pub a_bal: Vec<Option<Ballot>>,
    pub p_bal: Vec<Ballot>,
    /// The results of [`Rule::Learn`].
    pub learned: Vec<Decrees>,
}

#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize)]
enum Message {
    OneA { from: Process, bal: Ballot },
    OneB { from: Process, bal: Ballot, voted: Voted },
    TwoA { from: Process, bal: Ballot, decrees: Decrees },
    TwoB { from: Process, bal: Ballot, slot: Slot, val: Value },
}

/// The rule by which a step is allowed, or the reason why it is not.
type Outcome = Result<Rule, Refusal>;

/// Refuses a step unless the condition holds.
pub fn require(condition: bool, otherwise: Refusal) -> Result<(), Refusal> {
    if condition { Ok(()) } else { Err(otherwise) }
}

impl State {
    pub fn init(processes: usize) -> State {
        State {
            msgs: BTreeSet::new(),
            a_voted: vec![Voted::new(); processes],
            a_bal: vec![None; processes],
            p_bal: vec![0; processes],
            learned: vec![Decrees::new(); processes],
        }
    }

    /// `Next`: takes an action if it is enabled. A refused action changes nothing.
    pub fn take(&mut self, process: Process, action: &Action) -> Outcome {
        match *action {
            Action::Phase1a(bal) => Ok(self.phase_1a(process, bal)),
            Action::Phase1b(bal) => self.phase_1b(process, bal),
            Action::Phase2a(ref decrees) => self.phase_2a(process, decrees),
            Action::Phase2b(bal, slot, val) => self.phase_2b(process, bal, slot, val),
            Action::LaterDecree(slot, val) => self.later_decree(process, slot, val),
            Action::Learn(slot, val) => self.learn(process, slot, val),
        }
    }

    /// A proposer begins any ballot.
    fn phase_1a(&mut self, from: Process, bal: Ballot) -> Rule {
        self.p_bal[from] = bal;
        self.msgs.insert(Message::OneA { from, bal });
        Rule::Phase1a
    }

    /// An acceptor joins a ballot above all that it has seen, and reports its votes.
    fn phase_1b(&mut self, from: Process, bal: Ballot) -> Outcome {
        let is_begun =
            self.processes().any(|from| self.msgs.contains(&Message::OneA { from, bal }));
        require(is_begun, "Phase1b: no such 1a message")?;
        require(Some(bal) > self.a_bal[from], "Phase1b: the ballot is not above aBal")?;
        self.msgs.insert(Message::OneB { from, bal, voted: self.a_voted[from].clone() });
        self.a_bal[from] = Some(bal);
        Ok(Rule::Phase1b)
    }

    /// Once in a ballot, a proposer sends `ProposeDecrees`: `Bmax` of a quorum, and new proposals in other slots.
    fn phase_2a(&mut self, from: Process, decrees: &Decrees) -> Outcome {
        let bal = self.p_bal[from];
        require(self.proposed(bal).next().is_none(), "Phase2a: the ballot has a 2a message")?;
        let quorums = self.bmax_of_each_quorum(bal);
        require(!quorums.is_empty(), "Phase2a: no quorum has sent 1b messages")?;
        // The least rule is the strictest, so a difference counts as used only where it is needed.
        let rules = quorums.iter().filter_map(|bmax| self.rule_for_decrees(from, bmax, decrees));
        let rule = rules.min().ok_or("Phase2a: the decrees do not include Bmax")?;
        self.msgs.insert(Message::TwoA { from, bal, decrees: decrees.clone() });
        Ok(rule)
    }

    /// Returns the form of `Phase2a` that allows these decrees, if one does.
    fn rule_for_decrees(&self, from: Process, bmax: &Decrees, decrees: &Decrees) -> Option<Rule> {
        let mut rule = if decrees == bmax { Rule::Phase2a } else { Rule::AnyNewProposals };
        for (slot, highest) in bmax {
            match decrees.get(slot) {
                Some(val) if val == highest => {}
                None if self.learned[from].contains_key(slot) => rule = Rule::SkipLearned,
                _ => return None,
            }
        }
        Some(rule)
    }

    /// An acceptor votes for a decree, unless it has seen a higher ballot.
    fn phase_2b(&mut self, from: Process, bal: Ballot, slot: Slot, val: Value) -> Outcome {
        let decrees = self.proposed(bal).find(|decrees| decrees.get(&slot) == Some(&val));
        let is_whole_message = decrees.ok_or("Phase2b: no such 2a message")?.len() == 1;
        require(Some(bal) >= self.a_bal[from], "Phase2b: the ballot is below aBal")?;
        self.msgs.insert(Message::TwoB { from, bal, slot, val });
        self.a_bal[from] = Some(bal);
        self.a_voted[from].insert(slot, (bal, val));
        Ok(if is_whole_message { Rule::Phase2b } else { Rule::SingleVote })
    }

    /// Has the two guards of `Phase2a`, for a single one of the `FreeSlots`.
    fn later_decree(&mut self, from: Process, slot: Slot, val: Value) -> Outcome {
        let bal = self.p_bal[from];
        require(self.proposed(bal).next().is_some(), "LaterDecree: no Phase2a came before")?;
        let is_unused = self.proposed(bal).all(|decrees| !decrees.contains_key(&slot));
        let is_free = self.bmax_of_each_quorum(bal).iter().any(|bmax| !bmax.contains_key(&slot));
        require(is_unused && is_free, "LaterDecree: the slot is not free")?;
        self.msgs.insert(Message::TwoA { from, bal, decrees: Decrees::from([(slot, val)]) });
        Ok(Rule::LaterDecree)
    }

    fn learn(&mut self, learner: Process, slot: Slot, val: Value) -> Outcome {
        require(self.chosen().contains(&(slot, val)), "Learn: the value is not Chosen")?;
        self.learned[learner].insert(slot, val);
        Ok(Rule::Learn)
    }

    /// Returns everything for which `VotedForIn` holds.
    pub fn votes(&self) -> impl Iterator<Item = (Process, Ballot, Slot, Value)> {
        self.msgs.iter().filter_map(|message| match *message {
            Message::TwoB { from, bal, slot, val } => Some((from, bal, slot, val)),
            _ => None,
        })
    }

    /// Returns the decrees for which `Chosen` holds: a quorum has voted for them in one ballot.
    fn chosen(&self) -> BTreeSet<(Slot, Value)> {
        let mut voters = BTreeMap::new();
        for (_, bal, slot, val) in self.votes() {
            *voters.entry((bal, slot, val)).or_insert(0) += 1;
        }
        voters.retain(|_, count| self.is_quorum(*count));
        voters.into_keys().map(|(_, slot, val)| (slot, val)).collect()
    }

    /// `Consistency`: no slot has two chosen values.
    pub fn is_consistent(&self) -> bool {
        let mut slots = BTreeSet::new();
        self.chosen().into_iter().all(|(slot, _)| slots.insert(slot))
    }

    /// Returns the decrees of each 2a message of a ballot.
    fn proposed(&self, ballot: Ballot) -> impl Iterator<Item = &Decrees> {
        self.msgs.iter().filter_map(move |message| match message {
            Message::TwoA { bal, decrees, .. } if *bal == ballot => Some(decrees),
            _ => None,
        })
    }

    /// Returns `Bmax` for each set of a ballot's 1b messages that covers a quorum.
    fn bmax_of_each_quorum(&self, ballot: Ballot) -> Vec<Decrees> {
        let reports = self.msgs.iter().filter_map(|message| match message {
            Message::OneB { bal, voted, .. } if *bal == ballot => Some(voted),
            _ => None,
        });
        let mut sets: Vec<Vec<&Voted>> = vec![Vec::new()];
        for report in reports {
            let larger: Vec<_> = sets.iter().map(|set| [&set[..], &[report]].concat()).collect();
            sets.extend(larger);
        }
        // An acceptor answers a ballot only once, so a set has as many senders as messages.
        sets.iter().filter(|set| self.is_quorum(set.len())).map(|set| bmax(set)).collect()
    }

    fn processes(&self) -> std::ops::Range<Process> {
        0..self.a_bal.len()
    }

    fn is_quorum(&self, acceptors: usize) -> bool {
        2 * acceptors > self.processes().len()
    }
}

/// `Bmax`: for each slot, the reported value with the highest ballot.
fn bmax(reports: &[&Voted]) -> Decrees {
    let mut highest = Voted::new();
    for (&slot, &vote) in reports.iter().copied().flatten() {
        let known = highest.entry(slot).or_insert(vote);
        *known = vote.max(*known);
    }
    highest.into_iter().map(|(slot, (_, val))| (slot, val)).collect()
}
