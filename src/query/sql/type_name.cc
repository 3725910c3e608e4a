#include "query/sql/type_name.h"

#include "common/types/exact_type_name.h"
#include "query/sql/parser/parser.h"

namespace helios::sql {

Result<ast::TypeName> NameOfType(SqlType type, const TypeLookup* lookup) {
  return ParseTypeName(FormatExactType(type, lookup));
}

}  // namespace helios::sql
