//! The reports of `validate`, as text and as JSON.

mod account;
pub(crate) mod contradiction_explanation;
mod joined;
mod json;
mod judged;
mod operations;
mod recording;
mod remarks;
mod section;
mod server_logs;
mod server_logs_page;
mod survey;
mod text;
mod transactions;
mod transactions_json;
mod validation;
mod violation;

pub(crate) use joined::Joined;
pub(crate) use json::witness;
pub(crate) use judged::Judged;
#[cfg(feature = "explore")]
pub(crate) use judged::WORDS;
pub(crate) use operations::Operations;
pub(crate) use recording::Recording;
#[cfg(feature = "record")]
pub(crate) use remarks::mostly_refused;
pub(crate) use remarks::{NilReads, OtherConventions, Remarks, Undone};
pub(crate) use section::{Section, why_stopped};
pub(crate) use server_logs::ServerLogs;
pub(crate) use server_logs_page::page;
pub(crate) use survey::Survey;
pub(crate) use transactions::Transactions;
pub(crate) use validation::{LeftOut, MOST_IN_FULL, Validation};
