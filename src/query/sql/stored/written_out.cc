#include "query/sql/stored/written_out.h"

#include <utility>

#include "query/sql/ast/util.h"

namespace helios::sql {

namespace {
using binder::RecordedNames;

ast::ExprPtr MakeCall(std::string name, ast::ExprPtr argument, int location) {
  auto call = std::make_unique<ast::FunctionCall>();
  call->name = {std::move(name)};
  call->location = location;
  call->args.push_back(std::move(argument));
  return call;
}

ast::ExprPtr CallOf(ast::ColumnRef& column) {
  std::string name = std::move(column.names.back());
  auto row = std::make_unique<ast::ColumnRef>();
  row->names = std::move(column.names);
  row->names.pop_back();
  row->location = column.location;
  return MakeCall(std::move(name), std::move(row), column.location);
}

ast::ExprPtr CallsOf(ast::Indirection& node, const RecordedNames& recorded) {
  ast::ExprPtr value = std::move(node.operand);
  std::vector<ast::IndirectionStep> steps;
  const auto take_steps = [&] {
    if (steps.empty()) return;
    auto part = std::make_unique<ast::Indirection>();
    part->location = node.location;
    part->operand = std::move(value);
    part->steps = std::exchange(steps, {});
    value = std::move(part);
  };
  for (ast::IndirectionStep& step : node.steps) {
    if (!recorded.calls_as_steps.contains(&step)) {
      steps.push_back(std::move(step));
      continue;
    }
    take_steps();
    value = MakeCall(std::move(step.field), std::move(value), node.location);
  }
  take_steps();
  return value;
}

ast::ExprPtr FieldOf(ast::FunctionCall& call, const RecordedNames& recorded) {
  ast::ExprPtr row = std::move(call.args[0]);
  auto* relation = ast::TryAs<ast::ColumnRef>(row.get());
  if (relation != nullptr && !recorded.column_relations.contains(relation)) {
    relation->names.push_back(std::move(call.name.back()));
    relation->star = false;
    return row;
  }
  auto field = std::make_unique<ast::Indirection>();
  field->location = call.location;
  field->operand = std::move(row);
  ast::IndirectionStep step;
  step.step = ast::IndirectionKind::kField;
  step.field = std::move(call.name.back());
  field->steps.push_back(std::move(step));
  return field;
}

// Null: the expression stays.
ast::ExprPtr Turn(ast::Expr& expr, const RecordedNames& recorded) {
  if (auto* column = ast::TryAs<ast::ColumnRef>(&expr)) {
    return recorded.calls_as_columns.contains(column) ? CallOf(*column) : nullptr;
  }
  if (auto* call = ast::TryAs<ast::FunctionCall>(&expr)) {
    return recorded.fields_as_calls.contains(call) ? FieldOf(*call, recorded) : nullptr;
  }
  auto* node = ast::TryAs<ast::Indirection>(&expr);
  if (node == nullptr) return nullptr;
  for (const ast::IndirectionStep& step : node->steps) {
    if (recorded.calls_as_steps.contains(&step)) return CallsOf(*node, recorded);
  }
  return nullptr;
}
}  // namespace

bool HasTurnedNames(const RecordedNames& recorded) {
  return !recorded.calls_as_steps.empty() || !recorded.calls_as_columns.empty() ||
         !recorded.fields_as_calls.empty();
}

void TurnNames(const RecordedNames& recorded, ast::ExprPtr* tree) {
  ast::ReplaceExprs(*tree, [&recorded](ast::Expr& expr) { return Turn(expr, recorded); });
  if (ast::ExprPtr turned = Turn(**tree, recorded)) *tree = std::move(turned);
}

void TurnNames(const RecordedNames& recorded, ast::StatementPtr* tree) {
  auto query = std::make_unique<ast::Subquery>();
  query->query = std::move(*tree);
  ast::ExprPtr root = std::move(query);
  TurnNames(recorded, &root);
  *tree = std::move(ast::As<ast::Subquery>(*root).query);
}

}  // namespace helios::sql
