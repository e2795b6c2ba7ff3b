//! Explains a counterexample in a sentence that names the actors that violate the property.

use super::bug_effect;
use super::walk::Walk;
use crate::systems::untyped_system::{AnyState, UntypedSystem};
use crate::view::{EventView, PlaceView, WitnessView, step_number};
use checker::system::{Kind, Piece, Place, Witness};

impl WitnessView {
    /// Writes the sentence of a witness, with the names of the actors and the numbers of the steps.
    fn new(witness: Witness, system: &dyn UntypedSystem) -> WitnessView {
        let prefix_steps = system.script().len();
        let mut view = WitnessView::saying(String::new());
        for piece in witness.pieces {
            let place = match piece {
                Piece::Text(text) => {
                    view.sentence += &text;
                    continue;
                }
                Piece::Place(Place { actor, state, what, .. }) => {
                    PlaceView { actor: actor.map(|id| system.name(id.into())), step: state, what }
                }
            };
            view.sentence += &match (&place.actor, place.step.checked_sub(1)) {
                (Some(actor), Some(index)) => {
                    format!("{actor} (step {})", step_number(index, prefix_steps))
                }
                (Some(actor), None) => format!("{actor} (before the first step)"),
                (None, _) => "somebody (before the first step)".to_owned(),
            };
            view.places.push(place);
        }
        view
    }

    /// Returns the text that is shown in place of the explanation if the protocol panicked while it named the
    /// actors. The text contains the error.
    pub(crate) fn failed(error: &str) -> WitnessView {
        WitnessView::saying(format!(
            "the actors responsible for this path cannot be named: {error}"
        ))
    }

    fn saying(sentence: String) -> WitnessView {
        WitnessView {
            sentence,
            places: Vec::new(),
            is_default: false,
            bug_effect: None,
            marks: Vec::new(),
            hint: None,
        }
    }
}

/// Names the actors that violate or reach a property; see [`Instance::witness`](crate::Instance::witness).
pub(crate) fn witness(
    (system, without_bug): (&dyn UntypedSystem, Option<&dyn UntypedSystem>),
    property: &str,
    actions: &[EventView],
) -> Option<WitnessView> {
    let properties = system.properties();
    let index = properties.iter().position(|known| known.name == property)?;
    let shown = properties[index].kind == Kind::Sometimes;
    let is_shown = |state: &AnyState| system.satisfies(state, index) == shown;
    let mut path = system.script();
    // The first state that violates an `always` property can be within the script. A `sometimes` property has to be
    // reached by the search, which begins after the script.
    let states = std::iter::once(&path.initial).chain(path.steps.iter().map(|(_, state)| state));
    let in_script = { states }.position(is_shown);
    if let (Some(state), false) = (in_script, shown) {
        path.steps.truncate(state);
    }
    let (mut walk, mut rest) = (Walk::after_script(system), actions.iter());
    while !is_shown(path.last()) {
        let Some(action) = rest.next() else {
            path.steps.truncate(in_script?);
            break;
        };
        path.steps.push(walk.advance(action).ok()?);
    }
    let taken = &actions[..actions.len() - rest.len()];
    let bug_effect = without_bug.and_then(|right| bug_effect::find(system, right, taken));
    let bug_effect = bug_effect.filter(|place| place.step <= path.len());
    let (witness, is_default) = system.witness(&path, index);
    Some(WitnessView { bug_effect, is_default, ..WitnessView::new(witness, system) })
}
