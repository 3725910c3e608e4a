#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/types/codec/row_codec.h"
#include "storage/kv/kv_store.h"
#include "storage_api/layout.h"

namespace helios::storage {

class SegmentRows;
class SegmentStore;
struct RowHolders;

// Reads the rows of which the row store has only stubs (internal/key_format.h). It stays with a
// segment until another one is asked for, so rows are best read in the order of their keys.
//
// Thread safety: none. Lifetime: shorter than the stores'.
class StubReader {
 public:
  struct Needs {
    // Whoever reads many rows names the columns that matter. Others may be missing then. Null: all.
    const std::vector<RowColumn>* columns = nullptr;
    // Where to count what is decoded for later rows; null: nowhere.
    MemoryTracker* memory = nullptr;
  };
  // `segments` null: Read finds nothing.
  StubReader(kv::KvStore& store, const SegmentStore* segments, hidb::SpaceId table, Needs needs);
  ~StubReader();

  bool has_segments() const { return segments_ != nullptr; }
  // From now on rows have all columns. Requires: none was read.
  void ReadWholeRows() { needs_.columns = nullptr; }
  // The row that a version of the key stands for, encoded. Valid until the next call. Requires: the
  // caller's read point sees the version. XX001 when the segment is damaged or missing.
  Result<std::string_view> Read(std::string_view key, Timestamp version);

 private:
  Status Open(std::string_view key, Timestamp version);
  void Close();

  kv::KvStore& store_;
  const SegmentStore* const segments_;
  const hidb::SpaceId table_;
  Needs needs_;
  std::unique_ptr<RowHolders> holders_;  // As of the last look.
  std::unique_ptr<SegmentRows> rows_;
};

}  // namespace helios::storage
