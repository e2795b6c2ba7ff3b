//! Lets long loops ask now and then whether to stop.

use std::cell::Cell;

/// Number of small steps between two questions whether to stop.
pub const STEPS_BETWEEN_STOPS: u64 = 512;

/// The work was stopped before its end.
#[derive(Debug)]
#[non_exhaustive]
pub struct Stopped;

/// Counts the steps of one thread. Once it has stopped, it stays so.
pub struct Pace<'a> {
    stop: &'a dyn Fn() -> bool,
    steps: Cell<u64>,
    is_stopped: Cell<bool>,
}

impl<'a> Pace<'a> {
    /// Begins to count.
    pub fn new(stop: &'a dyn Fn() -> bool) -> Pace<'a> {
        Pace { stop, steps: Cell::new(0), is_stopped: Cell::new(false) }
    }

    /// Asks at once.
    ///
    /// # Errors
    /// The work has to stop.
    pub fn check(&self) -> Result<(), Stopped> {
        self.is_stopped.set(self.is_stopped.get() || (self.stop)());
        if self.is_stopped.get() { Err(Stopped) } else { Ok(()) }
    }

    /// Whether a loop was ended early.
    pub fn is_stopped(&self) -> bool {
        self.is_stopped.get()
    }

    /// Counts a small step, and returns whether to go on.
    #[inline]
    pub fn goes_on(&self) -> bool {
        match self.steps.replace(self.steps.get() + 1).is_multiple_of(STEPS_BETWEEN_STOPS) {
            true => self.check().is_ok(),
            false => !self.is_stopped.get(),
        }
    }

    /// Iterates until a stop. Call [`Pace::check`] before relying on having seen all items.
    pub fn over<I: IntoIterator>(&self, items: I) -> impl Iterator<Item = I::Item> {
        items.into_iter().take_while(|_| self.goes_on())
    }

    /// Collects all items.
    ///
    /// # Errors
    /// The work has to stop.
    pub fn collect<T>(&self, items: impl Iterator<Item = T>) -> Result<Vec<T>, Stopped> {
        let mut all = Vec::with_capacity(items.size_hint().0);
        all.extend(self.over(items));
        self.check().map(|()| all)
    }
}
