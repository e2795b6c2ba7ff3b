//! The command `validate`, on histories, transactions and the logs of servers.

mod anomalies;
mod case_tables;
mod counters;
mod external_recordings;
mod faulty_recordings;
mod first_sentences;
mod guarantees;
mod guesses;
mod isolation;
mod ordinary_files;
mod own_models;
mod recordings;
mod recordings_of_other_tools;
mod server_logs;
mod server_procedures;
mod transactions;
mod unchecked;
mod validate;
mod workloads;
