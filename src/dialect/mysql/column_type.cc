#include "dialect/mysql/column_type.h"

#include <fmt/format.h>

#include "catalog/objects.h"
#include "sql/deparse/deparse.h"
#include "types/integer_range.h"
#include "types/io.h"

namespace helios::compute {

namespace {

namespace t = type_oid;

// Of bpchar and varchar: PostgreSQL counts the header of a stored text too.
constexpr int32_t kLengthHeader = 4;

std::string WithLength(std::string_view name, int32_t modifier, int32_t header) {
  return modifier <= header ? std::string(name) : fmt::format("{}({})", name, modifier - header);
}

std::string DecimalOf(int32_t modifier) {
  if (modifier < kLengthHeader) return "decimal(65,30)";  // The most that MySQL's have.
  const int32_t digits = modifier - kLengthHeader;
  return fmt::format("decimal({},{})", digits >> 16, digits & 0x7ff);
}

std::string EnumOf(const catalog::UserType& type) {
  std::string text;
  for (const catalog::EnumLabel& label : type.labels) {
    text += text.empty() ? "enum(" : ",";
    text += sql::QuoteLiteral(label.label);
  }
  return text.empty() ? "enum('')" : text + ")";
}

}  // namespace

std::string ColumnTypeOf(SqlType type, const catalog::CatalogTypeLookup& lookup) {
  if (const IntegerRange* const range = RangeOf(type)) return std::string(range->shown);
  switch (type.oid) {
    case t::kBool:
      return "tinyint(1)";
    case t::kInt2:
      return "smallint";
    case t::kInt4:
      return "int";
    case t::kInt8:
      return "bigint";
    case t::kFloat4:
      return "float";
    case t::kFloat8:
      return "double";
    case t::kNumeric:
      return DecimalOf(type.typmod);
    case t::kBpchar:
      return WithLength("char", type.typmod, kLengthHeader);
    case t::kVarchar:
      // Without a length it holds as much as a text.
      if (type.typmod <= kLengthHeader) return "longtext";
      return WithLength("varchar", type.typmod, kLengthHeader);
    case t::kName:
      return "varchar(64)";
    case t::kText:
      return "text";
    case t::kBytea:
      return "blob";
    case t::kDate:
      return "date";
    case t::kTime:
      return WithLength("time", type.typmod, 0);
    case t::kTimestamp:
      return WithLength("datetime", type.typmod, 0);
    case t::kTimestamptz:
      return WithLength("timestamp", type.typmod, 0);
    case t::kJson:
    case t::kJsonb:
      return "json";
    case t::kBit:
      return WithLength("bit", type.typmod, 0);
    default:
      break;
  }
  const catalog::UserType* const user = lookup.snapshot().FindUserType(type.oid);
  if (user != nullptr && user->type_kind == catalog::UserType::TypeKind::kEnum) {
    return EnumOf(*user);
  }
  return FormatType(type, &lookup);
}

}  // namespace helios::compute
