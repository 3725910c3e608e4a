//! The log as the library sees it: the caller's, asked through function pointers.

use protobuf::Message as _;
use raft::eraftpb::{ConfState, Entry, HardState, Snapshot};
use raft::{Error, GetEntriesContext, RaftState, Result, Storage, StorageError};

use crate::ffi::{EntrySink, LogFunctions};

pub struct LogView {
    pub functions: LogFunctions,
    pub hard_state: HardState,
    pub conf_state: ConfState,
}

impl LogView {
    pub fn first(&self) -> u64 {
        (self.functions.first_index)(self.functions.log)
    }
}

impl Storage for LogView {
    fn initial_state(&self) -> Result<RaftState> {
        Ok(RaftState {
            hard_state: self.hard_state.clone(),
            conf_state: self.conf_state.clone(),
        })
    }

    fn entries(
        &self,
        low: u64,
        high: u64,
        max_size: impl Into<Option<u64>>,
        _context: GetEntriesContext,
    ) -> Result<Vec<Entry>> {
        if low < self.first() {
            return Err(Error::Store(StorageError::Compacted));
        }
        let mut sink = EntrySink {
            entries: Vec::new(),
            is_damaged: false,
        };
        let limit = max_size.into().unwrap_or(u64::MAX);
        let is_read = (self.functions.read)(self.functions.log, low, high, limit, &mut sink);
        if !is_read || sink.is_damaged {
            return Err(Error::Store(StorageError::Unavailable));
        }
        Ok(sink.entries)
    }

    fn term(&self, index: u64) -> Result<u64> {
        if index + 1 < self.first() {
            return Err(Error::Store(StorageError::Compacted));
        }
        match (self.functions.term_of)(self.functions.log, index) {
            // Position 0 is before the first entry, in term 0.
            0 if index != 0 => Err(Error::Store(StorageError::Unavailable)),
            term => Ok(term),
        }
    }

    fn first_index(&self) -> Result<u64> {
        Ok(self.first())
    }

    fn last_index(&self) -> Result<u64> {
        Ok((self.functions.last_index)(self.functions.log))
    }

    /// The place where the log begins, or a later one where the members were those of now. A member
    /// that lacks the entry there needs a copy of the data, which it fetches by itself; any other
    /// goes on from the answer.
    fn snapshot(&self, _request_index: u64, _to: u64) -> Result<Snapshot> {
        let mut snapshot = Snapshot::default();
        let index = (self.functions.snapshot_index)(self.functions.log);
        let term = self.term(index)?;
        let metadata = snapshot.mut_metadata();
        metadata.index = index;
        metadata.term = term;
        metadata.set_conf_state(self.conf_state.clone());
        Ok(snapshot)
    }
}

pub fn parse_entry(bytes: &[u8]) -> Option<Entry> {
    Entry::parse_from_bytes(bytes).ok()
}
