//! The explorer: shows counterexamples, recorded histories and measurements in a browser, live or as one file.
//!
//! The Rust code computes JSON, and the JavaScript in `assets/` draws it. A command hands over a [`Page`]: its outcome,
//! with a trace, a history or a measurement as evidence. [`report_on_page`] packs page and scripts into one HTML file
//! for `--report`. `Server` serves the same scripts for `quorate explore`, and answers their further questions.
//!
//! The crate names no protocol, prints nothing and reads no file. It uses protocols only through
//! [`Instance`](registry::Instance) and its views, as the command line does. Its JSON has types of its own, so that
//! changes in other crates do not alter what the page receives.
//!
//! # Where to read
//!
//! | place | what it has |
//! |---|---|
//! | `page.rs` | the outcome of a command with its evidence |
//! | `trace/` | executes a path, and computes its messages, its verdicts and its states. Most states are patches of the previous one. `saved_counterexample.rs` and `scenario.rs` supply paths |
//! | `history/` | the page of a recording, with the reason for a violation, the states of the object and the plot of latency. `in_parts.rs` holds a large recording, of which the page requests what it displays |
//! | `run.rs` | a run of a cluster on one clock, and the list of a search's findings |
//! | `measured.rs`, `graph.rs`, `reached_state.rs` | the results of an experiment; all states of a small scope; the possible events in one state |
//! | `export/` | converts a path for other programs, and to a regression test |
//! | `html_report.rs`, `assets.rs` | the single file, and the scripts that are compiled into the program |
//! | `server/` | the HTTP API of `docs/explorer-api.md`. It needs the feature `server`; `--report` does not |
//! | `../assets/` | JavaScript modules that need no build step, and one vendored library. `main.js` chooses the page, and `modules.txt` lists the modules in the order in which `assets.rs` joins them |
//!
//! # Invariants
//!
//! - A path is executed again from its actions, and no saved state is trusted. Tested in
//!   `tests/counterexample_traces.rs`.
//! - Free play and scenarios take only steps of the model. Tested in `tests/play.rs`.
//! - The server listens on loopback, and refuses requests from other web pages. Tested in `server/guard.rs` and
//!   `tests/api.rs`.
//! - A report loads nothing from elsewhere, and text from a trace is inserted as text, never as markup.
//! - The page works in a real browser. This and the previous invariant are tested in `browser/`, which runs the program
//!   and imports none of its code. `.ci/browser` runs those tests.

mod assets;
mod export;
#[cfg(feature = "server")]
mod graph;
mod history;
mod html_report;
mod instance_description;
mod measured;
mod page;
mod problem;
mod reached_state;
mod run;
mod saved_counterexample;
mod scenario;
#[cfg(feature = "server")]
mod server;
pub mod trace;
mod view_helpers;

pub use export::{Exported, Form, export};
#[cfg(feature = "server")]
pub use history::Recording;
pub use history::{
    Arrow, ClockView, CoreView, Explanation, ExplanationRow, FaultView, HistoryPage, KeyView,
    LevelView, OperationView, Process, RecordedView, StatesView, Words,
};
pub use html_report::{MOST_STEPS_WITH_EVENTS, report_on_page};
pub use instance_description::{Action, Registry, Subject};
pub use measured::{
    CaseView, CurveView, ExperimentView, MeasuredView, ParameterView, QuantityView, TableView,
    Texts, ValueView, experiments,
};
pub use page::{CheckView, OutcomeView, Page};
pub use problem::Problem;
pub use reached_state::{ImpossibleStep, Possibilities, ReachedState, Verdict, explore};
pub use run::{FindingLink, LineView, RunEvent, RunView, SyncsView, TrafficView};
pub use saved_counterexample::saved_trace;
pub use scenario::scenario_trace;
#[cfg(feature = "server")]
pub use server::{Config, Opened, Server, Stop, Upload, listen};
pub use trace::{Trace, TraceRequest, minimised, trace};

/// Version of all JSON that this crate writes. Within one version, fields may be added but not changed.
pub const SCHEMA: u32 = registry::SCHEMA;
