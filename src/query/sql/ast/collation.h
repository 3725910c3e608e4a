#pragma once

#include "query/sql/ast/alter.h"

namespace helios::sql::ast {

// And ALTER COLLATION ... REFRESH VERSION, which has only the name.
struct CreateCollationStatement : StatementOf<StatementKind::kCreateCollation> {
  NameList name;
  bool refresh_version = false;
  bool if_not_exists = false;
  NameList from;                // CREATE COLLATION … FROM; else options say what it is.
  std::vector<Option> options;  // "provider", "locale", "deterministic", …

  HELIOS_AST_FIELDS(CreateCollationStatement, name, refresh_version, if_not_exists, from, options)
};

}  // namespace helios::sql::ast
