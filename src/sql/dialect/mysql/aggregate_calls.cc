// Aggregates that take more, or give something else, than PostgreSQL's.
#include "sql/ast/util.h"
#include "sql/dialect/mysql/special_calls.h"

namespace helios::sql::mysql {

using dialect::MakeCall;

namespace {

std::unique_ptr<ast::FunctionCall> MakeAggregate(std::string name, int location) {
  auto call = Make<ast::FunctionCall>(location);
  call->name = {"pg_catalog", std::move(name)};
  return call;
}

// Adds FILTER (WHERE arg IS NOT NULL) for another argument.
void PassOverNulls(const ast::Expr& arg, ast::FunctionCall* call) {
  auto test = Make<ast::NullTest>(call->location);
  test->negated = true;
  test->operand = ast::Clone(arg);
  if (call->filter == nullptr) {
    call->filter = std::move(test);
  } else {
    call->filter = dialect::MakeBoolean(ast::BooleanOp::kAnd, std::move(call->filter),
                                        std::move(test), call->location);
  }
}

}  // namespace

// sum / count: as many more digits behind the point as any division has.
ast::ExprPtr ReadAvg(Parser& parser, int location) {
  auto sum = MakeAggregate("sum", location);
  dialect::ReadArguments(parser, sum.get());
  if (sum->args.size() != 1) parser.Fail();
  dialect::ReadOver(parser, sum.get());
  parser.AddHeight();
  ast::ExprPtr count = ast::Clone(*sum);
  ast::As<ast::FunctionCall>(*count).name.back() = "count";
  return dialect::MakeOperator({kSchema, "/"}, std::move(sum), std::move(count), location);
}

ast::ExprPtr ReadCount(Parser& parser, int location) {
  auto count = MakeAggregate("count", location);
  dialect::ReadArguments(parser, count.get());
  if (count->args.size() > 1) {
    // COUNT(DISTINCT a, b): of the combinations without NULL.
    if (!count->distinct) parser.Fail();
    auto row = Make<ast::Row>(location);
    for (const ast::ExprPtr& arg : count->args) PassOverNulls(*arg, count.get());
    row->fields = std::move(count->args);
    count->args.clear();
    count->args.push_back(std::move(row));
  } else if (count->args.empty() && !count->star) {
    parser.Fail();
  }
  dialect::ReadOver(parser, count.get());
  return count;
}

ast::ExprPtr ReadGroupConcat(Parser& parser, int location) {
  auto call = MakeAggregate("string_agg", location);
  call->distinct = parser.Take(Word::kDistinct);
  ast::ExprList args = dialect::ReadExprs(parser);
  if (parser.Take(Word::kOrder)) {
    parser.Expect(Word::kBy);
    call->order_by = dialect::ReadSortItems(parser);
  }
  ast::ExprPtr separator = dialect::MakeText(",", location);
  if (parser.Take(Word::kSeparator)) {
    separator = dialect::MakeText(parser.ReadText(), location);
  }
  parser.Expect(Word::kRightParen);
  if (call->distinct && args.size() == 1 && !call->order_by.empty()) {
    // Sorted by the values, and not by their texts: 9 comes before 10.
    call->name.back() = "array_agg";
    PassOverNulls(*args[0], call.get());
    call->args.push_back(std::move(args[0]));
    parser.AddHeight();
    return MakeCall({"pg_catalog", "array_to_string"}, location, std::move(call),
                    std::move(separator));
  }
  ast::ExprPtr text = AsText(std::move(args[0]));
  for (size_t i = 1; i < args.size(); ++i) {
    text = dialect::MakeOperator({"||"}, std::move(text), AsText(std::move(args[i])), location);
    parser.AddHeight();
  }
  call->args.push_back(std::move(text));
  call->args.push_back(std::move(separator));
  return call;
}

}  // namespace helios::sql::mysql
