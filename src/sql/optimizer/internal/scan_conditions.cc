#include "sql/optimizer/internal/scan_conditions.h"

#include <algorithm>

#include "expr/function_registry.h"
#include "sql/plan/walk.h"
#include "types/codec/key_codec.h"
#include "types/numeric/numeric.h"

namespace helios::sql::optimizer {

namespace {
using expr::As;
using expr::ExprKind;
using expr::ExprPtr;
namespace t = type_oid;

// Through casts that leave the bytes (and their order) alone.
const expr::Expr& Relabeled(const expr::Expr& expr) {
  const expr::Expr* plain = &expr;
  while (plain->kind == ExprKind::kCast &&
         As<expr::CastExpr>(*plain).method == expr::CastExpr::Method::kBinary &&
         plain->physical == plain->children[0]->physical) {
    plain = plain->children[0].get();
  }
  return *plain;
}

std::optional<int64_t> IntegerConstant(const expr::Expr& expr) {
  if (expr.kind != ExprKind::kConstant) return std::nullopt;
  const Value& value = As<expr::ConstantExpr>(expr).value;
  if (value.is_null()) return std::nullopt;
  switch (value.type().oid) {
    case t::kInt2:
      return value.As<int16_t>();
    case t::kInt4:
      return value.As<int32_t>();
    case t::kInt8:
      return value.As<int64_t>();
    default:
      return std::nullopt;
  }
}

ExprPtr MakeInteger(int64_t value, Oid type) {
  if (type == t::kInt2) {
    if (value < INT16_MIN || value > INT16_MAX) return nullptr;
    return std::make_unique<expr::ConstantExpr>(
        Value::Fixed({t::kInt2, -1}, static_cast<int16_t>(value)));
  }
  if (type == t::kInt4) {
    if (value < INT32_MIN || value > INT32_MAX) return nullptr;
    return std::make_unique<expr::ConstantExpr>(Value::Int4(static_cast<int32_t>(value)));
  }
  return std::make_unique<expr::ConstantExpr>(Value::Int8(value));
}

bool IsTextLike(Oid type) { return type == t::kText || type == t::kVarchar; }

// The value as the type of what it is compared with, or null when that would change the comparison.
ExprPtr ValueFor(const expr::Expr& value, SqlType type, PhysicalType physical) {
  const Oid from = value.type.oid;
  const SqlType plain{type.oid, -1};
  if (from == type.oid) return value.Clone();
  if (const auto integer = IntegerConstant(value); integer && IsIntegerType(type.oid)) {
    return MakeInteger(*integer, type.oid);
  }
  const bool widening = (from == t::kInt2 && (type.oid == t::kInt4 || type.oid == t::kInt8)) ||
                        (from == t::kInt4 && type.oid == t::kInt8) ||
                        (from == t::kDate && type.oid == t::kTimestamp) ||
                        (from == t::kFloat4 && type.oid == t::kFloat8);
  const bool relabel = (IsTextLike(from) && IsTextLike(type.oid)) ||
                       (value.physical == physical && from < kFirstUserOid &&
                        expr::FindCast(from, type.oid) != nullptr &&
                        expr::FindCast(from, type.oid)->method == expr::CastMethod::kBinary);
  if (!widening && !relabel) return nullptr;
  auto cast = std::make_unique<expr::CastExpr>(
      plain, relabel ? expr::CastExpr::Method::kBinary : expr::CastExpr::Method::kFunction, false);
  if (widening) {
    const expr::Cast* function = expr::FindCast(from, type.oid);
    if (function == nullptr || function->function == nullptr) return nullptr;
    cast->function = function->function;
  }
  cast->physical = physical;
  cast->children.push_back(value.Clone());
  return cast;
}

// The integer that the expression makes a numeric of, to compare it with the value; null: it is
// something else. Shorter ones than bigint count beside a parameter: Oracle's are all numerics.
const expr::Expr* WidenedInteger(const expr::Expr& expr, const expr::Expr& value) {
  if (expr.kind != ExprKind::kCast || expr.type != SqlType{t::kNumeric}) return nullptr;
  const Oid type = expr.children[0]->type.oid;
  const bool is_one =
      type == t::kInt8 || (IsIntegerType(type) && value.kind == ExprKind::kParameter);
  return is_one ? expr.children[0].get() : nullptr;
}

// The only integer of the type that may be equal to the numeric.
ExprPtr NearestInteger(const expr::Expr& value, Oid type) {
  const int64_t largest = type == t::kInt8 ? INT64_MAX : type == t::kInt4 ? INT32_MAX : INT16_MAX;
  ExprPtr bounded = value.Clone();
  for (const int64_t bound : {-largest - 1, largest}) {
    auto choice = std::make_unique<expr::MinMaxExpr>(SqlType{t::kNumeric}, /*greatest=*/bound < 0);
    choice->children.push_back(std::move(bounded));
    choice->children.push_back(std::make_unique<expr::ConstantExpr>(
        Value::Bytes({t::kNumeric}, Numeric::FromInt64(bound).Encode())));
    bounded = std::move(choice);
  }
  auto cast =
      std::make_unique<expr::CastExpr>(SqlType{type}, expr::CastExpr::Method::kFunction, false);
  cast->function = expr::FindCast(t::kNumeric, type)->function;
  cast->children.push_back(std::move(bounded));
  return cast;
}
}  // namespace

bool IsSameForRows(const plan::ScanNode& scan, const expr::Expr& value, const plan::Plan& plan) {
  if (expr::ContainsVolatile(value)) return false;
  plan::IdSet used;
  plan::CollectIds(value, plan.subplans, &used);
  return std::ranges::none_of(scan.ids, [&](uint32_t id) { return used.contains(id); });
}

// Bounds hold no sub-selects.
bool ConditionFinder::IsFixed(const expr::Expr& value) const {
  return !expr::ContainsSubplan(value) && IsSameForRows(scan_, value, context_.plan);
}

std::optional<uint32_t> ConditionFinder::ColumnOf(const expr::Expr& expr) const {
  const expr::Expr& plain = Relabeled(expr);
  if (plain.kind != ExprKind::kColumn) return std::nullopt;
  const uint32_t id = As<expr::ColumnExpr>(plain).index;
  for (size_t i = 0; i < scan_.columns.size(); ++i) {
    if (scan_.ids[i] != id) continue;
    // A citext compares otherwise than a text with the same bytes.
    const bool is_citext = scan_.layout->columns[scan_.columns[i]].type.oid == t::kCitext;
    if (is_citext != (expr.type.oid == t::kCitext)) return std::nullopt;
    return scan_.columns[i];
  }
  return std::nullopt;
}

KeyCondition ConditionFinder::On(uint32_t column, Kind kind) const {
  KeyCondition condition;
  condition.kind = kind;
  condition.column = column;
  condition.conjunct = conjunct_;
  return condition;
}

void ConditionFinder::AddComparison(const expr::Expr& conjunct) {
  if (conjunct.children.size() != 2) return;
  std::string op = As<expr::FunctionExpr>(conjunct).operator_name;
  if (op == "~~") return AddPattern(conjunct);
  if (op == "<@" || op == "@>" || op == "~") return AddPathSearch(conjunct);
  if (op != "=" && op != "<" && op != "<=" && op != ">" && op != ">=") return;
  for (const size_t side : {0, 1}) {
    const expr::Expr& part = *conjunct.children[side];
    const expr::Expr& value = *conjunct.children[1 - side];
    if (!IsFixed(value)) continue;
    plan::IdSet used;
    plan::CollectIds(part, {}, &used);
    if (used.empty() || expr::ContainsSubplan(part)) continue;
    if (side == 1 && op != "=") op = op[0] == '<' ? ">" + op.substr(1) : "<" + op.substr(1);
    KeyCondition condition;
    condition.kind = op == "=" ? Kind::kEqual : op[0] == '>' ? Kind::kLower : Kind::kUpper;
    condition.inclusive = op.size() == 2 || op == "=";
    condition.conjunct = conjunct_;
    if (const auto column = ColumnOf(part)) {
      condition.column = *column;
      const hidb::ColumnLayout& layout = scan_.layout->columns[*column];
      // char(n) compares without trailing blanks only as char(n).
      if (layout.type.oid == t::kBpchar && part.type.oid != t::kBpchar) continue;
      condition.value = ValueFor(value, layout.type, layout.physical);
    } else if (const expr::Expr* const whole = WidenedInteger(part, value);
               whole != nullptr && op == "=" && ColumnOf(*whole).has_value()) {
      // MySQL's BIGINT UNSIGNED is a numeric, but a bigint where it counts rows.
      condition.column = *ColumnOf(*whole);
      condition.value = NearestInteger(value, whole->type.oid);
      condition.exact = false;
    } else {
      condition.part = &part;
      condition.value = ValueFor(value, part.type, part.physical);
    }
    if (condition.value != nullptr) found_.push_back(std::move(condition));
    return;
  }
}

// LIKE 'abc%': everything from abc to abd.
void ConditionFinder::AddPattern(const expr::Expr& conjunct) {
  const auto column = ColumnOf(*conjunct.children[0]);
  const expr::Expr& pattern = *conjunct.children[1];
  if (!column || pattern.kind != ExprKind::kConstant) return;
  const hidb::ColumnLayout& layout = scan_.layout->columns[*column];
  const Value& value = As<expr::ConstantExpr>(pattern).value;
  if (value.is_null() || value.physical() != PhysicalType::kVarlen ||
      !IsTextLike(layout.type.oid)) {
    return;
  }
  std::string prefix;
  bool exact = true;
  const std::string& text = value.bytes();
  for (size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '%' || text[i] == '_') {
      exact = false;
      break;
    }
    if (text[i] == '\\' && i + 1 < text.size()) ++i;
    prefix += text[i];
  }
  if (prefix.empty()) return;
  const auto constant = [&](std::string bytes) {
    return std::make_unique<expr::ConstantExpr>(
        Value::Bytes({layout.type.oid, -1}, std::move(bytes)));
  };
  KeyCondition lower = On(*column, exact ? Kind::kEqual : Kind::kLower);
  lower.value = constant(prefix);
  lower.exact = false;
  found_.push_back(std::move(lower));
  if (exact) return;
  // Strings compare bytewise, so the bound need not be valid text.
  const std::string end = KeyPrefixEnd(prefix);
  if (end.empty()) return;
  KeyCondition upper = On(*column, Kind::kUpper);
  upper.inclusive = false;
  upper.value = constant(end);
  upper.exact = false;
  found_.push_back(std::move(upper));
}

void ConditionFinder::AddInList(const expr::Expr& conjunct) {
  const auto column = ColumnOf(*conjunct.children[0]);
  if (!column || As<expr::InListExpr>(conjunct).negated) return;
  const hidb::ColumnLayout& layout = scan_.layout->columns[*column];
  KeyCondition any = On(*column, Kind::kAny);
  for (size_t i = 1; i < conjunct.children.size(); ++i) {
    const expr::Expr& item = *conjunct.children[i];
    ExprPtr value = IsFixed(item) ? ValueFor(item, layout.type, layout.physical) : nullptr;
    if (value == nullptr) return;
    any.values.push_back(std::move(value));
  }
  found_.push_back(std::move(any));
}

void ConditionFinder::AddAnyOfArray(const expr::Expr& conjunct) {
  const auto& op = As<expr::ScalarArrayOpExpr>(conjunct);
  const auto column = ColumnOf(*conjunct.children[0]);
  const expr::Expr& array = *conjunct.children[1];
  if (!column || op.all || op.operator_name != "=" || !IsFixed(array)) return;
  const TypeInfo* type = FindType(scan_.layout->columns[*column].type.oid);
  if (type == nullptr || array.type.oid != type->array) return;
  KeyCondition any = On(*column, Kind::kAny);
  any.value = array.Clone();
  found_.push_back(std::move(any));
}

void ConditionFinder::AddIsNull(const expr::Expr& conjunct) {
  if (As<expr::IsNullExpr>(conjunct).negated) return;
  if (const auto column = ColumnOf(*conjunct.children[0])) {
    found_.push_back(On(*column, Kind::kIsNull));
  }
}

std::vector<KeyCondition> ConditionFinder::FindAll(const std::vector<ExprPtr>& conjuncts) {
  for (conjunct_ = 0; conjunct_ < conjuncts.size(); ++conjunct_) {
    const expr::Expr& conjunct = *conjuncts[conjunct_];
    switch (conjunct.kind) {
      case ExprKind::kFunction:
        AddComparison(conjunct);
        break;
      case ExprKind::kInList:
        AddInList(conjunct);
        break;
      case ExprKind::kScalarArrayOp:
        AddAnyOfArray(conjunct);
        break;
      case ExprKind::kIsNull:
        AddIsNull(conjunct);
        break;
      default:
        break;
    }
  }
  return std::move(found_);
}

std::vector<KeyCondition> ConditionFinder::FindIn(const expr::Expr& comparison) {
  if (comparison.kind == ExprKind::kFunction) AddComparison(comparison);
  return std::move(found_);
}

}  // namespace helios::sql::optimizer
