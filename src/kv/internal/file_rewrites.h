// Compactions of chosen files, which give space back on a full disk. They run on the caller's
// thread and wait for no flush. One that fails, for lack of space too, leaves everything as it was.
//
// Thread safety: all calls, from any thread.
#pragma once

#include <rocksdb/db.h>

#include <functional>
#include <string>
#include <unordered_set>

#include "kv/kv_store.h"

namespace helios::kv {

// As KvStore::FilterFiles says.
void FilterEachFile(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, const KeyRangeView& range,
                    const std::function<bool()>& stop, std::unordered_set<std::string>* done);

// Merges the highest level's files of a deleted range into the next level that has files. The
// deletion thus meets the entries that DeleteFilesInRange leaves: those in level 0, and those that
// share a file with other keys. It does nothing while the family has entries in memory, which the
// deletion may be among. True: it has tried a compaction.
bool SinkDeletion(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, const KeyRangeView& range);

}  // namespace helios::kv
