//! Says which strategies each batch of runs uses.
//!
//! The batches are dealt to *streams* in turn, and each stream has random numbers of its own. A new strategy gets a new
//! stream, so that the runs of the others stay as they are, and only come later. Tune the shares only on the protocols
//! and bugs that `docs/internals/searching.md` names, so that the others remain a fair test.

use crate::settings::Strategy::{
    self, Losses, Partitions, Priorities, Reigns, Restart, Splits, Swarm, Takeovers, Uniform,
};

/// Strategies with their shares of the runs.
type Shares = &'static [(Strategy, usize)];

/// The streams for a model, each with its share of the batches.
const OF_MODELS: &[(Shares, u64)] = &[
    (&[(Uniform, 1), (Swarm, 1), (Priorities, 1), (Partitions, 3), (Restart, 5), (Reigns, 9)], 2),
    (&[(Uniform, 1), (Losses, 3)], 1),
    (&[(Restart, 1), (Splits, 2), (Takeovers, 4), (Reigns, 3)], 2),
];

/// The stream of models whose bounds have few extensions, and let runs go deep into these. Independent draws seldom
/// suit a deep bug.
const FOCUSED: u64 = 2;

/// Those for real code, in which a return to a rare state costs as much as the way there.
const OF_REAL_CODE: &[(Shares, u64)] = &[
    (&[(Uniform, 1), (Swarm, 1), (Priorities, 1), (Partitions, 1), (Restart, 1), (Reigns, 20)], 2),
    (&[(Splits, 1)], 1),
];

/// The place of a batch in its stream.
pub(crate) struct Slot {
    /// The number of the batch in its stream, from 0.
    pub(crate) number: u64,
    /// Tells its random numbers from those of all other batches.
    pub(crate) key: u64,
    /// The strategies, each as often as its share.
    pub(crate) strategies: Vec<Strategy>,
    pub(crate) is_focused: bool,
}

pub(crate) fn slot(batch: u64, is_slow: bool) -> Slot {
    let streams = if is_slow { OF_REAL_CODE } else { OF_MODELS };
    let seats = (0..).zip(streams.iter().copied()).flat_map(|(stream, (shares, seats))| {
        (0..seats).map(move |seat| (stream, shares, seat, seats))
    });
    let seats: Vec<_> = seats.collect();
    let (round, seat) = (batch / seats.len() as u64, batch % seats.len() as u64);
    let (stream, shares, seat, own_seats): (u64, _, _, _) = seats[seat as usize];
    let number = round * own_seats + seat;
    let strategies = shares.iter().flat_map(|(strategy, share)| vec![*strategy; *share]).collect();
    Slot {
        number,
        key: number ^ stream << 61,
        strategies,
        is_focused: !is_slow && stream == FOCUSED,
    }
}
