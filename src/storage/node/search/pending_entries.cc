#include "storage/node/search/pending_entries.h"

#include <algorithm>
#include <optional>
#include <utility>

namespace helios::storage::search {

void PendingEntries::Add(const EntryVersion& entry, size_t value_bytes) {
  const auto row = rows_.try_emplace(entry.key).first;
  std::vector<Version>& versions = row->second;
  const auto place = std::ranges::lower_bound(versions, entry.version, {}, &Version::timestamp);
  if (place != versions.end() && place->timestamp == entry.version) return;
  versions.insert(place, {entry.version, value_bytes});
  count_ += value_bytes > 0 ? 1 : 0;
  value_bytes_ += value_bytes;
  Trim(row);
}

void PendingEntries::DropValue(Version& version) {
  count_ -= version.value_bytes > 0 ? 1 : 0;
  value_bytes_ -= std::exchange(version.value_bytes, 0);
  version.loaded = nullptr;
}

void PendingEntries::Trim(Rows::iterator row) {
  std::vector<Version>& versions = row->second;
  versions.erase(versions.begin(), std::ranges::find_if(versions, [](const Version& version) {
                   return version.value_bytes > 0;
                 }));
  if (versions.empty()) rows_.erase(row);
}

void PendingEntries::Undo(Timestamp version) {
  for (auto next = rows_.begin(); next != rows_.end();) {
    const auto row = next++;
    const auto undone = std::ranges::find(row->second, version, &Version::timestamp);
    if (undone == row->second.end()) continue;
    DropValue(*undone);
    row->second.erase(undone);
    Trim(row);
  }
}

std::vector<EntryVersion> PendingEntries::List() const {
  std::vector<EntryVersion> entries;
  for (const auto& [key, versions] : rows_) {
    for (const Version& version : versions) {
      if (version.value_bytes > 0) entries.push_back({key, version.timestamp});
    }
  }
  return entries;
}

void PendingEntries::Describe(const EntryVersion& entry, uint32_t ordinal,
                              const std::function<bool(Timestamp)>& is_final,
                              Visibility* visibility) const {
  const auto row = rows_.find(entry.key);
  if (row == rows_.end()) return visibility->NoteDead(ordinal);
  auto version = std::ranges::find(row->second, entry.version, &Version::timestamp);
  if (version == row->second.end()) return visibility->NoteDead(ordinal);
  visibility->NoteCreated(ordinal, entry.version);
  while (++version != row->second.end()) {
    visibility->NoteEnded(ordinal, version->timestamp);
    if (is_final(version->timestamp)) return visibility->Seal(ordinal);
  }
}

void PendingEntries::Remove(const EntryVersion& entry) {
  const auto row = rows_.find(entry.key);
  if (row == rows_.end()) return;
  const auto version = std::ranges::find(row->second, entry.version, &Version::timestamp);
  if (version != row->second.end()) DropValue(*version);
  Trim(row);
}

Result<std::vector<std::shared_ptr<const LooseEntry>>> PendingEntries::SeenFrom(
    const ReadPoint& read_point, kv::KvStore& store, hidb::SpaceId space) {
  std::vector<std::shared_ptr<const LooseEntry>> entries;
  std::optional<StoredEntries> stored;
  for (auto& [key, versions] : rows_) {
    const auto seen = std::find_if(versions.rbegin(), versions.rend(), [&](const Version& version) {
      return read_point.Sees(version.timestamp);
    });
    if (seen == versions.rend() || seen->value_bytes == 0) continue;
    if (seen->loaded == nullptr) {
      if (!stored.has_value()) stored.emplace(store, space, nullptr);
      HELIOS_TRY(const auto value, stored->Find({key, seen->timestamp}));
      if (!value.has_value()) continue;
      seen->loaded = std::make_shared<LooseEntry>(LooseEntry{key, std::string(*value)});
    }
    entries.push_back(seen->loaded);
  }
  return entries;
}

Timestamp PendingEntries::oldest() const {
  Timestamp oldest = kTimestampMax;
  for (const auto& [key, versions] : rows_) oldest = std::min(oldest, versions.front().timestamp);
  return oldest;
}

}  // namespace helios::storage::search
