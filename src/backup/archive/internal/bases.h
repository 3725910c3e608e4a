// Base copies on their way into an archive, and out of it when they are old.
#pragma once

#include <cstdint>

#include "backup/archive/internal/archive_store.h"
#include "backup/archive/internal/objects.h"
#include "common/base/status.h"
#include "storage/node/archiving/archive_queue.h"

namespace helios::archive {

// Copies the data as they are now, and returns the manifest that would make the parts a base copy.
// 55000: the queue is not in this era, or is full. Requires: the log has an object of the era.
Result<Manifest> WriteParts(ArchiveStore& archive_store, storage::ArchiveQueue& queue,
                            int64_t era_us, const IsCanceled& is_canceled);

// Removes the parts that no manifest names, of copies that began up to `until_us`. A later one may
// be under way at the next leader.
Status RemoveStrayParts(ArchiveStore& archive_store, int64_t until_us,
                        const IsCanceled& is_canceled);

// Removes what no restore to `oldest_us` or later needs.
Status RemoveExpired(ArchiveStore& archive_store, int64_t oldest_us, const IsCanceled& is_canceled);

}  // namespace helios::archive
