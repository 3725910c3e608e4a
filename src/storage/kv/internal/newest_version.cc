#include "storage/kv/internal/newest_version.h"

#include <algorithm>
#include <string>

#include "common/base/codec.h"
#include "storage/kv/kv_store.h"

namespace helios::kv {
namespace {

constexpr const char* kPropertyName = "helios.newest-version";

class NewestVersionCollector final : public rocksdb::TablePropertiesCollector {
 public:
  const char* Name() const override { return "helios.NewestVersionCollector"; }
  rocksdb::Status AddUserKey(const rocksdb::Slice& key, const rocksdb::Slice&, rocksdb::EntryType,
                             rocksdb::SequenceNumber, uint64_t) override {
    if (key.size() >= kVersionSuffixBytes) {
      const char* const suffix = key.data() + key.size() - kVersionSuffixBytes;
      newest_ = std::max(newest_, ~LoadBigEndian<uint64_t>(suffix));
    }
    return rocksdb::Status::OK();
  }
  rocksdb::Status Finish(rocksdb::UserCollectedProperties* properties) override {
    std::string value;
    AppendBigEndian<uint64_t>(&value, newest_);
    properties->emplace(kPropertyName, std::move(value));
    return rocksdb::Status::OK();
  }
  rocksdb::UserCollectedProperties GetReadableProperties() const override {
    return {{kPropertyName, std::to_string(newest_)}};
  }

 private:
  uint64_t newest_ = 0;
};

class NewestVersionCollectorFactory final : public rocksdb::TablePropertiesCollectorFactory {
 public:
  const char* Name() const override { return "helios.NewestVersionCollectorFactory"; }
  rocksdb::TablePropertiesCollector* CreateTablePropertiesCollector(
      rocksdb::TablePropertiesCollectorFactory::Context) override {
    return new NewestVersionCollector;
  }
};

}  // namespace

std::shared_ptr<rocksdb::TablePropertiesCollectorFactory> NewNewestVersionCollectorFactory() {
  return std::make_shared<NewestVersionCollectorFactory>();
}

bool MayHaveNewer(const rocksdb::TableProperties& table, uint64_t timestamp) {
  const auto found = table.user_collected_properties.find(kPropertyName);
  if (found == table.user_collected_properties.end()) return true;
  if (found->second.size() != sizeof(uint64_t)) return true;
  return LoadBigEndian<uint64_t>(found->second.data()) > timestamp;
}

}  // namespace helios::kv
