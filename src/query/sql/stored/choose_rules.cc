#include "query/sql/stored/choose_rules.h"

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>

#include "query/sql/ast/util.h"
#include "query/sql/resolve/formula_rules.h"

namespace helios::sql {

namespace {

ast::ExprPtr WithOwnRules(const std::string& schema, const ast::Expr& tree) {
  auto call = std::make_unique<ast::FunctionCall>();
  call->location = tree.location;
  call->name = {schema, binder::kOwnRulesCall};
  call->args.push_back(ast::Clone(tree));
  return call;
}

bool IsStringLiteral(const ast::Expr& tree) {
  const auto* const constant = ast::TryAs<ast::Constant>(&tree);
  return constant != nullptr && constant->constant_kind == ast::ConstantKind::kString;
}

std::set<const ast::Expr*> OperandsOf(const ast::Expr& parent) {
  std::set<const ast::Expr*> operands;
  ast::WalkExprs(parent, [&](const ast::Expr& part) {
    if (&part == &parent) return ast::WalkStep::kDescend;
    operands.insert(&part);
    return ast::WalkStep::kSkip;
  });
  return operands;
}

// Whether it holds an instant that is not written as a cast of a literal. A dialect may have made
// that in the zone of the session which binds it.
bool HasLocalInstant(const expr::Expr& bound, const ast::Expr& tree) {
  std::set<int> typed;
  ast::WalkExprs(tree, [&typed](const ast::Expr& part) {
    const auto* const cast = ast::TryAs<ast::Cast>(&part);
    if (cast != nullptr && IsStringLiteral(*cast->operand)) typed.insert(cast->operand->location);
    return ast::WalkStep::kDescend;
  });
  bool found = false;
  expr::Walk(bound, [&](const expr::Expr& node) {
    found |= node.kind == expr::ExprKind::kConstant && node.type.oid == type_oid::kTimestamptz &&
             !expr::As<expr::ConstantExpr>(node).value.is_null() && !typed.contains(node.location);
    return !found;
  });
  return found;
}

bool DependsOnSession(const Result<BoundTableExpression>& bound, const ast::Expr& tree) {
  if (!bound.ok()) return bound.status().Is(ErrorCode::kInvalidObjectDefinition);
  return bound->is_mutable || HasLocalInstant(*bound->expr, tree);
}

// Gives literals the types of dates and times that PostgreSQL would give them, where the dialect
// would ask the session. A cast of a literal is read once, whatever the rules are.
class LiteralTyper {
 public:
  LiteralTyper(const std::string& schema, const TableExpressionBinders::Bind& bind)
      : schema_(schema), bind_(bind) {}

  ast::ExprPtr Run(const ast::Expr& written) {
    ast::WalkExprs(written, [this](const ast::Expr& part) {
      FindTypesBelow(part);
      return ast::WalkStep::kDescend;
    });
    ast::ExprPtr tree = ast::Clone(written);
    ast::ReplaceExprs(tree, [this](ast::Expr& part) -> ast::ExprPtr {
      const auto found = IsStringLiteral(part) ? types_.find(part.location) : types_.end();
      if (found == types_.end()) return nullptr;
      auto cast = std::make_unique<ast::Cast>();
      cast->location = part.location;
      cast->type.names = {"pg_catalog", std::string(found->second->name)};
      cast->operand = ast::Clone(part);
      return cast;
    });
    return tree;
  }

 private:
  void FindTypesBelow(const ast::Expr& parent) {
    std::set<int> literals;
    for (const ast::Expr* const operand : OperandsOf(parent)) {
      if (IsStringLiteral(*operand) && operand->location >= 0) literals.insert(operand->location);
    }
    if (literals.empty() || parent.kind == ast::ExprKind::kCast ||
        !DependsOnSession(bind_(*WithOwnRules(schema_, parent)), parent)) {
      return;
    }
    const Result<BoundTableExpression> plain = bind_(*WithOwnOperands(parent));
    if (!plain.ok()) return;
    expr::Walk(*plain->expr, [&](const expr::Expr& node) {
      const TypeInfo* const type = FindType(node.type.oid);
      if (node.kind == expr::ExprKind::kConstant && literals.contains(node.location) &&
          type != nullptr && type->category == TypeCategory::kDateTime) {
        types_[node.location] = type;
      }
      return true;
    });
  }

  // Only the node itself and its constants are left to PostgreSQL's rules.
  ast::ExprPtr WithOwnOperands(const ast::Expr& parent) const {
    ast::ExprPtr tree = ast::Clone(parent);
    std::set<const ast::Expr*> operands = OperandsOf(*tree);
    ast::ReplaceExprs(tree, [&](ast::Expr& part) {
      const bool is_kept = operands.erase(&part) == 0 || part.kind == ast::ExprKind::kConstant;
      return is_kept ? nullptr : WithOwnRules(schema_, part);
    });
    return tree;
  }

  const std::string& schema_;
  const TableExpressionBinders::Bind& bind_;
  std::map<int, const TypeInfo*> types_;  // By the location of the literal.
};

// PostgreSQL orders the values of an enum by their places, where a dialect may order their texts.
bool OrdersUserType(const expr::Expr& bound) {
  bool found = false;
  expr::Walk(bound, [&found](const expr::Expr& node) {
    if (node.kind != expr::ExprKind::kFunction) return true;
    const std::string& name = expr::As<expr::FunctionExpr>(node).operator_name;
    found |= (name == "<" || name == "<=" || name == ">" || name == ">=") &&
             node.children[0]->type.oid >= kFirstUserOid;
    return !found;
  });
  return found;
}

}  // namespace

Result<BoundTableExpression> ChooseRules(const ast::FunctionCall& written,
                                         ExpressionPurpose purpose,
                                         const TableExpressionBinders& bind) {
  const std::string& schema = written.name[0];
  ast::ExprPtr tree = ast::Clone(*written.args[0]);
  Result<BoundTableExpression> plain = bind.whole(*tree);
  Result<BoundTableExpression> own = bind.whole(*WithOwnRules(schema, *tree));
  if (DependsOnSession(own, *tree)) {
    tree = LiteralTyper(schema, bind.part).Run(*tree);
    own = bind.whole(*WithOwnRules(schema, *tree));
  }
  if (own.ok() && HasLocalInstant(*own->expr, *tree)) return plain;
  if (!plain.ok()) return own;
  if (own.ok()) return expr::Equal(*own->expr, *plain->expr) ? std::move(plain) : std::move(own);
  // No query of the dialect could tell the difference: it fails on these words.
  if (!DependsOnSession(own, *tree)) return plain;
  // A key cannot hold the text of a label. Its place is as good where it only tells labels apart.
  const bool is_alike =
      purpose == ExpressionPurpose::kIndexExpression && !OrdersUserType(*plain->expr);
  return is_alike ? std::move(plain) : std::move(own);
}

}  // namespace helios::sql
