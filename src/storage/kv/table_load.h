#pragma once

#include <memory>
#include <string_view>

#include "common/base/status.h"
#include "storage/kv/kv_store.h"

namespace helios::kv {

// Many new entries on their way into a store as table files of their own. They pass neither the log
// nor the memtables, and are compacted less.
//
// Thread safety: none. Lifetime: shorter than its store. Without Finish, nothing of it is left.
class TableLoad {
 public:
  virtual ~TableLoad() = default;

  // The next entries come into a new file. A file takes its place in the store by its first and
  // last key, so keys that lie far apart belong into different ones.
  virtual Status BeginFile(Family family) = 0;
  // Requires: a file has begun; in it, and from file to file of a family, the keys ascend. 53100
  // when the disk is full; that may also show only in a later call.
  virtual Status Put(std::string_view key, std::string_view value) = 0;
  // Adds all entries to the store at once. They are durable on return, also before earlier writes
  // that were not synced. False: others write among the same keys, and nothing has been added.
  virtual Result<bool> Finish() = 0;
};

// What a store is too if it takes table files.
//
// Thread safety: all calls, from any thread.
class TableLoader {
 public:
  virtual std::unique_ptr<TableLoad> BeginLoad() = 0;

 protected:
  ~TableLoader() = default;
};

}  // namespace helios::kv
