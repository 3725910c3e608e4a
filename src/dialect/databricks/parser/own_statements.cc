#include "dialect/databricks/parser/own_statements.h"

#include "common/base/ascii.h"
#include "dialect/common/parser/parser.h"
#include "dialect/common/statements/statements.h"
#include "dialect/databricks/databricks.h"

namespace helios::sql::dialect::databricks {

OwnStatement ReadOwnStatement(std::string_view text) {
  Parser parser(text, SyntaxOf(), kLexis);
  const auto is_whole = [&parser] {
    parser.Take(Word::kSemicolon);
    return parser.AtEnd() && !parser.has_failed();
  };
  const bool is_set = parser.Take("set");
  if (!is_set && !parser.Take("use")) return {};
  if (parser.Take("catalog")) {
    const std::string name = parser.IsName() ? parser.ReadName() : parser.ReadText();
    if (is_whole()) return UseCatalog{name, "default"};
  } else if (is_set && parser.Take("autocommit")) {
    if (is_whole()) return SetAutocommit{std::nullopt};
    parser.Take(Word::kEquals);
    const bool is_on = parser.Take("true");
    if ((is_on || parser.Take("false")) && is_whole()) return SetAutocommit{is_on};
  } else if (!is_set) {
    if (!parser.Take("schema")) parser.Take("database");
    const ast::NameList names = parser.ReadNames();
    if (names.size() == 2 && is_whole()) return UseCatalog{names[0], names[1]};
  }
  return {};
}

ast::StatementPtr MakeUseSchema(std::string_view name) {
  const std::string lower = AsciiLower(name);
  return warehouse::MakeUseSchema({.name = lower == "default" ? "public" : lower});
}

}  // namespace helios::sql::dialect::databricks
