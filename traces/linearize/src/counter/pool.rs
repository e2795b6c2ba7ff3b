//! The pending additions of a counter, and the ways in which they can make up a difference between counts.

use std::collections::BTreeMap;
use std::rc::Rc;

use super::operations::{Addition, Sums};

/// Maximum number of different amounts. The recursion has a level for each, and must not exhaust the stack.
const MOST_AMOUNTS: usize = 1024;

/// Steps in which to find one way to make up a difference, besides one for each amount. Subset sum is hard, so the
/// search gives up early, and tries again with more effort.
const STEPS_OF_WAY: usize = 64;

/// For each class, how many of its additions have taken effect. These are the ones that were called first.
pub(super) type Used = Rc<[i64]>;

/// The classes by their amounts, the least first.
pub(super) struct Pool(Vec<Class>);

/// The pending additions of one amount.
struct Class {
    amount: i64,
    called: Sums,
    places: Vec<u32>,
}

impl Pool {
    pub(super) fn exact(pending: &[Addition]) -> Option<Pool> {
        Some(Pool::in_units(pending, |amount| amount)).filter(|pool| pool.0.len() <= MOST_AMOUNTS)
    }

    /// Splits the additions into equal parts. That allows more orders, but only one way for each difference.
    pub(super) fn divisible(pending: &[Addition]) -> Pool {
        let unit = pending.iter().fold(0, |unit, one| common_divisor(one.amount.abs(), unit));
        Pool::in_units(pending, |amount| unit * amount.signum())
    }

    fn in_units(pending: &[Addition], unit_of: impl Fn(i64) -> i64) -> Pool {
        let mut classes = BTreeMap::<_, Vec<_>>::new();
        for one in pending {
            classes.entry(unit_of(one.amount)).or_default().push(one);
        }
        let class = |(amount, members): (i64, Vec<&Addition>)| Class {
            amount,
            called: Sums::new(members.iter().map(|one| (one.call, one.amount / amount))),
            places: members.iter().map(|one| one.place).collect(),
        };
        Pool(classes.into_iter().map(class).collect())
    }

    pub(super) fn unused(&self) -> Used {
        vec![0; self.0.len()].into()
    }

    /// Returns the sum of the used amounts without their signs.
    pub(super) fn cost(&self, used: &[i64]) -> i64 {
        self.0.iter().zip(used).map(|(class, used)| class.amount.abs() * used).sum()
    }

    /// Iterates over the additions of an exact pool that only `after` has.
    pub(super) fn between(&self, before: &[i64], after: &[i64]) -> impl Iterator<Item = u32> {
        let ranges = before.iter().zip(after).map(|(from, to)| *from as usize..*to as usize);
        self.0.iter().zip(ranges).flat_map(|(class, range)| &class.places[range]).copied()
    }

    /// Finds at most `most` ways in which further additions, called by `time`, sum to a difference other than 0.
    pub(super) fn ways(&self, used: &[i64], difference: i64, time: u64, most: usize) -> Ways {
        let offer = |(index, class): (usize, &Class)| Offer {
            class: index,
            amount: class.amount * difference.signum(),
            left: class.called.until(time) - used[index],
        };
        let mut offers =
            Vec::from_iter(self.0.iter().enumerate().map(offer).filter(|one| one.left > 0));
        // Large amounts come first, because small ones fit more of the later differences.
        offers.sort_unstable_by_key(|one| (one.amount > 0, -one.amount.abs()));
        if matches!(&offers[..], [back, forth] if back.amount == -forth.amount) {
            // They would only cancel each other.
            offers.remove(0);
        }
        let steps = most * (STEPS_OF_WAY + offers.len());
        let mut ways = Ways { found: Vec::new(), is_cut: false, most, steps };
        let supply = offers.iter().map(Offer::supply).sum();
        ways.extend(&mut used.to_vec(), &offers, difference.abs(), supply);
        ways
    }
}

fn common_divisor(one: i64, other: i64) -> i64 {
    if other == 0 { one } else { common_divisor(other, one % other) }
}

/// What a class can still add. A positive amount has the sign of the difference.
struct Offer {
    class: usize,
    amount: i64,
    left: i64,
}

impl Offer {
    fn supply(&self) -> i64 {
        self.amount.max(0) * self.left
    }
}

/// The combinations of pending additions that make up one difference, as far as they were found.
pub(super) struct Ways {
    pub found: Vec<Used>,
    /// Whether there may be others.
    pub is_cut: bool,
    most: usize,
    steps: usize,
}

impl Ways {
    /// Adds the ways in which the offers, which can add at most `supply`, make up `rest`.
    fn extend(&mut self, used: &mut [i64], offers: &[Offer], rest: i64, supply: i64) {
        if rest == 0 {
            return self.found.push(Used::from(&*used));
        }
        let [offer, others @ ..] = offers else { return };
        let supply = supply - offer.supply();
        let most = if offer.amount > 0 { offer.left.min(rest / offer.amount) } else { offer.left };
        for attempt in 0..=most {
            // Each attempt leaves more to the other offers.
            let number = if offer.amount > 0 { most - attempt } else { attempt };
            let rest = rest - number * offer.amount;
            if rest > supply {
                return;
            }
            if self.steps == 0 || self.found.len() == self.most {
                self.is_cut = true;
                return;
            }
            self.steps -= 1;
            used[offer.class] += number;
            self.extend(used, others, rest, supply);
            used[offer.class] -= number;
        }
    }
}
