#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/types/vector.h"
#include "storage_api/layout.h"
#include "storage_api/write_set.h"

namespace helios::hidb {

class StorageService;

// Rows of a table, or new entries of an index, on their way into storage in the order of their
// keys. They pass by the write set (docs/adr/0035-loads-as-files.md). Their own transaction sees
// them from Finish on, as it sees staged writes. Nobody else does before the commit.
//
// Thread safety: none. Lifetime: shorter than the storage, the write set and the tracker. Without
// Finish nothing stays of it, and the command must be taken back.
class BulkLoad {
 public:
  virtual ~BulkLoad() = default;

  // Of a table: one vector for each column of its layout, without values in stored form or outside
  // their row. Other threads read them from now on: nobody may write to them any more.
  // Numerics may be scaled. Deleted rows need no vectors.
  // Requires: keys that ascend, also from call to call.
  virtual Status AddRows(Chunk rows, std::span<const std::string> keys) = 0;
  // Of an index. Requires: keys that ascend.
  virtual Status AddEntry(std::string_view key, std::string_view value) = 0;
  // Returns when all is stored.
  virtual Status Finish() = 0;
};

// A statement that is expected to change so many rows may well change enough for a load.
inline constexpr double kLoadEstimateMin = 1000;

// What a load does with each of its keys.
enum class LoadKind : uint8_t { kInsert, kUpdate, kDelete };

struct BulkLoadRequest {
  TxnId txn;
  WriteSet* writes = nullptr;
  CommandId command = 1;  // No later command of the transaction has written.
  SpaceId space = 0;
  std::shared_ptr<const TableLayout> table;  // Null: the space is an index's.
  std::string first_key;
  MemoryTracker* memory = nullptr;  // Counts what waits for its place in a file.
  LoadKind kind = LoadKind::kInsert;
  // Without indexes and primary key, the rows may go into column segments alone (ADR 107).
  bool has_indexes = true;
  // Of an update: positions of the columns in which any row changes. Empty: not known.
  std::vector<uint32_t> changed_columns = {};
};

// What a StorageService is too if it takes loads. A load has few rows at a time in memory, and
// leaves a table with column segments.
//
// Thread safety: all calls, from any thread.
class BulkLoader {
 public:
  // False: everything has to pass a log that others follow, or the store has no files.
  virtual bool takes_loads() const = 0;
  // Null: an insert finds keys from `first_key` on. Then the rows go through the write set.
  // Requires: takes_loads(), and until the end of the transaction nobody else writes to the space.
  virtual Result<std::unique_ptr<BulkLoad>> BeginBulkLoad(const BulkLoadRequest& request) = 0;
  // Prepares a table for look-ups by an index: writes the rows that loads have put into column
  // segments alone to the row store. Readers see the same before and after, also after an error.
  virtual Status MaterializeRows(SpaceId table, const std::function<bool()>& stop) = 0;

 protected:
  ~BulkLoader() = default;
};

// Null: the storage takes none.
BulkLoader* FindBulkLoader(StorageService& storage);

}  // namespace helios::hidb
