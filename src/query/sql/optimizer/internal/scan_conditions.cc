#include "query/sql/optimizer/internal/scan_conditions.h"

#include <algorithm>

#include "common/catalog/collation.h"
#include "common/catalog/objects.h"
#include "common/expr/collation.h"
#include "common/expr/function_registry.h"
#include "common/types/codec/key_codec.h"
#include "common/types/numeric/numeric.h"
#include "query/sql/optimizer/internal/bound_values.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/collation_keys.h"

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

// The integer that the expression makes a wider number of; else the expression itself.
const expr::Expr& BelowWidening(const expr::Expr& expr) {
  // NOLINTNEXTLINE(bugprone-return-const-ref-from-parameter): nodes of a tree are no temporaries.
  if (expr.kind != ExprKind::kCast || !IsIntegerType(expr.children[0]->type.oid)) return expr;
  const bool is_wider = expr.type == SqlType{t::kNumeric} ||
                        (IsIntegerType(expr.type.oid) &&
                         PhysicalWidth(expr.physical) >= PhysicalWidth(expr.children[0]->physical));
  return is_wider ? *expr.children[0] : expr;
}

bool IsFold(const expr::Expr& expr) {
  return expr.kind == ExprKind::kFunction &&
         As<expr::FunctionExpr>(expr).function ==
             expr::GetCollationFunction(expr::CollationFunction::kFold);
}

}  // namespace

bool IsSameForRows(const plan::ScanNode& scan, const expr::Expr& value, const plan::Plan& plan) {
  if (value.kind == ExprKind::kConstant || value.kind == ExprKind::kParameter) return true;
  if (expr::ContainsVolatile(value)) return false;
  plan::IdSet used;
  plan::CollectIds(value, plan.subplans, &used);
  return std::ranges::none_of(scan.ids, [&](uint32_t id) { return used.contains(id); });
}

// Bounds hold no sub-selects: hoist_values.cc makes outer columns of them.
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

const expr::Expr* ConditionFinder::Aim(const expr::Expr& part, KeyCondition* condition) const {
  condition->conjunct = conjunct_;
  const expr::Expr& narrow = BelowWidening(part);
  if (const auto column = ColumnOf(narrow)) {
    // char(n) compares without trailing blanks, and only as char(n).
    const expr::Expr& plain = Relabeled(narrow);
    if ((plain.type.oid == t::kBpchar) != (part.type.oid == t::kBpchar)) return nullptr;
    condition->column = *column;
    return &plain;
  }
  if (expr::ContainsSubplan(part) || IsFixed(part)) return nullptr;
  return condition->part = &part;
}

void ConditionFinder::AddComparison(const expr::Expr& conjunct) {
  if (conjunct.children.size() != 2) return;
  const std::string& op = As<expr::FunctionExpr>(conjunct).operator_name;
  if (op == "~~") return AddPattern(conjunct);
  if (op == "<@" || op == "@>" || op == "~") return AddPathSearch(conjunct);
  if (op != "=" && op != "<" && op != "<=" && op != ">" && op != ">=") return;
  for (const size_t side : {0, 1}) {
    const expr::Expr& value = *conjunct.children[1 - side];
    KeyCondition condition;
    const expr::Expr* const key =
        IsFixed(value) ? Aim(*conjunct.children[side], &condition) : nullptr;
    if (key == nullptr) continue;
    BoundSide bound_side = BoundSide::kEqual;
    if (op != "=") {
      const bool is_lower = (op[0] == '>') == (side == 0);
      condition.kind = is_lower ? Kind::kLower : Kind::kUpper;
      bound_side = is_lower ? BoundSide::kLower : BoundSide::kUpper;
    }
    BoundValue bound = ValueForKey(value, *key, bound_side, context_);
    if (bound.value == nullptr) return;
    condition.inclusive = op.ends_with('=') || !bound.is_exact;
    condition.exact = bound.is_exact;
    condition.value = std::move(bound.value);
    return found_.push_back(std::move(condition));
  }
}

// LIKE 'abc%': everything from abc to abd.
void ConditionFinder::AddPattern(const expr::Expr& conjunct) {
  KeyCondition lower, upper;
  const expr::Expr* const key = Aim(*conjunct.children[0], &lower);
  const bool is_folded = IsFold(*conjunct.children[0]);
  const expr::Expr& written = *conjunct.children[1];
  const expr::Expr& pattern = is_folded && IsFold(written) ? *written.children[0] : written;
  if (key == nullptr || pattern.kind != ExprKind::kConstant) return;
  const Value& value = As<expr::ConstantExpr>(pattern).value;
  if (value.is_null() || value.physical() != PhysicalType::kVarlen || !IsTextLike(key->type.oid)) {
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
  if (is_folded) return AddFoldedPattern(*conjunct.children[0], prefix);
  const auto constant = [&](std::string bytes) {
    return std::make_unique<expr::ConstantExpr>(
        Value::Bytes({key->type.oid, -1}, std::move(bytes)));
  };
  lower.kind = exact ? Kind::kEqual : Kind::kLower;
  lower.value = constant(prefix);
  lower.exact = false;
  found_.push_back(std::move(lower));
  if (exact) return;
  // Strings compare bytewise, so the bound need not be valid text.
  const std::string end = KeyPrefixEnd(prefix);
  if (end.empty()) return;
  Aim(*conjunct.children[0], &upper);
  upper.kind = Kind::kUpper;
  upper.inclusive = false;
  upper.value = constant(end);
  upper.exact = false;
  found_.push_back(std::move(upper));
}

// The same where case is ignored: an index has the keys of the collation.
void ConditionFinder::AddFoldedPattern(const expr::Expr& fold, const std::string& prefix) {
  catalog::Collation collation;
  collation.locale = As<expr::ConstantExpr>(*fold.children[1]).value.bytes();
  collation.deterministic = false;
  const std::string begin = expr::KeyPrefixOfPattern(prefix, collation.locale);
  if (begin.empty()) return;
  for (const bool is_lower : {true, false}) {
    KeyCondition bound = On(0, is_lower ? Kind::kLower : Kind::kUpper);
    bound.own_part = MakeCollationKey(fold.children[0]->Clone(), collation);
    bound.part = bound.own_part.get();
    bound.inclusive = is_lower;
    bound.value =
        std::make_unique<expr::ConstantExpr>(Value::Text(is_lower ? begin : KeyPrefixEnd(begin)));
    bound.exact = false;
    found_.push_back(std::move(bound));
  }
}

void ConditionFinder::AddInList(const expr::Expr& conjunct) {
  KeyCondition any{.kind = Kind::kAny};
  const expr::Expr* const key = Aim(*conjunct.children[0], &any);
  if (key == nullptr || As<expr::InListExpr>(conjunct).negated) return;
  for (size_t i = 1; i < conjunct.children.size(); ++i) {
    const expr::Expr& item = *conjunct.children[i];
    if (!IsFixed(item)) return;
    BoundValue bound = ValueForKey(item, *key, BoundSide::kEqual, context_);
    if (bound.value == nullptr) return;
    any.exact &= bound.is_exact;
    any.values.push_back(std::move(bound.value));
  }
  found_.push_back(std::move(any));
}

void ConditionFinder::AddAnyOfArray(const expr::Expr& conjunct) {
  const auto& op = As<expr::ScalarArrayOpExpr>(conjunct);
  const expr::Expr& array = *conjunct.children[1];
  KeyCondition any{.kind = Kind::kAny};
  const expr::Expr* const key = Aim(*conjunct.children[0], &any);
  if (key == nullptr || op.all || op.operator_name != "=" || !IsFixed(array)) return;
  if (const catalog::UserType* const own = context_.planner.snapshot->FindUserType(key->type.oid)) {
    if (own->array_oid != array.type.oid) return;
    any.value = array.Clone();
  } else {
    const TypeInfo* const type = FindType(array.type.oid);
    const TypeInfo* const element = type == nullptr ? nullptr : FindType(type->element);
    if (element == nullptr || element->array != type->oid) return;
    BoundValue bound =
        ValueForKey(expr::ColumnExpr(0, {element->oid}), *key, BoundSide::kEqual, context_);
    if (bound.value == nullptr) return;
    any.exact = bound.is_exact;
    any.value = MapElements(array.Clone(), std::move(bound.value));
  }
  found_.push_back(std::move(any));
}

void ConditionFinder::AddIsNull(const expr::Expr& conjunct) {
  KeyCondition test{.kind =
                        As<expr::IsNullExpr>(conjunct).negated ? Kind::kIsNotNull : Kind::kIsNull};
  const expr::Expr* const key = Aim(*conjunct.children[0], &test);
  if (key == nullptr || (key->physical == PhysicalType::kVarlen && MayHaveFields(key->type)))
    return;
  found_.push_back(std::move(test));
}

void ConditionFinder::AddTruth(const expr::Expr& part, bool truth) {
  const auto column = ColumnOf(part);
  if (!column.has_value()) return;
  found_.push_back(On(*column, Kind::kEqual));
  found_.back().value = std::make_unique<expr::ConstantExpr>(Value::Bool(truth));
}

void ConditionFinder::Add(const expr::Expr& conjunct) {
  switch (conjunct.kind) {
    case ExprKind::kFunction:
      return AddComparison(conjunct);
    case ExprKind::kInList:
      return AddInList(conjunct);
    case ExprKind::kScalarArrayOp:
      return AddAnyOfArray(conjunct);
    case ExprKind::kIsNull:
      return AddIsNull(conjunct);
    case ExprKind::kNot:
      return AddTruth(*conjunct.children[0], false);
    case ExprKind::kIsBool: {
      const auto& is = As<expr::IsBoolExpr>(conjunct);
      if (is.negated || is.test == expr::IsBoolExpr::Test::kUnknown) return;
      return AddTruth(*conjunct.children[0], is.test == expr::IsBoolExpr::Test::kTrue);
    }
    default:
      return AddTruth(conjunct, true);
  }
}

std::vector<KeyCondition> ConditionFinder::FindAll(const std::vector<ExprPtr>& conjuncts) {
  for (conjunct_ = 0; conjunct_ < conjuncts.size(); ++conjunct_) Add(*conjuncts[conjunct_]);
  return std::move(found_);
}

std::vector<KeyCondition> ConditionFinder::FindAll(const std::vector<const expr::Expr*>& conjuncts,
                                                   size_t first_number) {
  for (size_t i = 0; i < conjuncts.size(); ++i) {
    conjunct_ = first_number + i;
    Add(*conjuncts[i]);
  }
  return std::move(found_);
}

}  // namespace helios::sql::optimizer
