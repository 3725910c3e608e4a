// Nodes that the readers of both dialects make again and again.
#include "common/expr/function_registry.h"
#include "dialect/common/statements/readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::warehouse {

ast::ExprPtr MakeOwnCast(const Parser& parser, ast::ExprPtr value, ast::TypeName type, bool is_try,
                         int location) {
  auto model = Make<ast::Cast>(location);
  model->operand = MakeNull(-1);
  model->type = std::move(type);
  return MakeOwn(parser, is_try ? "_try_cast" : "_cast", location, std::move(value),
                 ast::ExprPtr(std::move(model)));
}

ast::ExprPtr CopyOf(Parser& parser, const ast::Expr& expr) {
  constexpr size_t kNodesMax = 2000;
  size_t count = 0;
  const bool is_small = !parser.has_failed() && ast::WalkExprs(expr, [&count](const ast::Expr&) {
    return ++count > kNodesMax ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  });
  if (is_small) return ast::Clone(expr);
  parser.Fail(Error(ErrorCode::kStatementTooComplex).Message("expression is too complex"));
  return MakeNull(expr.location);
}

ast::ExprPtr MakeIsNotNull(ast::ExprPtr value) {
  auto test = Make<ast::NullTest>(value->location);
  test->negated = true;
  test->operand = std::move(value);
  return test;
}

ast::ExprPtr MakeIsSame(ast::ExprPtr left, ast::ExprPtr right, int location) {
  auto same = Make<ast::IsDistinct>(location);
  same->negated = true;
  same->left = std::move(left);
  same->right = std::move(right);
  return same;
}

ast::ExprPtr MakeStar(std::string relation, int location) {
  auto star = Make<ast::ColumnRef>(location);
  star->star = true;
  if (!relation.empty()) star->names.push_back(std::move(relation));
  return star;
}

std::unique_ptr<ast::SelectStatement> SelectAllOf(ast::FromPtr item) {
  auto select = Make<ast::SelectStatement>(item->location);
  select->targets.emplace_back().expr = MakeStar("", item->location);
  select->from.push_back(std::move(item));
  return select;
}

std::unique_ptr<ast::Alias> MakeAlias(std::string name, ast::NameList columns) {
  return std::make_unique<ast::Alias>(ast::Alias{std::move(name), std::move(columns)});
}

ast::FromPtr MakeItem(std::unique_ptr<ast::SelectStatement> query,
                      std::unique_ptr<ast::Alias> alias) {
  auto item = Make<ast::FromSubquery>(query->location);
  item->alias =
      alias != nullptr ? std::move(alias) : MakeAlias(fmt::format("_rows_{}", query->location));
  item->query = std::move(query);
  return item;
}

void ForEachAggregate(ast::Expr& expr, const std::function<void(ast::FunctionCall&)>& visit) {
  ast::WalkExprs(expr, [&visit](ast::Expr& part) {
    if (part.kind == ast::ExprKind::kSubquery) return ast::WalkStep::kSkip;
    auto* const call = ast::TryAs<ast::FunctionCall>(&part);
    if (call == nullptr) return ast::WalkStep::kDescend;
    const bool has_schema = call->name.size() > 1 && call->name[0] != "pg_catalog";
    const std::string name =
        has_schema ? call->name[0] + "." + call->name.back() : call->name.back();
    if (expr::AggregatesNamed(name).empty() && expr::WindowFunctionsNamed(name).empty()) {
      return ast::WalkStep::kDescend;
    }
    visit(*call);
    return ast::WalkStep::kSkip;
  });
}

void AddFilter(ast::FunctionCall& call, ast::ExprPtr condition) {
  call.filter = call.filter == nullptr ? std::move(condition)
                                       : MakeBoolean(ast::BooleanOp::kAnd, std::move(call.filter),
                                                     std::move(condition), call.location);
}

}  // namespace helios::sql::dialect::warehouse
