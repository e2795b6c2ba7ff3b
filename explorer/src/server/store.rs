//! Keeps the latest traces, recordings or moments of games, so that a page can refer to one by its handle.

use std::sync::{Mutex, MutexGuard, PoisonError};

use super::handles;
use crate::Problem;

/// The latest items of one kind. When there are too many, the oldest are forgotten.
pub(super) struct Store<T> {
    /// Name of the kind, for the error about an unknown handle.
    what: &'static str,
    is_overfull: fn(&[Stored<T>]) -> bool,
    /// The items, from the oldest to the newest.
    items: Mutex<Vec<Stored<T>>>,
}

/// An item of a [`Store`].
pub(super) struct Stored<T> {
    pub(super) item: T,
    handle: String,
    is_permanent: bool,
}

impl<T: Clone> Store<T> {
    pub(super) fn new(what: &'static str, is_overfull: fn(&[Stored<T>]) -> bool) -> Store<T> {
        Store { what, is_overfull, items: Mutex::default() }
    }

    /// Stores an item, and returns a new handle for it.
    pub(super) fn store(&self, item: T) -> String {
        let handle = handles::new();
        self.store_as(&handle, item);
        handle
    }

    /// Stores an item in place of any other with this handle. It is kept even if it alone is too much.
    pub(super) fn store_as(&self, handle: &str, item: T) {
        let mut items = self.items();
        items.retain(|known| known.handle != handle);
        items.push(Stored { item, handle: handle.to_owned(), is_permanent: false });
        while (self.is_overfull)(&items)
            && let Some(oldest) = items[..items.len() - 1].iter().position(|one| !one.is_permanent)
        {
            items.remove(oldest);
        }
    }

    /// Stores an item that is never forgotten, because links to it must stay valid. Returns its handle.
    pub(super) fn store_forever(&self, item: T) -> String {
        let handle = handles::new();
        self.items().push(Stored { item, handle: handle.clone(), is_permanent: true });
        handle
    }

    pub(super) fn find(&self, handle: &str) -> Result<T, Problem> {
        let found =
            self.items().iter().find(|one| one.handle == handle).map(|one| one.item.clone());
        found.ok_or_else(|| self.unknown(handle))
    }

    /// Returns the error for a handle that names no item.
    pub(super) fn unknown(&self, handle: &str) -> Problem {
        Problem::unknown(self.what, handle, [])
    }

    fn items(&self) -> MutexGuard<'_, Vec<Stored<T>>> {
        self.items.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_items_are_forgotten_but_not_the_newest_or_a_permanent_one() {
        let store =
            Store::<u32>::new("number", |all| all.iter().map(|one| one.item).sum::<u32>() > 10);
        let mut handles = vec![store.store_forever(1), store.store(4), store.store(5)];
        let kept =
            |handles: &[String]| Vec::from_iter(handles.iter().flat_map(|one| store.find(one)));
        assert_eq!(kept(&handles), [1, 4, 5]);
        handles.push(store.store(2));
        assert_eq!(kept(&handles), [1, 5, 2]);
        handles.push(store.store(20));
        assert_eq!(kept(&handles), [1, 20]);
    }
}
