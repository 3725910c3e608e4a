// What row-level security asks of the rows that a statement writes.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "query/exec/internal/expressions.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::exec {

// Thread safety: none.
class PolicyChecks {
 public:
  PolicyChecks(std::span<const sql::plan::PolicyCheck> checks, const sql::plan::WriteTarget& target,
               expr::EvalContext& context);

  // 42501 unless all hold for all rows, which have the table's columns first. `row` names them in
  // the error: "new", "target".
  Status Check(const Chunk& rows, std::string_view row = "new");

 private:
  std::span<const sql::plan::PolicyCheck> checks_;
  const sql::plan::WriteTarget& target_;
  std::vector<Expression> conditions_;
};

// The checks of one node or action, which come in this order.
struct PolicyGroups {
  std::span<const sql::plan::PolicyCheck> added;     // Of new rows.
  std::span<const sql::plan::PolicyCheck> existing;  // Of rows that are there already,
  std::span<const sql::plan::PolicyCheck> changed;   // and of what becomes of these.
};
PolicyGroups GroupsOf(std::span<const sql::plan::PolicyCheck> checks);

}  // namespace helios::exec
