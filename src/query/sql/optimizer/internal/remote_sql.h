#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/expr/expr.h"
#include "query/sql/plan/node.h"

namespace helios::sql::optimizer {

// A value that a query at a foreign server can give.
struct RemoteColumn {
  std::string sql;
  std::string name;  // For EXPLAIN.
  SqlType type;
  PhysicalType physical = PhysicalType::kVarlen;
};

// Writes expressions as SQL for foreign servers. It writes only what means the same at any
// PostgreSQL and any HeliosDB, whatever their locales and settings; for all else it returns
// nothing. What needs no column is computed here, and goes as a parameter. The texts hold marks for
// those until Finish.
//
// Thread safety: none.
class RemoteSql {
 public:
  // Column i of an expression is columns[i].
  using Columns = std::span<const RemoteColumn>;
  using Text = std::optional<std::string>;

  Text Write(const expr::Expr& expr, Columns columns);
  // As something to sort by, in the order that it has here.
  Text WriteOrdered(const expr::Expr& expr, Columns columns);
  // As something to group or join by.
  Text WriteCompared(const expr::Expr& expr, Columns columns);
  // As the value of a column in SET, which the server converts.
  Text WriteAssigned(const expr::Expr& expr, Columns columns);
  // `arguments`, `filter`: those of the call, over `columns`.
  Text WriteAggregate(const plan::AggregateNode::Call& call,
                      std::span<const expr::ExprPtr> arguments, const expr::Expr* filter,
                      Columns columns);

  // Numbers the marks in a whole statement from $1 on, and appends their values to `parameters`.
  std::string Finish(const std::string& sql, std::vector<expr::ExprPtr>* parameters) const;

 private:
  struct Marked {
    expr::ExprPtr value;
    bool is_shared = false;  // Equal values are one parameter, as GROUP BY needs it.
  };

  std::string Mark(const expr::Expr& value, bool is_shared);
  Text WriteList(std::span<const expr::ExprPtr> exprs, std::string_view separator, Columns columns);
  Text WriteForm(const expr::Expr& expr, Columns columns);
  Text WriteTest(const expr::Expr& expr, Columns columns);
  Text WriteCall(const expr::FunctionExpr& call, Columns columns);
  Text WriteOperator(std::string_view name, const expr::Expr& expr, std::string_view quantifier,
                     Columns columns);
  Text WriteCase(const expr::Expr& expr, Columns columns);

  std::vector<Marked> marked_;
  // Within CASE or COALESCE: what could fail must not be computed beforehand.
  bool is_conditional_ = false;
};

bool HasColumns(const expr::Expr& expr);

}  // namespace helios::sql::optimizer
