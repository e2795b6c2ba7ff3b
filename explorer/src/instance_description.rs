//! Description of the instance that a path belongs to: protocol, scope, bounds and bug.

use std::collections::BTreeMap;

use registry::{
    EventView, Instance, Listed, PropertyInfo, Request, RequestError, SavedBound,
    SavedCounterexample, find, instance_with_property,
};
use serde::{Deserialize, Serialize};

use crate::Problem;

/// All protocols that the program knows.
pub type Registry = &'static [&'static dyn Listed];

/// The event of one step, in the form in which a saved counterexample stores it.
pub type Action = EventView;

/// Names a finite instance of a protocol: everything that is needed to build it again.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Subject {
    /// Name of the protocol.
    pub protocol: String,
    /// Name of the scope. `None` means the scope of the bug or, without a bug, `default`.
    #[serde(default)]
    pub scope: Option<String>,
    /// Bounds whose values differ from those of the scope.
    #[serde(default)]
    pub set: BTreeMap<String, SavedBound>,
    /// Name of the seeded bug that is switched on.
    #[serde(default)]
    pub bug: Option<String>,
}

impl Subject {
    /// Builds the instance.
    ///
    /// # Errors
    /// A name does not exist, or a bound has a value that is not allowed.
    pub fn instance(&self, registry: Registry) -> Result<Box<dyn Instance>, Problem> {
        self.instance_with(registry, None)
    }

    /// Builds the instance for a path that shows `property`, which may be one of the protocol's questions.
    pub(crate) fn instance_with(
        &self,
        registry: Registry,
        property: Option<&str>,
    ) -> Result<Box<dyn Instance>, Problem> {
        self.build(registry, |protocol, request| {
            instance_with_property(protocol, request, property)
        })
    }

    /// Builds the instance with a function that chooses its properties.
    pub(crate) fn build(
        &self,
        registry: Registry,
        create: impl Fn(&'static dyn Listed, &Request) -> Result<Box<dyn Instance>, RequestError>,
    ) -> Result<Box<dyn Instance>, Problem> {
        let instance = || create(find(registry, &self.protocol)?, &self.request());
        // Panics are caught, because the script of a scope may panic with bounds that it was not
        // written for.
        let built = checker::search::guarded(instance)
            .map_err(|error| Problem::Panicked(error.to_string()))?;
        Ok(built?)
    }

    pub(crate) fn request(&self) -> Request {
        let set = self.set.iter().map(|(name, value)| (name.clone(), value.to_string()));
        Request { scope: self.scope.clone(), set: set.collect(), bug: self.bug.clone() }
    }

    /// Describes an instance as briefly as possible: lists only the bounds that differ from those of the
    /// scope.
    pub fn of(registry: Registry, instance: &dyn Instance) -> Subject {
        let scopes = find(registry, instance.protocol()).map(|listed| listed.scopes());
        let scope = scopes.iter().flatten().find(|scope| scope.name == instance.scope());
        let is_usual = |pair: &(&'static str, registry::BoundSetting)| {
            scope.is_some_and(|scope| scope.bounds.contains(pair))
        };
        let bounds = instance.bounds().into_iter().filter(|pair| !is_usual(pair));
        Subject {
            protocol: instance.protocol().to_owned(),
            scope: Some(instance.scope().to_owned()),
            set: bounds.map(|(name, value)| (name.to_owned(), value.into())).collect(),
            bug: instance.bug().map(|bug| bug.name.to_owned()),
        }
    }

    /// Returns the description of the instance to which a saved counterexample belongs.
    pub fn of_saved(saved: &SavedCounterexample) -> Subject {
        Subject {
            protocol: saved.protocol.clone(),
            scope: Some(saved.scope.clone()),
            set: saved.bounds.clone(),
            bug: saved.bug.clone(),
        }
    }
}

/// Finds the property with this name.
pub(crate) fn property(instance: &dyn Instance, name: &str) -> Result<PropertyInfo, Problem> {
    let properties = instance.properties();
    let found = properties.iter().find(|property| property.name == name).copied();
    found.ok_or_else(|| Problem::unknown("property", name, properties.iter().map(|p| p.name)))
}
