// Puts the arguments of a call into the text of its macro.
#include <array>

#include "common/types/text.h"
#include "dialect/common/statements/readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::warehouse {

namespace {

// The names of a lambda's parameters. The lambda becomes its body.
std::array<std::string, 2> TakeLambdaNames(Parser& parser, const Formula& macro,
                                           ast::FunctionCall& call) {
  std::array<std::string, 2> names = {"_first", "_second"};
  for (size_t i = 0; i < call.args.size(); ++i) {
    if (macro.ParameterAt(i).kind != "lambda") continue;
    auto* const lambda = ast::TryAs<ast::FunctionCall>(call.args[i].get());
    if (lambda == nullptr || lambda->name != ast::NameList{binder::kWarehouseSchema, kLambdaCall} ||
        lambda->args.size() < 2 || lambda->args.size() > 3) {
      parser.Refuse(fmt::format("{} without a lambda", call.name.back()), call.location);
      break;
    }
    for (size_t k = 0; k + 1 < lambda->args.size(); ++k) {
      const auto* const name = ast::TryAs<ast::ColumnRef>(lambda->args[k].get());
      if (name != nullptr && !name->names.empty()) names[k] = name->names[0];
    }
    ast::ExprPtr body = std::move(lambda->args.back());
    call.args[i] = std::move(body);
  }
  return names;
}

// What stands around the arguments of `call` goes to the aggregate.
void HandOnForm(Parser& parser, const ast::FunctionCall& call, ast::FunctionCall& aggregate) {
  const ast::ExprPtr copy = CopyOf(parser, call);
  auto* const form = ast::TryAs<ast::FunctionCall>(copy.get());
  if (form == nullptr) return;
  aggregate.distinct |= form->distinct;
  if (aggregate.order_by.empty()) aggregate.order_by = std::move(form->order_by);
  if (form->filter != nullptr) AddFilter(aggregate, std::move(form->filter));
  aggregate.over = std::move(form->over);
  if (!aggregate.within_group && !aggregate.order_by.empty() && IsOverWholePartition(aggregate)) {
    SortWindowInstead(aggregate);
  }
  // With DISTINCT, PostgreSQL sorts only by the arguments themselves.
  if (!aggregate.distinct || aggregate.within_group || aggregate.args.empty()) return;
  for (ast::SortItem& item : aggregate.order_by) item.expr = CopyOf(parser, *aggregate.args[0]);
}

}  // namespace

ast::ExprPtr ExpandMacro(Parser& parser, const Formula& macro, ast::FunctionCall& call) {
  const std::array<std::string, 2> names = TakeLambdaNames(parser, macro, call);
  if (parser.has_failed()) return MakeNull(call.location);
  Result<ast::ExprPtr> read = FlavorOf(parser).formulas().Read(macro.row.text, call.location);
  if (!read.ok()) {
    parser.Fail(std::move(read).status());
    return MakeNull(call.location);
  }
  ast::ExprPtr tree = std::move(*read);
  ast::WalkTexts(*tree, [&names](std::string& name) {
    if (name == "_first" || name == "_second") name = names[name == "_first" ? 0 : 1];
  });
  ast::ExprList arguments = std::exchange(call.args, {});
  if (macro.is_variadic) {
    const size_t last = macro.parameters.size();
    SpreadParameter(*tree, static_cast<int>(last), static_cast<int>(arguments.size() + 1 - last));
  }
  std::vector<ast::FunctionCall*> aggregates;
  ForEachAggregate(*tree, [&](ast::FunctionCall& aggregate) { aggregates.push_back(&aggregate); });
  if (call.distinct && !call.order_by.empty() &&
      (call.order_by.size() > 1 || arguments.empty() ||
       !ast::Equal(*call.order_by[0].expr, *arguments[0]))) {
    parser.Refuse("an aggregate with DISTINCT in the order of another expression", call.location);
  }
  std::vector<int> uses(arguments.size());
  ast::WalkExprs(*tree, [&uses](ast::Expr& part) {
    if (const auto* const parameter = ast::TryAs<ast::Parameter>(&part))
      ++uses[parameter->number - 1];
    return ast::WalkStep::kDescend;
  });
  ast::ReplaceExprs(tree, [&](ast::Expr& part) -> ast::ExprPtr {
    const auto* const parameter = ast::TryAs<ast::Parameter>(&part);
    if (parameter == nullptr) return nullptr;
    ast::ExprPtr& argument = arguments[parameter->number - 1];
    return --uses[parameter->number - 1] == 0 ? std::move(argument) : CopyOf(parser, *argument);
  });
  const bool has_form =
      call.distinct || !call.order_by.empty() || call.filter != nullptr || call.over != nullptr;
  if (has_form && aggregates.empty()) {
    parser.Fail(Error(ErrorCode::kWrongObjectType)
                    .Message("{} is not an aggregate function", call.name.back()));
  }
  for (ast::FunctionCall* const aggregate : aggregates) {
    if (has_form) HandOnForm(parser, call, *aggregate);
  }
  // No macro is deeper.
  constexpr int kMacroHeight = 8;
  for (int i = 0; i < kMacroHeight; ++i) parser.AddHeight();
  return tree;
}

}  // namespace helios::sql::dialect::warehouse
