#pragma once

#include <rocksdb/db.h>

#include <memory>
#include <string>

#include "storage/kv/checkpointer.h"

namespace helios::kv {

// As Checkpointer::MakeCheckpoint. `keys`: those of the store, or null.
Result<Checkpoint> MakeCheckpoint(rocksdb::DB& db, std::shared_ptr<sys::KeyRing> keys,
                                  const std::string& directory);

}  // namespace helios::kv
