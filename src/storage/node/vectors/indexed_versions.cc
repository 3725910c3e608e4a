#include "storage/node/vectors/indexed_versions.h"

#include "common/base/check.h"
#include "common/base/codec.h"
#include "common/base/hash.h"

namespace helios::storage {

// Where the key is, or else a free slot for it.
size_t IndexedVersions::SlotOf(std::string_view key) const {
  const size_t mask = slots_.size() - 1;
  size_t free = slots_.size();
  for (size_t slot = HashBytes(key) & mask;; slot = (slot + 1) & mask) {
    const uint32_t ordinal = slots_[slot];
    if (ordinal == kNone) return free == slots_.size() ? slot : free;
    if (ordinal == kTombstone) {
      if (free == slots_.size()) free = slot;
    } else if (versions_[ordinal].key == key) {
      return slot;
    }
  }
}

uint32_t IndexedVersions::Find(std::string_view key) const {
  const uint32_t ordinal = slots_[SlotOf(key)];
  return ordinal == kTombstone ? kNone : ordinal;
}

void IndexedVersions::Add(uint32_t ordinal, std::string_view key, Timestamp created) {
  HELIOS_CHECK(!key.empty());
  if (ordinal >= versions_.size()) versions_.resize(ordinal + 1);
  HELIOS_CHECK(versions_[ordinal].key.empty());
  if (used_slots_ * 2 >= slots_.size()) Grow();
  const size_t slot = SlotOf(key);
  const uint32_t previous = slots_[slot] == kTombstone ? kNone : slots_[slot];
  if (slots_[slot] == kNone) ++used_slots_;
  versions_[ordinal] = {std::string(key), created, 0, previous};
  slots_[slot] = ordinal;
  ++count_;
}

uint32_t IndexedVersions::Undo(uint32_t ordinal) {
  const Version& undone = versions_[ordinal];
  const uint32_t previous = undone.previous;
  if (previous == kNone || versions_[previous].key != undone.key ||
      versions_[previous].ended != undone.created) {
    return kNone;
  }
  versions_[previous].ended = undone.ended;
  if (undone.ended != 0) return kNone;
  MakeNewest(previous);
  return previous;
}

void IndexedVersions::Restore(uint32_t ordinal) {
  const Version& restored = versions_[ordinal];
  Timestamp replaced = 0;
  // Each one is older than the one before: an ordinal may stand for another version by now.
  for (uint32_t later = Find(restored.key); later != kNone; later = versions_[later].previous) {
    const Version& version = versions_[later];
    if (version.key != restored.key || version.created <= restored.created) break;
    if (replaced != 0 && version.created >= replaced) break;
    replaced = version.created;
  }
  if (replaced == 0) return MakeNewest(ordinal);
  versions_[ordinal].ended = replaced;
}

void IndexedVersions::MakeNewest(uint32_t ordinal) {
  versions_[ordinal].ended = 0;
  const size_t slot = SlotOf(versions_[ordinal].key);
  if (slots_[slot] == kNone) ++used_slots_;
  slots_[slot] = ordinal;
}

void IndexedVersions::Remove(uint32_t ordinal) {
  HELIOS_CHECK(!versions_[ordinal].key.empty());
  const size_t slot = SlotOf(versions_[ordinal].key);
  // A newer version of the row keeps its place.
  if (slots_[slot] == ordinal) slots_[slot] = kTombstone;
  versions_[ordinal] = {};
  --count_;
}

void IndexedVersions::Grow() {
  std::vector<uint32_t> old = std::move(slots_);
  size_t live = 0;
  for (const uint32_t ordinal : old) live += ordinal < kTombstone ? 1 : 0;
  size_t size = 64;
  while (size < live * 4) size *= 2;
  slots_.assign(size, kNone);
  used_slots_ = live;
  for (const uint32_t ordinal : old) {
    if (ordinal < kTombstone) slots_[SlotOf(versions_[ordinal].key)] = ordinal;
  }
}

std::string IndexedVersions::Serialize() const {
  std::string bytes;
  AppendLittleEndian(&bytes, end());
  for (const Version& version : versions_) {
    AppendLengthPrefixed(&bytes, version.key);
    if (!version.key.empty()) AppendLittleEndian(&bytes, version.created);
  }
  return bytes;
}

Result<IndexedVersions> IndexedVersions::Deserialize(std::string_view bytes) {
  IndexedVersions versions;
  ByteReader reader(bytes);
  HELIOS_TRY(const uint32_t count, reader.LittleEndian<uint32_t>());
  for (uint32_t ordinal = 0; ordinal < count; ++ordinal) {
    HELIOS_TRY(const std::string_view key, reader.LengthPrefixed());
    if (key.empty()) continue;
    HELIOS_TRY(const Timestamp created, reader.LittleEndian<uint64_t>());
    versions.Add(ordinal, key, created);
  }
  return versions;
}

size_t IndexedVersions::memory_bytes() const {
  return versions_.capacity() * sizeof(Version) + slots_.capacity() * sizeof(uint32_t);
}

}  // namespace helios::storage
