// Calls of functions: their arguments, what follows them, and what they become. A function that is
// not named here or in functions.def is a user's, or PostgreSQL's of that name.
#include <fmt/format.h>

#include <algorithm>
#include <memory>
#include <string>
#include <utility>

#include "common/base/ascii.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/statements/readers.h"
#include "dialect/common/statements/statements.h"
#include "dialect/common/system_views/catalog_queries.h"
#include "dialect/oracle/functions/formulas.h"
#include "dialect/oracle/parser/readers.h"

namespace helios::sql::dialect::oracle {
namespace {

using CallPtr = std::unique_ptr<ast::FunctionCall>;

// TRIM([LEADING | TRAILING | BOTH] [character] FROM text), behind its parenthesis.
ast::ExprPtr ReadTrimCall(Parser& parser, int location) {
  const char* const name = parser.Take(Word::kLeading)    ? "ltrim"
                           : parser.Take(Word::kTrailing) ? "rtrim"
                                                          : "_trim";
  parser.Take(Word::kBoth);
  ast::ExprList args;
  if (!parser.Is(Word::kFrom)) args.push_back(ReadExpr(parser));
  if (parser.Take(Word::kFrom)) {
    if (!args.empty()) args[0] = MakeFormula("_letter", location, std::move(args[0]));
    args.insert(args.begin(), ReadExpr(parser));
  }
  parser.Expect(Word::kRightParen);
  parser.AddHeight();
  return MakeCall({kFormulaSchema, name}, location, std::move(args));
}

ast::ExprPtr ReadExtractCall(Parser& parser, int location) {
  constexpr std::string_view kUnits[] = {"year", "month", "day", "hour", "minute", "second"};
  const std::string unit = parser.ReadLabel();
  if (std::ranges::find(kUnits, unit) == std::end(kUnits)) {
    parser.Refuse("EXTRACT of " + AsciiUpper(unit), location);
  }
  parser.Expect(Word::kFrom);
  ast::ExprPtr value = ReadExpr(parser);
  parser.Expect(Word::kRightParen);
  return MakeFormula("_extract", location, MakeText(unit, -1), std::move(value));
}

// SYS_CONTEXT('USERENV', name) and USERENV(name), behind the parenthesis.
ast::ExprPtr ReadContextCall(Parser& parser, bool has_namespace, int location) {
  static constexpr std::pair<std::string_view, std::string_view> kFacts[] = {
      {" current_schema session_schema ", "pg_oracle._shown(pg_catalog.current_schema())"},
      {" session_user authenticated_identity ", "pg_oracle._user()"},
      {" current_user ", "pg_oracle._shown(CURRENT_USER)"},
      {" db_name db_unique_name con_name service_name instance_name ",
       "pg_oracle._shown(pg_catalog.current_database())"},
      {" sid sessionid ", "pg_catalog.pg_backend_pid()"},
      {" ip_address ", "pg_catalog.host(pg_catalog.inet_client_addr())"},
      {" module client_program_name ",
       "NULLIF(pg_catalog.current_setting('application_name'), '')"},
      {" language ", "'AMERICAN_AMERICA.AL32UTF8'"},
      {" lang ", "'US'"},
      {" nls_territory ", "'AMERICA'"},
      {" nls_date_language ", "'AMERICAN'"},
      {" nls_sort ", "'BINARY'"},
      {" nls_date_format ",
       "COALESCE(NULLIF(pg_catalog.current_setting('oracle.nls_date_format', true), ''), "
       "'DD-MON-RR')"},
      {" isdba ",
       "CASE pg_catalog.current_setting('is_superuser') WHEN 'on' THEN 'TRUE' ELSE "
       "'FALSE' END"}};
  const auto read_name = [&] {
    if (!parser.Is(TokenKind::kText)) parser.Refuse("SYS_CONTEXT of what is no literal");
    return AsciiLower(parser.ReadText());
  };
  if (has_namespace) {
    if (read_name() != "userenv") parser.Refuse("a context other than USERENV", location);
    parser.Expect(Word::kComma);
  }
  const std::string name = read_name();
  parser.Expect(Word::kRightParen);
  for (const auto& [names, text] : kFacts) {
    if (names.find(" " + name + " ") == std::string_view::npos) continue;
    return MakeFormula("to_char", location, warehouse::MakeExpression(parser, std::string(text)));
  }
  parser.Refuse("the context " + AsciiUpper(name), location);
  return MakeNull(location);
}

bool TakeNullTreatment(Parser& parser) {
  parser.Take(Word::kRespect, Word::kNulls);
  return parser.Take(Word::kIgnore, Word::kNulls);
}

// Up to the parenthesis that ends them, which it passes. Gives whether NULLs are to be ignored.
bool ReadCallList(Parser& parser, ast::FunctionCall* call) {
  bool ignores_nulls = false;
  call->star = parser.Take(Word::kStar);
  if (!call->star && !parser.Is(Word::kRightParen)) {
    call->distinct = parser.Take(Word::kDistinct) || parser.Take(Word::kUnique);
    if (!call->distinct) parser.Take(Word::kAll);
    ReadList(parser, [&] {
      if (parser.IsName() && parser.IsAhead(Word::kFatArrow)) {
        auto named = Make<ast::NamedArgument>(parser.location());
        named->name = parser.ReadLabel();
        parser.Advance();
        named->value = ReadExpr(parser);
        call->args.push_back(std::move(named));
        return;
      }
      call->args.push_back(ReadExpr(parser));
      ignores_nulls |= TakeNullTreatment(parser);
    });
  }
  if (parser.Is(Word::kDefault)) parser.Refuse("DEFAULT ON CONVERSION ERROR");
  // No text is too long here.
  if (warehouse::TakeWords(parser, "on", "overflow") && !parser.Take("error")) {
    parser.Refuse("ON OVERFLOW TRUNCATE");
  }
  parser.Expect(Word::kRightParen);
  return TakeNullTreatment(parser) || ignores_nulls;
}

// Behind KEEP and its parenthesis. The largest value of the first rows is the first value, once the
// rows are sorted by it too.
ast::ExprPtr ReadKeepRest(Parser& parser, CallPtr call) {
  parser.Expect(Word::kDenseRank);
  const bool takes_last = parser.Take(Word::kLast);
  if (!takes_last) parser.Expect(Word::kFirst);
  parser.Expect(Word::kOrder, Word::kBy);
  call->order_by = ReadSortItems(parser);
  parser.Expect(Word::kRightParen);
  ReadOver(parser, call.get());
  const bool is_max = call->name == ast::NameList{"max"};
  if ((!is_max && call->name != ast::NameList{"min"}) || call->args.size() != 1 ||
      (call->over != nullptr && !warehouse::IsOverWholePartition(*call))) {
    parser.Refuse("KEEP with another aggregate than MIN and MAX", call->location);
    return call;
  }
  using enum ast::SortDirection;
  for (ast::SortItem& item : call->order_by) {
    if (!takes_last) break;
    item.direction = item.direction == kDescending ? kAscending : kDescending;
    if (item.nulls == ast::NullsOrder::kDefault) continue;
    item.nulls =
        item.nulls == ast::NullsOrder::kFirst ? ast::NullsOrder::kLast : ast::NullsOrder::kFirst;
  }
  call->args[0] = MakeFormula("_known", call->location, std::move(call->args[0]));
  call->order_by.push_back({warehouse::CopyOf(parser, *call->args[0]),
                            is_max ? kDescending : kAscending, ast::NullsOrder::kLast});
  call->name = {binder::kWarehouseSchema, "first"};
  call->distinct = false;
  if (call->over != nullptr) warehouse::SortWindowInstead(*call);
  parser.AddHeight();
  return call;
}

// What no row of a table can say. Null: the call is another one.
ast::ExprPtr MakeSpecialOracleCall(Parser& parser, CallPtr& call, bool ignores_nulls) {
  const std::string name = call->name[0];
  const int location = call->location;
  constexpr std::string_view kOfRows[] = {"first_value", "last_value", "nth_value", "lag", "lead"};
  if (std::ranges::find(kOfRows, name) != std::end(kOfRows) && call->over != nullptr) {
    // The default frame is the standard's, which the shared reader would replace.
    if (name.ends_with("value")) call->over->has_frame = true;
    return warehouse::FinishValueOfRow(parser, std::move(call), ignores_nulls);
  }
  if (ignores_nulls) parser.Refuse("IGNORE NULLS of " + AsciiUpper(name), location);
  if (name == "count" && call->args.size() == 1 && call->distinct &&
      warehouse::IsOverWholePartition(*call)) {
    return warehouse::CountDistinctInWindow(parser, std::move(call));
  }
  if (name == "listagg") call->within_group = false;
  if (name == "to_char" && call->args.size() == 2) {
    if (auto* const in_zone = AsFormula(call->args[0].get(), "_at_zone")) {
      in_zone->name.back() = "_local_in";
    }
  }
  // All is in English, so only that language may be asked for.
  if (name.starts_with("to_") && call->args.size() == 3) {
    const auto* const literal = ast::TryAs<ast::Constant>(call->args[2].get());
    std::string text = literal != nullptr ? AsciiLower(literal->text) : "";
    std::erase_if(text, [](char c) { return c == ' ' || c == '\''; });
    if (text != "nls_date_language=american" && text != "nls_date_language=english" &&
        text != "nls_numeric_characters=.,") {
      parser.Refuse("another language or other signs of numbers than the default", location);
    }
    call->args.pop_back();
  }
  if (name == "sys_connect_by_path" && call->args.size() == 2) {
    return MakeCall({kFormulaSchema, "_path"}, location, std::move(call->args));
  }
  if (call->args.size() == 1 && (name == "current_timestamp" || name == "systimestamp")) {
    return MakeFormula("_systimestamp", location);
  }
  if (name != "grouping" && name != "grouping_id") return nullptr;
  auto grouping = Make<ast::Grouping>(location);
  grouping->args = std::move(call->args);
  return grouping;
}

}  // namespace

ast::ExprPtr ReadOracleCall(Parser& parser, ast::NameList name, int location) {
  if (name.size() > 1 && name[0] == "sys") name.erase(name.begin());
  if (name.size() == 2 && name[0].starts_with("pg_") && name[0] != "pg_catalog") {
    parser.Refuse("a call in the schema " + name[0], location);
  }
  // A function of one of Oracle's packages has one name in the table.
  if (name.size() == 2 && (name[0].starts_with("dbms_") || name[0].starts_with("utl_")) &&
      !FormulasNamed(name[0] + "_" + name[1]).empty()) {
    name = {name[0] + "_" + name[1]};
  }
  const std::string plain = name.size() == 1 ? name[0] : "";
  if (plain == "trim") return ReadTrimCall(parser, location);
  if (plain == "extract") return ReadExtractCall(parser, location);
  if (plain == "sys_context" || plain == "userenv") {
    return ReadContextCall(parser, plain == "sys_context", location);
  }
  // PostgreSQL has some of these names, with other meanings.
  constexpr std::string_view kLacking[] = {
      "json_object", "json_array", "json_value", "json_query", "json_arrayagg", "json_objectagg",
      "json_exists", "xmlagg",     "xmlelement", "xmltype",    "convert",       "nlssort",
      "substrb",     "instrb",     "dump",       "ora_hash",   "cursor",        "collect"};
  if (std::ranges::find(kLacking, plain) != std::end(kLacking)) {
    parser.Refuse("the function " + AsciiUpper(plain), location);
  }
  auto call = Make<ast::FunctionCall>(location);
  call->name = std::move(name);
  const bool ignores_nulls = ReadCallList(parser, call.get());
  if (parser.Is("keep") && parser.IsAhead(Word::kLeftParen)) {
    parser.Advance();
    parser.Advance();
    return ReadKeepRest(parser, std::move(call));
  }
  if (parser.Take(Word::kWithin, Word::kGroup)) {
    parser.Expect(Word::kLeftParen);
    call->within_group = true;
    call->order_by = ReadOptionalOrderBy(parser);
    parser.Expect(Word::kRightParen);
  }
  ReadOver(parser, call.get());
  if (plain.empty() || parser.has_failed()) return call;
  if (ast::ExprPtr special = MakeSpecialOracleCall(parser, call, ignores_nulls)) return special;
  if (plain.starts_with('_')) return call;
  bool has_formula = false;
  for (const warehouse::Formula* const formula : FormulasNamed(plain)) {
    has_formula |= !formula->row.is_macro;
    if (formula->row.is_macro && formula->Takes(call->args.size())) {
      return warehouse::ExpandMacro(parser, *formula, *call);
    }
  }
  if (has_formula) call->name.insert(call->name.begin(), kFormulaSchema);
  return call;
}

}  // namespace helios::sql::dialect::oracle
