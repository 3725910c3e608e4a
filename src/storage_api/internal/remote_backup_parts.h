#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <vector>

#include "storage_api/backup_parts.h"
#include "storage_api/internal/requester.h"

namespace helios::hidb {

// What the group of a RemoteStorage does for backups.
class RemoteBackupParts final : public BackupParts {
 public:
  explicit RemoteBackupParts(Requester& requester) : requester_(requester) {}

  Status Hold(const BackupAttempt& attempt) override;
  Result<BackupMoment> Mark(const BackupAttempt& attempt) override;
  Result<BackupPart> Write(const BackupAttempt& attempt, Timestamp timestamp,
                           const std::atomic<bool>& canceled) override;
  Status End(const BackupAttempt& attempt,
             const std::optional<std::vector<uint32_t>>& kept) override;

 private:
  Result<messages::Request> NewRequest();

  Requester& requester_;
};

}  // namespace helios::hidb
