#pragma once

#include <rocksdb/write_buffer_manager.h>

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>

#include "common/base/status.h"

namespace helios::kv {

// Says how much of the device's free space may be used. Each memtable becomes a table file, so as
// much space as the memtables take must stay free. A flush that finds none holds up everything
// behind it.
//
// Thread safety: all calls, from any thread.
class SpaceBudget {
 public:
  // `reserved_bytes` stay free beside what memtables need; 0: nothing is refused.
  SpaceBudget(std::string directory, uint64_t reserved_bytes,
              std::shared_ptr<const rocksdb::WriteBufferManager> memtables)
      : directory_(std::move(directory)),
        reserved_bytes_(reserved_bytes),
        memtables_(std::move(memtables)) {}

  // Free bytes of the device that no memtable needs. Errors: those of the file system.
  Result<uint64_t> SpareBytes() const;
  // Whether this many bytes may be written to the log. Asks the device again only when much of the
  // space that it last reported may be used up.
  bool AdmitsWrite(uint64_t byte_count);
  // Whether a compaction may go on. It may be allowed half the reserve, for it will give space
  // back. Otherwise it ends well before writes are refused.
  bool AdmitsCompaction(bool may_use_reserve) const;

 private:
  const std::string directory_;
  const uint64_t reserved_bytes_;
  const std::shared_ptr<const rocksdb::WriteBufferManager> memtables_;
  std::atomic<int64_t> credit_bytes_{0};  // To be written before the device is looked at again.
};

}  // namespace helios::kv
