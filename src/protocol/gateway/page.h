// Rows of a result in the types that warehouses' clients know, column by column, laid out as Arrow
// has them.
#pragma once

#include <cstdint>
#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "query/session/result.h"

namespace helios::protocol::gateway {

inline constexpr int32_t kDecimalDigitsMax = 38;

// Infinite dates and timestamps become the first and the last of the years 1 to 9999.
enum class WireType : uint8_t {
  kBool,  // uint8_t, 0 or 1.
  kInt16,
  kInt32,
  kInt64,
  kFloat32,
  kFloat64,
  kDecimal,      // __int128, the value times 10^scale.
  kDate,         // int32_t, days since 1970.
  kTime,         // int64_t, microseconds since midnight.
  kTimestamp,    // int64_t, microseconds since 1970.
  kTimestampTz,  // The same, in UTC.
  kText,         // Also all types that have no line here, as they print.
  kBinary,
  kJson,  // json and jsonb; also arrays, vectors and records, written as JSON.
};

// SQL's dates and timestamps as those above.
int32_t UnixDays(int32_t date);
int64_t UnixMicros(int64_t timestamp);

// The bytes of one value; 0: they vary.
size_t WidthOf(WireType type);

struct Column {
  compute::FieldDescription field;  // The name and the SQL type.
  WireType type = WireType::kText;
  // Of kDecimal. A numeric without a typmod gets precision 38, and the largest scale of its values
  // that leaves room for their integer digits. If one is NaN or too long, the column is kText.
  int32_t precision = 0, scale = 0;
  bool fits_int64 = false;  // Of kDecimal: so do all values, times 10^scale.
  // These two are known of plain columns of tables only (compute::FieldOrigin).
  bool is_not_null = false;
  std::string declared_type;
};

// What a field is on the wire, as far as its type tells.
Column ColumnOf(const compute::FieldDescription& field);

// The values of one column in a page. A NULL has zero bytes of the type's width, or no bytes.
struct PageColumn {
  std::string validity;  // A bit for each row, lowest first, set unless NULL. Empty: no NULL.
  size_t null_count = 0;
  std::vector<int32_t> offsets;  // Where widths vary: one more than there are rows.
  std::string values;

  bool IsNull(size_t row) const {
    return !validity.empty() && (validity[row >> 3] >> (row & 7) & 1) == 0;
  }
  template <typename T>
  T At(size_t row) const {
    T value;
    std::memcpy(&value, values.data() + row * sizeof(T), sizeof(T));
    return value;
  }
  std::string_view View(size_t row) const {
    return std::string_view(values).substr(offsets[row], offsets[row + 1] - offsets[row]);
  }
  // For whoever builds one: each row at most once, and Seal behind the last row.
  void SetNull(size_t row);
  void Seal(size_t row_count);
};

struct Page {
  size_t row_count = 0;
  std::vector<PageColumn> columns;
};

// Requires: the rows are in the page.
Page Slice(std::span<const Column> columns, const Page& page, size_t first_row, size_t row_count);

// Appends a value as SQL writes it in ISO style: "12.50", "true", "2024-01-31 10:00:00.5".
// Timestamps have no zone, and binary values are hexadecimal. Requires: it is not NULL.
void AppendText(const Column& column, const PageColumn& values, size_t row, std::string* out);

}  // namespace helios::protocol::gateway
