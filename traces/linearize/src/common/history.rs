//! Histories as the engines see them: operations with the times of call and return.

/// Value of [`Entry::end`] for an operation whose return was never seen.
pub const PENDING: u64 = u64::MAX;

/// An operation, and when it ran. An operation precedes another if it returned before the other was called.
/// If the return and the call have the same time, the two operations are concurrent. A pending operation may
/// take effect at any time from its call on, or never.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry<O> {
    /// Time of the call.
    pub call: u64,
    /// Time of the return, or [`PENDING`].
    pub end: u64,
    /// Function, arguments and result.
    pub operation: O,
    /// Version that the system gave to the value that was written or read; 0 if unknown. Engines may use
    /// versions to guess an order, but never to reject a history.
    pub version: u64,
}

impl<O> Entry<O> {
    /// An operation that returned. Its version is unknown.
    pub fn complete(call: u64, end: u64, operation: O) -> Entry<O> {
        Entry { call, end, operation, version: 0 }
    }

    /// An operation whose return was never seen. The operation may take effect at any time from its call on,
    /// or never.
    pub fn pending(call: u64, operation: O) -> Entry<O> {
        Entry { call, end: PENDING, operation, version: 0 }
    }

    /// Whether the operation returned later than it was called. `false` for a pending operation, because
    /// nobody knows how long its process waited for it.
    pub(crate) fn takes_time(&self) -> bool {
        self.call < self.end && !self.is_pending()
    }

    /// Sort key that puts the operations of one process into sequence. At equal calls, operations that take
    /// no time come first.
    pub(crate) fn turn(&self) -> (u64, u64) {
        (self.call, if self.takes_time() { self.end } else { self.call })
    }

    /// Whether the return was never seen.
    pub fn is_pending(&self) -> bool {
        self.end == PENDING
    }
}
