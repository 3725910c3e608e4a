// DB2's functions and special registers, written out in PostgreSQL's words. Views and defaults
// therefore keep their meaning. A function that is not named here is PostgreSQL's of that name.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "common/base/ascii.h"
#include "dialect/common/statements/readers.h"
#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/db2/db2.h"
#include "dialect/db2/parser/readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::db2 {
namespace {

struct Spelling {
  std::string_view name;
  size_t argument_count;
  std::string_view text;  // `$1` stands for the first argument. Empty: the function is refused.
};

constexpr Spelling kSpellings[] = {
    {"ucase", 1, "upper($1)"},
    {"lcase", 1, "lower($1)"},
    {"concat", 2, "$1 || $2"},
    // The blanks of a CHAR count.
    {"length", 1, "length($1 || '')"},
    {"locate", 2, "strpos($2, $1)"},
    {"locate", 3,
     "CASE strpos(substr($2, $3), $1) WHEN 0 THEN 0 ELSE strpos(substr($2, $3), $1) + $3 - 1 END"},
    {"posstr", 2, "strpos($1, $2)"},
    {"nullif", 2, "NULLIF($1, $2)"},
    {"log", 1, "ln($1)"},
    {"rand", 0, "random()"},
    {"strip", 1, "btrim($1)"},
    {"round", 2, "round($1::numeric, $2)"},
    {"truncate", 2, "trunc($1::numeric, $2)"},
    {"year", 1, "extract(year FROM $1::date)::int4"},
    {"quarter", 1, "extract(quarter FROM $1::date)::int4"},
    {"month", 1, "extract(month FROM $1::date)::int4"},
    {"day", 1, "extract(day FROM $1::date)::int4"},
    {"dayofyear", 1, "extract(doy FROM $1::date)::int4"},
    {"dayofweek", 1, "extract(dow FROM $1::date)::int4 + 1"},
    {"days", 1, "date_mi($1::date, '0001-01-01'::date) + 1"},
    {"hour", 1, "extract(hour FROM $1::time)::int4"},
    {"minute", 1, "extract(minute FROM $1::time)::int4"},
    {"second", 1, "floor(extract(second FROM $1::time))::int4"},
    {"timestamp", 2, "$1::date + $2::time"},
    {"translate", 3, {}},
    {"identity_val_local", 0, "NULLIF(mysql.last_insert_id(), 0)::numeric(31,0)"},
};

// Functions that are casts.
constexpr std::pair<std::string_view, std::string_view> kCastNames[] = {
    {"smallint", "int2"},       {"int", "int4"},     {"integer", "int4"},
    {"bigint", "int8"},         {"real", "float4"},  {"double", "float8"},
    {"date", "date"},           {"time", "time(0)"}, {"varchar", "text"},
    {"timestamp", "timestamp"}, {"blob", "bytea"}};

// Copies of copies grow exponentially. CopyOf bounds their nodes, and this their literals.
ast::ExprPtr CopyArgument(Parser& parser, const ast::Expr& argument) {
  constexpr size_t kLiteralBytesMax = size_t{1} << 20;
  size_t byte_count = 0;
  ast::ExprPtr copy = warehouse::CopyOf(parser, argument);
  ast::WalkExprs(std::as_const(*copy), [&byte_count](const ast::Expr& part) {
    if (const auto* constant = ast::TryAs<ast::Constant>(&part))
      byte_count += constant->text.size();
    return ast::WalkStep::kDescend;
  });
  if (byte_count > kLiteralBytesMax) {
    parser.Fail(Error(ErrorCode::kStatementTooComplex).Message("expression is too complex"));
  }
  return copy;
}

// The average of integers has no fraction.
ast::ExprPtr SpellAverage(Parser& parser, ast::FunctionCall& call) {
  ast::ExprList calls;
  calls.push_back(CopyArgument(parser, call));
  call.name = {"min"};
  calls.push_back(CopyArgument(parser, call));
  return SpellOut(
      parser, "CASE WHEN pg_typeof($2)::oid IN (20, 21, 23) THEN trunc($1::numeric) ELSE $1 END",
      std::move(calls));
}

// DECIMAL(value, precision, scale). Null: the digits are no constants.
ast::ExprPtr SpellDecimal(Parser& parser, ast::FunctionCall& call) {
  int32_t digits[2] = {0, 0};
  if (call.args.size() < 2 || call.args.size() > 3) return nullptr;
  for (size_t i = 1; i < call.args.size(); ++i) {
    const auto* const constant = ast::TryAs<ast::Constant>(call.args[i].get());
    if (constant == nullptr || constant->constant_kind != ast::ConstantKind::kInteger)
      return nullptr;
    digits[i - 1] = constant->int_value;
  }
  return MakeDb2Cast(parser, std::move(call.args[0]), DecimalText(digits[0], digits[1]));
}

bool TakesDateTimes(std::string_view name) {
  return std::ranges::any_of(kSpellings, [name](const Spelling& spelling) {
    return spelling.name == name && (spelling.text.find("$1::date") != std::string_view::npos ||
                                     spelling.text.find("$1::time") != std::string_view::npos);
  });
}

// Null: it is PostgreSQL's function.
ast::ExprPtr SpellCall(Parser& parser, const std::string& name, ast::FunctionCall& call) {
  using enum TypeText::Kind;
  if (name == "avg") return SpellAverage(parser, call);
  if (call.distinct || call.star || call.over != nullptr) return nullptr;
  if (name == "coalesce" || name == "value" || name == "nvl") {
    if (call.args.empty()) return nullptr;
    auto coalesce = Make<ast::Coalesce>(call.location);
    coalesce->args = std::move(call.args);
    return coalesce;
  }
  // The functions of dates and times take DB2's spelling of them.
  for (const ast::ExprPtr& argument : call.args) {
    auto* const constant = ast::TryAs<ast::Constant>(argument.get());
    if (constant != nullptr && TakesDateTimes(name)) constant->text = WithIsoTime(constant->text);
  }
  if (name == "decimal" || name == "dec") return SpellDecimal(parser, call);
  for (const Spelling& spelling : kSpellings) {
    if (spelling.name == name && spelling.argument_count == call.args.size()) {
      if (spelling.text.empty()) parser.Refuse("the function " + AsciiUpper(name), call.location);
      return SpellOut(parser, std::string(spelling.text), std::move(call.args));
    }
  }
  for (const auto& [function, type] : kCastNames) {
    if (function != name || call.args.size() != 1) continue;
    const TypeText::Kind kind = type.starts_with("int")                      ? kInteger
                                : type.starts_with("time") || type == "date" ? kDateTime
                                                                             : kOther;
    return MakeDb2Cast(parser, std::move(call.args[0]), {fmt::format("pg_catalog.{}", type), kind});
  }
  if (name == "char") parser.Refuse("the function CHAR", call.location);
  return nullptr;
}

// TRIM([LEADING | TRAILING | BOTH] [character] FROM text), behind its parenthesis.
ast::ExprPtr ReadTrimRest(Parser& parser, int location) {
  const char* const name = parser.Take(Word::kLeading)    ? "ltrim"
                           : parser.Take(Word::kTrailing) ? "rtrim"
                                                          : "btrim";
  parser.Take(Word::kBoth);
  ast::ExprList args;
  if (!parser.Is(Word::kFrom)) args.push_back(ReadExpr(parser));
  if (parser.Take(Word::kFrom)) args.insert(args.begin(), ReadExpr(parser));
  parser.Expect(Word::kRightParen);
  return MakeCall({"pg_catalog", name}, location, std::move(args));
}

std::string TextOfRegister(const std::string& name) {
  if (name == "date") return "CURRENT_DATE";
  if (name == "time") return "date_trunc('second', statement_timestamp())::time(0)";
  // DB2's clock moves on within a transaction.
  if (name == "timestamp") return "statement_timestamp()::timestamp";
  if (name == "user") return ShownName("SESSION_USER");
  if (name == "schema" || name == "sqlid") return ShownName("current_schema()");
  if (name == "server") return ShownName("current_database()");
  if (name == "isolation") {
    return "CASE current_setting('default_transaction_isolation') WHEN 'serializable' THEN 'RR' "
           "WHEN 'repeatable read' THEN 'RS' WHEN 'read committed' THEN 'CS' ELSE 'UR' END";
  }
  const std::string setting = SettingOfRegister(name);
  return setting.empty() ? "" : fmt::format("COALESCE(current_setting('{}', true), '')", setting);
}

}  // namespace

ast::ExprPtr SpellOut(Parser& parser, const std::string& text, ast::ExprList arguments) {
  // No text is deeper.
  constexpr int kTextHeight = 6;
  for (int i = 0; i < kTextHeight; ++i) parser.AddHeight();
  if (parser.has_failed()) return MakeNull(parser.location());
  ast::ExprPtr tree = warehouse::MakeExpression(parser, text);
  std::vector<int> uses(arguments.size());
  for (size_t at = text.find('$'); at != std::string::npos; at = text.find('$', at + 1)) {
    ++uses[text[at + 1] - '1'];
  }
  ast::ReplaceExprs(tree, [&](ast::Expr& part) -> ast::ExprPtr {
    const auto* const parameter = ast::TryAs<ast::Parameter>(&part);
    if (parameter == nullptr) return nullptr;
    ast::ExprPtr& argument = arguments[parameter->number - 1];
    return --uses[parameter->number - 1] == 0 ? std::move(argument)
                                              : CopyArgument(parser, *argument);
  });
  return tree;
}

ast::ExprPtr ReadDb2Call(Parser& parser, ast::NameList name, int location) {
  if (name.size() == 2 && (name[0] == "sysibm" || name[0] == "sysfun")) name.erase(name.begin());
  const std::string plain_name = name.size() == 1 ? name[0] : "";
  if (plain_name == "trim") return ReadTrimRest(parser, location);
  ast::ExprPtr call = ReadCall(parser, std::move(name), location);
  auto& function = ast::As<ast::FunctionCall>(*call);
  if (plain_name == "count_big") function.name = {"count"};
  // These are of the whole population.
  if (plain_name == "stddev") function.name = {"stddev_pop"};
  if (plain_name == "variance") function.name = {"var_pop"};
  ast::ExprPtr spelled = SpellCall(parser, plain_name, function);
  return spelled != nullptr ? std::move(spelled) : std::move(call);
}

std::string SettingOfRegister(std::string_view name) {
  if (name == "client_applname") return "application_name";
  const bool is_kept = name == "client_wrkstnname" || name == "client_userid" ||
                       name == "client_acctng" || name == "lc_ctype";
  return is_kept ? fmt::format("db2.{}", name) : "";
}

ast::ExprPtr ReadRegister(Parser& parser, const Prefix&) {
  constexpr std::string_view kJoined = "current_";
  const int location = parser.location();
  parser.Take(Word::kCurrent);
  parser.Take("locale");
  std::string name = parser.ReadLabel();
  if (name.starts_with(kJoined)) name.erase(0, kJoined.size());
  const std::string text = TextOfRegister(name);
  if (text.empty()) parser.Refuse("the register CURRENT " + AsciiUpper(name), location);
  if (parser.has_failed()) return MakeNull(location);
  return warehouse::MakeExpression(parser, text);
}

}  // namespace helios::sql::dialect::db2
