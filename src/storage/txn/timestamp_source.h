#pragma once

#include <cstdint>

#include "common/base/ids.h"
#include "common/base/status.h"

namespace helios::txn {

// Where a node gets its timestamps from if it does not count them itself. In a cluster, one group
// gives them to all: commits of several groups then have one order.
//
// Thread safety: all calls, from any thread.
class TimestampSource {
 public:
  virtual ~TimestampSource() = default;
  // The first of `count` timestamps that follow each other. They lie above all that anybody had got
  // when the call began.
  virtual Result<Timestamp> Draw(uint64_t count) = 0;
};

}  // namespace helios::txn
