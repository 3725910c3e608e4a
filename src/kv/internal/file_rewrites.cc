#include "kv/internal/file_rewrites.h"

#include <algorithm>
#include <cstdint>
#include <iterator>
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

bool IsFlushed(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family) {
  const auto is_zero = [&](const std::string& property) {
    uint64_t count = 0;
    return db.GetIntProperty(family, property, &count) && count == 0;
  };
  // In this order: entries go from the first to the second.
  return is_zero(rocksdb::DB::Properties::kNumEntriesActiveMemTable) &&
         is_zero(rocksdb::DB::Properties::kNumImmutableMemTable);
}

}  // namespace

void FilterEachFile(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, const KeyRangeView& range,
                    const std::function<bool()>& stop, std::unordered_set<std::string>* done) {
  const CompactingThread compacting;
  rocksdb::ColumnFamilyMetaData found;
  db.GetColumnFamilyMetaData(family, &found);
  for (const rocksdb::LevelMetaData& level : found.levels) {
    if (level.level == 0) continue;  // They overlap, and are compacted together.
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

bool SinkDeletion(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, const KeyRangeView& range) {
  if (!IsFlushed(db, family)) return false;
  rocksdb::ColumnFamilyMetaData found;
  db.GetColumnFamilyMetaData(family, &found);
  const auto last = std::prev(found.levels.end());
  const auto from = std::find_if(found.levels.begin(), last, [&range](const auto& level) {
    return !FilesInRange(level, range).empty();
  });
  if (from == last) return false;
  const auto to =
      std::find_if(std::next(from), last, [](const auto& level) { return !level.files.empty(); });
  rocksdb::CompactionOptions options = WithCompressionOfLevel();
  options.output_file_size_limit = db.GetOptions(family).target_file_size_base;
  const CompactingThread compacting;
  db.CompactFiles(options, family, FilesInRange(*from, range), to->level).PermitUncheckedError();
  return true;
}

}  // namespace helios::kv
