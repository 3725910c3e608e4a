//! The consensus library behind the C interface of `internal/core.h`: one member of one group.
//!
//! It does no input or output and knows no time: the caller persists, sends, ticks and draws the
//! election timeouts, so that a simulation runs the same code.

mod ffi;
mod log;
mod output;

use protobuf::Message as _;
use raft::eraftpb::{ConfChangeV2, Entry, Message, MessageType};
use raft::{Config, RawNode, Ready, SnapshotStatus, StateRole, CAMPAIGN_TRANSFER, INVALID_ID};
use slog::{o, Discard, Logger};

use log::LogView;
use output::Output;

/// Entries of one message stay below this, unless one alone is larger.
const MESSAGE_BYTES_MAX: u64 = 1 << 20;
/// Entries that are applied at a time stay below this, unless one alone is larger.
const APPLIED_BYTES_MAX: u64 = 8 << 20;
/// Messages with entries that a member may have on the way.
const INFLIGHT_MESSAGES_MAX: usize = 256;
/// An entry of this size may take long to apply. The others are told of its commit at once, so that
/// they apply it while the leader does, and not afterwards.
const LONG_ENTRY_BYTES: usize = 16 << 10;
/// A member with this many ticks before its first candidacy never stands for election.
const NEVER: usize = 1_000_000_000;

pub struct Start {
    pub id: u64,
    pub applied: u64,
    pub election_ticks: usize,
    pub heartbeat_ticks: usize,
    /// Whether the member may lead: a witness has no data to go on with.
    pub leads: bool,
}

pub struct Core {
    node: RawNode<LogView>,
    ready: Option<Ready>,
    output: Output,
    /// What is asked for while `output` is still being read.
    answer: Output,
    election_ticks: usize,
    leads: bool,
    /// The members that get entries without their data.
    witnesses: Vec<u64>,
    /// Ticks until this member may vote. It may have answered a leader just before it was started,
    /// who counts on it not to have others elected meanwhile.
    bound_ticks: usize,
    /// The last request for a vote that came too early; it is answered when its time has come.
    early_request: Option<Message>,
    /// The place of the newest long entry that this member has proposed.
    long_entry: u64,
}

impl Core {
    fn new(start: Start, log: LogView) -> raft::Result<Core> {
        let (first, last) = if start.leads {
            (start.election_ticks, 2 * start.election_ticks)
        } else {
            (NEVER, NEVER + 1)
        };
        let config = Config {
            id: start.id,
            election_tick: start.election_ticks,
            heartbeat_tick: start.heartbeat_ticks,
            min_election_tick: first,
            max_election_tick: last,
            applied: start.applied,
            max_size_per_msg: MESSAGE_BYTES_MAX,
            max_inflight_msgs: INFLIGHT_MESSAGES_MAX,
            pre_vote: true,
            check_quorum: true,
            max_committed_size_per_ready: APPLIED_BYTES_MAX,
            // Joined to a message without entries, earlier ones would count as later ones.
            batch_append: false,
            ..Config::default()
        };
        let is_new = log.hard_state.term == 0;
        let node = RawNode::new(&config, log, &Logger::root(Discard, o!()))?;
        Ok(Core {
            node,
            ready: None,
            output: Output::default(),
            answer: Output::default(),
            election_ticks: start.election_ticks,
            leads: start.leads,
            witnesses: Vec::new(),
            bound_ticks: if is_new { 0 } else { start.election_ticks },
            early_request: None,
            long_entry: 0,
        })
    }

    fn tick(&mut self) {
        if self.bound_ticks > 0 {
            self.bound_ticks -= 1;
            if self.bound_ticks == 0 {
                if let Some(request) = self.early_request.take() {
                    let _ = self.node.step(request);
                }
            }
        }
        self.node.tick();
    }

    /// The library draws from the thread's generator whenever it resets its timer; what counts is
    /// the caller's draw.
    fn draw(&mut self, draw: u32) {
        if self.leads {
            let timeout = self.election_ticks + draw as usize % self.election_ticks;
            self.node.raft.set_randomized_election_timeout(timeout);
        }
    }

    fn step(&mut self, bytes: &[u8]) -> bool {
        match Message::parse_from_bytes(bytes) {
            Ok(message) => {
                let asks_for_vote = matches!(
                    message.get_msg_type(),
                    MessageType::MsgRequestVote | MessageType::MsgRequestPreVote
                );
                // Whom the leader itself asks to take over need not wait.
                if self.bound_ticks > 0 && asks_for_vote && message.context != CAMPAIGN_TRANSFER {
                    self.early_request = Some(message);
                    return true;
                }
                // An answer to a question of an earlier term, or from a member that has left, is
                // no fault of anybody's.
                let _ = self.node.step(message);
                true
            }
            Err(_) => false,
        }
    }

    /// The position that the proposal got; 0: this member does not lead.
    fn propose(&mut self, data: &[u8]) -> u64 {
        // A follower would pass it on, and never learn where it went.
        if self.node.raft.state != StateRole::Leader {
            return 0;
        }
        if self.node.propose(Vec::new(), data.to_vec()).is_err() {
            return 0;
        }
        let index = self.node.raft.raft_log.last_index();
        if data.len() >= LONG_ENTRY_BYTES {
            self.long_entry = index;
        }
        index
    }

    fn propose_change(&mut self, change: &ConfChangeV2) -> bool {
        // A change that is not allowed now becomes an empty entry.
        !self.node.raft.has_pending_conf()
            && self
                .node
                .propose_conf_change(Vec::new(), change.clone())
                .is_ok()
    }

    /// What there is to do, or nothing. Until `advance`, what it names is the caller's to persist.
    fn ready(&mut self) -> bool {
        if !self.node.has_ready() {
            return false;
        }
        // The next entries or the next heartbeat say what is committed. A message of its own and
        // its answer would wake four threads for each commit.
        let is_long_under_way = self.long_entry > self.node.raft.raft_log.committed;
        self.node.skip_bcast_commit(!is_long_under_way);
        let mut ready = self.node.ready();
        let out = &mut self.output;
        out.clear();
        self.describe_state();
        let out = &mut self.output;
        out.hard_state(ready.hs(), ready.must_sync(), !ready.snapshot().is_empty());
        out.messages(&mut ready.take_messages(), &self.witnesses);
        out.entries(ready.entries());
        out.committed(&ready.take_committed_entries());
        out.messages(&mut ready.take_persisted_messages(), &self.witnesses);
        out.reads(&ready.take_read_states());
        self.ready = Some(ready);
        true
    }

    /// What `ready` named is durable and applied. More entries may be committed by that.
    fn advance(&mut self) {
        let ready = self.ready.take().expect("advance without ready");
        let mut light = self.node.advance(ready);
        let out = &mut self.output;
        out.clear();
        out.messages(&mut light.take_messages(), &self.witnesses);
        out.committed(light.committed_entries());
    }

    /// What `ready` named is applied and can be read from the log, but is not durable yet. Returns
    /// the number for `note_durable`.
    fn advance_unsynced(&mut self) -> u64 {
        let ready = self.ready.take().expect("advance without ready");
        let number = ready.number();
        self.node.advance_append_async(ready);
        number
    }

    fn describe_state(&mut self) {
        let raft = &self.node.raft;
        let role = match raft.state {
            StateRole::Follower => 0,
            StateRole::Candidate | StateRole::PreCandidate => 1,
            StateRole::Leader => 2,
        };
        self.output
            .state(role, raft.term, raft.leader_id, raft.raft_log.committed);
    }

    /// The members from now on, for the caller to keep.
    fn apply_change(&mut self, bytes: &[u8]) -> Option<Vec<u8>> {
        let change = ConfChangeV2::parse_from_bytes(bytes).ok()?;
        let state = self.node.apply_conf_change(&change).ok()?;
        let bytes = state.write_to_bytes().ok();
        self.node.mut_store().conf_state = state;
        // The library leaves a leader that is no member any more to its caller, and would end with
        // the next answer that it gets.
        let raft = &mut self.node.raft;
        if raft.state == StateRole::Leader && !raft.promotable() {
            raft.msgs.clear();
            let term = raft.term;
            raft.become_follower(term, INVALID_ID);
        }
        bytes
    }

    /// Those who vote, in both configurations while one replaces the other, then those who learn.
    fn members(&mut self) {
        let state = self.node.raft.prs().conf().to_conf_state();
        let mut voters = state.voters;
        voters.extend(state.voters_outgoing);
        voters.sort_unstable();
        voters.dedup();
        self.answer.clear();
        self.answer.numbers(&voters);
        self.answer.numbers(&state.learners);
    }

    /// The members as `helios_raft_new` takes them.
    fn encode_members(&mut self) {
        let state = self.node.raft.prs().conf().to_conf_state();
        self.answer.bytes = state.write_to_bytes().unwrap_or_default();
    }

    /// Where the sender's log begins, and the members there.
    fn read_snapshot(&mut self, bytes: &[u8]) -> bool {
        let message = match Message::parse_from_bytes(bytes) {
            Ok(message) => message,
            Err(_) => return false,
        };
        let metadata = message.get_snapshot().get_metadata();
        let members = match metadata.get_conf_state().write_to_bytes() {
            Ok(members) => members,
            Err(_) => return false,
        };
        self.answer.clear();
        self.answer.numbers(&[metadata.index, metadata.term]);
        self.answer.bytes.extend_from_slice(&members);
        true
    }

    fn matched(&self, id: u64) -> u64 {
        self.node
            .raft
            .prs()
            .get(id)
            .map_or(0, |progress| progress.matched)
    }

    /// The library waits for word of a copy that it believes to be on its way; the member that got
    /// the message asks for the copy itself.
    fn forget_snapshot(&mut self, id: u64) {
        self.node.report_snapshot(id, SnapshotStatus::Failure);
    }
}

fn last_entry_of(message: &Message) -> u64 {
    match message.get_msg_type() {
        MessageType::MsgAppend => message
            .entries
            .last()
            .map_or(0, |entry: &Entry| entry.index),
        MessageType::MsgSnapshot => message.get_snapshot().get_metadata().index,
        _ => 0,
    }
}
