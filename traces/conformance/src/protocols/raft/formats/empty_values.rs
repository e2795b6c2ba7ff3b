//! Finds out how a log writes empty values. Go's `omitempty` and protobuf leave out null, 0 and false, and many servers
//! write 0 for no vote.
//!
//! A missing field normally matches any value, which would hide the loss of a vote. It counts as empty only if the
//! lines fit no other habit, because a log may also show a variable only now and then.

use super::super::line::{Event, Line, Role, Seen};
use crate::cluster::servers::{Server, Servers};
use crate::lines::spool::Place;

/// The variables that must survive a restart, in the order of [`values`].
const DURABLE: [&str; 3] = ["voted_for", "current_term", "last_log_index"];
/// Index of the vote in [`DURABLE`].
const VOTE: usize = 0;
/// Index of the term in [`DURABLE`].
const TERM: usize = 1;

/// How a second reading of the logs has to understand them.
#[derive(Default)]
pub(super) struct Habits {
    /// Whether a vote for 0 is no vote.
    pub zero_is_nobody: bool,
    /// Whether a reply without `granted` or `success` is a refusal.
    pub omits_false: bool,
    /// Restarts at which a missing variable is empty, each with the index of this variable.
    lost: Vec<(Place, usize)>,
}

impl Habits {
    /// Fills in the variables that a restart has left out because they are empty.
    pub(super) fn complete(&self, place: Place, seen: &mut Seen) {
        for (_, variable) in self.lost.iter().filter(|(at, _)| *at == place) {
            match *variable {
                VOTE => seen.vote = Some(None),
                TERM => seen.term = Some(0),
                _ => seen.last = Some(0),
            }
        }
    }

    /// Returns a sentence for each habit.
    pub(super) fn notes(&self) -> Vec<String> {
        let lost =
            (0..).zip(DURABLE).filter(|(index, _)| self.lost.iter().any(|one| one.1 == *index));
        let lost = lost.map(|(_, name)| {
            format!(
                "the lines leave out `{name}` when it is empty, so a `start` without it has none"
            )
        });
        let others = [
            (self.zero_is_nobody, "a vote for 0 was read as no vote"),
            (
                self.omits_false,
                "no reply says false, so one without `granted` or `success` is a refusal",
            ),
        ];
        lost.chain(others.iter().filter(|(is, _)| *is).map(|(_, note)| (*note).to_owned()))
            .collect()
    }
}

/// What the lines so far say about the habits of their writer.
#[derive(Default)]
pub(super) struct Evidence {
    variables: [Variable; 3],
    servers: Vec<Latest>,
    /// Whether some state has the number 0.
    shows_zero: bool,
    /// Whether some state shows a vote for another server. Only candidates and leaders might show theirs.
    shows_grant: bool,
    /// Servers that have got a vote before the first election, or one that was replaced in its term.
    maybe_nobody: Servers,
    /// Servers that write lines, or that messages name.
    real: Servers,
    /// For sent and received votes and acknowledgements: whether the answer was ever missing, false and true.
    answers: [[bool; 3]; 4],
}

/// How the lines show one of the variables in [`DURABLE`].
#[derive(Default)]
struct Variable {
    /// Whether a line shows the variable although it is empty, or lacks it although it cannot be.
    is_optional: bool,
    /// Whether a running server has left it out while it was empty, as far as its lines tell.
    is_omitted: bool,
    /// Whether it has vanished without a restart, or was back in the next line.
    flickers: bool,
    /// The lines at which it has vanished.
    gaps: Vec<Place>,
}

/// The latest line of a server that has a state.
#[derive(Clone, Default)]
struct Latest {
    seen: Seen,
    /// For each variable that has vanished at this line: the place, and the value before.
    gaps: [Option<(Place, u64)>; 3],
}

/// Returns the durable variables, with 0 for an empty one.
fn values(seen: &Seen) -> [Option<u64>; 3] {
    [seen.vote.map(|vote| vote.map_or(0, |server| u64::from(server) + 1)), seen.term, seen.last]
}

impl Evidence {
    /// Notes the field `granted` of a reply to a candidate, or `success` of one to a leader.
    pub(super) fn add_answer(&mut self, (is_sent, is_vote): (bool, bool), answer: Option<bool>) {
        let counts = &mut self.answers[2 * usize::from(is_sent) + usize::from(is_vote)];
        counts[answer.map_or(0, |answer| 1 + usize::from(answer))] = true;
    }

    /// Notes a line that has a `state`.
    pub(super) fn add_state(&mut self, server: Server, place: Place, line: &Line) {
        let (index, seen, is_start) = (usize::from(server), line.seen, line.event == Event::Start);
        self.servers.resize(self.servers.len().max(index + 1), Latest::default());
        let Latest { seen: before, gaps } =
            std::mem::replace(&mut self.servers[index], Latest { seen, gaps: [None; 3] });
        let is_same_term = seen.term.is_some() && seen.term == before.term;
        self.real = self.real.with(line.envelope().map_or(server, |envelope| envelope.peer));
        self.shows_grant |= seen.vote.flatten().is_some_and(|vote| vote != server);
        self.shows_zero |= [seen.term, seen.last, seen.last_term, seen.commit].contains(&Some(0));
        let replaced =
            before.vote.filter(|vote| is_same_term && seen.vote.is_some_and(|new| new != *vote));
        let early = seen.vote.filter(|_| {
            seen.term == Some(0) || is_start && (before.term, seen.term) == (None, Some(1))
        });
        self.maybe_nobody =
            self.maybe_nobody.union(replaced.or(early).flatten().into_iter().collect());
        self.variables[VOTE].is_optional |=
            seen.vote.is_none() && seen.role.is_some_and(|role| role != Role::Follower);
        // A line with fewer fields comes from another place in the code, and says nothing by a missing one.
        let is_as_full = seen.role.is_some() == before.role.is_some()
            && (!self.shows_zero || seen.last.is_some() == before.last.is_some());
        for (which, variable) in self.variables.iter_mut().enumerate() {
            let is_kept = which != VOTE || is_same_term;
            let (now, old) = (values(&seen)[which], values(&before)[which].filter(|_| is_kept));
            if let Some((at, value)) = gaps[which]
                && now.is_some_and(|now| is_kept && now == value || which != VOTE && now > value)
            {
                variable.flickers = true;
                let gap = variable.gaps.iter().rposition(|gap| *gap == at);
                gap.map(|gap| variable.gaps.remove(gap));
            }
            match (now, old) {
                (Some(now), _) => variable.is_optional |= now == 0,
                (None, None) => variable.is_omitted |= !is_start,
                (None, Some(old)) if is_as_full => {
                    variable.flickers |= !is_start;
                    variable.gaps.push(place);
                    self.servers[index].gaps[which] = Some((place, old));
                }
                (None, Some(_)) => {}
            }
        }
    }

    /// Returns the habits, and a line at which a variable may have been lost or merely left out. `zero` is the server
    /// with the name 0, unless it has a log.
    pub(super) fn conclude(&self, zero: Option<Server>) -> (Habits, Option<(Place, &'static str)>) {
        let is_certain = |one: &Variable| {
            self.shows_grant && one.is_omitted && !one.is_optional && !one.flickers
        };
        let omits_zero = !self.shows_zero && self.variables[TERM].is_omitted;
        let certain = self.variables.iter().enumerate();
        let certain =
            certain.filter(|(which, one)| is_certain(one) && (*which == VOTE || omits_zero));
        let habits = Habits {
            zero_is_nobody: zero
                .is_some_and(|zero| self.maybe_nobody.except(self.real).contains(zero)),
            omits_false: self.answers.iter().any(|[missing, ..]| *missing)
                && self.answers.iter().all(|[missing, no, yes]| !no && (*yes || !missing)),
            lost: certain
                .flat_map(|(which, one)| one.gaps.iter().map(move |at| (*at, which)))
                .collect(),
        };
        let unclear = self.variables.iter().enumerate().find_map(|(which, one)| {
            let may_be_empty =
                !one.is_optional && (which == VOTE || !self.shows_zero && !one.flickers);
            let first = *one.gaps.first().filter(|_| may_be_empty)?;
            (!habits.lost.contains(&(first, which))).then_some((first, DURABLE[which]))
        });
        (habits, unclear)
    }
}
