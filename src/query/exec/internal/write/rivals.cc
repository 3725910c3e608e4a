#include "query/exec/internal/write/rivals.h"

#include <limits>
#include <utility>

#include "common/types/codec/key_codec.h"

namespace helios::exec {

size_t Rivals::Add(hidb::SpaceId space, std::vector<std::string> keys) {
  keys_.push_back({space, std::move(keys)});
  return keys_.size() - 1;
}

Status Rivals::Find() {
  std::vector<hidb::KeySearch> searches;
  std::vector<std::optional<std::string>*> places;
  for (Keys& keys : keys_) {
    keys.stored.resize(keys.by_row.size());
    for (size_t row = 0; row < keys.by_row.size(); ++row) {
      const std::string& key = keys.by_row[row];
      if (key.empty()) continue;
      searches.push_back({keys.space, {key, KeyPrefixEnd(key)}});
      places.push_back(&keys.stored[row]);
    }
  }
  if (searches.empty()) return Status::Ok();
  HELIOS_TRY(std::vector<std::optional<std::string>> found,
             query_.context.storage->FindFirst(searches, query_.NewestView()));
  for (size_t i = 0; i < places.size(); ++i) *places[i] = std::move(found[i]);
  return Status::Ok();
}

bool Rivals::IsTaken(size_t number, size_t row, std::string_view own) const {
  const Keys& keys = keys_[number];
  const std::string& key = keys.by_row[row];
  const std::optional<std::string>& stored = keys.stored[row];
  const hidb::WriteSet::Own written = query_.context.writes->Capture();
  bool is_given_up = false;
  for (const hidb::WriteSet::Write& write : written.buffer->Range(
           keys.space, key, KeyPrefixEnd(key), /*reverse=*/false,
           /*count_max=*/std::numeric_limits<size_t>::max(), query_.context.write_command() + 1)) {
    if (write.key == own) continue;
    if (write.value.has_value()) return true;
    is_given_up |= stored == write.key;
  }
  return stored.has_value() && *stored != own && !is_given_up;
}

}  // namespace helios::exec
