#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage_api/storage_service.h"

namespace helios::hidb {

// One try at a backup of a cluster.
struct BackupAttempt {
  std::string directory;  // Absolute. All groups reach it by this path.
  std::string name;       // Random hexadecimal digits.
};

// The timestamp of a backup, and the catalog that a snapshot has there.
struct BackupMoment {
  Timestamp timestamp = 0;
  uint64_t catalog_version = 0;
  std::vector<CatalogRecord> catalog;
};

// What one group has written.
struct BackupPart {
  uint32_t number = 0;  // Among the parts of this group in the directory.
  uint64_t byte_count = 0;
  uint64_t new_byte_count = 0;  // Of files that its earlier parts do not have.
};

// What a group does for a backup of its cluster (docs/adr/0072-backups-of-a-cluster.md). The calls
// of an attempt come in the order of their declarations.
//
// Thread safety: all calls, from any thread. Errors: 55000 when the group does not hold the attempt
// any more, as after a restart. 0A000 from a server that is too old.
class BackupParts {
 public:
  // From now on the group erases nothing that is dropped. That ends with Write or End, or when no
  // call has come for a minute. 58P01: the group does not see the attempt in the directory.
  virtual Status Hold(const BackupAttempt& attempt) = 0;
  // Of group 0: chooses the timestamp, above all commits so far. Requires: all groups hold the
  // attempt, and the caller keeps an earlier snapshot until they have written their parts.
  virtual Result<BackupMoment> Mark(const BackupAttempt& attempt) = 0;
  // Writes all that a snapshot at `timestamp` needs of the group, and checks the copy. 55000: the
  // caller's snapshot was lost.
  virtual Result<BackupPart> Write(const BackupAttempt& attempt, Timestamp timestamp,
                                   const std::atomic<bool>& canceled) = 0;
  // Also without Hold. With `kept`, removes the parts of this group that have other numbers.
  virtual Status End(const BackupAttempt& attempt,
                     const std::optional<std::vector<uint32_t>>& kept) = 0;

 protected:
  ~BackupParts() = default;
};

}  // namespace helios::hidb
