// The lists of SELECT and RETURNING.
#pragma once

#include <functional>
#include <string>
#include <vector>

#include "query/sql/binder/internal/bind_context.h"

namespace helios::sql::binder {

struct TargetEntry {
  ExprPtr expr;
  std::string name;
  int location = -1;
  uint32_t id = kNoColumn;  // Once a projection gives it.
  bool junk = false;        // For the query's own use; not part of its result.
};

// Binds the items of a list. Each function appends to `targets`, also before an error.
class TargetListBinder {
 public:
  TargetListBinder(BindContext& context, QueryScope& scope) : context_(context), scope_(scope) {}

  Status Bind(const std::vector<ast::TargetItem>& items, std::vector<TargetEntry>* targets);
  // The values of `t.*` or `(expression).*`. False: the expression is no such thing.
  Result<bool> Expand(const ast::Expr& expr, std::vector<TargetEntry>* targets);
  // `*` or `t.*`.
  Status ExpandStar(const ast::ColumnRef& star, std::vector<TargetEntry>* targets);
  // Says of each column in turn, by its name, whether it is wanted. Empty: all are.
  using Choice = std::function<bool(const std::string&)>;
  // The same for some of the columns, which `record` lists too.
  Status ExpandChosen(const ast::ColumnRef& star, const Choice& is_wanted,
                      std::vector<TargetEntry>* targets, RecordedNames::Star* record);

 private:
  // Appends the names that find the column from here.
  void NoteInStar(const ScopeColumn& column, RecordedNames::Star* record);
  // `*` with options.
  Status ExpandColumnsCall(const ast::FunctionCall& call, std::vector<TargetEntry>* targets);
  // `(expression).*`.
  Status ExpandRow(const ast::Indirection& star, std::vector<TargetEntry>* targets);
  Status ExpandRow(const ast::Indirection& star, ExprPtr row, std::vector<TargetEntry>* targets);

  BindContext& context_;
  QueryScope& scope_;
};

// Whether the expression stands for several values: `t.*` or `(expression).*`.
bool IsStar(const ast::Expr& expr);

// The name of an output column that has none written.
std::string TargetName(const ast::Expr& expr);

}  // namespace helios::sql::binder
