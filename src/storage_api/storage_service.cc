#include "storage_api/storage_service.h"

#include <utility>

#include "storage_api/statements.h"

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

Result<BegunStatement> StorageService::BeginStatement(const StatementRequest& request) {
  const bool begins = !request.txn.valid() && !request.locks.empty();
  BegunStatement begun{.txn = begins ? BeginTransaction(request.owner) : request.txn};
  const Status status = [&]() -> Status {
    for (const StatementRequest::Lock& lock : request.locks)
      HELIOS_TRY(LockTable(begun.txn, lock.object, lock.mode, lock.options));
    HELIOS_TRY(begun.snapshot, AcquireSnapshot(request.horizon));
    return Status::Ok();
  }();
  if (status.ok()) return begun;
  if (begins && begun.txn.valid()) Abort(begun.txn);
  return status;
}

Result<SequenceRange> StorageService::TakeSequenceValues(SpaceId sequence,
                                                         const SequenceOptions& options,
                                                         uint32_t /*count*/) {
  HELIOS_TRY(const int64_t value, NextSequenceValue(sequence, options));
  return SequenceRange{value};
}

}  // namespace helios::hidb
