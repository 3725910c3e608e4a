// Compactions of chosen files, which give space back on a full disk. They run on the caller's
// thread and wait for no flush. One that fails, for lack of space too, leaves everything as it was.
//
// Thread safety: all calls, from any thread.
#pragma once

#include <rocksdb/db.h>

#include <functional>
#include <string>
#include <unordered_set>

#include "storage/kv/kv_store.h"

namespace helios::kv {

// As KvStore::FilterFiles says.
void FilterEachFile(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, const KeyRangeView& range,
                    const std::function<bool()>& stop, std::unordered_set<std::string>* done);

// Merges one file that holds range deletions into the next level that has files. The deletions thus
// meet the entries that DeleteFilesInRange leaves: those in level 0, and those that share a file
// with other keys. `turn` chooses the file, so that one which never finds room holds up no other.
void SinkDeletions(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, size_t turn);

}  // namespace helios::kv
