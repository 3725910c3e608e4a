#include "cluster/raft/internal/consensus.h"

#include <algorithm>

#include "common/base/check.h"
#include "common/base/codec.h"

namespace helios::raft {
namespace {

// Types of messages and entries as the library numbers them.
constexpr uint8_t kAppendType = 3;
constexpr uint8_t kSnapshotType = 7;
constexpr uint8_t kHeartbeatType = 8;
constexpr uint8_t kNormalEntry = 0;

HeliosRaftBytes ToBytes(std::string_view text) {
  return {reinterpret_cast<const uint8_t*>(text.data()), text.size()};
}
std::string_view ToView(HeliosRaftBytes bytes) {
  return {reinterpret_cast<const char*>(bytes.data), bytes.size};
}

// Reads what core/src/output.rs writes: both are built together, so nothing is ever missing.
class OutputReader {
 public:
  explicit OutputReader(HeliosRaftBytes bytes) : reader_(ToView(bytes)) {}
  uint8_t Byte() { return Take(reader_.LittleEndian<uint8_t>()); }
  uint64_t Number() { return Take(reader_.LittleEndian<uint64_t>()); }
  std::string_view String() { return Take(reader_.Bytes(Number())); }

  void Messages(std::vector<OutgoingMessage>* messages) {
    messages->resize(Number());
    for (OutgoingMessage& message : *messages) {
      message.to = Number();
      const uint8_t type = Byte();
      message.kind = type == kAppendType     ? MessageKind::kAppend
                     : type == kSnapshotType ? MessageKind::kSnapshot
                                             : MessageKind::kOther;
      message.is_heartbeat = type == kHeartbeatType;
      message.last_entry = Number();
      message.bytes = String();
    }
  }
  void Entries(std::vector<StoredEntry>* entries) {
    entries->resize(Number());
    for (StoredEntry& entry : *entries) {
      entry.position.index = Number();
      entry.position.term = Number();
      entry.bytes = String();
    }
  }
  void CommittedEntries(std::vector<Committed>* entries) {
    entries->resize(Number());
    for (Committed& entry : *entries) {
      entry.position.index = Number();
      entry.position.term = Number();
      entry.is_membership = Byte() != kNormalEntry;
      entry.bytes = String();
    }
  }

 private:
  template <typename T>
  static T Take(Result<T> result) {
    HELIOS_CHECK(result.ok());
    return std::move(result).value();
  }
  ByteReader reader_;
};

}  // namespace

uint64_t Consensus::FirstIndex(void* self) {
  return static_cast<Consensus*>(self)->log_.first_index();
}
uint64_t Consensus::LastIndex(void* self) {
  return static_cast<Consensus*>(self)->log_.last_index();
}
uint64_t Consensus::TermOf(void* self, uint64_t index) {
  return static_cast<Consensus*>(self)->log_.TermOf(index);
}
uint64_t Consensus::SnapshotIndex(void* self) {
  return static_cast<Consensus*>(self)->log_.members_index();
}
// The library panics on an error, which would end all groups of the process. Too few entries are no
// error to it, and what it makes of them is never done.
bool Consensus::Read(void* self, uint64_t low, uint64_t high, uint64_t byte_count_max,
                     HeliosRaftEntries* to) {
  auto& consensus = *static_cast<Consensus*>(self);
  Status status = consensus.log_.Read(low, high, byte_count_max, [to](std::string_view entry) {
    helios_raft_add_entry(to, ToBytes(entry));
  });
  if (!status.ok()) consensus.status_ = std::move(status);
  return true;
}

Result<std::unique_ptr<Consensus>> Consensus::Create(const Options& options, LogStore& log) {
  std::unique_ptr<Consensus> consensus(new Consensus(log));
  const HeliosRaftLog functions{consensus.get(), FirstIndex,    LastIndex,
                                TermOf,          SnapshotIndex, Read};
  const HeliosRaftOptions core_options{
      .id = options.id,
      .applied = log.applied().index,
      .term = log.hard_state().term,
      .vote = log.hard_state().vote,
      // What was applied was committed, whether or not that was noted.
      .commit = std::max(log.hard_state().commit, log.applied().index),
      .members = ToBytes(log.members()),
      .voters = options.voters.data(),
      .voter_count = options.voters.size(),
      .election_ticks = options.election_ticks,
      .heartbeat_ticks = options.heartbeat_ticks,
      .leads = options.may_lead};
  consensus->raft_ = helios_raft_new(&core_options, &functions);
  if (consensus->raft_ == nullptr) {
    return Error(ErrorCode::kDataCorrupted).Message("the state of the shared log makes no sense");
  }
  return consensus;
}

Consensus::~Consensus() { helios_raft_free(raft_); }

void Consensus::SetWitnesses(std::span<const MemberId> ids) {
  helios_raft_set_witnesses(raft_, ids.data(), ids.size());
}
void Consensus::Tick() { helios_raft_tick(raft_); }
void Consensus::Draw(uint32_t draw) { helios_raft_draw(raft_, draw); }
bool Consensus::Step(std::string_view message) { return helios_raft_step(raft_, ToBytes(message)); }
uint64_t Consensus::Propose(std::string_view data) {
  return helios_raft_propose(raft_, ToBytes(data));
}
bool Consensus::ProposeMembers(MemberId added, bool as_voter, MemberId removed) {
  return helios_raft_propose_members(raft_, added, as_voter, removed);
}
void Consensus::ConfirmLead(uint64_t context) { helios_raft_confirm_lead(raft_, context); }
void Consensus::GiveLead(MemberId to) { helios_raft_give_lead(raft_, to); }
void Consensus::ForgetSnapshot(MemberId member) { helios_raft_forget_snapshot(raft_, member); }
uint64_t Consensus::Matched(MemberId member) const { return helios_raft_matched(raft_, member); }

Consensus::Members Consensus::GetMembers() const {
  HeliosRaftBytes output;
  helios_raft_members(raft_, &output);
  OutputReader reader(output);
  Members members;
  for (std::vector<MemberId>* ids : {&members.voters, &members.learners}) {
    ids->resize(reader.Number());
    for (MemberId& id : *ids) id = reader.Number();
  }
  return members;
}

std::string Consensus::EncodeMembers() const {
  HeliosRaftBytes output;
  helios_raft_encode_members(raft_, &output);
  return std::string(ToView(output));
}

Result<Consensus::Beginning> Consensus::ReadSnapshot(std::string_view message) {
  HeliosRaftBytes output;
  if (!helios_raft_read_snapshot(raft_, ToBytes(message), &output)) {
    return Error(ErrorCode::kProtocolViolation).Message("a message between members is damaged");
  }
  ByteReader reader(ToView(output));
  Beginning beginning;
  HELIOS_TRY(const uint64_t count, reader.LittleEndian<uint64_t>());
  HELIOS_CHECK(count == 2);
  HELIOS_TRY(beginning.position.index, reader.LittleEndian<uint64_t>());
  HELIOS_TRY(beginning.position.term, reader.LittleEndian<uint64_t>());
  beginning.members = reader.rest();
  return beginning;
}

bool Consensus::Ready(Work* work) {
  HeliosRaftBytes output;
  if (!status_.ok() || !helios_raft_ready(raft_, &output)) return false;
  OutputReader reader(output);
  work->role = static_cast<Role>(reader.Byte());
  work->term = reader.Number();
  work->leader = reader.Number();
  work->committed = reader.Number();
  work->has_hard_state = reader.Byte() != 0;
  work->hard_state.term = reader.Number();
  work->hard_state.vote = reader.Number();
  work->hard_state.commit = reader.Number();
  work->must_sync = reader.Byte() != 0;
  work->has_snapshot = reader.Byte() != 0;
  reader.Messages(&work->messages);
  reader.Entries(&work->entries);
  reader.CommittedEntries(&work->committed_entries);
  reader.Messages(&work->persisted_messages);
  work->confirmations.resize(reader.Number());
  for (uint64_t& confirmation : work->confirmations) {
    reader.Number();  // The committed position at that time.
    confirmation = reader.Number();
  }
  return true;
}

void Consensus::Advance(Work* work) {
  HeliosRaftBytes output;
  helios_raft_advance(raft_, &output);
  OutputReader reader(output);
  work->has_hard_state = false;
  work->entries.clear();
  work->persisted_messages.clear();
  work->confirmations.clear();
  reader.Messages(&work->messages);
  reader.CommittedEntries(&work->committed_entries);
}

uint64_t Consensus::AdvanceUnsynced() { return helios_raft_advance_unsynced(raft_); }

void Consensus::NoteDurable(uint64_t number) { helios_raft_note_durable(raft_, number); }

void Consensus::AdvanceApplied() { helios_raft_advance_applied(raft_); }

Result<std::string> Consensus::ApplyMembers(std::string_view change) {
  HeliosRaftBytes output;
  if (!helios_raft_apply_members(raft_, ToBytes(change), &output)) {
    return Error(ErrorCode::kDataCorrupted).Message("a change of the group's members is damaged");
  }
  return std::string(ToView(output));
}

}  // namespace helios::raft
