//! The choices that hold for all reigns of a run. A kind of bug needs several of them to fit together, which independent
//! draws rarely do, so most runs follow one of a few themes.

use fastrand::Rng;

use crate::runs::cast::Cast;
use crate::runs::pick;

/// The first three fields are counts, and the others chances in percent.
#[derive(Clone, Copy)]
pub(super) struct Habits {
    /// The servers that stand at all.
    pub(super) rivals: u8,
    /// Elections before a candidate gives up.
    pub(super) tries: u8,
    /// The most commands, heartbeats and own events of one leader.
    pub(super) tasks: u8,

    /// A voter restarts before an election.
    pub(super) reboot: u8,
    /// The votes of an election are late.
    pub(super) abandon: u8,
    /// An old leader goes on as if nothing had happened.
    pub(super) comeback: u8,
    /// All servers hear the leader, and not a bare majority.
    pub(super) everyone: u8,
    /// The last leader is in that majority.
    pub(super) last_leader: u8,
    /// Other servers hear the next task.
    pub(super) regroup: u8,

    /// A leader is *weak*: it loses its majority once it is elected.
    pub(super) weak: u8,
    /// It is weak just if the last one was not.
    pub(super) alternate: u8,
    /// A leader's messages stop arriving after a few hops.
    pub(super) brief: u8,
    /// They arrive one by one, and the reign ends with its first decision.
    pub(super) abdicate: u8,

    /// A task is a heartbeat, or else an own event. The rest are commands.
    pub(super) heartbeat: u8,
    pub(super) own_event: u8,
    /// The messages of a task wait for the next one.
    pub(super) hushed: u8,
    /// They arrive, but their replies are late.
    pub(super) unanswered: u8,
    /// Any message is late.
    pub(super) delay: u8,
    /// The first message of a new kind is late, such as a snapshot.
    pub(super) novelty: u8,

    /// Late messages arrive at a candidate, at a leader after a task, and at the others after a reign.
    pub(super) late_votes: u8,
    pub(super) late_replies: u8,
    pub(super) late_requests: u8,
    /// They arrive at the followers just when the leader has decided something.
    pub(super) overtaken: u8,
}

pub(super) const CALM: Habits = Habits {
    rivals: 2,
    tries: 3,
    tasks: 0,
    reboot: 0,
    abandon: 0,
    comeback: 0,
    everyone: 0,
    last_leader: 0,
    regroup: 0,
    weak: 0,
    alternate: 0,
    brief: 0,
    abdicate: 0,
    heartbeat: 0,
    own_event: 20,
    hushed: 0,
    unanswered: 0,
    delay: 0,
    novelty: 0,
    late_votes: 0,
    late_replies: 0,
    late_requests: 0,
    overtaken: 0,
};

/// Two candidates fight for voters that answer late. Without terms, a wrong election shows only in what the leaders
/// decide.
const DUEL: Habits = Habits { tries: 1, tasks: 3, abandon: 30, weak: 10, late_votes: 90, ..CALM };

/// Leaders append alone, and replicate a little when they return, as in the well-known Figure 8.
pub(super) const LONELY_LEADERS: Habits = Habits {
    tries: 4,
    tasks: 6,
    everyone: 20,
    regroup: 75,
    weak: 90,
    alternate: 50,
    brief: 30,
    abdicate: 50,
    heartbeat: 85,
    hushed: 60,
    ..CALM
};

/// A minority acknowledges entries, which are overwritten before their leader returns.
pub(super) const MINORITIES: Habits = Habits {
    tasks: 3,
    everyone: 85,
    last_leader: 100,
    alternate: 100,
    brief: 50,
    heartbeat: 90,
    unanswered: 50,
    late_replies: 90,
    ..CALM
};

/// Followers get old messages after newer ones.
const STRAGGLERS: Habits = Habits {
    tries: 2,
    tasks: 3,
    comeback: 75,
    everyone: 10,
    weak: 30,
    brief: 75,
    own_event: 50,
    unanswered: 30,
    delay: 10,
    regroup: 30,
    late_requests: 90,
    overtaken: 50,
    ..CALM
};

/// Several requests of one leader are in flight, and overtake each other.
const PIPELINE: Habits = Habits {
    rivals: u8::MAX,
    tasks: 10,
    regroup: 50,
    brief: 50,
    own_event: 40,
    hushed: 40,
    delay: 20,
    novelty: 50,
    late_requests: 50,
    overtaken: 90,
    unanswered: 20,
    ..CALM
};

/// A leader that was replaced still serves its clients.
const SPLIT_BRAIN: Habits = Habits {
    tries: 2,
    tasks: 8,
    reboot: 15,
    comeback: 90,
    regroup: 30,
    weak: 10,
    heartbeat: 30,
    unanswered: 30,
    late_replies: 75,
    ..CALM
};

/// Two leaders take turns at followers that keep restarting.
const AMNESIA: Habits = Habits {
    tasks: 4,
    reboot: 60,
    comeback: 90,
    alternate: 50,
    weak: 30,
    heartbeat: 15,
    own_event: 60,
    ..CALM
};

/// Followers fall behind, and catch up by snapshots.
const LONG_REIGNS: Habits = Habits {
    rivals: u8::MAX,
    tasks: 16,
    everyone: 60,
    last_leader: 75,
    regroup: 75,
    heartbeat: 25,
    own_event: 80,
    novelty: 75,
    late_requests: 75,
    overtaken: 30,
    ..CALM
};

/// Leaders change in the middle of own events, such as changes of the members.
const UNFINISHED_CHANGES: Habits = Habits {
    rivals: u8::MAX,
    tries: 2,
    tasks: 6,
    comeback: 30,
    everyone: 10,
    weak: 20,
    brief: 90,
    own_event: 75,
    ..CALM
};

/// The themes for all code, each as often as its share of the runs.
const THEMES: [Habits; 9] = [
    LONELY_LEADERS,
    LONELY_LEADERS,
    MINORITIES,
    STRAGGLERS,
    PIPELINE,
    SPLIT_BRAIN,
    SPLIT_BRAIN,
    LONG_REIGNS,
    UNFINISHED_CHANGES,
];

/// The further themes for code that shows no terms, in place of the local rules and of contests.
const WITHOUT_TERMS: [Habits; 3] = [DUEL, Habits { reboot: 50, ..DUEL }, AMNESIA];

impl Habits {
    pub(super) fn draw(cast: &Cast, random: &mut Rng) -> Habits {
        match random.u8(..8) {
            0 => {
                let themes = [&THEMES[..], &WITHOUT_TERMS].concat();
                Habits::blend(|| pick(random, &themes))
            }
            // Three servers have no minority beside the leader.
            1 | 2 if cast.actors > 3 => MINORITIES,
            3 if cast.has_own_events => LONG_REIGNS,
            4 | 6 if cast.has_own_events => UNFINISHED_CHANGES,
            5 | 7 if !cast.shows_terms => pick(random, &WITHOUT_TERMS),
            _ => pick(random, &THEMES),
        }
    }

    /// Takes each group of fields from another theme, for the bugs that no theme foresees.
    fn blend(mut theme: impl FnMut() -> Habits) -> Habits {
        let Habits { reboot, abandon, .. } = theme();
        let Habits { comeback, everyone, last_leader, regroup, .. } = theme();
        let Habits { weak, alternate, brief, abdicate, .. } = theme();
        let Habits { heartbeat, own_event, hushed, .. } = theme();
        let Habits { unanswered, delay, novelty, .. } = theme();
        let Habits { late_votes, late_replies, late_requests, overtaken, .. } = theme();
        Habits {
            reboot,
            abandon,
            comeback,
            everyone,
            last_leader,
            regroup,
            weak,
            alternate,
            brief,
            abdicate,
            heartbeat,
            own_event,
            hushed,
            unanswered,
            delay,
            novelty,
            late_votes,
            late_replies,
            late_requests,
            overtaken,
            ..theme()
        }
    }
}
