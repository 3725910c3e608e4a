#include "query/exec/internal/write/key_values.h"

#include <algorithm>

#include "common/types/compare.h"
#include "common/types/io.h"
#include "query/exec/internal/write/table_writer.h"
#include "query/exec/internal/write/violations.h"

namespace helios::exec {

bool HaveSame(const std::vector<uint32_t>& columns, const Chunk& a, const Chunk& b, size_t row) {
  return std::ranges::all_of(columns, [&](uint32_t column) {
    const Vector &left = a.column(column), &right = b.column(column);
    if (left.IsNull(row) || right.IsNull(row)) return left.IsNull(row) && right.IsNull(row);
    return CompareRowsForSort(left, row, right, row, {}) == 0;
  });
}

std::string ShowKey(const std::vector<Value>& key, const TextFormat& format) {
  std::string text = "(";
  for (size_t i = 0; i < key.size(); ++i) {
    if (i > 0) text += ", ";
    if (key[i].is_null()) {
      text += "null";
      continue;
    }
    Result<std::string> value = FormatTextValue(key[i], format);
    text += value.ok() ? value.value() : "?";
  }
  return text + ")";
}

std::string DescribeKey(QueryState& query, const plan::WriteTarget& target,
                        const std::vector<uint32_t>& columns, const std::string& values) {
  if (!MayReadKey(query, target, columns)) return "Key";
  return fmt::format("Key {}={}", DescribeNames(target, columns), values);
}

Status WithKeyColumns(Status error, QueryState& query, const plan::WriteTarget& target,
                      const std::vector<uint32_t>& columns) {
  if (!MayReadKey(query, target, columns)) return error;
  for (const uint32_t column : columns) {
    error.mutable_info().subjects.push_back(target.column_names[column]);
  }
  return error;
}

}  // namespace helios::exec
