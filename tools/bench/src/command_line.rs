//! Parses the arguments, and runs the comparisons or one of the processes that they start.

use std::process::ExitCode;

use clap::{CommandFactory, Parser, Subcommand};
use quorate::shared::output;
use quorate::shared::runtime::error::Exit;
use quorate::shared::runtime::panics;

use crate::SUITE;
use crate::commands::args::{BenchArgs, JudgeArgs, WorkloadArgs};
use crate::commands::{self, judge_process, workload_process};

/// Compare Quorate's time and memory with those of other checkers
#[derive(Parser)]
#[command(name = "quorate-bench", after_help = comparisons(), args_conflicts_with_subcommands = true)]
struct Cli {
    #[command(subcommand)]
    process: Option<Process>,
    #[command(flatten)]
    comparisons: BenchArgs,
}

/// A single run of one competitor.
#[derive(Subcommand)]
enum Process {
    /// Explore one model of the suite with one engine
    Workload(WorkloadArgs),
    /// Check histories with one checker
    Judge(JudgeArgs),
}

/// Runs the program, and returns its exit code.
pub fn main() -> ExitCode {
    if std::env::args().nth(1).is_some_and(|first| !is_own(&first)) {
        return quorate::main(models::PROTOCOLS);
    }
    let cli = Cli::parse();
    let result = match &cli.process {
        None => commands::run(&cli.comparisons),
        Some(Process::Workload(args)) => workload_process::run(args),
        Some(Process::Judge(args)) => {
            panics::remember();
            judge_process::run(args)
        }
    };
    let exit = result.unwrap_or_else(|failure| {
        output::diagnose(&failure);
        // The comparisons read the error of a process from its report.
        if cli.process.is_some() {
            println!("{}", serde_json::json!({ "error": { "message": failure.message } }));
        }
        Exit::Failed
    });
    exit.code().into()
}

/// Whether the first argument is one of this program. With any other, it is the program `quorate`.
fn is_own(first: &str) -> bool {
    let mut parser = Cli::command();
    parser.build();
    let option = first.strip_prefix("--").and_then(|option| option.split('=').next());
    first == "-h"
        || parser.find_subcommand(first).is_some()
        || option.is_some() && parser.get_arguments().any(|known| known.get_long() == option)
}

/// Lists the comparisons, for the help.
fn comparisons() -> String {
    let width = SUITE.names().map(|(name, _)| name.len()).max().unwrap_or(0);
    let lines = SUITE.names().map(|(name, title)| format!("\n  {name:width$}  {title}"));
    format!(
        "Without --protocol, --scope and --threads, these comparisons are run:{}",
        String::from_iter(lines)
    )
}
