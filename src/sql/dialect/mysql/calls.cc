// Calls of functions. Those with a grammar of their own are in special_calls.cc.
#include "base/ascii.h"
#include "expr/function_registry.h"
#include "sql/dialect/mysql/special_calls.h"

namespace helios::sql::mysql {

namespace {

struct SameFunction {
  std::string_view name;
  std::string_view of_postgresql;
};

// What PostgreSQL computes in the same way, perhaps under another name.
constexpr SameFunction kSame[] = {
    {"abs", "abs"},
    {"bit_and", "bit_and"},
    {"bit_length", "bit_length"},
    {"bit_or", "bit_or"},
    {"bit_xor", "bit_xor"},
    {"char_length", "char_length"},
    {"character_length", "char_length"},
    {"concat_ws", "concat_ws"},
    {"connection_id", "pg_backend_pid"},
    {"cume_dist", "cume_dist"},
    {"dense_rank", "dense_rank"},
    {"first_value", "first_value"},
    {"json_array", "jsonb_build_array"},
    {"json_arrayagg", "jsonb_agg"},
    {"json_object", "jsonb_build_object"},
    {"json_objectagg", "jsonb_object_agg"},
    {"json_pretty", "jsonb_pretty"},
    {"lag", "lag"},
    {"last_value", "last_value"},
    {"lcase", "lower"},
    {"lead", "lead"},
    {"length", "octet_length"},
    {"lower", "lower"},
    {"max", "max"},
    {"md5", "md5"},
    {"min", "min"},
    {"nth_value", "nth_value"},
    {"ntile", "ntile"},
    {"octet_length", "octet_length"},
    {"percent_rank", "percent_rank"},
    {"pi", "pi"},
    {"rand", "random"},
    {"rank", "rank"},
    {"replace", "replace"},
    {"reverse", "reverse"},
    {"row_number", "row_number"},
    {"sign", "sign"},
    {"std", "stddev_pop"},
    {"stddev", "stddev_pop"},
    {"stddev_pop", "stddev_pop"},
    {"stddev_samp", "stddev_samp"},
    {"sum", "sum"},
    {"ucase", "upper"},
    {"upper", "upper"},
    {"var_pop", "var_pop"},
    {"var_samp", "var_samp"},
    {"variance", "var_pop"},
};
static_assert(std::ranges::is_sorted(kSame, {}, &SameFunction::name));

bool IsRegistered(const std::string& name) {
  return !expr::ScalarFunctionsNamed(name).empty() || !expr::AggregatesNamed(name).empty();
}

// MySQL's own functions come before those of users, and these before what only PostgreSQL has.
ast::NameList Resolve(ast::NameList name) {
  if (name.size() > 1) return name;
  const std::string lower = AsciiLower(name[0]);
  const auto* const same =
      std::ranges::lower_bound(kSame, std::string_view(lower), {}, &SameFunction::name);
  if (same != std::end(kSame) && same->name == lower) {
    return {"pg_catalog", std::string(same->of_postgresql)};
  }
  if (IsRegistered(fmt::format("{}.{}", kSchema, lower))) return {kSchema, lower};
  return name;
}

}  // namespace

ast::ExprPtr ReadCall(Parser& parser, ast::NameList name, int location) {
  if (name.size() == 1) {
    if (const SpecialCall* special = FindSpecialCall(AsciiLower(name[0]))) {
      return special->read(parser, location);
    }
  }
  return dialect::ReadCall(parser, Resolve(std::move(name)), location);
}

ast::ExprPtr ReadCallWithoutParenthesis(Parser& parser, const Prefix&) {
  const int location = parser.location();
  const SpecialCall* const special = FindSpecialCall(TextOf(parser.token().word));
  parser.Advance();
  if (parser.Take(Word::kLeftParen)) return special->read(parser, location);
  return special->read_without_parenthesis(parser, location);
}

}  // namespace helios::sql::mysql
