#include "dialect/snowflake/statements/rows.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <deque>
#include <iterator>

#include "common/base/ascii.h"
#include "common/sys/crypto.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "dialect/snowflake/statements/json.h"
#include "dialect/snowflake/statements/reading.h"
#include "protocol/gateway/arrow_stream.h"

namespace helios::protocol::snowflake {
namespace {

using gateway::ArrowArray;
using gateway::ArrowField;
using gateway::Column;
using gateway::PageColumn;
using gateway::WireType;

constexpr int64_t kTextLengthMax = 16 << 20;
constexpr int64_t kBinaryLengthMax = 8 << 20;
constexpr int64_t kSecondUs = 1'000'000;
constexpr int64_t kNanosPerMicro = 1000;

struct ShownType {
  std::string_view name;
  std::optional<int64_t> precision, scale, length, byte_length;
};

ShownType ShownTypeOf(const Column& column) {
  constexpr int32_t kTypmodHeader = 4;
  const SqlType type = column.field.type;
  switch (column.type) {
    case WireType::kBool:
      return {.name = "boolean"};
    case WireType::kInt16:
    case WireType::kInt32:
    case WireType::kInt64:
      return {.name = "fixed", .precision = gateway::kDecimalDigitsMax, .scale = 0};
    case WireType::kDecimal:
      return {.name = "fixed", .precision = column.precision, .scale = column.scale};
    case WireType::kFloat32:
    case WireType::kFloat64:
      return {.name = "real"};
    case WireType::kDate:
      return {.name = "date"};
    case WireType::kTime:
      return {.name = "time", .precision = 0, .scale = 9};
    case WireType::kTimestamp:
      return {.name = "timestamp_ntz", .precision = 0, .scale = 9};
    case WireType::kTimestampTz:
      return {.name = "timestamp_ltz", .precision = 0, .scale = 9};
    case WireType::kBinary:
      return {.name = "binary", .length = kBinaryLengthMax, .byte_length = kBinaryLengthMax};
    case WireType::kJson:
      if (column.declared_type == "OBJECT") return {.name = "object"};
      if (column.declared_type == "ARRAY") return {.name = "array"};
      if (type.oid == type_oid::kJson || type.oid == type_oid::kJsonb) return {.name = "variant"};
      return {.name = type.oid == type_oid::kRecord ? "object" : "array"};
    case WireType::kText:
      break;
  }
  const bool has_length = (type.oid == type_oid::kVarchar || type.oid == type_oid::kBpchar) &&
                          type.typmod > kTypmodHeader;
  const int64_t length = has_length ? type.typmod - kTypmodHeader : kTextLengthMax;
  return {.name = "text", .length = length, .byte_length = std::min(4 * length, kTextLengthMax)};
}

// Snowflake has one type of floats. 0.1 of the short type is 0.1 there too.
double RealAt(const Column& column, const PageColumn& values, size_t row) {
  if (column.type == WireType::kFloat64) return values.At<double>(row);
  std::string text;
  AppendText(column, values, row, &text);
  return ParseFloat64(text).value();
}

// --- JSON

void AppendSeconds(int64_t us, std::string* out) {
  const uint64_t amount = us < 0 ? -static_cast<uint64_t>(us) : us;
  fmt::format_to(std::back_inserter(*out), "{}{}.{:06}000", us < 0 ? "-" : "", amount / kSecondUs,
                 amount % kSecondUs);
}

// Of a type whose text needs no escapes.
void AppendPlainCell(const Column& column, const PageColumn& values, size_t row, std::string* out) {
  switch (column.type) {
    case WireType::kBool:
      return out->push_back(values.At<uint8_t>(row) != 0 ? '1' : '0');
    case WireType::kBinary:
      out->append(AsciiUpper(sys::HexEncode(values.View(row))));
      return;
    case WireType::kDate:
      return FormatInt64(values.At<int32_t>(row), out);
    case WireType::kTime:
    case WireType::kTimestamp:
    case WireType::kTimestampTz:
      return AppendSeconds(values.At<int64_t>(row), out);
    case WireType::kFloat32:
    case WireType::kFloat64:
      if (const double real = RealAt(column, values, row); std::isinf(real)) {
        out->append(real < 0 ? "-inf" : "inf");
        return;
      }
      [[fallthrough]];
    default:
      return AppendText(column, values, row, out);
  }
}

std::string JsonRowsOf(std::span<const Column> columns, const gateway::Page& page, int indent) {
  std::string out;
  std::string variant;
  for (size_t row = 0; row < page.row_count; ++row) {
    out.append(row == 0 ? "[" : ",[");
    for (size_t index = 0; index < columns.size(); ++index) {
      const PageColumn& values = page.columns[index];
      if (index > 0) out.push_back(',');
      if (values.IsNull(row)) {
        out.append("null");
      } else if (columns[index].type == WireType::kText) {
        JsonEscape(values.View(row), &out);
      } else if (columns[index].type == WireType::kJson) {
        variant.clear();
        AppendVariant(values.View(row), indent, &variant);
        JsonEscape(variant, &out);
      } else {
        out.push_back('"');
        AppendPlainCell(columns[index], values, row, &out);
        out.push_back('"');
      }
    }
    out.push_back(']');
  }
  return out;
}

// --- Arrow

// Turns the columns of a page into Arrow's, where Snowflake's layout is another.
class ArrowEncoder {
 public:
  ArrowEncoder(size_t row_count, int indent) : row_count_(row_count), indent_(indent) {}

  void Add(const Column& column, const PageColumn& values) {
    ArrowField& field = fields_.emplace_back(gateway::ArrowFieldOf(column));
    ArrowArray& array = arrays_.emplace_back(ArrowArray{row_count_, &values, {}});
    field.name = SwapCase(field.name);
    if (column.type == WireType::kFloat32) {
      field.type = WireType::kFloat64;
      array.values = Map<double>(values, [&](size_t row) { return RealAt(column, values, row); });
    } else if (column.type == WireType::kDecimal && column.fits_int64) {
      field.type = WireType::kInt64;
      array.values = Map<int64_t>(values, [&](size_t row) { return values.At<__int128>(row); });
    } else if (column.type == WireType::kTime) {
      field.type = WireType::kInt64;
      array.values = Map<int64_t>(
          values, [&](size_t row) { return values.At<int64_t>(row) * kNanosPerMicro; });
    } else if (column.type == WireType::kTimestamp || column.type == WireType::kTimestampTz) {
      SplitTimestamps(values, &field, &array);
    } else if (column.type == WireType::kJson) {
      array.values = ShowVariants(values);
    }
    const ShownType type = ShownTypeOf(column);
    field.metadata = {{"logicalType", AsciiUpper(type.name)},
                      {"precision", std::to_string(type.precision.value_or(38))},
                      {"scale", std::to_string(type.scale.value_or(0))},
                      {"charLength", std::to_string(type.length.value_or(0))},
                      {"byteLength", std::to_string(type.byte_length.value_or(0))}};
  }

  std::string Finish() const {
    std::string out;
    gateway::AppendArrowSchema(fields_, &out);
    if (row_count_ > 0) gateway::AppendArrowBatch(fields_, arrays_, row_count_, &out);
    gateway::AppendArrowEnd(&out);
    return out;
  }

 private:
  PageColumn& WithNullsOf(const PageColumn& values) {
    return made_.emplace_back(
        PageColumn{.validity = values.validity, .null_count = values.null_count});
  }

  template <typename T, typename Get>
  const PageColumn* Map(const PageColumn& values, const Get& get) {
    PageColumn& to = WithNullsOf(values);
    to.values.resize(row_count_ * sizeof(T));
    for (size_t row = 0; row < row_count_; ++row) {
      const auto value = static_cast<T>(get(row));
      std::memcpy(to.values.data() + row * sizeof(T), &value, sizeof(T));
    }
    return &to;
  }

  // Into seconds, rounded down, and nanoseconds.
  void SplitTimestamps(const PageColumn& values, ArrowField* field, ArrowArray* array) {
    const auto fraction_us = [&](size_t row) {
      return (values.At<int64_t>(row) % kSecondUs + kSecondUs) % kSecondUs;
    };
    const PageColumn* epochs = Map<int64_t>(values, [&](size_t row) {
      return (values.At<int64_t>(row) - fraction_us(row)) / kSecondUs;
    });
    const PageColumn* fractions =
        Map<int32_t>(values, [&](size_t row) { return fraction_us(row) * kNanosPerMicro; });
    field->shape = ArrowField::Shape::kStruct;
    field->children = {{.name = "epoch", .type = WireType::kInt64},
                       {.name = "fraction", .type = WireType::kInt32}};
    array->children = {{row_count_, epochs, {}}, {row_count_, fractions, {}}};
  }

  const PageColumn* ShowVariants(const PageColumn& values) {
    // Offsets have 31 bits, and blanks may multiply the size of a page.
    constexpr size_t kIndentedBytesMax = size_t{512} << 20;
    PageColumn& to = WithNullsOf(values);
    to.offsets.push_back(0);
    for (size_t row = 0; row < row_count_; ++row) {
      const int indent = to.values.size() < kIndentedBytesMax ? indent_ : 0;
      if (!values.IsNull(row)) AppendVariant(values.View(row), indent, &to.values);
      to.offsets.push_back(static_cast<int32_t>(to.values.size()));
    }
    return &to;
  }

  const size_t row_count_;
  const int indent_;
  std::vector<ArrowField> fields_;
  std::vector<ArrowArray> arrays_;
  std::deque<PageColumn> made_;
};

}  // namespace

std::string TypeTextOf(const Column& column) {
  const ShownType type = ShownTypeOf(column);
  if (type.name == "fixed") {
    return fmt::format("NUMBER({},{})", type.precision.value_or(0), type.scale.value_or(0));
  }
  if (type.name == "text" && type.length != kTextLengthMax) {
    return fmt::format("VARCHAR({})", type.length.value_or(0));
  }
  return AsciiUpper(type.name);
}

std::string RowTypeOf(std::span<const Column> columns) {
  std::vector<std::string> items;
  for (const Column& column : columns) {
    const ShownType type = ShownTypeOf(column);
    items.push_back(JsonBuilder()
                        .Text("name", SwapCase(column.field.name))
                        .Text("database", "")
                        .Text("schema", "")
                        .Text("table", "")
                        .Bool("nullable", !column.is_not_null)
                        .Text("type", type.name)
                        .Number("precision", type.precision)
                        .Number("scale", type.scale)
                        .Number("length", type.length)
                        .Number("byteLength", type.byte_length)
                        .Null("collation")
                        .Finish());
  }
  return JsonArray(items);
}

std::string EncodeRows(std::span<const Column> columns, const gateway::Page& page, RowStyle style) {
  if (!style.is_arrow) return JsonRowsOf(columns, page, style.json_indent);
  ArrowEncoder encoder(page.row_count, style.json_indent);
  for (size_t index = 0; index < columns.size(); ++index) {
    encoder.Add(columns[index], page.columns[index]);
  }
  return encoder.Finish();
}

}  // namespace helios::protocol::snowflake
