//! Third layer of reading: the formats of recordings. Each hands its operations to `history_builder`, directly or
//! through `calls_and_returns`.

pub(crate) mod etcd;
pub(crate) mod jepsen_edn;
pub(crate) mod jepsen_json;
pub(crate) mod jepsen_log;
pub(crate) mod json_lines;
pub(crate) mod plume;
pub(crate) mod porcupine_events;
pub(crate) mod porcupine_json;
pub(crate) mod protocol_events;
pub(crate) mod table;
