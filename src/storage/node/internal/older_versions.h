// The build of an index deletes versions with all that is older. Its record names only those that
// the leader has not collected yet. A follower may have more, which would show again.
#pragma once

#include <span>

#include "storage/kv/kv_store.h"
#include "storage/node/record.h"

namespace helios::storage {

// Where the last of the records deletes a version that was never staged, this adds the deletion of
// all older versions of its key: those in the store, and those that the other records are about to
// put there.
Status DeleteOlderVersions(std::span<const Record> unstored, kv::KvStore& store,
                           kv::WriteBatch* batch);

}  // namespace helios::storage
