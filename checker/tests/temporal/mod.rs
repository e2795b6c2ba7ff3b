//! Properties of whole runs: goals, and `eventually`.

mod eventually;
mod liveness;
