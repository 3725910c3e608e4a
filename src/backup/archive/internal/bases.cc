#include "backup/archive/internal/bases.h"

#include <algorithm>

#include "common/base/canceled.h"
#include "storage/node/archiving/base_copy.h"

namespace helios::archive {

Result<Manifest> WriteParts(ArchiveStore& archive_store, storage::ArchiveQueue& queue,
                            int64_t era_us, const IsCanceled& is_canceled) {
  HELIOS_TRY(storage::BaseCopy copy, storage::BaseCopy::Begin(queue.store()));
  // The copy may lack old versions that were collected up to now. So it serves from now on.
  HELIOS_TRY(queue.Order({}));
  const storage::ArchiveState now = queue.state();
  if (copy.state().era_us != era_us || now.era_us != era_us ||
      now.mode != storage::QueueMode::kOpen) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("the queue for the archive has been full");
  }
  Manifest manifest{.time_us = now.complete_us,
                    .era_us = era_us,
                    .position = copy.state().last.position,
                    .chain = copy.state().last.chain,
                    .first_log = copy.state().object_number};
  while (!is_canceled()) {
    HELIOS_TRY(const std::string part, copy.NextPart());
    if (part.empty()) return manifest;
    // One that exists is from an attempt whose answer was lost: no other copy has this time.
    HELIOS_TRY(archive_store.Create(PartName(manifest.time_us, manifest.part_count), part));
    ++manifest.part_count;
    manifest.byte_count += part.size();
  }
  return Canceled();
}

Status RemoveStrayParts(ArchiveStore& archive_store, int64_t until_us,
                        const IsCanceled& is_canceled) {
  HELIOS_TRY(const std::vector<std::string> names, archive_store.store().List(kPartFolder, ""));
  HELIOS_TRY(const std::vector<uint64_t> bases, archive_store.ListNumbers(kBaseFolder));
  for (const std::string& name : names) {
    if (is_canceled()) return Canceled();
    const auto base = NumberOf(std::string_view(name).substr(0, name.find('-')));
    if (base.has_value() && static_cast<int64_t>(*base) <= until_us &&
        !std::ranges::binary_search(bases, *base)) {
      HELIOS_TRY(archive_store.store().Delete(name));
    }
  }
  return Status::Ok();
}

// Manifests go first, so no base copy is ever listed without what it needs.
Status RemoveExpired(ArchiveStore& archive_store, int64_t oldest_us,
                     const IsCanceled& is_canceled) {
  HELIOS_TRY(const std::vector<uint64_t> bases, archive_store.ListNumbers(kBaseFolder));
  size_t expired_count = 0;
  while (expired_count + 1 < bases.size() &&
         static_cast<int64_t>(bases[expired_count + 1]) <= oldest_us) {
    ++expired_count;
  }
  if (bases.empty()) return Status::Ok();
  const Result<Manifest> kept =
      archive_store.Read(BaseName(static_cast<int64_t>(bases[expired_count])), DecodeManifest);
  // Then the older ones are still of use. They go once a later copy is old enough.
  if (ArchiveStore::IsFlaw(kept.status())) return Status::Ok();
  HELIOS_TRY(kept.status());
  for (size_t index = 0; index < expired_count; ++index) {
    HELIOS_TRY(archive_store.store().Delete(BaseName(static_cast<int64_t>(bases[index]))));
  }
  HELIOS_TRY(RemoveStrayParts(archive_store, kept->time_us, is_canceled));
  HELIOS_TRY(const std::vector<std::string> names, archive_store.store().List(kLogFolder, ""));
  const std::string first_kept = LogName(kept->first_log);
  for (const std::string& name : names) {
    if (name >= first_kept) break;
    if (is_canceled()) return Canceled();
    HELIOS_TRY(archive_store.store().Delete(name));
  }
  return Status::Ok();
}

}  // namespace helios::archive
