// A page's bytes are, for each column: the number of NULLs as a varint, then validity, offsets and
// values, each behind its length. They never leave the process.

#include "protocol/gateway/internal/page_builder.h"

#include <algorithm>

#include "common/base/codec.h"
#include "common/expr/json_text.h"
#include "common/types/io.h"
#include "common/types/numeric/numeric.h"

namespace helios::protocol::gateway {
namespace {

struct Rows {
  const Vector& vector;
  size_t first, count;
  size_t first_in_page;
};

template <typename T, typename Convert = std::identity>
void AddFixed(const Rows& rows, PageColumn* to, Convert convert = {}) {
  const size_t begin = to->values.size();
  to->values.resize(begin + rows.count * sizeof(T));
  char* const place = to->values.data() + begin;
  for (size_t i = 0; i < rows.count; ++i) {
    if (rows.vector.IsNull(rows.first + i)) {
      to->SetNull(rows.first_in_page + i);
    } else {
      const T value = convert(rows.vector.At<T>(rows.first + i));
      std::memcpy(place + i * sizeof(T), &value, sizeof(T));
    }
  }
}

template <typename Append>
Status AddVarying(const Rows& rows, PageColumn* to, const Append& append) {
  for (size_t i = 0; i < rows.count; ++i) {
    if (rows.vector.IsNull(rows.first + i)) {
      to->SetNull(rows.first_in_page + i);
    } else {
      HELIOS_TRY(append(rows.first + i));
    }
    if (to->values.size() > INT32_MAX) {
      return Error(ErrorCode::kProgramLimitExceeded).Message("values of the result are too long");
    }
    to->offsets.push_back(static_cast<int32_t>(to->values.size()));
  }
  return Status::Ok();
}

Status AddTexts(const Column& column, const Rows& rows, const TextFormat& format, PageColumn* to) {
  const Oid type = column.field.type.oid;
  const Vector& from = rows.vector;
  if (type == type_oid::kText || type == type_oid::kVarchar || type == type_oid::kJson ||
      type == type_oid::kJsonb || type == type_oid::kBytea || type == type_oid::kNumeric) {
    return AddVarying(rows, to, [&](size_t row) {
      to->values.append(from.View(row));
      return Status::Ok();
    });
  }
  // Vectors print as JSON's arrays.
  const bool prints =
      column.type == WireType::kText || type == type_oid::kVector || type == type_oid::kHalfvec;
  return AddVarying(rows, to, [&](size_t row) {
    return prints ? FormatText(from, row, format, &to->values)
                  : expr::AppendJson(from, row, format, &to->values);
  });
}

Status AddColumn(const Column& column, const Rows& rows, const TextFormat& format, PageColumn* to) {
  switch (column.type) {
    case WireType::kBool:
      AddFixed<uint8_t>(rows, to);
      break;
    case WireType::kInt16:
      AddFixed<int16_t>(rows, to);
      break;
    case WireType::kInt32:
    case WireType::kFloat32:
      AddFixed<int32_t>(rows, to);
      break;
    case WireType::kInt64:
    case WireType::kFloat64:
    case WireType::kTime:
      AddFixed<int64_t>(rows, to);
      break;
    case WireType::kDate:
      AddFixed<int32_t>(rows, to, [](int32_t date) { return UnixDays(date); });
      break;
    case WireType::kTimestamp:
    case WireType::kTimestampTz:
      AddFixed<int64_t>(rows, to, [](int64_t timestamp) { return UnixMicros(timestamp); });
      break;
    case WireType::kDecimal:
    case WireType::kText:
    case WireType::kBinary:
    case WireType::kJson:
      return AddTexts(column, rows, format, to);
  }
  return Status::Ok();
}

// Requires: it is finite.
int32_t DigitCount(const Numeric& value) {
  const __int128 coefficient = value.is_small() ? value.small_coefficient() : 0;
  if (!value.is_small() || coefficient > INT64_MAX || coefficient < -INT64_MAX) {
    return static_cast<int32_t>(value.CoefficientDigits().size());
  }
  const auto magnitude = static_cast<uint64_t>(coefficient < 0 ? -coefficient : coefficient);
  int32_t count = 0;
  for (uint64_t power = 1; power <= magnitude; power *= 10) ++count;
  return count;
}

PageColumn DecodeNumerics(const Column& column, size_t row_count, const PageColumn& encoded) {
  PageColumn to{.validity = encoded.validity, .null_count = encoded.null_count};
  if (column.type == WireType::kText) {
    to.offsets.push_back(0);
    for (size_t row = 0; row < row_count; ++row) {
      if (!encoded.IsNull(row)) Numeric::Decode(encoded.View(row)).Format(&to.values);
      to.offsets.push_back(static_cast<int32_t>(to.values.size()));
    }
    return to;
  }
  to.values.resize(row_count * sizeof(__int128));
  for (size_t row = 0; row < row_count; ++row) {
    if (encoded.IsNull(row)) continue;
    Numeric value = Numeric::Decode(encoded.View(row));
    if (value.scale() != column.scale) value = value.Round(column.scale);
    const __int128 coefficient = value.small_coefficient();
    std::memcpy(to.values.data() + row * sizeof(coefficient), &coefficient, sizeof(coefficient));
  }
  return to;
}

}  // namespace

PageBuilder::PageBuilder(std::vector<Column> columns)
    : columns_(std::move(columns)), digits_(columns_.size()) {
  page_.columns.resize(columns_.size());
  BeginPage();
}

void PageBuilder::BeginPage() {
  page_.row_count = 0;
  for (size_t index = 0; index < columns_.size(); ++index) {
    PageColumn& column = page_.columns[index];
    const WireType type = columns_[index].type;
    column.validity.clear();
    column.null_count = 0;
    column.offsets.assign(WidthOf(type) == 0 || type == WireType::kDecimal ? 1 : 0, 0);
    column.values.clear();
  }
}

Status PageBuilder::Add(const Chunk& chunk, size_t first_row, size_t row_count,
                        const TextFormat& format) {
  for (size_t index = 0; index < columns_.size(); ++index) {
    const Vector& vector = chunk.column(index);
    HELIOS_TRY(AddColumn(columns_[index], {vector, first_row, row_count, page_.row_count}, format,
                         &page_.columns[index]));
    if (columns_[index].type != WireType::kDecimal) continue;
    Digits& most = digits_[index];
    for (size_t row = first_row; row < first_row + row_count && most.is_finite; ++row) {
      if (vector.IsNull(row)) continue;
      const Numeric value = Numeric::Decode(vector.View(row));
      most.is_finite = value.is_finite();
      if (!most.is_finite) break;
      most.scale = std::max(most.scale, value.scale());
      most.integer_digits = std::max(most.integer_digits, DigitCount(value) - value.scale());
    }
  }
  page_.row_count += row_count;
  return Status::Ok();
}

size_t PageBuilder::byte_count() const {
  size_t bytes = 0;
  for (const PageColumn& column : page_.columns) {
    bytes += column.values.size() + column.offsets.size() * sizeof(int32_t);
  }
  return bytes;
}

void PageBuilder::TakePage(std::string* out) {
  out->clear();
  for (PageColumn& column : page_.columns) {
    column.Seal(page_.row_count);
    AppendVarint(out, column.null_count);
    AppendLengthPrefixed(out, column.validity);
    AppendLengthPrefixed(out, {reinterpret_cast<const char*>(column.offsets.data()),
                               column.offsets.size() * sizeof(int32_t)});
    AppendLengthPrefixed(out, column.values);
  }
  BeginPage();
}

std::vector<Column> PageBuilder::FinishColumns() const {
  constexpr int32_t kInt64Digits = 18;
  std::vector<Column> columns = columns_;
  for (size_t index = 0; index < columns.size(); ++index) {
    Column& column = columns[index];
    const Digits& most = digits_[index];
    if (column.type != WireType::kDecimal) continue;
    if (!most.is_finite || most.integer_digits > kDecimalDigitsMax) {
      column.type = WireType::kText;
      continue;
    }
    column.scale = std::max(column.scale, most.scale);
    if (most.integer_digits + column.scale > kDecimalDigitsMax) {
      // Rounding may give one more integer digit.
      column.scale = std::max(0, kDecimalDigitsMax - most.integer_digits - 1);
    }
    if (most.integer_digits + column.scale > column.precision) column.precision = kDecimalDigitsMax;
    column.fits_int64 = most.integer_digits + column.scale <= kInt64Digits;
  }
  return columns;
}

Result<Page> DecodePage(std::span<const Column> columns, size_t row_count, std::string_view bytes) {
  ByteReader reader(bytes);
  Page page{.row_count = row_count};
  for (const Column& column : columns) {
    PageColumn& to = page.columns.emplace_back();
    HELIOS_TRY(to.null_count, reader.Varint());
    HELIOS_TRY(to.validity, reader.LengthPrefixed());
    HELIOS_TRY(const std::string_view offsets, reader.LengthPrefixed());
    HELIOS_TRY(to.values, reader.LengthPrefixed());
    to.offsets.resize(offsets.size() / sizeof(int32_t));
    std::ranges::copy(offsets, reinterpret_cast<char*>(to.offsets.data()));
    if (column.field.type.oid == type_oid::kNumeric) to = DecodeNumerics(column, row_count, to);
  }
  return page;
}

}  // namespace helios::protocol::gateway
