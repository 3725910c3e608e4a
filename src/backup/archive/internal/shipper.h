#pragma once

#include <cstdint>
#include <string>

#include "backup/archive/internal/archive_store.h"
#include "backup/archive/internal/objects.h"
#include "common/base/status.h"
#include "storage/node/archiving/archive_queue.h"

namespace helios::archive {

// Moves records from the queue into the log of the archive.
//
// The objects of the log have consecutive numbers, and the store makes each of them only once. So
// of two servers with the same past, one gets the next number. The other one finds records there
// that are not in its queue, and writes nothing more.
//
// Thread safety: none. Errors: F0000 if the archive is not this server's to write, or its store is
// unfit. Others may pass; the next call begins by looking at the archive again.
class Shipper {
 public:
  // What it refers to outlives it.
  Shipper(ArchiveStore& archive_store, storage::ArchiveQueue& queue, uint64_t queue_bytes_max)
      : archive_store_(archive_store), queue_(queue), queue_bytes_max_(queue_bytes_max) {}

  // Makes the archive, or finds its end. On return the queue is open, or full.
  Status Connect();
  // Whether the data have had this archive before.
  bool knows_archive() const;

  enum class Extent : uint8_t {
    kQueued,  // The records that the queue has now.
    kNow,     // Also the word that nothing more has happened up to now.
    kFinal,   // The same, in an object that stays when another era follows.
  };
  Status Ship(Extent extent);

  // As far as this shipper has written; number 0: nothing yet.
  const Progress& progress() const { return progress_; }
  uint64_t object_count() const { return object_count_; }
  // How often an era has ended while the archive was in use.
  uint64_t gap_count() const { return gap_count_; }
  // The object that was written, or tried, last.
  const std::string& last_name() const { return last_name_; }

 private:
  Status Claim();
  Status FindEnd();
  Status Adopt(uint64_t number);
  Status BeginEra(std::string_view reason);
  Status ShipConnected(Extent extent);
  Status ShipObject(const storage::ArchiveState& goal);
  Status WriteEnd(const storage::ArchiveState& goal);
  Status Foreign(std::string_view detail) const;

  ArchiveStore& archive_store_;
  storage::ArchiveQueue& queue_;
  const uint64_t queue_bytes_max_;
  bool is_connected_ = false;
  Progress progress_;
  uint64_t object_count_ = 0;
  uint64_t gap_count_ = 0;
  uint64_t unreclaimed_bytes_ = 0;
  std::string last_name_;
};

}  // namespace helios::archive
