// The state of the queue for the archive, and the steps that change it. Each step adds its writes
// to a batch and depends on nothing but its arguments. So the members of a group, which take the
// same steps, have the same queue. docs/formats/archive.md has the bytes.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "storage/kv/kv_store.h"

namespace helios::storage {

// The place behind one record of the queue.
struct ArchiveMark {
  uint64_t position = 0;    // Counts the records.
  uint64_t chain = 0;       // A hash of all records of the era up to here.
  uint64_t byte_total = 0;  // Of all records up to here.
  int64_t time_us = 0;      // Of the record, since 1970. It rises from record to record.
};

enum class QueueMode : uint8_t {
  kOff,   // The queue is empty, and takes nothing.
  kOpen,  // It takes every record.
  kFull,  // It has left out a record, and takes none until the next era.
};

// An *era* is a stretch of time in which the queue has taken every record.
struct ArchiveState {
  uint64_t history = 0;  // The random name that these data share with their archive; 0: none.
  uint64_t place = 0;    // A hash of where that archive was found last; 0: nowhere yet.
  int64_t era_us = 0;    // When the era began, which is also its name.
  QueueMode mode = QueueMode::kOff;
  uint64_t bytes_max = 0;
  uint64_t object_number = 0;  // Of the newest object of the archive's log that is known as ours.
  ArchiveMark taken;           // Up to here the archive has the records, and the queue has not.
  ArchiveMark last;
  int64_t complete_us = 0;  // All records of the era up to this time lie at or before `last`.
  int64_t oldest_us = 0;    // No record in the queue is older. It is not stored.

  uint64_t queued_bytes() const {
    return mode == QueueMode::kOff ? 0 : last.byte_total - taken.byte_total;
  }
};

// What the archiver asks of the queue. Zeros change nothing, but each order moves `complete_us`.
struct ArchiveOrder {
  uint64_t history = 0;  // A new archive: the queue is switched off, and forgets the old one.
  uint64_t place = 0;
  uint64_t bytes_max = 0;
  bool begins_era = false;  // What the queue holds is dropped.
  // The archive has this object, which ends at `taken`.
  uint64_t object_number = 0;
  ArchiveMark taken = {};
};

// The chain behind a record. Requires: the record ends in its checksum.
uint64_t ChainAfter(uint64_t chain, int64_t time_us, std::string_view record);

// Queues a record, if the queue is open and has room.
void QueueRecord(std::string_view record, int64_t now_us, ArchiveState* state,
                 kv::WriteBatch* batch);
void FollowOrder(const ArchiveOrder& order, int64_t now_us, ArchiveState* state,
                 kv::WriteBatch* batch);
// For a write that passes by the queue: switches it off, with a warning if it was on.
void EndQueue(ArchiveState* state, kv::WriteBatch* batch);
// Removes all that tells of an archive, for data that begin a history of their own.
void ForgetArchive(kv::WriteBatch* batch);

// Reads the state through an iterator over the family `raft`. XX001: it is damaged.
Result<ArchiveState> ReadArchiveState(kv::Iterator& family);
// No key of the record at `position` is lower, and all keys of earlier records are.
std::string QueueKey(uint64_t position);
// False: it is no key of a queued record.
bool DecodeQueueKey(std::string_view key, ArchiveMark* mark);

// What the leader of a group adds to each record: the time and, for an order, the order.
struct ArchiveStamp {
  int64_t now_us = 0;
  bool has_order = false;
  ArchiveOrder order = {};
};
std::string EncodeStamp(const ArchiveStamp& stamp);
Result<ArchiveStamp> DecodeStamp(std::string_view bytes);

}  // namespace helios::storage
