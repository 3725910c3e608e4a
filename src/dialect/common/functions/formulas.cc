#include "dialect/common/functions/formulas.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "query/sql/ast/expr_forms.h"
#include "query/sql/ast/util.h"
#include "query/sql/parser/parser.h"
#include "query/sql/resolve/formula_rules.h"

namespace helios::sql::dialect::warehouse {

namespace {

constexpr FormulaRow kSharedRows[] = {
#define HELIOS_FORMULA(names, parameters, text) {false, names, parameters, text},
#define HELIOS_MACRO(names, parameters, text) {true, names, parameters, text},
#include "dialect/common/functions/functions.def"
#undef HELIOS_MACRO
#undef HELIOS_FORMULA
};

FormulaParameter ParameterOf(std::string_view written) {
  FormulaParameter parameter;
  const size_t end = written.find_first_of("=:");
  parameter.kind = written.substr(0, end);
  if (end == std::string_view::npos) return parameter;
  if (written[end] == '=') {
    parameter.units = written.substr(end + 1);
  } else {
    parameter.fallback = written.substr(end + 1);
  }
  return parameter;
}

// Null: the expression has no list of operands.
ast::ExprList* OperandsOf(ast::Expr& expr) {
  if (auto* const call = ast::TryAs<ast::FunctionCall>(&expr)) return &call->args;
  if (auto* const array = ast::TryAs<ast::Array>(&expr)) return &array->elements;
  if (auto* const extreme = ast::TryAs<ast::MinMax>(&expr)) return &extreme->args;
  if (auto* const first = ast::TryAs<ast::Coalesce>(&expr)) return &first->args;
  if (auto* const row = ast::TryAs<ast::Row>(&expr)) return &row->fields;
  return nullptr;
}

}  // namespace

std::vector<std::string_view> SplitAt(std::string_view text, char separator) {
  std::vector<std::string_view> pieces;
  while (!text.empty()) {
    pieces.push_back(text.substr(0, text.find(separator)));
    text.remove_prefix(std::min(text.size(), pieces.back().size() + 1));
  }
  return pieces;
}

Formulas::Formulas(std::string_view schema, std::span<const FormulaRow> own) : schema_(schema) {
  for (const FormulaRow& row : own) Add(row);
  for (const FormulaRow& row : kSharedRows) Add(row);
}

void Formulas::Add(const FormulaRow& row) {
  Formula& formula = *all_.emplace_back(std::make_unique<Formula>());
  formula.row = row;
  formula.is_variadic = row.parameters.ends_with("...");
  const size_t length = row.parameters.size() - (formula.is_variadic ? 3 : 0);
  for (const std::string_view written : SplitAt(row.parameters.substr(0, length), ' ')) {
    formula.parameters.push_back(ParameterOf(written));
    if (!formula.parameters.back().fallback.has_value()) ++formula.required_count;
  }
  if (!row.is_macro && !row.text.empty()) {
    Result<ast::ExprPtr> tree = Read(row.text, -1);
    if (tree.ok()) formula.tree = std::move(*tree);
  }
  for (const std::string_view name : SplitAt(row.names, '|')) by_name_[name].push_back(&formula);
}

std::span<const Formula* const> Formulas::Named(std::string_view name) const {
  const auto found = by_name_.find(name);
  if (found == by_name_.end()) return {};
  return found->second;
}

Result<ast::ExprPtr> Formulas::Read(std::string_view text, int location) const {
  HELIOS_TRY(ast::ExprPtr tree, ParseExpression(text));
  ast::WalkExprs(*tree, [&](ast::Expr& part) {
    // Stored text notes how it shows a literal by the literal's place.
    part.location = part.kind == ast::ExprKind::kConstant ? -1 : location;
    auto* const call = ast::TryAs<ast::FunctionCall>(&part);
    if (call == nullptr) return ast::WalkStep::kDescend;
    if (call->name.size() == 1) call->name.insert(call->name.begin(), "pg_catalog");
    if (call->name[0] == "w") call->name[0] = binder::kWarehouseSchema;
    if (call->name[0] == "own") call->name[0] = schema_;
    return ast::WalkStep::kDescend;
  });
  return tree;
}

void SpreadParameter(ast::Expr& tree, int first, int count) {
  std::vector<ast::ExprList*> lists;
  ast::WalkExprs(tree, [&lists](ast::Expr& part) {
    if (ast::ExprList* const list = OperandsOf(part)) lists.push_back(list);
    return ast::WalkStep::kDescend;
  });
  for (ast::ExprList* const list : lists) {
    const auto* const last =
        list->empty() ? nullptr : ast::TryAs<ast::Parameter>(list->back().get());
    if (last == nullptr || last->number != first) continue;
    for (int i = 1; i < count; ++i) {
      ast::ExprPtr next = ast::Clone(*last);
      ast::As<ast::Parameter>(*next).number += i;
      list->push_back(std::move(next));
    }
  }
}

std::string_view UnitNamed(std::string_view written, Vendor vendor) {
  // The first name of each is the one that formulas know.
  constexpr std::string_view kUnits[] = {
      "year y yy yyy yyyy yr years yrs",
      "quarter q qtr qtrs quarters",
      "month mm mon mons months",
      "week w wk weeks weekofyear woy wy weekiso week_iso weekofyeariso",
      "day d dd days dayofmonth",
      "hour h hh hr hours hrs",
      "minute m mi min minutes mins",
      "second s sec seconds secs",
      "millisecond ms msec milliseconds",
      "microsecond us usec microseconds",
      "nanosecond ns nsec nanosec nsecond nanoseconds nanosecs nseconds",
      "dow dayofweek weekday dw",
      "isodow dayofweekiso dayofweek_iso weekday_iso dow_iso dw_iso",
      "doy dayofyear yearday dy",
      "isoyear yearofweek yearofweekiso",
      "epoch epoch_second epoch_seconds",
      "epoch_millisecond epoch_milliseconds",
      "epoch_microsecond epoch_microseconds",
      "epoch_nanosecond epoch_nanoseconds",
      "timezone_hour tzh",
      "timezone_minute tzm",
  };
  const std::string name = AsciiLower(written);
  if (vendor == Vendor::kDatabricks && name == "ms") return "";
  if (vendor == Vendor::kSnowflake) {
    // Its weeks follow the session's parameters, but for those that say ISO.
    if (name == "weekiso" || name == "week_iso" || name == "weekofyeariso") return "isoweek";
    if (name == "yearofweek") return "yearofweek";
  }
  for (const std::string_view unit : kUnits) {
    const std::vector<std::string_view> names = SplitAt(unit, ' ');
    if (std::ranges::find(names, name) != names.end()) return names[0];
  }
  return "";
}

}  // namespace helios::sql::dialect::warehouse
