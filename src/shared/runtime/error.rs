//! The outcome of a run of the program: an exit code, or a failure with a message and a hint.

use std::ffi::OsString;

use checker::SearchError;
use formats::passwords::Passwords;
use registry::{RequestError, SHORT_LIST};

/// A verdict, from the best to the worst, with its exit code. Scripts depend on the numbers, so they never change.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Exit {
    /// Everything holds, or the verb judges nothing.
    Holds,
    /// The work ended without a verdict, for example at a limit.
    Inconclusive,
    /// A violation was found.
    Violated,
    /// There is no result, because of wrong usage, wrong input, or a bug in this program.
    Failed,
}

impl Exit {
    pub fn name(self) -> &'static str {
        match self {
            Exit::Holds => "holds",
            Exit::Inconclusive => "inconclusive",
            Exit::Violated => "violated",
            Exit::Failed => "error",
        }
    }

    pub fn code(self) -> u8 {
        match self {
            Exit::Holds => 0,
            Exit::Violated => 1,
            Exit::Failed => 2,
            Exit::Inconclusive => 3,
        }
    }
}

impl From<checker::Verdict> for Exit {
    fn from(verdict: checker::Verdict) -> Exit {
        match verdict {
            checker::Verdict::Holds => Exit::Holds,
            checker::Verdict::Violated => Exit::Violated,
            checker::Verdict::Inconclusive => Exit::Inconclusive,
        }
    }
}

/// Kind of a failure. Its name stands in the JSON report, so that programs can react to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Kind {
    /// The arguments are invalid, or do not fit together.
    Usage,
    /// The arguments name a protocol, scope, bug, bound or engine that does not exist.
    UnknownName,
    /// A bound is out of its range, or the bounds are impossible together.
    Bounds,
    /// A file cannot be read, written or understood.
    File,
    /// A cluster cannot be recorded.
    #[cfg(feature = "record")]
    Cluster,
    /// The processes of a search cannot be started, or do not find each other.
    #[cfg(feature = "processes")]
    Processes,
    /// An adapter cannot be started, has ended, hangs, or gives an answer of the wrong form.
    Adapter,
    /// The model panicked, is not deterministic, or cannot be explored, for example because it has no initial
    /// state.
    Model,
    /// A saved counterexample was executed, but does not show the violation that it claims.
    NotConfirmed,
    /// The time limit or Ctrl-C has ended a wait before the work could begin.
    Stopped,
    /// There is a bug in this program.
    Internal,
}

impl Kind {
    pub fn name(self) -> &'static str {
        match self {
            Kind::Usage => "usage",
            Kind::UnknownName => "unknown-name",
            Kind::Bounds => "bounds",
            Kind::File => "file",
            #[cfg(feature = "record")]
            Kind::Cluster => "cluster",
            #[cfg(feature = "processes")]
            Kind::Processes => "processes",
            Kind::Adapter => "adapter",
            Kind::Model => "model",
            Kind::NotConfirmed => "not-confirmed",
            Kind::Stopped => "stopped",
            Kind::Internal => "internal",
        }
    }
}

/// The reason why there is no result. The exit code is then 2, or 3 for [`Kind::Stopped`].
#[derive(Debug)]
pub struct Failure {
    pub(crate) kind: Kind,
    pub message: String,
    pub hint: Option<String>,
    pub(crate) cause: Option<adapter::Cause>,
}

impl Failure {
    pub fn new(kind: Kind, message: impl Into<String>) -> Failure {
        Failure { kind, message: message.into(), hint: None, cause: None }
    }

    pub fn hint(self, hint: impl Into<String>) -> Failure {
        Failure { hint: Some(hint.into()), ..self }
    }

    /// Adds the path of the file to the message of a failure that occurred in this file.
    pub(crate) fn in_file(self, path: &std::path::Path) -> Failure {
        Failure { message: format!("{}: {}", path.display(), self.message), ..self }
    }

    /// Masks the passwords that the arguments in `command` contain. Many errors quote an argument.
    pub(crate) fn masked(self, command: &[OsString]) -> Failure {
        let words: Vec<String> =
            command.iter().map(|word| word.to_string_lossy().into_owned()).collect();
        let mut passwords = Passwords::default();
        passwords.add_from_arguments(&words);
        let mask = |text: String| passwords.masked(&text);
        Failure { message: mask(self.message), hint: self.hint.map(mask), ..self }
    }

    /// Converts an error of clap. Its first paragraph becomes the message, and the others become the hint.
    pub(crate) fn usage(error: &clap::Error) -> Failure {
        let text = error.render().to_string();
        let mut paragraphs = text.trim().split("\n\n");
        let first = paragraphs.next().unwrap_or("the arguments are invalid");
        let message = first.strip_prefix("error: ").unwrap_or(first);
        let rest: Vec<_> = paragraphs.map(squeeze).collect();
        let failure = Failure::new(Kind::Usage, squeeze(message));
        if rest.is_empty() { failure } else { failure.hint(rest.join("\n")) }
    }
}

/// Joins the lines of a paragraph of an error of clap into one line, and removes the prefix `tip: `.
fn squeeze(text: &str) -> String {
    text.lines().map(str::trim).collect::<Vec<_>>().join(" ").replacen("tip: ", "", 1)
}

impl From<RequestError> for Failure {
    fn from(error: RequestError) -> Failure {
        let kind = match &error {
            error if error.is_contradiction() => Kind::Model,
            RequestError::Unknown { .. } => Kind::UnknownName,
            RequestError::OutOfRange { .. }
            | RequestError::NoSuchValue { .. }
            | RequestError::Twice(_)
            | RequestError::Impossible { .. } => Kind::Bounds,
        };
        let hint = match &error {
            RequestError::Unknown { what: "protocol", name, .. } => {
                hint_for_a_file(name).or(error.hint()).or(Some(NO_MODEL.to_owned()))
            }
            RequestError::Unknown {
                what: what @ ("scope" | "bug"), known, nearest: None, ..
            } if known.split(", ").count() > SHORT_LIST => {
                Some(format!("`list PROTOCOL --{what}s` shows all"))
            }
            RequestError::Impossible { reason } if reason.starts_with("unbounded faults") => Some(
                "`check` without --unbounded-faults searches within bounds, and `simulate` samples many faults"
                    .to_owned(),
            ),
            _ => error.hint(),
        };
        Failure { hint, ..Failure::new(kind, error.to_string()) }
    }
}

const NO_MODEL: &str = "no such model is built in. You can write one in Python (docs/designs-in-python.md) or Rust \
                        (docs/first-protocol.md), or check an implementation without a model: `check -- ./my-adapter`";

/// Names the command for a file that was given instead of a protocol.
fn hint_for_a_file(name: &str) -> Option<String> {
    let path = std::path::Path::new(name);
    Some(match path.extension().and_then(|extension| extension.to_str()) {
        None if !name.contains('/') && !path.exists() => return None,
        Some("tla" | "cfg" | "rs") => {
            "models are written in Rust (docs/first-protocol.md), or in Python (docs/designs-in-python.md)"
                .to_owned()
        }
        Some("py") => format!("an adapter stands behind two hyphens: `check -- python3 {name}`"),
        Some("json") => {
            format!("`validate {name}` checks a recording, `replay {name}` a counterexample")
        }
        None | Some("sh" | "js") if !path.is_dir() => {
            format!("`validate {name}` checks a recording, `check -- {name}` an adapter")
        }
        _ => format!("`validate {name}` checks a recording"),
    })
}

impl From<registry::NetworkError> for Failure {
    fn from(error: registry::NetworkError) -> Failure {
        match error {
            registry::NetworkError::Request(error) => error.into(),
            registry::NetworkError::Invalid(_) => Failure::new(Kind::Usage, error.to_string()),
            error => Failure::new(Kind::Usage, error.to_string())
                .hint("`list` shows which protocols have liveness properties; without --scope, a network chooses its scope"),
        }
    }
}

impl From<explorer::Problem> for Failure {
    fn from(problem: explorer::Problem) -> Failure {
        use explorer::Problem;
        let kind = match &problem {
            Problem::Request(error) => return error.clone().into(),
            Problem::Unknown { .. } => Kind::UnknownName,
            Problem::Path(_) | Problem::Stale { .. } => Kind::NotConfirmed,
            Problem::Malformed(_) | Problem::TooMuch(_) => Kind::File,
            Problem::Panicked(_) => Kind::Model,
            Problem::Internal(_) => Kind::Internal,
        };
        Failure { kind, message: problem.to_string(), hint: problem.hint(), cause: None }
    }
}

impl From<adapter::Error> for Failure {
    fn from(error: adapter::Error) -> Failure {
        match error {
            adapter::Error::Adapter { message, hint, cause, .. } => {
                Failure { cause, ..Failure::new(Kind::Adapter, message).hint(hint) }
            }
            adapter::Error::Request(error) => error.into(),
            adapter::Error::Search(error) => error.into(),
            error => Failure::new(Kind::Adapter, error.to_string()),
        }
    }
}

impl From<designs::Refusal> for Failure {
    fn from(refusal: designs::Refusal) -> Failure {
        Failure::new(if refusal.is_limit { Kind::Stopped } else { Kind::Model }, refusal.message)
    }
}

impl From<SearchError> for Failure {
    fn from(error: SearchError) -> Failure {
        let failure = Failure::new(Kind::Model, error.to_string());
        match (error, super::panics::last()) {
            (SearchError::Panicked { .. }, Some(place)) => failure.hint(format!(
                "the message of the panic was: {place}. The properties were not judged"
            )),
            (SearchError::Unconfirmed { .. }, _) => {
                Failure { cause: Some(adapter::Cause::NotDeterministic), ..failure }
            }
            _ => failure,
        }
    }
}
