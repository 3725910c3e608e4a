#pragma once

#include <functional>
#include <memory>
#include <string>

#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "storage/kv/kv_store.h"
#include "storage/kv/open.h"
#include "storage/node/data_directory.h"

namespace helios::sys {
class KeyRing;
}  // namespace helios::sys

namespace helios::storage {

struct DataStoreOptions {
  std::string directory;  // Empty: in memory; nothing survives the object.
  size_t memory_bytes = 256 << 20;
  uint64_t reserved_disk_bytes = 64 << 20;
  sys::FaultPlan* faults = nullptr;             // For tests.
  kv::DurabilityTracker* durability = nullptr;  // For tests.
  std::shared_ptr<kv::Encryption> encryption;   // Null: files are plain.
};

// A file in a data directory that was restored from a backup, until its store is first opened. The
// data begin a history of their own then, which the archive of the original must not get.
inline constexpr const char* kRestoredName = "/RESTORED";
// A file in any restored data directory, until a server has cut the ties of the original: its slots
// and subscriptions.
inline constexpr const char* kCopyName = "/RESTORED_COPY";

// The store of a data directory. It is opened once and serves one node after the other, because a
// server opens a new node whenever its part in the group changes.
//
// Thread safety: all calls, from any thread. Lifetime: longer than the node on it.
class DataStore {
 public:
  static Result<std::unique_ptr<DataStore>> Open(const DataStoreOptions& options);
  // Over a store that somebody else has made, in memory: a simulation's.
  static std::unique_ptr<DataStore> Over(std::unique_ptr<kv::KvStore> store);
  ~DataStore();

  kv::KvStore& store() { return *store_; }
  // Whether the directory was made by this call. False in memory.
  bool is_new() const { return directory_ != nullptr && directory_->is_new(); }
  const std::string& directory() const { return path_; }
  // For the files of vector indexes. Null: they are plain.
  const sys::KeyRing* keys() const { return keys_.get(); }
  // Whether somebody has made a database in it.
  Result<bool> HasCatalog() const;
  // For data that have lost their newest commits: new row ids begin far behind all known ones,
  // because compute nodes still hold some that were handed out later.
  Status SkipRowIds();
  // Sets the filter that compactions use from now on. Empty: they drop nothing.
  void SetCompactionFilter(kv::CompactionFilterFactory filter);

 private:
  DataStore() = default;

  std::string path_;
  std::unique_ptr<DataDirectory> directory_;
  // Compactions ask for a filter at any time.
  struct Filter {
    sys::Mutex mutex;
    kv::CompactionFilterFactory factory HELIOS_GUARDED_BY(mutex);
  };
  const std::shared_ptr<Filter> filter_ = std::make_shared<Filter>();
  std::unique_ptr<kv::KvStore> store_;
  std::shared_ptr<sys::KeyRing> keys_;  // Shared with the store.
};

}  // namespace helios::storage
