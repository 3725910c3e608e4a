#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "cluster/raft/member.h"
#include "storage/node/data_store.h"
#include "storage/node/replica.h"
#include "test/sim/crashing_store.h"
#include "test/sim/fibers.h"
#include "test/sim/ledger.h"
#include "test/sim/mutants.h"

namespace helios::sim {

// Three machines of one group, with their disks, clocks and the network between them, all that can
// happen to them, and the clients. The third is the witness, or holds data as well. A fourth
// machine may take the place of one of them.
class Cluster {
 public:
  Cluster(uint64_t seed, Mutant mutant);

  // Lives through one history: faults come and go, then all is healed, and the group must go on.
  // What was wrong first; empty: nothing.
  std::string Run();
  uint64_t step_count() const { return fibers_.step_count(); }

 private:
  static constexpr int kMachineCount = 4;
  static constexpr int kSpare = 3;
  static constexpr int kClientCount = 4;
  // Entries that a leader gets which has just been cut off: nobody else has them.
  static constexpr int kNoterCount = 60;

  class WatchedReplica;
  // A server's process. It is never destroyed when its machine crashes.
  struct Process {
    std::unique_ptr<storage::DataStore> data;
    std::unique_ptr<storage::Replica> replica;
    std::unique_ptr<WatchedReplica> watched;
    std::unique_ptr<raft::Member> member;
    std::unique_ptr<storage::Node> node;  // Null between two parts.
    bool leads = false;
    uint64_t term = 0;
    int session_count = 0;
    std::atomic<bool> is_canceled{false};
    std::deque<raft::Message> inbox;
    raft::MemberId copy_from = 0;  // Whose data this one needs; 0: nobody's.
    int64_t log_is_kept_until_us = 0;
  };
  // Data of another machine that take the place of this one's at the next start.
  struct Copy {
    Disk::Contents contents;
    raft::HardState own;
  };
  // Who is in the group, as a machine knows it. The newest is right.
  struct Membership {
    uint64_t version = 1;
    std::set<int> machines;
  };
  struct Machine {
    std::unique_ptr<Disk> disk;
    std::unique_ptr<SkewedClock> clock;
    bool is_witness = false;
    bool was_damaged = false;
    std::optional<Copy> copy;
    Membership membership;       // Lists nobody: the machine has never been in the group.
    bool has_left = false;       // It knows that another one has taken its place, and has ended.
    Process* process = nullptr;  // Null while it is down.
    uint64_t highest_term = 0;
  };

  void Fail(std::string problem);
  std::string Describe() const;
  void StartMachine(int number);
  void CrashMachine(int number);
  void StopMachine(int number, const Status& cause);
  raft::MemberOptions OptionsOf(int number, Process* process);
  void FollowRole(int number, Process* process);
  void CloseNode(Process* process);
  void CopyData(int number, Process* process);
  // Data of machine `from`, as they reach machine `to`; nothing: the connection broke.
  std::optional<Disk::Contents> FetchCopy(int from, int to);
  raft::Position EndOf(const Disk::Contents& contents);
  void InstallCopy(int number);
  std::vector<raft::MemberId> WitnessesOf(int number) const;
  void SendMembership(int from, int to);
  void AdoptMembership(int number, int from, const Membership& membership);
  void AskForMembership(int number);
  void ReplaceOne();
  bool AddVoter(int leader, int leaving);
  void Deliver(raft::Message message);
  // From all others.
  void CutOff(int number, bool is_cut);
  // For long enough that the others choose a leader and cut their log. Returns when it ends.
  int64_t LeaveAlone(int number, int64_t lasts_us);
  void Disturb();
  void Heal();
  void RunClient();
  void RunSession(int machine,
                  const std::function<void(storage::Node& node, Process& process)>& work);
  // Has the machine add an entry if it leads: by a transfer, or alone.
  void WriteOnce(int machine, bool moves_money);
  void LookOnce();
  void CheckEnd();
  Process* Leader();
  bool IsCopy(int number) const;
  bool IsWhole();
  void Await(const std::function<bool()>& is_reached, int64_t time_us, std::string_view what);

  Fibers fibers_;
  const Mutant mutant_;
  uint64_t log_bytes_min_ = 0;
  std::array<Machine, kMachineCount> machines_;
  std::array<std::array<bool, kMachineCount>, kMachineCount> is_cut_{};
  uint64_t loss_ = 0;  // One message in so many is lost; 0: none.
  int64_t lag_us_ = 0;
  std::string problem_;
  bool is_calm_ = false;  // No more faults, and clients stop.
  bool is_open_ = false;  // The accounts are there.
  int replaced_ = -1;     // The machine whose place another one has taken.

  std::map<uint64_t, int> leaders_;  // By term.
  uint64_t next_entry_ = 1;
  std::set<uint64_t> acknowledged_;
  std::set<uint64_t> in_doubt_;
  std::set<uint64_t> refused_;
};

}  // namespace helios::sim
