#include "storage/node/internal/catalog_log.h"

#include <utility>

namespace helios::storage {
namespace {

constexpr size_t kBytesMax = size_t{4} << 20;

size_t BytesOf(const hidb::CatalogCommit& commit) {
  size_t byte_count = sizeof(commit);
  for (const hidb::CatalogRecord& record : commit.records) {
    byte_count += sizeof(record) + record.key.size();
    if (record.value.has_value()) byte_count += record.value->size();
  }
  return byte_count;
}

}  // namespace

void CatalogLog::Add(hidb::CatalogCommit commit) {
  byte_count_ += BytesOf(commit);
  commits_.push_back(std::move(commit));
  while (byte_count_ > kBytesMax) {
    byte_count_ -= BytesOf(commits_.front());
    commits_.pop_front();
  }
}

std::optional<hidb::CatalogNews> CatalogLog::Since(uint64_t known_version, uint64_t version) const {
  // Who knows nothing is served better by the records as they are now.
  if (known_version == 0 || known_version > version) return std::nullopt;
  const uint64_t count = version - known_version;
  if (count > commits_.size()) return std::nullopt;
  return hidb::CatalogNews{
      .version = version,
      .commits = {commits_.end() - static_cast<ptrdiff_t>(count), commits_.end()}};
}

}  // namespace helios::storage
