#include "storage/node/search/stored_entries.h"

#include <algorithm>
#include <vector>

#include "storage/node/internal/key_format.h"

namespace helios::storage::search {

StoredEntries::StoredEntries(kv::KvStore& store, hidb::SpaceId space,
                             std::shared_ptr<const StagedStates> staged, Timestamp newer_than)
    : prefix_(SpacePrefix(space)),
      staged_(std::move(staged)),
      newer_than_(newer_than),
      iterator_(store.NewIterator(FamilyOf(space), {.lower = prefix_,
                                                    .upper = SpaceEnd(space),
                                                    .fill_cache = false,
                                                    .newer_than = newer_than})) {}

bool StoredEntries::IsUndone(Timestamp version) const {
  if (staged_ == nullptr) return false;
  const auto state = staged_->find(version);
  return state != staged_->end() && state->second.committed == 0 && state->second.txn == TxnId();
}

Result<std::string_view> StoredEntries::CurrentValue() const {
  bool is_present = false;
  std::string_view value;
  if (DecodeVersionValue(iterator_->value(), &is_present, &value)) return value;
  return Error(ErrorCode::kIndexCorrupted)
      .Message("index {} has a malformed entry", SpaceOf(prefix_))
      .Hint("Rebuild the index with REINDEX.");
}

Result<std::optional<std::string_view>> StoredEntries::Find(const EntryVersion& entry) {
  if (IsUndone(entry.version)) return std::optional<std::string_view>();
  std::string key = prefix_ + entry.key;
  AppendVersion(&key, entry.version);
  const auto is_there = [&] { return iterator_->Valid() && iterator_->key() == key; };
  if (iterator_->Valid()) iterator_->Next();
  if (!is_there()) iterator_->Seek(key);
  HELIOS_TRY(iterator_->status());
  if (!is_there()) return std::optional<std::string_view>();
  HELIOS_TRY(const std::string_view value, CurrentValue());
  return std::optional(value);
}

Status StoredEntries::ForEachKey(Timestamp watermark, const Visit& visit) {
  const auto current_key = [this] {
    return WithoutVersion(iterator_->key()).substr(kSpacePrefixBytes);
  };
  std::vector<Version> versions;
  for (iterator_->SeekToFirst(); iterator_->Valid(); versions.clear()) {
    const std::string key(current_key());
    for (; iterator_->Valid() && current_key() == key; iterator_->Next()) {
      const Timestamp version = VersionOf(iterator_->key());
      const bool is_hidden = !versions.empty() && versions.back().timestamp <= watermark;
      if (is_hidden || version <= newer_than_ || IsUndone(version)) continue;
      HELIOS_TRY(const std::string_view value, CurrentValue());
      versions.push_back({version, std::string(value)});
    }
    std::ranges::reverse(versions);
    HELIOS_TRY(visit(key, versions));
  }
  return iterator_->status();
}

}  // namespace helios::storage::search
