#include "storage/node/loads/version_files.h"

#include <utility>

#include "storage/node/internal/key_format.h"

namespace helios::storage {
namespace {

// A file takes its place in the store as a whole: compactions of later writes read all of it.
constexpr uint64_t kFileBytesMax = uint64_t{64} << 20;

std::vector<ColumnId> ColumnIdsOf(const hidb::TableLayout* table) {
  std::vector<ColumnId> ids;
  if (table == nullptr) return ids;
  for (const hidb::ColumnLayout& column : table->columns) ids.push_back(column.id);
  return ids;
}

std::string VersionSuffix(Timestamp timestamp) {
  std::string suffix;
  AppendVersion(&suffix, timestamp);
  return suffix;
}

}  // namespace

VersionFiles::VersionFiles(std::unique_ptr<kv::TableLoad> files, hidb::SpaceId space,
                           const hidb::TableLayout* table, uint32_t writer, Timestamp timestamp)
    : files_(std::move(files)),
      family_(FamilyOf(space)),
      version_(VersionSuffix(timestamp)),
      encoder_(ColumnIdsOf(table), writer),
      key_(SpacePrefix(space)) {}

Status VersionFiles::AddRows(const LoadRows& rows) {
  encoder_.Take(rows.values);
  for (size_t row = 0; row < rows.count(); ++row) HELIOS_TRY(Put(rows.key(row), encoder_.At(row)));
  return Status::Ok();
}

Status VersionFiles::AddDeletions(const LoadRows& rows) {
  value_.assign(1, VersionMark(/*present=*/false, Origin::kStage));
  for (size_t row = 0; row < rows.count(); ++row) HELIOS_TRY(Put(rows.key(row), value_));
  return Status::Ok();
}

Status VersionFiles::AddEntry(std::string_view key, std::string_view value) {
  value_.assign(1, VersionMark(/*present=*/true, Origin::kStage));
  value_.append(value);
  return Put(key, value_);
}

Status VersionFiles::Put(std::string_view key, std::string_view value) {
  if (key_.size() != kSpacePrefixBytes + key.size() + version_.size()) {
    key_.resize(kSpacePrefixBytes + key.size());
    key_.append(version_);
  }
  key.copy(key_.data() + kSpacePrefixBytes, key.size());
  if (file_bytes_ == 0 || file_bytes_ >= kFileBytesMax) {
    HELIOS_TRY(files_->BeginFile(family_));
    file_bytes_ = 0;
  }
  const uint64_t bytes = key_.size() + value.size();
  file_bytes_ += bytes;
  byte_count_ += bytes;
  ++version_count_;
  return files_->Put(key_, value);
}

}  // namespace helios::storage
