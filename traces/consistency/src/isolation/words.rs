//! Keys, values and transactions in words.

use history::{History, Key, Operation, Outcome, Step, StepKind, Value};

/// Largest number of elements that are shown of a list. These are the last ones.
const MOST_ELEMENTS: usize = 6;

/// Describes a transaction by its steps, as in `append x 3, r y [1 2]`.
pub fn describe(history: &History, transaction: &Operation) -> String {
    describe_some(history, transaction, &|_| true)
}

/// Like [`describe`], but a long transaction keeps only its steps on `keys`.
pub(super) fn describe_briefly(history: &History, transaction: &Operation, keys: &[Key]) -> String {
    /// A longer description would not fit in one line of a terminal.
    const MOST_BYTES: usize = 80;
    let whole = describe(history, transaction);
    if whole.len() <= MOST_BYTES {
        whole
    } else {
        describe_some(history, transaction, &|step| keys.contains(&step.key))
    }
}

fn describe_some(
    history: &History,
    transaction: &Operation,
    is_shown: &dyn Fn(&Step) -> bool,
) -> String {
    let words = Words(history);
    let step = |step: &Step| match is_shown(step) {
        true => format!("{} {} {}", step.kind.name(), words.key(step.key), words.result(step)),
        false => "…".to_owned(),
    };
    let mut steps: Vec<_> =
        history.steps(transaction).unwrap_or_default().iter().map(step).collect();
    steps.dedup_by(|one, other| one == "…" && other == "…");
    let outcome = match transaction.outcome {
        Outcome::Ok { .. } => "",
        Outcome::Failed { .. } => " (failed)",
        Outcome::Pending => " (outcome unknown)",
    };
    format!("{}{outcome}", if steps.is_empty() { "no steps".to_owned() } else { steps.join(", ") })
}

/// Formats the parts of a history for sentences.
#[derive(Clone, Copy)]
pub(super) struct Words<'a>(pub &'a History);

impl<'a> Words<'a> {
    /// Returns a value as recordings have it: keywords have no quotation marks.
    pub fn value(self, value: Value) -> String {
        let names = &self.0.names;
        match value {
            Value::Text(text) if names.text(text).starts_with(':') => {
                names.text(text).escape_debug().to_string()
            }
            Value::List(list) => self.list(names.list(list), Value::Nil),
            other => names.show(other).to_string(),
        }
    }

    pub fn key(self, key: Key) -> String {
        self.value(self.0.names.key(key))
    }

    /// Returns a key for a sentence, in which a bare number would look like a value.
    pub fn named_key(self, key: Key) -> String {
        let is_text = matches!(self.0.names.key(key), Value::Text(_));
        format!("{}{}", if is_text { "" } else { "key " }, self.key(key))
    }

    /// Returns a list with only its last elements and the `needed` one.
    fn list(self, elements: &[Value], needed: Value) -> String {
        let is_shown =
            |index: usize| index + MOST_ELEMENTS >= elements.len() || elements[index] == needed;
        let words = (0..elements.len()).filter_map(|index| match is_shown(index) {
            true => Some(self.value(elements[index])),
            false => is_shown(index + 1).then(|| "…".to_owned()),
        });
        format!("[{}]", words.collect::<Vec<_>>().join(" "))
    }

    /// Returns the value or the list that a step has read or written.
    pub fn result(self, step: &Step) -> String {
        self.result_with(step, Value::Nil)
    }

    /// Like [`Words::result`], but a long list keeps the `needed` element.
    pub fn result_with(self, step: &Step, needed: Value) -> String {
        match step.kind {
            StepKind::ReadList => self.list(self.0.elements(step), needed),
            StepKind::Unanswered => "?".to_owned(),
            _ => self.value(step.value()),
        }
    }

    /// Returns a step as a predicate, such as `appended 3 to :x`.
    pub fn did(self, step: &Step) -> String {
        self.did_with(step, Value::Nil)
    }

    pub fn did_with(self, step: &Step, needed: Value) -> String {
        let (verb, preposition) = match step.kind {
            StepKind::Write => ("wrote", "to"),
            StepKind::Append => ("appended", "to"),
            _ => ("read", "from"),
        };
        format!(
            "{verb} {} {preposition} {}",
            self.result_with(step, needed),
            self.named_key(step.key)
        )
    }

    /// Returns a step by the index of its transaction in the history, and by its index in the transaction.
    pub fn step(self, place: u32, step: u32) -> &'a Step {
        &self.0.steps(&self.0.operations[place as usize]).unwrap_or_default()[step as usize]
    }

    /// Returns the line with the call of a transaction, and its file if the history has several.
    pub fn line(self, place: u32) -> String {
        let place = place as usize;
        let line = self.0.line_of(place);
        match self.0.file_of(place) {
            Some(file) if self.0.files.len() > 1 => format!("{file}:{line}"),
            _ => format!("line {line}"),
        }
    }
}
