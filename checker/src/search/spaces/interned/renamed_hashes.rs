//! Caches the hashes of components under all renamings of actors, and finds the least sum of such hashes.
//!
//! Five actors have 120 renamings. Components that differ only in names have the same hashes in another order, so they
//! share one list, which then stays in the processor's cache. Whole hashes are added only for the renamings that can
//! have the least sum, according to the sums of their upper 16 bits.

use prefetch_index::prefetch_index;
use rustc_hash::FxHashMap;
use wide::i16x8;

use super::machines::actor_system_interface::Number;
use super::property_bitsets::members;
use super::symmetry::Kind;
use crate::fingerprint::Fingerprint;
use crate::search::visited::{Key, key_of};

/// Number of 16-bit values that one instruction adds.
const LANES: usize = 8;

/// The upper 16 bits of the hashes under [`LANES`] renamings. Signed, because x86-64 compares only such lanes.
type Tops = i16x8;

/// Number of [`Tops`] in a cache line.
const IN_LINE: usize = 4;

/// The key that a state shares with all its renamed forms, and the number of these forms, itself included.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct Canonical {
    pub(crate) key: Key,
    pub(crate) orbit: u32,
}

/// Says where the hashes of a component are in [`Images`].
#[derive(Clone, Copy)]
pub(crate) struct Form {
    /// Number of the list with the hashes of a component that differs from this one only in names.
    list: u32,
    /// Renaming that turns that component into this one.
    renaming: u16,
    /// Number of the component's own list of [`Tops`].
    tops: u32,
}

/// Cache of one thread for the hashes of components under all renamings.
pub(super) struct Images<'s> {
    /// Number of renamings.
    pub(super) order: usize,
    /// See [`Symmetry::products`](super::symmetry::Symmetry::products).
    products: &'s [u16],
    /// The known components, by kind and number.
    forms: Vec<Vec<Option<Form>>>,
    /// Lists of `order` hashes, end to end.
    hashes: Vec<Fingerprint>,
    /// Numbers of the lists, by some of their hashes.
    lists: FxHashMap<Fingerprint, u32>,
    tops: Vec<Tops>,
    sums: Vec<Tops>,
}

impl<'s> Images<'s> {
    /// Creates an empty cache for a system with `slots` actors, given the products of its renamings.
    pub(super) fn new(slots: usize, products: &'s [u16]) -> Self {
        let (order, (hashes, lists, tops)) = (products.len().isqrt(), Default::default());
        let forms = vec![Vec::new(); Kind::Node(slots).index() + 1];
        let sums = vec![Tops::default(); order.div_ceil(LANES)];
        Images { order, products, forms, hashes, lists, tops, sums }
    }

    #[inline]
    pub(super) fn form(&self, kind: Kind, number: Number) -> Option<Form> {
        *self.forms[kind.index()].get(number as usize)?
    }

    /// Prefetches what [`Images::canonical`] reads first of a component.
    #[inline]
    pub(super) fn prefetch(&self, form: Form) {
        let width = self.sums.len();
        for line in 0..=width / IN_LINE {
            prefetch_index(&self.tops, form.tops as usize * width + line * IN_LINE);
        }
    }

    /// Iterates over the hashes of a component, one for each renaming.
    pub(super) fn of(&self, form: Form) -> impl Iterator<Item = Fingerprint> {
        (0..self.order).map(move |renaming| self.hash(form, renaming))
    }

    #[inline]
    fn hash(&self, form: Form, renaming: usize) -> Fingerprint {
        let both = self.products[usize::from(form.renaming) * self.order + renaming];
        self.hashes[form.list as usize * self.order + usize::from(both)]
    }

    /// Adds a component whose hash without renaming is `own`. Calls `all` for its other hashes only if none of its
    /// renamed forms is known.
    pub(super) fn learn(
        &mut self,
        component: (Kind, Number),
        own: Fingerprint,
        all: impl FnOnce() -> Vec<Fingerprint>,
    ) -> Form {
        if !self.lists.contains_key(&own) {
            let all = all();
            self.add_list(&all, &all);
        }
        self.add_form(component, self.lists[&own], own)
    }

    /// Adds a component with all its hashes, which takes less memory than [`Images::learn`].
    pub(super) fn learn_all(&mut self, component: (Kind, Number), all: &[Fingerprint]) -> Form {
        let least = all.iter().copied().fold(Fingerprint::MAX, Ord::min);
        if !self.lists.contains_key(&least) {
            self.add_list(all, &[least]);
        }
        self.add_form(component, self.lists[&least], all[0])
    }

    fn add_list(&mut self, hashes: &[Fingerprint], keys: &[Fingerprint]) {
        let list = (self.hashes.len() / self.order) as u32;
        self.lists.extend(keys.iter().map(|key| (*key, list)));
        self.hashes.extend_from_slice(hashes);
    }

    fn add_form(&mut self, (kind, number): (Kind, Number), list: u32, own: Fingerprint) -> Form {
        let hashes = &self.hashes[list as usize * self.order..][..self.order];
        let renaming = hashes.iter().position(|hash| *hash == own);
        let renaming = renaming.expect("renamed forms have the same hashes") as u16;
        let form = Form { list, renaming, tops: (self.tops.len() / self.sums.len()) as u32 };
        for first in (0..self.order).step_by(LANES) {
            // Spare lanes repeat the last one, so that they do not change the least sum.
            let mut tops = [0; LANES];
            for (lane, top) in tops.iter_mut().enumerate() {
                *top = (self.hash(form, (first + lane).min(self.order - 1)) >> 112) as i16;
            }
            self.tops.push(Tops::from_array(tops));
        }
        let (forms, index) = (&mut self.forms[kind.index()], number as usize);
        forms.resize(forms.len().max(index + 1), None);
        *forms[index].insert(form)
    }

    /// Adds the hashes of some components for each renaming. The least sum is their key.
    pub(super) fn canonical(&mut self, forms: &[Form]) -> Canonical {
        let (width, mut lowest) = (self.sums.len(), Tops::splat(i16::MAX));
        for (index, sums) in self.sums.iter_mut().enumerate() {
            // Beginning at `MIN` gives signed sums the order of unsigned ones.
            let mut sum = Tops::splat(i16::MIN);
            for form in forms {
                sum += self.tops[form.tops as usize * width + index];
            }
            (*sums, lowest) = (sum, lowest.min(sum));
        }
        // The lower bits carry less than this into a sum, which can wrap around because of it.
        let carry = forms.len() as i16;
        let limit = Tops::splat(lowest.reduce_min().saturating_add(2 * carry));
        let (mut least, mut same) = (Fingerprint::MAX, 0);
        // One word for many renamings spares branches that the processor cannot predict.
        for (word, sums) in self.sums.chunks(64 / LANES).enumerate() {
            let mut near = u64::MAX >> (64 * (word + 1)).saturating_sub(self.order);
            for (index, sum) in sums.iter().enumerate() {
                let far = (*sum + Tops::splat(carry)).simd_gt(limit).to_bitmask();
                near &= !((far as u64) << (index * LANES));
            }
            for bit in members(near) {
                let mut sum: Fingerprint = 0;
                for form in forms {
                    sum = sum.wrapping_add(self.hash(*form, 64 * word + bit));
                }
                same = if sum < least { 1 } else { same + u32::from(sum == least) };
                least = least.min(sum);
            }
        }
        Canonical { key: key_of(least), orbit: self.order as u32 / same }
    }
}

#[cfg(test)]
mod tests {
    use super::super::symmetry::products;
    use super::*;
    use crate::fingerprint::fingerprint;
    use crate::system::renaming::renamings;

    /// A component is a list of actors. With few distinct upper bits, most sums are close together or wrap around.
    #[test]
    fn keys_and_orbits_are_those_of_adding_all_hashes() {
        for (actors, upper_bits) in [(2, 2), (3, 1), (4, 3), (5, 2), (5, 16)] {
            let all = renamings(&Vec::from_iter(0..actors), actors);
            let (products, mut random) = (products(&all), fastrand::Rng::with_seed(1));
            let mut images = Images::new(actors, &products);
            for _ in 0..300 {
                let (mut forms, mut sums) = (Vec::new(), vec![0_u128; all.len()]);
                for number in 0..random.u32(1..8) {
                    let named = Vec::from_iter((0..random.u8(..4)).map(|_| random.usize(..actors)));
                    let hashes = Vec::from_iter(all.iter().map(|by| {
                        let hash = fingerprint(&Vec::from_iter(named.iter().map(|at| by[*at])));
                        (hash as i128 >> (16 - upper_bits)) as u128
                    }));
                    sums.iter_mut()
                        .zip(&hashes)
                        .for_each(|(sum, one)| *sum = sum.wrapping_add(*one));
                    forms.push(match random.bool() {
                        true => images.learn((Kind::Local, number), hashes[0], || hashes.clone()),
                        false => images.learn_all((Kind::Node(0), number), &hashes),
                    });
                }
                sums.sort_unstable();
                sums.dedup();
                let expected = Canonical { key: key_of(sums[0]), orbit: sums.len() as u32 };
                assert_eq!(images.canonical(&forms), expected);
            }
        }
    }
}
