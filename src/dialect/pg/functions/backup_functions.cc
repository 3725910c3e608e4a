// helios_backup(directory, keep): a copy of all data while they are in use.
// helios_archive_sync() and helios_archive_base(): the archive gets what it lacks, now.
// helios_rotate_key(): a new key for the data on disk.

#include "dialect/pg/functions/session_call.h"
#include "query/engine/statements/handlers.h"

namespace helios::compute {
namespace {

Status RotateDataKey(SessionCall& call) {
  if (!call.state.IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege).Message("must be superuser to rotate the key");
  }
  const auto& rotate = call.state.core().options.rotate_key;
  if (rotate == nullptr) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("the data of this server are not encrypted")
        .Hint("Start it with --encryption-key-file or --encryption-key-command.");
  }
  HELIOS_TRY(const std::string told, rotate());
  return call.ReturnText(told);
}

Status TakeBackup(SessionCall& call) {
  if (!call.state.IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege).Message("must be superuser to take a backup");
  }
  const auto& take = call.state.core().options.take_backup;
  if (take == nullptr) {
    return Error(ErrorCode::kFeatureNotSupported).Message("this server takes no backups");
  }
  const std::string directory = call.Text(0);
  if (!directory.starts_with('/')) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("\"{}\" is no absolute path", directory)
        .Hint("Name a directory of the server's machine from the root on.");
  }
  const int32_t keep_count = call.As<int32_t>(1);
  if (keep_count < 0) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("the number of backups to keep must not be negative");
  }
  const std::atomic<bool>& canceled = call.state.canceled();
  HELIOS_TRY(const std::string told,
             take({.directory = directory,
                   .keep_count = static_cast<uint32_t>(keep_count),
                   .is_canceled = [&canceled] { return canceled.load(); }}));
  return call.ReturnText(told);
}

template <bool kWithBase>
Status ArchiveNow(SessionCall& call) {
  if (!call.state.IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("must be superuser to write to the archive");
  }
  const auto& archive_now = call.state.core().options.archive_now;
  if (archive_now == nullptr) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("this server has no archive")
        .Hint("Start it with --archive.");
  }
  const std::atomic<bool>& canceled = call.state.canceled();
  HELIOS_TRY(const std::string until,
             archive_now(kWithBase, [&canceled] { return canceled.load(); }));
  return call.ReturnText(until);
}

}  // namespace

void AddBackupFunctions(SessionFunctionTable* table) {
  table->insert({{"helios_backup", TakeBackup},
                 {"helios_rotate_key", RotateDataKey},
                 {"helios_archive_sync", ArchiveNow<false>},
                 {"helios_archive_base", ArchiveNow<true>}});
}

}  // namespace helios::compute
