// Aggregates that take more, or give something else, than PostgreSQL's.
#include "dialect/mysql/functions/special_calls.h"
#include "query/sql/ast/util.h"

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

struct PlainAggregate {
  std::string_view name;
  std::string_view of_postgresql;
  std::string_view conversion;  // Of the last argument.
};
constexpr PlainAggregate kAggregates[] = {
    {"bit_and", "bit_and", "_as_bits"},
    {"bit_or", "bit_or", "_as_bits"},
    {"bit_xor", "bit_xor", "_as_bits"},
    {"json_arrayagg", "jsonb_agg", "_as_json_value"},
    {"json_objectagg", "jsonb_object_agg", "_as_json_value"},
    {"max", "max", "_to_order"},
    {"min", "min", "_to_order"},
    {"std", "stddev_pop", "_as_double"},
    {"stddev", "stddev_pop", "_as_double"},
    {"stddev_pop", "stddev_pop", "_as_double"},
    {"stddev_samp", "stddev_samp", "_as_double"},
    {"sum", "sum", "_summand"},
    {"var_pop", "var_pop", "_as_double"},
    {"var_samp", "var_samp", "_as_double"},
    {"variance", "var_pop", "_as_double"},
};

void Convert(std::string_view conversion, ast::ExprPtr* value) {
  const int location = (*value)->location;
  *value = MakeCall({kSchema, std::string(conversion)}, location, std::move(*value));
}

// ORDER BY 1 in GROUP_CONCAT means its first argument.
void NameSortedArguments(const ast::ExprList& args, std::vector<ast::SortItem>* order) {
  for (ast::SortItem& item : *order) {
    const auto* const place = ast::TryAs<ast::Constant>(item.expr.get());
    if (place != nullptr && place->constant_kind == ast::ConstantKind::kInteger &&
        place->int_value >= 1 && static_cast<size_t>(place->int_value) <= args.size()) {
      item.expr = ast::Clone(*args[static_cast<size_t>(place->int_value) - 1]);
    }
  }
}

}  // namespace

ast::ExprPtr ReadAggregate(Parser& parser, std::string_view name, int location) {
  const auto* const found = std::ranges::find(kAggregates, name, &PlainAggregate::name);
  if (found == std::end(kAggregates)) return nullptr;
  auto call = MakeAggregate(std::string(found->of_postgresql), location);
  dialect::ReadArguments(parser, call.get());
  if (call->args.size() != (name == "json_objectagg" ? 2 : 1)) {
    parser.Fail();
    return call;
  }
  if (call->args.size() == 2) Convert("_as_char", &call->args.front());
  Convert(found->conversion, &call->args.back());
  parser.AddHeight();
  dialect::ReadOver(parser, call.get());
  if (name == "min" || name == "max") {
    return MakeCall({kSchema, "_from_order"}, location, ast::ExprPtr(std::move(call)));
  }
  if (!name.starts_with("bit_")) return call;
  // Of no rows, the value that changes no bit.
  auto bits = Make<ast::Coalesce>(location);
  bits->args.push_back(std::move(call));
  bits->args.push_back(dialect::MakeInteger(name == "bit_and" ? -1 : 0, location));
  return MakeCall({kSchema, "_as_unsigned"}, location, ast::ExprPtr(std::move(bits)));
}

// sum / count: as many more digits behind the point as any division has.
ast::ExprPtr ReadAvg(Parser& parser, int location) {
  ast::ExprPtr sum = ReadAggregate(parser, "sum", location);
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
    NameSortedArguments(args, &call->order_by);
  }
  ast::ExprPtr separator = dialect::MakeText(",", location);
  if (parser.Take(Word::kSeparator)) {
    separator = dialect::MakeText(parser.ReadText(), location);
  }
  parser.Expect(Word::kRightParen);
  if (call->distinct && call->order_by.empty()) {
    // Sorted by the values, and not by their texts: 9 comes before 10.
    for (const ast::ExprPtr& argument : args)
      call->order_by.emplace_back().expr = ast::Clone(*argument);
  }
  ast::ExprPtr text = args.size() == 1 ? std::move(args[0])
                                       : MakeCall({kSchema, "concat"}, location, std::move(args));
  Convert("_listed", &text);
  parser.AddHeight();
  call->args.push_back(std::move(text));
  call->args.push_back(std::move(separator));
  return call;
}

}  // namespace helios::sql::mysql
