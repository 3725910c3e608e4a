#include "storage_api/internal/lock_codec.h"

#include <algorithm>
#include <array>
#include <limits>
#include <string_view>

#include "common/base/check.h"
#include "storage_api/internal/value_codec.h"

namespace helios::hidb {
namespace {

// As LockState names them: by TableLockMode.
constexpr std::array<std::string_view, 8> kModeNames = {
    "AccessShareLock", "RowShareLock",          "RowExclusiveLock", "ShareUpdateExclusiveLock",
    "ShareLock",       "ShareRowExclusiveLock", "ExclusiveLock",    "AccessExclusiveLock"};

void EncodeParty(const LockParty& party, messages::LockStates::Party* out) {
  out->set_transaction(party.txn.value());
  out->set_owner(party.owner);
}
LockParty DecodeParty(const messages::LockStates::Party& party) {
  return {TxnId(party.transaction()), party.owner()};
}

}  // namespace

void EncodeOptions(const LockOptions& options, messages::LockOptions* out) {
  out->set_wait(static_cast<uint32_t>(options.wait));
  out->set_timeout_us(static_cast<uint64_t>(options.timeout_us));
  out->set_relation(options.relation);
}

Result<LockOptions> DecodeOptions(const messages::LockOptions& options,
                                  const std::atomic<bool>* canceled) {
  LockOptions decoded;
  HELIOS_TRY(decoded.wait, ToEnum(options.wait(), LockWait::kSkipLocked));
  // It is added to the time of day.
  constexpr auto kTimeoutMax = static_cast<uint64_t>(std::numeric_limits<int64_t>::max() / 4);
  decoded.timeout_us = static_cast<int64_t>(std::min(options.timeout_us(), kTimeoutMax));
  decoded.relation = options.relation();
  decoded.canceled = canceled;
  return decoded;
}

void EncodeRowLocks(const RowLockRequest& request, messages::LockRowsRequest* out) {
  out->set_space(request.space);
  for (const std::string& key : request.keys) out->add_keys(key);
  out->set_mode(static_cast<uint32_t>(request.mode));
  EncodeOptions(request.options, out->mutable_options());
  out->set_snapshot(request.snapshot);
  out->set_is_covered(request.is_covered);
}

Result<RowLockRequest> DecodeRowLocks(const messages::LockRowsRequest& request, TxnId txn,
                                      std::span<const std::string> keys,
                                      const std::atomic<bool>* canceled) {
  RowLockRequest decoded;
  decoded.txn = txn;
  decoded.space = request.space();
  decoded.keys = keys;
  HELIOS_TRY(decoded.mode, ToEnum(request.mode(), RowLockMode::kUpdate));
  HELIOS_TRY(decoded.options, DecodeOptions(request.options(), canceled));
  decoded.snapshot = request.snapshot();
  decoded.is_covered = request.is_covered();
  return decoded;
}

void EncodeOutcomes(const std::vector<RowLockOutcome>& outcomes, messages::RowLockOutcomes* out) {
  for (const RowLockOutcome& outcome : outcomes) {
    out->add_skipped(outcome.skipped);
    out->add_changed(outcome.changed);
  }
}

Result<std::vector<RowLockOutcome>> DecodeOutcomes(const messages::RowLockOutcomes& outcomes,
                                                   size_t key_count) {
  const auto count = static_cast<int>(key_count);
  if (outcomes.skipped_size() != count || outcomes.changed_size() != count) {
    return Malformed("answer");
  }
  std::vector<RowLockOutcome> decoded;
  decoded.reserve(key_count);
  for (int i = 0; i < count; ++i) decoded.push_back({outcomes.skipped(i), outcomes.changed(i)});
  return decoded;
}

void EncodeLocks(const std::vector<LockState>& locks, messages::LockStates* out) {
  for (const LockState& lock : locks) {
    messages::LockStates::Lock* const to = out->add_locks();
    EncodeParty(lock.who, to->mutable_who());
    to->set_object(lock.object);
    const auto* const name = std::ranges::find(kModeNames, lock.mode);
    HELIOS_CHECK(name != kModeNames.end());
    to->set_mode(static_cast<uint32_t>(name - kModeNames.begin()));
    for (const LockParty& blocker : lock.blockers) EncodeParty(blocker, to->add_blockers());
  }
}

Result<std::vector<LockState>> DecodeLocks(const messages::LockStates& locks) {
  std::vector<LockState> decoded;
  for (const messages::LockStates::Lock& from : locks.locks()) {
    if (from.mode() >= kModeNames.size()) return Malformed("lock");
    LockState& lock = decoded.emplace_back();
    lock.who = DecodeParty(from.who());
    lock.object = from.object();
    lock.mode = kModeNames[from.mode()];
    for (const auto& blocker : from.blockers()) lock.blockers.push_back(DecodeParty(blocker));
  }
  return decoded;
}

}  // namespace helios::hidb
