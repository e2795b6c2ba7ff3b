//! Reads `setnx` as a compare-and-set that expects no value.

use super::HistoryBuilder;
use crate::error::{Problem, ProblemAtLine};
use history::{FailedCas, Function, Operation, Outcome, Value, short};

impl HistoryBuilder<'_> {
    /// Returns the argument of the compare-and-set.
    pub fn if_absent(&mut self, value: Value) -> Value {
        self.usual_initial = Some(Value::Nil);
        Value::List(self.names().intern_list(&[Value::Nil, value]))
    }

    /// Converts the answer of a `setnx` to true or false. Null is refused: it may be Redis's "no", or no answer.
    pub fn was_absent(&mut self, answer: Value, line: u32) -> Result<Value, ProblemAtLine> {
        let names = &self.history.names;
        let was_absent = match answer {
            Value::Bool(flag) => flag,
            Value::Int(flag @ 0..=1) => flag == 1,
            Value::Text(text) if names.text(text) == "OK" => true,
            other => {
                let expected = "true, false, 1, 0 or \"OK\" for a setnx";
                let found = short(&names.show(other).to_string());
                return Err(Problem::Wrong { field: "result", expected, found }.at(line));
            }
        };
        self.keys_found_present += usize::from(!was_absent);
        Ok(Value::Bool(was_absent))
    }

    /// Returns the meaning of failures if each is the answer of a `setnx`, which leaves no doubt about its cause.
    pub(super) fn evident_failed_cas(&self) -> Option<FailedCas> {
        let has_failed = |one: &&Operation| {
            one.function == Function::Cas
                && matches!(one.outcome, Outcome::Failed { .. })
                && self.history.names.refusal(one.result).is_none()
        };
        let failed = || self.history.operations.iter().filter(has_failed).count();
        (self.keys_found_present > 0 && self.keys_found_present == failed())
            .then_some(FailedCas::Observed)
    }
}
