//! Says what happened in a counterexample, and draws it as a table with a row for each step and a column for each
//! actor. Cells have only the fields that the step changed.

use checker::search::Path;
use checker::system::Kind;
use registry::{
    ActorView, EventView, Instance, LassoView, PlaceView, PropertyInfo, StateView, WitnessView,
    step_number,
};
use textwrap::core::display_width;

use crate::shared::output::formatting::{BAD, BOLD, DIM, OPEN, padded, paragraph, wrapped};
use crate::shared::output::style::Style;

/// A path, with the property that it violates or reaches.
pub(crate) struct ShownPath<'a> {
    pub(crate) property: PropertyInfo,
    /// Number of steps at the beginning of `path` that belong to the scope's script, and not to the search.
    pub(crate) prefix_steps: usize,
    pub(crate) path: &'a Path<StateView, EventView>,
    witness: Option<WitnessView>,
}

impl<'a> ShownPath<'a> {
    pub(crate) fn new(
        instance: &dyn Instance,
        property: PropertyInfo,
        prefix_steps: usize,
        path: &'a Path<StateView, EventView>,
    ) -> ShownPath<'a> {
        let actions: Vec<_> =
            path.steps.iter().skip(prefix_steps).map(|(action, _)| action.clone()).collect();
        let witness = instance.witness(property.name, &actions);
        ShownPath { property, prefix_steps, path, witness }
    }

    /// Says what happened: who has violated or reached the property, and which earlier steps matter.
    fn explanation(&self, width: usize) -> String {
        let first = paragraph("", &format!("{}.", self.summary()), width);
        let style = if self.property.kind == Kind::Always { BAD } else { BOLD };
        let mut text = format!("{style}{}{style:#}\n", first.trim_end());
        let has_bug = self.witness.as_ref().is_some_and(|witness| witness.bug_effect.is_some());
        for PlaceView { actor, step, what, .. } in self.marks() {
            let number = step_number(step.saturating_sub(1), self.prefix_steps);
            let actor = actor.as_deref().unwrap_or_default();
            let sentence = match has_bug {
                true => format!("The bug shows in step {number}: {actor} {what}."),
                false => format!("In step {number}, {actor} {what}."),
            };
            text += &paragraph(&format!("{MARK} "), &sentence, width);
        }
        let PropertyInfo { name, statement, .. } = self.property;
        match statement.trim_end_matches('.') {
            "" => text,
            statement => text + &paragraph("", &format!("`{name}` says: {statement}."), width),
        }
    }

    /// Returns the explanation, and the steps below it.
    pub fn text(&self, width: usize) -> String {
        let mut rows = rows(self.path, self.prefix_steps, &[]);
        for mark in self.marks() {
            rows.get_mut(mark.step).into_iter().for_each(|row| row.is_marked = true);
        }
        self.explanation(width) + "\n" + &draw(self.path, &rows, width)
    }

    /// Says how to switch the check off, if a correct design can fail it in this way.
    pub(crate) fn hint(&self, width: usize) -> String {
        let hint = self.witness.as_ref().and_then(|witness| witness.hint.as_ref());
        hint.map(|hint| format!("\n{}", paragraph("", &format!("{hint}."), width)))
            .unwrap_or_default()
    }

    fn marks(&self) -> impl Iterator<Item = &PlaceView> {
        self.witness.iter().flat_map(|witness| witness.bug_effect.iter().chain(&witness.marks))
    }

    /// An example begins with its property, which the verdict above it does not name.
    fn summary(&self) -> String {
        let witness = self.witness.as_ref();
        // Such a sentence would only name the property and the last step once more.
        let says_nothing = |witness: &WitnessView| match &*witness.places {
            [place] => witness.is_default && place.step == self.path.len(),
            _ => false,
        };
        match (self.property.kind, witness) {
            (Kind::Always, Some(witness)) => witness.sentence.clone(),
            (Kind::Always, None) => self.last_step("is broken"),
            (Kind::Sometimes, Some(witness)) if !says_nothing(witness) => {
                format!("{}. {}", self.last_step("is reached"), witness.sentence)
            }
            (Kind::Sometimes, _) => self.last_step("is reached"),
        }
    }

    fn last_step(&self, what: &str) -> String {
        let name = self.property.name;
        match (self.path.len() - self.prefix_steps, self.path.steps.last()) {
            (0, _) | (_, None) => format!("`{name}` {what} at the beginning"),
            (steps, Some((event, _))) => {
                format!("`{name}` {what} after step {steps}, \"{}\"", event.label)
            }
        }
    }
}

/// Content of one row: the number of a step, its event, and the changes in each actor.
struct Row {
    number: String,
    /// The event, followed by lines with the answers that clients received.
    event: Vec<String>,
    /// For each actor, a list of its changes. Lines are wrapped between changes, and within a change only if
    /// needed.
    cells: Vec<Vec<String>>,
    /// Whether the step belongs to the scope's script, which comes before the search.
    scripted: bool,
    /// Remark in a line of its own before this row.
    note: Option<&'static str>,
    /// Whether the explanation names the step.
    is_marked: bool,
}

/// Stands before a step that the explanation names, and before the sentence about it.
const MARK: char = '*';
const CRASHED: &str = "✗ crashed";
/// Least width of a column. If the terminal has less room, the changes are listed beneath each event instead
/// of in columns.
const NARROWEST: usize = 16;
/// Space between columns, and between two changes in a line.
const GAP: &str = "  ";

/// Draws a path, whose first `prefix_steps` steps belong to the scope's script.
pub fn steps_as_table(
    path: &Path<StateView, EventView>,
    prefix_steps: usize,
    width: usize,
) -> String {
    steps_with_notes(path, prefix_steps, &[], width)
}

/// Draws a path like [`steps_as_table`]. Each of the `notes` stands in a line before the step with its index.
pub(crate) fn steps_with_notes(
    path: &Path<StateView, EventView>,
    prefix_steps: usize,
    notes: &[(usize, &'static str)],
    width: usize,
) -> String {
    draw(path, &rows(path, prefix_steps, notes), width)
}

fn draw(path: &Path<StateView, EventView>, rows: &[Row], width: usize) -> String {
    let names: Vec<&str> = path.initial.actors.iter().map(|a| a.name.as_str()).collect();
    match Columns::fit(rows, &names, width) {
        Some(columns) => columns.draw(&names, rows),
        None => without_columns(&names, rows, width),
    }
}

fn rows(
    path: &Path<StateView, EventView>,
    prefix_steps: usize,
    notes: &[(usize, &'static str)],
) -> Vec<Row> {
    let start = path.initial.actors.iter().map(|actor| changes(None, actor)).collect();
    let mut rows = vec![Row {
        number: "0".to_owned(),
        event: vec!["at the beginning".to_owned()],
        cells: start,
        scripted: prefix_steps > 0,
        note: None,
        is_marked: false,
    }];
    let mut before = &path.initial;
    // For each actor, the last state in which it was running. After a restart, the table shows how the actor
    // differs from this state.
    let mut memory: Vec<&ActorView> = path.initial.actors.iter().collect();
    for (index, (event, after)) in path.steps.iter().enumerate() {
        let scripted = index < prefix_steps;
        let number = step_number(index, prefix_steps);
        let actors = before.actors.iter().zip(&after.actors).zip(&mut memory);
        let cells = actors.map(|((before, after), memory)| {
            let has_restarted = before.crashed && !after.crashed && !memory.crashed;
            let cell = if has_restarted {
                changes_by_restart(memory, after)
            } else {
                changes(Some(before), after)
            };
            if !after.crashed {
                *memory = after;
            }
            cell
        });
        let cells = cells.collect();
        let event = event.lines();
        rows.push(Row { number, event, cells, scripted, note: None, is_marked: false });
        before = after;
    }
    let script = (prefix_steps > 0)
        .then_some((prefix_steps, "here the scope's script ends and the search begins"));
    for (step, note) in script.iter().chain(notes) {
        if let Some(row) = rows.get_mut(step + 1) {
            row.note = Some(note);
        }
    }
    rows
}

/// Lists the fields of an actor that a step has changed, with their new values. Lists all fields if there is
/// no state `before`, or if the actor was down in it.
fn changes(before: Option<&ActorView>, after: &ActorView) -> Vec<String> {
    let was_running = before.filter(|before| !before.crashed);
    if after.crashed {
        let news = before.is_none_or(|before| !before.crashed);
        return if news { vec![CRASHED.to_owned()] } else { Vec::new() };
    }
    let known = |field: &(String, String)| was_running.is_some_and(|b| b.fields.contains(field));
    let changed = after.fields.iter().filter(|field| !known(field));
    let mut pieces: Vec<_> = changed.map(|(name, value)| format!("{name} {value}")).collect();
    // Fields that the actor no longer has are listed as changes, too.
    for (name, _) in was_running.iter().flat_map(|before| &before.fields) {
        if !after.fields.iter().any(|(known, _)| known == name) {
            pieces.push(format!("{name} gone"));
        }
    }
    pieces
}

/// Returns the fields of a restarted actor that differ from their values before the crash, with both values.
fn changes_by_restart(memory: &ActorView, after: &ActorView) -> Vec<String> {
    let value = |of: &ActorView, name: &str| {
        of.fields.iter().find(|(known, _)| known == name).map(|(_, value)| value.clone())
    };
    let changed = after.fields.iter().filter_map(|(name, now)| match value(memory, name) {
        Some(was) => (was != *now).then(|| format!("{name} {was} → {now}")),
        None => Some(format!("{name} {now}")),
    });
    let gone = memory.fields.iter().filter(|(name, _)| value(after, name).is_none());
    let pieces: Vec<_> =
        changed.chain(gone.map(|(name, was)| format!("{name} {was} → gone"))).collect();
    if pieces.is_empty() { vec!["shows no change".to_owned()] } else { pieces }
}

/// Wraps pieces of text to lines of at most `width` columns. A piece is broken only if it is longer than a
/// line.
fn wrap_pieces(pieces: &[String], width: usize) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for piece in pieces {
        if let Some(line) = lines.last_mut()
            && display_width(line) + GAP.len() + display_width(piece) <= width
        {
            *line += GAP;
            *line += piece;
            continue;
        }
        lines.extend(wrapped(piece, width));
    }
    lines
}

/// Widths of the columns.
struct Columns {
    number: usize,
    event: usize,
    actors: Vec<usize>,
}

impl Columns {
    /// Makes each column as wide as its content if there is enough room, and otherwise shares the room.
    /// Returns `None` if columns would be too narrow to read.
    fn fit(rows: &[Row], names: &[&str], width: usize) -> Option<Columns> {
        let number = rows.iter().map(|row| row.number.len()).max().unwrap_or(1).max(2);
        // The first row lists all fields of each actor, so its cells are the longest, and may be wrapped between
        // two fields. A column is as wide as the longest field of this row, or the longest cell of the other
        // rows.
        let steps = rows.get(1..).unwrap_or_default();
        let actors: Vec<usize> = names
            .iter()
            .enumerate()
            .map(|(index, name)| {
                let cells = steps.iter().map(|row| display_width(&row.cells[index].join(GAP)));
                let pieces = rows[0].cells[index].iter().map(|piece| display_width(piece));
                cells.chain(pieces).max().unwrap_or(0).max(display_width(name))
            })
            .collect();
        let events = rows.iter().flat_map(|row| &row.event);
        let longest = events.map(|line| display_width(line)).max().unwrap_or(0);
        let gaps = GAP.len() * (actors.len() + 2);
        let room = width.checked_sub(number + gaps)?;
        let wanted: usize = actors.iter().sum();
        let event = longest.min(room.saturating_sub(wanted).max(room * 2 / 5));
        let actors = share_room(room.checked_sub(event)?, &actors)?;
        Some(Columns { number, event, actors })
    }

    fn draw(&self, names: &[&str], rows: &[Row]) -> String {
        let names = names.iter().map(|name| vec![(*name).to_owned()]).collect();
        let mut text = self.line("", &[String::new()], names, BOLD);
        for (index, row) in rows.iter().enumerate() {
            text += &note(row);
            let event = row.event.iter().flat_map(|line| wrapped(line, self.event));
            let event: Vec<_> = event.collect();
            let cells = row.cells.iter().zip(&self.actors);
            let cells = cells.map(|(pieces, width)| wrap_pieces(pieces, *width)).collect();
            text += &self.line(&row.marked_number(), &event, cells, style(rows, index));
        }
        text
    }

    /// Draws one row, which has as many lines as its longest cell.
    fn line(
        &self,
        number: &str,
        event: &[String],
        cells: Vec<Vec<String>>,
        style: Style,
    ) -> String {
        let height = cells.iter().map(Vec::len).chain([event.len()]).max().unwrap_or(1);
        let part = |lines: &[String], index: usize, width: usize| {
            padded(lines.get(index).map_or("", String::as_str), width)
        };
        let mut text = String::new();
        for index in 0..height {
            let number = if index == 0 { number } else { "" };
            let mut line = format!("{number:>0$}{GAP}", self.number + GAP.len());
            line += &part(event, index, self.event);
            for (cell, width) in cells.iter().zip(&self.actors) {
                line += GAP;
                line += &part(cell, index, *width);
            }
            text += &format!("{style}{}{style:#}\n", line.trim_end());
        }
        text
    }
}

/// Shares the room among columns. Columns that need less than an equal share get what they need, and the
/// others get equal shares of the rest. Returns `None` if a share is less than [`NARROWEST`].
fn share_room(room: usize, wanted: &[usize]) -> Option<Vec<usize>> {
    if wanted.iter().sum::<usize>() <= room {
        return Some(wanted.to_vec());
    }
    let mut widths = vec![None; wanted.len()];
    loop {
        let given: usize = widths.iter().flatten().sum();
        let open = widths.iter().filter(|width| width.is_none()).count();
        let each = room.checked_sub(given)?.checked_div(open).unwrap_or(0);
        let modest = (0..wanted.len()).find(|&i| widths[i].is_none() && wanted[i] <= each);
        match modest {
            Some(index) => widths[index] = Some(wanted[index]),
            None if each < NARROWEST => return None,
            None => return Some(widths.into_iter().map(|width| width.unwrap_or(each)).collect()),
        }
    }
}

/// Draws the path without columns, for narrow terminals. The changes stand beneath each event, with a line
/// for each actor.
fn without_columns(names: &[&str], rows: &[Row], width: usize) -> String {
    let indent = names.iter().map(|name| display_width(name)).max().unwrap_or(0);
    let mut text = String::new();
    for (index, row) in rows.iter().enumerate() {
        text += &note(row);
        let style = style(rows, index);
        for (index, line) in row.event.iter().enumerate() {
            let number = if index == 0 { row.marked_number() } else { String::new() };
            let event = paragraph(&format!("{number:>4}  "), line, width);
            text += &format!("{style}{}{style:#}\n", event.trim_end());
        }
        for (name, pieces) in names.iter().zip(&row.cells) {
            let room = width.saturating_sub(indent + 10).max(NARROWEST);
            for (number, line) in wrap_pieces(pieces, room).iter().enumerate() {
                let name = if number == 0 { *name } else { "" };
                text += &format!("        {}{GAP}{line}\n", padded(name, indent));
            }
        }
    }
    text
}

impl Row {
    fn marked_number(&self) -> String {
        if self.is_marked { format!("{MARK}{}", self.number) } else { self.number.clone() }
    }
}

/// Returns the style of a row: the last and the marked ones are highlighted, and the steps of the script are dimmed.
fn style(rows: &[Row], index: usize) -> Style {
    match index + 1 == rows.len() {
        true => BAD,
        false if rows[index].is_marked => OPEN,
        false if rows[index].scripted => DIM,
        false => Style::default(),
    }
}

/// Returns the line with the remark that belongs before a row, if there is one.
fn note(row: &Row) -> String {
    row.note.map_or_else(String::new, |note| format!("{DIM}   -- {note} --{DIM:#}\n"))
}

/// Says which steps of a lasso repeat, and draws them.
pub(crate) fn lasso_text(lasso: &LassoView, width: usize) -> String {
    let repeats = &lasso.repeats;
    let notes = [(repeats.first, "here the loop begins")];
    let conclusion = paragraph("", &repeats.conclusion(), width);
    let says = format!("`{}` says: {}.", repeats.goal.name, repeats.goal.statement);
    format!(
        "{BAD}{}{BAD:#}\n{}\n{}",
        conclusion.trim_end(),
        paragraph("", &says, width),
        steps_with_notes(&lasso.path, lasso.prefix_steps, &notes, width),
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_columns_wider_than_their_share_of_the_room_are_narrowed() {
        assert_eq!(share_room(60, &[10, 20, 30]), Some(vec![10, 20, 30]));
        assert_eq!(share_room(60, &[10, 90, 90]), Some(vec![10, 25, 25]));
        assert_eq!(share_room(30, &[90, 90]), None);
    }

    #[test]
    fn a_piece_is_broken_only_if_it_is_longer_than_a_line() {
        let pieces = ["term 1", "role candidate", "log [1:set x] [2:set y]"].map(str::to_owned);
        assert_eq!(
            wrap_pieces(&pieces, 16),
            ["term 1", "role candidate", "log [1:set x]", "[2:set y]"]
        );
        assert_eq!(wrap_pieces(&pieces[..2], 22), ["term 1  role candidate"]);
    }
}
