#include "dialect/tsql/procedural/internal/text_size.h"

#include <string_view>
#include <utility>

#include "common/types/text.h"

namespace helios::tsql {

Chunk CutLongValues(Chunk rows, std::span<const Column> columns, size_t bytes_max) {
  for (size_t index = 0; index < columns.size(); ++index) {
    const DataType& type = columns[index].type;
    const Vector& whole = rows.column(index);
    const Oid oid = whole.type().oid;
    const bool is_text = oid == type_oid::kText || oid == type_oid::kVarchar;
    if (type.length != DataType::kMax || (!is_text && oid != type_oid::kBytea)) continue;
    const size_t count = type.kind == TypeKind::kNVarChar ? bytes_max / 2 : bytes_max;
    Vector cut(whole.type());
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (whole.IsNull(row)) {
        cut.SetNull(row);
      } else {
        const std::string_view value = whole.View(row);
        cut.SetString(row, value.substr(0, is_text ? Utf8Offset(value, count) : count));
      }
    }
    rows.column(index) = std::move(cut);
  }
  return rows;
}

}  // namespace helios::tsql
