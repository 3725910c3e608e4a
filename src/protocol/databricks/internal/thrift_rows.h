#pragma once

#include <deque>
#include <memory>
#include <mutex>

#include "protocol/databricks/internal/thrift.h"
#include "protocol/databricks/internal/warehouse.h"

namespace helios::protocol::databricks {

// The pages that were read last. Clients take a page in many small fetches.
//
// Thread safety: all calls, from any thread.
class RecentPages {
 public:
  // Shared with the cache. Errors as of StoredResult::ReadPage.
  Result<std::shared_ptr<const gateway::Page>> Read(const gateway::ResultPtr& result, size_t index);

 private:
  struct Entry {
    std::weak_ptr<const gateway::StoredResult> result;
    size_t index;
    std::shared_ptr<const gateway::Page> page;
  };
  std::mutex mutex_;
  std::deque<Entry> entries_;  // Guarded by mutex_. The newest is the first.
};

// The fields of a TGetResultSetMetadataResp behind its status.
void WriteResultMetadata(const gateway::StoredResult& result, const Operation& operation,
                         ThriftWriter* out);

struct Fetch {
  uint64_t first_row = 0;
  uint64_t row_count_max = 0;
  uint64_t byte_count_max = 0;  // One row comes even if it is longer.
};
// The fields of a TFetchResultsResp behind its status. Returns the row behind the last one. After
// an error `out` has a part of them.
Result<uint64_t> WriteRows(RecentPages& pages, const gateway::ResultPtr& result,
                           const Operation& operation, const Fetch& fetch, ThriftWriter* out);

}  // namespace helios::protocol::databricks
