// The fraction of rows that a condition lets pass. Conditions count as independent, but for the two
// ends of a range, and for equalities over columns with extended statistics.

#include <algorithm>
#include <map>

#include "common/catalog/statistics_object.h"
#include "common/expr/any_thread.h"
#include "common/expr/evaluator.h"
#include "common/types/array.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/estimate.h"
#include "query/sql/optimizer/internal/hidden_values.h"
#include "query/sql/optimizer/internal/joint_facts.h"

namespace helios::sql::optimizer {
namespace {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;

// The column below casts that keep the order of its values.
const expr::Expr& BelowCasts(const expr::Expr& expr) {
  const expr::Expr* plain = &expr;
  while (plain->kind == ExprKind::kCast) {
    const Oid from = plain->children[0]->type.oid;
    const Oid to = plain->type.oid;
    const bool keeps_order =
        As<expr::CastExpr>(*plain).method == expr::CastExpr::Method::kBinary ||
        (IsIntegerType(from) &&
         (IsIntegerType(to) || to == type_oid::kNumeric || to == type_oid::kFloat8)) ||
        (from == type_oid::kDate && to == type_oid::kTimestamp);
    if (!keeps_order) break;
    plain = plain->children[0].get();
  }
  return *plain;
}

// As written from the other side.
std::string_view Mirror(std::string_view op) {
  if (op == "<") return ">";
  if (op == "<=") return ">=";
  if (op == ">") return "<";
  if (op == ">=") return "<=";
  return op;
}

bool IsRange(std::string_view op) { return op == "<" || op == "<=" || op == ">" || op == ">="; }

// Operators that ask what an array, a document or a text has in it.
bool IsSearch(std::string_view op) {
  constexpr std::string_view kSearches[] = {"@>",  "<@", "&&",  "?",  "?|",  "?&",  "@?",
                                            "@@",  "%",  "<%",  "%>", "<<%", "%>>", "<<",
                                            "<<=", ">>", ">>=", "~=", "-|-"};
  return std::ranges::find(kSearches, op) != std::end(kSearches);
}

double DefaultSelectivity(std::string_view op) {
  if (IsSearch(op)) return kSearchSelectivity;
  if (op == "<>") return kUnequalSelectivity;
  if (IsRange(op)) return kRangeSelectivity;
  if (op == "~~" || op == "~~*" || op == "~") return kPatternSelectivity;
  if (op == "!~~" || op == "!~~*" || op == "!~") return 1 - kPatternSelectivity;
  return kOperatorSelectivity;
}

}  // namespace

double ElementCount(const expr::Expr& array) {
  if (array.kind == ExprKind::kCast) return ElementCount(*array.children[0]);
  if (array.kind == ExprKind::kArray) return static_cast<double>(array.children.size());
  const TypeInfo* const type = FindType(array.type.oid);
  if (array.kind != ExprKind::kConstant || type == nullptr || type->element == kInvalidOid)
    return kValuesOfArray;
  const Value& value = As<expr::ConstantExpr>(array).value;
  if (value.is_null() || value.physical() != PhysicalType::kVarlen) return 0;
  const Result<ArrayReader> elements = ArrayReader::Open(value.bytes());
  return elements.ok() ? elements->size() : kValuesOfArray;
}

const Value* Estimator::ValueOf(const expr::Expr& expr) const {
  if (expr.kind == ExprKind::kConstant) return &As<expr::ConstantExpr>(expr).value;
  bool is_known = context_.planner.format != nullptr;
  expr::Walk(expr, [&is_known](const expr::Expr& part) {
    is_known &= part.kind != ExprKind::kColumn && part.kind != ExprKind::kParameter;
    return is_known;
  });
  if (!is_known || !expr::IsForAnyThread(expr)) return nullptr;
  expr::EvalContext evaluation;
  evaluation.text_format = *context_.planner.format;
  evaluation.transaction_start_us = evaluation.statement_start_us = evaluation.text_format.now_us;
  Result<Value> value = expr::EvaluateConstant(expr, evaluation);
  return value.ok() ? &values_.emplace_back(std::move(*value)) : nullptr;
}

double Estimator::NullShare(const plan::ScanNode& scan, uint32_t position) const {
  const std::optional<ColumnFacts> facts = FactsOfPosition(scan, position);
  return facts.has_value() ? facts->null_share() : kNullSelectivity;
}

std::optional<ColumnFacts> Estimator::FactsOf(const expr::Expr& expr, uint32_t* id) const {
  const expr::Expr& plain = BelowCasts(expr);
  if (plain.kind != ExprKind::kColumn || context_.planner.format == nullptr) return std::nullopt;
  *id = As<expr::ColumnExpr>(plain).index;
  const plan::ColumnRecord& record = context_.columns[*id];
  if (record.table == kInvalidOid) return std::nullopt;
  const catalog::Table* table = context_.planner.snapshot->FindTable(record.table);
  const catalog::Column* column =
      table == nullptr ? nullptr : table->FindColumn(record.column_number);
  if (column == nullptr || column->statistics == nullptr) return std::nullopt;
  return ColumnFacts(*column, *context_.planner.format);
}

std::optional<Estimator::Comparison> Estimator::AsComparison(const expr::Expr& expr) const {
  if (expr.kind != ExprKind::kFunction || expr.children.size() != 2) return std::nullopt;
  const std::string& op = As<expr::FunctionExpr>(expr).operator_name;
  const Oid function = As<expr::FunctionExpr>(expr).function->oid;
  for (const size_t side : {0, 1}) {
    uint32_t column = 0;
    const std::optional<ColumnFacts> facts = FactsOf(*expr.children[side], &column);
    const Value* const other = facts.has_value() ? ValueOf(*expr.children[1 - side]) : nullptr;
    if (other == nullptr) continue;
    const plan::ColumnRecord& record = context_.columns[column];
    const catalog::Table& table = *context_.planner.snapshot->FindTable(record.table);
    if (!MayApply(function, table, record.column_number, context_)) return std::nullopt;
    return Comparison{column, side == 0 ? std::string_view(op) : Mirror(op), *facts, *other};
  }
  return std::nullopt;
}

std::optional<double> Estimator::ShareOf(const Comparison& comparison) const {
  const auto& [column, op, facts, constant] = comparison;
  const double filled = 1 - facts.null_share();
  if (op == "=") return facts.EqualTo(constant);
  if (op == "<>") {
    const std::optional<double> equal = facts.EqualTo(constant);
    if (!equal.has_value()) return std::nullopt;
    return std::max(0.0, filled - *equal);
  }
  if (op == "~~" || op == "!~~") return ShareOfPattern(comparison);
  if (!IsRange(op)) return std::nullopt;
  const std::optional<double> below = facts.Below(constant, op == "<=" || op == ">");
  if (!below.has_value()) return std::nullopt;
  return op[0] == '<' ? *below : std::max(0.0, filled - *below);
}

// LIKE 'abc%def'
std::optional<double> Estimator::ShareOfPattern(const Comparison& comparison) const {
  const Value& pattern = comparison.constant;
  if (pattern.is_null() || pattern.physical() != PhysicalType::kVarlen) return std::nullopt;
  const std::string& text = pattern.bytes();
  const size_t fixed = std::min(text.find_first_of("%_\\"), text.size());
  if (fixed == 0) return std::nullopt;
  std::optional<double> share = comparison.facts.BeginningWith(text.substr(0, fixed));
  if (!share.has_value()) return std::nullopt;
  if (text.substr(fixed) != "%") *share *= kPatternRestSelectivity;
  return comparison.op == "~~" ? *share : std::max(0.0, 1 - comparison.facts.null_share() - *share);
}

std::optional<ColumnFacts> Estimator::FactsOfPosition(const plan::ScanNode& scan,
                                                      uint32_t position) const {
  const catalog::Table* table = context_.planner.snapshot->FindTable(scan.table);
  const catalog::Column* column =
      table == nullptr ? nullptr
                       : table->FindColumn(static_cast<int16_t>(scan.layout->columns[position].id));
  if (column == nullptr || column->statistics == nullptr || context_.planner.format == nullptr ||
      !MayCompare(*table, *column, context_)) {
    return std::nullopt;
  }
  return ColumnFacts(*column, *context_.planner.format);
}

double Estimator::EqualSelectivity(const plan::ScanNode& scan, uint32_t position,
                                   const expr::Expr& value) {
  if (const Value* const known = ValueOf(value)) {
    const std::optional<ColumnFacts> facts = FactsOfPosition(scan, position);
    const std::optional<double> share = facts.has_value() ? facts->EqualTo(*known) : std::nullopt;
    if (share.has_value()) return *share;
  }
  return 1 / std::max(1.0, DistinctOfPosition(scan, position));
}

double Estimator::RangeSelectivity(const plan::ScanNode& scan, uint32_t position,
                                   const expr::Expr* lower, const expr::Expr* upper) {
  const std::optional<ColumnFacts> facts = FactsOfPosition(scan, position);
  const auto below = [&](const expr::Expr* bound) -> std::optional<double> {
    const Value* const known = facts.has_value() && bound != nullptr ? ValueOf(*bound) : nullptr;
    if (known == nullptr) return std::nullopt;
    return facts->Below(*known, /*inclusive=*/false);
  };
  const std::optional<double> begin = below(lower);
  const std::optional<double> end = below(upper);
  if ((lower != nullptr && !begin.has_value()) || (upper != nullptr && !end.has_value())) {
    return lower != nullptr && upper != nullptr ? kTwoSidedRangeSelectivity : kRangeSelectivity;
  }
  return std::max(end.value_or(1 - facts->null_share()) - begin.value_or(0), kRangeSelectivityMin);
}

double Estimator::ComparisonSelectivity(const expr::Expr& expr) {
  const std::string& op = As<expr::FunctionExpr>(expr).operator_name;
  if (expr.children.size() != 2) return kConditionSelectivity;
  if (const std::optional<Comparison> comparison = AsComparison(expr)) {
    if (const std::optional<double> share = ShareOf(*comparison)) return *share;
  }
  if (op != "=") return DefaultSelectivity(op);
  for (const size_t side : {0, 1}) {
    if (expr.children[1 - side]->kind != ExprKind::kConstant) continue;
    const std::optional<ColumnFacts> facts = FactsOfComputed(*expr.children[side]);
    if (!facts.has_value()) continue;
    const Value& constant = As<expr::ConstantExpr>(*expr.children[1 - side]).value;
    if (const std::optional<double> share = facts->EqualTo(constant)) return *share;
  }
  double distinct = 1;
  for (const ExprPtr& side : expr.children) {
    const expr::Expr* plain = side.get();
    while (plain->kind == ExprKind::kCast) plain = plain->children[0].get();
    if (plain->kind != ExprKind::kColumn || IsComputed(*plain)) continue;
    distinct = std::max(distinct, DistinctCount(*side, 1e9));
  }
  return distinct > 1 ? 1 / distinct : kEqualSelectivity;
}

double Estimator::InListSelectivity(const expr::Expr& expr) {
  const bool is_negated = As<expr::InListExpr>(expr).negated;
  const double each = 1 / std::max(DistinctCount(*expr.children[0], 1e9), 1.0);
  uint32_t column = 0;
  std::optional<ColumnFacts> facts = FactsOf(*expr.children[0], &column);
  if (facts.has_value()) {
    const plan::ColumnRecord& record = context_.columns[column];
    const catalog::Table& table = *context_.planner.snapshot->FindTable(record.table);
    const Oid equality = As<expr::InListExpr>(expr).equality->oid;
    if (!MayApply(equality, table, record.column_number, context_)) facts.reset();
  }
  double hit = 0;
  for (size_t i = 1; i < expr.children.size(); ++i) {
    const expr::Expr& value = *expr.children[i];
    std::optional<double> share;
    if (facts.has_value() && value.kind == ExprKind::kConstant) {
      share = facts->EqualTo(As<expr::ConstantExpr>(value).value);
    }
    hit += share.value_or(each);
  }
  hit = std::min(hit, 1.0);
  return is_negated ? 1 - hit : hit;
}

double Estimator::AndSelectivity(const expr::Expr& expr) {
  double result = 1;
  // Of each column: how much the lower and the upper end of its range leave.
  struct Range {
    std::optional<double> above;
    std::optional<double> below;
    double filled = 1;
  };
  std::map<uint32_t, Range> ranges;
  // Conditions on one column overlap, and only the narrowest counts.
  std::map<uint32_t, double> columns;
  std::map<uint32_t, std::optional<std::string>> keys;  // Of those that are equal to a constant.
  const auto add = [&columns](uint32_t column, double part) {
    const auto [known, is_new] = columns.emplace(column, part);
    if (!is_new) known->second = std::min(known->second, part);
  };
  for (const ExprPtr& child : expr.children) {
    const std::optional<Comparison> comparison = AsComparison(*child);
    const std::optional<double> share =
        comparison.has_value() && IsRange(comparison->op) ? ShareOf(*comparison) : std::nullopt;
    if (!share.has_value()) {
      const double part = Selectivity(*child);
      plan::IdSet used;
      plan::CollectIds(*child, context_.plan.subplans, &used);
      if (used.size() == 1) {
        add(*used.begin(), part);
        if (comparison.has_value() && comparison->op == "=") {
          keys[comparison->column] = comparison->facts.KeyOf(comparison->constant);
        }
      } else {
        result *= part;
      }
      continue;
    }
    Range& range = ranges[comparison->column];
    range.filled = 1 - comparison->facts.null_share();
    std::optional<double>& end = comparison->op[0] == '<' ? range.below : range.above;
    end = std::min(end.value_or(1), *share);
  }
  for (const auto& [column, range] : ranges) {
    const double cut =
        2 * range.filled - range.above.value_or(range.filled) - range.below.value_or(range.filled);
    add(column, std::max(range.filled - cut, kRangeSelectivityMin));
  }
  return result * Combine(columns, keys);
}

double Estimator::Combine(const std::map<uint32_t, double>& columns,
                          const std::map<uint32_t, std::optional<std::string>>& keys) const {
  double result = 1;
  std::map<Oid, std::vector<EqualColumn>> by_table;
  for (const auto& [id, part] : columns) {
    const auto key = keys.find(id);
    const plan::ColumnRecord& record = context_.columns[id];
    std::vector<EqualColumn>* const equal =
        key == keys.end() || record.table == kInvalidOid ? nullptr : &by_table[record.table];
    // Of a table that is read twice, the same column may stand here twice.
    if (equal == nullptr ||
        std::ranges::find(*equal, record.column_number, &EqualColumn::column) != equal->end()) {
      result *= part;
      continue;
    }
    equal->push_back({record.column_number, part, key->second});
  }
  for (auto& [table, equal] : by_table) {
    result *= ShareOfAll(*context_.planner.snapshot, table, std::move(equal));
  }
  return result;
}

double Estimator::EqualTogether(
    const plan::ScanNode& scan,
    const std::vector<std::pair<uint32_t, const expr::Expr*>>& conditions) {
  if (conditions.size() < 2 ||
      catalog::StatisticsOf(*context_.planner.snapshot, scan.table).empty()) {
    return 1;
  }
  double product = 1;
  std::vector<EqualColumn> equal;
  for (const auto& [position, value] : conditions) {
    EqualColumn& condition = equal.emplace_back();
    condition.column = static_cast<int16_t>(scan.layout->columns[position].id);
    condition.share = EqualSelectivity(scan, position, *value);
    const std::optional<ColumnFacts> facts = FactsOfPosition(scan, position);
    if (facts.has_value() && value->kind == ExprKind::kConstant) {
      condition.key = facts->KeyOf(As<expr::ConstantExpr>(*value).value);
    }
    product *= condition.share;
  }
  if (product <= 0) return 1;
  return ShareOfAll(*context_.planner.snapshot, scan.table, std::move(equal)) / product;
}

double Estimator::Selectivity(const expr::Expr& expr) {
  switch (expr.kind) {
    case ExprKind::kAnd:
      return AndSelectivity(expr);
    case ExprKind::kOr: {
      double miss = 1;
      for (const ExprPtr& child : expr.children) miss *= 1 - Selectivity(*child);
      return 1 - miss;
    }
    case ExprKind::kNot:
      return 1 - Selectivity(*expr.children[0]);
    case ExprKind::kIsNull: {
      uint32_t column = 0;
      const std::optional<ColumnFacts> facts = FactsOf(*expr.children[0], &column);
      const double null = facts.has_value() ? facts->null_share() : kNullSelectivity;
      return As<expr::IsNullExpr>(expr).negated ? 1 - null : null;
    }
    case ExprKind::kConstant: {
      const Value& value = As<expr::ConstantExpr>(expr).value;
      return value.is_null() ||
                     (value.physical() == PhysicalType::kBool && value.As<uint8_t>() == 0)
                 ? 0.0
                 : 1.0;
    }
    case ExprKind::kColumn: {
      uint32_t column = 0;
      const std::optional<ColumnFacts> facts = FactsOf(expr, &column);
      return (facts.has_value() ? facts->EqualTo(Value::Bool(true)) : std::nullopt)
          .value_or(kConditionSelectivity);
    }
    case ExprKind::kInList:
      return InListSelectivity(expr);
    case ExprKind::kScalarArrayOp:
      // value = ANY (column)
      if (expr.children[1]->kind == ExprKind::kColumn) return kSearchSelectivity;
      return std::min(1.0, ElementCount(*expr.children[1]) / DistinctCount(*expr.children[0], 1e9));
    case ExprKind::kFunction:
      return ComparisonSelectivity(expr);
    default:
      return kConditionSelectivity;
  }
}

}  // namespace helios::sql::optimizer
