//! The formats of logs of Raft. Each reader turns its files into the lines of `line.rs`, and judges nothing.

mod empty_values;
mod etcd_log;
mod etcd_records;
mod etcd_revisions;
mod etcd_trace;
mod etcd_wal;
mod library_messages;
mod own_fields;
mod own_lines;
mod protobuf;
mod tikv_trace;

use super::line::Line;
use crate::event_lines;
use crate::logs::Format;

pub(super) const FORMATS: &[Format<Line>] = &[
    Format {
        name: "etcd-wal",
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
    Format {
        name: ETCD_LOG,
        unit: "line",
        recognises: etcd_log::recognises,
        read: etcd_log::read,
        versions: Some(|_| Ok(Vec::new())),
    },
];

const ETCD_LOG: &str = "etcd-log";

/// Returns whether logs in a format can show how entries are replicated.
pub(super) fn shows_entries(format: &str) -> bool {
    format != ETCD_LOG
}
