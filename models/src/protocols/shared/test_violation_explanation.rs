//! Helper for tests of witnesses, the sentences that explain violations. For some properties, there is no
//! seeded bug that violates them. A test of such a property changes a state directly, to violate it.

use checker::system::{Course, Piece, Place, SystemState};
use stateright::Model;
use stateright::actor::Id;

use registry::{Describe, Request, system};

/// Returns the text that explains why `property` is violated after `step` has changed the initial state of this
/// scope. `step` counts as an action of the first actor. In the text, an actor appears as its index, followed
/// by a number in parentheses: 0 if the stated fact was true from the beginning, and 1 if `step` has made it
/// true.
pub fn witness<D: Describe>(
    description: &D,
    scope: &str,
    property: &str,
    step: impl FnOnce(&mut SystemState<D::Protocol>),
) -> String {
    let request = Request { scope: Some(scope.to_owned()), ..Request::default() };
    let system = system(description, &request).expect("a scope");
    let before = system.init_states().remove(0);
    let mut after = before.clone();
    step(&mut after);
    let properties = system.described_properties();
    let property = properties.iter().find(|known| known.name == property).expect("a property");
    assert!(property.is_satisfied(system.protocol(), &before), "{} is violated", property.name);
    assert!(!property.is_satisfied(system.protocol(), &after), "{} holds", property.name);
    let course = Course::new(system.protocol(), &before, [(Id::from(0), &after)].into_iter());
    let pieces = property.witness(&course).pieces.into_iter().map(|piece| match piece {
        Piece::Text(text) => text,
        Piece::Place(Place { actor, state, .. }) => {
            format!(
                "{} ({state})",
                actor.map_or("nobody".to_owned(), |id| usize::from(id).to_string())
            )
        }
    });
    pieces.collect()
}
