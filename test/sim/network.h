#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <memory>
#include <string>

#include "storage_api/groups.h"
#include "storage_api/storage_host.h"
#include "storage_api/transport.h"
#include "test/sim/fibers.h"
#include "test/sim/mutants.h"

namespace helios::sim {

inline constexpr hidb::GroupId kGroupCount = 3;
// Runs SQL beside group 0, and has no data. Where machines go by the number of their group, this is
// its number.
inline constexpr hidb::GroupId kSqlMachine = kGroupCount;
inline constexpr hidb::GroupId kMachineCount = kGroupCount + 1;

// A server's process, as others reach it: each group has one machine, whose number is the group's.
struct Server {
  uint64_t number = 0;  // No two processes share it.
  hidb::GroupId group = 0;
  hidb::StorageService* storage = nullptr;  // Null until it is open.
  std::unique_ptr<hidb::StorageHost> host;
  MemoryTracker memory{"requests of other groups", 0};
  std::map<uint64_t, std::shared_ptr<hidb::StoragePeer>> peers;  // By the numbers of their servers.
  bool is_leaving = false; // A switchover has begun.
bool is_paused = false;
// Of a server on kSqlMachine, as in cluster/membership/first_group_lease.h.
  const Server* lessor = nullptr;  // The leader of group 0 that it has reached first.
  bool is_released = false;        // That has given it up.
  bool has_lost_lease = false;     // It knows so, or has missed an answer.
};

// Carries the messages between groups. They take their time, answers get lost, and whole groups are
// out of reach. What src/cluster/membership does with connections.
class Network {
 public:
  Network(Fibers& fibers, Mutant mutant) : fibers_(fibers), mutant_(mutant) {}

  // The server takes the place of an earlier one of its group, and outlives the network.
  void Start(Server* server) { servers_[server->group] = server; }
  void Open(Server* server, hidb::StorageService* storage);
  // Logs what others hold at the server. The next Open of its group inherits it.
void HandOver(Server* server);
// Its process is gone. Called outside of all fibers.
  void End(hidb::GroupId group);
  // How the server reaches all groups.
  std::unique_ptr<hidb::Groups> GroupsOf(Server* server);

  // Nobody reaches the group, and it reaches nobody.
  void SetAway(hidb::GroupId group, bool is_away) { is_away_[group] = is_away; }
  // At the next decision in a data group, another one that has prepared its part goes away.
  void CutAtDecision() { cuts_at_decision_ = true; }
  bool has_cut() const { return !cuts_at_decision_; }
  // One of so many answers is lost; 0: none.
  void SetLoss(uint64_t loss) { loss_ = loss; }
  // Others have heard nothing of the server for too long: they release what it holds.
  void Release(Server& absent);
  // Group 0 gives the server on kSqlMachine up, which goes on as after a pause.
  void EndLease();
  // The same when group 0 next lets a data group commit something.
  void EndLeaseAtDraw() { ends_lease_at_draw_ = true; }

 private:
  struct Call;
  class Answers;
  class Reply;
  class Way;
  class Links;

  // Null: the group does not answer.
  Server* Reach(const Server& from, hidb::GroupId to) const;
  bool IsConnected(const Server& from, const Server& to) const;
  void Carry(Server* from, Server* to, std::string request, const std::shared_ptr<Call>& call);
  void Inherit(Server* server);
void CutBranch(const std::string& request);
  void ReleaseAt(Server* server, Server* absent);
  // Changes what the mutant makes wrong. True: the answer is written already.
  bool Mutate(const Server& from, const Server& to, std::string* request, Call* call);

  Fibers& fibers_;
  const Mutant mutant_;
  std::array<Server*, kMachineCount> servers_{};  // Null while the machine is down.
  std::array<bool, kMachineCount> is_away_{};
  std::array<std::map<uint64_t, std::string>, kGroupCount> handed_over_; // By peer.
bool cuts_at_decision_ = false;
  bool ends_lease_at_draw_ = false;
  uint64_t loss_ = 0;
};

}  // namespace helios::sim
