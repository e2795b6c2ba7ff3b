//! The results of `validate`. A [`Validation`] holds them all, and makes the outcome for the terminal and for JUnit, the
//! typed report of `report/` for JSON, and the page.

mod account;
pub(crate) mod contradiction_explanation;
mod joined;
mod judged;
#[cfg(feature = "record")]
mod named;
mod operations;
mod recording;
mod remarks;
mod report;
mod section;
mod server_logs;
mod server_logs_page;
mod survey;
mod transactions;
mod validation;
mod violation;
mod workload;

pub(crate) use joined::Joined;
pub(crate) use judged::Judged;
#[cfg(feature = "record")]
pub(crate) use judged::NamedViolation;
#[cfg(feature = "explore")]
pub(crate) use judged::WORDS;
pub(crate) use operations::Operations;
pub(crate) use recording::Recording;
#[cfg(feature = "record")]
pub(crate) use remarks::mostly_refused;
pub(crate) use remarks::{NilReads, OtherConventions, Remarks, Undone};
#[cfg(feature = "record")]
pub(crate) use report::Evidence;
pub(crate) use report::{LeftOut, ValidationReport, witness};
pub(crate) use section::{Section, why_stopped};
pub(crate) use server_logs::ServerLogs;
pub(crate) use server_logs_page::page;
pub(crate) use survey::Survey;
pub(crate) use transactions::Transactions;
pub(crate) use validation::{MOST_IN_FULL, Validation};
pub(crate) use workload::Workload;
