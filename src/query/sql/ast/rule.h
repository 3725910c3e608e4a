#pragma once

#include "query/sql/ast/select.h"

namespace helios::sql::ast {

struct CreateRuleStatement : StatementOf<StatementKind::kCreateRule> {
  std::string name;
  bool or_replace = false;
  RelationName relation;
  StatementKind event = StatementKind::kSelect;
  ExprPtr where;
  bool is_instead = false;
  std::vector<StatementPtr> actions;  // Empty: NOTHING.

  HELIOS_AST_FIELDS(CreateRuleStatement, name, or_replace, relation, event, where, is_instead,
                    actions)
};

}  // namespace helios::sql::ast
