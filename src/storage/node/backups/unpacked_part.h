#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "storage/kv/kv_store.h"
#include "storage/node/backups/part_files.h"
#include "storage/node/columnar/columnar_versions.h"
#include "storage/node/segments/segment_rows.h"
#include "storage_api/layout.h"

namespace helios::storage {

// A part of a backup as a store that can be read.
struct UnpackedPart {
  Cut cut;
  std::unique_ptr<kv::KvStore> store;
  std::unique_ptr<ColumnarVersions> columnar;
  std::unique_ptr<kv::KvStore> combined;  // Both of them.

  // Copies the files into `directory`, which the call makes. Errors as of ReadCut, and the disk's.
  static Result<UnpackedPart> Open(const PartName& name, const std::string& directory,
                                   const std::shared_ptr<kv::Encryption>& encryption);
};

// The keys of one space as a snapshot at the timestamp of the backup has them, ascending. Each
// comes once, with its newest version by then, which may be a deletion.
//
// Thread safety: none. Lifetime: shorter than the part.
class CutCursor {
 public:
  // Stands in front of the first key.
  CutCursor(const UnpackedPart& part, hidb::SpaceId space);

  Status Next();
  bool at_end() const { return at_end_; }
  // Valid until Next. The key is without space and timestamp, the value without its first byte.
  std::string_view key() const { return key_; }
  Timestamp version() const { return version_; }
  bool is_present() const { return is_present_; }
  std::string_view value() const { return value_; }

 private:
  const Cut& cut_;
  const hidb::SpaceId space_;
  const std::unique_ptr<kv::Iterator> iterator_;
  bool has_begun_ = false;
  bool at_end_ = false;
  std::string key_;
  Timestamp version_ = 0;
  bool is_present_ = false;
  std::string_view value_;
};

// The rows of one table that lie in column segments alone.
//
// Thread safety: none. Lifetime: shorter than the part.
class HeldRows {
 public:
  HeldRows(const UnpackedPart& part, hidb::SpaceId table) : store_(*part.store), table_(table) {}

  // The row of a stub. Valid until the next call. XX001: its segment is damaged or missing.
  // Requires: keys ascend from call to call.
  Result<std::string_view> Read(std::string_view key, Timestamp version);

 private:
  Status Load();
  Status LoadSegment(uint64_t id);

  kv::KvStore& store_;
  const hidb::SpaceId table_;
  bool is_loaded_ = false;
  SegmentList ahead_;    // Those that begin behind the last key; the nearest is the last.
  SegmentList holders_;  // Those whose range has the last key, the oldest first.
  std::unique_ptr<SegmentRows> rows_;
};

}  // namespace helios::storage
