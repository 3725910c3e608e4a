#include "storage_api/read_set.h"

#include <algorithm>
#include <utility>

namespace helios::hidb {
namespace {

constexpr size_t kEntriesMax = 4096;

bool Contains(const KeyRange& range, std::string_view key) {
  return key >= range.begin && (range.end.empty() || key < range.end);
}

}  // namespace

ReadSet::Space* ReadSet::Open(SpaceId id) {
  Space& space = spaces_[id];
  if (space.is_whole) return nullptr;
  if (space.keys.size() + space.ranges.size() < kEntriesMax) return &space;
  space = Space{.is_whole = true, .keys = {}, .ranges = {}};
  return nullptr;
}

void ReadSet::AddKey(SpaceId id, std::string_view key) {
  std::lock_guard lock(mutex_);
  Space* space = Open(id);
  if (space != nullptr && space->keys.find(key) == space->keys.end()) space->keys.emplace(key);
}

void ReadSet::AddRange(SpaceId id, const KeyRange& range) {
  std::lock_guard lock(mutex_);
  Space* space = Open(id);
  if (space == nullptr) return;
  if (range.begin.empty() && range.end.empty()) {
    *space = Space{.is_whole = true, .keys = {}, .ranges = {}};
    return;
  }
  const bool is_known = std::any_of(
      space->ranges.begin(), space->ranges.end(),
      [&](const KeyRange& known) { return known.begin == range.begin && known.end == range.end; });
  if (!is_known) space->ranges.push_back(range);
}

bool ReadSet::Covers(SpaceId id, std::string_view key) const {
  std::lock_guard lock(mutex_);
  const auto found = spaces_.find(id);
  if (found == spaces_.end()) return false;
  const Space& space = found->second;
  return space.is_whole || space.keys.find(key) != space.keys.end() ||
         std::any_of(space.ranges.begin(), space.ranges.end(),
                     [&](const KeyRange& range) { return Contains(range, key); });
}

std::vector<SpaceId> ReadSet::Spaces() const {
  std::vector<SpaceId> spaces;
  const std::lock_guard lock(mutex_);
  spaces.reserve(spaces_.size());
  for (const auto& [space, read] : spaces_) spaces.push_back(space);
  return spaces;
}

std::optional<std::vector<std::string>> ReadSet::KeysIn(SpaceId id) const {
  const std::lock_guard lock(mutex_);
  const auto found = spaces_.find(id);
  if (found == spaces_.end()) return std::vector<std::string>();
  const Space& space = found->second;
  if (space.is_whole || !space.ranges.empty()) return std::nullopt;
  return std::vector<std::string>(space.keys.begin(), space.keys.end());
}

bool ReadSet::empty() const {
  std::lock_guard lock(mutex_);
  return spaces_.empty();
}

void ReadSet::Encode(std::string* to) const {
  std::lock_guard lock(mutex_);
  AppendVarint(to, spaces_.size());
  for (const auto& [id, space] : spaces_) {
    AppendVarint(to, id);
    to->push_back(space.is_whole ? 1 : 0);
    AppendVarint(to, space.keys.size());
    for (const std::string& key : space.keys) AppendLengthPrefixed(to, key);
    AppendVarint(to, space.ranges.size());
    for (const KeyRange& range : space.ranges) {
      AppendLengthPrefixed(to, range.begin);
      AppendLengthPrefixed(to, range.end);
    }
  }
}

Status ReadSet::Decode(ByteReader* from) {
  std::map<SpaceId, Space> spaces;
  HELIOS_TRY(const uint64_t space_count, from->Varint());
  for (uint64_t i = 0; i < space_count; ++i) {
    HELIOS_TRY(const uint64_t id, from->Varint());
    Space& space = spaces[static_cast<SpaceId>(id)];
    HELIOS_TRY(const uint8_t is_whole, from->LittleEndian<uint8_t>());
    space.is_whole = is_whole != 0;
    HELIOS_TRY(const uint64_t key_count, from->Varint());
    for (uint64_t at = 0; at < key_count; ++at) {
      HELIOS_TRY(const std::string_view key, from->LengthPrefixed());
      space.keys.emplace(key);
    }
    HELIOS_TRY(const uint64_t range_count, from->Varint());
    for (uint64_t at = 0; at < range_count; ++at) {
      HELIOS_TRY(const std::string_view begin, from->LengthPrefixed());
      HELIOS_TRY(const std::string_view end, from->LengthPrefixed());
      space.ranges.push_back({std::string(begin), std::string(end)});
    }
  }
  std::lock_guard lock(mutex_);
  spaces_ = std::move(spaces);
  return Status::Ok();
}

}  // namespace helios::hidb
