//! Bounds as a list, for protocols that learn their bounds only at run time.

use super::{BoundSet, BoundSetting, BoundSpec};

/// Bounds with their values, as a list instead of a struct. Adapters and designs declare their bounds only when they
/// have started.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct RuntimeBounds {
    specs: &'static [BoundSpec],
    values: Vec<u8>,
}

impl RuntimeBounds {
    /// Creates bounds from their descriptions and values. Leaks the descriptions, because the registry needs static ones.
    pub fn new(all: Vec<(BoundSpec, u8)>) -> RuntimeBounds {
        let (specs, values): (Vec<_>, _) = all.into_iter().unzip();
        RuntimeBounds { specs: specs.leak(), values }
    }

    /// Hides the type of a struct of bounds.
    pub(crate) fn of<B: BoundSet>(bounds: &B) -> RuntimeBounds {
        RuntimeBounds { specs: bounds.specs(), values: bounds.values() }
    }

    /// Returns the value of a bound, or 0 if there is no such bound.
    pub fn get(&self, name: &str) -> u8 {
        self.specs.iter().position(|spec| spec.name == name).map_or(0, |index| self.values[index])
    }

    /// Sets the bound with this name, if there is one.
    #[must_use]
    pub fn with(mut self, name: &str, value: u8) -> RuntimeBounds {
        if let Some(index) = self.specs.iter().position(|spec| spec.name == name) {
            self.values[index] = value;
        }
        self
    }

    /// Returns the name and value of each bound.
    pub(crate) fn settings(&self) -> Vec<(&'static str, BoundSetting)> {
        let setting = |(spec, &number): (&BoundSpec, &u8)| {
            (spec.name, BoundSetting { number, name: spec.name_of(number) })
        };
        self.specs.iter().zip(&self.values).map(setting).collect()
    }
}

impl BoundSet for RuntimeBounds {
    fn specs(&self) -> &'static [BoundSpec] {
        self.specs
    }

    fn values(&self) -> Vec<u8> {
        self.values.clone()
    }

    fn set(&mut self, index: usize, value: u8) {
        self.values[index] = value;
    }
}
