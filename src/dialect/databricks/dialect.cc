#include "dialect/common/table_dialect.h"
#include "dialect/databricks/databricks.h"

namespace helios::sql {

const Dialect& Databricks() {
  namespace own = dialect::databricks;
  static const dialect::warehouse::TableDialect dialect(own::SyntaxOf(), own::kLexis,
                                                        own::RulesOf());
  return dialect;
}

// Only the grammar tells a marker from a step of a path.
std::vector<std::string> dialect::databricks::ParameterNames(std::string_view text) {
  if (text.find(':') == std::string_view::npos) return {};
  Parser parser(text, SyntaxOf(), kLexis);
  ReadStatement(parser);
  return parser.parameter_names();
}

}  // namespace helios::sql
