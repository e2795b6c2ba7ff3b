//! The files of the page, which are compiled into the program.

/// A file of the page.
pub(crate) struct Asset {
    /// Path of the file, relative to the page.
    pub(crate) path: &'static str,
    /// Content of the file.
    pub(crate) text: &'static str,
}

impl Asset {
    /// Returns the MIME type of the file, for the header `Content-Type`.
    #[cfg(feature = "server")]
    pub(crate) fn content_type(&self) -> &'static str {
        match self.path.rsplit_once('.').map_or("", |(_, extension)| extension) {
            "html" => "text/html; charset=utf-8",
            "css" => "text/css; charset=utf-8",
            "js" => "text/javascript; charset=utf-8",
            _ => "text/plain; charset=utf-8",
        }
    }
}

macro_rules! assets {
    ($($path:literal,)*) => {
        &[$(Asset { path: $path, text: include_str!(concat!("../assets/", $path)) },)*]
    };
}

/// All files of the page. A test compares this list with the folder `assets`.
pub(crate) static ASSETS: &[Asset] = assets! {
    "common/api.js",
    "common/dialogs.js",
    "common/icons.js",
    "common/links.js",
    "common/outcome.js",
    "common/preact-helpers.js",
    "common/ring.js",
    "common/scope-options.js",
    "common/text.js",
    "diagram/diagram.js",
    "diagram/filter.js",
    "diagram/layout.js",
    "diagram/shapes.js",
    "diagram/svg-export.js",
    "graph/data.js",
    "graph/page.js",
    "history/chart.js",
    "history/cycle.js",
    "history/data.js",
    "history/export.js",
    "history/faults.js",
    "history/findings.js",
    "history/key-list.js",
    "history/lanes.js",
    "history/latency.js",
    "history/leaders.js",
    "history/page.js",
    "history/panels.js",
    "history/search.js",
    "history/states.js",
    "history/svg-export.js",
    "history/verdict.js",
    "home/checks-data.js",
    "home/learn.js",
    "home/page.js",
    "home/runs.js",
    "home/simulation.js",
    "index.html",
    "lesson-page.js",
    "main.js",
    "measure-page.js",
    "modules.txt",
    "play/controls.js",
    "play/game.js",
    "play/invariants.js",
    "play/page.js",
    "play/stage.js",
    "result-page.js",
    "scopes-page.js",
    "style.css",
    "trace/compare.js",
    "trace/data.js",
    "trace/export.js",
    "trace/json-patch.js",
    "trace/leaders-timeline.js",
    "trace/log-columns.js",
    "trace/lost-entries.js",
    "trace/page.js",
    "trace/panels.js",
    "trace/protocol-table.js",
    "trace/protocol-views.js",
    "trace/server-cards.js",
    "trace/slider.js",
    "trace/tabs.js",
    "trace/value-diff.js",
    "trace/verdict.js",
    "vendor/LICENSE.txt",
    "vendor/htm-preact.js",
};

/// Finds the file with this path.
pub(crate) fn asset(path: &str) -> Option<&'static Asset> {
    ASSETS.iter().find(|asset| asset.path == path)
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};
    use std::path::Path;

    use super::*;

    fn files(folder: &Path, below: &str, found: &mut BTreeSet<String>) {
        for entry in std::fs::read_dir(folder).expect("the folder") {
            let entry = entry.expect("an entry");
            let name = format!("{below}{}", entry.file_name().to_string_lossy());
            if entry.path().is_dir() {
                files(&entry.path(), &format!("{name}/"), found);
            } else {
                found.insert(name);
            }
        }
    }

    /// In a report, all modules are joined into one, so no two of them may define the same name.
    #[test]
    fn no_two_script_modules_define_the_same_name() {
        let mut known = BTreeMap::new();
        let modules = asset("modules.txt").expect("the list of modules").text;
        for module in modules.lines() {
            let text = asset(module).unwrap_or_else(|| panic!("there is no {module}")).text;
            for line in text.lines() {
                let line = line.trim_start_matches("export ").trim_start_matches("async ");
                let kinds = ["function ", "const ", "let ", "class "];
                let Some(rest) = kinds.iter().find_map(|kind| line.strip_prefix(kind)) else {
                    continue;
                };
                let end = rest.find(|c: char| !c.is_alphanumeric() && c != '_');
                let name = &rest[..end.unwrap_or(rest.len())];
                if let Some(other) = known.insert(name, module).filter(|_| !name.is_empty()) {
                    panic!("`{name}` is in {other} and in {module}");
                }
            }
        }
        assert!(known.len() > 200, "{}", known.len());
    }

    #[test]
    fn every_file_in_the_assets_folder_is_embedded_in_the_program() {
        let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("assets");
        let mut there = BTreeSet::new();
        files(&folder, "", &mut there);
        let listed: BTreeSet<_> = ASSETS.iter().map(|asset| asset.path.to_owned()).collect();
        assert_eq!(listed, there);
    }
}
