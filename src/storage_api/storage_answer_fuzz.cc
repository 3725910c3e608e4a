// Any bytes as the answer of storage to each call: they are refused, or give a result.

#include <cstddef>
#include <cstdint>
#include <string>

#include "envelope.pb.h"
#include "storage_api/groups.h"
#include "storage_api/internal/protocol.h"
#include "storage_api/local_transport.h"
#include "storage_api/prepared.h"
#include "storage_api/remote_storage.h"

namespace {

using namespace helios;  // NOLINT: a fuzzer of one function.

class OneAnswer final : public hidb::Exchange {
 public:
  explicit OneAnswer(std::string answer) : answer_(std::move(answer)) {}
  Result<std::string> Next() override {
    if (std::exchange(is_read_, true)) {
      return Error(ErrorCode::kConnectionFailure).Message("the end");
    }
    return answer_;
  }

 private:
  const std::string answer_;
  bool is_read_ = false;
};

// Greets, and then gives the same answer to each request.
class FixedTransport final : public hidb::Transport {
 public:
  explicit FixedTransport(std::string answer) : answer_(std::move(answer)) {}
  Result<std::unique_ptr<hidb::Exchange>> Send(std::string) override {
    if (std::exchange(has_greeted_, true)) return std::make_unique<OneAnswer>(answer_);
    hidb::messages::Answer welcome;
    welcome.set_is_last(true);
    welcome.mutable_welcome()->set_version(hidb::kProtocolVersionMax);
    return std::make_unique<OneAnswer>(welcome.SerializeAsString());
  }

 private:
  const std::string answer_;
  bool has_greeted_ = false;
};

void Read(hidb::StorageService& storage) {
  auto table = std::make_shared<hidb::TableLayout>();
  table->columns.push_back({1, {type_oid::kText}, PhysicalType::kVarlen, std::nullopt});
  Chunk rows;
  std::vector<bool> found;
  static_cast<void>(
      storage.Get({.table = table, .row_keys = {"k"}, .columns = {0}}, &rows, &found).ok());
  hidb::ScanRequest request;
  request.table = table;
  request.columns = {0};
  const auto stream = storage.Scan(std::move(request));
  if (stream.ok()) static_cast<void>((*stream)->Next(&rows).ok());
  std::string key;
  static_cast<void>(storage.Exists(1, {}, {}, &key).ok());
  static_cast<void>(storage.SplitRange(1, {}, 2).ok());
  static_cast<void>(storage.ListSegments(1));
  static_cast<void>(storage.AcquireSnapshot().ok());
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  MemoryTracker memory("fuzzer", size_t{64} << 20);
  const auto opened = hidb::RemoteStorage::Open(
      std::make_unique<FixedTransport>(std::string(reinterpret_cast<const char*>(data), size)),
      {.run_beside = &hidb::RunNothingBeside});
  hidb::StorageService& storage = **opened;
  Read(storage);
  const TxnId txn = storage.BeginTransaction(0);
  const std::vector<std::string> keys = {"k"};
  static_cast<void>(storage.LockRows({.txn = txn, .space = 1, .keys = keys}).ok());
  const hidb::KeyClaim claim{1, nullptr, keys};
  static_cast<void>(storage.ClaimKeys({.txn = txn}, {&claim, 1}, {}).ok());
  auto table = std::make_shared<hidb::TableLayout>();
  table->columns.push_back({1, {type_oid::kText}, PhysicalType::kVarlen, std::nullopt});
  hidb::LockedRows locked;
  static_cast<void>(storage
                        .LockAndGet({.txn = txn, .keys = keys},
                                    {.table = table, .row_keys = keys, .columns = {0}}, &locked)
                        .ok());
  static_cast<void>(storage.Locks(hidb::LockScope::kAll));
  static_cast<void>(storage.ListOpenTransactions());
  hidb::WriteSet writes(&memory);
  static_cast<void>(writes.Put(1, "k", "v", 1).ok());
  static_cast<void>(storage.StageWrites(txn, &writes).ok());
  static_cast<void>(storage.Commit({.txn = txn, .writes = &writes}).ok());
  static_cast<void>(storage.prepared().List().ok());
  static_cast<void>(storage.OutcomeOf(txn).ok());
  static_cast<void>(storage.ReadSequence(1, {}).ok());
  static_cast<void>(storage.LoadCatalog().ok());
  static_cast<void>(storage.across_groups().AskLeader().ok());
  static_cast<void>(storage.across_groups().ReadCatalog(1).ok());
  static_cast<void>(storage.across_groups().DrawTimestamps({.group = 1, .commits = {txn}}).ok());
  static_cast<void>(storage.Replication());
  return 0;
}
