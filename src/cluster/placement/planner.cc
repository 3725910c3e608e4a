// A copy weighs 1, plus its bytes and its calls as multiples of those of the usual group. Moves
// come in this order:
//
// 1. Members leave machines that are drained, lost or full, and missing members are added.
// 2. Members move apart, so that a group spans as many zones as it can.
// 3. Copies move from the machines with the most weight to those with the least.
#include "cluster/placement/planner.h"

#include <algorithm>
#include <set>
#include <tuple>
#include <utility>

namespace helios::placement {
namespace {

// Below these, differences between groups are noise.
constexpr double kUsualBytesMin = 256 << 20;
constexpr double kUsualCallsMin = 2'000;
// A copy moves if two machines differ by so many times its weight. Above 1, the move narrows the
// gap. The margin keeps it from coming back when the load changes a little.
constexpr double kGapMin = 1.5;
constexpr size_t kMovesOfMachineMax = 2;
// Of a disk: copies leave below the first, and arrive above the second.
constexpr uint64_t kFullPercent = 3;
constexpr uint64_t kRoomyPercent = 6;
// Large disks need no more than so many bytes for each of these percents.
constexpr uint64_t kPercentBytesMax = uint64_t{1} << 30;
// More than any gap in weight.
constexpr double kZoneGain = 1e9;

uint64_t PercentOfDisk(const MachineReport& report, uint64_t percent) {
  return std::min(report.disk_bytes / 100, kPercentBytesMax) * percent;
}

std::vector<Member> Without(std::vector<Member> members, const std::string& machine) {
  std::erase_if(members, [&machine](const Member& member) { return member.machine == machine; });
  return members;
}

bool IsWhole(const Survey::Leader& leader) {
  return std::ranges::all_of(leader.report.members, [](const MemberReport& member) {
    return member.votes && member.is_current;
  });
}

}  // namespace

Planner::Planner(const Map& map, const Survey& survey, uint32_t copy_count)
    : map_(map), survey_(survey), copy_count_(copy_count) {
  const auto count = static_cast<double>(map.groups.size());
  for (const Group& group : map.groups) {
    usual_bytes_ += static_cast<double>(survey.BytesOf(group.number)) / count;
    usual_calls_ += static_cast<double>(survey.CallsOf(group.number)) / count;
  }
  usual_bytes_ = std::max(usual_bytes_, kUsualBytesMin);
  usual_calls_ = std::max(usual_calls_, kUsualCallsMin);
  for (const Group& group : map.groups) AddBurdens(group);
  for (const Machine& machine : map.machines) AddMachine(machine);
}

void Planner::AddBurdens(const Group& group) {
  std::vector<Member> members = group.members;
  if (const Move& move = group.move; move.is_under_way()) {
    members = Without(std::move(members), move.from);
    members.push_back(move.to);
    if (!move.from.empty()) ++burdens_[move.from].move_count;
    Burden& target = burdens_[move.to.machine];
    if (move.to.machine != move.from) ++target.move_count;
    if (!move.to.is_witness) target.arriving_bytes += survey_.BytesOf(group.number);
  }
  for (const Member& member : members) {
    Burden& burden = burdens_[member.machine];
    if (member.is_witness) {
      ++burden.witness_count;
    } else {
      burden.weight += WeightOf(group.number);
    }
  }
}

void Planner::AddMachine(const Machine& machine) {
  Burden& burden = burdens_[machine.address];
  burden.zone = machine.zone.empty() ? machine.address : machine.zone;
  burden.is_drained = machine.state != MachineState::kServing;
  const MachineReport* const report = survey_.Up(machine.address);
  burden.is_available = !burden.is_drained && report != nullptr && !report->is_stopping;
  if (!burden.is_available) return;
  zones_.insert(burden.zone);
  weight_min_ = std::min(weight_min_, burden.weight);
  witness_count_min_ = std::min(witness_count_min_, burden.witness_count);
}

double Planner::WeightOf(uint32_t group) const {
  return 1 + static_cast<double>(survey_.BytesOf(group)) / usual_bytes_ +
         static_cast<double>(survey_.CallsOf(group)) / usual_calls_;
}

const Planner::Burden& Planner::BurdenOf(const std::string& machine) const {
  static const Burden kNone;
  const auto found = burdens_.find(machine);
  return found == burdens_.end() ? kNone : found->second;
}

bool Planner::IsAvailable(const std::string& machine) const {
  return BurdenOf(machine).is_available;
}

// A copy takes twice its bytes while it arrives.
bool Planner::HasRoom(const std::string& machine, const Group& group, bool is_witness) const {
  const MachineReport& report = *survey_.Up(machine);
  const uint64_t bytes = is_witness ? 0 : survey_.BytesOf(group.number);
  return report.free_bytes >=
         PercentOfDisk(report, kRoomyPercent) + 2 * (bytes + BurdenOf(machine).arriving_bytes);
}

// More is safer. First count the zones of the copies with rows, then those of all members.
size_t Planner::Spread(const std::vector<Member>& members) const {
  std::set<std::string_view> zones;
  std::set<std::string_view> zones_with_rows;
  for (const Member& member : members) {
    const std::string& zone = BurdenOf(member.machine).zone;
    zones.insert(zone);
    if (!member.is_witness) zones_with_rows.insert(zone);
  }
  return zones_with_rows.size() * (members.size() + 1) + zones.size();
}

std::string Planner::FindPlace(const Group& group, std::vector<Member> others,
                               bool is_witness) const {
  std::string best;
  std::tuple<size_t, double, double> best_rank;
  Member& tried = others.emplace_back(Member{"", is_witness});
  for (const Machine& machine : map_.machines) {
    const std::string& address = machine.address;
    if (!IsAvailable(address) || group.Uses(address)) continue;
    // The folder of an earlier copy has to go first.
    if (survey_.Up(address)->Find(group.number) != nullptr) continue;
    if (!HasRoom(address, group, is_witness)) continue;
    tried.machine = address;
    const Burden& burden = BurdenOf(address);
    const auto witnesses = static_cast<double>(burden.witness_count);
    const auto rank = is_witness ? std::tuple(Spread(others), -witnesses, -burden.weight)
                                 : std::tuple(Spread(others), -burden.weight, witnesses);
    if (!best.empty() && rank <= best_rank) continue;
    best = address;
    best_rank = rank;
  }
  return best;
}

std::vector<Member> Planner::PlanGroup(uint32_t number, const std::string& seed) const {
  Group group{.number = number};
  if (!seed.empty()) group.members.push_back({seed, false});
  while (group.members.size() < MemberCount(copy_count_)) {
    const bool is_witness = group.members.size() >= copy_count_;
    std::string machine = FindPlace(group, group.members, is_witness);
    if (machine.empty()) return {};
    group.members.push_back({std::move(machine), is_witness});
  }
  return group.members;
}

std::string Planner::ReasonToLeave(const Group& group, const Member& member) const {
  if (BurdenOf(member.machine).is_drained) return "it is drained";
  if (survey_.IsLost(member.machine)) return "it is lost";
  const MachineReport* const report = survey_.Up(member.machine);
  const bool is_full = report != nullptr && !member.is_witness &&
                       survey_.BytesOf(group.number) > 0 &&
                       report->free_bytes < PercentOfDisk(*report, kFullPercent);
  return is_full ? "its disk is full" : "";
}

bool Planner::CanBegin(const Group& group, const Move& move) const {
  if (!move.is_under_way() || group.move.is_under_way() || group.version == 0) return false;
  if (BurdenOf(move.to.machine).move_count >= kMovesOfMachineMax) return false;
  // A machine that is down sends nothing.
  const bool is_busy = BurdenOf(move.from).move_count >= kMovesOfMachineMax;
  if (is_busy && survey_.Up(move.from) != nullptr) return false;
  return survey_.LeaderOf(group.number) != nullptr;
}

std::optional<Planner::NextMove> Planner::PlanRepair(const Group& group) const {
  for (const Member& member : group.members) {
    std::string reason = ReasonToLeave(group, member);
    Move move{member.machine, member};
    if (!reason.empty()) {
      move.to.machine = FindPlace(group, Without(group.members, member.machine), member.is_witness);
    } else if (IsAvailable(member.machine) && !survey_.Up(member.machine)->Find(group.number)) {
      reason = "it has lost its copy";
      if (copy_count_ == 3) move.to.is_witness = false;
    } else {
      continue;
    }
    if (CanBegin(group, move)) return NextMove{group.number, std::move(move), std::move(reason)};
  }
  if (group.members.size() >= MemberCount(copy_count_)) return std::nullopt;
  // Two members survive less than one does, so a third must be able to follow.
  const auto available = static_cast<size_t>(std::ranges::count_if(
      map_.machines, [this](const Machine& machine) { return IsAvailable(machine.address); }));
  if (available < MemberCount(copy_count_)) return std::nullopt;
  const bool is_witness = group.members.size() >= copy_count_;
  const Move move{"", {FindPlace(group, group.members, is_witness), is_witness}};
  if (!CanBegin(group, move)) return std::nullopt;
  return NextMove{group.number, move, "the group has too few members"};
}

bool Planner::MayImprove(const Group& group, const Member& member) const {
  const Burden& from = BurdenOf(member.machine);
  const bool shares_zone = std::ranges::any_of(group.members, [&](const Member& other) {
    return &other != &member && BurdenOf(other.machine).zone == from.zone;
  });
  if (shares_zone && zones_.size() > 1) return true;
  if (zones_.empty()) return false;
  if (member.is_witness) return from.witness_count > witness_count_min_ + 1;
  return from.weight - weight_min_ >= kGapMin * WeightOf(group.number);
}

std::optional<std::pair<double, Planner::NextMove>> Planner::PlanImprovement(
    const Group& group, const Member& member) const {
  if (!MayImprove(group, member)) return std::nullopt;
  std::vector<Member> after = Without(group.members, member.machine);
  const Move move{member.machine, {FindPlace(group, after, member.is_witness), member.is_witness}};
  if (!CanBegin(group, move)) return std::nullopt;
  after.push_back(move.to);
  if (Spread(after) < Spread(group.members)) return std::nullopt;
  const Burden& from = BurdenOf(move.from);
  const Burden& to = BurdenOf(move.to.machine);
  const double gap = member.is_witness ? static_cast<double>(from.witness_count) -
                                             static_cast<double>(to.witness_count)
                                       : from.weight - to.weight;
  if (Spread(after) > Spread(group.members)) {
    return std::pair(kZoneGain + gap, NextMove{group.number, move, "two members share a zone"});
  }
  if (gap < kGapMin * (member.is_witness ? 1 : WeightOf(group.number))) return std::nullopt;
  // Copies with rows first: a witness would take their place on the new machine.
  return std::pair(member.is_witness ? -1 / gap : gap,
                   NextMove{group.number, move, "it holds more than others"});
}

std::optional<Planner::NextMove> Planner::PlanMove() const {
  for (const Group& group : map_.groups) {
    if (group.move.is_under_way()) continue;
    if (std::optional<NextMove> repair = PlanRepair(group)) return repair;
  }
  std::optional<std::pair<double, NextMove>> best;
  for (const Group& group : map_.groups) {
    const Survey::Leader* const leader = survey_.LeaderOf(group.number);
    if (group.move.is_under_way() || leader == nullptr || !IsWhole(*leader)) continue;
    for (const Member& member : group.members) {
      auto improvement = PlanImprovement(group, member);
      if (!improvement.has_value()) continue;
      // A leader that moves has to hand over, which its clients may notice.
      if (member.machine == leader->machine) improvement->first -= 0.5;
      if (!best.has_value() || improvement->first > best->first) best = std::move(improvement);
    }
  }
  if (!best.has_value()) return std::nullopt;
  return std::move(best->second);
}

std::string Planner::FindObstacle() const {
  for (const Group& group : map_.groups) {
    if (group.move.is_under_way()) continue;
    for (const Member& member : group.members) {
      const std::string reason = ReasonToLeave(group, member);
      if (reason.empty()) continue;
      const auto others = Without(group.members, member.machine);
      if (!FindPlace(group, others, member.is_witness).empty()) continue;
      return "no machine can take g" + std::to_string(group.number) + " from " + member.machine +
             ", though " + reason;
    }
  }
  return "";
}

std::map<uint32_t, std::string> Planner::PlanLeaders() const {
  std::map<std::string, int> lead_counts;
  for (const Group& group : map_.groups) {
    const Survey::Leader* const leader = survey_.LeaderOf(group.number);
    // Its next leader is unknown, and with it all counts.
    if (leader == nullptr || group.move.is_under_way()) return {};
    ++lead_counts[leader->machine];
  }
  for (const Group& group : map_.groups) {
    const Survey::Leader& leader = *survey_.LeaderOf(group.number);
    for (const MemberReport& other : leader.report.members) {
      const std::string& machine = other.member.machine;
      if (other.member.is_witness || !other.votes || !other.is_current) continue;
      if (!IsAvailable(machine) || lead_counts[leader.machine] - lead_counts[machine] < 2) continue;
      // One at a time: the clients of one group wait, and not those of all.
      return {{group.number, machine}};
    }
  }
  return {};
}

}  // namespace helios::placement
