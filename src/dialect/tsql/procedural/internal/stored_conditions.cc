#include "dialect/tsql/procedural/internal/stored_conditions.h"

#include <utility>

#include "dialect/tsql/tsql.h"
#include "query/sql/ast/util.h"
#include "query/sql/resolve/formula_rules.h"

namespace helios::tsql {

namespace {

bool ComparesOrChooses(const ast::Expr& expr) {
  using enum ast::ExprKind;
  const ast::ExprKind kind = expr.kind;
  return kind == kOperator || kind == kIn || kind == kBetween || kind == kCase ||
         kind == kCoalesce || kind == kNullIf;
}

// Whether both sets of rules agree: it is about columns and constants of one kind, and no bits.
bool IsReadAlike(const StoredTable& table, const ast::Expr& root) {
  bool has_text = false;
  bool has_other = false;
  const bool is_simple = ast::WalkExprs(root, [&](const ast::Expr& part) {
    if (&part == &root) return ast::WalkStep::kDescend;
    if (const auto* const constant = ast::TryAs<ast::Constant>(&part)) {
      has_other |= constant->constant_kind == ast::ConstantKind::kInteger ||
                   constant->constant_kind == ast::ConstantKind::kFloat;
      return ast::WalkStep::kDescend;
    }
    const auto* const reference = ast::TryAs<ast::ColumnRef>(&part);
    const StoredColumn* const column = reference == nullptr || reference->star
                                           ? nullptr
                                           : table.FindColumn(reference->names.back());
    if (column == nullptr || column->type.oid == type_oid::kBool) return ast::WalkStep::kStop;
    const bool is_text = IsStringType(column->type.oid);
    (is_text ? has_text : has_other) = true;
    return ast::WalkStep::kDescend;
  });
  return is_simple && !(has_text && has_other);
}

}  // namespace

void KeepOwnRules(const StoredTable& table, ast::ExprPtr& expression) {
  std::vector<const ast::Expr*> outermost;
  ast::WalkExprs(std::as_const(*expression), [&](const ast::Expr& part) {
    if (!ComparesOrChooses(part)) return ast::WalkStep::kDescend;
    if (!IsReadAlike(table, part)) outermost.push_back(&part);
    return ast::WalkStep::kSkip;
  });
  const auto wrap = [&outermost](ast::Expr& part) -> ast::ExprPtr {
    if (std::erase(outermost, &part) == 0) return nullptr;
    auto call = std::make_unique<ast::FunctionCall>();
    call->name = {syntax::kFormulaSchema, sql::binder::kOwnRulesCall};
    call->args.push_back(ast::Clone(part));
    return call;
  };
  ast::ReplaceExprs(expression, wrap);
  if (ast::ExprPtr whole = wrap(*expression)) expression = std::move(whole);
}

}  // namespace helios::tsql
