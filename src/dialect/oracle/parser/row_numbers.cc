// ROWNUM numbers the rows that pass WHERE, before they are grouped and sorted. A comparison with it
// is a LIMIT, and its value is row_number(). Both go into a sub-select where a later clause would
// otherwise come first.
#include <algorithm>
#include <utility>

#include "dialect/common/statements/readers.h"
#include "dialect/oracle/parser/queries.h"
#include "dialect/oracle/parser/readers.h"

namespace helios::sql::dialect::oracle {
namespace {

constexpr char kRowNumberColumn[] = "(rownum)";

// Appends the counts of rows that the condition lets pass. False: it is no comparison with ROWNUM.
bool TakeRowCounts(ast::Expr& condition, ast::ExprList* counts) {
  struct Comparison {
    std::string_view sign, mirrored, formula;
  };
  static constexpr Comparison kComparisons[] = {
      {"<=", ">=", "_rows_at_most"},  {"<", ">", "_rows_below"}, {"=", "=", "_rows_at"},
      {">=", "<=", "_rows_at_least"}, {">", "<", "_rows_above"}, {"<>", "<>", "_rows_but"}};
  const int location = condition.location;
  auto* const range = ast::TryAs<ast::Between>(&condition);
  if (range != nullptr && !range->negated &&
      AsFormula(range->operand.get(), "_rownum") != nullptr) {
    counts->push_back(MakeFormula("_rows_at_least", location, std::move(range->low)));
    counts->push_back(MakeFormula("_rows_at_most", location, std::move(range->high)));
    return true;
  }
  auto* const test = ast::TryAs<ast::Operator>(&condition);
  if (test == nullptr || test->left == nullptr) return false;
  const bool is_left = AsFormula(test->left.get(), "_rownum") != nullptr;
  if (!is_left && AsFormula(test->right.get(), "_rownum") == nullptr) return false;
  for (const Comparison& one : kComparisons) {
    if (test->op.back() != (is_left ? one.sign : one.mirrored)) continue;
    counts->push_back(MakeFormula(std::string(one.formula), location,
                                  std::move(is_left ? test->right : test->left)));
    return true;
  }
  return false;
}

ast::ExprPtr MakeRowNumber(int location) {
  auto call = Make<ast::FunctionCall>(location);
  call->name = {"pg_catalog", "row_number"};
  call->over = std::make_unique<ast::WindowSpec>();
  return call;
}

// Puts FROM and WHERE into a sub-select with these items.
ast::SelectStatement& MoveRowsDown(ast::SelectStatement& select, Carried carried) {
  auto rows = Make<ast::SelectStatement>(select.location);
  ast::SelectStatement& moved = *rows;
  rows->targets = std::move(carried.items);
  rows->from = std::exchange(select.from, {});
  select.from.push_back(warehouse::MakeItem(std::move(rows), warehouse::MakeAlias(carried.alias)));
  return moved;
}

void LimitRowsBelow(Parser& parser, ast::SelectStatement& select, ast::ExprPtr limit) {
  ast::ExprPtr where = std::move(select.where);
  ast::SelectStatement& rows = MoveRowsDown(select, CarryColumns(parser, select, {}, "ROWNUM"));
  rows.where = std::move(where);
  rows.limit = std::move(limit);
  rows.locking = std::exchange(select.locking, {});
  parser.AddHeight();
}

void NumberRowsBelow(Parser& parser, ast::SelectStatement& select) {
  ast::ExprPtr where = std::move(select.where);
  Carried carried = CarryColumns(parser, select, {kRowNumberColumn}, "ROWNUM");
  carried.items.push_back({MakeRowNumber(select.location), kRowNumberColumn, select.location});
  MoveRowsDown(select, std::move(carried)).where = std::move(where);
  for (ast::ExprPtr* const clause : ClausesOf(select)) {
    ReplaceFormula(clause, "_rownum", [](ast::FunctionCall& mark) {
      return MakeColumn({kRowNumberColumn}, mark.location);
    });
  }
  parser.AddHeight();
}

}  // namespace

ast::ExprPtr TakeRowLimit(Parser& parser, ast::ExprPtr* where) {
  if (*where == nullptr || !HasFormula(**where, "_rownum")) return nullptr;
  auto least = Make<ast::MinMax>((*where)->location);
  for (ast::ExprPtr& condition : TakeConjuncts(where)) {
    if (TakeRowCounts(*condition, &least->args)) continue;
    if (HasFormula(*condition, "_rownum")) {
      parser.Refuse("ROWNUM in a condition that is more than a comparison", condition->location);
    }
    AddConjunct(where, std::move(condition));
  }
  parser.AddHeight();
  if (least->args.size() == 1) return std::move(least->args[0]);
  return least;
}

void TranslateRowNumbers(Parser& parser, ast::SelectStatement& select) {
  ast::ExprPtr limit = TakeRowLimit(parser, &select.where);
  bool is_numbered = false, combines_rows = !select.group_by.empty() || select.having != nullptr;
  for (ast::ExprPtr* const clause : ClausesOf(select)) {
    is_numbered |= HasFormula(**clause, "_rownum");
  }
  if ((limit == nullptr && !is_numbered) || parser.has_failed()) return;
  for (ast::ExprPtr* const clause : ClausesOf(select)) {
    warehouse::ForEachAggregate(**clause, [&](ast::FunctionCall&) { combines_rows = true; });
  }
  const bool comes_last = !combines_rows && !select.distinct && select.order_by.empty() &&
                          select.limit == nullptr && select.offset == nullptr;
  // A LIMIT right above a sorted sub-select keeps only the first rows while it sorts.
  const bool is_page =
      is_numbered && select.from.size() == 1 && select.from[0]->kind == ast::FromKind::kSubquery;
  if (limit != nullptr && comes_last && !is_page) {
    select.limit = std::move(limit);
  } else if (limit != nullptr) {
    LimitRowsBelow(parser, select, std::move(limit));
  }
  if (!is_numbered) return;
  if (combines_rows) return NumberRowsBelow(parser, select);
  for (ast::ExprPtr* const clause : ClausesOf(select)) {
    ReplaceFormula(clause, "_rownum",
                   [](ast::FunctionCall& mark) { return MakeRowNumber(mark.location); });
  }
}

}  // namespace helios::sql::dialect::oracle
