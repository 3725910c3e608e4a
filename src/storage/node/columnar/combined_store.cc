#include "storage/node/columnar/combined_store.h"

#include <utility>

#include "storage/node/internal/key_format.h"

namespace helios::storage {
namespace {

class CombinedStore final : public kv::KvStore {
 public:
  explicit CombinedStore(const ColumnarVersions& versions)
      : versions_(versions), store_(versions.row_store()) {}

  std::unique_ptr<kv::Iterator> NewIterator(kv::Family family, kv::ReadOptions options) override {
    return family == kv::Family::kRows ? versions_.NewIterator(std::move(options))
                                       : store_.NewIterator(family, std::move(options));
  }
  std::vector<uint64_t> ApproximateSizes(kv::Family family,
                                         std::span<const kv::KeyRangeView> ranges) override {
    std::vector<uint64_t> sizes = store_.ApproximateSizes(family, ranges);
    for (size_t index = 0; family == kv::Family::kRows && index < ranges.size(); ++index) {
      const auto [begin, end] = ranges[index];
      const std::shared_ptr<const TableVersions> table = versions_.Find(SpaceOf(begin));
      if (table == nullptr) continue;
      for (const auto& segment : table->segments())
        sizes[index] += segment->BytesBetween(begin, end);
    }
    return sizes;
  }

  Result<bool> Get(kv::Family family, std::string_view key, kv::PinnedValue* value) override {
    return store_.Get(family, key, value);
  }
  std::unique_ptr<kv::WriteBatch> NewBatch() override { return store_.NewBatch(); }
  Status Write(kv::WriteBatch* batch, bool sync) override { return store_.Write(batch, sync); }
  Status Sync() override { return store_.Sync(); }
  Status Flush() override { return store_.Flush(); }
  Status CompactRange(kv::Family family, std::string_view begin, std::string_view end) override {
    return store_.CompactRange(family, begin, end);
  }
  void ReclaimRange(kv::Family family, std::string_view begin, std::string_view end) override {
    store_.ReclaimRange(family, begin, end);
  }
  void FilterFiles(kv::Family family, const kv::KeyRangeView& range,
                   const std::function<bool()>& stop,
                   std::unordered_set<std::string>* done) override {
    store_.FilterFiles(family, range, stop, done);
  }
  Result<kv::Backup> TakeBackup(const kv::BackupRequest& request) override {
    return store_.TakeBackup(request);
  }
  kv::Health health() const override { return store_.health(); }
  Status WriteStatus() const override { return store_.WriteStatus(); }
  void CheckDisk() override { store_.CheckDisk(); }
  void Interrupt() override { store_.Interrupt(); }
  void AllowRewriting(bool is_allowed) override { store_.AllowRewriting(is_allowed); }
  kv::Metrics GetMetrics() const override { return store_.GetMetrics(); }
  void SetMemory(size_t bytes) override { store_.SetMemory(bytes); }

 private:
  const ColumnarVersions& versions_;
  kv::KvStore& store_;
};

}  // namespace

std::unique_ptr<kv::KvStore> MakeCombinedStore(const ColumnarVersions& versions) {
  return std::make_unique<CombinedStore>(versions);
}

}  // namespace helios::storage
