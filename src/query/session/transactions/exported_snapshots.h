#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <mutex>
#include <string>

#include "common/base/status.h"
#include "common/sys/mutex.h"
#include "storage_api/storage_service.h"

namespace helios::compute {

// Snapshots that transactions offer to others by a name: parallel dumps read one state through many
// sessions. A name is good for as long as some transaction keeps the snapshot.
//
// Thread safety: all calls, from any thread.
class ExportedSnapshots {
 public:
  std::string Export(int32_t process_id, Oid database,
                     const std::shared_ptr<hidb::SnapshotLease>& lease);
  // 22023: no transaction keeps a snapshot of this name. 0A000: one of another database does.
  Result<std::shared_ptr<hidb::SnapshotLease>> Find(const std::string& name, Oid database);

  // The process that a name is of; 0: it is no such name.
  static int32_t ExporterOf(const std::string& name);

  // Whether others may still ask for this one.
  bool IsExported(const std::shared_ptr<hidb::SnapshotLease>& lease);

 private:
  struct Exported {
    Oid database;
    std::weak_ptr<hidb::SnapshotLease> lease;
  };
  sys::Mutex mutex_;
  uint32_t next_number_ = 1;
  std::map<std::string, Exported> snapshots_;
};

}  // namespace helios::compute
