//! Reads the processes of this machine from `/proc`.

/// A process, as its file `stat` describes it.
pub(crate) struct Process {
    pub(crate) id: u32,
    pub(crate) group: u32,
    pub(crate) program: String,
    /// Present if it has ended, and its parent has not collected it yet.
    pub(crate) wait_status: Option<i32>,
}

/// Returns no processes on a system without `/proc`.
pub(crate) fn all() -> impl Iterator<Item = Process> {
    let entries = std::fs::read_dir("/proc").into_iter().flatten().flatten();
    entries.filter_map(|entry| find(entry.file_name().to_str()?.parse().ok()?))
}

pub(crate) fn find(id: u32) -> Option<Process> {
    parse(id, &std::fs::read_to_string(format!("/proc/{id}/stat")).ok()?)
}

/// Returns the ids of the children of a process, of their children, and so on.
pub(crate) fn descendants(id: u32) -> Vec<u32> {
    let threads = std::fs::read_dir(format!("/proc/{id}/task")).into_iter().flatten().flatten();
    let lists = threads.flat_map(|thread| std::fs::read_to_string(thread.path().join("children")));
    let words = Vec::from_iter(lists).join(" ");
    let children = words.split_whitespace().flat_map(str::parse);
    children.flat_map(|child| std::iter::once(child).chain(descendants(child))).collect()
}

/// Returns the ids of the threads of a process.
pub(crate) fn threads(id: u32) -> impl Iterator<Item = u32> {
    let entries = std::fs::read_dir(format!("/proc/{id}/task")).into_iter().flatten().flatten();
    entries.filter_map(|entry| entry.file_name().to_str()?.parse().ok())
}

/// Returns the id by which a process or a thread knows itself, if it has a namespace of its own.
pub(crate) fn inner_id(id: u32) -> Option<i32> {
    let status = std::fs::read_to_string(format!("/proc/{id}/status")).ok()?;
    let ids = status.lines().find_map(|line| line.strip_prefix("NSpid:"))?;
    ids.split_whitespace().skip(1).last()?.parse().ok()
}

fn parse(id: u32, stat: &str) -> Option<Process> {
    let (program, rest) = stat.split_once(" (")?.1.rsplit_once(") ")?;
    let fields = Vec::from_iter(rest.split_whitespace());
    // proc_pid_stat(5) counts from 1, and begins with the id and the program.
    let field = |number: usize| fields.get(number - 3).copied();
    let wait_status =
        field(52).filter(|_| field(3) == Some("Z")).and_then(|text| text.parse().ok());
    Some(Process { id, group: field(5)?.parse().ok()?, program: program.to_owned(), wait_status })
}
