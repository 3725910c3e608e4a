#pragma once

#include <string>

#include "common/base/status.h"
#include "storage/kv/backup.h"

namespace helios::storage {

// What a backup of a data directory carries beside its files: the directory's format.
std::string BackupNote();

// Makes the directory that a restore fills. F0000: it exists, and is not empty.
Status MakeEmptyDirectory(const std::string& path);

// Makes a data directory at `path` from a backup; number 0 is the newest. F0000: `path` is not
// empty, or the backup was taken by a newer server. XX001: a file of the backup is damaged. With
// `encryption`, which an encrypted backup needs, the directory is encrypted.
Result<kv::Backup> RestoreDataDirectory(const std::string& backups, uint32_t number,
                                        const std::string& path,
                                        const kv::Encryption* encryption = nullptr);

}  // namespace helios::storage
