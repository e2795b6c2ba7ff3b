//! The formats of logs of ZAB. Each reader turns its files into the lines of `line.rs`, and judges nothing.

mod data_folders;
mod own_lines;
mod transaction_checks;
mod transaction_log;
mod zookeeper_log;

use crate::event_lines;
use crate::logs::{Format, Versions};
use crate::text_logs::Dialect;

/// Ties no version to an entry, because ZooKeeper's clients see the versions of single nodes.
const NO_VERSIONS: Option<Versions> = Some(|_| Ok(Vec::new()));

pub(super) const FORMATS: &[Format] = &[
    Format {
        name: "zookeeper-transactions",
        unit: "record",
        recognises: transaction_log::recognises,
        read: transaction_log::read,
        versions: NO_VERSIONS,
    },
    Format {
        name: event_lines::FORMAT,
        unit: "line",
        recognises: own_lines::recognises,
        read: own_lines::read,
        versions: NO_VERSIONS,
    },
    Format {
        name: "zookeeper-log",
        unit: "line",
        recognises: zookeeper_log::recognises,
        read: |files, logs| {
            zookeeper_log::DIALECT.read(files, logs, super::observations::translate)
        },
        versions: NO_VERSIONS,
    },
];

pub(super) fn marks() -> Vec<&'static str> {
    zookeeper_log::DIALECT.marks().chain([event_lines::MARK]).collect()
}

pub(in crate::protocols) static DIALECTS: [&Dialect; 1] = [&zookeeper_log::DIALECT];
