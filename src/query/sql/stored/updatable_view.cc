#include "query/sql/stored/updatable_view.h"

#include <algorithm>

#include "common/catalog/routine.h"
#include "common/expr/function_registry.h"
#include "query/sql/ast/util.h"

namespace helios::sql {

namespace {

// Stored text has the schemas of users' functions, and of no others.
bool MeansAggregateOfUser(const ast::FunctionCall& call, const catalog::Snapshot& snapshot) {
  if (call.name.size() < 2) return false;
  const catalog::Schema* schema = snapshot.FindSchema(call.name[call.name.size() - 2]);
  if (schema == nullptr) return false;
  return std::ranges::any_of(snapshot.FindRoutines(schema->oid, call.name.back()),
                             [](const catalog::Routine* one) { return one->is_aggregate(); });
}

// The same for one expression of the list: each row must be one row of the table.
const char* WhyNotUpdatable(const ast::Expr& target, const catalog::Snapshot& snapshot) {
  const char* why = nullptr;
  ast::WalkExprs(target, [&](const ast::Expr& node) {
    if (node.kind == ast::ExprKind::kSubquery) return ast::WalkStep::kSkip;
    const auto* call = ast::TryAs<ast::FunctionCall>(&node);
    if (call == nullptr) return ast::WalkStep::kDescend;
    if (call->over != nullptr) {
      why = "Views that return window functions are not automatically updatable.";
    } else if (!expr::AggregatesNamed(call->name.back()).empty() ||
               MeansAggregateOfUser(*call, snapshot)) {
      why = "Views that return aggregate functions are not automatically updatable.";
    } else if (!expr::TableFunctionsNamed(call->name.back()).empty()) {
      why = "Views that return set-returning functions are not automatically updatable.";
    }
    return why == nullptr ? ast::WalkStep::kDescend : ast::WalkStep::kStop;
  });
  return why;
}

}  // namespace

const char* WhyNotUpdatable(const ast::SelectStatement& query, const catalog::Snapshot& snapshot) {
  if (query.distinct) return "Views containing DISTINCT are not automatically updatable.";
  if (!query.group_by.empty()) return "Views containing GROUP BY are not automatically updatable.";
  if (query.having != nullptr) return "Views containing HAVING are not automatically updatable.";
  if (query.op != ast::SetOperation::kNone) {
    return "Views containing UNION, INTERSECT, or EXCEPT are not automatically updatable.";
  }
  if (query.with != nullptr) return "Views containing WITH are not automatically updatable.";
  if (query.limit != nullptr || query.offset != nullptr) {
    return "Views containing LIMIT or OFFSET are not automatically updatable.";
  }
  if (query.from.size() != 1 || query.from[0]->kind != ast::FromKind::kTable) {
    return "Views that do not select from a single table or view are not automatically updatable.";
  }
  for (const ast::TargetItem& target : query.targets) {
    if (const char* why = WhyNotUpdatable(*target.expr, snapshot)) return why;
  }
  return nullptr;
}

}  // namespace helios::sql
