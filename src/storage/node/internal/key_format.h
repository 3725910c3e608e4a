#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "common/base/codec.h"
#include "common/base/ids.h"
#include "storage/kv/kv_store.h"
#include "storage_api/outside_values.h"

namespace helios::storage {

// The key of a version of a row, an index entry or a value outside its row (docs/formats/kv.md):
//   space (4 bytes, big-endian) | shard (2 bytes, big-endian) | key | ~commit timestamp (8,
//   big-endian)
// so that a space is one range, and a key's versions lie together, newest first.
inline constexpr size_t kSpacePrefixBytes = 6;
inline constexpr uint16_t kOnlyShard = 0;

// Where the versions of a space lie.
inline kv::Family FamilyOf(hidb::SpaceId space) {
  return hidb::IsOutsideSpace(space) ? kv::Family::kToast : kv::Family::kRows;
}

inline std::string SpacePrefix(hidb::SpaceId space, uint16_t shard = kOnlyShard) {
  std::string prefix;
  AppendBigEndian<uint32_t>(&prefix, space);
  AppendBigEndian<uint16_t>(&prefix, shard);
  return prefix;
}

// The first key after all of the space's.
inline std::string SpaceEnd(hidb::SpaceId space) {
  std::string end;
  if (space == UINT32_MAX) return std::string(kSpacePrefixBytes, '\xff');
  AppendBigEndian<uint32_t>(&end, space + 1);
  return end;
}

inline void AppendVersion(std::string* key, Timestamp timestamp) {
  AppendBigEndian<uint64_t>(key, ~timestamp);
}

// A stored key taken apart. Requires: IsVersionKey(stored).
inline bool IsVersionKey(std::string_view stored) {
  return stored.size() >= kSpacePrefixBytes + kv::kVersionSuffixBytes;
}
inline std::string_view WithoutVersion(std::string_view stored) {
  return stored.substr(0, stored.size() - kv::kVersionSuffixBytes);
}
inline Timestamp VersionOf(std::string_view stored) {
  return ~LoadBigEndian<uint64_t>(stored.data() + stored.size() - kv::kVersionSuffixBytes);
}
inline hidb::SpaceId SpaceOf(std::string_view stored) {
  return LoadBigEndian<uint32_t>(stored.data());
}

// How a version came into the store: with its commit, or staged before it. A staged version may be
// rolled back. Until its file is rewritten, a compaction can then meet it without the entry that
// deletes it.
enum class Origin : uint8_t { kCommit, kStage };

// A stored value: one byte of bits, then the row or entry; a deletion has no present bit, and
// nothing else.
inline constexpr char kPresentBit = 1;
inline constexpr char kStagedBit = 2;

inline char VersionMark(bool present, Origin origin) {
  return static_cast<char>((present ? kPresentBit : 0) |
                           (origin == Origin::kStage ? kStagedBit : 0));
}
// `value` is absent for a deletion.
inline void EncodeVersionValue(std::optional<std::string_view> value, Origin origin,
                               std::string* out) {
  out->assign(1, VersionMark(value.has_value(), origin));
  if (value) out->append(*value);
}

inline bool IsDeletion(std::string_view stored) {
  return !stored.empty() && (stored[0] & kPresentBit) == 0;
}
inline bool IsStaged(std::string_view stored) {
  return !stored.empty() && (stored[0] & kStagedBit) != 0;
}

// Whether a present version of a table is a *stub*: nothing behind the first byte, because its row
// lies in a column segment. Whoever wants the row asks a StubReader; a decoder of rows refuses the
// empty value.
inline bool IsStub(std::string_view value) { return value.empty(); }

// What a stored value says: `present` false for a deletion. False for malformed bytes.
inline bool DecodeVersionValue(std::string_view stored, bool* present, std::string_view* value) {
  if (stored.empty() || (stored[0] & ~(kPresentBit | kStagedBit)) != 0) return false;
  *present = !IsDeletion(stored);
  if (!*present) return stored.size() == 1;
  *value = stored.substr(1);
  return true;
}

}  // namespace helios::storage
