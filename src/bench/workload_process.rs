//! `workload`: explores a model of the benchmark suite, like `check` explores a protocol. This hidden verb runs
//! in the processes that `bench` starts.

use checker::{Engine, Limits, Options};
use registry::{RequestError, nearest};

use super::output;
use crate::bench::args::WorkloadArgs;
use crate::protocols::check::parse_engine;
use crate::shared::progress;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure};
use crate::shared::runtime::{interrupt, memory};

pub(crate) fn run(context: &Context, args: &WorkloadArgs) -> Result<Exit, Failure> {
    let engine: Engine = parse_engine(&args.engine)?;
    let models = context.suite.models;
    let model = models.iter().find(|model| model.name == args.model);
    let model = model.ok_or_else(|| {
        let names = models.iter().map(|model| model.name);
        let known: Vec<_> = names.clone().collect();
        Failure::from(RequestError::Unknown {
            what: "model of the suite",
            name: args.model.clone(),
            known: if known.is_empty() { "none".to_owned() } else { known.join(", ") },
            nearest: nearest(&args.model, names).map(str::to_owned),
        })
    })?;
    let options = Options {
        engine,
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
    crate::shared::output::print(&if args.output.format.is_json() {
        output::workload_json(args, &report, peak)?
    } else {
        output::workload(args, &report, peak)
    })?;
    Ok(report.verdict.into())
}
