//! Finds out how much memory this process can still use on Linux. The free memory of the machine, the control
//! groups and the limits on the address space and on data restrict it, and the strictest of them counts.

use std::fs::read_to_string;
use std::path::Path;

use nix::sys::resource::{Resource, getrlimit};

/// Directories in which control groups can be mounted: version 2, version 2 beside version 1, and the
/// memory controller of version 1.
const GROUPS: [&str; 3] = ["/sys/fs/cgroup", "/sys/fs/cgroup/unified", "/sys/fs/cgroup/memory"];

/// Returns the total memory that this process can use, in bytes. `resident` is the memory that it uses now,
/// and `addresses` the present size of its address space.
pub(super) fn bytes(resident: u64, addresses: u64) -> Option<u64> {
    let machine = free_on_machine(&read_to_string("/proc/meminfo").ok()?)?;
    let (most_addresses, _) = getrlimit(Resource::RLIMIT_AS).ok()?;
    let (most_data, _) = getrlimit(Resource::RLIMIT_DATA).ok()?;
    let groups = read_to_string("/proc/self/cgroup").unwrap_or_default();
    let free_in_groups = groups.lines().filter_map(memory_group_path).flat_map(|path| {
        let roots = GROUPS.map(Path::new).into_iter();
        roots.filter_map(move |root| free_in_groups(root, path))
    });
    // Only a third of the free addresses counts: a vector that grows needs its old memory and twice as much
    // new memory at the same time.
    let addresses =
        most_addresses.saturating_sub(addresses).min(most_data.saturating_sub(resident)) / 3;
    let free = free_in_groups.chain([machine, addresses]).min()?;
    Some(resident.saturating_add(free))
}

fn free_on_machine(meminfo: &str) -> Option<u64> {
    let line = meminfo.lines().find_map(|line| line.strip_prefix("MemAvailable:"))?;
    let kibibytes: u64 = line.trim().strip_suffix("kB")?.trim().parse().ok()?;
    Some(kibibytes * 1024)
}

/// Returns the path of a control group from a line of `/proc/self/cgroup`, if the group limits memory. A line
/// for version 2 has no list of controllers; a line for version 1 must list the controller `memory`.
fn memory_group_path(line: &str) -> Option<&str> {
    let mut fields = line.splitn(3, ':').skip(1);
    let (controllers, path) = (fields.next()?, fields.next()?);
    let counts = controllers.is_empty() || controllers.split(',').any(|name| name == "memory");
    counts.then_some(path)
}

/// Returns the free memory of a control group: the smallest value of the group itself and all its parents,
/// because each of them can have a limit. In a container, the path may not exist. Then only the root
/// directory is read, which is the group of the container.
fn free_in_groups(root: &Path, path: &str) -> Option<u64> {
    let group = root.join(path.trim_start_matches('/'));
    let around = group.ancestors().take_while(|group| group.starts_with(root));
    around.filter_map(free_in_group).min()
}

fn free_in_group(group: &Path) -> Option<u64> {
    let number = |name: &str| read_to_string(group.join(name)).ok()?.trim().parse::<u64>().ok();
    let most = number("memory.max").or_else(|| number("memory.limit_in_bytes"))?;
    let used = number("memory.current").or_else(|| number("memory.usage_in_bytes"))?;
    // The kernel counts cached files as used memory, but frees those that are inactive when memory is needed.
    let statistics = read_to_string(group.join("memory.stat")).unwrap_or_default();
    let files = statistics.lines().find_map(|line| line.strip_prefix("inactive_file "));
    let files = files.and_then(|bytes| bytes.trim().parse::<u64>().ok()).unwrap_or(0);
    Some(most.saturating_sub(used.saturating_sub(files)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_strictest_enclosing_control_group_limits_the_memory() {
        let root = tempfile::tempdir().expect("a folder");
        let inner = root.path().join("a/b");
        std::fs::create_dir_all(&inner).expect("folders");
        let write = |group: &Path, name: &str, text: &str| {
            std::fs::write(group.join(name), text).expect("it is written");
        };
        for (group, most, used) in
            [(&inner, "max\n", "5\n"), (&root.path().join("a"), "100\n", "90\n")]
        {
            write(group, "memory.max", most);
            write(group, "memory.current", used);
        }
        assert_eq!(free_in_groups(root.path(), "/a/b"), Some(10));
        write(&root.path().join("a"), "memory.stat", "anon 3\ninactive_file 50\n");
        assert_eq!(free_in_groups(root.path(), "/a/b"), Some(60));
        assert_eq!(free_in_groups(root.path(), "/not/there"), None);
        write(root.path(), "memory.limit_in_bytes", "70");
        write(root.path(), "memory.usage_in_bytes", "30");
        assert_eq!(free_in_groups(root.path(), "/not/there"), Some(40));
    }

    #[test]
    fn paths_of_control_groups_and_free_memory_are_parsed() {
        assert_eq!(memory_group_path("0::/user.slice"), Some("/user.slice"));
        assert_eq!(memory_group_path("4:cpu,memory:/x:y"), Some("/x:y"));
        assert_eq!(memory_group_path("5:cpuset:/x"), None);
        assert_eq!(free_on_machine("MemTotal: 9 kB\nMemAvailable:   2 kB\n"), Some(2048));
    }
}
