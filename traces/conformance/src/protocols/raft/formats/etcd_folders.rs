//! Sorts the files of write-ahead logs by cluster and member.

use std::collections::BTreeMap;
use std::path::Path;

use base::pace::Pace;
use base::sort::SharedSort;

use super::etcd_records::{Record, Records};
use crate::error::Error;
use crate::input::files::File;

/// The files of one member, in their order.
pub(super) struct Member<'a> {
    pub cluster: u64,
    pub id: u64,
    pub files: Vec<&'a File>,
}

impl Member<'_> {
    pub(super) fn path(&self) -> &Path {
        Path::new(&self.files[0].name)
    }
}

/// Returns the members. A member occurs several times if it has directories that are no copies of each other.
pub(super) fn by_member<'a>(files: &[&'a File], pace: &Pace<'_>) -> Result<Vec<Member<'a>>, Error> {
    // etcd keeps a copy of a file that it has repaired, and prepares the next file under a temporary name.
    let is_used = |file: &&&File| {
        file.is_named || !(file.name.ends_with(".broken") || file.name.ends_with(".tmp"))
    };
    let mut folders = BTreeMap::<_, Vec<&File>>::new();
    for file in files.iter().filter(is_used) {
        let mut records = Records::of(file)?;
        records.next()?;
        let Some(Record::Member { id, cluster }) = records.next()? else {
            if file.cut.is_found() {
                continue;
            }
            return Err(Error::at(
                &file.name,
                2,
                "the record with the ID of the member is missing",
            ));
        };
        let known = folders.entry((Path::new(&file.name).parent(), cluster, id)).or_default();
        if !add_copies(known, &[file], pace)? {
            known.push(file);
        }
    }
    let mut members = Vec::<Member<'_>>::new();
    'folders: for ((_, cluster, id), files) in folders {
        for known in members.iter_mut().filter(|known| (known.cluster, known.id) == (cluster, id)) {
            if add_copies(&mut known.files, &files, pace)? {
                continue 'folders;
            }
        }
        members.push(Member { cluster, id, files });
    }
    members
        .iter_mut()
        .for_each(|member| member.files.sort_cold_by_key(|file| file.path.file_name()));
    Ok(members)
}

/// Adds files if one of them is a copy of a known one, of which the longer one stays. Returns whether that is so.
fn add_copies<'a>(
    known: &mut Vec<&'a File>,
    files: &[&'a File],
    pace: &Pace<'_>,
) -> Result<bool, Error> {
    let mut new = Vec::new();
    'files: for file in files {
        for other in known.iter_mut() {
            if let Some(longer) = longer_copy(other, file, pace)? {
                *other = longer;
                continue 'files;
            }
        }
        new.push(*file);
    }
    let has_copy = new.len() < files.len();
    known.extend(new.into_iter().filter(|_| has_copy));
    Ok(has_copy)
}

fn longer_copy<'a>(
    one: &'a File,
    other: &'a File,
    pace: &Pace<'_>,
) -> Result<Option<&'a File>, Error> {
    let (mut first, mut second) = (Records::of(one)?, Records::of(other)?);
    while pace.goes_on() {
        match (first.next()?.is_some(), second.next()?.is_some()) {
            (_, false) => return Ok(Some(one)),
            (false, _) => return Ok(Some(other)),
            _ if first.checksum != second.checksum => return Ok(None),
            _ => {}
        }
    }
    Err(Error::Stopped)
}
