#pragma once

#include <rocksdb/db.h>

#include "storage/kv/backup.h"
#include "storage/kv/internal/cipher_file_system.h"

namespace helios::kv {

// Copies the store as it is at one moment of the call, while it is read and written. Files that an
// earlier backup has are not copied again; all are read back and compared. An encrypted store,
// whose files `cipher` reads, is encrypted anew, with data keys of the directory of backups. For a
// plain one the last two are null.
Result<Backup> TakeBackup(rocksdb::DB* db, const BackupRequest& request,
                          const std::shared_ptr<CipherFileSystem>& cipher,
                          const Encryption* encryption);

}  // namespace helios::kv
