//! Exports of a path for other programs.

mod counterexample;
mod mermaid;
mod regression_test;
mod shiviz;

use std::ffi::OsStr;
use std::path::Path;

use registry::{Instance, nearest};

use crate::trace::catch_panics;
use crate::{Problem, Registry, Subject, Trace};

/// A file format for exported paths.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    /// JSON as `check --save` writes it and `replay` reads it.
    Json,
    /// A sequence diagram for Mermaid.
    Mermaid,
    /// A log for ShiViz, with vector clocks.
    ShiViz,
    /// A regression test in Rust, which executes the path.
    Rust,
}

impl Form {
    /// All formats, in the order in which the page offers them.
    pub const ALL: [Form; 4] = [Form::Json, Form::Mermaid, Form::ShiViz, Form::Rust];

    /// Returns the name of the format in the URLs of the API.
    pub fn name(self) -> &'static str {
        match self {
            Form::Json => "json",
            Form::Mermaid => "mermaid",
            Form::ShiViz => "shiviz",
            Form::Rust => "rust",
        }
    }

    /// Finds the format with this name.
    ///
    /// # Errors
    /// No format has this name.
    pub fn named(name: &str) -> Result<Form, Problem> {
        let found = Form::ALL.into_iter().find(|form| form.name() == name);
        found.ok_or_else(|| Problem::Unknown {
            what: "form of export",
            name: name.to_owned(),
            nearest: nearest(name, Form::ALL.map(Form::name)).map(str::to_owned),
        })
    }

    /// Returns the file name extension, without the dot.
    fn extension(self) -> &'static str {
        match self {
            Form::Json => "json",
            Form::Mermaid => "mmd",
            Form::ShiViz => "log",
            Form::Rust => "rs",
        }
    }

    /// Returns the MIME type, for the header `Content-Type`.
    pub fn content_type(self) -> &'static str {
        match self {
            Form::Json => "application/json",
            _ => "text/plain; charset=utf-8",
        }
    }
}

/// An exported path.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Exported {
    /// Suggested file name, with its extension.
    pub name: String,
    /// Content of the file.
    pub text: String,
}

/// Exports a path.
///
/// # Errors
/// A step of the path is impossible in this instance. JSON and Rust also require that the path violates an
/// `always` property or reaches a `sometimes` property.
pub fn export(
    form: Form,
    registry: Registry,
    instance: &dyn Instance,
    trace: &Trace,
) -> Result<Exported, Problem> {
    let actions: Vec<_> = trace.actions().collect();
    if form == Form::Rust
        && let Some(text) =
            catch_panics(|| Ok(instance.python_test(shown_property(trace)?, &actions)))?
    {
        return Ok(Exported {
            name: format!("{}.py", file_name(trace)),
            text: text.map_err(Problem::Panicked)?,
        });
    }
    let text = catch_panics(|| {
        Ok(match form {
            Form::Json => counterexample::text(instance, trace)?,
            Form::Mermaid => mermaid::text(trace),
            Form::ShiViz => shiviz::text(trace),
            Form::Rust => regression_test::text(registry, trace)?,
        })
    })?;
    Ok(Exported { name: format!("{}.{}", file_name(trace), form.extension()), text })
}

/// Returns the property that the path violates or reaches. Formats that must name a property call this
/// function, so its error says that the path has none.
fn shown_property(trace: &Trace) -> Result<&'static str, Problem> {
    trace.property.filter(|_| trace.violation.is_some()).ok_or_else(|| {
        Problem::Malformed(
            "only a path that violates or reaches a property can be exported in this format".into(),
        )
    })
}

/// Returns a name for the exported file, without extension: the protocol, and the seeded bug or the property.
/// A design is named by its file, without folder and extension. Every file system accepts the name's characters.
pub(crate) fn file_name(trace: &Trace) -> String {
    let Subject { protocol, bug, .. } = &trace.subject;
    let words = [
        Path::new(protocol).file_stem().and_then(OsStr::to_str),
        bug.as_deref().or(trace.property),
    ];
    slug(&Vec::from_iter(words.into_iter().flatten()).join(" "))
}

/// Converts a text to lower-case ASCII letters and digits, with single hyphens between words.
fn slug(text: &str) -> String {
    let words = text.split(|c: char| !c.is_ascii_alphanumeric()).filter(|word| !word.is_empty());
    words.map(str::to_ascii_lowercase).collect::<Vec<_>>().join("-")
}
