// Expressions that parsers make again and again.
#include "dialect/common/parser/expressions.h"

namespace helios::sql::dialect {

ast::ExprPtr MakeInteger(int32_t value, int location) {
  auto constant = Make<ast::Constant>(location);
  constant->constant_kind = ast::ConstantKind::kInteger;
  constant->int_value = value;
  return constant;
}

ast::ExprPtr MakeText(std::string text, int location) {
  auto constant = Make<ast::Constant>(location);
  constant->constant_kind = ast::ConstantKind::kString;
  constant->text = std::move(text);
  return constant;
}

ast::ExprPtr MakeNull(int location) { return Make<ast::Constant>(location); }

ast::ExprPtr MakeTruth(bool value, int location) {
  auto constant = Make<ast::Constant>(location);
  constant->constant_kind = ast::ConstantKind::kBoolean;
  constant->bool_value = value;
  return constant;
}

ast::ExprPtr MakeColumn(ast::NameList names, int location) {
  auto column = Make<ast::ColumnRef>(location);
  column->names = std::move(names);
  return column;
}

ast::ExprPtr MakeCall(ast::NameList name, int location, ast::ExprList args) {
  auto call = Make<ast::FunctionCall>(location);
  call->name = std::move(name);
  call->args = std::move(args);
  return call;
}

ast::ExprPtr MakeOperator(ast::NameList op, ast::ExprPtr left, ast::ExprPtr right, int location) {
  auto node = Make<ast::Operator>(location);
  node->op = std::move(op);
  node->left = std::move(left);
  node->right = std::move(right);
  return node;
}

ast::ExprPtr MakeNot(ast::ExprPtr operand, int location) {
  auto node = Make<ast::Boolean>(location);
  node->op = ast::BooleanOp::kNot;
  node->args.push_back(std::move(operand));
  return node;
}

ast::ExprPtr MakeBoolean(ast::BooleanOp op, ast::ExprPtr left, ast::ExprPtr right, int location) {
  auto* const list = ast::TryAs<ast::Boolean>(left.get());
  if (list != nullptr && list->op == op) {
    list->args.push_back(std::move(right));
    return left;
  }
  auto node = Make<ast::Boolean>(location);
  node->op = op;
  node->args.push_back(std::move(left));
  node->args.push_back(std::move(right));
  return node;
}

ast::TypeName MakeType(std::string name, int location, std::initializer_list<int> modifiers) {
  ast::TypeName type;
  type.names = {"pg_catalog", std::move(name)};
  for (const int modifier : modifiers) type.modifiers.push_back(MakeInteger(modifier, location));
  type.location = location;
  return type;
}

ast::ExprPtr MakeCast(ast::ExprPtr operand, std::string type, int location, int modifier) {
  auto cast = Make<ast::Cast>(location);
  cast->operand = std::move(operand);
  cast->type = modifier < 0 ? MakeType(std::move(type), location)
                            : MakeType(std::move(type), location, {modifier});
  return cast;
}

}  // namespace helios::sql::dialect
