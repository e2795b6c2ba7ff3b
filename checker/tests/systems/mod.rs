//! Quorate's actor systems: their events, networks and runs.

mod changed_systems;
mod connections;
mod events_and_effects;
mod ignored_parts;
mod random_systems;
mod runs_without_faults;
mod timed_simulation;
mod unbounded_faults;
