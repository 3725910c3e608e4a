//! The C interface. Every pointer that comes in is good for the length of the call, but for the
//! log's, which outlives the member.

use std::os::raw::c_void;
use std::slice;

use protobuf::Message as _;
use raft::eraftpb::{ConfChangeSingle, ConfChangeType, ConfChangeV2, ConfState, Entry, HardState};

use crate::log::{parse_entry, LogView};
use crate::{Core, Start};

#[repr(C)]
#[derive(Clone, Copy)]
pub struct Bytes {
    data: *const u8,
    size: usize,
}

impl Bytes {
    fn of(bytes: &[u8]) -> Bytes {
        Bytes {
            data: bytes.as_ptr(),
            size: bytes.len(),
        }
    }

    /// # Safety
    /// `data` points at `size` bytes, or `size` is 0.
    unsafe fn get<'a>(&self) -> &'a [u8] {
        if self.size == 0 {
            &[]
        } else {
            slice::from_raw_parts(self.data, self.size)
        }
    }
}

pub struct EntrySink {
    pub entries: Vec<Entry>,
    pub is_damaged: bool,
}

#[repr(C)]
#[derive(Clone, Copy)]
pub struct LogFunctions {
    pub log: *mut c_void,
    pub first_index: extern "C" fn(*mut c_void) -> u64,
    pub last_index: extern "C" fn(*mut c_void) -> u64,
    pub term_of: extern "C" fn(*mut c_void, u64) -> u64,
    pub snapshot_index: extern "C" fn(*mut c_void) -> u64,
    pub read: extern "C" fn(*mut c_void, u64, u64, u64, *mut EntrySink) -> bool,
}

#[repr(C)]
pub struct Options {
    id: u64,
    applied: u64,
    term: u64,
    vote: u64,
    commit: u64,
    /// What `helios_raft_apply_members` gave last; empty: `voters`, as the group began.
    members: Bytes,
    voters: *const u64,
    voter_count: usize,
    election_ticks: u32,
    heartbeat_ticks: u32,
    leads: bool,
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_add_entry(sink: *mut EntrySink, entry: Bytes) {
    match parse_entry(entry.get()) {
        Some(entry) => (*sink).entries.push(entry),
        None => (*sink).is_damaged = true,
    }
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_new(
    options: *const Options,
    functions: *const LogFunctions,
) -> *mut Core {
    let options = &*options;
    let mut conf_state = match ConfState::parse_from_bytes(options.members.get()) {
        Ok(state) => state,
        Err(_) => return std::ptr::null_mut(),
    };
    if options.members.size == 0 {
        conf_state.voters = slice::from_raw_parts(options.voters, options.voter_count).to_vec();
    }
    let hard_state = HardState {
        term: options.term,
        vote: options.vote,
        commit: options.commit,
        ..HardState::default()
    };
    let log = LogView {
        functions: *functions,
        hard_state,
        conf_state,
    };
    let start = Start {
        id: options.id,
        applied: options.applied,
        election_ticks: options.election_ticks as usize,
        heartbeat_ticks: options.heartbeat_ticks as usize,
        leads: options.leads,
    };
    match Core::new(start, log) {
        Ok(core) => Box::into_raw(Box::new(core)),
        Err(_) => std::ptr::null_mut(),
    }
}

/// # Safety
/// `core` came from `helios_raft_new` and is not used again.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_free(core: *mut Core) {
    if !core.is_null() {
        drop(Box::from_raw(core));
    }
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_set_witnesses(core: *mut Core, ids: *const u64, count: usize) {
    (*core).witnesses = if count == 0 {
        Vec::new()
    } else {
        slice::from_raw_parts(ids, count).to_vec()
    };
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_tick(core: *mut Core) {
    (*core).tick();
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_draw(core: *mut Core, draw: u32) {
    (*core).draw(draw);
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_step(core: *mut Core, message: Bytes) -> bool {
    (*core).step(message.get())
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_propose(core: *mut Core, data: Bytes) -> u64 {
    (*core).propose(data.get())
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_propose_members(
    core: *mut Core,
    added: u64,
    as_voter: bool,
    removed: u64,
) -> bool {
    let mut change = ConfChangeV2::default();
    for (id, kind) in [
        (
            added,
            if as_voter {
                ConfChangeType::AddNode
            } else {
                ConfChangeType::AddLearnerNode
            },
        ),
        (removed, ConfChangeType::RemoveNode),
    ] {
        if id != 0 {
            let mut single = ConfChangeSingle::default();
            single.node_id = id;
            single.set_change_type(kind);
            change.mut_changes().push(single);
        }
    }
    (*core).propose_change(&change)
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_confirm_lead(core: *mut Core, context: u64) {
    (*core).node.read_index(context.to_le_bytes().to_vec());
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_give_lead(core: *mut Core, to: u64) {
    (*core).node.transfer_leader(to);
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_forget_snapshot(core: *mut Core, member: u64) {
    (*core).forget_snapshot(member);
}

/// # Safety
/// As the module says. The output is good until the next call.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_ready(core: *mut Core, output: *mut Bytes) -> bool {
    let has_work = (*core).ready();
    if has_work {
        *output = Bytes::of(&(*core).output.bytes);
    }
    has_work
}

/// # Safety
/// As the module says. The output is good until the next call.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_advance(core: *mut Core, output: *mut Bytes) {
    (*core).advance();
    *output = Bytes::of(&(*core).output.bytes);
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_advance_unsynced(core: *mut Core) -> u64 {
    (*core).advance_unsynced()
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_note_durable(core: *mut Core, number: u64) {
    (*core).node.on_persist_ready(number);
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_advance_applied(core: *mut Core) {
    (*core).node.advance_apply();
}

/// # Safety
/// As the module says. The output is good until the next call.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_apply_members(
    core: *mut Core,
    change: Bytes,
    output: *mut Bytes,
) -> bool {
    match (*core).apply_change(change.get()) {
        Some(state) => {
            (*core).answer.bytes = state;
            *output = Bytes::of(&(*core).answer.bytes);
            true
        }
        None => false,
    }
}

/// # Safety
/// As the module says.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_matched(core: *mut Core, member: u64) -> u64 {
    (*core).matched(member)
}

/// # Safety
/// As the module says. The output is good until the next call.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_members(core: *mut Core, output: *mut Bytes) {
    (*core).members();
    *output = Bytes::of(&(*core).answer.bytes);
}

/// # Safety
/// As the module says. The output is good until the next call.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_read_snapshot(
    core: *mut Core,
    message: Bytes,
    output: *mut Bytes,
) -> bool {
    let is_read = (*core).read_snapshot(message.get());
    *output = Bytes::of(&(*core).answer.bytes);
    is_read
}

/// # Safety
/// As the module says. The output is good until the next call.
#[no_mangle]
pub unsafe extern "C" fn helios_raft_encode_members(core: *mut Core, output: *mut Bytes) {
    (*core).encode_members();
    *output = Bytes::of(&(*core).answer.bytes);
}
