// Calls of functions. Those with a grammar of their own are in special_calls.cc.
#include "common/base/ascii.h"
#include "common/expr/function_registry.h"
#include "dialect/mysql/functions/special_calls.h"
#include "dialect/mysql/functions/typed_calls.h"

namespace helios::sql::mysql {

namespace {

struct OtherName {
  std::string_view name;
  std::string_view meant;
};

// What PostgreSQL computes in the same way, perhaps under another name.
constexpr OtherName kSame[] = {
    {"connection_id", "pg_backend_pid"},
    {"cume_dist", "cume_dist"},
    {"dense_rank", "dense_rank"},
    {"first_value", "first_value"},
    {"lag", "lag"},
    {"last_value", "last_value"},
    {"lead", "lead"},
    {"nth_value", "nth_value"},
    {"ntile", "ntile"},
    {"percent_rank", "percent_rank"},
    {"pi", "pi"},
    {"rank", "rank"},
    {"row_number", "row_number"},
};

// MySQL's second names for its functions.
constexpr OtherName kSynonyms[] = {
    {"ceiling", "ceil"},
    {"character_length", "char_length"},
    {"from_vector", "vector_to_string"},
    {"json_merge", "json_merge_preserve"},
    {"lcase", "lower"},
    {"octet_length", "length"},
    {"power", "pow"},
    {"sha", "sha1"},
    {"to_vector", "string_to_vector"},
    {"ucase", "upper"},
};

// Steps in the dialect's schema that MySQL does not know. Users may give their functions these
// names.
constexpr std::string_view kSteps[] = {
    "add_days", "add_time", "cut_time",  "date_of", "divide",     "fit_bytes",    "int8_of",
    "text_of",  "time_of",  "to_double", "to_int8", "to_numeric", "timestamp_of", "make_interval"};

std::string_view FindMeant(std::span<const OtherName> names, std::string_view name) {
  const auto found = std::ranges::find(names, name, &OtherName::name);
  return found == names.end() ? "" : found->meant;
}

bool IsOwnFunction(const std::string& name) {
  if (name.starts_with('_') || std::ranges::find(kSteps, name) != std::end(kSteps)) return false;
  const std::string registered = fmt::format("{}.{}", kSchema, name);
  return IsTypedCall(name) || !expr::ScalarFunctionsNamed(registered).empty() ||
         !expr::AggregatesNamed(registered).empty();
}

// MySQL's own functions come before those of users, and these before what only PostgreSQL has.
ast::NameList Resolve(ast::NameList name) {
  if (name.size() > 1) return name;
  const std::string lower = AsciiLower(name[0]);
  if (IsOwnFunction(lower)) return {kSchema, lower};
  if (const auto own = FindMeant(kSynonyms, lower); !own.empty())
    return {kSchema, std::string(own)};
  if (const auto same = FindMeant(kSame, lower); !same.empty()) {
    return {"pg_catalog", std::string(same)};
  }
  return name;
}

}  // namespace

ast::ExprPtr ReadCall(Parser& parser, ast::NameList name, int location) {
  if (name.size() == 1) {
    const std::string lower = AsciiLower(name[0]);
    if (const SpecialCall* special = FindSpecialCall(lower)) return special->read(parser, location);
    if (ast::ExprPtr call = ReadAggregate(parser, lower, location)) return call;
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
