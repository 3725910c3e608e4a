#pragma once

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>

#include "cluster/router/router.h"
#include "storage/node/data_store.h"
#include "storage/node/node.h"
#include "test/sim/bank.h"
#include "test/sim/crashing_store.h"
#include "test/sim/fibers.h"
#include "test/sim/moving_table.h"
#include "test/sim/network.h"

namespace helios::sim {

// Group 0 and two data groups, each one machine with its disk and clock. One router over them runs
// in group 0, another on a machine without data. Clients of both have transactions that reach
// several groups. Machines crash, groups are away, answers get lost, and leases end.
class SeveralGroups {
 public:
  SeveralGroups(uint64_t seed, Mutant mutant);

  // Lives through one history: faults come and go, then all is healed, and nothing may be left of
  // them. What was wrong first; empty: nothing.
  std::string Run();

 private:
  static constexpr int kClientCount = 6;
  static constexpr int kMoverCount = 3;  // Further clients, of the table whose shards move.

  // A server's process. It is never destroyed when its machine crashes.
  struct Process {
    Server server;
    std::unique_ptr<storage::DataStore> data;
    std::unique_ptr<hidb::Groups> groups;
    std::unique_ptr<storage::Node> node;
    std::unique_ptr<router::Router> router;  // Of group 0, and of kSqlMachine.
  };
  struct Machine {
    std::unique_ptr<Disk> disk;
    std::unique_ptr<SkewedClock> clock;
    Process* process = nullptr;  // Null while it is down.
  };
  // What a client knows of its payment.
  struct Attempt {
    enum class State : uint8_t { kUnknown, kAcknowledged, kRefused };
    State state = State::kUnknown;
    TxnId kept;  // Storage knows its outcome.
    hidb::TransactionOutcome told = hidb::TransactionOutcome::kUnknown;
  };

  void Fail(const std::string& problem);
  void Start(hidb::GroupId group);
  void Crash(hidb::GroupId group);
  void Serve(Machine& machine, Process* process);
  void ServeSql(Machine& machine, Process* process);
  void OpenRouter(Machine& machine, Process* process, TxnId first_txn);
  void Disturb(); void SwitchOver(hidb::GroupId group);
  // A group is away for longer than others remember what they do not have to.
  void LiveThroughNight();
  void Heal();

  // False: the session died with its server, or there was none.
  bool RunSession(const std::function<void(router::Router& router)>& work,
                  hidb::GroupId machine = 0);
  hidb::GroupId ChooseSqlServer() { return fibers_.Chance(2) ? 0 : kSqlMachine; }
  void RunClient();
  void RunMover();
  void PayOnce();
  void AskOutcome(Attempt* attempt);
  void Look();
  void Compare(const BankState& state, const std::set<uint64_t>& acknowledged);
  void CheckEnd();
  void Await(const std::function<bool()>& is_reached, std::string_view what);

  Fibers fibers_;
  Network network_;
  router::SpaceMap spaces_;
  MovingTable moving_{fibers_, spaces_};
  std::array<Machine, kMachineCount> machines_;
  std::string problem_;
  uint64_t start_count_ = 0;
  bool is_open_ = false;   // The accounts are there.
  bool is_night_ = false;  // Everybody does little.
  bool is_calm_ = false;   // No more faults.
  bool is_over_ = false;   // Clients stop.
  int client_count_ = 0;   // That have not stopped.
  std::map<uint64_t, Attempt> attempts_;
std::set<int64_t> tickets_;
  std::set<uint64_t> acknowledged_;
};

}  // namespace helios::sim
