//! Plan of a search: the options, and the settings for programs written for stateright. Callers can change
//! these settings only through methods that have the same names as in stateright.

use std::ops::Deref;

use stateright::{Expectation, HasDiscoveries};

use super::options::Options;

/// Options of a search, and settings that depend on the model.
#[derive(Clone, Debug)]
pub(crate) struct Plan {
    pub(crate) options: Options,
    /// Properties that have to be shown (an `always` violated, a `sometimes` satisfied) to end the search.
    pub(crate) finish: Finish,
    /// Kind of each property, by index.
    pub(crate) expectations: Vec<Expectation>,
    /// Depth (number of steps from an initial state) at which the search stops: states at this depth are
    /// counted, but neither judged nor expanded.
    pub(crate) first_unjudged_depth: Option<u32>,
}

impl Deref for Plan {
    type Target = Options;

    fn deref(&self) -> &Options {
        &self.options
    }
}

impl Plan {
    /// Creates a plan from options, which also decide when the search ends. `expectations` has the kind of
    /// each property.
    pub(crate) fn of(options: &Options, expectations: Vec<Expectation>) -> Plan {
        let finish = Finish::of(options, &expectations);
        Plan { options: options.clone(), finish, expectations, first_unjudged_depth: None }
    }

    /// Replaces the condition for the end of the search by `found`, a condition of stateright, unless the
    /// options say to keep going. Also sets `first_unjudged_depth`.
    pub(crate) fn ending(
        self,
        found: &HasDiscoveries,
        first_unjudged_depth: Option<u32>,
        properties: &[(&'static str, Expectation)],
    ) -> Plan {
        let finish = match self.options.keep_going {
            true => self.finish,
            false => Finish::when(found, properties),
        };
        Plan { finish, first_unjudged_depth, ..self }
    }

    /// Whether a limit on depth or on distinct states ends the search, even if the model has infinitely many states.
    pub(crate) fn is_bounded(&self) -> bool {
        self.first_unjudged_depth.or(self.limits.depth).is_some() || self.limits.states.is_some()
    }

    /// Returns for each property whether it is judged in single states. An `eventually` is not: `eventually.rs` judges
    /// it after the search.
    pub(crate) fn judged(&self) -> Vec<bool> {
        self.expectations.iter().map(|of| *of != Expectation::Eventually).collect()
    }

    /// Returns for each property whether it is judged in states that are `level` steps from an initial state.
    pub(crate) fn judged_at(&self, level: u32) -> Vec<bool> {
        match self.first_unjudged_depth {
            Some(unjudged) if level >= unjudged => vec![false; self.expectations.len()],
            _ => self.judged(),
        }
    }

    /// Returns for each property whether it is judged in this level, and has no state in `shown` yet.
    pub(crate) fn wanted_at<K>(&self, level: u32, shown: &[Option<K>]) -> Vec<bool> {
        let judged = self.judged_at(level).into_iter().zip(shown);
        judged.map(|(is, shown)| is && shown.is_none()).collect()
    }
}

/// Condition for the end of a search: some properties are listed by their indices, and one of them, or all of
/// them, must have been shown (an `always` violated, a `sometimes` satisfied).
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Finish {
    /// One of the listed properties has been shown. If the list is empty, the condition is never fulfilled.
    AnyOf(Vec<usize>),
    /// All listed properties have been shown.
    AllOf(Vec<usize>),
}

impl Finish {
    fn of(options: &Options, expectations: &[Expectation]) -> Finish {
        let always = |index: &usize| expectations[*index] == Expectation::Always;
        match options.until_all_shown {
            true if !expectations.is_empty() => Finish::AllOf((0..expectations.len()).collect()),
            false if !options.keep_going => {
                Finish::AnyOf((0..expectations.len()).filter(always).collect())
            }
            _ => Finish::AnyOf(Vec::new()),
        }
    }

    /// Converts stateright's condition for the end of a search. `of` has the name and the kind of each
    /// property.
    pub(crate) fn when(found: &HasDiscoveries, of: &[(&'static str, Expectation)]) -> Finish {
        let those = |wanted: &dyn Fn(&str, &Expectation) -> bool| -> Vec<usize> {
            let numbered = of.iter().enumerate();
            numbered.filter(|(_, (name, is))| wanted(name, is)).map(|(index, _)| index).collect()
        };
        let is_failure = |_: &str, is: &Expectation| is.discovery_is_failure();
        match found {
            HasDiscoveries::All if of.is_empty() => Finish::AnyOf(Vec::new()),
            HasDiscoveries::All => Finish::AllOf(those(&|_, _| true)),
            HasDiscoveries::Any => Finish::AnyOf(those(&|_, _| true)),
            HasDiscoveries::AnyFailures => Finish::AnyOf(those(&is_failure)),
            HasDiscoveries::AllFailures => Finish::AllOf(those(&is_failure)),
            HasDiscoveries::AnyOf(names) => Finish::AnyOf(those(&|name, _| names.contains(name))),
            HasDiscoveries::AllOf(names) => {
                let exists = |name: &&str| of.iter().any(|(known, _)| known == name);
                match names.iter().all(exists) {
                    true => Finish::AllOf(those(&|name, _| names.contains(name))),
                    false => Finish::AnyOf(Vec::new()),
                }
            }
        }
    }

    /// Whether the condition is fulfilled. `is_shown` tells whether the property with an index has been shown
    /// (an `always` violated, a `sometimes` satisfied).
    pub(crate) fn is_met(&self, is_shown: impl Fn(usize) -> bool) -> bool {
        match self {
            Finish::AnyOf(these) => these.iter().any(|index| is_shown(*index)),
            Finish::AllOf(these) => these.iter().all(|index| is_shown(*index)),
        }
    }

    /// Returns the number of the random walk that has fulfilled the condition, or `None` if it is not
    /// fulfilled yet. `when` returns, for the index of a property, the number of the first walk that has
    /// shown the property (violated an `always` or satisfied a `sometimes`).
    pub(crate) fn last(&self, when: impl Fn(usize) -> Option<u64>) -> Option<u64> {
        match self {
            Finish::AnyOf(these) => these.iter().filter_map(|index| when(*index)).min(),
            Finish::AllOf(these) => {
                let all: Option<Vec<u64>> = these.iter().map(|index| when(*index)).collect();
                all.map(|all| all.into_iter().max().unwrap_or(0))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    const PROPERTIES: [(&str, Expectation); 3] = [
        ("safe", Expectation::Always),
        ("possible", Expectation::Sometimes),
        ("live", Expectation::Eventually),
    ];

    fn is_met(found: &HasDiscoveries, shown: &[usize]) -> bool {
        Finish::when(found, &PROPERTIES).is_met(|index| shown.contains(&index))
    }

    /// Takes the expected results from stateright itself.
    #[test]
    fn the_conditions_to_finish_a_search_are_those_of_stateright() {
        struct Model;
        impl stateright::Model for Model {
            type State = ();
            type Action = ();
            fn init_states(&self) -> Vec<()> {
                Vec::new()
            }
            fn actions(&self, (): &(), _: &mut Vec<()>) {}
            fn next_state(&self, (): &(), (): ()) -> Option<()> {
                None
            }
        }
        let property = |(name, expectation)| stateright::Property {
            expectation,
            name,
            condition: |_: &Model, (): &()| true,
        };
        let properties = PROPERTIES.map(property);
        let names = |names: &[&'static str]| BTreeSet::from_iter(names.iter().copied());
        let words = [
            HasDiscoveries::All,
            HasDiscoveries::Any,
            HasDiscoveries::AnyFailures,
            HasDiscoveries::AllFailures,
            HasDiscoveries::AllOf(names(&["safe", "possible"])),
            HasDiscoveries::AllOf(names(&["safe", "unknown"])),
            HasDiscoveries::AnyOf(names(&["possible", "unknown"])),
        ];
        for found in words {
            for shown in [&[][..], &[0], &[1], &[2], &[0, 1], &[0, 2], &[1, 2], &[0, 1, 2]] {
                let discovered = shown.iter().map(|index| PROPERTIES[*index].0).collect();
                let expected = found.matches(&discovered, &properties);
                assert_eq!(is_met(&found, shown), expected, "{found:?} of {discovered:?}");
            }
        }
    }

    #[test]
    fn a_search_without_properties_does_not_finish_early() {
        assert!(!Finish::when(&HasDiscoveries::All, &[]).is_met(|_| true));
    }
}
