//! The types that describe the comparisons. This file names no protocol, generates no history and measures nothing.

use checker::{Engine, Options, SearchError, Watch};
use consistency::generate::Recipe;
use history::History;
use theirs::Counts;

/// All comparisons of a program, with the models and judges that they need.
#[derive(Debug)]
pub struct Suite {
    /// Comparisons of engines on models, in the order in which they are shown.
    pub lines: &'static [ModelComparison],
    /// Models that are not in the registry of protocols.
    pub models: &'static [Model],
    /// Comparisons of all judges, each on one history.
    pub recordings: &'static [HistoryComparison],
    /// The judges of histories. `bench` compares all others with the first one.
    pub judges: &'static [HistoryJudge],
    /// Message that says which judges are missing in this program, and how to get them.
    pub left_out: Option<&'static str>,
}

impl Suite {
    /// Iterates over the names and titles of all comparisons: first those on models, then those on histories.
    pub fn names(&self) -> impl Iterator<Item = (&'static str, &'static str)> {
        let models = self.lines.iter().map(|line| (line.name, line.title));
        models.chain(self.recordings.iter().map(|line| (line.name, line.title)))
    }
}

/// A comparison of all judges on one history, which is generated from a seed.
#[derive(Debug)]
pub struct HistoryComparison {
    /// Name of the comparison, for the option `--only`.
    pub name: &'static str,
    /// Short description without the size of the history, because `--quick` changes the size.
    pub title: &'static str,
    /// Recipe from which the history is generated.
    pub recipe: Recipe,
    /// Recipe of a smaller history for `--quick`, which every judge can finish.
    pub quick: Recipe,
}

/// A program or library that decides whether histories are linearizable.
#[derive(Debug)]
pub struct HistoryJudge {
    /// Name of the judge, as tables show it.
    pub name: &'static str,
    /// Converts a history to the input of the judge. The time for this is not measured. An error says why the
    /// judge cannot judge the history.
    pub prepare: fn(&History) -> Result<Prepared, String>,
}

/// Function that judges one history, which it contains in the form that the judge needs. Only the time of its
/// call is measured.
pub type Prepared = Box<dyn FnOnce() -> Judged + Send>;

/// Verdict of a judge on a history.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Judged {
    /// The operations have an order that explains their results.
    Linearizable,
    /// No order of the operations explains their results.
    NotLinearizable,
    /// The judge has stopped without a verdict.
    Unknown,
}

/// A comparison of some engines on one model.
#[derive(Debug)]
pub struct ModelComparison {
    /// Name of the comparison, for the option `--only`.
    pub name: &'static str,
    /// Short description without the size of the model, because `--quick` changes the size.
    pub title: &'static str,
    /// The model that the engines explore.
    pub subject: Subject,
    /// A smaller model for `--quick`, which takes a second or two.
    pub quick: Subject,
    /// The engines with their settings. `bench` compares all others with the first one.
    pub contestants: &'static [EngineSettings],
}

/// The model that a comparison explores.
#[derive(Clone, Copy, Debug)]
pub enum Subject {
    /// A protocol of the registry.
    Protocol {
        /// Name of the protocol.
        name: &'static str,
        /// Name of the scope.
        scope: &'static str,
        /// Bounds that differ from those of the scope, each as name and value.
        set: &'static [(&'static str, u8)],
    },
    /// A model of the suite.
    Model {
        /// Name of the model in [`Suite::models`].
        name: &'static str,
        /// Size of the model, in its [`Model::unit`].
        size: u8,
    },
}

/// An engine with its settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct EngineSettings {
    /// The engine.
    pub engine: Engine,
    /// Number of threads that the engine uses.
    pub threads: usize,
    /// Whether symmetry is switched off (`--no-symmetry`). The engine then also explores states that differ
    /// only in the names of actors.
    pub no_symmetry: bool,
}

impl EngineSettings {
    /// Returns the settings of this engine with this number of threads, without further options.
    pub const fn on(engine: Engine, threads: usize) -> EngineSettings {
        EngineSettings { engine, threads, no_symmetry: false }
    }

    /// Returns the same settings without symmetry, so that the engine explores every state.
    pub const fn without_symmetry(self) -> EngineSettings {
        EngineSettings { no_symmetry: true, ..self }
    }

    /// Returns the name of the engine with its options, as on the command line.
    pub fn name(self) -> String {
        format!("{}{}", self.engine, if self.no_symmetry { " --no-symmetry" } else { "" })
    }
}

/// A model that `bench` explores but that is not in the registry of protocols, so `check` does not offer it.
/// Only the speed of its search is of interest.
///
/// A model can also contain a scope of a protocol from the registry, with the protocol's own types
/// (`registry::system`). Its name is then `PROTOCOL/SCOPE`, and the engines of stateright explore
/// this model whenever that scope is compared. They would be slower on the protocol from the registry,
/// because the registry hides the types, and the comparison would not be fair.
#[derive(Debug)]
pub struct Model {
    /// Name of the model.
    pub name: &'static str,
    /// Plural noun for the things that the size counts, such as "clients". Only people read it.
    pub unit: &'static str,
    /// Function that explores the model in a given size.
    pub check: Check,
}

/// Function that explores a model. The first argument is the size of the model, in its [`Model::unit`].
pub type Check = fn(u8, &Options, &Watch) -> Result<Counts, SearchError>;
