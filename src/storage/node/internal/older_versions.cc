#include "storage/node/internal/older_versions.h"

#include <map>
#include <vector>

#include "storage/node/internal/key_format.h"

namespace helios::storage {

Status DeleteOlderVersions(std::span<const Record> unstored, kv::KvStore& store,
                           kv::WriteBatch* batch) {
  if (unstored.back().timestamp() != 0) return Status::Ok();
  constexpr kv::Family kFamily = kv::Family::kRows;
  std::vector<std::string_view> deleted;
  HELIOS_TRY(unstored.back().ForEach([&deleted](const Operation& one) {
    if (one.kind == Operation::Kind::kDelete && one.family == kFamily && IsVersionKey(one.key))
      deleted.push_back(one.key);
  }));
  if (deleted.empty()) return Status::Ok();
  std::map<std::string_view, std::string_view> coming;
  for (const Record& record : unstored.first(unstored.size() - 1)) {
    HELIOS_TRY(record.ForEach([&coming](const Operation& one) {
      if (one.kind == Operation::Kind::kPut && one.family == kFamily) coming[one.key] = one.value;
    }));
  }
  for (const std::string_view version : deleted) {
    auto put = coming.lower_bound(version);
    const bool comes = put != coming.end() && put->first == version;
    kv::PinnedValue value;
    HELIOS_TRY(const bool is_stored, store.Get(kFamily, version, &value));
    // A staged version that was rolled back goes alone.
    if ((!comes && !is_stored) || IsStaged(comes ? put->second : value.view())) continue;
    const std::string_view key = WithoutVersion(version);
    for (; put != coming.end() && WithoutVersion(put->first) == key; ++put)
      batch->Delete(kFamily, put->first);
    const auto older = store.NewIterator(kFamily, {.one_key = true});
    for (older->Seek(version); older->Valid() && WithoutVersion(older->key()) == key;
         older->Next()) {
      batch->Delete(kFamily, older->key());
    }
    HELIOS_TRY(older->status());
  }
  return Status::Ok();
}

}  // namespace helios::storage
