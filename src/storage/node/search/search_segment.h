#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <shared_mutex>
#include <string>
#include <string_view>

#include "common/base/ids.h"
#include "storage/node/search/content.h"
#include "storage/node/search/sorted_table.h"
#include "storage/node/vectors/kept_columns.h"

namespace helios::storage::search {

// One version of the index entry of a row.
struct EntryVersion {
  std::string key;
  Timestamp version = 0;

  auto operator<=>(const EntryVersion&) const = default;
};

// Some versions of index entries in two immutable files. Their ordinals ascend with key and
// version.
//
// Thread safety: all calls, from any thread.
class SearchSegment {
 public:
  // Bounds the bitmaps of a search, and what a merge rewrites.
  static constexpr uint32_t kSizeMax = 1 << 22;

  // `path` lacks the files' suffixes. The index shares the segment with running searches.
  static Result<std::shared_ptr<SearchSegment>> Open(const std::string& path,
                                                     const FileAccess& access,
                                                     const hidb::VectorIndexOptions& options);
  static void RemoveFiles(const std::string& path);

  uint32_t size() const { return keys_.size(); }
  Result<EntryVersion> At(uint32_t ordinal) const;
  void Prefetch(uint32_t ordinal) const { keys_.Prefetch(ordinal); }
  Status FindVersions(std::string_view key,
                      const std::function<void(uint32_t ordinal, Timestamp version)>& visit) const;

  const Content& content() const { return *content_; }
  KeptColumns& columns() { return columns_; }
  size_t build_bytes() const { return build_bytes_; }  // That its writer held.
  size_t memory_bytes() const { return keys_.memory_bytes() + content_->memory_bytes(); }
  uint64_t disk_bytes() const { return key_file_->bytes() + content_file_->bytes(); }

 private:
  std::unique_ptr<BlockFile> key_file_;
  std::unique_ptr<BlockFile> content_file_;
  SortedTable keys_;
  std::unique_ptr<Content> content_;
  size_t build_bytes_ = 0;
  KeptColumns columns_;
};

// Without a successful Finish it leaves no files.
//
// Thread safety: the thread that made it, which holds back the rotation of keys meanwhile.
class SearchSegmentWriter {
 public:
  SearchSegmentWriter(std::string path, const FileAccess& access,
                      const hidb::VectorIndexOptions& options, BuildLimits limits);
  ~SearchSegmentWriter();

  // Requires: they ascend.
  Status Add(const EntryVersion& entry, std::string_view value);
  uint32_t size() const { return keys_.has_value() ? keys_->size() : 0; }
  bool is_full() const;
  // Null: nothing was added.
  Result<std::shared_ptr<SearchSegment>> Finish();

 private:
  const std::string path_;
  const FileAccess access_;
  const hidb::VectorIndexOptions options_;
  const BuildLimits limits_;
  const std::shared_lock<sys::SharedMutex> holding_;
  std::unique_ptr<BlockWriter> key_file_;
  std::unique_ptr<BlockWriter> content_file_;
  std::optional<SortedTableWriter> keys_;
  std::unique_ptr<ContentWriter> content_;
  bool is_finished_ = false;
};

}  // namespace helios::storage::search
