//! `generate`: writes a random recording, with or without a violation.

use std::io::{BufWriter, ErrorKind, Write};
use std::path::Path;

use consistency::generate::{Kind, Recipe, Violation};
use consistency::isolation;
use consistency::isolation::generate::Planted;
use formats::{write_jepsen_edn, write_json_lines};
use history::History;

use crate::shared::files::{self, ResultFile};
use crate::shared::output::formatting::{bytes, thousands};
use crate::shared::runtime::error::{Exit, Failure, Kind as FailureKind};
use crate::shared::runtime::{interrupt, memory, waiting};
use crate::traces::args::{GenerateArgs, ViolationArg, WORKLOADS};

/// Least memory for an operation. Transactions and growing values need more.
const BYTES_PER_OPERATION: u64 = 120;

pub(crate) fn run(args: &GenerateArgs) -> Result<Exit, Failure> {
    let path = args.save.as_deref().filter(|path| *path != Path::new("-"));
    if let Some(path) = path {
        files::check_writable(path, ResultFile::GeneratedRecording)?;
    }
    let history = generate(args)?;
    let write = |to: &mut dyn Write| {
        let to = BufWriter::new(to);
        let is_edn = args.format == "jepsen-edn";
        let written =
            if is_edn { write_jepsen_edn(&history, to) } else { write_json_lines(&history, to) };
        // A program such as `head` closes the pipe as soon as it has read enough.
        written.or_else(|error| match error.kind() {
            ErrorKind::BrokenPipe => Ok(()),
            _ => Err(error),
        })
    };
    match path {
        Some(path) => {
            interrupt::on_first_ctrl_c(|| {})?;
            files::replace_file(path, ResultFile::GeneratedRecording, |file| {
                write(&mut UntilCtrlC(file))
            })?
        }
        None => write(&mut std::io::stdout().lock()).map_err(|error| {
            Failure::new(FailureKind::File, format!("standard output: cannot be written: {error}"))
        })?,
    }
    Ok(Exit::Holds)
}

/// Fails at Ctrl-C, so that the unfinished file is deleted.
struct UntilCtrlC<'a>(&'a mut dyn Write);

impl Write for UntilCtrlC<'_> {
    fn write(&mut self, bytes: &[u8]) -> std::io::Result<usize> {
        waiting::why_over()
            .map_or_else(|| self.0.write(bytes), |why| Err(std::io::Error::other(why)))
    }

    fn flush(&mut self) -> std::io::Result<()> {
        self.0.flush()
    }
}

/// Generates the recording within the available memory.
fn generate(args: &GenerateArgs) -> Result<History, Failure> {
    let has_transactions = WORKLOADS.contains(&args.object.as_str());
    if !has_transactions && args.level.is_some() {
        let failure = Failure::new(FailureKind::Usage, "--level is only for transactions");
        return Err(failure.hint(format!("choose --object {}", WORKLOADS.join(" or "))));
    }
    // A history numbers the calls and returns of its operations with 32 bits.
    let room = memory::limit(None).unwrap_or(u64::MAX).min(BYTES_PER_OPERATION << 30);
    let too_large = |needed: u64| {
        (needed > room).then(|| {
            let operations = thousands(args.operations as u64);
            let message = format!(
                "{operations} operations do not fit into the {} of memory that are available",
                bytes(room)
            );
            Failure::new(FailureKind::Usage, message)
                .hint("choose a smaller number for --operations")
        })
    };
    too_large((args.operations as u64).saturating_mul(BYTES_PER_OPERATION)).map_or(Ok(()), Err)?;
    let recipes = (transactions(args), recipe(args));
    waiting::until(
        || too_large(memory::resident()),
        move || if has_transactions { recipes.0.generate() } else { recipes.1.generate() },
    )
}

fn transactions(args: &GenerateArgs) -> isolation::generate::Recipe {
    let mut recipe = isolation::generate::Recipe::default();
    (recipe.has_lists, recipe.transactions) = (args.object == WORKLOADS[0], args.operations);
    (recipe.clients, recipe.keys) = (args.clients as usize, args.keys as usize);
    (recipe.values, recipe.pending, recipe.seed) = (args.values, args.pending, args.seed);
    recipe.level = args.level.as_deref().and_then(isolation::Level::named).unwrap_or(recipe.level);
    recipe.planted = args.violation.map(|violation| match violation {
        ViolationArg::Stale => Planted::Cycle,
        ViolationArg::Invented => Planted::Garbage,
    });
    recipe
}

fn recipe(args: &GenerateArgs) -> Recipe {
    let kind = Kind::ALL.into_iter().find(|kind| kind.name() == args.object);
    Recipe {
        kind: kind.unwrap_or(Kind::Register),
        operations: args.operations,
        clients: args.clients as usize,
        keys: args.keys as usize,
        values: args.values,
        growing: args.growing,
        pending: args.pending,
        versions: args.versions,
        violation: args.violation.map(|violation| match violation {
            ViolationArg::Stale => Violation::Stale,
            ViolationArg::Invented => Violation::Invented,
        }),
        seed: args.seed,
    }
}
