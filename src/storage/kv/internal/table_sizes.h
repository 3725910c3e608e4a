#pragma once

#include <rocksdb/table_properties.h>

#include <cstdint>
#include <string>
#include <unordered_map>

#include "common/base/check.h"
#include "common/sys/mutex.h"

namespace helios::kv {

// How much memory all blocks of the present table files would take. A cache that could hold more
// would fill up with blocks of removed files, because RocksDB keeps those until it needs the room.
//
// Thread safety: all calls, from any thread.
class TableSizes {
 public:
  // A file that is there already is not counted twice.
  void Add(const std::string& path, const rocksdb::TableProperties& table) {
    const uint64_t bytes =
        table.raw_key_size + table.raw_value_size + table.index_size + table.filter_size;
    const sys::MutexLock lock(mutex_);
    if (tables_.try_emplace(path, bytes).second) total_bytes_ += bytes;
  }
  void Remove(const std::string& path) {
    const sys::MutexLock lock(mutex_);
    const auto table = tables_.find(path);
    if (table == tables_.end()) return;
    HELIOS_CHECK(total_bytes_ >= table->second);
    total_bytes_ -= table->second;
    tables_.erase(table);
  }
  uint64_t total_bytes() const {
    const sys::MutexLock lock(mutex_);
    return total_bytes_;
  }

 private:
  mutable sys::Mutex mutex_;
  std::unordered_map<std::string, uint64_t> tables_ HELIOS_GUARDED_BY(mutex_);
  uint64_t total_bytes_ HELIOS_GUARDED_BY(mutex_) = 0;
};

}  // namespace helios::kv
