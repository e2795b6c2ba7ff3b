//! Tests that a property about the end of a run, or a known limit, does not excuse a failure.

mod exceptions;
mod totem;

use checker::system::{Protocol, System, SystemState};
use registry::Describe;

fn system<D: Describe>(
    protocol: &D,
    bounds: &D::Bounds,
    bug: Option<&'static str>,
) -> System<D::Protocol> {
    System::new(protocol.protocol(bounds, bug)).expect("possible bounds")
}

fn holds<P: Protocol>(system: &System<P>, name: &str, state: &SystemState<P>) -> bool {
    let property = system.described_properties().iter().find(|property| property.name == name);
    property.expect("a property of the scope").is_satisfied(system.protocol(), state)
}
