// Checks and removes single backups of a directory (backup.h).
#pragma once

#include <cstdint>
#include <span>
#include <string>

#include "common/base/status.h"

namespace helios::kv {

class Encryption;

// Reads all files of the backup, and compares their checksums. XX001: one is damaged or missing.
Status VerifyBackup(const std::string& directory, uint32_t number, const Encryption* encryption);

// Removes the backups with other numbers, what interrupted ones have left, and the files that only
// they need. Nothing if the directory has no backups. Requires: nobody else writes there.
Status KeepOnlyBackups(const std::string& directory, std::span<const uint32_t> kept,
                       const Encryption* encryption);

}  // namespace helios::kv
