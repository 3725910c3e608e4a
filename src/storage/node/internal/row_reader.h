#pragma once

#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/kv/kv_store.h"
#include "storage/node/internal/highest_keys.h"
#include "storage/node/internal/read_point.h"
#include "storage/node/internal/row_cache.h"
#include "storage/node/segments/stub_reader.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// Looks up single keys of one space as a ReadView shows them.
//
// Thread safety: none. Lifetime: shorter than the store's and the read point's.
class RowReader {
 public:
  struct Sources {
    kv::KvStore& store;
    RowCache* cache;            // Where to look first, and to keep what is found.
    HighestKeys* highest_keys;  // Asked before, when most keys will not be there. Null: not asked.
    // Where rows lie of which the store has stubs. Null: nobody looks at the values found.
    const SegmentStore* segments;
    MemoryTracker* memory = nullptr;  // Counts what is held of segments. Null: nobody does.
  };
  RowReader(Sources sources, hidb::SpaceId space, const ReadPoint& read_point,
            const hidb::ReadView& view);

  // Whether the key is visible; `value` is valid until the next call.
  Result<bool> Find(std::string_view key, std::string_view* value);

 private:
  Result<bool> FindInStore(std::string_view* value);

  kv::KvStore& store_;
  RowCache* const cache_;  // May be null.
  HighestKeys* const highest_keys_;
  const hidb::SpaceId space_;
  const ReadPoint& read_point_;
  const hidb::WriteSet::Buffer* const writes_;
  const hidb::CommandId before_command_;
  std::unique_ptr<kv::Iterator> iterator_;  // Made when first needed.
  std::string seek_key_;
  std::string cached_;
  StubReader stubs_;
  hidb::WriteSet::Write own_;
};

// The timestamp of the newest committed version of each key, deletions included; 0 if there is
// none. Another's staged versions do not count until they are committed. Requires: the keys' locks
// are held, so that no commit to them is under way. A result up to `snapshot` may be too low.
Result<std::vector<Timestamp>> NewestCommitted(kv::KvStore& store, RowCache& cache,
                                               hidb::SpaceId space,
                                               std::span<const std::string> keys,
                                               const StagedRegistry& staged, Timestamp snapshot);

}  // namespace helios::storage
