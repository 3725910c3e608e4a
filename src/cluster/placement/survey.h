#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "cluster/placement/messages.h"

namespace helios::placement {

// What the machines have reported last. Only the coordinator's memory has it.
//
// Thread safety: none.
class Survey {
 public:
  // A machine that has never reported counts as silent since `now_us`. It is lost after
  // `lost_after_us` of silence.
  Survey(int64_t now_us, int64_t lost_after_us)
      : begun_us_(now_us), now_us_(now_us), lost_after_us_(lost_after_us) {}

  // The questions below are answered for this moment.
  void SetTime(int64_t now_us) { now_us_ = now_us; }
  void Take(MachineReport report);
  void Forget(const std::string& machine) { heard_.erase(machine); }

  // The last report, however old; null: there is none.
  const MachineReport* Last(std::string_view machine) const;
  // The same if it is recent. Null: the machine is down.
  const MachineReport* Up(std::string_view machine) const;
  int64_t SilentUs(std::string_view machine) const;
  bool IsLost(std::string_view machine) const { return SilentUs(machine) > lost_after_us_; }

  struct Leader {
    std::string machine;
    CopyReport report;
  };
  // Null: no machine that is up says that it leads the group.
  const Leader* LeaderOf(uint32_t group) const;
  // As its last leader has reported it.
  uint64_t BytesOf(uint32_t group) const;
  uint64_t CallsOf(uint32_t group) const;

 private:
  struct Heard {
    MachineReport report;
    int64_t at_us = 0;
  };

  const int64_t begun_us_;
  int64_t now_us_;
  const int64_t lost_after_us_;
  std::map<std::string, Heard, std::less<>> heard_;
  std::map<uint32_t, Leader> leaders_;  // Of the highest term, also when it leads no more.
};

}  // namespace helios::placement
