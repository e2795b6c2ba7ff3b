//! Writes the questions to an adapter and its answers to the file of `--transcript`.

use std::io::{self, BufWriter, Write};
use std::path::Path;

use drive::{Adapter, Fault};
use serde_json::Value;

use crate::shared::files::{Stream, unwritable};
use crate::shared::runtime::error::Failure;

/// An adapter whose conversation is written to a file, if the user has named one.
pub(super) struct Transcribed<'a> {
    adapter: Box<dyn Adapter + 'a>,
    /// The file with its path. An error takes the place of the file, and ends the writing.
    file: Option<(&'a Path, io::Result<BufWriter<Stream>>)>,
}

impl<'a> Transcribed<'a> {
    pub(super) fn new(
        adapter: Box<dyn Adapter + 'a>,
        path: Option<&'a Path>,
    ) -> Result<Self, Failure> {
        let create = |path| match Stream::create(path) {
            Ok(file) => Ok((path, Ok(BufWriter::new(file)))),
            Err(error) => Err(unwritable(path, error)),
        };
        Ok(Transcribed { adapter, file: path.map(create).transpose()? })
    }

    /// Ends the adapter, and returns an error if the file is incomplete.
    pub(super) fn finish(self) -> Result<(), Failure> {
        let Some((path, file)) = self.file else { return Ok(()) };
        file.and_then(|mut file| file.flush()).map_err(|error| unwritable(path, error))
    }

    fn write(&mut self, arrow: char, line: &Value) {
        if let Some((_, result)) = &mut self.file
            && let Ok(file) = result
            && let Err(error) = writeln!(file, "{arrow} {line}")
        {
            *result = Err(error);
        }
    }
}

impl Adapter for Transcribed<'_> {
    fn ask(&mut self, question: &Value) -> Result<Value, Fault> {
        self.write('→', question);
        self.adapter.ask(question).inspect(|answer| self.write('←', answer))
    }

    fn reset(&mut self) {
        self.adapter.reset();
    }

    fn expect_silence(&mut self) -> Result<(), Fault> {
        self.adapter.expect_silence()
    }
}
