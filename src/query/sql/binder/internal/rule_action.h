#pragma once

#include "query/sql/binder/internal/rule_rows.h"

namespace helios::sql::binder {

// The WITH query through which an action reads OLD and NEW, and its columns. Each rule of a chain
// has a `depth` of its own.
std::string RuleRowsName(int depth);
std::string RuleColumnName(size_t position);

// Joins an action of one of the table's rules with those rows. Returns the columns that it reads.
RuleColumns JoinWithRuleRows(const catalog::Snapshot& snapshot, const catalog::Table& table,
                             int depth, ast::Statement& action);

}  // namespace helios::sql::binder
