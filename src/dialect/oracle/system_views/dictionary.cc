#include "dialect/oracle/system_views/dictionary.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "common/base/ascii.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/parser/server_query.h"
#include "dialect/common/system_views/catalog_queries.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::dialect::oracle {
namespace {

struct DictionaryView {
  std::string_view name;
  std::string_view query;
};
constexpr DictionaryView kDictionary[] = {
#define HELIOS_VIEW(name, query) {name, query},
#include "dialect/oracle/system_views/dictionary.def"
#undef HELIOS_VIEW
};

// Empty: there is none.
std::string_view FindDictionaryQuery(std::string_view name) {
  const auto* const view = std::ranges::find(kDictionary, name, &DictionaryView::name);
  return view == std::end(kDictionary) ? std::string_view() : view->query;
}

// Writes the formulas of arithmetic as operators again, up to four inside of each other.
std::string WithOperators(std::string_view expression) {
  constexpr int kDepth = 4;
  constexpr std::pair<std::string_view, std::string_view> kOperators[] = {
      {"add", "+"}, {"subtract", "-"}, {"multiply", "*"}, {"divide", "/"}, {"concat", "||"}};
  std::string inside = "[^()]*";
  for (int i = 0; i < kDepth; ++i) inside = fmt::format(R"((?:'[^']*'|[^()']|\({}\))*)", inside);
  const std::string operand = fmt::format(R"(((?:'[^']*'|[^(),']|\({}\))*))", inside);
  const std::string call = QuoteLiteral(
      fmt::format(R"(pg_oracle\._(add|subtract|multiply|divide|concat)\({0}, {0}\))", operand));
  std::string text(expression);
  for (int i = 0; i < kDepth; ++i) {
    text = fmt::format(R"(regexp_replace({}, {}, '(\2 <op \1> \3)', 'g'))", text, call);
  }
  for (const auto& [name, sign] : kOperators) {
    text = fmt::format("replace({}, '<op {}>', '{}')", text, name, sign);
  }
  return text;
}

// An expression of the catalog as Oracle's door reads it. Each pattern passes over texts in quotes.
std::string WithoutCasts(std::string_view expression) {
  constexpr std::string_view kPatterns[] = {
      R"('(-?[0-9.]+)'::(?:integer|bigint|numeric)|('[^']*'))",
      R"(pg_oracle\._(sysdate|systimestamp)\(\)|('[^']*'))",
      R"(pg_oracle\.([a-z])|('[^']*'))",
      R"(('[^']*')|("[^"]*")|::(?:character varying|double precision|\w+)(?:\([0-9,]+\))?(?: with(?:out)? time zone)?)",
  };
  std::string text = WithOperators(expression);
  for (const std::string_view pattern : kPatterns) {
    text = fmt::format(R"(regexp_replace({}, {}, '\1\2', 'g'))", text, QuoteLiteral(pattern));
  }
  return text + "::varchar(4000)";
}

std::string ExpandDictionaryQuery(std::string_view query, bool is_of_user) {
  std::string text;
  for (size_t open = 0; (open = query.find('{')) != std::string_view::npos;) {
    const size_t close = query.find('}', open);
    const std::string_view part = query.substr(open + 1, close - open - 1);
    const std::string_view operand = part.substr(part.find(' ') + 1);
    text += query.substr(0, open);
    query.remove_prefix(close + 1);
    if (part.starts_with("name ")) {
      text += "(" + warehouse::Shown({.is_snowflake = true}, operand) + ")::varchar(128)";
    } else if (part.starts_with("all ")) {
      text += is_of_user ? "" : operand;
    } else if (part.starts_with("plain ")) {
      text += WithoutCasts(operand);
    } else if (part == "scope") {
      text += is_of_user ? "nspname = current_schema()" : "true";
    } else {
      text += "(" + ExpandDictionaryQuery(FindDictionaryQuery(part), is_of_user) + ")";
    }
  }
  return text.append(query);
}

// Empty: the name is none of a view.
std::string QueryOfDictionaryView(const std::string& name) {
  for (const std::string_view prefix : {"all_", "dba_", "user_"}) {
    if (!name.starts_with(prefix)) continue;
    return ExpandDictionaryQuery(FindDictionaryQuery("all_" + name.substr(prefix.size())),
                                 prefix == "user_");
  }
  // The others with a name of one word are parts of views.
  if (!name.contains('_') && !name.contains('$')) return "";
  return ExpandDictionaryQuery(FindDictionaryQuery(name), /*is_of_user=*/false);
}

}  // namespace

ast::FromPtr ReadDictionaryView(Parser& parser) {
  if (!parser.Is(TokenKind::kWord)) return nullptr;
  const bool has_schema = parser.IsAhead(Word::kDot);
  if (has_schema && !parser.Is("sys")) return nullptr;
  std::string name = AsciiLower(parser.token().text);
  if (has_schema) {
    Parser ahead = parser;
    name = ahead.ReadNames().back();
  }
  const int location = parser.location();
  const std::string query = QueryOfDictionaryView(name);
  if (query.empty()) {
    if (name.starts_with("v$")) parser.Refuse("the view " + AsciiUpper(name));
    return nullptr;
  }
  parser.ReadNames();
  auto table = MakeServerTable(parser, query, name, location);
  if (auto alias = ReadOptionalAlias(parser)) table->alias = std::move(alias);
  return table;
}

}  // namespace helios::sql::dialect::oracle
