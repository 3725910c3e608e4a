#pragma once

#include <cstdint>

namespace helios::placement {

// What the configuration of group 0 says about the groups on machines (docs/operate/sharding.md).
struct Settings {
  uint32_t group_count = 0;  // So many are founded. Those that are there stay.
  uint32_t copy_count = 2;   // With rows, in each group: 1, 2 and a witness, or 3.
  uint64_t copy_bytes_per_second = uint64_t{100} << 20;  // From or to one machine.
  int64_t repair_after_us = 300'000'000;  // Then the members on a silent machine are replaced.
};

}  // namespace helios::placement
