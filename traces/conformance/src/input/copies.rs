//! Tells from their directories which logs belong to one run, if several logs claim to be of the same server.

use std::path::{Path, PathBuf};

use base::sort::grouped;

/// Says whether the logs with two numbers cannot be of one run.
type Rivalry<'a> = &'a dyn Fn(usize, usize) -> bool;

/// Returns for each path the directory of its run; `None` if no directory with several logs separates rivals.
pub(crate) fn runs(paths: &[&Path], are_rivals: Rivalry<'_>) -> Vec<Option<String>> {
    let mut runs = vec![None; paths.len()];
    let mut open = vec![(Vec::from_iter(0..paths.len()), 1)];
    while let Some((logs, depth)) = open.pop() {
        let child = |log: usize| PathBuf::from_iter(paths[log].components().take(depth));
        let children = grouped(logs.iter().map(|&log| (child(log), log)));
        if logs.iter().all(|log| paths[*log].components().count() <= depth) {
            continue;
        }
        let has_rivals = |own: &Vec<usize>| {
            let others = || logs.iter().filter(|other| own.binary_search(other).is_err());
            own.iter()
                .filter(|one| others().any(|other| are_rivals(**one, *other)))
                .nth(1)
                .is_some()
        };
        if children.len() == 1 {
            open.push((logs, depth + 1));
        } else if children.iter().filter(|(_, own)| has_rivals(own)).nth(1).is_some() {
            for (child, own) in children {
                own.iter().for_each(|log| runs[*log] = Some(child.display().to_string()));
                open.push((own, depth + 1));
            }
        }
    }
    runs
}

/// Groups the data directories of servers into runs, each with a label and with whether its members are certain.
/// They are not if a server has an old directory beside its new one, such as `data.old`.
pub(crate) fn separate<T>(
    folders: Vec<T>,
    path: fn(&T) -> &Path,
    are_rivals: fn(&T, &T) -> bool,
) -> Vec<(String, bool, Vec<T>)> {
    let paths: Vec<_> = folders.iter().map(path).collect();
    let runs = runs(&paths, &|one, other| are_rivals(&folders[one], &folders[other]));
    let mut separated = Vec::new();
    for (run, folders) in grouped(runs.into_iter().zip(folders)) {
        let mut layers: Vec<Vec<T>> = Vec::new();
        for folder in folders {
            match layers
                .iter_mut()
                .find(|layer| !layer.iter().any(|other| are_rivals(other, &folder)))
            {
                Some(layer) => layer.push(folder),
                None => layers.push(vec![folder]),
            }
        }
        let is_certain = layers.len() == 1;
        separated.extend(layers.into_iter().map(|layer| match is_certain {
            true => (run.clone().unwrap_or_default(), true, layer),
            false => (format!("with {}", path(&layer[0]).display()), false, layer),
        }));
    }
    separated
}

/// The reason for the verdict *unknown* if the members of a run are not certain.
pub const MIXED: &str =
    "a server has several data directories; give one for each server, all of the same run";
