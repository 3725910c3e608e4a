#include "storage/node/archiving/archive_state.h"

#include <algorithm>

#include "common/base/codec.h"
#include "common/base/hash.h"
#include "common/sys/log.h"

namespace helios::storage {
namespace {

constexpr kv::Family kQueueFamily = kv::Family::kRaft;
constexpr std::string_view kQueuePrefix = "q";
constexpr std::string_view kQueueEnd = "r";
constexpr std::string_view kQueueStateKey = "s";

void AppendMark(const ArchiveMark& mark, std::string* bytes) {
  AppendBigEndian<uint64_t>(bytes, mark.position);
  AppendBigEndian<uint64_t>(bytes, mark.chain);
  AppendBigEndian<uint64_t>(bytes, mark.byte_total);
  AppendBigEndian<int64_t>(bytes, mark.time_us);
}

Status ReadMark(ByteReader& reader, ArchiveMark* mark) {
  HELIOS_TRY(mark->position, reader.BigEndian<uint64_t>());
  HELIOS_TRY(mark->chain, reader.BigEndian<uint64_t>());
  HELIOS_TRY(mark->byte_total, reader.BigEndian<uint64_t>());
  HELIOS_TRY(mark->time_us, reader.BigEndian<int64_t>());
  return Status::Ok();
}

void StoreQueueState(const ArchiveState& state, kv::WriteBatch* batch) {
  std::string bytes(1, static_cast<char>(state.mode));
  for (const uint64_t number : {state.history, state.place, state.bytes_max, state.object_number}) {
    AppendBigEndian<uint64_t>(&bytes, number);
  }
  AppendBigEndian<int64_t>(&bytes, state.era_us);
  AppendBigEndian<int64_t>(&bytes, state.complete_us);
  AppendMark(state.taken, &bytes);
  AppendMark(state.last, &bytes);
  batch->Put(kQueueFamily, kQueueStateKey, bytes);
}

Result<ArchiveState> DecodeQueueState(std::string_view bytes) {
  ArchiveState state;
  ByteReader reader(bytes);
  HELIOS_TRY(const uint8_t mode, reader.BigEndian<uint8_t>());
  if (mode > static_cast<uint8_t>(QueueMode::kFull)) {
    return Error(ErrorCode::kDataCorrupted).Message("the queue for the archive is damaged");
  }
  state.mode = static_cast<QueueMode>(mode);
  for (uint64_t* number : {&state.history, &state.place, &state.bytes_max, &state.object_number}) {
    HELIOS_TRY(*number, reader.BigEndian<uint64_t>());
  }
  HELIOS_TRY(state.era_us, reader.BigEndian<int64_t>());
  HELIOS_TRY(state.complete_us, reader.BigEndian<int64_t>());
  HELIOS_TRY(ReadMark(reader, &state.taken));
  HELIOS_TRY(ReadMark(reader, &state.last));
  return state;
}

// Removes the records behind `taken` up to `mark`.
void DropQueued(const ArchiveMark& mark, ArchiveState* state, kv::WriteBatch* batch) {
  if (mark.position <= state->taken.position) return;
  batch->DeleteRange(kQueueFamily, QueueKey(state->taken.position + 1),
                     QueueKey(mark.position + 1));
  state->taken = mark;
  state->oldest_us = mark.time_us;
}

}  // namespace

std::string QueueKey(uint64_t position) {
  std::string key(kQueuePrefix);
  AppendBigEndian<uint64_t>(&key, position);
  return key;
}

bool DecodeQueueKey(std::string_view key, ArchiveMark* mark) {
  if (!key.starts_with(kQueuePrefix)) return false;
  ByteReader reader(key.substr(kQueuePrefix.size()));
  return ReadMark(reader, mark).ok();
}

uint64_t ChainAfter(uint64_t chain, int64_t time_us, std::string_view record) {
  HELIOS_CHECK(record.size() >= sizeof(uint32_t));
  const auto checksum =
      LoadLittleEndian<uint32_t>(record.data() + record.size() - sizeof(uint32_t));
  return HashCombine(HashCombine(chain, static_cast<uint64_t>(time_us)), checksum);
}

void QueueRecord(std::string_view record, int64_t now_us, ArchiveState* state,
                 kv::WriteBatch* batch) {
  if (state->mode != QueueMode::kOpen) return;
  if (state->queued_bytes() + record.size() > state->bytes_max) {
    state->mode = QueueMode::kFull;
    StoreQueueState(*state, batch);
    return;
  }
  // Also if the clock was set back: a restore takes a prefix of the records, by their times.
  const int64_t time_us = std::max(now_us, state->complete_us + 1);
  if (state->last.position == state->taken.position) state->oldest_us = time_us;
  state->last = {.position = state->last.position + 1,
                 .chain = ChainAfter(state->last.chain, time_us, record),
                 .byte_total = state->last.byte_total + record.size(),
                 .time_us = time_us};
  state->complete_us = time_us;
  std::string key(kQueuePrefix);
  key.reserve(kQueuePrefix.size() + sizeof(ArchiveMark));
  AppendMark(state->last, &key);
  batch->Put(kQueueFamily, key, record);
}

void FollowOrder(const ArchiveOrder& order, int64_t now_us, ArchiveState* state,
                 kv::WriteBatch* batch) {
  if (order.history != 0) {
    DropQueued(state->last, state, batch);
    state->history = order.history;
    state->place = 0;
    state->object_number = 0;
    state->mode = QueueMode::kOff;
  }
  if (order.place != 0) state->place = order.place;
  if (order.bytes_max != 0) state->bytes_max = order.bytes_max;
  if (order.object_number > state->object_number) {
    state->object_number = order.object_number;
    if (order.taken.position <= state->last.position) DropQueued(order.taken, state, batch);
  }
  if (order.begins_era) {
    DropQueued(state->last, state, batch);
    state->mode = QueueMode::kOpen;
    state->era_us = std::max(now_us, state->complete_us + 1);
    state->last.chain = static_cast<uint64_t>(state->era_us);
    state->last.time_us = state->era_us;
    state->taken = state->last;
  }
  if (state->mode == QueueMode::kOpen) {
    state->complete_us = std::max(now_us, state->complete_us + 1);
  }
  StoreQueueState(*state, batch);
}

void EndQueue(ArchiveState* state, kv::WriteBatch* batch) {
  if (state->mode == QueueMode::kOff) return;
  sys::Log(sys::LogLevel::kWarning,
           "the archive ends here: the server that writes has no archive in its configuration",
           {{"unarchived_bytes", state->queued_bytes()}});
  DropQueued(state->last, state, batch);
  state->mode = QueueMode::kOff;
  state->place = 0;
  StoreQueueState(*state, batch);
}

void ForgetArchive(kv::WriteBatch* batch) {
  batch->DeleteRange(kQueueFamily, kQueuePrefix, kQueueEnd);
  batch->Delete(kQueueFamily, kQueueStateKey);
}

Result<ArchiveState> ReadArchiveState(kv::Iterator& family) {
  family.Seek(kQueueStateKey);
  if (!family.Valid() || family.key() != kQueueStateKey) {
    HELIOS_TRY(family.status());
    return ArchiveState();
  }
  HELIOS_TRY(ArchiveState state, DecodeQueueState(family.value()));
  // Records come without a write of the state.
  ArchiveMark mark;
  family.Seek(QueueKey(state.taken.position + 1));
  if (family.Valid() && DecodeQueueKey(family.key(), &mark)) {
    state.oldest_us = mark.time_us;
    family.SeekForPrev(kQueueEnd);
    if (family.Valid() && DecodeQueueKey(family.key(), &mark)) state.last = mark;
    state.complete_us = std::max(state.complete_us, state.last.time_us);
  }
  HELIOS_TRY(family.status());
  return state;
}

std::string EncodeStamp(const ArchiveStamp& stamp) {
  std::string bytes;
  AppendBigEndian<int64_t>(&bytes, stamp.now_us);
  if (!stamp.has_order) return bytes;
  const ArchiveOrder& order = stamp.order;
  for (const uint64_t number : {order.history, order.place, order.bytes_max, order.object_number}) {
    AppendBigEndian<uint64_t>(&bytes, number);
  }
  AppendMark(order.taken, &bytes);
  bytes.push_back(order.begins_era ? 1 : 0);
  return bytes;
}

Result<ArchiveStamp> DecodeStamp(std::string_view bytes) {
  ArchiveStamp stamp;
  ByteReader reader(bytes);
  HELIOS_TRY(stamp.now_us, reader.BigEndian<int64_t>());
  stamp.has_order = !reader.empty();
  if (!stamp.has_order) return stamp;
  ArchiveOrder& order = stamp.order;
  for (uint64_t* number : {&order.history, &order.place, &order.bytes_max, &order.object_number}) {
    HELIOS_TRY(*number, reader.BigEndian<uint64_t>());
  }
  HELIOS_TRY(ReadMark(reader, &order.taken));
  HELIOS_TRY(const uint8_t begins_era, reader.BigEndian<uint8_t>());
  order.begins_era = begins_era != 0;
  return stamp;
}

}  // namespace helios::storage
