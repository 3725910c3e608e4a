#include "kv/internal/rocksdb_backup.h"

#include <rocksdb/utilities/backup_engine.h>

#include <algorithm>
#include <memory>
#include <set>

#include "base/canceled.h"
#include "kv/internal/rocksdb_status.h"
#include "sys/files.h"

namespace helios::kv {
namespace {

// What RocksDB's engine makes in a directory of backups.
constexpr const char* kMetaDirectory = "/meta";

Status NoBackups(const std::string& directory) {
  return Error(ErrorCode::kConfigFileError)
      .Message("directory \"{}\" holds no backups", directory)
      .Hint("heliosdb backup makes them in an empty directory.");
}

// Adding to somebody else's files would mix the two for good.
Status RefuseForeignDirectory(const std::string& directory) {
  if (!sys::PathExists(directory) || sys::PathExists(directory + kMetaDirectory)) {
    return Status::Ok();
  }
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(directory));
  if (names.empty()) return Status::Ok();
  return Error(ErrorCode::kConfigFileError)
      .Message("directory \"{}\" is not empty and holds no backups", directory)
      .Detail("It holds \"{}\".", names[0])
      .Hint("Name an empty directory, or one with earlier backups.");
}

rocksdb::BackupEngineOptions EngineOptions(const std::string& directory) {
  rocksdb::BackupEngineOptions options(directory);
  options.share_files_with_checksum = true;
  return options;
}

std::vector<Backup> Describe(const std::vector<rocksdb::BackupInfo>& infos) {
  std::vector<Backup> backups;
  std::set<std::string> known;
  for (const rocksdb::BackupInfo& info : infos) {
    Backup backup{.number = info.backup_id,
                  .taken_at_s = info.timestamp,
                  .byte_count = info.size,
                  .new_byte_count = 0,
                  .note = info.app_metadata};
    for (const rocksdb::BackupFileInfo& file : info.file_details) {
      if (known.insert(file.relative_filename).second) backup.new_byte_count += file.size;
    }
    backups.push_back(std::move(backup));
  }
  return backups;
}

template <typename Engine>
std::vector<Backup> ListOf(const Engine& engine) {
  std::vector<rocksdb::BackupInfo> infos;
  engine.GetBackupInfo(&infos, /*include_file_details=*/true);
  std::ranges::sort(infos, {}, &rocksdb::BackupInfo::backup_id);
  return Describe(infos);
}

Result<std::unique_ptr<rocksdb::BackupEngineReadOnly>> OpenToRead(const std::string& directory) {
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(directory));
  if (std::ranges::find(names, "meta") == names.end()) return NoBackups(directory);
  rocksdb::BackupEngineReadOnly* engine = nullptr;
  const rocksdb::Status status = rocksdb::BackupEngineReadOnly::Open(
      rocksdb::Env::Default(), EngineOptions(directory), &engine);
  if (!status.ok()) return FromRocksDb(status, directory);
  return std::unique_ptr<rocksdb::BackupEngineReadOnly>(engine);
}

}  // namespace

Result<Backup> TakeBackup(rocksdb::DB* db, const BackupRequest& request) {
  HELIOS_TRY(RefuseForeignDirectory(request.directory));
  HELIOS_TRY(sys::CreateDirectory(request.directory));
  rocksdb::BackupEngine* opened = nullptr;
  rocksdb::Status status = rocksdb::BackupEngine::Open(rocksdb::Env::Default(),
                                                       EngineOptions(request.directory), &opened);
  if (!status.ok()) return FromRocksDb(status, request.directory);
  const std::unique_ptr<rocksdb::BackupEngine> engine(opened);
  const auto is_canceled = [&request] {
    return request.is_canceled != nullptr && request.is_canceled();
  };
  rocksdb::CreateBackupOptions options;
  // Else the logs, which change all the time, would be copied anew with each backup.
  options.flush_before_backup = true;
  options.progress_callback = [&] {
    if (is_canceled()) engine->StopBackup();
  };
  rocksdb::BackupID number = 0;
  status = engine->CreateNewBackupWithMetadata(options, db, request.note, &number);
  if (is_canceled()) {
    engine->GarbageCollect().PermitUncheckedError();
    return Canceled();
  }
  if (status.ok()) status = engine->VerifyBackup(number, /*verify_with_checksum=*/true);
  if (!status.ok()) return FromRocksDb(status, request.directory);
  const Backup taken = ListOf(*engine).back();
  if (request.keep_count > 0) {
    status = engine->PurgeOldBackups(request.keep_count);
    if (!status.ok()) return FromRocksDb(status, request.directory);
  }
  return taken;
}

Result<std::vector<Backup>> ListBackups(const std::string& directory, const Encryption*) {
  HELIOS_TRY(const auto engine, OpenToRead(directory));
  return ListOf(*engine);
}

Result<Backup> RestoreBackup(const std::string& directory, uint32_t number,
                             const std::string& target, const Encryption*) {
  HELIOS_TRY(const auto engine, OpenToRead(directory));
  const std::vector<Backup> backups = ListOf(*engine);
  if (backups.empty()) return NoBackups(directory);
  const auto found =
      number == 0 ? std::prev(backups.end()) : std::ranges::find(backups, number, &Backup::number);
  if (found == backups.end()) {
    return Error(ErrorCode::kConfigFileError)
        .Message("directory \"{}\" has no backup {}", directory, number)
        .Detail("It has {} to {}.", backups.front().number, backups.back().number);
  }
  HELIOS_TRY(sys::CreateDirectory(target));
  const rocksdb::Status status = engine->RestoreDBFromBackup(found->number, target, target);
  if (!status.ok()) return FromRocksDb(status, directory);
  return *found;
}

}  // namespace helios::kv
