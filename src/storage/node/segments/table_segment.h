#pragma once

#include <atomic>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/column/column_reader.h"
#include "storage/column/segment.h"
#include "storage/kv/kv_store.h"
#include "storage/node/segments/changed_keys.h"
#include "storage/node/segments/segment_record.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// In a segment, the row ids of a table without primary key; no column of a table has this id.
inline constexpr ColumnId kRowIdColumnId = 0;
// A segment is *sorted* if its rows lie in the order of the table's sort key, and not in that of
// their row keys. It then has two more kinds of columns, whose values lie in the order of row keys:
// - the columns of the key, under their ids with the flag kInKeyOrder
// - kRowNumberColumnId: the number of the row that has the key
inline constexpr ColumnId kInKeyOrder = ColumnId{1} << 16;
inline constexpr ColumnId kRowNumberColumnId = ColumnId{1} << 17;
// Whether a column of a segment is one that the table has, or had.
constexpr bool IsTableColumn(ColumnId id) { return id != kRowIdColumnId && id < kInKeyOrder; }

// The values of the column kRowIdColumnId for these row keys.
Vector RowIdsOf(const Vector& keys, size_t row_count);

// Names the segment in an error about damage.
Status NameSegment(hidb::SpaceId table, uint64_t segment, Status status);

// The blocks of one segment in the store.
//
// Thread safety: none. Lifetime: shorter than the store's.
class StoredBlocks final : public column::BlockSource {
 public:
  StoredBlocks(kv::KvStore& store, hidb::SpaceId space, uint64_t segment)
      : store_(store), space_(space), segment_(segment) {}
  Result<column::BlockBytes> Read(uint32_t block) override;

 private:
  kv::KvStore& store_;
  const hidb::SpaceId space_;
  const uint64_t segment_;
};

// The rows of a range of keys in columnar form, as a snapshot at `made_at` shows them. Readers of
// later snapshots use it too, but for the keys that changed since.
//
// A segment may *hold* rows: the row store then has only stubs of them. It has to stay until these
// are gone. ADR 38 says how long that is.
struct TableSegment {
  // Requires: the columns of the record's descriptor, which is not kept.
  TableSegment(uint64_t id_in, SegmentRecord record, column::Segment columns_in,
               std::shared_ptr<std::atomic<int64_t>> changed_bytes_left)
      : id(id_in),
        range(std::move(record.range)),
        made_at(record.made_at),
        columns(std::move(columns_in)),
        first_keys(std::move(record.first_keys)),
        left_out(std::move(record.left_out)),
        sort_key(std::move(record.sort_key)),
        fields(std::move(record.fields)),
        is_sorted(columns.FindColumn(kRowNumberColumnId).has_value()),
        changed(columns.row_count() / kWornShare, std::move(changed_bytes_left)) {}

  // Whether there are stubs of its rows.
  bool holds_rows() const { return needed_below.load() == kTimestampMax; }
  // Whether a stub of this version may be of one of its rows.
  bool MayHold(std::string_view key, Timestamp version) const {
    return row_layout != nullptr && version <= made_at && key >= range.begin &&
           (range.end.empty() || key < range.end);
  }

  // The position in `fields`. None: the segment has no columns of this field.
  std::optional<size_t> FindField(ColumnId column, const std::vector<std::string>& path) const;
  // The unit in which a key would lie.
  uint32_t UnitOf(std::string_view key) const;

  // Whether `changed` has all that it should: else the rows are read.
  bool is_readable() const {
    return is_complete.load(std::memory_order_acquire) && !changed.is_worn();
  }

  // A segment is made anew when one in so many of its keys has changed.
  static constexpr size_t kWornShare = 16;

  const uint64_t id;
  const hidb::KeyRange range;
  const Timestamp made_at;
  const column::Segment columns;
  const std::vector<std::string> first_keys;  // Every kVectorRowsMax-th, in their order.
  const std::vector<ColumnId> left_out;       // As of the record.
  const std::vector<hidb::SortKeyPart> sort_key;
  const std::vector<ShreddedField> fields;
  const bool is_sorted;
  ChangedKeys changed;
  // How the row store has its rows, so that it can hold them; null: it cannot. Set before others
  // see the segment.
  std::shared_ptr<const hidb::TableLayout> row_layout;
  // Readers of snapshots below this one may meet stubs of its rows. kTimestampMax: all readers.
  std::atomic<Timestamp> needed_below{0};
  std::atomic<bool> is_emptied{false};  // All rows that it can hold have been replaced by stubs.
  // False after a start, until the keys that changed after `noted_up_to` are found.
  std::atomic<bool> is_complete{true};
  bool is_committed = true;  // False: only the transaction that has loaded it reads it.
  Timestamp noted_up_to = 0;
  // Lives as long as the blocks may be read: its deleter gives them free.
  std::shared_ptr<const void> blocks;
};
// The ids of the key's columns, and the layout of rows that a segment has in full.
std::vector<ColumnId> KeyColumnsOf(const hidb::TableLayout& table);
std::shared_ptr<const hidb::TableLayout> RowLayoutOf(const column::Segment& columns,
                                                     const std::vector<ColumnId>& key_columns);
using SegmentList = std::vector<std::shared_ptr<TableSegment>>;  // In the order of their ranges.

// Finds keys among the rows of a segment. A *place* is a position in the order of keys. It is the
// number of the key's row, unless the segment is sorted.
//
// Thread safety: none. Lifetime: shorter than that of all it is made of.
class SegmentKeys {
 public:
  SegmentKeys(const TableSegment& segment, const hidb::TableLayout& table,
              column::BlockSource& blocks);

  // Sets the place of the key, and whether it is a row's.
  Status Find(ChangedKey* key);
  // Where a range within the segment's begins or ends: the first place whose key is not below.
  Result<uint32_t> PositionOf(std::string_view key, bool is_end);
  // The row that has the key at a place.
  Result<uint32_t> RowAt(uint32_t place);
  // Which rows have the keys from one place to another, without those of the changed keys: 1, the
  // others 0. Requires: a sorted segment.
  Result<std::vector<uint8_t>> RowsAt(uint32_t begin, uint32_t end,
                                      std::span<const ChangedKey> changed);
  // The keys of rows from `first_row` on, at most up to the next multiple of kVectorRowsMax.
  // `selection`: of which of them; null: of all.
  Status Read(uint32_t first_row, size_t row_count, const Selection* selection, Vector* out);

 private:
  Result<bool> IsNext(const std::string& key);
  uint32_t RowsFrom(uint32_t first_row) const;  // In the vector that begins there.
  Status ReadKeys(uint32_t first_row);
  Status KeyOf(size_t row, std::string* key) const;
  Status ReadSorted(uint32_t first_row, size_t row_count, const Selection* selection, Vector* out);
  // Calls `use` with places and their rows.
  template <typename Use>
  Status ForEachPlace(uint32_t begin, uint32_t end, Use use);

  const TableSegment& segment_;
  const hidb::TableLayout& table_;
  std::vector<column::ColumnReader> readers_;
  std::vector<Vector> values_;  // The key's columns, of the places that were read last.
  // Of a sorted segment: the rows of places, and once they are needed the places of all rows.
  std::optional<column::ColumnReader> row_numbers_;
  std::vector<uint32_t> places_;
  uint32_t first_row_ = ~uint32_t{0};
  uint32_t next_ = 0;  // The row behind the one that was found last, counted from first_row_.
  std::string next_key_;
};

}  // namespace helios::storage
