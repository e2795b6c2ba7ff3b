//! The latest moments of free play, so that a request need not send and execute its whole path.

use std::collections::VecDeque;
use std::sync::{Mutex, MutexGuard, PoisonError};

use crate::trace::Played;
use crate::{Problem, Subject};

/// Enough for the moves that a player can undo.
const MOST_STORED: usize = 64;

#[derive(Default)]
pub(super) struct StoredGames(Mutex<VecDeque<(String, Subject, Played)>>);

impl StoredGames {
    pub(super) fn store(&self, handle: &str, subject: &Subject, played: Played) {
        let mut all = self.all();
        all.retain(|(known, ..)| known != handle);
        all.push_front((handle.to_owned(), subject.clone(), played));
        all.truncate(MOST_STORED);
    }

    pub(super) fn find(&self, handle: &str, subject: &Subject) -> Result<Played, Problem> {
        let all = self.all();
        let found = all.iter().find(|(known, of, _)| known == handle && of == subject);
        let played = found.map(|(.., played)| played.clone());
        played.ok_or_else(|| Problem::unknown("moment of a game", handle, []))
    }

    fn all(&self) -> MutexGuard<'_, VecDeque<(String, Subject, Played)>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
