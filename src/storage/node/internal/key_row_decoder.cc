#include "storage/node/internal/key_row_decoder.h"

#include <algorithm>

namespace helios::storage {

KeyRowDecoder::KeyRowDecoder(const hidb::TableLayout& table, const std::vector<uint32_t>& columns) {
  size_t found_count = 0;
  for (const uint32_t position : table.key_columns) {
    if (found_count == columns.size()) break;
    const hidb::ColumnLayout& column = table.columns[position];
    const auto found = std::ranges::find(columns, position);
    const KeyColumn key_column(column.type, column.physical, {});
    if (found == columns.end()) {
      parts_.push_back({key_column, kNowhere, Vector(column.type, column.physical, 1)});
      continue;
    }
    if (!KeyKeepsValue(column.type.oid)) return;
    parts_.push_back({key_column, static_cast<size_t>(found - columns.begin()), Vector()});
    ++found_count;
  }
  has_all_ = !columns.empty() && found_count == columns.size();
}

Status KeyRowDecoder::Decode(std::string_view row_key, std::span<Vector* const> out, size_t row) {
  for (Part& part : parts_) {
    if (part.target == kNowhere) {
      HELIOS_TRY(DecodeKey(part.column, &row_key, &part.skipped, 0));
    } else {
      HELIOS_TRY(DecodeKey(part.column, &row_key, out[part.target], row));
    }
  }
  return Status::Ok();
}

}  // namespace helios::storage
