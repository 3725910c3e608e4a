#include "query/files/internal/arrow_type.h"

#include <charconv>
#include <string_view>

#include "common/types/numeric/numeric.h"

namespace helios::files {
namespace {

using Kind = ArrowType::Kind;
namespace t = type_oid;

struct Simple {
  std::string_view format;
  Kind kind;
  Oid type;
  uint32_t width = 0;
  int64_t per_second = 0;
};

constexpr int64_t kMilli = 1'000;
constexpr int64_t kMicro = 1'000'000;
constexpr int64_t kNano = 1'000'000'000;

// An unsigned type needs the next larger one of SQL, which has only signed ones.
constexpr Simple kSimple[] = {
    {"n", Kind::kNull, t::kText},
    {"b", Kind::kBool, t::kBool},
    {"c", Kind::kSigned, t::kInt2, 1},
    {"s", Kind::kSigned, t::kInt2, 2},
    {"i", Kind::kSigned, t::kInt4, 4},
    {"l", Kind::kSigned, t::kInt8, 8},
    {"C", Kind::kUnsigned, t::kInt2, 1},
    {"S", Kind::kUnsigned, t::kInt4, 2},
    {"I", Kind::kUnsigned, t::kInt8, 4},
    {"L", Kind::kUnsigned, t::kNumeric, 8},
    {"e", Kind::kFloat, t::kFloat4, 2},
    {"f", Kind::kFloat, t::kFloat4, 4},
    {"g", Kind::kFloat, t::kFloat8, 8},
    {"u", Kind::kText, t::kText, 4},
    {"U", Kind::kText, t::kText, 8},
    {"z", Kind::kBinary, t::kBytea, 4},
    {"Z", Kind::kBinary, t::kBytea, 8},
    {"tdD", Kind::kDate, t::kDate, 4},
    {"tts", Kind::kTime, t::kTime, 4, 1},
    {"ttm", Kind::kTime, t::kTime, 4, kMilli},
    {"ttu", Kind::kTime, t::kTime, 8, kMicro},
    {"ttn", Kind::kTime, t::kTime, 8, kNano},
};

// Before the colon of a timestamp's format; behind it stands the time zone, if there is one.
constexpr std::pair<std::string_view, int64_t> kTimestamps[] = {
    {"tss:", 1}, {"tsm:", kMilli}, {"tsu:", kMicro}, {"tsn:", kNano}};

// The next number of a list "a,b,c".
int32_t TakeNumber(std::string_view* list, int32_t otherwise) {
  int32_t number = otherwise;
  const auto [end, error] = std::from_chars(list->data(), list->data() + list->size(), number);
  list->remove_prefix(static_cast<size_t>(end - list->data()));
  if (list->starts_with(',')) list->remove_prefix(1);
  return error == std::errc() ? number : otherwise;
}

void ReadDecimal(std::string_view format, ArrowType* type) {
  const int32_t precision = TakeNumber(&format, 0);
  type->scale = TakeNumber(&format, 0);
  type->width = static_cast<uint32_t>(TakeNumber(&format, 128)) / 8;
  const Result<int32_t> typmod = NumericTypmod(precision, type->scale);
  if (type->width > sizeof(__int128) || type->scale < 0 || !typmod.ok()) {
    type->reason = "numbers of more than 38 digits";
    return;
  }
  type->kind = Kind::kDecimal;
  type->sql_type = {t::kNumeric, *typmod};
}

void ReadNested(std::string_view format, ArrowType* type) {
  for (const ArrowType& child : type->children) {
    if (child.kind != Kind::kUnsupported) continue;
    type->reason = child.reason;
    return;
  }
  type->sql_type = {t::kJsonb};
  if (format == "+s") {
    type->kind = Kind::kStruct;
  } else if (format == "+m") {
    type->kind = Kind::kMap;
    type->width = 4;
  } else if (format == "+l" || format == "+L") {
    type->kind = Kind::kList;
    type->width = format == "+l" ? 4 : 8;
    const ArrowType& element = type->children[0];
    if (!element.is_nested()) type->sql_type = {FindType(element.sql_type.oid)->array};
  }
}

void ReadFormat(std::string_view format, ArrowType* type) {
  for (const Simple& simple : kSimple) {
    if (simple.format != format) continue;
    type->kind = simple.kind;
    type->sql_type = {simple.type};
    type->width = simple.width;
    type->per_second = simple.per_second;
    return;
  }
  for (const auto& [prefix, per_second] : kTimestamps) {
    if (!format.starts_with(prefix)) continue;
    type->kind = Kind::kTimestamp;
    type->sql_type = {format.size() > prefix.size() ? t::kTimestamptz : t::kTimestamp};
    type->width = 8;
    type->per_second = per_second;
    return;
  }
  if (format.starts_with("d:")) return ReadDecimal(format.substr(2), type);
  if (format.starts_with("w:")) {
    std::string_view width = format.substr(2);
    type->kind = Kind::kFixedBinary;
    type->sql_type = {t::kBytea};
    type->width = static_cast<uint32_t>(TakeNumber(&width, 0));
    return;
  }
  if (format.starts_with('+')) ReadNested(format, type);
}

}  // namespace

ArrowType ReadArrowType(const ArrowSchema& schema) {
  ArrowType type;
  type.name = schema.name == nullptr ? "" : schema.name;
  for (int64_t i = 0; i < schema.n_children; ++i) {
    type.children.push_back(ReadArrowType(*schema.children[i]));
  }
  ReadFormat(schema.format, &type);
  if (type.kind == Kind::kUnsupported && type.reason.empty()) {
    type.reason = "values of the type \"" + std::string(schema.format) + "\"";
  }
  return type;
}

}  // namespace helios::files
