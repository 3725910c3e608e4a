#include "storage/node/internal/row_keys.h"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <vector>

#include "common/types/codec/key_codec.h"

namespace helios::storage {
namespace {

// Of a table without a primary key.
constexpr size_t kRowIdBytes = sizeof(uint64_t);

// One part of a key, with a place for its value.
struct Part {
  explicit Part(const hidb::ColumnLayout& layout)
      : column(layout.type, layout.physical, SortOrder{}),
        value(layout.type, layout.physical, /*row_count_max=*/1) {}

  KeyColumn column;
  Vector value;
};

}  // namespace

bool AreRowKeys(const hidb::TableLayout& table, std::span<const hidb::KeyRange> ranges) {
  const auto has_one_key = [](const hidb::KeyRange& range) {
    return !range.begin.empty() && range.end == KeyPrefixEnd(range.begin);
  };
  if (ranges.empty() || !std::ranges::all_of(ranges, has_one_key)) return false;
  std::vector<Part> parts;
  parts.reserve(table.key_columns.size());
  for (const uint32_t position : table.key_columns) parts.emplace_back(table.columns[position]);
  return std::ranges::all_of(ranges, [&](const hidb::KeyRange& range) {
    std::string_view rest = range.begin;
    if (parts.empty()) return rest.size() == kRowIdBytes;
    // A key that ends before all its parts are there is a prefix of others.
    for (Part& part : parts) {
      if (rest.empty() || !DecodeKey(part.column, &rest, &part.value, 0).ok()) return false;
    }
    return rest.empty();
  });
}

}  // namespace helios::storage
