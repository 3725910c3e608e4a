// Reading the rows of a portal: what sending them and keeping them have in common.
#pragma once

#include <cstdint>
#include <memory>

#include "query/session/queries/portal.h"

namespace helios::compute {

class QueryRunner;

// 55000 for a portal whose rows are being read, or cannot be read any more.
Status CannotRun(const Portal& portal);

// While one lives, rows of the portal are read.
class RunningScope {
 public:
  explicit RunningScope(Portal& portal) : portal_(portal) { portal_.is_running = true; }
  ~RunningScope() { portal_.is_running = false; }
  RunningScope(const RunningScope&) = delete;

 private:
  Portal& portal_;
};

// Counts what the portal's query holds; null: nobody does.
std::shared_ptr<MemoryTracker> MemoryOf(const Portal& portal);

// Reads a cursor until `row_count` of its rows are kept, or all. 55000 where it is being read.
Status KeepRows(QueryRunner& runner, Portal& cursor, uint64_t row_count);

}  // namespace helios::compute
