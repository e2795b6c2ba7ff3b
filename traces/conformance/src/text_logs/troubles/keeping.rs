//! Keeps the troubles of one log that may explain a change of roles, so that a flood needs no memory.

use crate::lines::trouble::{Trouble, Weight};

/// Greatest number of troubles between two changes of roles. A report quotes only a few of them.
const MOST: usize = 48;

/// The troubles of one log that were kept so far.
#[derive(Default)]
pub(crate) struct Kept {
    troubles: Vec<Trouble>,
    /// Number of those before the latest change of roles.
    settled: usize,
    /// The latest one, which the next line may continue.
    open: Option<Trouble>,
}

impl Kept {
    pub(crate) fn add(&mut self, trouble: Trouble) {
        match &mut self.open {
            Some(head) if is_continued(head, &trouble) => append(head, trouble),
            _ => {
                self.close();
                self.open = Some(trouble);
            }
        }
    }

    pub(crate) fn note_change_of_roles(&mut self) {
        self.close();
        self.settled = self.troubles.len();
    }

    pub(crate) fn finish(mut self) -> Vec<Trouble> {
        self.close();
        self.troubles
    }

    /// Keeps the first and the last line of each kind. Among too many kinds, the oldest of the lightest goes.
    fn close(&mut self) {
        let Some(new) = self.open.take() else { return };
        let kind = |one: &Trouble| (one.fingerprint, one.weight, one.problem, one.owner, one.group);
        let recent = || self.troubles.iter().enumerate().skip(self.settled);
        let last_repeat = recent().filter(|(_, old)| kind(old) == kind(&new)).nth(1);
        let is_full = recent().len() >= MOST;
        let lightest = || recent().min_by_key(|(_, old)| old.weight).filter(|_| is_full);
        if let Some((index, _)) = last_repeat.or_else(lightest) {
            self.troubles.remove(index);
        }
        self.troubles.push(new);
    }
}

/// Java writes an exception below its message. A panic has nothing to do with the line above it.
fn is_continued(head: &Trouble, next: &Trouble) -> bool {
    head.has_own_time()
        && !next.has_own_time()
        && next.weight < Weight::Fatal
        && next.place.line.checked_sub(1) == Some(head.place.line)
}

fn append(head: &mut Trouble, exception: Trouble) {
    head.text = format!("{}: {}", head.text.trim_end_matches([':', ' ']), exception.text);
    head.fingerprint = head.fingerprint.rotate_left(1) ^ exception.fingerprint;
    if head.weight != Weight::Alarm {
        head.problem = exception.problem.or(head.problem);
    }
    if head.weight < Weight::Cause {
        head.weight = exception.weight;
    }
}
