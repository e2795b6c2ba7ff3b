//! Writes result files, completely or not at all. Reads saved counterexamples, with errors that say what is
//! wrong in a file.

pub(crate) mod file_kinds;
pub(crate) mod html_report;
mod stamp;
mod stream;

use std::fs::{self, File};
use std::io::{self, ErrorKind, Read, Write};
use std::path::{Path, PathBuf};
use std::sync::OnceLock;

use drive::SavedFailure;
use explorer::trace::SavedDifference;
use registry::{Instance, SCHEMA, SavedCounterexample};
use serde::Deserialize;
use serde_json::value::RawValue;
use serde_json::{Value, from_str};

use self::stamp::Origin;
pub(crate) use self::stamp::{ResultFile, checksum};
pub(crate) use self::stream::Stream;
use crate::shared::output;
use crate::shared::runtime::error::{Failure, Kind};
use crate::shared::runtime::waiting;

/// Largest size of a counterexample in bytes. Larger files are refused without parsing them.
const MOST_BYTES: u64 = 64 << 20;

/// Checks that the files of several options can be written, and that no two options name the same file. This
/// happens before a long search, whose result would otherwise be lost.
pub(crate) fn check_all_writable(files: &[(&Option<PathBuf>, ResultFile)]) -> Result<(), Failure> {
    let named = files.iter().filter_map(|(path, kind)| Some((path.as_ref()?, *kind)));
    let named: Vec<_> = named.collect();
    for (index, (path, kind)) in named.iter().enumerate() {
        if named[..index].iter().any(|(other, _)| target(other) == target(path))
            && !is_special(path)
        {
            let message = format!("{}: two options name this file", path.display());
            return Err(
                Failure::new(Kind::Usage, message).hint("name a different file for each option")
            );
        }
        check_writable(path, *kind)?;
    }
    Ok(())
}

/// Checks that a file can be written to `path`, and that nobody would lose anything by it.
pub(crate) fn check_writable(path: &Path, kind: ResultFile) -> Result<(), Failure> {
    if is_special(path) {
        return Ok(());
    }
    check_replaceable(path, kind)?;
    if path.is_dir() {
        return Err(unwritable(path, "it is a directory"));
    }
    if path == Path::new("-") {
        return Err(unwritable(path, "standard output is already used for the report"));
    }
    if fs::metadata(path).is_ok_and(|meta| meta.permissions().readonly()) {
        return Err(unwritable(path, "it is read-only"));
    }
    temporary_file(path).map(drop)
}

/// Fails if `path` has a file, unless Quorate has written it as this kind of file and nobody has changed it since.
fn check_replaceable(path: &Path, kind: ResultFile) -> Result<(), Failure> {
    let reason = match path.is_file().then(|| kind.origin(path)) {
        None | Some(Ok(Origin::Own)) => return Ok(()),
        Some(Ok(Origin::Edited)) => "was changed after Quorate wrote it",
        Some(Ok(Origin::Foreign)) => "exists, does not show that this option wrote it",
        Some(Err(error)) => {
            return Err(unwritable(
                path,
                format!("it exists, and cannot be read to see its kind: {error}"),
            ));
        }
    };
    let message = format!("the file {reason}, and would be overwritten");
    Err(Failure::new(Kind::Usage, message)
        .in_file(path)
        .hint("name another file, or delete this one"))
}

/// Returns the path of the file that is written for `path`, behind all symbolic links. The file need not exist.
fn target(path: &Path) -> PathBuf {
    /// The limit of Linux, which ends a cycle of links.
    const MOST_LINKS: usize = 40;
    let follow = |link: &PathBuf| Some(link.parent()?.join(link.read_link().ok()?));
    let last =
        std::iter::successors(std::path::absolute(path).ok(), follow).take(MOST_LINKS).last();
    let real = last
        .as_ref()
        .and_then(|last| Some(last.parent()?.canonicalize().ok()?.join(last.file_name()?)));
    real.or(last).unwrap_or_else(|| path.to_owned())
}

/// Whether `path` is a device or a pipe. Output is then written directly to it, and does not replace it.
fn is_special(path: &Path) -> bool {
    path.exists() && !path.is_file() && !path.is_dir()
}

/// Writes a value as JSON. An existing file is replaced in one step, so that nobody ever reads an incomplete
/// file.
pub(crate) fn write_json(
    path: &Path,
    kind: ResultFile,
    saved: &impl serde::Serialize,
) -> Result<(), Failure> {
    let text = serde_json::to_vec_pretty(saved).map_err(|error| unwritable(path, error))?;
    replace_file(path, kind, |file| file.write_all(&text).and_then(|()| file.write_all(b"\n")))
}

/// Writes a text. An existing file is replaced in one step, as in [`write_json`].
pub(crate) fn write_text(path: &Path, kind: ResultFile, text: &str) -> Result<(), Failure> {
    replace_file(path, kind, |file| file.write_all(text.as_bytes()))
}

/// Writes a temporary file with `write`, and then renames it to `path`, so that nobody ever reads an
/// incomplete file. A device or a pipe is written directly.
pub(crate) fn replace_file(
    path: &Path,
    kind: ResultFile,
    write: impl FnOnce(&mut dyn Write) -> std::io::Result<()>,
) -> Result<(), Failure> {
    if is_special(path) {
        let written = Stream::create(path).and_then(|mut file| write(&mut file));
        return written.map_err(|error| unwritable(path, error));
    }
    // At the limit of `ulimit -f`, a write then fails, and does not kill the process before its verdict.
    #[cfg(unix)]
    let _ = nix::sys::signal::SigSet::from(nix::sys::signal::SIGXFSZ).thread_block();
    // A file may have appeared during the search.
    check_replaceable(path, kind)?;
    let path = &if path.is_symlink() { target(path) } else { path.to_owned() };
    let mut file = temporary_file(path)?;
    if let Ok(before) = fs::metadata(path) {
        // The new file keeps the permissions of the old one.
        drop(file.as_file().set_permissions(before.permissions()));
    }
    let written = kind.write(file.as_file_mut(), write);
    written.and_then(|()| file.as_file().sync_all()).map_err(|error| unwritable(path, error))?;
    file.persist(path).map_err(|error| unwritable(path, error.error))?;
    Ok(())
}

/// Creates a temporary file in the directory of `path`, with the permissions of an ordinary new file, because
/// the temporary file later replaces `path`.
fn temporary_file(path: &Path) -> Result<tempfile::NamedTempFile, Failure> {
    let directory = match path.parent() {
        Some(parent) if !parent.as_os_str().is_empty() => parent,
        _ => Path::new("."),
    };
    let mut builder = tempfile::Builder::new();
    #[cfg(unix)]
    {
        use std::os::unix::fs::PermissionsExt;
        builder.permissions(fs::Permissions::from_mode(0o666));
    }
    builder.prefix(".quorate-").tempfile_in(directory).map_err(|error| {
        // Removes the path of the temporary file from the error, because it would only confuse the user.
        let reason = error.to_string();
        let reason = reason.split(" at path ").next().unwrap_or_default();
        unwritable(path, io::Error::new(error.kind(), reason))
    })
}

/// `reason` is a text, or an error of the system, whose kind decides the hint.
pub(crate) fn unwritable(path: &Path, reason: impl Into<Box<dyn std::error::Error>>) -> Failure {
    let reason = reason.into();
    let hint = match reason.downcast_ref().map(io::Error::kind) {
        Some(ErrorKind::StorageFull | ErrorKind::QuotaExceeded) => {
            "free some space, or name a file on another disk"
        }
        Some(ErrorKind::FileTooLarge) => "raise the limit on the size of files (ulimit -f)",
        Some(ErrorKind::NotFound | ErrorKind::NotADirectory) => {
            "name another file, in a directory that exists"
        }
        Some(ErrorKind::PermissionDenied | ErrorKind::ReadOnlyFilesystem) => {
            "name another file, in a directory that you may write to"
        }
        _ => "name another file",
    };
    Failure::new(Kind::File, format!("{}: cannot be written: {reason}", path.display())).hint(hint)
}

/// Pairs the file of an option with its content. Without content, prints a note that begins with `why`.
pub(crate) fn with_content<'a, T>(
    (path, kind): (&'a Option<PathBuf>, ResultFile),
    content: Option<T>,
    why: &str,
) -> Option<(&'a Path, T)> {
    let path = path.as_deref()?;
    if content.is_none() {
        output::note(&format!("{why}, so {} is not written", path.display()));
        note_old(path, kind);
    }
    Some((path, content?))
}

/// Prints a note if an earlier run has left a result, which could be taken for that of this run.
pub(crate) fn note_old(path: &Path, kind: ResultFile) {
    let has_content = path.metadata().is_ok_and(|meta| meta.is_file() && meta.len() > 0);
    if has_content && matches!(kind.origin(path), Ok(Origin::Own)) {
        output::note(&format!("{} is an old file, from an earlier run", path.display()));
    }
}

/// Writes the file of `--save`, if there is anything to save.
pub(crate) fn save_counterexample(
    file: &Option<PathBuf>,
    found: Option<(&dyn Instance, &SavedCounterexample)>,
) -> Option<Result<(), Failure>> {
    let (kind, why) = (ResultFile::Counterexample, "there is no counterexample or example");
    let (path, (instance, saved)) = with_content((file, kind), found, why)?;
    Some(write_json(path, kind, &instance.explained(saved)))
}

/// A saved path.
pub(crate) enum Saved {
    /// A path of a model, from `check`.
    Counterexample(SavedCounterexample),
    /// Steps after which servers differ from a model, from `drive`.
    Difference(SavedFailure),
}

/// Reads a file that `check` or `drive` has saved, or a complete report of one of them in JSON.
pub(crate) fn read_saved(path: &Path) -> Result<Saved, Failure> {
    let saved = read_text(path).and_then(|text| parse(&text));
    saved.map_err(|failure| failure.in_file(path))
}

/// Reads a file of `drive` with the sentences about its differences, which [`SavedFailure`] skips.
pub(crate) fn read_difference(path: &Path) -> Result<SavedDifference, Failure> {
    let parse = |text: String| {
        let file = from_str(&text).map_err(|error| invalid_json(&error))?;
        SavedDifference::read(&file).map_err(Failure::from)
    };
    read_text(path).and_then(parse).map_err(|failure| failure.in_file(path))
}

/// Reads a counterexample from a file of `check --save`, or from a complete report of `check --format json`.
#[cfg(feature = "explore")]
pub(crate) fn read_counterexample(path: &Path) -> Result<SavedCounterexample, Failure> {
    match read_saved(path)? {
        Saved::Counterexample(saved) => Ok(saved),
        Saved::Difference(_) => {
            Err(Failure::new(Kind::File, "was saved by `drive`, and is no counterexample")
                .in_file(path)
                .hint("`explore FILE` shows it without an adapter, and `replay FILE -- COMMAND` runs its steps against an adapter"))
        }
    }
}

fn unreadable(error: io::Error) -> Failure {
    Failure::new(Kind::File, format!("cannot be read: {error}"))
        .hint("expected a file that `check --save` wrote")
}

/// Reads a file, or standard input for `-`, which can be read again.
pub(crate) fn read_text(path: &Path) -> Result<String, Failure> {
    static INPUT: OnceLock<String> = OnceLock::new();
    if path == Path::new("-") {
        let text =
            waiting::until(|| waiting::given_up("standard input"), || text_of(io::stdin()))??;
        return Ok(INPUT.get_or_init(|| text).clone());
    }
    let metadata = fs::metadata(path).map_err(unreadable)?;
    // Only regular files are read, because reading from a pipe could block forever.
    if !metadata.is_file() && !metadata.is_dir() {
        return Err(Failure::new(Kind::File, "is not a regular file")
            .hint("expected a file that `check --save` wrote"));
    }
    text_of(File::open(path).map_err(unreadable)?)
}

fn text_of(file: impl Read) -> Result<String, Failure> {
    let mut bytes = Vec::new();
    base::text::decoded(file).take(MOST_BYTES + 1).read_to_end(&mut bytes).map_err(unreadable)?;
    if bytes.len() as u64 > MOST_BYTES {
        let message = format!("is larger than {} MiB", MOST_BYTES >> 20);
        return Err(Failure::new(Kind::File, message)
            .hint("no counterexample is that large; expected a file that `check --save` wrote"));
    }
    String::from_utf8(bytes).map_err(|error| {
        let place = error.utf8_error().valid_up_to();
        Failure::new(Kind::File, format!("is not text: byte {place} is not UTF-8"))
    })
}

/// The fields of a file that show its schema, and whether it is a counterexample or a report. The other
/// fields are parsed later.
#[derive(Deserialize)]
struct Outline<'a> {
    schema: Option<Value>,
    #[serde(borrow, default, deserialize_with = "present")]
    counterexample: Option<&'a RawValue>,
    verdict: Option<String>,
    driven: Option<bool>,
    #[serde(borrow, default, deserialize_with = "present")]
    failure: Option<&'a RawValue>,
}

/// Reads a field that is present, even if its value is `null`. By default, serde treats `null` like an absent
/// field.
fn present<'de, D>(deserializer: D) -> Result<Option<&'de RawValue>, D::Error>
where
    D: serde::Deserializer<'de>,
{
    <&RawValue>::deserialize(deserializer).map(Some)
}

fn parse(text: &str) -> Result<Saved, Failure> {
    if text.trim_start().starts_with('[') {
        return Err(Failure::new(Kind::File, "is not a counterexample: it is a list")
            .hint("expected a file that `check --save` wrote"));
    }
    let outline: Outline<'_> = from_str(text).map_err(|error| invalid_json(&error))?;
    match outline.schema {
        Some(version) if version == SCHEMA => {}
        Some(version) => {
            let message = format!("has schema {version}, but this program reads schema {SCHEMA}");
            return Err(Failure::new(Kind::File, message)
                .hint("replay it with the version that wrote it, or check again with this one"));
        }
        None => {
            return Err(Failure::new(Kind::File, "is not a counterexample: it has no `schema`")
                .hint("expected a file that `check --save` wrote"));
        }
    }
    // Parses the whole text again, and not only the part with the path, so that errors have the line and column of the
    // file.
    let saved = match (outline.counterexample, outline.failure) {
        (Some(inner), _) | (_, Some(inner)) if inner.get() == "null" => {
            let verdict = outline.verdict.unwrap_or_else(|| "unknown".to_owned());
            let message =
                format!("is a report without a counterexample; its verdict is `{verdict}`");
            return Err(Failure::new(Kind::File, message));
        }
        (Some(_), _) => {
            from_str(text).map(|report: PrintedCheck| Saved::Counterexample(report.counterexample))
        }
        (_, Some(_)) => {
            from_str(text).map(|report: PrintedDrive| Saved::Difference(report.failure))
        }
        _ if outline.driven.is_some() => from_str(text).map(Saved::Difference),
        _ => from_str(text).map(Saved::Counterexample),
    };
    saved.map_err(|error| invalid_json(&error))
}

/// A report of `check`, of which only the counterexample is read.
#[derive(Deserialize)]
struct PrintedCheck {
    counterexample: SavedCounterexample,
}

/// A report of `drive`, of which only the steps to the difference are read.
#[derive(Deserialize)]
struct PrintedDrive {
    failure: SavedFailure,
}

fn invalid_json(error: &serde_json::Error) -> Failure {
    use serde_json::error::Category;
    let what = match error.classify() {
        Category::Eof => "ends too early",
        Category::Syntax => "is not JSON",
        Category::Data | Category::Io => "is not a counterexample",
    };
    Failure::new(Kind::File, format!("{what}: {error}"))
        .hint("expected a file that `check --save` wrote, unchanged")
}
