#include "query/exec/internal/exact_search.h"

#include <algorithm>

#include "common/expr/expr.h"
#include "query/sql/plan/entry_search.h"
#include "query/sql/plan/walk.h"

namespace helios::exec {
namespace {

void AddColumns(const expr::Expr& condition, std::vector<bool>* columns) {
  expr::Walk(condition, [columns](const expr::Expr& part) {
    if (part.kind == expr::ExprKind::kColumn) {
      (*columns)[expr::As<expr::ColumnExpr>(part).index] = true;
    }
    return true;
  });
}

}  // namespace

ExactSearch::ExactSearch(const sql::plan::ScanNode& scan)
    : scan_(scan), is_read_(scan.types.size(), true) {
  const sql::plan::EntrySearch& search = *scan.entries;
  for (const uint32_t position : search.filter_columns) is_read_[position] = false;
  if (scan.filter == nullptr) return;
  std::vector<expr::ExprPtr> left = sql::plan::SplitAnd(scan.filter->Clone());
  std::erase_if(left, [&](const expr::ExprPtr& condition) {
    return std::ranges::any_of(search.conditions, [&](const expr::ExprPtr& answered) {
      return expr::Equal(*condition, *answered);
    });
  });
  for (const expr::ExprPtr& condition : left) AddColumns(*condition, &is_read_);
  expr::ExprPtr filter = sql::plan::JoinAnd(std::move(left));
  if (filter == nullptr) return;
  filter_ = expr::Rewrite(std::move(filter), [this](expr::ExprPtr part) {
    if (part->kind == expr::ExprKind::kColumn) {
      uint32_t& index = expr::As<expr::ColumnExpr>(*part).index;
      index = static_cast<uint32_t>(std::count(is_read_.begin(), is_read_.begin() + index, true));
    }
    return part;
  });
}

void ExactSearch::Reduce(hidb::ScanRequest* request) const {
  std::vector<uint32_t> columns;
  for (size_t i = 0; i < request->columns.size(); ++i) {
    if (is_read_[i]) columns.push_back(request->columns[i]);
  }
  request->columns = std::move(columns);
  request->filter = filter_;
}

void ExactSearch::Restore(Chunk* rows) const {
  if (rows->column_count() == is_read_.size()) return;
  Chunk restored;
  size_t next = 0;
  for (size_t i = 0; i < is_read_.size(); ++i) {
    restored.AddColumn(is_read_[i] ? std::move(rows->column(next++))
                                   : Vector::ConstantNull(scan_.types[i], scan_.physicals[i]));
  }
  restored.SetRowCount(rows->row_count());
  *rows = std::move(restored);
}

}  // namespace helios::exec
