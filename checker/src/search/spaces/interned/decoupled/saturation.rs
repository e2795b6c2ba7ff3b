//! Makes a set-state as large as it can be without a choice, and builds its successors.

use smallvec::SmallVec;

use super::closure::{Closer, Closure, MOST_STEPS, Move};
use super::sets::{Row, inbox, members};

/// The closure of each actor.
pub(super) type Closures = SmallVec<Closure, 5>;

/// A way in which one set-state follows from another.
#[derive(Clone, Copy)]
pub(super) enum Change {
    /// The actor with this index takes silent steps.
    Close(usize),
    /// An actor makes a move, and can then return to all its local states.
    Lossless(Move),
    Move(Move),
    Rename(usize),
}

impl Closer<'_> {
    /// Closes all actors, and makes every move that loses nothing, such as a heartbeat. `observe` sees each change
    /// with the row before it.
    pub(super) fn saturate(
        &mut self,
        row: &mut Row,
        observe: &mut dyn FnMut(&Row, Change),
    ) -> Closures {
        let slots = row.len() / 2;
        let mut closures = Closures::from_iter(std::iter::repeat_n(Closure::default(), slots));
        let mut open: u64 = (1 << slots) - 1;
        let mut taken = 0;
        while open != 0 && self.growing.is_none() {
            let slot = open.trailing_zeros() as usize;
            open &= open - 1;
            observe(row, Change::Close(slot));
            closures[slot] = self.closure(row, slot);
            row[members(slot)] = closures[slot].members;
            for index in closures[slot].moves.clone() {
                let candidate = self.moves[index as usize];
                let Some(larger) = self.without_loss(row, candidate) else { continue };
                observe(row, Change::Lossless(candidate));
                let receivers = (0..slots).filter(|to| larger[inbox(*to)] != row[inbox(*to)]);
                open |= receivers.fold(1 << slot, |set, to| set | 1 << to);
                *row = larger;
                taken += 1;
                if taken == MOST_STEPS {
                    self.growing = Some(slot);
                }
                break;
            }
        }
        closures
    }

    /// Returns the row after a move and the silent steps of its actor, if it has all that `row` has.
    fn without_loss(&mut self, row: &Row, made: Move) -> Option<Row> {
        if !made.may_lose_nothing {
            return None;
        }
        let column = members(made.slot);
        let mut after = self.moved(row, made);
        if !self.shared.locals.is_subset(row[column], made.targets) {
            after[column] = self.closure(&after, made.slot).members;
        }
        (self.shared.locals.is_subset(row[column], after[column]) && self.shared.is_within(&after))
            .then_some(after)
    }

    /// Returns the row after a move.
    pub(super) fn moved(&mut self, row: &Row, made: Move) -> Row {
        let messages = &self.shared.messages;
        let mut after = row.clone();
        after[members(made.slot)] = made.targets;
        for &message in messages.get(made.effect.news) {
            let column = inbox(self.shared.space.tables.message_facts(message).to);
            let add =
                || messages.number(messages.get(after[column]).iter().copied().chain([message]));
            after[column] = *self.received.entry((after[column], message)).or_insert_with(add);
        }
        after
    }

    /// Returns the row after a move, without the messages that are dead from then on.
    pub(super) fn successor(&mut self, row: &Row, made: Move) -> Row {
        let messages = &self.shared.messages;
        let mut after = self.moved(row, made);
        let key = (after[inbox(made.slot)], made.targets);
        after[inbox(made.slot)] = self.purged.get(&key).copied().unwrap_or_else(|| {
            let mail = messages.get(key.0).iter().copied();
            let alive =
                messages.number(mail.filter(|message| !self.is_dead(made.targets, *message)));
            self.purged.insert(key, alive);
            alive
        });
        after
    }
}
