//! The storage for omnipaxos: in memory, and without reconfiguration.

use crate::{History, Operation};
use omnipaxos::ballot_leader_election::Ballot;
use omnipaxos::storage::{StopSign, Storage, StorageResult};
use std::{cell::RefCell, rc::Rc};

/// A handle to a disk. The library owns one, and the adapter keeps another, which survives a crash.
#[derive(Clone, Default)]
pub struct Disk(pub Rc<RefCell<Contents>>);

#[derive(Debug, Default)]
pub struct Contents {
    pub log: Vec<Operation>,
    decided_idx: u64,
    promise: Option<Ballot>,
    pub accepted_round: Option<Ballot>,
    compacted_idx: u64,
    snapshot: Option<History>,
}

impl Storage<Operation> for Disk {
    fn append_entry(&mut self, entry: Operation) -> StorageResult<u64> {
        self.append_entries(vec![entry])
    }
    fn append_entries(&mut self, entries: Vec<Operation>) -> StorageResult<u64> {
        self.0.borrow_mut().log.extend(entries);
        self.get_log_len()
    }
    fn append_on_prefix(&mut self, from: u64, entries: Vec<Operation>) -> StorageResult<u64> {
        self.0.borrow_mut().log.truncate(from as usize);
        self.append_entries(entries)
    }
    fn get_entries(&self, from: u64, to: u64) -> StorageResult<Vec<Operation>> {
        Ok(self.0.borrow().log.get(from as usize..to as usize).unwrap_or_default().to_vec())
    }
    fn get_suffix(&self, from: u64) -> StorageResult<Vec<Operation>> {
        self.get_entries(from, self.get_log_len()?)
    }
    fn get_log_len(&self) -> StorageResult<u64> {
        Ok(self.0.borrow().log.len() as u64)
    }
    fn set_decided_idx(&mut self, index: u64) -> StorageResult<()> {
        self.0.borrow_mut().decided_idx = index;
        Ok(())
    }
    fn get_decided_idx(&self) -> StorageResult<u64> {
        Ok(self.0.borrow().decided_idx)
    }
    fn set_promise(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.0.borrow_mut().promise = Some(ballot);
        Ok(())
    }
    fn get_promise(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.0.borrow().promise)
    }
    fn set_accepted_round(&mut self, ballot: Ballot) -> StorageResult<()> {
        self.0.borrow_mut().accepted_round = Some(ballot);
        Ok(())
    }
    fn get_accepted_round(&self) -> StorageResult<Option<Ballot>> {
        Ok(self.0.borrow().accepted_round)
    }
    fn set_stopsign(&mut self, stopsign: Option<StopSign>) -> StorageResult<()> {
        assert!(stopsign.is_none());
        Ok(())
    }
    fn get_stopsign(&self) -> StorageResult<Option<StopSign>> {
        Ok(None)
    }
    fn trim(&mut self, count: u64) -> StorageResult<()> {
        let count = count.min(self.get_log_len()?);
        self.0.borrow_mut().log.drain(..count as usize);
        Ok(())
    }
    fn set_compacted_idx(&mut self, index: u64) -> StorageResult<()> {
        self.0.borrow_mut().compacted_idx = index;
        Ok(())
    }
    fn get_compacted_idx(&self) -> StorageResult<u64> {
        Ok(self.0.borrow().compacted_idx)
    }
    fn set_snapshot(&mut self, snapshot: Option<History>) -> StorageResult<()> {
        self.0.borrow_mut().snapshot = snapshot;
        Ok(())
    }
    fn get_snapshot(&self) -> StorageResult<Option<History>> {
        Ok(self.0.borrow().snapshot.clone())
    }
}
