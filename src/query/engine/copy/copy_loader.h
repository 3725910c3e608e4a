#pragma once

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "common/expr/expr.h"
#include "query/engine/copy/copy_reader.h"
#include "query/sql/plan/plan.h"

namespace helios::compute {

class QueryRunner;

// What COPY FROM needs of the table: where rows go, which columns come from the data, and how the
// others are filled.
struct CopyTarget {
  std::shared_ptr<const sql::plan::Plan> owner;
  const sql::plan::WriteTarget* target = nullptr;
  std::vector<CopyColumn> columns;
  std::vector<std::pair<size_t, expr::ExprPtr>> defaults;  // Null expression: NULL.
  // Of columns that the data gives, by their place among `columns`.
  std::vector<std::pair<size_t, expr::ExprPtr>> domain_checks;
  std::vector<std::pair<size_t, expr::ExprPtr>> marked_defaults;  // For the option DEFAULT.
  expr::ExprPtr where;
};

// Moves the reader's rows into the table; returns how many. An error names the line at fault, the
// first one if there are several.
Result<uint64_t> LoadRows(QueryRunner& runner, const CopyTarget& target, CopyReader& reader);

}  // namespace helios::compute
