#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::expr {

// A temporary file for the values that percentiles and mode() collect. Their caller may hand them
// one as AggregateCall::kept.
//
// Thread safety: one thread writes; afterwards any may read. Lifetime: longer than the states.
class ValueSpill {
 public:
  virtual ~ValueSpill() = default;

  // Whether memory is short, so that values should come here.
  virtual bool is_wanted() const = 0;
  // Returns the offset. An error is kept for the owner, who ends the statement.
  virtual uint64_t Append(std::string_view bytes) = 0;
  virtual Status Read(uint64_t offset, size_t byte_count, std::string* out) = 0;
};

}  // namespace helios::expr
