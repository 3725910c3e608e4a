#include "query/exec/internal/top_rows.h"

#include <algorithm>

#include "query/exec/internal/operators.h"
#include "query/exec/internal/temporary_index.h"

namespace helios::exec {
namespace {

// The expressions between the sort and the scan are columns or constants alone: others might fail,
// or have an effect, for rows that are left out.
bool IsPlain(const plan::ProjectNode& project) {
  return std::ranges::all_of(project.expressions, [](const expr::ExprPtr& expression) {
    return expression->kind == expr::ExprKind::kColumn ||
           expression->kind == expr::ExprKind::kConstant;
  });
}

}  // namespace

std::unique_ptr<hidb::FirstRowsFilter> MakeFirstRowsFilter(const plan::SortNode& sort) {
  if (sort.limit_hint == nullptr || sort.keys.empty()) return nullptr;
  const expr::Expr* key = sort.keys[0].expression.get();
  const plan::Node* input = sort.children[0].get();
  while (key->kind == expr::ExprKind::kColumn && input->kind == plan::NodeKind::kProject) {
    const auto& project = static_cast<const plan::ProjectNode&>(*input);
    if (!IsPlain(project)) return nullptr;
    key = project.expressions[expr::As<expr::ColumnExpr>(*key).index].get();
    input = project.children[0].get();
  }
  if (key->kind != expr::ExprKind::kColumn || input->kind != plan::NodeKind::kScan) return nullptr;
  const auto& scan = static_cast<const plan::ScanNode&>(*input);
  const uint32_t column = expr::As<expr::ColumnExpr>(*key).index;
  // Rows in the order of an index end by themselves.
  if (scan.ordered || scan.nearest.has_value() || scan.entries != nullptr || scan.limit != 0 ||
      !scan.join_keys.empty() || column >= scan.columns.size()) {
    return nullptr;
  }
  return std::make_unique<hidb::FirstRowsFilter>(
      column, SortOrder{sort.keys[0].descending, sort.keys[0].nulls_first});
}

Result<OperatorPtr> BuildFilteredInput(QueryState& query, const plan::SortNode& sort,
                                       hidb::RowFilter* filter, ParallelGroup* group) {
  std::vector<const plan::ProjectNode*> projects;
  const plan::Node* input = sort.children[0].get();
  for (; input->kind == plan::NodeKind::kProject; input = input->children[0].get()) {
    projects.push_back(static_cast<const plan::ProjectNode*>(input));
  }
  const auto& scan = static_cast<const plan::ScanNode&>(*input);
  HELIOS_TRY(OperatorPtr built, MakeFilteredScan(query, scan, filter, group));
  HELIOS_TRY(built, WithTemporaryIndex(query, scan, group, std::move(built)));
  for (auto project = projects.rbegin(); project != projects.rend(); ++project) {
    built = MakeProject(query, **project, std::move(built));
  }
  return built;
}

}  // namespace helios::exec
