#include "dialect/oracle/parser/types.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <utility>

#include "common/base/ascii.h"
#include "dialect/common/statements/statements.h"
#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/oracle.h"
#include "dialect/oracle/parser/readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::oracle {
namespace {

// (10), (10 CHAR) or (10 BYTE).
std::optional<int64_t> ReadOptionalSize(Parser& parser, bool* counts_bytes = nullptr) {
  if (!parser.Take(Word::kLeftParen)) return std::nullopt;
  const int64_t size = parser.ReadWholeNumber();
  if (!parser.Take(Word::kChar) && parser.Take(Word::kByte) && counts_bytes != nullptr) {
    *counts_bytes = true;
  }
  parser.Expect(Word::kRightParen);
  return size;
}

// `plain`: what the name means without a parenthesis.
DataType ReadNumberRest(Parser& parser, const char* plain) {
  constexpr int64_t kDigitsMax = 38, kScaleMin = -84, kScaleMax = 127;
  if (!parser.Take(Word::kLeftParen)) return {plain};
  const bool is_open = parser.Take(Word::kStar);
  const int64_t precision = is_open ? kDigitsMax : parser.ReadWholeNumber();
  const bool has_scale = parser.Take(Word::kComma);
  const int64_t scale = has_scale ? warehouse::ReadSignedNumber(parser) : 0;
  parser.Expect(Word::kRightParen);
  if (precision < 1 || precision > kDigitsMax) {
    parser.Fail(Numbered(1727, "numeric precision specifier is out of range (1 to 38)"));
  } else if (scale < kScaleMin || scale > kScaleMax) {
    parser.Fail(Numbered(1728, "numeric scale specifier is out of range (-84 to 127)"));
  }
  if (is_open && !has_scale) return {"pg_catalog.numeric"};
  return {fmt::format("pg_catalog.numeric({},{})", precision, scale)};
}

DataType ReadSizedRest(Parser& parser, std::string_view type, std::string declared,
                       bool needs_length) {
  constexpr int64_t kLengthMax = 32'767;
  bool counts_bytes = false;
  std::optional<int64_t> length = ReadOptionalSize(parser, &counts_bytes);
  if (!length.has_value() && needs_length) {
    if (type != "bpchar") parser.Fail();
    length = 1;
  }
  if (length.value_or(1) < 1 || length.value_or(1) > kLengthMax) {
    parser.Fail(Numbered(910, "specified length is out of range for its datatype"));
  }
  const std::string size = length.has_value() ? fmt::format("({})", *length) : "";
  if (type == "bytea") return {"pg_catalog.bytea", "raw" + size};
  if (counts_bytes && declared.empty()) declared = "byte" + size;
  return {fmt::format("pg_catalog.{}{}", type, size), std::move(declared)};
}

DataType ReadTimestampRest(Parser& parser) {
  const int64_t digits = std::min<int64_t>(ReadOptionalSize(parser).value_or(6), 6);
  if (!parser.Take(Word::kWith)) {
    return {fmt::format("pg_catalog.timestamp({})", digits),
            std::string(digits == 0 ? kWholeSeconds : "")};
  }
  const bool is_local = parser.Take(Word::kLocal);
  parser.Expect(Word::kTime, Word::kZone);
  return {fmt::format("pg_catalog.timestamptz({})", digits), is_local ? "local" : ""};
}

DataType ReadIntervalRest(Parser& parser) {
  const bool has_months = parser.Take(Word::kYear);
  if (!has_months) parser.Expect(Word::kDay);
  ReadOptionalSize(parser);
  parser.Expect(Word::kTo, has_months ? Word::kMonth : Word::kSecond);
  if (has_months) return {"interval", "year to month"};
  return {fmt::format("interval({})", std::min<int64_t>(ReadOptionalSize(parser).value_or(6), 6))};
}

}  // namespace

DataType ReadDataType(Parser& parser, bool needs_length) {
  const int location = parser.location();
  const bool is_national = parser.Take(Word::kNational);
  const std::string name = parser.ReadLabel();
  if (name == "number") return ReadNumberRest(parser, "pg_catalog.numeric");
  if (name == "integer" || name == "int" || name == "smallint" || name == "decimal" ||
      name == "dec" || name == "numeric") {
    return ReadNumberRest(parser, "pg_catalog.numeric(38,0)");
  }
  if (name == "float" || name == "real" || (name == "double" && parser.Take(Word::kPrecision))) {
    const int64_t bits = ReadOptionalSize(parser).value_or(name == "real" ? 63 : 126);
    return {"pg_catalog.numeric", fmt::format("float({})", bits)};
  }
  if (name == "char" || name == "character" || name == "nchar" || name == "varchar" ||
      name == "varchar2" || name == "nvarchar2") {
    const bool is_varying = name.find("var") != std::string::npos || parser.Take(Word::kVarying);
    const char* const declared = !is_national && name[0] != 'n' ? ""
                                 : is_varying                   ? "nvarchar2"
                                                                : "nchar";
    return ReadSizedRest(parser, is_varying ? "varchar" : "bpchar", declared, needs_length);
  }
  if (name == "raw") return ReadSizedRest(parser, "bytea", "", needs_length);
  if (name == "timestamp") return ReadTimestampRest(parser);
  if (name == "interval") return ReadIntervalRest(parser);
  if (name == "long" && parser.Take("raw")) return {"pg_catalog.bytea", "long raw"};
  if (name == "long" || name == "nclob") return {"pg_catalog.text", name};
  static constexpr std::pair<std::string_view, std::string_view> kPlain[] = {
      {"date", "timestamp(0)"},    {"clob", "text"},
      {"blob", "bytea"},           {"binary_float", "float4"},
      {"binary_double", "float8"}, {"boolean", "bool"},
      {"rowid", "varchar"}};
  for (const auto& [written, type] : kPlain) {
    if (written == name) return {fmt::format("pg_catalog.{}", type)};
  }
  parser.Refuse("the type " + AsciiUpper(name), location);
  return {"pg_catalog.text"};
}

ast::TypeName MakeTypeName(Parser& parser, const DataType& type, int location) {
  const ast::ExprPtr model = warehouse::MakeExpression(parser, "NULL::" + type.text);
  const auto* const cast = ast::TryAs<ast::Cast>(model.get());
  return cast != nullptr ? ast::Clone(cast->type) : MakeType("text", location);
}

ast::ExprPtr MakeOracleCast(Parser& parser, ast::ExprPtr value, const DataType& type) {
  const int location = value->location;
  ast::FunctionCall* const in_zone = AsFormula(value.get(), "_at_zone");
  if (in_zone != nullptr && type.text.starts_with("pg_catalog.timestamp(")) {
    in_zone->name.back() = "_local_in";
  }
  parser.AddHeight();
  if (type.declared == kWholeSeconds) {
    return MakeFormula("_whole_seconds", location, std::move(value));
  }
  return MakeFormula("_cast", location, std::move(value),
                     warehouse::MakeExpression(parser, "NULL::" + type.text));
}

}  // namespace helios::sql::dialect::oracle
