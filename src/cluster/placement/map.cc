#include "cluster/placement/map.h"

#include <fmt/format.h>

#include <algorithm>

namespace helios::placement {

const Member* Group::Find(std::string_view machine) const {
  const auto found = std::ranges::find(members, machine, &Member::machine);
  return found == members.end() ? nullptr : &*found;
}

bool Group::Uses(std::string_view machine) const {
  return Find(machine) != nullptr || (move.is_under_way() && move.to.machine == machine);
}

const Machine* Map::FindMachine(std::string_view address) const {
  const auto found = std::ranges::find(machines, address, &Machine::address);
  return found == machines.end() ? nullptr : &*found;
}

Machine* Map::FindMachine(std::string_view address) {
  const auto found = std::ranges::find(machines, address, &Machine::address);
  return found == machines.end() ? nullptr : &*found;
}

const Group* Map::FindGroup(uint32_t number) const {
  const auto found = std::ranges::lower_bound(groups, number, {}, &Group::number);
  return found == groups.end() || found->number != number ? nullptr : &*found;
}

std::string MemberAddress(std::string_view machine, uint32_t group) {
  return fmt::format("{}/g{}", machine, group);
}

}  // namespace helios::placement
