#include "protocol/gateway/page.h"

#include "common/sys/crypto.h"
#include "common/types/datetime/datetime.h"
#include "common/types/datetime/epoch.h"
#include "common/types/datetime/io.h"
#include "common/types/io.h"
#include "common/types/numeric/numeric.h"

namespace helios::protocol::gateway {
namespace {

constexpr int32_t kSqlEpochUnixDays = 10'957;
constexpr int32_t kFirstUnixDay = -719'162;  // 0001-01-01
constexpr int32_t kLastUnixDay = 2'932'896;  // 9999-12-31
constexpr int64_t kDayUs = int64_t{86'400} * 1'000'000;

WireType WireTypeOf(Oid type) {
  switch (type) {
    case type_oid::kBool:
      return WireType::kBool;
    case type_oid::kInt2:
      return WireType::kInt16;
    case type_oid::kInt4:
      return WireType::kInt32;
    case type_oid::kInt8:
      return WireType::kInt64;
    case type_oid::kFloat4:
      return WireType::kFloat32;
    case type_oid::kFloat8:
      return WireType::kFloat64;
    case type_oid::kNumeric:
      return WireType::kDecimal;
    case type_oid::kDate:
      return WireType::kDate;
    case type_oid::kTime:
      return WireType::kTime;
    case type_oid::kTimestamp:
      return WireType::kTimestamp;
    case type_oid::kTimestamptz:
      return WireType::kTimestampTz;
    case type_oid::kBytea:
      return WireType::kBinary;
    case type_oid::kJson:
    case type_oid::kJsonb:
    case type_oid::kRecord:
    case type_oid::kVector:
    case type_oid::kHalfvec:
      return WireType::kJson;
    default:
      const TypeInfo* info = FindType(type);
      const bool is_array = info != nullptr && info->category == TypeCategory::kArray;
      return is_array ? WireType::kJson : WireType::kText;
  }
}

}  // namespace

int32_t UnixDays(int32_t date) {
  if (date == kDateNegativeInfinity) return kFirstUnixDay;
  return date > INT32_MAX - kSqlEpochUnixDays ? kLastUnixDay : date + kSqlEpochUnixDays;
}

int64_t UnixMicros(int64_t timestamp) {
  if (timestamp == kTimestampNegativeInfinity) return kFirstUnixDay * kDayUs;
  return timestamp > INT64_MAX - kSqlEpochUnixMicros ? (kLastUnixDay + 1) * kDayUs - 1
                                                     : timestamp + kSqlEpochUnixMicros;
}

size_t WidthOf(WireType type) {
  switch (type) {
    case WireType::kBool:
      return 1;
    case WireType::kInt16:
      return 2;
    case WireType::kInt32:
    case WireType::kFloat32:
    case WireType::kDate:
      return 4;
    case WireType::kInt64:
    case WireType::kFloat64:
    case WireType::kTime:
    case WireType::kTimestamp:
    case WireType::kTimestampTz:
      return 8;
    case WireType::kDecimal:
      return 16;
    case WireType::kText:
    case WireType::kBinary:
    case WireType::kJson:
      break;
  }
  return 0;
}

Column ColumnOf(const compute::FieldDescription& field) {
  Column column{.field = field, .type = WireTypeOf(field.type.oid)};
  if (column.type != WireType::kDecimal) return column;
  column.precision = kDecimalDigitsMax;
  if (field.type.typmod < 0) return column;
  const int32_t precision = NumericTypmodPrecision(field.type.typmod);
  const int32_t scale = NumericTypmodScale(field.type.typmod);
  if (scale >= 0 && scale <= precision && precision <= kDecimalDigitsMax) {
    column.precision = precision;
    column.scale = scale;
  }
  return column;
}

void PageColumn::SetNull(size_t row) {
  // Bits behind the last row are set, so that rows which are added later need no work.
  if (validity.size() <= row >> 3) validity.resize((row >> 3) + 1, '\xff');
  validity[row >> 3] = static_cast<char>(validity[row >> 3] & ~(1 << (row & 7)));
  ++null_count;
}

void PageColumn::Seal(size_t row_count) {
  if (null_count > 0) validity.resize((row_count + 7) / 8, '\xff');
}

Page Slice(std::span<const Column> columns, const Page& page, size_t first_row, size_t row_count) {
  Page slice{.row_count = row_count};
  for (size_t index = 0; index < columns.size(); ++index) {
    const PageColumn& from = page.columns[index];
    PageColumn& to = slice.columns.emplace_back();
    if (const size_t width = WidthOf(columns[index].type); width > 0) {
      to.values = from.values.substr(first_row * width, row_count * width);
    } else {
      const int32_t begin = from.offsets[first_row];
      for (size_t row = 0; row <= row_count; ++row) {
        to.offsets.push_back(from.offsets[first_row + row] - begin);
      }
      to.values = from.values.substr(begin, to.offsets.back());
    }
    for (size_t row = 0; from.null_count > 0 && row < row_count; ++row) {
      if (from.IsNull(first_row + row)) to.SetNull(row);
    }
    to.Seal(row_count);
  }
  return slice;
}

void AppendText(const Column& column, const PageColumn& values, size_t row, std::string* out) {
  constexpr int32_t kShortestExact = 1;  // As extra_float_digits.
  switch (column.type) {
    case WireType::kBool:
      out->append(values.At<uint8_t>(row) != 0 ? "true" : "false");
      return;
    case WireType::kInt16:
      return FormatInt64(values.At<int16_t>(row), out);
    case WireType::kInt32:
      return FormatInt64(values.At<int32_t>(row), out);
    case WireType::kInt64:
      return FormatInt64(values.At<int64_t>(row), out);
    case WireType::kFloat32:
      return FormatFloat32(values.At<float>(row), kShortestExact, out);
    case WireType::kFloat64:
      return FormatFloat64(values.At<double>(row), kShortestExact, out);
    case WireType::kDecimal:
      return Numeric::FromParts(values.At<__int128>(row), column.scale).Format(out);
    case WireType::kDate:
      return FormatDate(values.At<int32_t>(row) - kSqlEpochUnixDays, DateStyle::kIso,
                        DateOrder::kYmd, out);
    case WireType::kTime:
      return FormatTime(values.At<int64_t>(row), out);
    case WireType::kTimestamp:
    case WireType::kTimestampTz:
      return FormatTimestamp(values.At<int64_t>(row) - kSqlEpochUnixMicros, DateStyle::kIso,
                             DateOrder::kYmd, out);
    case WireType::kBinary:
      out->append(sys::HexEncode(values.View(row)));
      return;
    case WireType::kText:
    case WireType::kJson:
      out->append(values.View(row));
      return;
  }
}

}  // namespace helios::protocol::gateway
