//! `workload`: explores a model of the benchmark suite, like `check` explores a protocol. This hidden verb runs
//! in the processes that `bench` starts.

use checker::{Limits, Options};
use registry::{RequestError, nearest};

use super::output;
use crate::commands::args::WorkloadArgs;
use quorate::shared::progress;
use quorate::shared::runtime::error::{Exit, Failure};
use quorate::shared::runtime::{interrupt, memory};

pub(crate) fn run(args: &WorkloadArgs) -> Result<Exit, Failure> {
    let models = crate::SUITE.models;
    let model = models.iter().find(|model| model.name == args.model);
    let model = model.ok_or_else(|| {
        let names = models.iter().map(|model| model.name);
        let known: Vec<_> = names.clone().collect();
        Failure::from(RequestError::Unknown {
            what: "model of the suite",
            name: args.model.clone(),
            known: known.join(", "),
            nearest: nearest(&args.model, names).map(str::to_owned),
        })
    })?;
    let options = Options {
        engine: args.engine,
        threads: args.threads.or_all_cores(),
        limits: Limits {
            states: args.max_states,
            memory: memory::limit(None),
            ..Limits::default()
        },
        ..Options::default()
    };
    let watch = interrupt::watch()?;
    let report = progress::searching(&watch, &options.limits, || {
        (model.check)(args.size, &options, &watch)
    })?;
    let peak = memory::peak();
    quorate::shared::output::print(&if args.output.format.is_json() {
        output::workload_json(args, &report, peak)?
    } else {
        output::workload(args, &report, peak)
    })?;
    Ok(report.verdict.into())
}
