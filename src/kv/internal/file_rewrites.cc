#include "kv/internal/file_rewrites.h"

#include <vector>

#include "kv/internal/watched_file_system.h"

namespace helios::kv {
namespace {

std::vector<std::string> FilesInRange(const rocksdb::LevelMetaData& level,
                                      const KeyRangeView& range) {
  std::vector<std::string> names;
  for (const rocksdb::SstFileMetaData& file : level.files) {
    if (file.largestkey >= range.begin && file.smallestkey < range.end) {
      names.push_back(file.relative_filename);
    }
  }
  return names;
}

rocksdb::CompactionOptions WithCompressionOfLevel() {
  rocksdb::CompactionOptions options;
  options.compression = rocksdb::kDisableCompressionOption;
  return options;
}

}  // namespace

void FilterEachFile(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, const KeyRangeView& range,
                    const std::function<bool()>& stop, std::unordered_set<std::string>* done) {
  const CompactingThread compacting;
  rocksdb::ColumnFamilyMetaData found;
  db.GetColumnFamilyMetaData(family, &found);
  for (const rocksdb::LevelMetaData& level : found.levels) {
    if (level.level == 0) continue;  // They are compacted soon, with all others of their kind.
    for (const std::string& name : FilesInRange(level, range)) {
      if (done->contains(name)) continue;
      if (stop()) return;
      std::vector<std::string> written;
      const rocksdb::Status status = db.CompactFiles(WithCompressionOfLevel(), family, {name},
                                                     level.level, /*output_path_id=*/-1, &written);
      if (!status.ok()) continue;
      for (const std::string& path : written) done->insert(path.substr(path.rfind('/') + 1));
    }
  }
}

}  // namespace helios::kv
