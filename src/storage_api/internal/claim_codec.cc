#include "storage_api/internal/claim_codec.h"

#include <utility>

#include "common/types/codec/key_codec.h"
#include "storage_api/internal/lock_codec.h"
#include "storage_api/internal/value_codec.h"

namespace helios::hidb {

void EncodeClaims(const RowLockRequest& lock, std::span<const KeyClaim> claims,
                  const ReadView& view, messages::ClaimKeysRequest* out) {
  EncodeRowLocks(lock, out->mutable_lock());
  std::vector<std::vector<KeyRange>> ranges(claims.size());
  std::vector<WatchedRanges> watched;
  for (size_t i = 0; i < claims.size(); ++i) {
    const KeyClaim& claim = claims[i];
    messages::ClaimKeysRequest::Claim* const to = out->add_claims();
    to->set_space(claim.space);
    for (const std::string& key : claim.keys) to->add_keys(key);
    to->set_has_rows(claim.table != nullptr);
    to->set_only_locks(claim.only_locks);
    if (claim.only_locks || view.writes == nullptr) continue;
    for (const std::string& key : claim.keys) ranges[i].push_back({key, KeyPrefixEnd(key)});
    watched.push_back({claim.space, ranges[i]});
  }
  EncodeView(view, watched, out->mutable_view());
}

Status ReceivedClaims::Decode(const messages::ClaimKeysRequest& from) {
  HELIOS_TRY(view_.Decode(from.view()));
  keys_.reserve(static_cast<size_t>(from.claims_size()));
  for (const messages::ClaimKeysRequest::Claim& claim : from.claims()) {
    if (static_cast<size_t>(claim.keys_size()) > kVectorRowsMax) return Malformed("request");
    const auto& keys = keys_.emplace_back(claim.keys().begin(), claim.keys().end());
    std::shared_ptr<TableLayout> table;
    if (claim.has_rows()) {
      table = std::make_shared<TableLayout>();
      table->space = claim.space();
    }
    claims_.push_back({claim.space(), std::move(table), keys, claim.only_locks()});
  }
  return Status::Ok();
}

void EncodeTaken(const TakenKeys& taken, messages::TakenKeys* out) {
  out->set_claim(static_cast<uint32_t>(taken.claim));
  out->mutable_keys()->Add(taken.keys.begin(), taken.keys.end());
}

Result<TakenKeys> DecodeTaken(const messages::TakenKeys& taken, std::span<const KeyClaim> claims) {
  const size_t key_count = taken.claim() < claims.size() ? claims[taken.claim()].keys.size() : 0;
  if (taken.claim() > claims.size() || static_cast<size_t>(taken.keys_size()) != key_count) {
    return Malformed("answer");
  }
  return TakenKeys{taken.claim(), {taken.keys().begin(), taken.keys().end()}};
}

}  // namespace helios::hidb
