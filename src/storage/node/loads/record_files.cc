#include "storage/node/loads/record_files.h"

#include <map>
#include <memory>
#include <utility>

#include "storage/kv/table_load.h"
#include "storage/node/internal/key_format.h"
#include "storage/node/internal/local_keys.h"

namespace helios::storage {
namespace {

// Less is not worth a file. Only loads and single large values bring so much in one record, and
// nobody else writes among their keys.
constexpr size_t kFileBytesMin = 4 << 20;

bool IsInSpace(const Operation& operation) {
  return operation.family != kv::Family::kLocal && IsVersionKey(operation.key);
}

// The spaces of which the record has many bytes, all of them staged versions in ascending order.
Result<std::set<hidb::SpaceId>> FindRuns(const Record& record) {
  struct Run {
    size_t byte_count = 0;
    std::string_view last_key;
    bool fits = true;
  };
  std::map<hidb::SpaceId, Run> runs;
  HELIOS_TRY(record.ForEach([&](const Operation& operation) {
    if (!IsInSpace(operation)) return;
    const hidb::SpaceId space = SpaceOf(operation.key);
    Run& run = runs[space];
    run.fits = run.fits && operation.kind == Operation::Kind::kPut &&
               operation.family == FamilyOf(space) && IsStaged(operation.value) &&
               operation.key > run.last_key;
    run.last_key = operation.key;
    run.byte_count += operation.key.size() + operation.value.size();
  }));
  std::set<hidb::SpaceId> spaces;
  for (const auto& [space, run] : runs) {
    if (run.fits && run.byte_count >= kFileBytesMin) spaces.insert(space);
  }
  return spaces;
}

// Without the record of their timestamp, a crash would leave the versions as committed. The sync
// also keeps earlier records from being applied again, on top of the files.
Status SyncStagedRecords(std::span<const Record> records, kv::KvStore& store) {
  const std::unique_ptr<kv::WriteBatch> batch = store.NewBatch();
  for (const Record& record : records) {
    HELIOS_TRY(record.ForEach([&](const Operation& operation) {
      if (operation.family == kv::Family::kLocal && operation.kind == Operation::Kind::kPut &&
          operation.key.starts_with(kStagedPrefix)) {
        batch->Put(operation.family, operation.key, operation.value);
      }
    }));
  }
  HELIOS_TRY(store.Write(batch.get(), /*sync=*/false));
  return store.Sync();
}

// False: nothing is stored.
Result<bool> StoreRun(const Record& record, hidb::SpaceId space, kv::TableLoader& loader) {
  const std::unique_ptr<kv::TableLoad> load = loader.BeginLoad();
  Status status = load->BeginFile(FamilyOf(space));
  HELIOS_TRY(record.ForEach([&](const Operation& operation) {
    if (status.ok() && IsInSpace(operation) && SpaceOf(operation.key) == space) {
      status = load->Put(operation.key, operation.value);
    }
  }));
  HELIOS_TRY(std::move(status));
  return load->Finish();
}

}  // namespace

std::set<hidb::SpaceId> StoreAsFiles(std::span<const Record> unstored, kv::KvStore& store) {
  const Record& record = unstored.back();
  if (record.operation_bytes() < kFileBytesMin) return {};
  auto* const loader = dynamic_cast<kv::TableLoader*>(&store);
  if (loader == nullptr) return {};
  Result<std::set<hidb::SpaceId>> spaces = FindRuns(record);
  if (!spaces.ok() || spaces->empty() || !SyncStagedRecords(unstored, store).ok()) return {};
  std::erase_if(*spaces, [&](hidb::SpaceId space) {
    const Result<bool> is_stored = StoreRun(record, space, *loader);
    return !is_stored.ok() || !*is_stored;
  });
  return std::move(spaces).value();
}

Status StoreOrAdd(std::span<const Record> unstored, kv::KvStore& store, kv::WriteBatch* batch,
                  const std::function<bool(const Operation&)>& skips) {
  const std::set<hidb::SpaceId> in_files = StoreAsFiles(unstored, store);
  return unstored.back().ForEach([&](const Operation& operation) {
    if (!in_files.empty() && IsInSpace(operation) && in_files.contains(SpaceOf(operation.key))) {
      return;
    }
    if (operation.family == kv::Family::kLocal && skips != nullptr && skips(operation)) return;
    switch (operation.kind) {
      case Operation::Kind::kPut:
        batch->Put(operation.family, operation.key, operation.value);
        break;
      case Operation::Kind::kDelete:
        batch->Delete(operation.family, operation.key);
        break;
      case Operation::Kind::kDeleteRange:
        batch->DeleteRange(operation.family, operation.key, operation.value);
        break;
    }
  });
}

}  // namespace helios::storage
