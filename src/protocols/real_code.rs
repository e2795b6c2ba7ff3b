//! Connects the commands to real code behind an adapter, which they then treat like a protocol of the registry.

use std::io::{self, Write};
use std::path::Path;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use adapter::{Implementation, NAME, Settings};
use checker::Watch;
use registry::{Instance, Request, SavedCounterexample};

use crate::shared::args::AdapterArgs;
use crate::shared::files::{self, ResultFile, Stream};
use crate::shared::output::formatting::shell_word;
use crate::shared::runtime::command_context::Context;
use crate::shared::runtime::error::{Failure, Kind};
use crate::shared::runtime::waiting;
use crate::shared::telling::{Report, Teller};
use crate::shared::{kit, output};

/// An adapter that is running.
pub(crate) struct RealCode<'a> {
    pub(crate) code: Implementation,
    /// A context whose only protocol is this code.
    pub(crate) context: Context,
    pub(crate) watch: Arc<Watch>,
    args: &'a AdapterArgs,
    pub(crate) kit: Option<&'a Path>,
    unwritten: Arc<OnceLock<io::Error>>,
}

impl<'a> RealCode<'a> {
    pub(crate) fn connect(
        context: &Context,
        (args, skipped, kit): (&'a AdapterArgs, &[String], Option<&'a Path>),
        request: &Request,
        watch: Arc<Watch>,
    ) -> Result<RealCode<'a>, Failure> {
        let unwritten = Arc::default();
        let mut settings = Settings {
            answer_time: args.answer_time,
            skipped: skipped.to_vec(),
            transcript: None,
            is_kit: kit.is_some(),
        };
        if let Some(path) = &args.transcript {
            let file = Stream::create(path).map_err(|error| files::unwritable(path, error))?;
            settings.transcript =
                Some(Box::new(Transcript { file, error: Arc::clone(&unwritten) }));
        }
        let code = waiting::watching(&watch, || {
            Implementation::connect(&args.command, request, settings, &watch)
        });
        let code = watch
            .stopped()
            .and(waiting::given_up("the first answers of the adapter"))
            .map_or_else(|| Ok(code?), Err)
            .inspect_err(|failure| {
                kit.into_iter().for_each(|folder| kit::write_cause(folder, failure))
            })?;
        let registry = vec![code.listed()].leak();
        let context = Context { registry, ..context.clone() };
        Ok(RealCode { code, context, watch, args, kit, unwritten })
    }

    /// Returns what the start of the adapter has left of a time limit.
    pub(crate) fn time_left(&self, limit: Option<Duration>) -> Option<Duration> {
        limit.map(|limit| limit.saturating_sub(self.context.began.elapsed()))
    }

    /// Ends the adapter after a command. A failure that the adapter has caused is replaced by its own error.
    pub(crate) fn finish<T>(self, result: Result<T, Failure>) -> Result<T, Failure> {
        if let Some((path, error)) = self.args.transcript.as_ref().zip(self.unwritten.get()) {
            output::note(&files::unwritable(path, error.to_string()).message);
        }
        result.map_err(|failure| self.code.take_error().map_or(failure, Failure::from)).inspect_err(
            |failure| self.kit.into_iter().for_each(|folder| kit::write_cause(folder, failure)),
        )
    }

    /// Returns the end of a command line that names this adapter.
    pub(crate) fn suffix(&self) -> String {
        let words = self.args.command.iter().map(|word| shell_word(&word.to_string_lossy()));
        format!(" -- {}", words.collect::<Vec<_>>().join(" "))
    }

    /// Writes a counterexample into the folder of `--kit`, and returns the advice on its page; `None` without either.
    pub(crate) fn keep_for_kit(
        &self,
        found: Option<(&dyn Instance, &SavedCounterexample)>,
        report: &impl Report,
        teller: &mut Teller<'_>,
    ) -> Option<String> {
        let (folder, (instance, saved)) = self.kit.zip(found)?;
        let requests = self.code.requests(instance, saved).map_err(Failure::from);
        let written = requests.and_then(|requests| {
            kit::write(
                folder,
                self.context.registry,
                (instance, saved),
                &requests,
                &report.outcome(),
            )
        });
        teller.wrote(Some(written));
        self.advice_for_kit()
    }

    /// Returns the end of a report for a kit, whose users have no command of an adapter to go on with.
    pub(crate) fn advice_for_kit(&self) -> Option<String> {
        Some(kit::page(self.kit?).map(|page| output::next_steps::page(&page)).unwrap_or_default())
    }

    /// Writes the test of `--export`; `None` if the user has not asked for it.
    pub(crate) fn export(
        &self,
        violation: Option<(&dyn Instance, &SavedCounterexample)>,
    ) -> Option<Result<(), Failure>> {
        let file = (&self.args.export, ResultFile::CodeTest);
        let (path, (instance, saved)) =
            files::with_content(file, violation, "there is no counterexample")?;
        let actions: Vec<_> = saved.steps.iter().map(|step| step.action.clone()).collect();
        let text = instance.python_test(&saved.property, &actions)?;
        let text = text.map_err(|reason| Failure::new(Kind::Adapter, reason));
        Some(text.and_then(|text| files::write_text(path, ResultFile::CodeTest, &text)))
    }
}

/// The file of `--transcript`, which remembers its first error.
struct Transcript {
    file: Stream,
    error: Arc<OnceLock<io::Error>>,
}

impl Write for Transcript {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.file.write(bytes).map_err(|error| self.error.get_or_init(|| error).kind().into())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}

/// Whether this name of a protocol stands for real code. A program may have a protocol of its own with this name.
pub(crate) fn is_named(context: &Context, protocol: &str) -> bool {
    protocol == NAME && context.registry.iter().all(|known| known.name() != NAME)
}

/// Returns the failure for a saved counterexample of real code, if the user has named no adapter.
pub(crate) fn lacks_command(verb: &str, file: &Path) -> Failure {
    let name = shell_word(&file.to_string_lossy());
    Failure::new(
        Kind::Usage,
        "is a counterexample of real code, and a saved file never starts a command",
    )
    .in_file(file)
    .hint(format!("name the adapter at the end: `{verb} {name} -- python3 adapter.py`"))
}
