#include "dialect/common/table_dialect.h"
#include "dialect/snowflake/snowflake.h"

namespace helios::sql {

const Dialect& Snowflake() {
  namespace own = dialect::snowflake;
  static const dialect::warehouse::TableDialect dialect(own::SyntaxOf(), own::kLexis,
                                                        own::RulesOf());
  return dialect;
}

std::vector<std::string_view> dialect::snowflake::SplitStatements(std::string_view text) {
  std::vector<std::string_view> statements;
  Parser parser(text, SyntaxOf(), kLexis);
  while (!parser.AtEnd()) {
    if (parser.Take(Word::kSemicolon)) continue;
    const size_t begin = parser.token().begin;
    while (!parser.AtEnd() && !parser.Is(Word::kSemicolon)) parser.Advance();
    statements.push_back(parser.TextSince(begin));
  }
  return statements;
}

}  // namespace helios::sql
