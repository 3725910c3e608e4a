#pragma once

#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/raft/log_store.h"
#include "cluster/raft/message.h"
#include "cluster/raft/state_machine.h"
#include "cluster/raft/witness_gate.h"
#include "common/base/status.h"
#include "common/sys/clock.h"
#include "common/sys/mutex.h"
#include "common/sys/semaphore.h"
#include "common/sys/thread.h"
#include "storage/kv/kv_store.h"

namespace helios::raft {

class Consensus;
struct Committed;
class LogSyncer;
struct OutgoingMessage;
class Pulse;
struct Work;

struct MemberStatus {
  Role role = Role::kFollower;
  uint64_t term = 0;
  MemberId leader = 0;
  // Whether it leads and has applied all that leaders before it have committed.
  bool is_serving = false;
  // Whether the data are lost to the group with this member: no other copy has all that counts.
  bool is_degraded = false;
  // Whether it leads, or the leader has called it lately. A member that has left the group is not
  // called any more, and may never hear why.
  bool is_called = false;
  Position last;
  Position applied;
  // The others. Only the leader knows how far they are.
  struct Peer {
    MemberId id = 0;
    bool is_witness = false;
    bool is_voter = false;
    uint64_t matched = 0;
    uint64_t applied = 0;
    int64_t heard_us = 0;  // Monotonic; 0: never.
  };
  std::vector<Peer> peers;
  // Of all proposals that have ended here, and how long they took together.
  uint64_t proposal_count = 0;
  uint64_t proposal_us = 0;
};

struct MemberOptions {
  MemberId id = 0;
  // All members of the group as it began, this one included.
  std::vector<MemberId> voters;
  std::vector<MemberId> witnesses;
  const sys::Clock* clock = &sys::SystemClock();
  int64_t tick_us = 50'000;
  uint32_t election_ticks = 10;
  uint64_t seed = 0;  // Of the draws for elections.
  // How much log is kept for members that are away; one that needs more gets a copy of the data.
  uint64_t log_bytes_max = uint64_t{1} << 30;
  // A shorter log is never cut, even where nobody needs it.
  uint64_t log_bytes_min = uint64_t{64} << 20;
  // Longer records lie in the log in parts of this size: small ones need not wait for all of them.
  size_t part_bytes = size_t{1} << 20;
  // Whether all members with data know parts; empty: they do.
  std::function<bool()> knows_parts;
  // What the slowest disk stores. A member that works on much more is not taken for lost so long.
  uint64_t bytes_per_second_min = uint64_t{4} << 20;
  // From several threads.
  SendMessage send;
  // On the member's thread, with what has changed; must return at once.
  std::function<void(const MemberStatus& status)> on_change;
  // The leader's log begins behind this one's end: the data must be copied from it.
  std::function<void(MemberId leader)> on_left_behind;
  // The log or the data could not be written: the member has stopped for good.
  std::function<void(const Status& cause)> on_failure;
};

// A member of a group that shares a log. On one thread, it persists, sends and applies for the
// consensus, and keeps its time.
//
// A witness votes, and never leads. Of the log it keeps the positions alone. While another copy of
// the data can be reached, the witness gets an entry only after that copy. Otherwise it could be
// ahead when the leader dies, and refuse its vote to the only member with data.
//
// Thread safety: all calls, from any thread. Lifetime: store and state machine outlive it.
class Member {
 public:
  // `machine` is null for a witness.
  static Result<std::unique_ptr<Member>> Open(MemberOptions options, kv::KvStore& store,
                                              StateMachine* machine);
  ~Member();
  // Proposals that wait get an error. Returns the final hard state.
  HardState Stop();

  // Whether data that reach up to `position` would bring more than this member has: its log does
  // not go on from there. Requires: it has stopped.
  bool Lacks(Position position) const;

  void Receive(Message message);

  // Of a record: each member holds it in memory when it applies it.
  static constexpr size_t kRecordBytesMax = size_t{64} << 20;
  // Returns when the record is durable on as many members as a commit needs, and applied here.
  // Errors:
  // - kReadOnlySqlTransaction: this member does not lead in that term. The record is in no log.
  // - 54000: the record is too long, and in no log.
  // - kStatementCompletionUnknown: the lead was lost meanwhile.
  //
  // `term` is the one in which the caller learned what it writes. A member that leads again in a
  // later term would otherwise write what is no longer true.
  Status Propose(std::string record, uint64_t term);
  // OK when this member leads in that term, and no other can have taken the lead before this call.
  // 57P01 when one has, or nobody answers.
  Status ConfirmLead(uint64_t term);
  // Has another member with all data take over: true, once this one does not lead any more.
  bool GiveLead(int64_t deadline_us, MemberId preferred = 0);
  // Adds a member that has a copy of the data, as `as_voter` says, and removes one; 0: none.
  Status ChangeMembers(MemberId added, bool as_voter, MemberId removed, int64_t deadline_us);
  // Who keeps no data, of all that are members or will be.
  void SetWitnesses(std::vector<MemberId> witnesses);
  // Keeps the log from the entry behind `index` on, for a member that is being copied to. 0: ends
  // that.
  void KeepLogFrom(uint64_t index);

  MemberStatus status() const;

 private:
  struct Proposal;
  // What the leader knows of another member.
  struct PeerState {
    bool is_witness = false;
    int64_t heard_us = 0;  // Monotonic; 0: never.
    uint64_t applied = 0;
    uint64_t long_entry = 0;    // The last one of a long message that is on its way ...
    int64_t long_until_us = 0;  // ... and should have come by then.
  };
  struct Change {
    MemberId added = 0;
    bool as_voter = false;
    MemberId removed = 0;
  };
  struct Input;

  Member(MemberOptions options, kv::KvStore& store, StateMachine* machine);
  Status Start();
  Status StartConsensus();
  void Run();
  Status Turn(Input* input);
  bool HasInput() const HELIOS_REQUIRES(mutex_);
  void AwaitInput(Input* input);
  Status WorkOff();
  Status Accept(const Message& message);
  Result<bool> AcceptSnapshot(const Message& message);
  void AcceptNote(const Message& message);
  void ShowNote();
  void Tick();
  void JudgeCopies();
  void SendNotes();
  Status DoWork(Work* work);
  Result<bool> Persist(const Work& work);
  void NoteSynced(Result<uint64_t> number);
  void TakeSynced(uint64_t number);
  Status AwaitSlowSync();
  Status Apply(std::span<const Committed> entries);
  Status ApplyRecords(std::span<const Committed> entries);
  Status ApplyChange(const Committed& entry);
  Status AddRecord(const Committed& entry, std::deque<std::string>* joined,
                   std::vector<std::string_view>* records);
  void StartProposals(std::span<Proposal* const> proposals);
  void AwaitEntry(uint64_t index, Proposal* proposal, std::map<uint64_t, Proposal*>* waiting);
  bool ProposeParts();
  void FinishProposals(std::span<const Committed> entries);
  void FailProposals();
  void Send(std::span<const OutgoingMessage> messages);
  bool IsUnderWay(const Message& message);
  void EndLease();
  Status TruncateLog();
  void TakeState(const Work& work);
  void ReadMembers();
  void Publish();
  void Draw();

  const MemberOptions options_;
  kv::KvStore& store_;
  StateMachine* const machine_;
  LogStore log_;
  std::unique_ptr<Consensus> consensus_;

  // --- of the member's thread
  std::vector<MemberId> witnesses_;
  std::map<MemberId, PeerState> peers_;  // All members but this one.
  // Proposals wait here only while this member leads. A long record waits in long_proposals_ until
  // its last part is proposed, and in proposed_ from then on.
  std::map<uint64_t, Proposal*> proposed_;  // By the place in the log that ends the record.
  std::deque<Proposal*> long_proposals_;
  std::map<uint64_t, Proposal*> parts_;  // By the place of a part that is not the last.
  WitnessGate gate_;
  bool is_alone_ = false;          // Commits go on without another copy.
  uint64_t serving_term_ = 0;      // The newest term in which this member has served as the leader.
  uint64_t unsynced_ = 0;          // The newest request that syncer_ has not served; 0: none.
  uint64_t unsynced_at_tick_ = 0;  // The same as of the last tick, until it is served.
  uint64_t tick_count_ = 0;
  int64_t giving_until_us_ = 0;  // Until then another member is being asked to take over.
  int64_t next_tick_us_ = 0;
  std::pair<uint64_t, std::string> note_;  // The leader's, for when so much is applied.
  MemberStatus now_;                       // Its term never falls.

  // --- shared
  mutable sys::Mutex mutex_;
  sys::CondVar input_;
  sys::CondVar changed_;
  std::vector<Message> received_ HELIOS_GUARDED_BY(mutex_);
  std::vector<Proposal*> proposals_ HELIOS_GUARDED_BY(mutex_);
  std::optional<Result<uint64_t>> synced_ HELIOS_GUARDED_BY(mutex_);
  MemberStatus status_ HELIOS_GUARDED_BY(mutex_);
  std::vector<Change> changes_ HELIOS_GUARDED_BY(mutex_);
  std::optional<std::vector<MemberId>> new_witnesses_ HELIOS_GUARDED_BY(mutex_);
  std::optional<MemberId> successor_ HELIOS_GUARDED_BY(mutex_);  // As GiveLead has asked.
  std::atomic<uint64_t> proposal_count_{0};
  std::atomic<uint64_t> proposal_us_{0};
  uint64_t kept_from_ HELIOS_GUARDED_BY(mutex_) = 0;
  bool is_stopping_ HELIOS_GUARDED_BY(mutex_) = false;
  bool is_stopped_ HELIOS_GUARDED_BY(mutex_) = false;
  // Until then no other member can lead. Monotonic.
  std::atomic<int64_t> lease_until_us_{0};
  // When the newest question was asked that a majority has answered. This member led at that time.
  std::atomic<int64_t> confirmed_us_{0};
  std::atomic<uint64_t> lease_term_{0};  // Set before these two.

  std::unique_ptr<Pulse> pulse_;
  std::unique_ptr<LogSyncer> syncer_;
  sys::Thread thread_;
};

}  // namespace helios::raft
