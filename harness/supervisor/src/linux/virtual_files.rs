//! The files of /proc and /sys that show the load, the processors or real time, with contents that do not.

use std::fs::File;
use std::os::unix::fs::FileExt;

use super::clocks::{Clock, SECOND, Time};
use super::descriptors::Descriptor;
use super::machine::Node;

/// Bytes of memory that programs see. Runtimes size their heaps by it.
pub(super) const MEMORY: u64 = 8 << 30;

/// Returns what a program reads in place of a file, if anything.
pub(super) fn contents(descriptor: &Descriptor, node: &mut Node, now: Time) -> Option<String> {
    let real = || text(&descriptor.file);
    let parts = Vec::from_iter(descriptor.path.to_str()?.split('/').skip(1));
    Some(match parts[..] {
        ["sys", "devices", "system", "cpu", "online" | "possible" | "present"] => "0\n".to_owned(),
        ["proc", "cpuinfo"] => {
            let first = real().split("\n\n").next()?.to_owned();
            with_values(&first, |name, _| name.starts_with("cpu MHz").then_some("1000.000")) + "\n"
        }
        ["proc", "sys", "fs", "file-nr"] => "1024\t0\t1048576\n".to_owned(),
        ["proc", "loadavg"] => "0.00 0.00 0.00 1/1 1\n".to_owned(),
        ["proc", "uptime"] => {
            format!("{}.00 0.00\n", node.clocks.read(Clock::Monotonic, now) / SECOND)
        }
        ["proc", "stat"] => {
            let ticks = "0 0 0 1 0 0 0 0 0 0";
            format!("cpu  {ticks}\ncpu0 {ticks}\nctxt 0\nbtime {}\n", node.clocks.boot_time())
        }
        ["proc", "meminfo"] => {
            let all = format!("{} kB", MEMORY >> 10);
            with_values(&real(), |name, _| {
                Some(if name.starts_with("Mem") { &all } else { "0 kB" })
            })
        }
        ["proc", "sys", "kernel", "random", "boot_id"] => uuid(node.boot_id),
        ["proc", "sys", "kernel", "random", "uuid"] => uuid(node.entropy.u128(..)),
        ["sys", .., "since_epoch"] => format!("{}\n", node.clocks.read(Clock::Wall, now) / SECOND),
        ["proc", "diskstats" | "vmstat" | "interrupts" | "schedstat" | "timer_list"]
        | ["proc", "driver", "rtc"]
        | ["proc", "pressure", _]
        | ["proc", .., "net", "netstat" | "snmp" | "snmp6" | "sockstat" | "sockstat6"]
        | ["sys", .., "rtc", _, "date" | "time"]
        | ["proc", .., "sched" | "smaps" | "smaps_rollup"] => String::new(),
        ["proc", .., "stat"] => without_usage(&real())?,
        ["proc", .., "statm"] => "4096 4096 0 0 0 0 0\n".to_owned(),
        ["proc", .., "schedstat"] => "0 0 0\n".to_owned(),
        ["proc", .., "io"] => with_values(&real(), |_, _| Some("0")),
        ["proc", .., "status"] => with_values(&real(), |name, value| match name {
            "Cpus_allowed" => Some("1"),
            "SigQ" => Some("0/0"),
            _ if name == "Cpus_allowed_list" || name.ends_with("switches") => Some("0"),
            _ => value.ends_with(" kB").then_some("16384 kB"),
        }),
        ["proc", .., "cgroup"] => "0::/\n".to_owned(),
        ["proc", .., "mounts"] => "/dev/root / ext4 rw 0 0\n".to_owned(),
        ["proc", .., "mountinfo"] => "1 1 0:1 / / rw - ext4 /dev/root rw\n".to_owned(),
        _ => return None,
    })
}

/// Reads a file without moving its position, which the program shares.
fn text(file: &File) -> String {
    let (mut bytes, mut block) = (Vec::new(), [0; 4096]);
    while let Ok(count @ 1..) = file.read_at(&mut block, bytes.len() as u64) {
        bytes.extend(&block[..count]);
    }
    String::from_utf8_lossy(&bytes).into_owned()
}

/// Replaces values in lines of the form `name: value`.
fn with_values<'a>(text: &str, new: impl Fn(&str, &str) -> Option<&'a str>) -> String {
    let lines = text.lines().filter_map(|line| line.split_once(':'));
    let line = |(name, old)| match new(name, old) {
        Some(value) => format!("{name}:\t{value}\n"),
        None => format!("{name}:{old}\n"),
    };
    lines.map(line).collect()
}

/// Removes page faults, times and the core from a `stat`, whose fields proc(5) numbers from 1.
fn without_usage(stat: &str) -> Option<String> {
    let (name, rest) = stat.rsplit_once(") ")?;
    let fields = (3..).zip(rest.split(' ')).map(|(number, field)| match number {
        10..=19 | 22 | 39 | 42..=44 => "0",
        24 => "4096",
        _ => field,
    });
    Some(format!("{name}) {}", Vec::from_iter(fields).join(" ")))
}

fn uuid(bits: u128) -> String {
    let all = format!("{bits:032x}");
    format!("{}-{}-4{}-8{}-{}\n", &all[..8], &all[8..12], &all[13..16], &all[17..20], &all[20..])
}
