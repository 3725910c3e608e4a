#include "cluster/placement/overview.h"

#include <algorithm>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace helios::placement {
namespace {

bool IsUp(const Survey& survey, const std::string& machine) {
  const MachineReport* const report = survey.Up(machine);
  return report != nullptr && !report->is_stopping;
}

// The machine has to say so too: a leader misses a restart that is quick enough.
bool IsCurrent(const Survey& survey, uint32_t group, const std::string& machine) {
  const Survey::Leader* const leader = survey.LeaderOf(group);
  const CopyReport* const own = IsUp(survey, machine) ? survey.Up(machine)->Find(group) : nullptr;
  return leader != nullptr && own != nullptr && own->problem.empty() &&
         std::ranges::any_of(leader->report.members, [&machine](const MemberReport& seen) {
           return seen.member.machine == machine && seen.votes && seen.is_current;
         });
}

CopyOverview DescribeCopy(const Group& group, const Member& member, const Survey& survey) {
  const Survey::Leader* const leader = survey.LeaderOf(group.number);
  CopyOverview copy{.group = group.number,
                    .member = member,
                    .leads = leader != nullptr && leader->machine == member.machine};
  const MachineReport* const machine = survey.Last(member.machine);
  if (const CopyReport* report = machine == nullptr ? nullptr : machine->Find(group.number)) {
    copy.bytes = report->bytes;
    copy.calls_per_second = report->calls_per_second;
    copy.problem = report->problem;
  }
  if (!IsUp(survey, member.machine)) {
    copy.state = "down";
  } else if (group.version == 0) {
    copy.state = "founding";
  } else if (group.move.to.machine == member.machine) {
    copy.state = "arriving";
  } else if (group.move.from == member.machine) {
    copy.state = "leaving";
  } else {
    copy.state = IsCurrent(survey, group.number, member.machine) ? "current" : "behind";
  }
  return copy;
}

}  // namespace

Overview MakeOverview(const Map& map, const Survey& survey) {
  Overview overview{.group_count = map.groups.size()};
  std::map<std::string, MachineOverview> machines;
  for (const Group& group : map.groups) {
    const Survey::Leader* const leader = survey.LeaderOf(group.number);
    const auto is_current = [&](const Member& member) {
      return IsCurrent(survey, group.number, member.machine);
    };
    if (leader == nullptr) {
      ++overview.leaderless_count;
    } else if (!std::ranges::all_of(group.members, is_current)) {
      ++overview.degraded_count;
    }
    std::vector<Member> members = group.members;
    if (group.move.is_under_way()) {
      ++overview.moving_count;
      if (group.Find(group.move.to.machine) == nullptr) members.push_back(group.move.to);
    }
    for (const Member& member : members) {
      const CopyOverview& copy = overview.copies.emplace_back(DescribeCopy(group, member, survey));
      MachineOverview& machine = machines[member.machine];
      ++(member.is_witness ? machine.witness_count : machine.copy_count);
      if (copy.leads) ++machine.lead_count;
      machine.bytes += copy.bytes;
    }
  }
  for (const Machine& machine : map.machines) {
    if (machine.state == MachineState::kRemoved) continue;
    MachineOverview& shown = overview.machines.emplace_back(std::move(machines[machine.address]));
    shown.machine = machine;
    shown.is_up = IsUp(survey, machine.address);
    if (const MachineReport* const report = survey.Last(machine.address); report != nullptr) {
      shown.release = report->release;
      shown.free_bytes = report->free_bytes;
    }
  }
  return overview;
}

}  // namespace helios::placement
