#include "storage/kv/internal/file_rewrites.h"

#include <rocksdb/table_properties.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <iterator>
#include <span>
#include <utility>
#include <vector>

#include "storage/kv/internal/watched_file_system.h"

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

// Merges files of a level into the next level that has files, or into the last one.
rocksdb::Status MergeDown(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family,
                          const rocksdb::ColumnFamilyMetaData& found, int level,
                          const std::vector<std::string>& names) {
  const auto to = std::find_if(found.levels.begin() + level + 1, std::prev(found.levels.end()),
                               [](const auto& below) { return !below.files.empty(); });
  rocksdb::CompactionOptions options = WithCompressionOfLevel();
  options.output_file_size_limit = db.GetOptions(family).target_file_size_base;
  return db.CompactFiles(options, family, names, to->level);
}

}  // namespace

void FilterEachFile(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, const KeyRangeView& range,
                    const std::function<bool()>& stop, std::unordered_set<std::string>* done) {
  const CompactingThread compacting;
  rocksdb::ColumnFamilyMetaData found;
  db.GetColumnFamilyMetaData(family, &found);
  for (const rocksdb::LevelMetaData& level : found.levels) {
    if (level.level == 0) continue;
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
  // These overlap, so they go together. That may need the space which the others have given back.
  const std::vector<std::string> newest = FilesInRange(found.levels[0], range);
  if (!newest.empty() && !stop()) MergeDown(db, family, found, 0, newest).PermitUncheckedError();
}

void SinkDeletions(rocksdb::DB& db, rocksdb::ColumnFamilyHandle* family, size_t turn) {
  rocksdb::TablePropertiesCollection tables;
  if (!db.GetPropertiesOfAllTables(family, &tables).ok()) return;
  rocksdb::ColumnFamilyMetaData found;
  db.GetColumnFamilyMetaData(family, &found);
  std::vector<std::pair<int, std::string>> deleting;  // Level and name.
  for (const rocksdb::LevelMetaData& level :
       std::span(found.levels).first(found.levels.size() - 1)) {
    for (const rocksdb::SstFileMetaData& file : level.files) {
      const auto table = tables.find(file.directory + "/" + file.relative_filename);
      if (table != tables.end() && table->second->num_range_deletions > 0) {
        deleting.emplace_back(level.level, file.relative_filename);
      }
    }
  }
  if (deleting.empty()) return;
  const auto& [level, name] = deleting[turn % deleting.size()];
  const CompactingThread compacting;
  MergeDown(db, family, found, level, {name}).PermitUncheckedError();
}

}  // namespace helios::kv
