// What storage does for backups of its cluster.
#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "common/base/canceled.h"
#include "storage_api/backup_parts.h"
#include "storage_api/groups.h"
#include "storage_api/internal/served_call.h"
#include "storage_api/internal/state_codec.h"

namespace helios::hidb {
namespace {

constexpr size_t kMarkedCatalogBytesMax = 1 << 20;  // In one answer.

BackupAttempt DecodeAttempt(const messages::BackupAttempt& from) {
  return {from.directory(), from.name()};
}

Status ServeMark(ServedCall& call, BackupParts& parts) {
  HELIOS_TRY(const BackupMoment moment, parts.Mark(DecodeAttempt(call.request.mark_backup())));
  messages::Answer some;
  size_t byte_count = 0;
  for (const CatalogRecord& record : moment.catalog) {
    EncodeRecord(record, some.mutable_catalog()->add_records());
    byte_count += record.key.size() + (record.value.has_value() ? record.value->size() : 0);
    if (byte_count < kMarkedCatalogBytesMax && &record != &moment.catalog.back()) continue;
    if (!call.answers.Write(some, /*is_last=*/false)) return Canceled();
    some.Clear();
    byte_count = 0;
  }
  call.last.mutable_backup_moment()->set_timestamp(moment.timestamp);
  call.last.mutable_backup_moment()->set_catalog_version(moment.catalog_version);
  return Status::Ok();
}

Status ServeWritePart(ServedCall& call, BackupParts& parts) {
  const messages::WriteBackupRequest& from = call.request.write_backup();
  HELIOS_TRY(const BackupPart part,
             parts.Write(DecodeAttempt(from.attempt()), from.timestamp(), *call.canceled));
  messages::BackupPart* const to = call.last.mutable_backup_part();
  to->set_number(part.number);
  to->set_byte_count(part.byte_count);
  to->set_new_byte_count(part.new_byte_count);
  return Status::Ok();
}

Status ServeEndBackup(ServedCall& call, BackupParts& parts) {
  const messages::EndBackupRequest& from = call.request.end_backup();
  std::optional<std::vector<uint32_t>> kept;
  if (from.prunes()) kept.emplace(from.kept().begin(), from.kept().end());
  return parts.End(DecodeAttempt(from.attempt()), kept);
}

}  // namespace

Status ServeBackup(ServedCall& call) {
  BackupParts* const parts = call.storage.across_groups().backup_parts();
  if (parts == nullptr) return UnknownCall();
  switch (call.request.call_case()) {
    case messages::Request::kHoldBackup:
      return parts->Hold(DecodeAttempt(call.request.hold_backup()));
    case messages::Request::kMarkBackup:
      return ServeMark(call, *parts);
    case messages::Request::kWriteBackup:
      return ServeWritePart(call, *parts);
    case messages::Request::kEndBackup:
      return ServeEndBackup(call, *parts);
    default:
      return UnknownCall();
  }
}

}  // namespace helios::hidb
