//! Ends the loops of the check when its caller wants it to stop.

use std::cell::Cell;

/// Number of items between two questions: about a millisecond of work, and less than a megabyte.
const ITEMS_BETWEEN_QUESTIONS: u32 = 2_048;

pub(super) struct Pace<'a> {
    stop: &'a dyn Fn() -> bool,
    items: Cell<u32>,
    is_stopped: Cell<bool>,
}

impl<'a> Pace<'a> {
    pub(super) fn new(stop: &'a dyn Fn() -> bool) -> Pace<'a> {
        Pace { stop, items: Cell::new(0), is_stopped: Cell::new(false) }
    }

    /// Yields items until the check is stopped. All later loops are empty, so none sees an incomplete table.
    pub(super) fn over<I: IntoIterator>(&self, items: I) -> impl Iterator<Item = I::Item> {
        items.into_iter().take_while(|_| self.goes_on())
    }

    pub(super) fn is_stopped(&self) -> bool {
        self.is_stopped.get()
    }

    fn goes_on(&self) -> bool {
        let items = self.items.replace((self.items.get() + 1) % ITEMS_BETWEEN_QUESTIONS);
        if items == 0 && !self.is_stopped() {
            self.is_stopped.set((self.stop)());
        }
        !self.is_stopped()
    }
}
