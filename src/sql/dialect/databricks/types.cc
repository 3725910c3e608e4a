#include "sql/dialect/databricks/types.h"

#include "base/ascii.h"
#include "sql/dialect/core/expressions.h"

namespace helios::sql::dialect::databricks {

ast::TypeName ReadType(Parser& parser) {
  const int location = parser.location();
  return MakeType(AsciiLower(parser.ReadLabel()), location);
}

}  // namespace helios::sql::dialect::databricks
