#include "query/sql/optimizer/internal/key_matcher.h"

#include <algorithm>
#include <cmath>

#include "query/sql/optimizer/internal/bound_values.h"
#include "query/sql/optimizer/internal/build_nodes.h"
#include "query/sql/optimizer/internal/cost_model.h"

namespace helios::sql::optimizer {

namespace {
using expr::ExprPtr;

// More alternatives than this go into one bound, as an array.
constexpr size_t kAlternativesMax = 64;

// The alternatives as one array; null when their type has none.
ExprPtr ArrayOf(const KeyCondition& any) {
  if (any.value != nullptr) return any.value->Clone();
  const TypeInfo* type = FindType(any.values[0]->type.oid);
  if (type == nullptr || type->array == kInvalidOid) return nullptr;
  auto list = std::make_unique<expr::ArrayExpr>(SqlType{type->array, -1}, type->oid);
  for (const ExprPtr& value : any.values) list->children.push_back(value->Clone());
  return list;
}

void Consume(const KeyCondition& condition, KeyPath* path) {
  path->used.push_back(condition.conjunct);
  if (condition.exact) path->consumed.push_back(condition.conjunct);
}

bool IsBounded(const plan::ScanNode::Bound& bound) {
  return !bound.equal.empty() || bound.any != nullptr || bound.lower != nullptr ||
         bound.upper != nullptr || bound.next_is_null || bound.next_is_not_null;
}
}  // namespace

bool KeyMatcher::IsOn(const KeyCondition& condition, const KeyPart& part) {
  if (part.column.has_value()) {
    return condition.part == nullptr && condition.column == *part.column;
  }
  return condition.part != nullptr && part.expression != nullptr &&
         IsSameValue(*condition.part, *part.expression);
}

const KeyCondition* KeyMatcher::Find(const KeyPart& part, Kind kind) const {
  for (const std::span<const KeyCondition> list : {arm_, std::span(conditions_)}) {
    for (const KeyCondition& condition : list) {
      if (condition.kind == kind && IsOn(condition, part)) return &condition;
    }
  }
  return nullptr;
}

double KeyMatcher::SelectivityOf(const KeyPart& part) const {
  const std::optional<uint32_t> column = part.column.has_value() ? part.column : part.source;
  const double distinct =
      column.has_value()
          ? estimator_.DistinctOfPosition(scan_, *column)
          : std::max(kDistinctValues, std::pow(estimator_.TableRows(scan_), kRepeatingPower));
  return 1 / std::max(1.0, distinct);
}

bool KeyMatcher::FixPart(const KeyPart& part, KeyPath* path) const {
  if (const KeyCondition* equal = Find(part, Kind::kEqual)) {
    for (Bound& bound : path->bounds) bound.equal.push_back(equal->value->Clone());
    Consume(*equal, path);
    path->selectivity *= part.column.has_value()
                             ? estimator_.EqualSelectivity(scan_, *part.column, *equal->value)
                             : SelectivityOf(part);
    return true;
  }
  const KeyCondition* any = Find(part, Kind::kAny);
  if (any == nullptr || any->values.empty() ||
      path->bounds.size() * any->values.size() > kAlternativesMax) {
    return false;
  }
  std::vector<Bound> spread;
  for (const Bound& bound : path->bounds) {
    for (const ExprPtr& value : any->values) {
      Bound& copy = spread.emplace_back();
      for (const ExprPtr& fixed : bound.equal) copy.equal.push_back(fixed->Clone());
      copy.equal.push_back(value->Clone());
    }
  }
  path->bounds = std::move(spread);
  Consume(*any, path);
  double share = 0;
  for (const ExprPtr& value : any->values) {
    share += part.column.has_value() ? estimator_.EqualSelectivity(scan_, *part.column, *value)
                                     : SelectivityOf(part);
  }
  path->selectivity *= std::min(1.0, share);
  return true;
}

bool KeyMatcher::BoundBySet(const KeyPart& part, KeyPath* path) const {
  const KeyCondition* any = Find(part, Kind::kAny);
  const ExprPtr array = any == nullptr ? nullptr : ArrayOf(*any);
  if (array == nullptr) return false;
  for (Bound& bound : path->bounds) bound.any = array->Clone();
  Consume(*any, path);
  const double count =
      any->values.empty() ? ElementCount(*any->value) : static_cast<double>(any->values.size());
  path->selectivity *= std::min(1.0, SelectivityOf(part) * count);
  return true;
}

void KeyMatcher::BoundByRange(const KeyPart& part, KeyPath* path) const {
  const KeyCondition* lower = Find(part, Kind::kLower);
  const KeyCondition* upper = Find(part, Kind::kUpper);
  if (lower == nullptr && upper == nullptr) {
    const KeyCondition* test = Find(part, Kind::kIsNull);
    const bool is_null = test != nullptr;
    if (!is_null) test = Find(part, Kind::kIsNotNull);
    if (test == nullptr) return;
    for (Bound& bound : path->bounds)
      (is_null ? bound.next_is_null : bound.next_is_not_null) = true;
    path->used.push_back(test->conjunct);
    const double share = part.column.has_value() ? estimator_.NullShare(scan_, *part.column)
                                                 : kTwoSidedRangeSelectivity;
    path->selectivity *= is_null ? share : 1 - share;
    return;
  }
  for (const KeyCondition* const end : {lower, upper}) {
    if (end != nullptr) path->used.push_back(end->conjunct);
  }
  for (Bound& bound : path->bounds) {
    if (lower != nullptr) {
      bound.lower = lower->value->Clone();
      bound.lower_inclusive = lower->inclusive;
    }
    if (upper != nullptr) {
      bound.upper = upper->value->Clone();
      bound.upper_inclusive = upper->inclusive;
    }
  }
  const auto value_of = [](const KeyCondition* condition) {
    return condition == nullptr ? nullptr : condition->value.get();
  };
  if (part.column.has_value()) {
    path->selectivity *=
        estimator_.RangeSelectivity(scan_, *part.column, value_of(lower), value_of(upper));
  } else {
    path->selectivity *=
        lower != nullptr && upper != nullptr ? kTwoSidedRangeSelectivity : kRangeSelectivity;
  }
}

std::optional<KeyPath> KeyMatcher::Match(std::span<const KeyPart> parts, bool is_unique) const {
  KeyPath path;
  path.bounds.emplace_back();
  size_t fixed = 0;
  std::vector<std::pair<uint32_t, const expr::Expr*>> equal;
  while (fixed < parts.size() && FixPart(parts[fixed], &path)) {
    const KeyPart& part = parts[fixed++];
    const KeyCondition* const condition =
        part.column.has_value() ? Find(part, Kind::kEqual) : nullptr;
    if (condition != nullptr) equal.emplace_back(*part.column, condition->value.get());
  }
  path.selectivity *= estimator_.EqualTogether(scan_, equal);
  const bool is_whole_key = fixed == parts.size();
  if (!is_whole_key && !BoundBySet(parts[fixed], &path)) BoundByRange(parts[fixed], &path);
  if (!IsBounded(path.bounds[0])) return std::nullopt;
  const double rows = estimator_.TableRows(scan_);
  if (is_unique && is_whole_key) {
    path.selectivity = static_cast<double>(path.bounds.size()) / rows;
  }
  path.selectivity = std::min(1.0, std::max(path.selectivity, 1 / rows));
  return path;
}

}  // namespace helios::sql::optimizer
