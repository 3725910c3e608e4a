#include "storage/node/backup.h"

#include <algorithm>

#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "storage/kv/encryption.h"
#include "storage/node/data_directory.h"
#include "storage/node/data_store.h"

namespace helios::storage {

std::string BackupNote() { return FormatText(kDataFormatVersion); }

Status MakeEmptyDirectory(const std::string& path) {
  HELIOS_TRY(sys::MakeDirectories(path));
  HELIOS_TRY(std::vector<std::string> names, sys::ListDirectory(path));
  std::erase(names, "lost+found");  // A new volume has it.
  if (names.empty()) return Status::Ok();
  return Error(ErrorCode::kConfigFileError)
      .Message("directory \"{}\" is not empty", path)
      .Detail("It holds \"{}\".", names[0])
      .Hint("Name an empty directory, or one that does not exist yet; what is there stays.");
}

Result<kv::Backup> RestoreDataDirectory(const std::string& backups, uint32_t number,
                                        const std::string& path, const kv::Encryption* encryption) {
  HELIOS_TRY(kv::LoadKeys(backups, encryption).status());  // Before anything is made.
  HELIOS_TRY(MakeEmptyDirectory(path));
  HELIOS_TRY(const kv::Backup restored,
             kv::RestoreBackup(backups, number, path + "/kv", encryption));
  HELIOS_TRY(sys::WriteFileAtomically(path + kRestoredName, ""));
  HELIOS_TRY(sys::WriteFileAtomically(path + kCopyName, ""));
  // Written last: without it no server takes the directory for a whole one.
  HELIOS_TRY(sys::WriteFileAtomically(path + "/FORMAT", restored.note));
  HELIOS_TRY(CheckFormat(path));
  return restored;
}

}  // namespace helios::storage
