//! The reports of `validate`, as text and as JSON.

mod account;
pub(crate) mod contradiction_explanation;
mod joined;
mod json;
mod lengths;
mod remarks;
mod server_logs;
mod server_logs_page;
mod several;
mod survey;
mod text;
mod transactions;
mod transactions_json;
mod validated;
mod violation;

pub(crate) use joined::Joined;
pub(crate) use json::{nothing_read, witness};
pub(crate) use lengths::Text;
#[cfg(feature = "record")]
pub(crate) use remarks::mostly_refused;
pub(crate) use remarks::{NilReads, OtherConventions, Remarks, Undone, warnings};
pub(crate) use server_logs::ServerLogs;
pub(crate) use server_logs_page::page;
pub(crate) use several::{LeftOut, MOST_IN_FULL, Printed, Several};
pub(crate) use survey::Survey;
pub(crate) use transactions::Transactions;
pub(crate) use validated::Validated;
