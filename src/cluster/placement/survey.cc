#include "cluster/placement/survey.h"

#include <utility>

#include "common/sys/clock.h"

namespace helios::placement {
namespace {

// Machines report four times a second.
constexpr int64_t kDownAfterUs = 3 * sys::kMicrosPerSecond;

}  // namespace

void Survey::Take(MachineReport report) {
  const std::string address = report.machine.address;
  for (const CopyReport& copy : report.copies) {
    if (copy.term == 0) continue;
    Leader& leader = leaders_[copy.group];
    if (copy.term >= leader.report.term) leader = {address, copy};
  }
  heard_[address] = {std::move(report), now_us_};
}

const MachineReport* Survey::Last(std::string_view machine) const {
  const auto found = heard_.find(machine);
  return found == heard_.end() ? nullptr : &found->second.report;
}

const MachineReport* Survey::Up(std::string_view machine) const {
  return SilentUs(machine) > kDownAfterUs ? nullptr : Last(machine);
}

int64_t Survey::SilentUs(std::string_view machine) const {
  const auto found = heard_.find(machine);
  return now_us_ - (found == heard_.end() ? begun_us_ : found->second.at_us);
}

const Survey::Leader* Survey::LeaderOf(uint32_t group) const {
  const auto found = leaders_.find(group);
  if (found == leaders_.end()) return nullptr;
  const MachineReport* const machine = Up(found->second.machine);
  const CopyReport* const copy = machine == nullptr ? nullptr : machine->Find(group);
  return copy != nullptr && copy->term != 0 ? &found->second : nullptr;
}

uint64_t Survey::BytesOf(uint32_t group) const {
  const auto found = leaders_.find(group);
  return found == leaders_.end() ? 0 : found->second.report.bytes;
}

uint64_t Survey::CallsOf(uint32_t group) const {
  const auto found = leaders_.find(group);
  return found == leaders_.end() ? 0 : found->second.report.calls_per_second;
}

}  // namespace helios::placement
