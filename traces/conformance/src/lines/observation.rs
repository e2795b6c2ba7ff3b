//! What a server says about elections, in the same terms for all protocols and products.

use crate::cluster::log_tree::{Index, Term};
use crate::input::timestamps::{SECOND, Slack, Time};
use crate::lines::glossary::Id;
use crate::lines::spool::Place;

/// The author of a line that does not name its server.
pub(crate) const NOBODY: Id = Id::MAX;

/// The term and the index of the last entry of a log. A greater end is more up to date.
pub type End = (Term, Index);

/// One line of one server.
#[derive(Clone, Copy, Debug)]
pub struct Observation {
    /// What the line says.
    pub kind: Kind,
    /// The server that has written the line.
    pub author: Id,
    /// The other server that the line is about.
    pub peer: Option<Id>,
    /// The author's term.
    pub term: Option<Term>,
    /// Where the line stands.
    pub place: Place,
    /// 0 in a log without times.
    pub time: Time,
    /// How much later than `time` the line may have been written.
    pub slack: Slack,
    /// Whether the line itself names its author.
    pub(crate) is_signed: bool,
    /// Whether its meaning depends on other lines, so that a gap could falsify it.
    pub is_guessed: bool,
}

/// What a line says about its server.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Kind {
    /// Starts or restarts.
    Starts {
        /// The end of the log on its disk.
        log: Option<End>,
        /// The set of voters on its disk.
        voters: Option<Id>,
        /// Whether its disk comes from a backup.
        is_restored: bool,
    },
    /// Shuts down.
    Stops,
    /// Learns that it is no longer a member.
    Removed,
    /// The name that operators have given to the server.
    Named(Id),
    /// A second name, by which its peers know the server.
    Identifies(Id),
    /// The set of voters.
    Voters(Id),
    /// The voters change to a set that the line does not show.
    Reconfigures,
    /// An operator makes the server the only voter.
    Forced,
    /// Runs without peers.
    Standalone,
    /// Becomes a follower.
    Follower,
    /// Becomes a member without a vote.
    Observer,
    /// Asks whether it could win an election, as in PreVote.
    PreCandidate,
    /// Begins an election.
    Candidate,
    /// Begins an election in which all servers are candidates, with this last entry if it may vote.
    Looking(Option<End>),
    /// Has won such an election, and still needs a quorum of followers to take office.
    Elected,
    /// Takes office.
    Leader {
        /// The set of servers that have acknowledged it.
        supporters: Option<Id>,
    },
    /// Learns that the peer leads. A server that says this says it of each of its leaders.
    Follows,
    /// Shows in passing that the peer, or else the author, has been leading.
    Led,
    /// Gets the history of the leader that it has chosen.
    Synchronises,
    /// Steps down because it cannot write its log.
    CannotStore,
    /// Has waited in vain for the peer, or for anybody.
    TimesOut,
    /// No longer has a leader.
    LosesLeader,
    /// Steps down because it does not reach a majority.
    LosesQuorum,
    /// Is told to take over from the leader.
    TakesOver,
    /// Tells the peer to take over.
    HandsOver,
    /// Hears of a higher term from the peer, in a message that only a leader sends or in another one.
    Outdated {
        /// Whether only a leader sends the message.
        by_leader: bool,
    },
    /// Asks the peer for its vote.
    Asks {
        /// Whether it asks for a pre-vote.
        is_pre: bool,
        /// The end of its own log.
        log: Option<End>,
    },
    /// Answers the peer's request for a vote.
    Answers {
        /// Whether the request is for a pre-vote.
        is_pre: bool,
        /// The answer, with its reason.
        answer: Answer,
        /// The ends of its own log and of the candidate's.
        logs: Option<(End, End)>,
        /// The server for which it has voted before.
        vote: Option<Id>,
    },
    /// Gets the peer's answer to its request for a vote.
    Hears {
        /// Whether the request was for a pre-vote.
        is_pre: bool,
        /// Whether the peer has granted it.
        is_granted: bool,
    },
    /// Gets the peer's choice of a leader, which is settled unless the peer is looking, too.
    Notified {
        /// The server that the peer has chosen.
        choice: Id,
        /// Whether the peer has finished its election.
        is_settled: bool,
    },
    /// Sends its own choice to the peer, with its epoch if it chooses itself.
    Notifies(Option<Term>),
    /// Cannot send its request for a vote to the peer.
    CannotAsk,
    /// Ends an election without an answer from the peer.
    Misses,
    /// Only shows who the author is, or who it is not.
    Runs,
    /// Has an entry that is not yet committed.
    Proposes(End),
    /// Knows that an entry is committed.
    Commits(End),
    /// Has to commit an entry that it once had, and has no longer.
    LacksEntries {
        /// Index of the entry.
        wanted: Index,
        /// Index of the last entry that it has.
        last: Index,
    },
    /// Is told to replace the committed entry at this index.
    Conflicts(Index),
    /// Loses its connection to the peer.
    LosesPeer,
}

/// An answer to a request for a vote.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Answer {
    /// The vote is granted.
    Granted,
    /// The voter's log is more up to date.
    LogTooShort,
    /// The voter has voted for another candidate.
    HasVoted,
    /// The voter still hears its leader, as with leader stickiness.
    HasLeader,
    /// The line gives no reason.
    Refused,
}

/// The part that a server plays at one time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// It leads.
    Leader,
    /// It tries to be elected.
    Candidate,
    /// It votes and follows.
    Follower,
    /// It follows without a vote.
    Observer,
    /// It does not run.
    Down,
}

impl Kind {
    /// A start that shows nothing of the disk.
    pub(crate) const START: Kind = Kind::Starts { log: None, voters: None, is_restored: false };

    pub(crate) fn seen(self) -> Observation {
        let (author, place) = (NOBODY, Place::default());
        Observation {
            kind: self,
            author,
            peer: None,
            term: None,
            place,
            time: 0,
            slack: Slack::NONE,
            is_signed: false,
            is_guessed: false,
        }
    }

    /// Returns the role that the server has from this line on, if the line changes it.
    pub fn role(self) -> Option<Role> {
        Some(match self {
            Kind::Starts { .. } | Kind::Follower => Role::Follower,
            Kind::Stops | Kind::Removed | Kind::LacksEntries { .. } | Kind::Conflicts(_) => {
                Role::Down
            }
            Kind::Observer => Role::Observer,
            Kind::PreCandidate | Kind::Candidate | Kind::Looking(Some(_)) => Role::Candidate,
            Kind::Leader { .. } => Role::Leader,
            _ => return None,
        })
    }
}

impl Observation {
    pub(crate) fn by(self, author: Option<Id>) -> Observation {
        Observation { author: author.unwrap_or(NOBODY), is_signed: author.is_some(), ..self }
    }

    pub(crate) fn about(self, peer: impl Into<Option<Id>>) -> Observation {
        Observation { peer: peer.into(), ..self }
    }

    pub(crate) fn in_term(self, term: impl Into<Option<Term>>) -> Observation {
        Observation { term: term.into(), ..self }
    }

    /// Moves a line with whole seconds up to the time of an earlier line in the same second.
    pub(crate) fn follow(&mut self, earlier: Time) {
        if earlier > self.time && earlier / SECOND == self.time / SECOND && self.has_whole_seconds()
        {
            self.time = earlier;
            self.slack = Slack::rest_of_second(earlier);
        }
    }

    /// Returns whether the time may lack its fraction. An export may pad whole seconds with zeros.
    pub fn has_whole_seconds(&self) -> bool {
        self.slack.is_coarse() || self.time % SECOND == 0
    }

    /// Returns the latest time at which another server may have logged what came before this line.
    pub fn latest(&self) -> Time {
        let rest = if self.has_whole_seconds() { SECOND - 1 - self.time % SECOND } else { 0 };
        self.time + rest.max(SECOND / 100)
    }

    /// Returns a number by which lines are in the order of their times, which may be negative.
    pub fn order_in_time(&self) -> u64 {
        self.time.abs_diff(Time::MIN)
    }

    /// Returns whether the server tries to be elected from this line on.
    pub fn is_candidacy(&self) -> bool {
        self.kind.role() == Some(Role::Candidate)
    }

    /// Returns whether the line says that the server has taken office.
    pub fn is_claim(&self) -> bool {
        matches!(self.kind, Kind::Leader { .. })
    }

    /// Returns whether the server starts or restarts.
    pub fn is_start(&self) -> bool {
        matches!(self.kind, Kind::Starts { .. })
    }

    /// Returns whether a server that is starting may write this before it says so.
    pub fn is_preamble(&self) -> bool {
        matches!(self.kind, Kind::Voters(_) | Kind::Forced | Kind::Runs)
    }

    /// Returns whether the server is new, or restored from a backup.
    pub fn is_fresh(&self) -> bool {
        match self.kind {
            Kind::Starts { .. } | Kind::Follower => self.term.is_some_and(|term| term <= 1),
            kind => kind == Kind::Looking(Some((0, 0))),
        }
    }

    /// Returns the server that leads according to this line.
    pub fn leader(&self) -> Option<Id> {
        match self.kind {
            Kind::Leader { .. } => Some(self.author),
            Kind::Follows => self.peer,
            _ => None,
        }
    }

    /// Returns a server that has led at some time before this line. It need not be the leader of the line's term.
    pub fn past_leader(&self) -> Option<Id> {
        match self.kind {
            Kind::Led => self.peer.or(Some(self.author)),
            Kind::LosesQuorum | Kind::CannotStore => Some(self.author),
            Kind::LosesLeader | Kind::TimesOut | Kind::TakesOver if !self.is_guessed => self.peer,
            _ => None,
        }
    }

    /// Returns the server's answer to a request for a vote.
    pub fn answer(&self) -> Option<Answer> {
        match self.kind {
            Kind::Answers { answer, .. } => Some(answer),
            _ => None,
        }
    }

    /// Returns the set of voters that the line names.
    pub fn voters(&self) -> Option<Id> {
        match self.kind {
            Kind::Starts { voters, .. } => voters,
            Kind::Voters(voters) => Some(voters),
            _ => None,
        }
    }
}
