//! `skeleton`: prints an adapter to begin with.

use crate::shared::args::SkeletonArgs;
use crate::shared::output;
use crate::shared::runtime::error::{Exit, Failure};

pub(crate) fn run(args: &SkeletonArgs) -> Result<Exit, Failure> {
    let mut all = adapter::SKELETONS.into_iter();
    let (_, text) =
        all.find(|(name, _)| *name == args.language).expect("clap accepts only these names");
    output::print(text)?;
    Ok(Exit::Holds)
}
