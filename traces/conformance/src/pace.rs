//! Lets long loops ask now and then whether to stop.

use std::cell::Cell;

use crate::error::Error;

/// Tells long work whether to stop.
pub type Stop<'a> = &'a (dyn Fn() -> bool + Sync);

/// Number of lines between two calls of [`Stop`].
pub(crate) const LINES_BETWEEN_STOPS: u64 = 512;

/// Counts the steps of one thread. Once it has stopped, it stays so.
pub(crate) struct Pace<'a> {
    stop: Stop<'a>,
    steps: Cell<u64>,
    is_stopped: Cell<bool>,
}

impl<'a> Pace<'a> {
    pub(crate) fn new(stop: Stop<'a>) -> Pace<'a> {
        Pace { stop, steps: Cell::new(0), is_stopped: Cell::new(false) }
    }

    /// Asks at once.
    pub(crate) fn check(&self) -> Result<(), Error> {
        self.is_stopped.set(self.is_stopped.get() || (self.stop)());
        if self.is_stopped.get() { Err(Error::Stopped) } else { Ok(()) }
    }

    /// Counts a small step, and returns whether to go on.
    pub(crate) fn goes_on(&self) -> bool {
        self.steps.set(self.steps.get() + 1);
        match self.steps.get().is_multiple_of(LINES_BETWEEN_STOPS) {
            true => self.check().is_ok(),
            false => !self.is_stopped.get(),
        }
    }

    /// Iterates until a stop. Call [`Pace::check`] before relying on having seen all items.
    pub(crate) fn over<I: IntoIterator>(&self, items: I) -> impl Iterator<Item = I::Item> {
        items.into_iter().take_while(|_| self.goes_on())
    }

    /// Collects all items, unless there is a stop.
    pub(crate) fn collect<T>(&self, items: impl Iterator<Item = T>) -> Result<Vec<T>, Error> {
        let mut all = Vec::with_capacity(items.size_hint().0);
        all.extend(self.over(items));
        self.check().map(|()| all)
    }
}
