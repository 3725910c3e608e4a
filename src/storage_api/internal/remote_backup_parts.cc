#include "storage_api/internal/remote_backup_parts.h"

#include <memory>

#include "storage_api/internal/state_codec.h"

namespace helios::hidb {
namespace {

constexpr uint32_t kBackupsSinceVersion = 3;

void EncodeAttempt(const BackupAttempt& attempt, messages::BackupAttempt* to) {
  to->set_directory(attempt.directory);
  to->set_name(attempt.name);
}

}  // namespace

Result<messages::Request> RemoteBackupParts::NewRequest() {
  messages::Request request = requester_.NewRequest();
  if (request.version() >= kBackupsSinceVersion) return request;
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("backups of a cluster are not supported by a server of group {}", request.group())
      .Detail("It speaks version {} of the protocol.", request.version())
      .Hint("Update all servers first, or use pg_dump.");
}

Status RemoteBackupParts::Hold(const BackupAttempt& attempt) {
  HELIOS_TRY(messages::Request request, NewRequest());
  EncodeAttempt(attempt, request.mutable_hold_backup());
  return requester_.Ask(request).status();
}

Result<BackupMoment> RemoteBackupParts::Mark(const BackupAttempt& attempt) {
  HELIOS_TRY(messages::Request request, NewRequest());
  EncodeAttempt(attempt, request.mutable_mark_backup());
  HELIOS_TRY(const std::unique_ptr<AnswerReader> answers, requester_.Send(request));
  BackupMoment moment;
  while (!answers->has_ended()) {
    HELIOS_TRY(const messages::Answer answer, answers->Next());
    for (const messages::CatalogRecord& record : answer.catalog().records()) {
      moment.catalog.push_back(DecodeRecord(record));
    }
    moment.timestamp = answer.backup_moment().timestamp();
    moment.catalog_version = answer.backup_moment().catalog_version();
  }
  if (moment.timestamp == 0) return MissingResult();
  return moment;
}

Result<BackupPart> RemoteBackupParts::Write(const BackupAttempt& attempt, Timestamp timestamp,
                                            const std::atomic<bool>& canceled) {
  HELIOS_TRY(messages::Request request, NewRequest());
  EncodeAttempt(attempt, request.mutable_write_backup()->mutable_attempt());
  request.mutable_write_backup()->set_timestamp(timestamp);
  HELIOS_TRY(const messages::Answer answer, requester_.Ask(request, &canceled));
  const messages::BackupPart& part = answer.backup_part();
  if (part.number() == 0) return MissingResult();
  return BackupPart{part.number(), part.byte_count(), part.new_byte_count()};
}

Status RemoteBackupParts::End(const BackupAttempt& attempt,
                              const std::optional<std::vector<uint32_t>>& kept) {
  HELIOS_TRY(messages::Request request, NewRequest());
  messages::EndBackupRequest* const to = request.mutable_end_backup();
  EncodeAttempt(attempt, to->mutable_attempt());
  to->set_prunes(kept.has_value());
  if (kept.has_value()) to->mutable_kept()->Add(kept->begin(), kept->end());
  return requester_.Ask(request).status();
}

}  // namespace helios::hidb
