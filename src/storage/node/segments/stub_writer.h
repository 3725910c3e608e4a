#pragma once

#include <atomic>
#include <functional>
#include <optional>
#include <string_view>

#include "storage/kv/kv_store.h"
#include "storage/node/segments/table_segments.h"
#include "storage_api/layout.h"
#include "storage_api/write_set.h"

namespace helios::storage {

// Replaces rows of one table by stubs, and stubs by rows. What any reader sees stays the same.
//
// Thread safety: one call at a time.
class StubWriter {
 public:
  struct Environment {
    kv::KvStore& store;
    hidb::SpaceId table = 0;
    // See GarbageCollector::WriteAgain.
    std::function<Status(const std::function<Status()>&)> write_again;
    // Writes a batch, unless the table is gone.
    std::function<Status(kv::WriteBatch*)> write;
    const std::atomic<bool>& is_stopping;
  };
  explicit StubWriter(Environment environment) : environment_(std::move(environment)) {}

  // Replaces the rows that the segment gives back as they are by stubs, and returns their number.
  // Rows that have changed since stay. `table` is the layout that the segment was built by.
  Result<uint64_t> ReplaceRows(const hidb::TableLayout& table,
                               const std::shared_ptr<const TableSegment>& segment);
  // Puts rows in the place of all stubs in the range.
  Status RestoreRows(const hidb::KeyRange& range, const RowHolders& holders);
  // How many keys of the range have a stub as their newest version, counted up to `count_max`.
  Result<uint64_t> CountStubs(const hidb::KeyRange& range, uint64_t count_max) const;

 private:
  struct Version {
    std::string_view key;
    Timestamp timestamp = 0;
    Timestamp newer = 0;  // Of the next version of the key; kTimestampMax: this is the newest.
    std::string_view value;
  };
  // What to store in the place of a version that is no deletion; none: it stays.
  using Change = std::function<Result<std::optional<std::string_view>>(const Version& version)>;
  Status Rewrite(const hidb::KeyRange& range, const Change& change);
  Result<bool> RewriteSome(std::string* begin, const std::string& end, const Change& change);

  const Environment environment_;
};

}  // namespace helios::storage
