#include "sql/dialect/snowflake/types.h"

#include "base/ascii.h"
#include "sql/dialect/core/expressions.h"

namespace helios::sql::dialect::snowflake {

ast::TypeName ReadType(Parser& parser) {
  const int location = parser.location();
  return MakeType(AsciiLower(parser.ReadLabel()), location);
}

}  // namespace helios::sql::dialect::snowflake
