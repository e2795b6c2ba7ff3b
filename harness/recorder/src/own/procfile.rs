//! Reads a `Procfile`, which has a name and a command for each node.

use std::path::Path;

use crate::Error;

/// Longest label of a host name that resolvers accept.
const LONGEST_NAME: usize = 63;

/// The nodes of a `Procfile`.
#[derive(Debug, Default)]
pub struct Procfile {
    /// The host name and the command of each node.
    nodes: Vec<(String, String)>,
}

impl Procfile {
    /// Reads lines of the form `name: command`, between which empty lines and comments may stand.
    ///
    /// # Errors
    /// The file cannot be read, has another line, or has no node.
    pub fn read(path: &Path) -> Result<Procfile, Error> {
        let text = base::text::read(path)
            .map_err(|error| Error::file(path, format!("cannot be read: {error}")))?;
        let mut procfile = Procfile::default();
        for (number, line) in (1..).zip(text.lines().map(str::trim)) {
            if !line.is_empty() && !line.starts_with('#') {
                procfile
                    .add(line)
                    .map_err(|why| Error::file(path, format!("line {number} {why}")))?;
            }
        }
        match procfile.nodes.is_empty() {
            true => Err(Error::file(path, "has no line of the form `name: command`")),
            false => Ok(procfile),
        }
    }

    fn add(&mut self, line: &str) -> Result<(), String> {
        let (name, command) = line.split_once(':').unwrap_or_default();
        let (name, command) = (name.trim_end(), command.trim_start());
        if command.is_empty() || command.ends_with('\\') || line.contains(['\0', '\r']) {
            return Err("needs the form `name: command`, with the whole command in it".to_owned());
        }
        let is_of_host = |c: char| c.is_ascii_alphanumeric() || "-_.".contains(c);
        if !(1..=LONGEST_NAME).contains(&name.len()) || !name.chars().all(is_of_host) {
            return Err(
                "must begin with a host name, of letters, digits, `-`, `_` and `.`".to_owned()
            );
        }
        let is_same = |other: &str| other.eq_ignore_ascii_case(name);
        if is_same("localhost") || self.nodes.iter().any(|(other, _)| is_same(other)) {
            return Err(format!("has the name `{name}`, which another host has"));
        }
        self.nodes.push((name.to_owned(), command.to_owned()));
        Ok(())
    }

    /// Returns the host names, in the order of the file.
    #[must_use]
    pub fn names(&self) -> Vec<String> {
        self.nodes.iter().map(|(name, _)| name.clone()).collect()
    }

    /// Returns one shell command for all nodes, which chooses by `QUORATE_NODE`.
    #[must_use]
    pub fn node_command(&self) -> String {
        let case = |(name, command): &(String, String)| {
            format!("{name}) exec sh -c {};; ", shlex::try_quote(command).unwrap_or_default())
        };
        let cases = String::from_iter(self.nodes.iter().map(case));
        format!("case $QUORATE_NODE in {cases}esac")
    }
}
