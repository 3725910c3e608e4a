// CREATE AGGREGATE. DROP, ALTER and COMMENT ON name an aggregate with its arguments:
// ObjectName::args, of which (*) has none.
#pragma once

#include "query/sql/ast/alter.h"

namespace helios::sql::ast {

struct CreateAggregateStatement : StatementOf<StatementKind::kCreateAggregate> {
  bool or_replace = false;
  NameList name;
  bool is_old_style = false;  // The arguments are the option "basetype".
  std::vector<FunctionParameter> parameters;
  int direct_count = -1;         // Of the parameters, those before ORDER BY; -1: it has none.
  std::vector<Option> options;   // "sfunc", "stype", "initcond", …
  std::vector<TypeName> values;  // One for each option: its value as a type, or as a function.

  HELIOS_AST_FIELDS(CreateAggregateStatement, or_replace, name, is_old_style, parameters,
                    direct_count, options, values)
};

}  // namespace helios::sql::ast
