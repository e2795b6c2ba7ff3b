//! Lets models play the servers, and changes their answers.

use checker::Watch;
use drive::{Adapter, Allowed, DriveResult, Fault, ModelAdapter, Options, Rule};
use registry::{Instance, Request};
use serde_json::Value;

pub fn request(scope: &str, bug: Option<&str>) -> Request {
    Request { scope: Some(scope.to_owned()), bug: bug.map(str::to_owned), ..Request::default() }
}

/// Returns an instance; `None` if the bug is impossible in the scope.
pub fn instance(protocol: &str, request: &Request) -> Option<Box<dyn Instance>> {
    registry::find(models::PROTOCOLS, protocol).expect("a protocol").instance(request).ok()
}

/// Returns options with these rules.
pub fn allowing(rules: &str) -> Options {
    let rules = rules.lines().filter_map(|line| Rule::parse(line).expect("a rule"));
    Options { allowed: Allowed(rules.collect()), ..Options::default() }
}

/// Drives the actors of `servers` through `model`. `change` gets each question, and may change the answer.
pub fn drive(
    model: &dyn Instance,
    servers: &dyn Instance,
    options: &Options,
    change: impl FnMut(&Value, &mut Value),
) -> DriveResult {
    let mut adapter = Changed(ModelAdapter::new(servers.handlers()), change);
    drive::drive(model, &mut adapter, options, &Watch::new()).expect("a report")
}

/// Drives a model with a seeded bug through the correct model of a scope; `None` if the bug is impossible there.
pub fn drive_bug(protocol: &str, scope: &str, bug: &str, options: &Options) -> Option<DriveResult> {
    let model = instance(protocol, &request(scope, None))?;
    Some(drive(&*model, &*instance(protocol, &request(scope, Some(bug)))?, options, |_, _| {}))
}

struct Changed<'a, F>(ModelAdapter<'a>, F);

impl<F: FnMut(&Value, &mut Value)> Adapter for Changed<'_, F> {
    fn ask(&mut self, question: &Value) -> Result<Value, Fault> {
        let mut answer = self.0.ask(question)?;
        self.1(question, &mut answer);
        Ok(answer)
    }

    fn reset(&mut self) {
        self.0.reset();
    }
}
