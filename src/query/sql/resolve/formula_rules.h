// Dialects whose functions are formulas: expressions of PostgreSQL over the arguments, chosen once
// the types of these are known (docs/adr/0055-functions-as-formulas.md).
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "query/sql/resolve/type_rules.h"

namespace helios::sql::binder {

// The schema of kernels that such dialects share, and of the calls below. No user can make a schema
// whose name begins so.
inline constexpr char kWarehouseSchema[] = "pg_warehouse";

// Clauses that PostgreSQL's grammar lacks are calls in the tree, so that a view's text keeps them.
// As HAVING: qualify(condition[, the condition of HAVING]).
inline constexpr char kQualifyCall[] = "qualify";
// As the one item of GROUP BY: all_items().
inline constexpr char kAllItemsCall[] = "all_items";
// As an item of a select list: columns('relation or nothing', ...), where any of these follow:
// 'exclude', 'name'; 'ilike', 'pattern'; 'rename', 'name', 'new name'; 'replace', 'name', value.
inline constexpr char kColumnsCall[] = "columns";
// declared(value, 'struct<a:int>') is the value, and tells what a jsonb holds. Of an array of
// jsonb it tells what each element holds.
inline constexpr char kDeclaredFunction[] = "pg_warehouse.declared";

// What the binder does for the rules during one call.
class FormulaBinder {
 public:
  virtual ~FormulaBinder() = default;

  virtual TypeRules& types() = 0;
  virtual const PlannerContext& planner() = 0;
  // Binds the formula under PostgreSQL's rules. Its parameters are copies of the arguments. 54001:
  // the copies would be too large.
  virtual Result<ExprPtr> Bind(const ast::Expr& formula, std::span<const ExprPtr> arguments) = 0;
  // As catalog::Column::declared_type; empty: it is not known.
  virtual std::string DeclaredType(const expr::Expr& value) = 0;
  // Whether the value comes from a column of a table whose definition names its type.
  virtual bool HasWrittenType(const expr::Expr& value) = 0;
  // Of an aggregate or window function of this query, the type of its first argument. Else invalid.
  virtual SqlType AggregatedType(const expr::Expr& value) = 0;
};

// schema._own(expression) reads the expression by the rules of the schema's dialect, whoever reads
// the text around it: so a CHECK constraint means what the same words mean in WHERE.
inline constexpr char kOwnRulesCall[] = "_own";
// A parser puts this around an expression that is part of a table's definition. The catalog gets
// _own in its place, or the bare expression where PostgreSQL's rules do as well.
inline constexpr char kWrittenRulesCall[] = "_written";

// Under these rules a name that is no column may be an earlier item of the select list, and $2 is
// the second column.
//
// Thread safety: any thread. Lifetime: for ever.
class FormulaRules : public Rules {
 public:
  // Calls in it mean the same in every text, also in that of the catalog.
  virtual std::string_view schema() const = 0;
  // 42883: the schema has no such function, or none for these arguments.
  virtual Result<ExprPtr> MakeCall(FormulaBinder& binder, std::string_view name,
                                   std::vector<ExprPtr> arguments, int location) const = 0;
  // The value before it is assigned to a column with this catalog::Column::declared_type.
  virtual Result<ExprPtr> FitDeclared(FormulaBinder& /*binder*/, ExprPtr value,
                                      std::string_view /*declared*/) const {
    return value;
  }
  // The declared type of a CASE or UNION with these two branches. Empty: it has none.
  struct Branch {
    SqlType type;
    std::string_view declared;
  };
  virtual std::string_view CommonDeclared(const Branch& a, const Branch& b) const {
    return a.declared == b.declared ? a.declared : std::string_view();
  }
  // An error where the engine would sort the values otherwise than the dialect does.
  virtual Status CheckSortKey(const expr::Expr& /*key*/) const { return Status::Ok(); }
  // Whether a.b may be the field b of the column a: _field(a, 'b') of the schema.
  virtual bool HasFields() const { return false; }
  // The type of a recursive query's column that begins with this one.
  virtual SqlType WidenForRecursion(SqlType type) const { return type; }

 protected:
  FormulaRules() = default;
  explicit FormulaRules(WithVariants with) : Rules(with) {}
};

// Gives the value this declared type. Empty: none.
inline ExprPtr WithDeclaredType(ExprPtr value, std::string_view declared) {
  value->declared_type = declared.empty() ? nullptr : std::make_shared<const std::string>(declared);
  return value;
}

// Null: the dialect has none.
inline const FormulaRules* FormulaRulesOf(const Rules& rules) {
  return &rules == &PostgreSqlRules() ? nullptr : dynamic_cast<const FormulaRules*>(&rules);
}

}  // namespace helios::sql::binder
