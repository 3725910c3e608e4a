#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/compression_mode.h"
#include "common/base/ids.h"
#include "common/types/value.h"
#include "storage_api/vector_index.h"

namespace helios::hidb {

struct ShardMap;  // shards.h

// Names one ordered key space of a shard: the rows of a table or the entries of an index. It is the
// catalog's storage id (pg_class.relfilenode), so TRUNCATE and rewrites move to a new space and
// leave the old one to be dropped at commit.
using SpaceId = uint32_t;

// Keys from `begin` up to but without `end`; empty: unbounded. Without space and timestamp.
struct KeyRange {
  std::string begin;
  std::string end;
};

// A range of one space.
struct KeySearch {
  SpaceId space = 0;
  KeyRange range;
};

// A line that no value is above.
inline constexpr uint32_t kNeverOutside = UINT32_MAX;

struct ColumnLayout {
  uint16_t id = 0;  // pg_attribute.attnum: never reused within a table.
  SqlType type;
  PhysicalType physical = PhysicalType::kInt32;
  // What rows written before the column was added show; NULL when absent.
  std::optional<Value> missing;
  // Values of more bytes are written outside their row (storage_api/outside_values.h). What is
  // stored may have been written by another line.
  uint32_t outside_above = kNeverOutside;
};

// A column by which rows are sorted.
struct SortKeyPart {
  uint16_t column = 0;  // ColumnLayout::id
  bool descending = false;
  bool nulls_first = false;

  friend bool operator==(const SortKeyPart&, const SortKeyPart&) = default;
};

// How the rows of a table lie at rest: key by common/types/codec/key_codec.h, value by
// common/types/codec/row_codec.h (docs/formats/). The value holds every column, also those of the
// key. Within a space no key is a prefix of another (both codecs give that). Immutable and shared
// by every plan that names the table's catalog version.
struct TableLayout {
  SpaceId space = 0;
  std::vector<ColumnLayout> columns;  // In attnum order, dropped columns left out.
  // Positions in `columns` of the primary key; empty: rows have a hidden 8-byte row id
  // (StorageService::AllocateRowIds), big-endian, as key.
  std::vector<uint32_t> key_columns;
  // Whether column segments may stand beside the rows, and how small they are made.
  bool has_segments = true;
  // False: what a segment has of a row lies only there.
  bool keeps_rows = true;
  CompressionMode compression = CompressionMode::kQueryLow;
  // The order of rows inside a column segment; empty: that of their keys.
  std::vector<SortKeyPart> sort_key;
  // How the rows are spread over groups; null: all lie in one.
  std::shared_ptr<const ShardMap> shards;
  // Positions in `columns` of the shard key. Empty: the table has no shards, or they follow from
  // row ids alone.
  std::vector<uint32_t> shard_columns;
};

// In a request's list of columns: not a column but the transaction that wrote the row (xid).
inline constexpr uint32_t kWriterColumn = ~uint32_t{0};
// A transaction as rows name it. 0 to 2 have meanings of their own.
inline uint32_t XidOf(TxnId txn) {
  const auto low = static_cast<uint32_t>(txn.value());
  return low < 3 ? low + 3 : low;
}

// How a value of an inverted index becomes entries (storage_api/inverted_index.h).
enum class EntryClass : uint8_t;

struct IndexPart {
  SqlType type;
  PhysicalType physical = PhysicalType::kInt32;
  bool descending = false;
  bool nulls_first = false;
  // Position in TableLayout::columns, or -1 for an expression, which compute evaluates.
  int32_t column = -1;
  EntryClass entry_class{};  // Of an inverted index.
};

// An index entry's key is the encoded parts followed by the row key; its value is the length of the
// parts (varint). A unique index holds at most one live entry per parts without NULL (with
// `nulls_distinct` false: per parts). Entries of a vector index are as vector_index.h says, those
// of an inverted index, of which a row may have many, as inverted_index.h says.
struct IndexLayout {
  SpaceId space = 0;
  bool unique = false;
  bool nulls_distinct = true;
  bool inverted = false;  // USING gin
  std::vector<IndexPart> parts;
  std::optional<VectorIndexOptions> vector;  // Else its entries are in the order of their parts.
};

}  // namespace helios::hidb
