#pragma once

#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "storage/kv/kv_store.h"
#include "storage/node/archiving/archive_state.h"

namespace helios::storage {

// All keys and values of a store at one moment, in parts, while others write. A part is a record
// (storage/node/record.h) that puts ascending keys of one family.
//
// Thread safety: none. Lifetime: shorter than the store, whose present files stay on disk
// meanwhile.
class BaseCopy {
 public:
  // 0A000 for a store in memory.
  static Result<BaseCopy> Begin(kv::KvStore& store);

  // Of that moment: the copy has the effect of all records up to `last`.
  const ArchiveState& state() const { return state_; }
  // Empty: there are no more.
  Result<std::string> NextPart();

 private:
  BaseCopy() = default;

  std::vector<std::unique_ptr<kv::Iterator>> families_;  // The last one is being read.
  ArchiveState state_;
};

}  // namespace helios::storage
