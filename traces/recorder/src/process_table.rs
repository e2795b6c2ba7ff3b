//! Reads the processes of this machine from `/proc`.

/// A process, as its file `stat` describes it.
pub(crate) struct Process {
    pub(crate) id: u32,
    pub(crate) group: u32,
    pub(crate) program: String,
    /// The signal that has ended it, if its parent has not collected it yet.
    pub(crate) fatal_signal: Option<i32>,
}

/// Returns no processes on a system without `/proc`.
pub(crate) fn all() -> impl Iterator<Item = Process> {
    let entries = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    entries.filter_map(|entry| {
        let id = entry.file_name().to_str()?.parse().ok()?;
        parse(id, &std::fs::read_to_string(entry.path().join("stat")).ok()?)
    })
}

fn parse(id: u32, stat: &str) -> Option<Process> {
    let (program, rest) = stat.split_once(" (")?.1.rsplit_once(") ")?;
    let fields = Vec::from_iter(rest.split_whitespace());
    // proc_pid_stat(5) counts from 1, and begins with the id and the program.
    let field = |number: usize| fields.get(number - 3).copied();
    let wait_status: Option<i32> =
        field(52).filter(|_| field(3) == Some("Z")).and_then(|text| text.parse().ok());
    let fatal_signal = wait_status.map(|status| status & 0x7f).filter(|signal| *signal != 0);
    Some(Process { id, group: field(5)?.parse().ok()?, program: program.to_owned(), fatal_signal })
}
