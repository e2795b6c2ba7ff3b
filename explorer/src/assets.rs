//! The files of the page, which are compiled into the program.

use include_dir::{Dir, include_dir};

use crate::Problem;

/// The folder `assets`. Cargo builds this crate again when one of its files is edited. A new module takes effect with
/// its line in `modules.txt`.
static ASSETS: Dir<'_> = include_dir!("$CARGO_MANIFEST_DIR/assets");

/// Returns the text of the file with this path, which is relative to the page.
pub(crate) fn asset(path: &str) -> Option<&'static str> {
    ASSETS.get_file(path)?.contents_utf8()
}

/// Returns the text of a file without which the page cannot work.
pub(crate) fn required(path: &str) -> Result<&'static str, Problem> {
    asset(path).ok_or_else(|| Problem::Internal(format!("the program has no page file {path}")))
}

/// Joins the modules of the page into one, which fits into a report and loads with one request. The imported names are
/// then defined in the same module, so the imports and the keyword `export` are removed.
pub(crate) fn script() -> Result<String, Problem> {
    let mut all = String::new();
    for module in required("modules.txt")?.lines().filter(|line| !line.is_empty()) {
        for line in required(module)?.lines().filter(|line| !line.starts_with("import ")) {
            all += line.strip_prefix("export ").unwrap_or(line);
            all.push('\n');
        }
    }
    Ok(all)
}

/// Returns the MIME type of a file, for the header `Content-Type`.
#[cfg(feature = "server")]
pub(crate) fn content_type(path: &str) -> &'static str {
    match path.rsplit_once('.').map_or("", |(_, extension)| extension) {
        "html" => "text/html; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "js" => "text/javascript; charset=utf-8",
        _ => "text/plain; charset=utf-8",
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    /// All modules are joined into one, so no two of them may define the same name.
    #[test]
    fn no_two_script_modules_define_the_same_name() {
        let mut known = BTreeMap::new();
        let modules = asset("modules.txt").expect("the list of modules");
        for module in modules.lines() {
            let text = asset(module).unwrap_or_else(|| panic!("there is no {module}"));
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
}
