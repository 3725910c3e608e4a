// Calls of functions. Most are rows of functions.def; those here have words between their
// arguments.
#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/common/statements/readers.h"
#include "dialect/tsql/functions/formulas.h"
#include "dialect/tsql/functions/kernels/conversions.h"
#include "dialect/tsql/functions/text_bytes.h"
#include "dialect/tsql/parser/readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::tsql {

namespace {

constexpr int kCastLength = 30;

ast::ExprPtr ReadConversion(Parser& parser, std::string_view name) {
  ast::ExprPtr value, style;
  DataType type;
  if (name.ends_with("cast")) {
    value = ReadExpr(parser);
    parser.Expect(Word::kAs);
    type = ReadDataType(parser, kCastLength);
  } else {
    type = ReadDataType(parser, kCastLength);
    parser.Expect(Word::kComma);
    value = ReadExpr(parser);
    if (parser.Take(Word::kComma)) style = ReadExpr(parser);
  }
  parser.Expect(Word::kRightParen);
  const auto* const written_style = ast::TryAs<ast::Constant>(style.get());
  const bool reads_hex =
      style != nullptr && (written_style == nullptr || written_style->int_value != 0);
  if (StoredType(type).oid == type_oid::kBytea && !reads_hex) {
    value = MakeTextBytes(parser, std::move(value));
  }
  return MakeConversion(std::move(value), type, name.starts_with("try_") ? expr::kTSqlTries : 0,
                        std::move(style));
}

ast::ExprPtr ReadDatePart(Parser& parser) {
  // The first name of each is the one that formulas know.
  constexpr std::string_view kParts[] = {
      "year yy yyyy",   "quarter qq q",    "month mm m",    "dayofyear dy y",       "day dd d",
      "week wk ww",     "weekday dw w",    "hour hh",       "minute mi n",          "second ss s",
      "millisecond ms", "microsecond mcs", "nanosecond ns", "iso_week isowk isoww",
  };
  const int location = parser.location();
  const std::string written = ReadLowerWord(parser);
  for (const std::string_view part : kParts) {
    const std::vector<std::string_view> names = warehouse::SplitAt(part, ' ');
    if (std::ranges::find(names, written) != names.end()) {
      return MakeText(std::string(names[0]), location);
    }
  }
  FailWith(parser, 155, fmt::format("'{}' is not a recognized part of a date.", written), location);
  return MakeNull(location);
}

// Up to the end of the call, with its order and its window.
void ReadCallRest(Parser& parser, const std::string& name, ast::FunctionCall* call) {
  const bool asks_first_day = name == "datepart" || name == "datename" || name == "datetrunc";
  if (asks_first_day || name == "dateadd" || name.starts_with("datediff")) {
    call->args.push_back(ReadDatePart(parser));
    while (parser.Take(Word::kComma)) call->args.push_back(ReadExpr(parser));
    if (asks_first_day) call->args.push_back(MakeVariable(parser, "@@datefirst", -1));
    return parser.Expect(Word::kRightParen);
  }
  if (name == "trim") {
    call->args.push_back(ReadExpr(parser));
    if (parser.Take(Word::kFrom)) call->args.push_back(ReadExpr(parser));
    return parser.Expect(Word::kRightParen);
  }
  ReadArguments(parser, call);
  if (parser.Take(Word::kWithin, Word::kGroup)) {
    parser.Expect(Word::kLeftParen);
    call->order_by = ReadOptionalOrderBy(parser);
    parser.Expect(Word::kRightParen);
  }
  ReadOver(parser, call);
}

ast::ExprPtr MakeMacroCall(Parser& parser, const warehouse::Formula& macro,
                           ast::FunctionCall& call) {
  Result<ast::ExprPtr> tree = ReadFormula(macro.row.text, call.location);
  if (!tree.ok()) {
    parser.Fail(std::move(tree).status());
    return MakeNull(call.location);
  }
  const auto last = static_cast<int>(macro.parameters.size());
  if (macro.is_variadic) {
    warehouse::SpreadParameter(**tree, last, static_cast<int>(call.args.size()) + 1 - last);
  }
  bool is_aggregate = false;
  std::vector<ast::FunctionCall*> aggregates;
  warehouse::ForEachAggregate(**tree, [&](ast::FunctionCall& one) { aggregates.push_back(&one); });
  ast::ExprPtr result = Substitute(parser, std::move(*tree), std::move(call.args));
  for (ast::FunctionCall* const aggregate : aggregates) {
    is_aggregate = true;
    if (call.star) aggregate->args.clear();
    aggregate->star = call.star;
    aggregate->distinct = call.distinct;
    aggregate->order_by = std::move(call.order_by);
    aggregate->over = std::move(call.over);
  }
  if (!is_aggregate && (call.star || call.distinct || call.over != nullptr)) parser.FailBefore();
  return result;
}

ast::ExprPtr MakeBuiltIn(Parser& parser, const std::string& name,
                         std::unique_ptr<ast::FunctionCall> call) {
  const int location = call->location;
  if (call->star && name.starts_with("count")) call->args.push_back(MakeNull(location));
  const std::span<const warehouse::Formula* const> rows = FormulasNamed(name);
  const auto row = std::ranges::find_if(
      rows, [&call](const warehouse::Formula* one) { return one->Takes(call->args.size()); });
  if (row == rows.end()) {
    FailWith(parser, 174,
             fmt::format("The {} function does not take {} argument(s).", name, call->args.size()),
             location);
    return MakeNull(location);
  }
  if ((*row)->row.is_macro) return MakeMacroCall(parser, **row, *call);
  if (call->star) parser.FailBefore();
  call->name = {kFormulaSchema, name};
  return call;
}

}  // namespace

ast::ExprPtr Substitute(Parser& parser, ast::ExprPtr tree, ast::ExprList arguments) {
  std::vector<int> uses(arguments.size());
  ast::WalkExprs(*tree, [&uses](ast::Expr& part) {
    if (const auto* const parameter = ast::TryAs<ast::Parameter>(&part)) {
      ++uses[parameter->number - 1];
    }
    return ast::WalkStep::kDescend;
  });
  ast::ReplaceExprs(tree, [&](ast::Expr& part) -> ast::ExprPtr {
    const auto* const parameter = ast::TryAs<ast::Parameter>(&part);
    if (parameter == nullptr) return nullptr;
    ast::ExprPtr& argument = arguments[parameter->number - 1];
    return --uses[parameter->number - 1] == 0 ? std::move(argument)
                                              : warehouse::CopyOf(parser, *argument);
  });
  // No text of a macro is deeper.
  constexpr int kMacroHeight = 6;
  for (int i = 0; i < kMacroHeight; ++i) parser.AddHeight();
  return tree;
}

ast::ExprPtr ReadFunctionCall(Parser& parser, ast::NameList written, int location) {
  if (written.size() > 1) {
    if (EqualsIgnoringCase(written[written.size() - 2], "dbo")) {
      written[written.size() - 2] = kDboSchema;
    }
    return ReadCall(parser, std::move(written), location);
  }
  std::string name = AsciiLower(written[0]);
  if (name == "cast" || name == "try_cast" || name == "convert" || name == "try_convert") {
    return ReadConversion(parser, name);
  }
  if (name == "scope_identity" || name == "xact_state" || name == "rowcount_big" ||
      (name.starts_with("error_") && TypeOfSessionValue("@@" + name).has_value())) {
    parser.Expect(Word::kRightParen);
    return MakeVariable(parser, "@@" + name, location);
  }
  const bool is_formula = !name.starts_with('_') && !FormulasNamed(name).empty();
  if (!is_formula && !IsCatalogCall(name) && name != "serverproperty") {
    parser.Refuse(fmt::format("the function {}", AsciiUpper(name)), location);
  }
  auto call = Make<ast::FunctionCall>(location);
  ReadCallRest(parser, name, call.get());
  if (parser.has_failed()) return MakeNull(location);
  if (ast::ExprPtr found = MakeCatalogCall(parser, name, &call->args, location)) return found;
  if (name == "hashbytes" && call->args.size() == 2) {
    call->args[1] = MakeTextBytes(parser, std::move(call->args[1]));
  }
  if (name == "serverproperty") {
    name = "_server_property";
    for (const ast::ExprPtr& argument : call->args) {
      auto* const property = ast::TryAs<ast::Constant>(argument.get());
      if (property != nullptr) property->text = AsciiLower(property->text);
    }
  }
  return MakeBuiltIn(parser, name, std::move(call));
}

}  // namespace helios::sql::dialect::tsql
