//! Runs `validate` on the rows of a `cases.md`: arguments, exit code, and a part of the report.

use std::path::Path;

use crate::common::{quorate, run};

/// Returns the exit code, and the output in one line.
pub fn validate(folder: &Path, arguments: &str) -> (i32, String) {
    let command = format!("validate {arguments}");
    let output = run(&quorate(), &Vec::from_iter(command.split_whitespace()), folder);
    let text = String::from_utf8([output.stdout, output.stderr].concat()).unwrap();
    (output.status.code().unwrap(), Vec::from_iter(text.split_whitespace()).join(" "))
}

/// Also asserts that no verdict depends on the time for its explanation.
pub fn assert_table_holds(folder: &Path) {
    let table = std::fs::read_to_string(folder.join("cases.md")).unwrap();
    for row in table.lines().skip(2) {
        let cells = Vec::from_iter(row.split('|').map(str::trim));
        let (code, text) = validate(folder, &format!("{} --explain-time 1min", cells[1]));
        assert!(code.to_string() == cells[2] && text.contains(cells[3]), "{row}\n{code}: {text}");
        let hurried = validate(folder, &format!("{} --explain-time 0s", cells[1]));
        assert_eq!(hurried.0, code, "{row}");
    }
}
