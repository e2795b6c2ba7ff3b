//! Paths through an instance: walking, saving, replaying and explaining them.

pub(crate) mod bug_effect;
pub(crate) mod lasso;
pub(crate) mod minimise;
pub(crate) mod replay;
pub(crate) mod saved_counterexample;
pub(crate) mod violation_explanation;
pub(crate) mod walk;
