#include "storage_api/storage_service.h"

#include <utility>

namespace helios::hidb {

Result<std::vector<std::optional<std::string>>> StorageService::FindFirst(
    std::span<const KeySearch> searches, const ReadView& view) {
  std::vector<std::optional<std::string>> keys(searches.size());
  for (size_t i = 0; i < searches.size(); ++i) {
    std::string key;
    HELIOS_TRY(const bool exists, Exists(searches[i].space, searches[i].range, view, &key));
    if (exists) keys[i] = std::move(key);
  }
  return keys;
}

}  // namespace helios::hidb
