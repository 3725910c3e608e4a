#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/types/io.h"
#include "common/types/value.h"

namespace helios::compute {

// Variables that a session's statements set and read: MySQL's @name. Each holds a bigint, a
// numeric, a double, bytes or a text. No rollback changes them.
//
// Thread safety: none; the session's thread. Lifetime: `memory` outlives it.
class UserVariables {
 public:
  explicit UserVariables(MemoryTracker* memory) : memory_(memory) {}

  // One that nobody has set is a NULL text.
  Value Get(std::string_view name) const;
  Oid TypeOf(std::string_view name) const;
  // Other types become the nearest of those above. 53200 when there is no room.
  Status Set(std::string name, Value value, const TextFormat& format);
  // Rises when a variable gets another type: plans know the types.
  uint64_t generation() const { return generation_; }

 private:
  MemoryReservation memory_;
  std::map<std::string, Value, std::less<>> values_;
  uint64_t generation_ = 0;
};

}  // namespace helios::compute
