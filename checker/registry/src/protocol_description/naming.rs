//! Other names that users try for a protocol and its bounds, and the scopes that they want first.

use crate::bounds::BoundSpec;

/// Number of scopes or bugs in a short list.
pub const SHORT_LIST: usize = 12;

/// How users find their way in a protocol. Reports and saved files have only the real names.
#[derive(Clone, Copy, Debug, Default)]
pub struct Naming {
    related: &'static [&'static str],
    bound_aliases: &'static [(&'static str, &'static str)],
    first_scopes: &'static str,
}

impl Naming {
    /// Sets abbreviations of the protocol, and systems that run it. They lead to a hint, and not to a check, because
    /// a model is not the system.
    pub fn related(self, related: &'static [&'static str]) -> Naming {
        Naming { related, ..self }
    }

    /// Sets pairs of an alias and the name of a bound.
    pub fn bound_aliases(self, bound_aliases: &'static [(&'static str, &'static str)]) -> Naming {
        Naming { bound_aliases, ..self }
    }

    /// Sets the scopes with which lists begin, separated by spaces.
    pub fn first_scopes(self, first_scopes: &'static str) -> Naming {
        Naming { first_scopes, ..self }
    }

    /// Returns the names that were given to [`Naming::first_scopes`].
    pub fn first_scope_names(self) -> impl Iterator<Item = &'static str> {
        self.first_scopes.split_whitespace()
    }

    /// Returns the key by which a stable sort puts scopes into the order for users.
    pub(crate) fn rank(self, scope: &str) -> usize {
        self.first_scope_names().position(|first| first == scope).unwrap_or(usize::MAX)
    }

    /// Returns the other names of a bound.
    pub fn aliases(self, bound: &str) -> Vec<&'static str> {
        let pairs = self.bound_aliases.iter().chain(&[("nodes", "servers")]);
        pairs.filter(|(_, name)| *name == bound).map(|(alias, _)| *alias).collect()
    }

    /// Returns the index of the bound with this name or alias.
    pub fn bound(self, specs: &[BoundSpec], typed: &str) -> Option<usize> {
        let has_alias = |spec: &BoundSpec| is_among(typed, &self.aliases(spec.name));
        let exact = specs.iter().position(|spec| spec.name == typed);
        exact.or_else(|| specs.iter().position(has_alias))
    }

    /// Whether a user who types this means the protocol called `name`.
    pub(crate) fn suggests(self, typed: &str, name: &str) -> bool {
        is_among(typed, &[name]) || is_among(typed, self.related)
    }
}

/// Ignores case and separators: libraries write `CheckQuorum` and `check_quorum`.
fn is_among(typed: &str, names: &[&str]) -> bool {
    let plain = |name: &str| name.replace(['-', '_'], "").to_lowercase();
    names.iter().any(|name| plain(name) == plain(typed))
}
