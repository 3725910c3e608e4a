#pragma once

#include <rocksdb/db.h>

#include <memory>
#include <span>
#include <vector>

#include "storage/kv/internal/cipher_file_system.h"
#include "storage/kv/internal/compaction_env.h"
#include "storage/kv/internal/space_budget.h"
#include "storage/kv/internal/table_sizes.h"
#include "storage/kv/internal/watched_file_system.h"
#include "storage/kv/open.h"

namespace helios::kv {

// How RocksDB is tuned. The parts of it that outlive the options are shared with the store.
struct TunedOptions {
  std::shared_ptr<CipherFileSystem> cipher;  // Below the watched one. Null: files are plain.
  std::unique_ptr<CompactionEnv> env;
  std::shared_ptr<rocksdb::Cache> cache;
  std::shared_ptr<rocksdb::WriteBufferManager> memtables;
  std::shared_ptr<SpaceBudget> budget;
  std::shared_ptr<FileSystemWatch> watch;
  std::shared_ptr<LogInventory> logs;
  std::shared_ptr<TableSizes> tables;
  std::shared_ptr<rocksdb::Statistics> statistics;
  rocksdb::DBOptions db;
  std::vector<rocksdb::ColumnFamilyDescriptor> families;  // The default one, then ours.
};
// `keys`: null for a plain store.
TunedOptions TuneRocksDb(const RocksDbOptions& options, std::shared_ptr<sys::KeyRing> keys);

// Whether compactions are so far from slowing writers down that they may take their time.
bool CompactionsHaveTime(rocksdb::DB& db, std::span<rocksdb::ColumnFamilyHandle* const> families);

}  // namespace helios::kv
