#include "storage/kv/internal/rocksdb_backup.h"

#include <rocksdb/utilities/backup_engine.h>

#include <algorithm>
#include <memory>
#include <set>

#include "common/base/canceled.h"
#include "common/sys/files.h"
#include "storage/kv/backup_upkeep.h"
#include "storage/kv/encryption.h"
#include "storage/kv/internal/rocksdb_status.h"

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
  // The keys are written first.
  const auto is_own = [](const std::string& name) {
    return name.starts_with(sys::KeyRing::kFileName);
  };
  if (std::ranges::all_of(names, is_own)) return Status::Ok();
  return Error(ErrorCode::kConfigFileError)
      .Message("directory \"{}\" is not empty and holds no backups", directory)
      .Detail("It holds \"{}\".", names[0])
      .Hint("Name an empty directory, or one with earlier backups.");
}

// New backups would share the plain files of earlier ones.
Status RefusePlainBackups(const std::string& directory) {
  const bool has_keys = sys::PathExists(fmt::format("{}/{}", directory, sys::KeyRing::kFileName));
  if (has_keys || !sys::PathExists(directory + kMetaDirectory)) return Status::Ok();
  return Error(ErrorCode::kConfigFileError)
      .Message("directory \"{}\" holds backups that are not encrypted", directory)
      .Hint("Name an empty directory, and remove this one when it is no longer needed.");
}

// Reads and writes through `cipher`; null: plain files.
std::unique_ptr<rocksdb::Env> EnvOver(const std::shared_ptr<CipherFileSystem>& cipher) {
  if (cipher == nullptr) return rocksdb::NewCompositeEnv(rocksdb::FileSystem::Default());
  return rocksdb::NewCompositeEnv(cipher);
}
std::unique_ptr<rocksdb::Env> EnvWith(const std::shared_ptr<sys::KeyRing>& keys) {
  return EnvOver(keys == nullptr ? nullptr : std::make_shared<CipherFileSystem>(keys));
}

rocksdb::BackupEngineOptions EngineOptions(const std::string& directory, rocksdb::Env* env) {
  rocksdb::BackupEngineOptions options(directory, env);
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

struct BackupReader {
  std::unique_ptr<rocksdb::Env> env;
  std::unique_ptr<rocksdb::BackupEngineReadOnly> engine;
};

// `target_env` writes what is restored, and outlives the reader.
Result<BackupReader> OpenToRead(const std::string& directory, const Encryption* encryption,
                                rocksdb::Env* target_env) {
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(directory));
  if (std::ranges::find(names, "meta") == names.end()) return NoBackups(directory);
  HELIOS_TRY(const std::shared_ptr<sys::KeyRing> keys, LoadKeys(directory, encryption));
  BackupReader reader{.env = EnvWith(keys)};
  rocksdb::BackupEngineReadOnly* engine = nullptr;
  const rocksdb::Status status = rocksdb::BackupEngineReadOnly::Open(
      target_env, EngineOptions(directory, reader.env.get()), &engine);
  if (!status.ok()) return FromRocksDb(status, directory);
  reader.engine.reset(engine);
  return reader;
}

}  // namespace

Result<Backup> TakeBackup(rocksdb::DB* db, const BackupRequest& request,
                          const std::shared_ptr<CipherFileSystem>& cipher,
                          const Encryption* encryption) {
  HELIOS_TRY(RefuseForeignDirectory(request.directory));
  if (encryption != nullptr) HELIOS_TRY(RefusePlainBackups(request.directory));
  HELIOS_TRY(sys::CreateDirectory(request.directory));
  HELIOS_TRY(const std::shared_ptr<sys::KeyRing> keys, MakeKeys(request.directory, encryption));
  const std::unique_ptr<rocksdb::Env> store_env = EnvOver(cipher);
  const std::unique_ptr<rocksdb::Env> backup_env = EnvWith(keys);
  rocksdb::BackupEngine* opened = nullptr;
  rocksdb::Status status = rocksdb::BackupEngine::Open(
      store_env.get(), EngineOptions(request.directory, backup_env.get()), &opened);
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

Result<std::vector<Backup>> ListBackups(const std::string& directory,
                                        const Encryption* encryption) {
  HELIOS_TRY(const BackupReader reader, OpenToRead(directory, encryption, rocksdb::Env::Default()));
  return ListOf(*reader.engine);
}

Status VerifyBackup(const std::string& directory, uint32_t number, const Encryption* encryption) {
  HELIOS_TRY(const BackupReader reader, OpenToRead(directory, encryption, rocksdb::Env::Default()));
  const rocksdb::Status status = reader.engine->VerifyBackup(number, /*verify_with_checksum=*/true);
  return status.ok() ? Status::Ok() : FromRocksDb(status, directory);
}

Status KeepOnlyBackups(const std::string& directory, std::span<const uint32_t> kept,
                       const Encryption* encryption) {
  if (!sys::PathExists(directory + kMetaDirectory)) return Status::Ok();
  HELIOS_TRY(const std::shared_ptr<sys::KeyRing> keys, LoadKeys(directory, encryption));
  const std::unique_ptr<rocksdb::Env> env = EnvWith(keys);
  rocksdb::BackupEngine* opened = nullptr;
  rocksdb::Status status = rocksdb::BackupEngine::Open(
      rocksdb::Env::Default(), EngineOptions(directory, env.get()), &opened);
  if (!status.ok()) return FromRocksDb(status, directory);
  const std::unique_ptr<rocksdb::BackupEngine> engine(opened);
  std::vector<rocksdb::BackupID> numbers;
  engine->GetCorruptedBackups(&numbers);
  for (const Backup& backup : ListOf(*engine)) numbers.push_back(backup.number);
  for (const rocksdb::BackupID number : numbers) {
    const bool is_kept = std::ranges::find(kept, number) != kept.end();
    if (status.ok() && !is_kept) status = engine->DeleteBackup(number);
  }
  if (status.ok()) status = engine->GarbageCollect();
  return status.ok() ? Status::Ok() : FromRocksDb(status, directory);
}

Result<Backup> RestoreBackup(const std::string& directory, uint32_t number,
                             const std::string& target, const Encryption* encryption) {
  const auto keys = encryption == nullptr ? nullptr : sys::KeyRing::Make(target);
  const std::unique_ptr<rocksdb::Env> target_env = EnvWith(keys);
  HELIOS_TRY(const BackupReader reader, OpenToRead(directory, encryption, target_env.get()));
  const std::vector<Backup> backups = ListOf(*reader.engine);
  if (backups.empty()) return NoBackups(directory);
  const auto found =
      number == 0 ? std::prev(backups.end()) : std::ranges::find(backups, number, &Backup::number);
  if (found == backups.end()) {
    return Error(ErrorCode::kConfigFileError)
        .Message("directory \"{}\" has no backup {}", directory, number)
        .Detail("It has {} to {}.", backups.front().number, backups.back().number);
  }
  HELIOS_TRY(sys::CreateDirectory(target));
  const rocksdb::Status status = reader.engine->RestoreDBFromBackup(found->number, target, target);
  if (!status.ok()) return FromRocksDb(status, directory);
  // Only now: RocksDB empties the directory first.
  if (keys != nullptr) HELIOS_TRY(keys->Store(encryption->master_keys()));
  return *found;
}

}  // namespace helios::kv
