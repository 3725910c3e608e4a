#pragma once

#include "query/engine/periodic_job.h"

namespace helios::compute {

// Shards tables that have outgrown their group, one at a time, and ends such moves of an earlier
// leader (docs/adr/0102-tables-spread-by-size.md).
//
// Thread safety: none. Lifetime: `core` outlives it.
class AutoSharder {
 public:
  explicit AutoSharder(EngineCore& core);

 private:
  void Run();
  Status ShardDatabase(SessionImpl& session);

  EngineCore& core_;
  PeriodicJob job_;
};

}  // namespace helios::compute
