//! What a server says about elections, in the same terms for all protocols and products.

use crate::cluster::log_tree::{Index, Term};
use crate::input::timestamps::{SECOND, Slack, Time};
use crate::lines::glossary::Id;
use crate::lines::spool::Place;

/// The author of a line that does not name its server.
pub(crate) const NOBODY: Id = Id::MAX;

/// The term and the index of the last entry of a log. A greater end is more up to date.
pub(crate) type End = (Term, Index);

/// One line of one server.
#[derive(Clone, Copy, Debug)]
pub struct Observation {
    pub(crate) kind: Kind,
    pub(crate) author: Id,
    pub(crate) peer: Option<Id>,
    /// The author's term.
    pub(crate) term: Option<Term>,
    pub(crate) place: Place,
    /// 0 in a log without times.
    pub(crate) time: Time,
    pub(crate) slack: Slack,
    /// Whether the line itself names its author.
    pub(crate) is_signed: bool,
    /// Whether its meaning depends on other lines, so that a gap could falsify it.
    pub(crate) is_guessed: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Kind {
    Starts {
        log: Option<End>,
        voters: Option<Id>,
        is_restored: bool,
    },
    Stops,
    Removed,
    /// The name that operators have given to the server.
    Named(Id),
    /// A second name, by which its peers know the server.
    Identifies(Id),
    Voters(Id),
    /// The voters change to a set that the line does not show.
    Reconfigures,
    /// An operator makes the server the only voter.
    Forced,
    Standalone,
    Follower,
    Observer,
    PreCandidate,
    Candidate,
    /// Begins an election in which all servers are candidates, with this last entry if it may vote.
    Looking(Option<End>),
    /// Has won such an election, and still needs a quorum of followers to take office.
    Elected,
    Leader {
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
    LosesLeader,
    LosesQuorum,
    /// Is told to take over from the leader.
    TakesOver,
    /// Tells the peer to take over.
    HandsOver,
    /// Hears of a higher term from the peer, in a message that only a leader sends or in another one.
    Outdated {
        by_leader: bool,
    },
    Asks {
        is_pre: bool,
        log: Option<End>,
    },
    /// Answers a request for a vote. `logs` are the ends of its own log and of the candidate's.
    Answers {
        is_pre: bool,
        answer: Answer,
        logs: Option<(End, End)>,
        vote: Option<Id>,
    },
    Hears {
        is_pre: bool,
        is_granted: bool,
    },
    /// Gets the peer's choice of a leader, which is settled unless the peer is looking, too.
    Notified {
        choice: Id,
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
    Proposes(End),
    Commits(End),
    /// Has to commit an entry that it once had, and has no longer.
    LacksEntries {
        wanted: Index,
        last: Index,
    },
    /// Is told to replace the committed entry at this index.
    Conflicts(Index),
    LosesPeer,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Answer {
    Granted,
    LogTooShort,
    HasVoted,
    HasLeader,
    Refused,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Role {
    Leader,
    Candidate,
    Follower,
    Observer,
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
    pub(crate) fn role(self) -> Option<Role> {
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

    /// An export may pad whole seconds with zeros.
    pub(crate) fn has_whole_seconds(&self) -> bool {
        self.slack.is_coarse() || self.time % SECOND == 0
    }

    /// Returns the latest time at which another server may have logged what came before this line.
    pub(crate) fn latest(&self) -> Time {
        let rest = if self.has_whole_seconds() { SECOND - 1 - self.time % SECOND } else { 0 };
        self.time + rest.max(SECOND / 100)
    }

    pub(crate) fn is_candidacy(&self) -> bool {
        self.kind.role() == Some(Role::Candidate)
    }

    /// Returns whether the line says that the server has taken office.
    pub(crate) fn is_claim(&self) -> bool {
        matches!(self.kind, Kind::Leader { .. })
    }

    pub(crate) fn is_start(&self) -> bool {
        matches!(self.kind, Kind::Starts { .. })
    }

    /// Returns whether a server that is starting may write this before it says so.
    pub(crate) fn is_preamble(&self) -> bool {
        matches!(self.kind, Kind::Voters(_) | Kind::Forced | Kind::Runs)
    }

    /// Returns whether the server is new, or restored from a backup.
    pub(crate) fn is_fresh(&self) -> bool {
        match self.kind {
            Kind::Starts { .. } | Kind::Follower => self.term.is_some_and(|term| term <= 1),
            kind => kind == Kind::Looking(Some((0, 0))),
        }
    }

    /// Returns the server that leads according to this line.
    pub(crate) fn leader(&self) -> Option<Id> {
        match self.kind {
            Kind::Leader { .. } => Some(self.author),
            Kind::Follows => self.peer,
            _ => None,
        }
    }

    /// Returns a server that has led at some time before this line. It need not be the leader of the line's term.
    pub(crate) fn past_leader(&self) -> Option<Id> {
        match self.kind {
            Kind::Led => self.peer.or(Some(self.author)),
            Kind::LosesQuorum | Kind::CannotStore => Some(self.author),
            Kind::LosesLeader | Kind::TimesOut | Kind::TakesOver if !self.is_guessed => self.peer,
            _ => None,
        }
    }

    pub(crate) fn answer(&self) -> Option<Answer> {
        match self.kind {
            Kind::Answers { answer, .. } => Some(answer),
            _ => None,
        }
    }

    pub(crate) fn voters(&self) -> Option<Id> {
        match self.kind {
            Kind::Starts { voters, .. } => voters,
            Kind::Voters(voters) => Some(voters),
            _ => None,
        }
    }
}
