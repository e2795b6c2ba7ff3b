//! The formats of logs of Raft. Each reader turns its files into the lines of `line.rs`, and judges nothing.

mod empty_values;
mod etcd_folders;
mod etcd_log;
mod etcd_members;
mod etcd_outline;
mod etcd_records;
mod etcd_revisions;
mod etcd_trace;
mod etcd_wal;
mod hashicorp_log;
mod kraft_log;
mod library_messages;
mod own_fields;
mod own_lines;
mod protobuf;
mod tikv_log;
mod tikv_trace;

use super::observations::{with_votes, without_votes};
use super::survey::Shows;
use crate::event_lines;
use crate::logs::Format;
use crate::text_logs::Dialect;

pub(super) const FORMATS: &[Format] = &[
    Format {
        name: ETCD_WAL,
        unit: "record",
        recognises: etcd_records::recognises,
        read: etcd_wal::read,
        versions: Some(etcd_revisions::indices),
    },
    Format {
        name: "etcd-raft-trace",
        unit: "line",
        recognises: etcd_trace::recognises,
        read: etcd_trace::read,
        versions: None,
    },
    Format {
        name: "raft-rs-trace",
        unit: "line",
        recognises: tikv_trace::recognises,
        read: tikv_trace::read,
        versions: None,
    },
    Format {
        name: event_lines::FORMAT,
        unit: "line",
        recognises: own_lines::recognises,
        read: own_lines::read,
        versions: None,
    },
    // Old versions of TiKV have the sentences of etcd, so this format comes first.
    Format {
        name: TIKV_LOG,
        unit: "line",
        recognises: tikv_log::recognises,
        read: |files, logs| tikv_log::DIALECT.read(files, logs, without_votes),
        versions: Some(|_| Ok(Vec::new())),
    },
    Format {
        name: ETCD_LOG,
        unit: "line",
        recognises: etcd_log::recognises,
        read: |files, logs| etcd_log::DIALECT.read(files, logs, with_votes),
        versions: Some(|_| Ok(Vec::new())),
    },
    Format {
        name: HASHICORP_LOG,
        unit: "line",
        recognises: hashicorp_log::recognises,
        read: |files, logs| hashicorp_log::DIALECT.read(files, logs, without_votes),
        versions: Some(|_| Ok(Vec::new())),
    },
    Format {
        name: KRAFT_LOG,
        unit: "line",
        recognises: kraft_log::recognises,
        read: |files, logs| kraft_log::DIALECT.read(files, logs, without_votes),
        versions: Some(|_| Ok(Vec::new())),
    },
];

const ETCD_LOG: &str = "etcd-log";
const ETCD_WAL: &str = "etcd-wal";
const HASHICORP_LOG: &str = "hashicorp-raft-log";
const KRAFT_LOG: &str = "kraft-log";
const TIKV_LOG: &str = "tikv-log";

pub(super) fn shows(format: &str) -> Shows {
    match format {
        HASHICORP_LOG | KRAFT_LOG | TIKV_LOG => Shows::Leaders,
        ETCD_LOG => Shows::Votes,
        ETCD_WAL => Shows::Disks,
        event_lines::FORMAT => Shows::OwnLines,
        _ => Shows::Traces,
    }
}

pub(super) fn marks() -> Vec<&'static str> {
    etcd_log::DIALECT
        .marks()
        .chain(hashicorp_log::DIALECT.marks())
        .chain(tikv_log::MARKS)
        .chain(kraft_log::MARKS)
        .chain([event_lines::MARK])
        .collect()
}

pub(in crate::protocols) static DIALECTS: [&Dialect; 4] =
    [&etcd_log::DIALECT, &hashicorp_log::DIALECT, &kraft_log::DIALECT, &tikv_log::DIALECT];
