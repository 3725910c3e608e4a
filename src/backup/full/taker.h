// Takes a backup of a cluster while it serves (docs/adr/0072-backups-of-a-cluster.md).
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "backup/full/manifest.h"
#include "common/base/status.h"
#include "storage_api/groups.h"

namespace helios::backup {

struct TakeRequest {
  // Absolute, and the same directory for all servers. Empty, absent, or with backups of a cluster.
  std::string directory;
  uint32_t keep_count = 0;            // Older backups than the newest so many go. 0: all stay.
  std::function<bool()> is_canceled;  // Asked now and then; may be empty.
};

struct Taken {
  Manifest manifest;
  Status pruning;  // Why files of other backups could not be removed. The next backup tries again.
};

// Has group 0, and each group with tables, write its part. After an error, the directory lists the
// same backups as before. F0000: it holds something else. 55006: another backup is being taken
// there. Others as of hidb::BackupParts and hidb::Groups.
Result<Taken> TakeBackup(hidb::Groups& groups, const TakeRequest& request);

}  // namespace helios::backup
