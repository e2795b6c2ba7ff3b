//! Reports: single HTML files that show a trace, a history or a measurement, to attach to a bug report.
//!
//! A report contains the page and its data and loads nothing else. Its content security policy makes
//! the browser enforce this.

use serde::Serialize;

use crate::assets::{required, script};
use crate::{Page, Problem};

/// Builds a report that shows the outcome of a command with its evidence.
///
/// # Errors
/// The page that is compiled into the program is incomplete, which is a mistake in the program.
pub fn report_on_page(shown: &Page) -> Result<String, Problem> {
    page(&shown.view())
}

/// Number of steps up to which the report of a path lists the possible events of every state. These events
/// must be computed beforehand, because a file has no server to ask. For longer paths, this would take too
/// long.
pub const MOST_STEPS_WITH_EVENTS: usize = 256;

/// Data that a page sends to the server to have it saved as a report.
#[cfg(feature = "server")]
#[derive(Serialize, serde::Deserialize)]
#[serde(rename_all = "lowercase", tag = "kind")]
pub(crate) enum SentReport {
    History {
        history: serde_json::Value,
        #[serde(flatten)]
        other_parts: serde_json::Map<String, serde_json::Value>,
    },
    Trace {
        trace: serde_json::Value,
        #[serde(flatten)]
        other_parts: serde_json::Map<String, serde_json::Value>,
    },
}

/// Builds a report from the data that a page has sent.
#[cfg(feature = "server")]
pub(crate) fn report_on(shown: &SentReport) -> Result<String, Problem> {
    page(shown)
}

const POLICY: &str = "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; \
                      script-src 'unsafe-inline'; style-src 'unsafe-inline'; img-src data:\">";

const STYLE: &str = "<link rel=\"stylesheet\" href=\"style.css\">";
const LIBRARY: &str = "<script src=\"vendor/htm-preact.js\"></script>";
const MODULES: &str = "<script type=\"module\" src=\"page.js\"></script>";
const FIRST: &str = "<meta charset=\"utf-8\">";

fn page(content: &impl Serialize) -> Result<String, Problem> {
    // A `<` in the data could end the `<script>` element; JSON allows it to be escaped.
    let json = serde_json::to_string(content)
        .map_err(|error| Problem::Internal(error.to_string()))?
        .replace('<', "\\u003c");
    let style = format!("<style>\n{}</style>", required("style.css")?);
    let library = format!("<script>\n{}</script>", required("vendor/htm-preact.js")?);
    let modules = format!(
        "<script type=\"application/json\" id=\"report\">{json}</script>\n\
         <script type=\"module\">\n{}</script>",
        script()?
    );
    let mut page = required("index.html")?.to_owned();
    let first = format!("{FIRST}\n{POLICY}");
    // The data is inserted last. Otherwise, a text in the data that looks like a placeholder would be
    // replaced, too.
    for (element, instead) in
        [(FIRST, first), (STYLE, style), (LIBRARY, library), (MODULES, modules)]
    {
        let (before, after) = page
            .split_once(element)
            .ok_or_else(|| Problem::Internal(format!("index.html does not contain {element}")))?;
        page = format!("{before}{instead}{after}");
    }
    Ok(page)
}
