// CREATE OPERATOR. DROP, ALTER and COMMENT ON name an operator with its types: ObjectName::args, of
// which the first is without a name where there is no left side.
#pragma once

#include "query/sql/ast/alter.h"

namespace helios::sql::ast {

struct CreateOperatorStatement : StatementOf<StatementKind::kCreateOperator> {
  NameList name;
  std::vector<Option> options;   // "leftarg", "function", "commutator", …
  std::vector<TypeName> values;  // One for each option: its value as a type, or as a function.

  HELIOS_AST_FIELDS(CreateOperatorStatement, name, options, values)
};

}  // namespace helios::sql::ast
