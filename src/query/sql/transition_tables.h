// Transition tables in the statements of a trigger's function. They are among the names that stand
// for what the statement is run with, under a first part that no column reference has: an empty
// one.
#pragma once

#include <string>
#include <utility>
#include <vector>

#include "query/sql/ast/select.h"
#include "query/sql/variables.h"

namespace helios::sql {

using TransitionColumns = std::vector<std::pair<std::string, SqlType>>;

// `row_type`: of the table whose rows these are.
inline void AddTransitionTable(const std::string& name, SqlType row_type, TransitionColumns columns,
                               VariableNames* names) {
  Variable table;
  table.type = row_type;
  table.fields = std::move(columns);
  names->found.insert_or_assign({"", name}, std::move(table));
}

// The transition table that the name means, with its row type and columns; null: it means none.
inline const Variable* FindTransitionTable(const VariableNames* names,
                                           const ast::RelationName& name) {
  if (names == nullptr || !name.schema.empty()) return nullptr;
  const auto found = names->found.find({"", name.name});
  return found == names->found.end() ? nullptr : &*found->second;
}

}  // namespace helios::sql
