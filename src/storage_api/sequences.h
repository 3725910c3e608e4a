#pragma once

#include <cstdint>
#include <string>

namespace helios::hidb {

struct SequenceOptions {
  int64_t start = 1;
  int64_t increment = 1;
  int64_t minimum = 1;
  int64_t maximum = INT64_MAX;
  bool cycle = false;
  std::string name;  // Named in the error at the end of the sequence (2200H).
};
struct SequenceState {
  int64_t last_value = 0;
  bool is_called = false;
  bool only_forward = false;  // For SetSequence: a sequence that is further on stays as it is.
};

// Values that lie one increment apart.
struct SequenceRange {
  int64_t first = 0;
  uint32_t count = 1;
};

}  // namespace helios::hidb
