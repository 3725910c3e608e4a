#include "cluster/placement/messages.h"

#include <algorithm>

namespace helios::placement {

const CopyReport* MachineReport::Find(uint32_t group) const {
  const auto found = std::ranges::find(copies, group, &CopyReport::group);
  return found == copies.end() ? nullptr : &*found;
}

std::string MachineOverview::StateName() const {
  switch (machine.state) {
    case MachineState::kServing:
      return is_up ? "serving" : "down";
    case MachineState::kDraining:
      return copy_count + witness_count == 0 ? "drained" : "draining";
    case MachineState::kLeaving:
    case MachineState::kRemoved:
      break;
  }
  return "leaving";
}

}  // namespace helios::placement
