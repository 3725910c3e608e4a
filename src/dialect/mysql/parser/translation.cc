// Defaults and conditions as PostgreSQL has to read them: a number is no condition there,
// and TRUE is no number.
#include <algorithm>
#include <unordered_set>
#include <utility>

#include "common/expr/function_registry.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/mysql/parser/definitions.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

namespace {

using ast::ExprKind;

bool IsComparison(std::string_view op) {
  constexpr std::string_view kNames[] = {"=", "<>", "<", "<=", ">", ">=", "~", "!~", "~*", "!~*"};
  return std::ranges::find(kNames, op) != std::end(kNames);
}

bool GivesBoolean(const ast::FunctionCall& call) {
  const std::string name = call.name.size() == 1 || call.name[0] == "pg_catalog"
                               ? call.name.back()
                               : call.name[0] + "." + call.name.back();
  const auto functions = expr::ScalarFunctionsNamed(name);
  return std::ranges::any_of(functions, [](const expr::ScalarFunction* function) {
    return function->result == type_oid::kBool;
  });
}

bool IsCondition(const ast::Expr& expr) {
  switch (expr.kind) {
    case ExprKind::kLike:
    case ExprKind::kBetween:
    case ExprKind::kIn:
    case ExprKind::kQuantified:
    case ExprKind::kIsDistinct:
    case ExprKind::kBoolean:
    case ExprKind::kNullTest:
    case ExprKind::kBooleanTest:
      return true;
    case ExprKind::kSubquery:
      return ast::As<ast::Subquery>(expr).subquery_kind != ast::SubqueryKind::kScalar;
    case ExprKind::kOperator:
      return IsComparison(ast::As<ast::Operator>(expr).op.back());
    case ExprKind::kFunctionCall:
      return GivesBoolean(ast::As<ast::FunctionCall>(expr));
    default:
      return false;
  }
}

class Writer {
 public:
  void WriteCondition(ast::ExprPtr& expr) {
    MakeCondition(expr);
    ast::WalkExprs(*expr, [this](ast::Expr& part) { return Visit(part); });
  }
  void WriteValue(ast::Expr& expr) {
    ast::WalkExprs(expr, [this](ast::Expr& part) { return Visit(part); });
  }

 private:
  void MakeCondition(ast::ExprPtr& expr) {
    if (expr == nullptr || IsCondition(*expr)) return;
    auto* const constant = ast::TryAs<ast::Constant>(expr.get());
    if (constant != nullptr) {
      if (constant->constant_kind == ast::ConstantKind::kInteger) {
        constant->constant_kind = ast::ConstantKind::kBoolean;
        constant->bool_value = std::exchange(constant->int_value, 0) != 0;
      }
      conditions_.insert(constant);
      return;
    }
    const int location = expr->location;
    expr =
        dialect::MakeOperator({"<>"}, std::move(expr), dialect::MakeInteger(0, location), location);
  }

  // Parents come first, so a constant is known as a condition before it is seen.
  ast::WalkStep Visit(ast::Expr& expr) {
    if (auto* const constant = ast::TryAs<ast::Constant>(&expr)) {
      if (constant->constant_kind == ast::ConstantKind::kBoolean &&
          !conditions_.contains(constant)) {
        constant->constant_kind = ast::ConstantKind::kInteger;
        constant->int_value = std::exchange(constant->bool_value, false) ? 1 : 0;
      }
    } else if (auto* const boolean = ast::TryAs<ast::Boolean>(&expr)) {
      for (ast::ExprPtr& operand : boolean->args) MakeCondition(operand);
    }
    return ast::WalkStep::kDescend;
  }

  std::unordered_set<const ast::Expr*> conditions_;  // Constants that stay what they are.
};

}  // namespace

void TranslateValue(ast::Expr& expr) { Writer().WriteValue(expr); }
void TranslateCondition(ast::ExprPtr& expr) { Writer().WriteCondition(expr); }

ast::ExprPtr AsStoredDefault(ast::ExprPtr value) {
  const bool is_plain = ast::WalkExprs(std::as_const(*value), [](const ast::Expr& part) {
    const auto* const op = ast::TryAs<ast::Operator>(&part);
    const bool computes = (op != nullptr && op->left != nullptr) || IsCondition(part) ||
                          part.kind == ExprKind::kCase || part.kind == ExprKind::kCoalesce;
    return computes ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  });
  return is_plain ? std::move(value) : dialect::WithRulesOf(kSchema, std::move(value));
}

}  // namespace helios::sql::mysql
