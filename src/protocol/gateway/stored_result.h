#pragma once

#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "protocol/gateway/page.h"
#include "query/exec/spill.h"

namespace helios::protocol::gateway {

// What one statement has given, kept until its client has fetched it. It holds no snapshot and no
// lock. A small result stays in memory, a larger one lies in a file without a name.
//
// Thread safety: all calls, from any thread.
class StoredResult {
 public:
  struct PageInfo {
    uint64_t first_row = 0;
    size_t row_count = 0;  // Never 0.
    size_t byte_count = 0;
    uint64_t file_offset = 0;
  };

  // Empty: the statement gives no rows, as an INSERT.
  const std::vector<Column>& columns() const { return columns_; }
  const compute::StatementFacts& facts() const { return facts_; }
  uint64_t row_count() const { return row_count_; }
  // The first page is small, about 512 KiB, so that it may go with the answer. Others have 8 MiB.
  const std::vector<PageInfo>& pages() const { return pages_; }
  // 58030 when the file cannot be read. Requires: there is such a page.
  Result<Page> ReadPage(size_t index) const;

 private:
  friend class ResultWriter;

  std::vector<Column> columns_;
  compute::StatementFacts facts_;
  uint64_t row_count_ = 0;
  std::vector<PageInfo> pages_;
  std::string bytes_;  // The pages, unless there is a file.
  mutable std::mutex file_mutex_;
  std::unique_ptr<exec::SpillFile> file_;
};

}  // namespace helios::protocol::gateway
