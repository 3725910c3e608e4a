#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "common/base/status.h"

namespace helios::kv {

class Encryption;

// One of the backups that a directory holds. They share the files that they have in common.
struct Backup {
  uint32_t number = 0;          // Rises from 1.
  int64_t taken_at_s = 0;       // Since 1970.
  uint64_t byte_count = 0;      // Of all its files, shared ones included.
  uint64_t new_byte_count = 0;  // Of files that the backups before it do not have.
  std::string note;             // What the taker said.
};

struct BackupRequest {
  std::string directory;  // Empty, absent, or with earlier backups.
  std::string note;
  // How many backups to keep: once this one is complete, older ones are removed. 0: all stay.
  uint32_t keep_count = 0;
  std::function<bool()> is_canceled;  // Asked now and then; may be empty.
};

// The backups in a directory, oldest first. 58P01: there is no such directory; F0000: it holds no
// backups, or `encryption` lacks their master key.
Result<std::vector<Backup>> ListBackups(const std::string& directory,
                                        const Encryption* encryption = nullptr);

// Writes the files of a backup into `target`, which the call makes, and compares their checksums.
// Number 0 is the newest. XX001: a file of the backup is damaged. After an error `target` holds
// rubbish. With `encryption` the files are encrypted, with data keys of their own.
Result<Backup> RestoreBackup(const std::string& directory, uint32_t number,
                             const std::string& target, const Encryption* encryption = nullptr);

}  // namespace helios::kv
