#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage/column/segment.h"
#include "storage_api/layout.h"

namespace helios::storage {

// A boolean column that says which rows of a segment are versions of its load. The others are
// copies of older versions. A segment without the column has versions alone.
inline constexpr ColumnId kIsVersionColumnId = (ColumnId{1} << 17) + 1;

// Which versions a column segment stores. docs/formats/kv.md has the bytes.
struct VersionsRecord {
  Timestamp version = 0;  // The staged timestamp of the load.
  uint32_t writer = 0;    // Its transaction, as rows name it.
  uint32_t version_count = 0;
  std::vector<uint64_t> first_row_ids;  // Of every kVectorRowsMax rows.
  uint64_t last_row_id = 0;
};
std::string EncodeVersionsRecord(const VersionsRecord& record, std::string_view descriptor);

// A column segment whose versions the row store does not have (ADR 107). Its table has row ids.
//
// Thread safety: immutable.
struct VersionSegment {
  // XX001: the record is damaged.
  static Result<std::shared_ptr<const VersionSegment>> Open(hidb::SpaceId space, uint64_t id,
                                                            std::string_view record);

  // The key that the version of this row would have in the row store.
  std::string StoredKey(uint64_t row_id) const;
  std::string RecordKey() const;
  // Roughly the encoded bytes of the rows between two stored keys.
  uint64_t BytesBetween(std::string_view begin, std::string_view end) const;

  hidb::SpaceId space;
  uint64_t id;
  VersionsRecord record;
  column::Segment columns;
  std::string first_key = {};  // Stored keys of the first and the last row.
  std::string last_key = {};
};
// Shared by the store and its iterators. The blocks stay as long as any of them has the segment.
using VersionSegmentList = std::vector<std::shared_ptr<const VersionSegment>>;

// The version segments of one table at one moment.
//
// Thread safety: immutable.
class TableVersions {
 public:
  // `damage`: why the list is incomplete.
  explicit TableVersions(VersionSegmentList segments, Status damage);

  const VersionSegmentList& segments() const { return segments_; }
  // The same segments in as few lists as possible, each ascending and without overlap.
  const std::vector<VersionSegmentList>& runs() const { return runs_; }
  const Status& damage() const { return damage_; }
  // Whether a version of the table lies in one of the segments. Requires: the version exists.
  bool Holds(std::string_view stored_key) const;

 private:
  VersionSegmentList segments_;
  std::vector<VersionSegmentList> runs_;
  Status damage_;
};

}  // namespace helios::storage
