//! What the library wants done, as bytes for the caller to read: numbers are little-endian, and
//! each string comes behind its length. `internal/core.cc` is the other side.

use raft::eraftpb::{Entry, HardState, Message};
use raft::ReadState;

use crate::last_entry_of;

#[derive(Default)]
pub struct Output {
    pub bytes: Vec<u8>,
}

impl Output {
    pub fn clear(&mut self) {
        self.bytes.clear();
    }

    fn byte(&mut self, value: u8) {
        self.bytes.push(value);
    }

    fn number(&mut self, value: u64) {
        self.bytes.extend_from_slice(&value.to_le_bytes());
    }

    fn string(&mut self, value: &[u8]) {
        self.number(value.len() as u64);
        self.bytes.extend_from_slice(value);
    }

    fn message(&mut self, message: &impl protobuf::Message) {
        // Only a message with a missing field fails, and proto3 knows none.
        self.string(
            &message
                .write_to_bytes()
                .expect("a message that can be written"),
        );
    }

    pub fn numbers(&mut self, values: &[u64]) {
        self.number(values.len() as u64);
        for value in values {
            self.number(*value);
        }
    }

    pub fn state(&mut self, role: u8, term: u64, leader: u64, committed: u64) {
        self.byte(role);
        self.number(term);
        self.number(leader);
        self.number(committed);
    }

    pub fn hard_state(&mut self, state: Option<&HardState>, must_sync: bool, has_snapshot: bool) {
        self.byte(u8::from(state.is_some()));
        let none = HardState::default();
        let state = state.unwrap_or(&none);
        self.number(state.term);
        self.number(state.vote);
        self.number(state.commit);
        self.byte(u8::from(must_sync));
        self.byte(u8::from(has_snapshot));
    }

    pub fn messages(&mut self, messages: &mut [Message], witnesses: &[u64]) {
        self.number(messages.len() as u64);
        for message in messages {
            if witnesses.contains(&message.to) {
                for entry in message.mut_entries().iter_mut() {
                    if entry.get_entry_type() == raft::eraftpb::EntryType::EntryNormal {
                        entry.clear_data();
                    }
                }
            }
            self.number(message.to);
            self.byte(message.get_msg_type() as u8);
            self.number(last_entry_of(message));
            self.message(message);
        }
    }

    pub fn entries(&mut self, entries: &[Entry]) {
        self.number(entries.len() as u64);
        for entry in entries {
            self.number(entry.index);
            self.number(entry.term);
            self.message(entry);
        }
    }

    pub fn committed(&mut self, entries: &[Entry]) {
        self.number(entries.len() as u64);
        for entry in entries {
            self.number(entry.index);
            self.number(entry.term);
            self.byte(entry.get_entry_type() as u8);
            self.string(&entry.data);
        }
    }

    pub fn reads(&mut self, states: &[ReadState]) {
        self.number(states.len() as u64);
        for state in states {
            self.number(state.index);
            let mut context = [0u8; 8];
            if state.request_ctx.len() == context.len() {
                context.copy_from_slice(&state.request_ctx);
            }
            self.number(u64::from_le_bytes(context));
        }
    }
}
