//! Bounds that a protocol has gained after its struct of bounds was released.

use std::sync::{Mutex, PoisonError};

use super::{BoundSet, BoundSetting, BoundSpec};

/// Values of further bounds, from a second struct of [`bounds!`](crate::bounds) that the protocol keeps private. See
/// [`Describe::added_bounds`](crate::Describe::added_bounds).
#[derive(Clone, Debug, Default)]
pub struct AddedBounds {
    specs: &'static [BoundSpec],
    values: Vec<u8>,
}

impl AddedBounds {
    /// Hides the type of a struct of bounds.
    pub fn of<B: BoundSet>(bounds: &B) -> AddedBounds {
        AddedBounds { specs: B::SPECS, values: bounds.values() }
    }

    /// Creates bounds that are known only at run time, with a value for each description.
    #[doc(hidden)]
    pub fn listed(specs: &'static [BoundSpec], values: Vec<u8>) -> AddedBounds {
        AddedBounds { specs, values }
    }

    /// Returns the values, in the order of their descriptions.
    #[doc(hidden)]
    pub fn values(&self) -> &[u8] {
        &self.values
    }

    /// Returns the values as the struct that [`AddedBounds::of`] was called with.
    ///
    /// # Panics
    /// If `B` has other bounds.
    pub fn get<B: BoundSet>(&self) -> B {
        assert_eq!(self.specs, B::SPECS, "added bounds are read as another struct");
        let mut bounds = B::default();
        self.values.iter().enumerate().for_each(|(index, value)| bounds.set(index, *value));
        bounds
    }
}

/// The bound that users can set to 0 in every protocol, to keep obsolete messages.
pub(crate) const PURGE: &str = "purge";

/// The bound that users can set to 1 in every protocol, for a system
/// [with unbounded faults](checker::system::System::with_unbounded_faults).
pub const UNBOUNDED_FAULTS: &str = "unbounded-faults";

/// All bounds of an instance. Indices count those of the released struct first.
#[derive(Clone)]
pub(crate) struct AllBounds<B> {
    pub(crate) released: B,
    pub(crate) added: AddedBounds,
    /// Whether [`PURGE`] is 0, in a protocol that has no such bound.
    pub(crate) keeps_obsolete: bool,
    /// Whether [`UNBOUNDED_FAULTS`] is 1.
    pub(crate) is_unbounded: bool,
}

impl<B: BoundSet> AllBounds<B> {
    pub(crate) fn new(released: B, added: AddedBounds) -> Self {
        AllBounds { released, added, keeps_obsolete: false, is_unbounded: false }
    }

    pub(crate) fn specs(&self) -> &'static [BoundSpec] {
        joined(B::SPECS, self.added.specs)
    }

    pub(crate) fn set(&mut self, index: usize, value: u8) {
        match index.checked_sub(B::SPECS.len()) {
            None => self.released.set(index, value),
            Some(index) => self.added.values[index] = value,
        }
    }

    /// Returns the name and value of each bound.
    pub(crate) fn named_settings(&self) -> Vec<(&'static str, BoundSetting)> {
        let mut all =
            named(self.specs(), [&self.released.values()[..], &self.added.values].concat());
        all.extend(self.keeps_obsolete.then_some((PURGE, BoundSetting { number: 0, name: None })));
        all.extend(
            self.is_unbounded.then_some((UNBOUNDED_FAULTS, BoundSetting { number: 1, name: None })),
        );
        all
    }
}

fn named(specs: &[BoundSpec], values: Vec<u8>) -> Vec<(&'static str, BoundSetting)> {
    let settings = specs.iter().zip(values);
    settings
        .map(|(spec, number)| (spec.name, BoundSetting { number, name: spec.name_of(number) }))
        .collect()
}

/// Joins two lists. `Listed::bounds` has to return a static list, so each distinct result is leaked once.
fn joined(released: &'static [BoundSpec], added: &[BoundSpec]) -> &'static [BoundSpec] {
    static KNOWN: Mutex<Vec<&[BoundSpec]>> = Mutex::new(Vec::new());
    if added.is_empty() {
        return released;
    }
    let all = [released, added].concat();
    let mut known = KNOWN.lock().unwrap_or_else(PoisonError::into_inner);
    known.iter().copied().find(|specs| **specs == all).unwrap_or_else(|| {
        let all = &*all.leak();
        known.push(all);
        all
    })
}
