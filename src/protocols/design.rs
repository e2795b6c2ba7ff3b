//! Connects the commands to a design in Python, which they then treat like a protocol of the registry.

use std::ffi::OsString;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;
use std::{env, fs, io};

use designs::Design;
use registry::SavedCounterexample;
use tempfile::TempDir;

use crate::shared::output::formatting::shell_word;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Exit, Failure, Kind};
use crate::shared::runtime::{interrupt, memory};

macro_rules! modules {
    ($($name:literal)*) => {
        &[$(($name, include_str!(concat!("../../kits/python/quorate/", $name, ".py")))),*]
    };
}

/// The program brings the kit along, so that a design needs only Python, and both have the same version.
const KIT: &[(&str, &str)] = modules!(
    "__init__" "_adapter" "_async_life" "_caller" "_compared" "_copies" "_datagrams" "_declaration" "_disk"
    "_dump" "_frozen" "_history" "_judging" "_life" "_loop" "_messages" "_model" "_node"
    "_objects" "_options" "_patches" "_process" "_program" "_pytest_plugin" "_runner" "_sandbox" "_server"
    "_serving" "_shared" "_shown" "_validation" "_watchdog" "_designs/__init__"
    "_designs/answers" "_designs/bounds" "_designs/crash_points" "_designs/design" "_designs/handlers"
    "_designs/history" "_designs/history_reads" "_designs/nodes" "_designs/orders" "_designs/plain"
    "_designs/reads" "_designs/role" "_designs/serving" "_designs/step" "_designs/text" "_designs/timers"
    "_designs/values" "_designs/world"
);

const START: &str = "import sys
if sys.version_info < (3, 10): sys.exit('a design needs Python 3.10; QUORATE_PYTHON chooses one')
sys.path[:] = [sys.argv[1], *filter(None, sys.path)]
from quorate._designs.serving import serve
serve(sys.argv[2])";

/// A design that a command names, and the limits of its process.
pub(crate) struct NamedDesign {
    pub(crate) file: String,
    pub(crate) answer_time: Duration,
    pub(crate) memory_limit: Option<u64>,
}

/// Runs a command in a context whose only protocol is the design.
pub(crate) fn around(
    context: &Context,
    NamedDesign { file, answer_time, memory_limit }: NamedDesign,
    run: impl FnOnce(&Context) -> Result<Exit, Failure>,
) -> Result<Exit, Failure> {
    fs::metadata(&file).map_err(|error| {
        Failure::new(Kind::File, format!("cannot be read: {error}")).in_file(Path::new(&file)).hint(
            format!("this is taken for a design; an adapter stands behind two hyphens: `check -- python3 {file}`"),
        )
    })?;
    interrupt::on_first_ctrl_c(|| {})?;
    let kit = unpacked_kit()
        .map_err(|error| crate::shared::files::unwritable(&env::temp_dir(), error))?;
    let design = Arc::new(Design::start(
        &file,
        &command(kit.path(), &file),
        answer_time,
        memory::limit(memory_limit),
    )?);
    drop(kit);
    let context = Context {
        registry: vec![design.listed()].leak(),
        design: Some(Arc::clone(&design)),
        ..context.clone()
    };
    // The first start of the nodes can come before any guard against panics.
    let result =
        checker::search::guarded(|| run(&context)).unwrap_or_else(|panic| Err(panic.into()));
    result.map_err(|failure| design.take_refusal().map_or(failure, Failure::from))
}

/// Whether the name of a protocol stands for a design in Python.
pub(crate) fn is_named(context: &Context, name: &str) -> bool {
    name.ends_with(".py") && context.registry.iter().all(|known| known.name() != name)
}

fn unpacked_kit() -> io::Result<TempDir> {
    let folder = TempDir::with_prefix("quorate-")?;
    fs::create_dir_all(folder.path().join("quorate/_designs"))?;
    for (name, text) in KIT {
        fs::write(folder.path().join(format!("quorate/{name}.py")), text)?;
    }
    Ok(folder)
}

/// Without a fixed seed, the order of a set of texts would differ between processes.
fn command(kit: &Path, file: &str) -> Vec<OsString> {
    let python = env::var_os("QUORATE_PYTHON").unwrap_or("python3".into());
    let words = ["env", "PYTHONHASHSEED=0", "PYTHONBREAKPOINT=0"].map(OsString::from).into_iter();
    words.chain([python, "-Buc".into(), START.into(), kit.into(), file.into()]).collect()
}

/// Gives a counterexample the name that its design has today, and the steps. Fails if only one of the two is there.
pub(crate) fn adopt(
    context: &Context,
    saved: &mut SavedCounterexample,
    (verb, file): (&str, &Path),
) -> Result<(), Failure> {
    let refused = |message| Failure::new(Kind::Usage, message).in_file(file);
    match &context.design {
        Some(design) if saved.protocol.ends_with(".py") => {
            design.listed().name().clone_into(&mut saved.protocol);
            design.upgrade(saved);
        }
        Some(_) => return Err(refused("is no counterexample of a design")),
        None if is_named(context, &saved.protocol) => {
            let [file, design] = [&*file.to_string_lossy(), &saved.protocol].map(shell_word);
            let failure =
                refused("is a counterexample of a design, and a saved file never runs one");
            return Err(failure.hint(format!("name the design too: `{verb} {file} {design}`")));
        }
        None => {}
    }
    Ok(())
}

/// Returns what has to follow a counterexample on a command line.
pub(crate) fn suffix(context: &Context) -> String {
    context.design.iter().map(|design| format!(" {}", shell_word(design.listed().name()))).collect()
}
