// The options of EXPLAIN.
#pragma once

#include "common/base/status.h"
#include "query/sql/ast/ast.h"
#include "query/sql/plan/explain.h"

namespace helios::compute {

struct ExplainFlags {
  bool analyze = false;
  sql::plan::ExplainOptions options;
};

// 42601 for an option that does not exist, 22023 for options that exclude each other.
Result<ExplainFlags> ParseExplainOptions(const sql::ast::ExplainStatement& statement);

// Whether it is an EXPLAIN (GENERIC_PLAN), whose query may have parameters that get no values.
bool AsksForGenericPlan(const sql::ast::Statement& statement);

}  // namespace helios::compute
