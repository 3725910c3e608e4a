#pragma once

#include <algorithm>
#include <optional>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "common/types/codec/key_codec.h"
#include "storage_api/storage_service.h"

namespace helios::hidb {

// StorageService::ClaimKeys by the other calls of the same storage, which locks and looks claim by
// claim. A template, so that a storage in this process calls itself without detours.
template <typename Storage>
class ClaimsInTurn {
 public:
  ClaimsInTurn(Storage& storage, const ReadView& view) : storage_(storage), view_(view) {}

  Result<TakenKeys> Run(RowLockRequest lock, std::span<const KeyClaim> claims) {
    TakenKeys taken;
    for (; taken.claim < claims.size(); ++taken.claim) {
      const KeyClaim& claim = claims[taken.claim];
      if (claim.keys.empty()) continue;
      lock.space = claim.space;
      lock.keys = claim.keys;
      if (!lock.is_covered) HELIOS_TRY(storage_.LockRows(lock).status());
      if (claim.only_locks) continue;
      HELIOS_TRY(const bool may_be_taken, MayBeTaken(claim));
      if (!may_be_taken) continue;
      HELIOS_TRY(claim.table != nullptr ? FindRows(claim, &taken.keys)
                                        : FindEntries(claim, &taken.keys));
      if (std::ranges::find(taken.keys, true) != taken.keys.end()) return taken;
    }
    taken.keys.clear();
    return taken;
  }

 private:
  // Whether anything lies between the smallest and the largest of several keys. Loads mostly come
  // in key order behind what is there: one look spares one for each row.
  Result<bool> MayBeTaken(const KeyClaim& claim) {
    if (claim.keys.size() < 4) return true;
    const auto [low, high] = std::ranges::minmax_element(claim.keys);
    return storage_.Exists(claim.space, {*low, KeyPrefixEnd(*high)}, view_, nullptr);
  }

  Status FindRows(const KeyClaim& claim, std::vector<bool>* taken) {
    GetRequest request;
    request.table = claim.table;
    request.row_keys.assign(claim.keys.begin(), claim.keys.end());
    request.view = view_;
    Chunk rows;
    return storage_.Get(request, &rows, taken);
  }

  Status FindEntries(const KeyClaim& claim, std::vector<bool>* taken) {
    if (claim.keys.size() == 1) {
      const KeyRange range{claim.keys[0], KeyPrefixEnd(claim.keys[0])};
      HELIOS_TRY(const bool exists, storage_.Exists(claim.space, range, view_, nullptr));
      taken->assign(1, exists);
      return Status::Ok();
    }
    std::vector<KeySearch> searches;
    for (const std::string& key : claim.keys) {
      searches.push_back({claim.space, {key, KeyPrefixEnd(key)}});
    }
    HELIOS_TRY(const std::vector<std::optional<std::string>> found,
               storage_.FindFirst(searches, view_));
    taken->clear();
    for (const std::optional<std::string>& key : found) taken->push_back(key.has_value());
    return Status::Ok();
  }

  Storage& storage_;
  const ReadView& view_;
};

}  // namespace helios::hidb
