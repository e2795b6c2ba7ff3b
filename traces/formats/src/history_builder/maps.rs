//! Reads the maps of a bank and of identifiers. Other objects would compare a map as a whole, although a part of it may be
//! a version or a status, so there it is an error.

use history::{Function, History, Value};

use super::HistoryBuilder;
use crate::error::{Error, Problem, ProblemAtLine};
use crate::syntax::edn::{NO_MAPS, Raw};

impl HistoryBuilder<'_> {
    /// Whether the argument or the result of a function may be a map.
    pub fn allows_map(&self, function: Function) -> bool {
        let name = function.name(&self.history.names);
        function == Function::Read || [Function::TRANSFER, Function::GENERATE].contains(&name)
    }

    /// Returns the value of a map that [`Self::allows_map`].
    pub fn map(&mut self, map: Raw<'_>) -> Result<Value, ProblemAtLine> {
        self.has_maps = true;
        map.map(self.names())
    }
}

/// Refuses a history in which a read has returned a map, and something else than a transfer makes the changes.
pub(crate) fn check(history: &History) -> Result<(), Error> {
    let mut functions = history.operations.iter().map(|one| one.function);
    let is_of_bank = |function: Function| {
        function == Function::Read || function.name(&history.names) == Function::TRANSFER
    };
    let has_map = |one: &history::Operation| {
        one.function == Function::Read && history.names.map(one.result).is_some()
    };
    match history.operations.iter().position(has_map) {
        Some(place) if !history.has_transfers() || !functions.all(is_of_bank) => {
            let line = history.return_line(place).unwrap_or(history.operations[place].line);
            Err(Problem::syntax(NO_MAPS)
                .at(line)
                .in_file(history.file_of(place).unwrap_or_default()))
        }
        _ => Ok(()),
    }
}
