//! Tells the files that Quorate may replace from all others.
//!
//! Each result file has a stamp near its beginning, in a comment or in the field `written_by`. The stamp has the kind
//! of the file and a checksum of all its bytes, with zeros for the checksum itself. An edit therefore makes the file
//! the user's.

use std::fs::File;
use std::io::{self, BufRead, BufReader, Read, Seek, SeekFrom, Write};
use std::path::Path;

use drive::SavedFailure;
use registry::SavedCounterexample;

const ZEROS: &str = "00000000";

/// Number of bytes at the beginning of a file that show its kind.
const HEAD_BYTES: u64 = 1024;

/// Kind of a result file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ResultFile {
    Counterexample,
    Page,
    Junit,
    Witness,
    GeneratedRecording,
    /// Steps after which servers differ from a model.
    Difference,
    /// Rules that `drive` suggests.
    Rules,
    /// Test that `drive` exports.
    Test,
    /// Test that `check` exports for real code.
    CodeTest,
    /// Questions to an adapter, and its answers. It has no stamp, because a killed run leaves one too.
    Transcript,
    Manual,
}

/// Where an existing file comes from.
pub(super) enum Origin {
    /// Quorate has written it as this kind of file, or it is empty.
    Own,
    Edited,
    Foreign,
}

impl ResultFile {
    /// Returns the stamp without its checksum. Saved files contain these words.
    fn stamp(self) -> String {
        let name = match self {
            ResultFile::Counterexample => "counterexample",
            ResultFile::Page => "page",
            ResultFile::Junit => "JUnit report",
            ResultFile::Witness => "witness",
            ResultFile::GeneratedRecording => "generated recording",
            ResultFile::Difference => "difference",
            ResultFile::Rules => "rules",
            ResultFile::Test => "test of a difference",
            ResultFile::CodeTest => "test of a violation",
            ResultFile::Transcript => "transcript",
            ResultFile::Manual => "manual page",
        };
        format!("quorate ({name}), checksum ")
    }

    /// Returns where the stamp goes in a file that begins with `head`, and the texts before and after it.
    fn frame(self, head: &[u8]) -> (usize, &'static str, &'static str) {
        let after = |end: u8| head.iter().position(|byte| *byte == end).map_or(0, |at| at + 1);
        match self {
            ResultFile::Page | ResultFile::Junit => (after(b'\n'), "<!-- Written by ", " -->\n"),
            ResultFile::Manual => (0, ".\\\" Written by ", "\n"),
            // The first field of each JSON is `schema`.
            ResultFile::GeneratedRecording => (after(b','), "\"written_by\":\"", "\","),
            ResultFile::Counterexample | ResultFile::Witness | ResultFile::Difference => {
                (after(b','), "\n  \"written_by\": \"", "\",")
            }
            _ => (0, "# Written by ", "\n"),
        }
    }

    /// Writes a file with a stamp. The first write of `content` must have the first two lines.
    pub fn write(
        self,
        file: &mut File,
        content: impl FnOnce(&mut dyn Write) -> io::Result<()>,
    ) -> io::Result<()> {
        let mut stamping =
            Stamping { kind: self, file, checksum: Default::default(), digits: None };
        content(&mut stamping)?;
        let Stamping { checksum, digits: Some(digits), .. } = stamping else { return Ok(()) };
        file.seek(SeekFrom::Start(digits as u64))?;
        write!(file, "{:08x}", checksum.finalize())
    }

    pub(super) fn origin(self, path: &Path) -> io::Result<Origin> {
        let (mut file, mut head, stamp) =
            (BufReader::new(File::open(path)?), Vec::new(), self.stamp());
        (&mut file).take(HEAD_BYTES).read_to_end(&mut head)?;
        let found =
            head.windows(stamp.len() + ZEROS.len()).position(|at| at.starts_with(stamp.as_bytes()));
        let Some(digits) = found.map(|at| at + stamp.len()) else {
            file.rewind()?;
            let is_own =
                head.is_empty() || self.is_unstamped(&String::from_utf8_lossy(&head), file);
            return Ok(if is_own { Origin::Own } else { Origin::Foreign });
        };
        let stated: Vec<_> = head.splice(digits..digits + ZEROS.len(), ZEROS.bytes()).collect();
        let actual = format!("{:08x}", checksum(head.chain(file))?);
        Ok(if stated == actual.as_bytes() { Origin::Own } else { Origin::Edited })
    }

    /// Recognises a transcript, or a file of a version that wrote no stamps. Recordings, rules and tests need a stamp,
    /// because people write and edit such files.
    fn is_unstamped(self, head: &str, file: BufReader<File>) -> bool {
        let begins =
            |field: &str| head.starts_with(&format!("{{\n  \"schema\": 1,\n  \"{field}\": "));
        let is_exchange =
            |line: Vec<u8>| ["→", "←"].iter().any(|arrow| line.starts_with(arrow.as_bytes()));
        match self {
            ResultFile::Counterexample => {
                begins("protocol")
                    && serde_json::from_reader::<_, SavedCounterexample>(file).is_ok()
            }
            ResultFile::Difference => {
                begins("driven") && serde_json::from_reader::<_, SavedFailure>(file).is_ok()
            }
            ResultFile::Witness => begins("orders") && head.contains("[\n    {\n      \"key\": "),
            ResultFile::Page => {
                head.starts_with("<!doctype html>\n<html")
                    && head.contains("content=\"default-src 'none'; script-src")
                    && head.contains("<title>Quorate")
            }
            ResultFile::Junit => head.starts_with(
                "<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n<testsuites name=\"quorate\" tests=",
            ),
            ResultFile::Manual => head.starts_with(".ie \\n(.g") && head.contains(" 1  \"Quorate "),
            ResultFile::Transcript => {
                head.starts_with("→ {\"do\":\"begin\"")
                    && file.split(b'\n').all(|line| line.is_ok_and(is_exchange))
            }
            _ => false,
        }
    }
}

pub(crate) fn checksum(mut bytes: impl Read) -> io::Result<u32> {
    let (mut checksum, mut buffer) = (crc32fast::Hasher::new(), vec![0; 1 << 18]);
    loop {
        match bytes.read(&mut buffer)? {
            0 => return Ok(checksum.finalize()),
            length => checksum.update(&buffer[..length]),
        }
    }
}

/// Inserts a stamp with zeros into the first write, and adds up all bytes.
struct Stamping<'a> {
    kind: ResultFile,
    file: &'a mut File,
    checksum: crc32fast::Hasher,
    /// Offset of the zeros in the file.
    digits: Option<usize>,
}

impl Write for Stamping<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let (mut at, mut stamp) = (0, String::new());
        if self.digits.is_none() {
            let (place, before, after) = self.kind.frame(bytes);
            (at, stamp) = (place, [before, &self.kind.stamp(), ZEROS, after].concat());
            self.digits = Some(at + stamp.len() - after.len() - ZEROS.len());
        }
        for part in [&bytes[..at], stamp.as_bytes(), &bytes[at..]] {
            self.checksum.update(part);
            self.file.write_all(part)?;
        }
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
