//! Writes a failure as a test in Python, which runs the adapter without Quorate.

use serde_json::{Value, json};

use crate::comparison::kind;
use crate::failure::Failure;

/// First words of the documentation of an exported test.
pub const EXPORTED: &str = "Exported by `quorate drive`";

const TEMPLATE: &str = include_str!("exported_test.py");

/// Returns the text of a test that fails as long as the servers have the differences of `failure`. `command` is the
/// adapter's program with its arguments.
pub fn exported_test(failure: &Failure, command: &[String]) -> String {
    let steps = failure.asked.iter().map(|asked| {
        let mut question = asked.question.clone();
        question.as_object_mut().map(|fields| fields.shift_remove("id"));
        let mut step = json!({"question": question, "id": asked.origin});
        if failure.needs_start && question["do"] == "begin" {
            step["start"] = question["servers"].clone();
        }
        step
    });
    let checks = failure.differences.iter().map(|difference| {
        let to_receiver =
            failure.expected.iter().filter(|sent| Some(&sent.to) == difference.to.as_ref());
        json!({
            "topic": difference.topic,
            "to": difference.to,
            "kind": difference.kind,
            "field": difference.field,
            "model": difference.model,
            "seen": difference.seen,
            "messages": to_receiver.clone().map(|sent| &sent.message).collect::<Vec<_>>(),
            "kinds": to_receiver.map(|sent| kind(&sent.message)).collect::<Vec<_>>(),
        })
    });
    let labels = (1..)
        .zip(&failure.path.steps)
        .map(|(number, (event, _))| format!("# {number:3}  {}", event.label));
    let sentences =
        failure.differences.iter().map(|difference| format!("# {}.", difference.sentence));
    let story: Vec<_> = labels
        .chain(["#".to_owned()])
        .chain(sentences)
        .map(|line| line.replace(char::is_control, " "))
        .collect();
    let data = format!(
        "{}\n\nCOMMAND = {}\nSTEPS = {}\nCHECKS = {}",
        story.join("\n"),
        json!(command),
        python_list(steps),
        python_list(checks),
    );
    TEMPLATE.replacen("# DATA", &data, 1)
}

/// Writes values as a Python expression, one on each line. JSON has three quotation marks in a row only within a
/// string, and there they are escaped.
fn python_list(values: impl Iterator<Item = Value>) -> String {
    let lines: Vec<_> = values.map(|value| format!("    {value}")).collect();
    format!("json.loads(r\"\"\"[\n{}\n]\"\"\")", lines.join(",\n"))
}
