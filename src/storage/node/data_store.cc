#include "storage/node/data_store.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "common/sys/files.h"
#include "common/sys/thread.h"
#include "storage/kv/encryption.h"
#include "storage/node/archiving/archive_state.h"
#include "storage/node/internal/local_keys.h"

namespace helios::storage {
namespace {

class KeepAll final : public kv::CompactionFilter {
 public:
  bool ShouldDrop(std::string_view, std::string_view) override { return false; }
};

Status BeginOwnHistory(kv::KvStore& store, const std::string& directory) {
  if (!sys::PathExists(directory + kRestoredName)) return Status::Ok();
  const std::unique_ptr<kv::WriteBatch> batch = store.NewBatch();
  batch->SetFreesSpace();
  ForgetArchive(batch.get());
  HELIOS_TRY(store.Write(batch.get(), /*sync=*/true));
  HELIOS_TRY(sys::RemoveFile(directory + kRestoredName));
  return sys::SyncDirectory(directory);
}

}  // namespace

Result<std::unique_ptr<DataStore>> DataStore::Open(const DataStoreOptions& options) {
  std::unique_ptr<DataStore> opened(new DataStore());
  opened->path_ = options.directory;
  if (options.directory.empty()) {
    opened->store_ = kv::OpenInMemory();
    return opened;
  }
  HELIOS_TRY(opened->directory_, DataDirectory::Open(options.directory, options.faults));
  kv::RocksDbOptions kv_options;
  kv_options.directory = opened->directory_->kv_path();
  kv_options.memory_bytes = options.memory_bytes;
  kv_options.background_job_count = static_cast<int>(std::max<size_t>(2, sys::ProcessorCount()));
  kv_options.reserved_disk_bytes = options.reserved_disk_bytes;
  kv_options.faults = options.faults;
  kv_options.durability = options.durability;
  kv_options.encryption = options.encryption;
  kv_options.companion_directory = options.directory + "/vectors";
  kv_options.compaction_filter =
      [filter = opened->filter_](kv::Family family) -> std::unique_ptr<kv::CompactionFilter> {
    const sys::MutexLock lock(filter->mutex);
    if (filter->factory == nullptr) return std::make_unique<KeepAll>();
    return filter->factory(family);
  };
  HELIOS_TRY(opened->store_, kv::OpenRocksDb(std::move(kv_options)));
  HELIOS_TRY(BeginOwnHistory(*opened->store_, options.directory));
  if (options.encryption != nullptr) {
    opened->keys_ = options.encryption->KeysOf(opened->directory_->kv_path());
  }
  return opened;
}

std::unique_ptr<DataStore> DataStore::Over(std::unique_ptr<kv::KvStore> store) {
  HELIOS_CHECK(store != nullptr);
  std::unique_ptr<DataStore> opened(new DataStore());
  opened->store_ = std::move(store);
  return opened;
}

Result<bool> DataStore::HasCatalog() const {
  kv::PinnedValue value;
  return store_->Get(kv::Family::kLocal, kCatalogVersionKey, &value);
}

DataStore::~DataStore() {
  if (store_ != nullptr) store_->Interrupt();
}

void DataStore::SetCompactionFilter(kv::CompactionFilterFactory filter) {
  const sys::MutexLock lock(filter_->mutex);
  filter_->factory = std::move(filter);
}

Status DataStore::SkipRowIds() {
  constexpr uint64_t kSkippedCount = uint64_t{1} << 32;
  const std::string floor_key = LocalKey(kRowIdPrefix, kAllSpaces);
  uint64_t highest = 0;
  const auto bounds = store().NewIterator(kv::Family::kLocal, {});
  for (bounds->Seek(kRowIdPrefix); bounds->Valid() && bounds->key().starts_with(kRowIdPrefix);
       bounds->Next()) {
    if (bounds->key().size() != floor_key.size()) continue;
    HELIOS_TRY(const uint64_t bound, ByteReader(bounds->value()).LittleEndian<uint64_t>());
    highest = std::max(highest, bound);
  }
  HELIOS_TRY(bounds->status());
  const std::unique_ptr<kv::WriteBatch> batch = store().NewBatch();
  batch->Put(kv::Family::kLocal, floor_key, EncodeNumber(highest + kSkippedCount));
  return store().Write(batch.get(), /*sync=*/true);
}

}  // namespace helios::storage
