//! Finds out whether a known set-state has all local states and messages of another.

use smallvec::SmallVec;

use super::sets::{Row, is_subset};
use super::shared::Shared;
use crate::search::spaces::interned::machines::actor_system_interface::Number;
use crate::search::spaces::interned::tables::memo::MemoView;
use crate::search::spaces::interned::verification::renamed_transitions::Item;

/// Rows in a trie, with a level for each column.
#[derive(Default)]
pub(super) struct Trie<'s> {
    /// The signature of each branch, apart from it, because most branches are ruled out by this alone.
    signatures: SmallVec<u64, 2>,
    branches: Vec<(&'s [Number], Trie<'s>)>,
}

impl<'s> Trie<'s> {
    pub(super) fn insert(&mut self, shared: &'s Shared<'s>, row: &Row) {
        let mut trie = self;
        for (column, &set) in row.iter().enumerate() {
            let sets = shared.sets(column);
            let (elements, branches) = (sets.get(set), &mut trie.branches);
            let known = branches.iter().rposition(|(known, _)| std::ptr::eq(*known, elements));
            let place = known.unwrap_or_else(|| {
                // Most nodes have a single branch.
                branches.reserve_exact(usize::from(branches.is_empty()));
                branches.push((elements, Trie::default()));
                trie.signatures.push(sets.facts(set).signature);
                branches.len() - 1
            });
            trie = &mut branches[place].1;
        }
    }

    /// Whether some row contains `row` in each column. With `strictly`, it must also differ.
    pub(super) fn covers(&self, shared: &Shared<'_>, row: &Row, strictly: bool) -> bool {
        let column = |(column, set): (usize, &Number)| {
            (shared.sets(column).facts(*set).signature, shared.sets(column).get(*set))
        };
        self.covers_rest(&row.iter().enumerate().map(column).collect::<SmallVec<_, 10>>(), strictly)
    }

    fn covers_rest(&self, columns: &[(u64, &[Number])], strictly: bool) -> bool {
        let Some((&(signature, part), rest)) = columns.split_first() else { return !strictly };
        self.signatures.iter().zip(&self.branches).rev().any(|(known, (whole, below))| {
            signature & !known == 0
                && is_subset(part, whole)
                && below.covers_rest(rest, strictly && part.len() == whole.len())
        })
    }
}

/// One thread's view of the renamed sets.
pub(super) struct Renamer<'s> {
    shared: &'s Shared<'s>,
    known: [MemoView<'s>; 2],
}

impl<'s> Renamer<'s> {
    pub(super) fn new(shared: &'s Shared<'s>) -> Self {
        Renamer { shared, known: shared.renamed_sets.each_ref().map(|memo| memo.view()) }
    }

    pub(super) fn renamed(&mut self, row: &Row, renaming: usize) -> Row {
        let shared = self.shared;
        let mut renamed = row.clone();
        let Some(symmetry) = shared.space.symmetry.as_ref().filter(|_| renaming != 0) else {
            return renamed;
        };
        for (column, &set) in row.iter().enumerate() {
            let (slot, kind) = (column / 2, column % 2);
            let (sets, item) = (shared.sets(column), [Item::Local, Item::Message][kind]);
            let rename = || sets.number(shared.renamed(item, sets.get(set), renaming));
            renamed[2 * symmetry.renamings[renaming][slot] + kind] =
                self.known[kind].get_or(renaming as Number, set, rename);
        }
        renamed
    }
}
