//! Turns the errors of `drive` into messages with the last question and a hint.

use checker::search::GraphError;
use drive::{Error, Fault};
use serde_json::Value;

use crate::shared::runtime::error::{Failure, Kind};

pub(super) fn explain(error: Error) -> Failure {
    match error {
        Error::Adapter { fault, questions } => {
            let Some(last) = questions.last() else {
                return Failure::new(Kind::Adapter, fault.to_string()).hint(hint(&fault, &[]));
            };
            let place = match questions.len() - 1 {
                0 => String::new(),
                step => format!(", step {step} after `begin`,"),
            };
            let message = format!("{fault}\nthe last question{place} was: {last}");
            Failure::new(Kind::Adapter, message).hint(hint(&fault, &questions))
        }
        Error::Model(GraphError::Search(error)) => error.into(),
        Error::Impossible { .. } => Failure::new(Kind::NotConfirmed, error.to_string()),
        Error::Model(_) => Failure::new(Kind::Model, error.to_string()),
    }
}

fn hint(fault: &Fault, questions: &[Value]) -> &'static str {
    let has_no_id = |question: &Value| question["do"] == "deliver" && question.get("id").is_none();
    fault.hint().unwrap_or(match fault {
        Fault::Unreadable { .. } => {
            r#"expected an answer such as {"sent":[{"to":"S2","id":7,"message":…}],"state":{…}}"#
        }
        _ if questions.last().is_some_and(has_no_id) => {
            "this delivery has no `id`, because no answer gave one to its message; --transcript FILE writes all \
             questions and answers"
        }
        _ => "--transcript FILE writes all questions and answers",
    })
}
