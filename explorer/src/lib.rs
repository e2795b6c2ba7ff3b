//! The explorer: shows counterexamples and recorded histories in a browser.
//!
//! [`trace()`] computes everything that a page shows of a path through a model: the messages with their sends
//! and deliveries, the verdict of every property in every state, and the states themselves. Most states are
//! stored as the difference from the previous one.
//!
//! The crate uses protocols only through [`Instance`](registry::Instance) and its views, as the command line
//! does. Its JSON has types of its own, so that changes in other crates do not alter what the page receives.
//! The crate names no protocol, prints nothing and reads no file.

mod assets;
mod export;
#[cfg(feature = "server")]
mod graph;
mod history;
mod history_page;
mod html_report;
mod instance_description;
mod latency;
mod measured;
mod page;
mod problem;
mod reached_state;
#[cfg(feature = "server")]
mod recording_in_parts;
mod saved_counterexample;
mod scenario;
#[cfg(feature = "server")]
mod server;
mod survey;
pub mod trace;
mod transactions_page;
mod view_helpers;

pub use export::{Exported, Form, export};
pub use history::{
    ClockView, CoreView, FaultView, HistoryView, KeyView, OperationView, Process, RecordedView,
    Words, history_view,
};
pub use history_page::{Arrow, Explanation, ExplanationRow, HistoryPage, StatesView};
pub use html_report::{
    MOST_STEPS_WITH_EVENTS, report_on_history, report_on_history_page, report_on_measured,
    report_on_page, report_on_trace,
};
pub use instance_description::{Action, Registry, Subject};
pub use measured::{
    CaseView, CurveView, ExperimentView, MeasuredView, ParameterView, QuantityView, TableView,
    Texts, ValueView, experiments,
};
pub use page::{CheckView, OutcomeView, Page};
pub use problem::Problem;
pub use reached_state::{ImpossibleStep, Possibilities, ReachedState, Verdict, explore};
#[cfg(feature = "server")]
pub use recording_in_parts::Recording;
pub use saved_counterexample::saved_trace;
#[doc(hidden)]
pub use scenario::scenario_trace;
#[cfg(feature = "server")]
pub use server::{Config, Opened, Server, Stop, Upload, listen};
pub use trace::{Trace, TraceRequest, minimised, trace};

// Earlier names of these types, which programs that use this crate may still contain.
#[doc(hidden)]
pub use html_report::MOST_STEPS_WITH_EVENTS as MOST_WITH_NEXT;
#[doc(hidden)]
pub use reached_state::{ImpossibleStep as Broken, ReachedState as Standing};
#[doc(hidden)]
pub use trace::TraceRequest as Asked;

/// Version of all JSON that this crate writes. Within one version, fields may be added but not changed.
pub const SCHEMA: u32 = registry::SCHEMA;
