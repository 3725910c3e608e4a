#pragma once

#include <functional>
#include <set>
#include <span>

#include "storage/kv/kv_store.h"
#include "storage/node/record.h"
#include "storage_api/layout.h"

namespace helios::storage {

// Stores the large runs of staged versions in a record of the shared log as table files, which pass
// by the store's log and memtables. Returns their spaces: the caller stores all other operations.
// What fails here is left to the caller too.
//
// Files are durable at once, before the record counts as applied. That is harmless: the versions
// are staged, and a member that crashes applies the record again.
//
// The record is the last of `unstored`. Those before it are not in the store yet either.
std::set<hidb::SpaceId> StoreAsFiles(std::span<const Record> unstored, kv::KvStore& store);

// Calls StoreAsFiles, and adds all other operations of that record to `batch`. `skips` may be
// empty. It is asked about each operation on the family `local`, and true leaves the operation out.
Status StoreOrAdd(std::span<const Record> unstored, kv::KvStore& store, kv::WriteBatch* batch,
                  const std::function<bool(const Operation&)>& skips);

}  // namespace helios::storage
