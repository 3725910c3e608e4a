#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <set>
#include <string>

#include "cluster/placement/map.h"
#include "cluster/placement/messages.h"
#include "cluster/placement/settings.h"
#include "cluster/placement/survey.h"
#include "common/base/status.h"
#include "common/sys/clock.h"

namespace helios::placement {

// Where the map outlives the coordinator.
class MapStore {
 public:
  // Empty: none was stored.
  virtual Result<std::string> Read() = 0;
  // Durable when it returns OK. After an error, either one may be stored.
  virtual Status Replace(const std::string& old_bytes, const std::string& new_bytes) = 0;
  // Whether the cluster knows data of a group with this number, as after a restore.
  virtual Result<bool> KnowsData(uint32_t group) = 0;

 protected:
  ~MapStore() = default;
};

// Keeps the map of a cluster, at the leader of group 0. It learns from the reports of machines, and
// answers each with all that the machine should hold. So a lost message or a new coordinator needs
// no care.
//
// Thread safety: none. Lifetime: what the options name outlives it.
class Coordinator {
 public:
  struct Options {
    std::string cluster;
    Settings settings;
    std::set<uint32_t> foreign_groups;  // They have servers of their own, and no machines.
    MapStore* store = nullptr;
    const sys::Clock* clock = nullptr;
  };
  // XX001: the stored map is damaged.
  static Result<std::unique_ptr<Coordinator>> Open(Options options);

  // F0000: the machine may not take part.
  Result<Orders> TakeReport(MachineReport report);
  // F0000: there is no such machine, or the cluster cannot do without it.
  Result<Overview> Obey(const Command& command);
  Overview Describe();
  const Map& map() const { return map_; }

 private:
  explicit Coordinator(Options options);
  Status Load();
  Status Store(Map next);
  Status Admit(const MachineReport& report);
  Status CheckDispensable(const Machine& machine) const;
  Status Recover(uint32_t number);
  Status Step();
  void FollowLeader(Group* group) const;
  Status FoundGroups(Map* next);
  void PlanMoves(Map* next) const;
  bool IsBeyondRepair(const Group& group, const std::string& address, const CopyReport* copy);
  bool IsNextToGetRows(const Group& group, const std::string& address) const;
  CopyOrder OrderFor(const Group& group, const MachineReport& report) const;
  std::string Pending(const Overview& overview) const;

  const Options options_;
  Map map_;
  std::string stored_;     // The bytes of `map_`.
  bool is_stale_ = false;  // The store may have another map.
  Survey survey_;
  int64_t now_us_ = 0;
  int64_t stepped_us_ = 0;
  int64_t newest_machine_us_ = 0;  // When a machine came that had not reported before.
  std::string founding_obstacle_;
  std::map<uint32_t, std::string> successors_;
  std::map<std::pair<uint32_t, std::string>, int64_t> damaged_since_us_;  // By group and machine.
};

}  // namespace helios::placement
