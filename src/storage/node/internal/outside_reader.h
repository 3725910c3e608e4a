#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/types/codec/row_codec.h"
#include "storage/kv/kv_store.h"
#include "storage/node/internal/read_point.h"
#include "storage/node/internal/row_reader.h"
#include "storage/node/internal/version_cursor.h"
#include "storage_api/storage_service.h"

namespace helios::storage {

// Reads the values that lie outside the rows of a request. While a chunk is filled, the reader only
// notes which rows have such values. It reads them afterwards, when a filter may have dropped most
// of the rows.
//
// Thread safety: none. Lifetime: shorter than the store's, the table's and the read point's.
class OutsideReader {
 public:
  enum class Order : uint8_t {
    kScan,   // Rows come in key order, and most of them: a cursor for each column goes along.
    kByKey,  // They lie anywhere: each value is looked up.
  };
  // `columns`: the request's, positions in the table. `read_count` counts the values read.
  OutsideReader(kv::KvStore& store, std::atomic<uint64_t>& read_count,
                const hidb::TableLayout& table, std::vector<uint32_t> columns,
                const ReadPoint& read_point, const hidb::ReadView& view, Order order);

  // Row `row` of the chunk has these values outside; `index` counts the request's columns.
  void Note(std::string_view row_key, size_t row, const std::vector<RowDecoder::Outside>& values);
  // What has been noted since the last Read of everything.
  size_t noted_bytes() const { return noted_bytes_; }

  // Reads the noted values into the chunk. `which`: of these of the request's columns, by position;
  // empty: of all that were not read yet. `rows`: for these rows; null: for all.
  Status Read(const std::vector<bool>& which, const Selection* rows, Chunk* out);

 private:
  struct Noted {
    std::string row_key;
    SelectionIndex row;
    uint32_t byte_count;
  };
  struct Column {
    std::vector<Noted> noted;               // Of the chunk that is being filled.
    std::unique_ptr<VersionCursor> cursor;  // kScan: made when first needed.
  };
  Status ReadColumn(size_t index, const std::vector<bool>& chosen, Vector* out);
  // The value stored under the key; absent: there is none.
  Result<std::optional<std::string_view>> Find(Column* column, uint16_t id, const std::string& key);
  Result<std::optional<std::string_view>> FindAlong(Column* column, uint16_t id,
                                                    const std::string& key);

  kv::KvStore& store_;
  std::atomic<uint64_t>& read_count_;
  const hidb::TableLayout& table_;
  const hidb::SpaceId space_;
  const std::vector<uint32_t> columns_;
  const ReadPoint& read_point_;
  const hidb::ReadView& view_;
  const Order order_;
  std::vector<Column> noted_;  // By position in `columns_`; empty until something is noted.
  size_t noted_bytes_ = 0;
  std::unique_ptr<RowReader> reader_;  // kByKey, and own writes.
};

}  // namespace helios::storage
