#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/raft/internal/core.h"
#include "cluster/raft/log_store.h"
#include "cluster/raft/message.h"
#include "common/base/status.h"

namespace helios::raft {

// A committed entry. Its bytes are good as long as those of Work.
struct Committed {
  Position position;
  bool is_membership = false;
  std::string_view bytes;
};

struct OutgoingMessage {
  MemberId to = 0;
  MessageKind kind = MessageKind::kOther;
  bool is_heartbeat = false;  // Says no more than that this member leads.
  uint64_t last_entry = 0;
  std::string_view bytes;
};

// What the consensus library wants done, in this order. Views are good until the next call of
// Ready or Advance.
struct Work {
  Role role = Role::kFollower;
  uint64_t term = 0;
  MemberId leader = 0;  // 0: unknown.
  uint64_t committed = 0;
  std::vector<OutgoingMessage> messages;  // To be sent at once ...
  bool has_hard_state = false;
  HardState hard_state;
  bool must_sync = false;
  // The library believes to have data of another member. Step never lets it come to that.
  bool has_snapshot = false;
  std::vector<StoredEntry> entries;
  std::vector<Committed> committed_entries;
  // ... and these when all of the above is durable.
  std::vector<OutgoingMessage> persisted_messages;
  std::vector<uint64_t> confirmations;  // Contexts of ConfirmLead that a majority has answered.
};

// One member's part in the consensus, with no input or output of its own.
//
// Thread safety: none. Lifetime: the log outlives it.
class Consensus {
 public:
  struct Options {
    MemberId id = 0;
    std::vector<MemberId> voters;  // As the group began.
    uint32_t election_ticks = 10;
    uint32_t heartbeat_ticks = 2;
    bool may_lead = true;
  };
  // XX001 when what the log says makes no sense.
  static Result<std::unique_ptr<Consensus>> Create(const Options& options, LogStore& log);
  ~Consensus();

  // Entries reach these without their data.
  void SetWitnesses(std::span<const MemberId> ids);
  void Tick();
  // Sets where in its range the time until the next candidacy lies. Call it after every Tick and
  // Step, since both may begin a new wait.
  void Draw(uint32_t draw);
  // False: the bytes are no message.
  bool Step(std::string_view message);
  // The place that the entry got; 0: this member does not lead.
  uint64_t Propose(std::string_view data);
  // 0: nobody. False: this member does not lead, or another change is under way.
  bool ProposeMembers(MemberId added, bool as_voter, MemberId removed);
  // Asks the others whether this member still leads.
  void ConfirmLead(uint64_t context);
  void GiveLead(MemberId to);
  // The member got word that it needs a copy of the data; it will come back by itself.
  void ForgetSnapshot(MemberId member);
  // Those who vote, and those who only get the log.
  struct Members {
    std::vector<MemberId> voters;
    std::vector<MemberId> learners;
  };
  Members GetMembers() const;
  // The same, for the log to keep.
  std::string EncodeMembers() const;
  // Where the sender of a kSnapshot message has its log begin, and the members there.
  struct Beginning {
    Position position;
    std::string members;
  };
  Result<Beginning> ReadSnapshot(std::string_view message);
  // Up to where the member's log is known to be this one's. Requires: this member leads.
  uint64_t Matched(MemberId member) const;

  // An error of reading the log. After one, nothing is ready any more.
  const Status& status() const { return status_; }
  // False: there is nothing to do.
  bool Ready(Work* work);
  // All of the last Work is done; there may be more of it, only messages and committed entries.
  void Advance(Work* work);
  // In place of Advance: the entries of the last Work are in the log, but not durable. Returns a
  // number, which rises from call to call. A later Advance says that they are durable too.
  uint64_t AdvanceUnsynced();
  // The entries up to that number are durable. Only now do they count as this member's, and may be
  // applied.
  void NoteDurable(uint64_t number);
  // All committed entries so far are applied.
  void AdvanceApplied();
  // The members after a change that was committed, for the log to keep.
  Result<std::string> ApplyMembers(std::string_view change);

 private:
  explicit Consensus(LogStore& log) : log_(log) {}
  static uint64_t FirstIndex(void* self);
  static uint64_t LastIndex(void* self);
  static uint64_t TermOf(void* self, uint64_t index);
  static uint64_t SnapshotIndex(void* self);
  static bool Read(void* self, uint64_t low, uint64_t high, uint64_t byte_count_max,
                   HeliosRaftEntries* to);

  LogStore& log_;
  Status status_;
  HeliosRaft* raft_ = nullptr;
};

}  // namespace helios::raft
