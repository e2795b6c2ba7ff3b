//! Reasons why a level is not completed.

use std::io;
use std::path::Path;

use serde::{Deserialize, Serialize};

use super::settings::Accident;
use crate::search::common::error::SearchError;
use crate::search::common::report::Cut;
use crate::search::common::watch::{CUTS, Watch};

/// Reason why a level is not completed. The process that meets it tells all others, and they stop together.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub(super) enum Halt {
    /// A limit was reached or the user has interrupted the search; the index is that in [`CUTS`].
    Cut(usize),
    Accident(Accident),
    /// The model has panicked with this message.
    Panicked(String),
    /// The search cannot begin, for this reason.
    Refused(String),
    /// The model differs in this way from the one that has saved the checkpoint.
    OtherModel(String),
}

impl Halt {
    pub(super) fn of_cut(cut: Cut) -> Halt {
        Halt::Cut(CUTS.iter().position(|known| *known == cut).unwrap_or(0))
    }

    /// Returns an error if the search was asked to stop.
    pub(super) fn unless_stopped(watch: &Watch) -> Result<(), Halt> {
        watch.stopped().map_or(Ok(()), |cut| Err(Halt::of_cut(cut)))
    }

    pub(super) fn of_file(path: &Path, error: &io::Error) -> Halt {
        let path = path.display().to_string();
        Halt::Accident(match error.kind() {
            io::ErrorKind::StorageFull | io::ErrorKind::QuotaExceeded => Accident::DiskFull(path),
            _ => Accident::File(format!("{path}: {error}")),
        })
    }

    /// Excuses a panic in a state that another build has saved, because this model may never reach that state.
    pub(super) fn of_other_build(self) -> Halt {
        match self {
            Halt::Panicked(message) => {
                Halt::OtherModel(format!("the protocol panics in a saved state: {message}"))
            }
            other => other,
        }
    }

    pub(super) fn of_process(reason: String) -> Halt {
        Halt::Accident(Accident::ProcessLost(reason))
    }
}

impl From<SearchError> for Halt {
    fn from(error: SearchError) -> Halt {
        match error {
            SearchError::Panicked { message } => Halt::Panicked(message),
            other => Halt::Panicked(other.to_string()),
        }
    }
}
