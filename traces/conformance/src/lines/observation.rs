//! What a server says about elections, in the same terms for all protocols and products.

use std::collections::BTreeMap;
use std::sync::Arc;

use base::pace::Pace;
use rustc_hash::FxHashMap;

use crate::cluster::log_tree::{Index, Term};
use crate::cluster::servers::{Names, Server};
use crate::error::Error;
use crate::input::timestamps::Time;
use crate::lines::spool::Place;

/// A name, or a set of names, by its number in the [`Glossary`].
pub(crate) type Id = u32;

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
    Leader {
        supporters: Option<Id>,
    },
    /// Knows that the peer leads.
    Follows,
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
    Warns(Warning),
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
pub(crate) enum Warning {
    SlowDisk,
    LateHeartbeat,
    LostPeer,
    FullBuffer,
    Pause,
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
            is_signed: false,
            is_guessed: false,
        }
    }

    /// Returns the role that the server has from this line on, if the line changes it.
    pub(crate) fn role(self) -> Option<&'static str> {
        Some(match self {
            Kind::Starts { .. } | Kind::Follower => "follower",
            Kind::Stops | Kind::Removed | Kind::LacksEntries { .. } | Kind::Conflicts(_) => "down",
            Kind::Observer => "observer",
            Kind::PreCandidate | Kind::Candidate | Kind::Looking(Some(_)) => "candidate",
            Kind::Leader { .. } => "leader",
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

    pub(crate) fn voters(&self) -> Option<Id> {
        match self.kind {
            Kind::Starts { voters, .. } => voters,
            Kind::Voters(voters) => Some(voters),
            _ => None,
        }
    }
}

/// The names, and the sets of names, in all files.
#[derive(Default)]
pub(crate) struct Glossary {
    names: Vec<String>,
    ids: FxHashMap<String, Id>,
    sets: Vec<Vec<Id>>,
    /// Second names of servers, each with the usual one.
    pub(crate) aliases: FxHashMap<Id, Id>,
    /// Whether some time names its zone, and was converted to UTC.
    pub(crate) has_zones: bool,
}

impl Glossary {
    pub(crate) fn id(&mut self, name: &str) -> Id {
        self.ids.get(name).copied().unwrap_or_else(|| {
            self.ids.insert(name.to_owned(), self.names.len() as Id);
            self.names.push(name.chars().filter(|c| !c.is_control()).take(200).collect());
            self.names.len() as Id - 1
        })
    }

    pub(crate) fn name(&self, id: Id) -> &str {
        &self.names[id as usize]
    }

    /// Returns `None` for the empty set.
    pub(crate) fn set(&mut self, mut members: Vec<Id>) -> Option<Id> {
        members.sort_unstable();
        members.dedup();
        members.first()?;
        Some(self.sets.iter().rposition(|known| *known == members).unwrap_or_else(|| {
            self.sets.push(members);
            self.sets.len() - 1
        }) as Id)
    }

    pub(crate) fn members(&self, set: Option<Id>) -> &[Id] {
        set.map_or(&[], |set| &self.sets[set as usize])
    }
}

/// The lines of one cluster, during one succession of terms.
#[derive(Default)]
pub(crate) struct Cluster {
    /// Tells the cluster from the others in the same files.
    pub(crate) label: Vec<String>,
    /// The lines of each server, in the order in which it wrote them. No list is empty.
    pub(crate) logs: BTreeMap<Id, Vec<Observation>>,
    pub(crate) glossary: Arc<Glossary>,
    /// Whether nothing shows that the servers belong together, or some files seem to be of another cluster.
    pub(crate) is_doubtful: bool,
}

impl Cluster {
    /// Returns an empty cluster whose servers have the numbers that they have in the model.
    pub(crate) fn named(names: &Names) -> Cluster {
        let mut glossary = Glossary::default();
        names.all().iter().for_each(|server| _ = glossary.id(names.of(server)));
        Cluster { glossary: Arc::new(glossary), ..Cluster::default() }
    }

    /// Adds the role and the vote in a line of a trace. Most lines only repeat the `latest` role.
    pub(crate) fn add(
        &mut self,
        (server, place): (Server, Place),
        [role, vote]: [Option<Observation>; 2],
        latest: &mut Option<Observation>,
    ) {
        let role = role.filter(|role| {
            role.is_start()
                || latest.is_none_or(|old| old.kind != role.kind || old.term < role.term)
        });
        *latest = role.or(*latest);
        for line in role.into_iter().chain(vote) {
            self.logs.entry(server.into()).or_default().push(Observation {
                author: server.into(),
                place,
                ..line
            });
        }
    }

    pub(crate) fn lines(&self) -> impl Iterator<Item = &Observation> {
        self.logs.values().flatten()
    }

    /// Returns some lines of all servers, by time.
    pub(crate) fn merged(
        &self,
        pace: &Pace<'_>,
        is_wanted: impl Fn(&Observation) -> bool,
    ) -> Result<Vec<&Observation>, Error> {
        let mut lines = pace.collect(pace.over(self.lines()).filter(|line| is_wanted(line)))?;
        lines.sort_by_key(|line| line.time);
        pace.check()?;
        Ok(lines)
    }

    pub(crate) fn has_times(&self) -> bool {
        self.lines().all(|line| line.time != 0)
    }

    pub(crate) fn subject(&self, server: Id) -> String {
        crate::cluster::servers::subject(self.glossary.name(server))
    }
}
