#pragma once

#include <cstdint>
#include <limits>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "cluster/placement/map.h"
#include "cluster/placement/survey.h"

namespace helios::placement {

// Of a group with so many copies of its rows: two copies have a witness.
inline size_t MemberCount(uint32_t copy_count) { return copy_count == 2 ? 3 : copy_count; }

// Decides where copies lie (docs/adr/0067-machines-hold-many-groups.md). It changes nothing.
//
// Thread safety: none. Lifetime: map and survey outlive it, and do not change meanwhile.
class Planner {
 public:
  Planner(const Map& map, const Survey& survey, uint32_t copy_count);

  // The members of a new group, with rows on `seed` (empty: anywhere). Empty: there are too few
  // machines.
  std::vector<Member> PlanGroup(uint32_t number, const std::string& seed) const;

  struct NextMove {
    uint32_t group = 0;
    Move move;
    std::string reason;
  };
  // The most urgent move that can begin now.
  std::optional<NextMove> PlanMove() const;
  // Why a member cannot leave a machine that it should leave; empty: all can.
  std::string FindObstacle() const;
  // The machines that should take the lead of groups over, by group.
  std::map<uint32_t, std::string> PlanLeaders() const;
  // Whether its disk can take a member of the group. Requires: the machine is up.
  bool HasRoom(const std::string& machine, const Group& group, bool is_witness) const;

 private:
  // What a machine will hold when all moves have ended.
  struct Burden {
    double weight = 0;  // Of its copies with rows.
    size_t witness_count = 0;
    size_t move_count = 0;  // From it and to it.
    uint64_t arriving_bytes = 0;
    std::string zone;
    bool is_drained = false;
    bool is_available = false;  // It may get copies.
  };

  void AddBurdens(const Group& group);
  void AddMachine(const Machine& machine);
  double WeightOf(uint32_t group) const;
  const Burden& BurdenOf(const std::string& machine) const;
  bool IsAvailable(const std::string& machine) const;

  size_t Spread(const std::vector<Member>& members) const;
  // The best machine for a member beside `others`; empty: there is none.
  std::string FindPlace(const Group& group, std::vector<Member> others, bool is_witness) const;
  std::string ReasonToLeave(const Group& group, const Member& member) const;
  bool CanBegin(const Group& group, const Move& move) const;
  std::optional<NextMove> PlanRepair(const Group& group) const;
  // False, without a look at each machine: no other place would be better for the member.
  bool MayImprove(const Group& group, const Member& member) const;
  // With how much the move improves the cluster.
  std::optional<std::pair<double, NextMove>> PlanImprovement(const Group& group,
                                                             const Member& member) const;

  const Map& map_;
  const Survey& survey_;
  const uint32_t copy_count_;
  double usual_bytes_ = 0;  // Of a group.
  double usual_calls_ = 0;
  std::map<std::string, Burden> burdens_;
  // Of the machines that may get copies.
  std::set<std::string> zones_;
  double weight_min_ = std::numeric_limits<double>::max();
  size_t witness_count_min_ = std::numeric_limits<size_t>::max();
};

}  // namespace helios::placement
