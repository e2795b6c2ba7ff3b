//! Replays a recording until a moment, and finds the processes of the stopped cluster on this machine.

use std::fs::File;
use std::io::Write;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};

use serde::Serialize;
use supervisor::{Halt, Halted};

use super::inside::Message;
use super::masking::mask_histories;
use super::recipe::Recipe;
use crate::environment::process_table::{descendants, inner_id, threads};
use crate::{Error, Progress};

/// A cluster that stands still. Dropping the value kills its processes, and leaves its files.
#[derive(Debug)]
pub struct StoppedCluster {
    /// The processes of the nodes, the clients and the test, in the order of their beginnings.
    pub processes: Vec<StoppedProcess>,
    pub(super) run: Halted,
}

/// A process to which a debugger can attach.
#[derive(Debug, Clone, Serialize)]
pub struct StoppedProcess {
    /// Its id within the run, as its log has it.
    pub id: i32,
    /// The index of its node, or `None` for a client or the test.
    pub node: Option<usize>,
    /// The name by which it was started.
    pub name: String,
    /// The path of its program.
    pub program: PathBuf,
    /// Whether it has logged the line, reported the assertion, or crashed.
    pub is_cause: bool,
    /// Virtual time on the processor.
    #[serde(skip)]
    pub used_ns: i64,
    /// Its id on this machine.
    #[serde(skip)]
    pub real_id: u32,
    /// The same for the thread that has caused the stop, if it is one of its own.
    #[serde(skip)]
    pub real_thread: Option<u32>,
}

impl Recipe {
    /// Records into a prepared directory until a moment. Returns `None` if the run has ended before.
    ///
    /// # Errors
    /// The machine does not permit the supervisor, a program does what it cannot control, or the user has stopped the run.
    pub fn record_until(
        &self,
        halt: &Halt,
        directory: &Path,
        progress: &Progress,
    ) -> Result<Option<StoppedCluster>, Error> {
        let job = self.job(directory).map_err(|error| Error::file(directory, error))?;
        let halted = job.run_until(halt, &mut |text| {
            if let Ok(Message::Progress(snapshot)) = serde_json::from_str(text) {
                progress.follow(snapshot);
            }
            match self.has_to_end(directory, progress) {
                true => ControlFlow::Break(()),
                false => ControlFlow::Continue(()),
            }
        });
        mask_histories(directory, &self.secrets())?;
        self.cut_full_logs(directory)?;
        let halted = halted.map_err(|error| Error::Plan(error.to_string()))?;
        for (log, lines) in halted.iter().flat_map(|run| &run.standstill.uncopied) {
            let (path, masked) = (directory.join(log), self.secrets().masked(lines));
            let file = File::options().append(true).open(&path);
            file.and_then(|mut file| file.write_all(masked.as_bytes()))
                .map_err(|error| Error::file(&path, format!("cannot be written: {error}")))?;
        }
        Ok(halted.map(|run| StoppedCluster { processes: processes_of(&run), run }))
    }
}

fn processes_of(run: &Halted) -> Vec<StoppedProcess> {
    let real = descendants(run.ancestor()).into_iter().map(|id| (inner_id(id), id));
    let real = Vec::from_iter(real);
    let stopped = run.standstill.processes.iter().filter_map(|process| {
        let (_, real_id) = *real.iter().find(|(inner, _)| *inner == Some(process.id))?;
        let cause = run.standstill.thread.filter(|(id, _)| *id == process.id);
        Some(StoppedProcess {
            id: process.id,
            node: process.node,
            name: process.name.clone(),
            program: process.program.clone(),
            is_cause: cause.is_some(),
            used_ns: process.used_ns,
            real_id,
            real_thread: cause.and_then(|(_, thread)| {
                threads(real_id).find(|one| inner_id(*one) == Some(thread))
            }),
        })
    });
    stopped.collect()
}
