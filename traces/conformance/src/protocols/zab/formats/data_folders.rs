//! Finds the ID and the snapshots that belong to a directory of transaction logs. With `dataLogDir`, they are in
//! another directory.

use std::path::{Path, PathBuf};

use base::pace::Pace;
use base::sort::{SharedSort, grouped};

use super::super::line::Zxid;
use crate::input::files::{File, are_equal};

/// The files of one server.
pub(super) struct Folder<'a> {
    /// The content of `myid`, or else the name of the directory.
    pub id: String,
    pub files: Vec<&'a File>,
    /// The identifiers of the snapshots, in ascending order.
    pub snapshots: Vec<Zxid>,
}

/// Returns the identifier in the name of a file such as `log.100000001`.
fn zxid_in_name(path: &Path, kind: &str) -> Option<Zxid> {
    let digits = path.file_name()?.to_str()?.strip_prefix(kind)?.split('.').next()?;
    u64::from_str_radix(digits, 16).ok().map(Zxid::of)
}

fn entries(folder: &Path) -> impl Iterator<Item = PathBuf> + use<> {
    std::fs::read_dir(folder).into_iter().flatten().flatten().map(|entry| entry.path())
}

fn named(folder: &Path, kind: &str) -> Vec<Zxid> {
    entries(folder).filter_map(|path| zxid_in_name(&path, kind)).collect()
}

pub(super) fn find<'a>(files: &[&'a File], pace: &Pace<'_>) -> Vec<Folder<'a>> {
    let folders = grouped(files.iter().map(|file| (Path::new(&file.name).parent(), *file)));
    let folder = |(name, mut files): (Option<&Path>, Vec<&'a File>)| {
        let own = std::path::absolute(files[0].path.with_file_name(".")).unwrap_or_default();
        let data = if named(&own, "snapshot.").is_empty() {
            data_folder(&own).unwrap_or(own)
        } else {
            own
        };
        let id = std::fs::read_to_string(data.with_file_name("myid"))
            .ok()
            .and_then(|id| id.trim().parse::<u64>().ok());
        let mut snapshots = named(&data, "snapshot.");
        snapshots.sort_cold_by_key(|zxid| *zxid);
        files.sort_cold_by_key(|file| zxid_in_name(&file.path, "log."));
        let id =
            id.map_or_else(|| name.unwrap_or(&data).display().to_string(), |id| id.to_string());
        Folder { id, files, snapshots }
    };
    let mut folders: Vec<_> = folders.into_iter().map(folder).collect();
    // Of a directory and its backup, the one with the later files stays.
    let mut at = 0;
    while at < folders.len() {
        let Some(first) = folders[..at].iter().position(|known| is_copy(known, &folders[at], pace))
        else {
            at += 1;
            continue;
        };
        let copy = folders.remove(at);
        let reach = |folder: &Folder<'_>| {
            (
                folder.files.last().map(|file| zxid_in_name(&file.path, "log.")),
                folder.snapshots.len(),
            )
        };
        if reach(&copy) > reach(&folders[first]) {
            folders[first] = copy;
        }
    }
    folders
}

/// Returns whether two directories of one ID have an equal file. The time in each transaction rules out chance.
fn is_copy(one: &Folder<'_>, other: &Folder<'_>, pace: &Pace<'_>) -> bool {
    one.id == other.id
        && one.files.iter().any(|own| {
            other.files.iter().any(|theirs| {
                own.path.file_name() == theirs.path.file_name()
                    && are_equal(own, theirs, pace) == Some(true)
            })
        })
}

/// Returns the only `version-2` without logs whose path differs from that of `logs` in one name, but in no digit.
fn data_folder(logs: &Path) -> Option<PathBuf> {
    let digits = |path: &Path| path.to_string_lossy().matches(char::is_numeric).collect::<String>();
    if logs.with_file_name("myid").exists() {
        return None;
    }
    logs.ancestors().skip(1).take(2).find_map(|differing| {
        let (parent, rest) = (differing.parent()?, logs.strip_prefix(differing).ok()?);
        let others =
            entries(parent).take(1000).chain([parent.to_owned()]).map(|other| other.join(rest));
        let mut others = others.filter(|other| {
            let has_data =
                || other.with_file_name("myid").exists() || !named(other, "snapshot.").is_empty();
            digits(other) == digits(logs) && has_data() && named(other, "log.").is_empty()
        });
        others.next().filter(|_| others.next().is_none())
    })
}
