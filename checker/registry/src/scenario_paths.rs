//! Turns a scenario into an instance and a path through it.

use crate::instance::Instance;
use crate::paths::walk::WalkError;
use crate::protocol_description::scenarios::Scenario;
use crate::request::Request;
use crate::view::EventView;

impl Scenario {
    /// Returns the request for the instance in which the steps are possible.
    pub fn request(&self) -> Request {
        let scope = Request { scope: Some(self.scope.to_owned()), ..Request::default() };
        self.set.iter().fold(scope, |request, (bound, value)| request.with(bound, value))
    }

    /// Executes the steps in the instance of [`Scenario::request`], and returns their events.
    ///
    /// # Errors
    /// No possible event has the label of a step.
    pub fn events(&self, instance: &dyn Instance) -> Result<Vec<EventView>, WalkError> {
        // A walk would execute and judge every possible event, which takes seconds with seven servers.
        let system = instance.simulated().0;
        let script = system.script();
        let (mut state, mut path) = (script.last().clone(), Vec::new());
        for (index, step) in self.steps.iter().enumerate() {
            let events = system.events(&state);
            let mut named = events.iter().filter(|event| system.event(event).label == step.label);
            let Some(executed) = named.find_map(|event| system.execute(&state, event)) else {
                return Err(WalkError::Impossible {
                    step: script.len() + index,
                    label: step.label.to_owned(),
                    possible: events.iter().map(|event| system.event(event).label).collect(),
                });
            };
            state = executed.state;
            path.push(executed.event);
        }
        Ok(path)
    }
}
