#include "common/types/sized_types.h"

#include <algorithm>
#include <iterator>

#include "common/types/integer_range.h"

namespace helios {

namespace {

namespace t = type_oid;

// The modifier is the place here, from 1. At rest in catalogs.
constexpr ByteBound kTexts[] = {{"tinytext", 255}, {"text", 65'535}, {"mediumtext", 16'777'215}};
constexpr ByteBound kBlobs[] = {{"tinyblob", 255}, {"blob", 65'535}, {"mediumblob", 16'777'215}};
// From here on: twice the length, and one more for `binary`.
constexpr int32_t kFirstWithLength = 4;
constexpr int64_t kLengthMax = 65'535;

}  // namespace

std::optional<ByteBound> ByteBoundOf(SqlType type) {
  if (type.typmod < 1 || (type.oid != t::kText && type.oid != t::kBytea)) return std::nullopt;
  if (type.typmod < kFirstWithLength) {
    return (type.oid == t::kText ? kTexts : kBlobs)[type.typmod - 1];
  }
  if (type.oid == t::kText) return std::nullopt;
  const int32_t packed = type.typmod - kFirstWithLength;
  const bool is_padded = packed % 2 == 1;
  return ByteBound{is_padded ? "binary" : "varbinary", packed / 2, true, is_padded};
}

std::optional<SqlType> FindSizedType(std::string_view name, int64_t length, int64_t scale) {
  if (name == "float" || name == "double") {
    if (length < 1 || length > 255 || scale < 0 || scale > std::min<int64_t>(length, 30))
      return std::nullopt;
    return SqlType{name == "float" ? t::kFloat4 : t::kFloat8,
                   static_cast<int32_t>(length << 8 | scale)};
  }
  if (name == "unsigned64") return kUnsigned64;
  for (int32_t i = 0; i < std::ssize(kTexts); ++i) {
    if (kTexts[i].name == name) return SqlType{t::kText, i + 1};
    if (kBlobs[i].name == name) return SqlType{t::kBytea, i + 1};
  }
  if ((name != "binary" && name != "varbinary") || length < 0 || length > kLengthMax) {
    return std::nullopt;
  }
  return SqlType{t::kBytea,
                 kFirstWithLength + 2 * static_cast<int32_t>(length) + (name == "binary" ? 1 : 0)};
}

std::optional<FloatDigits> FloatDigitsOf(SqlType type) {
  if (type.typmod < 256 || (type.oid != t::kFloat4 && type.oid != t::kFloat8)) return std::nullopt;
  return FloatDigits{type.typmod >> 8, type.typmod & 0xff};
}

int32_t PostgreSqlTypmod(SqlType type) {
  if (type == kUnsigned64) return (20 << 16) + 4;
  return RangeOf(type) != nullptr || ByteBoundOf(type).has_value() ||
                 FloatDigitsOf(type).has_value()
             ? -1
             : type.typmod;
}

}  // namespace helios
