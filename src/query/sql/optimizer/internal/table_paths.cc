#include "query/sql/optimizer/internal/table_paths.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "common/catalog/index_methods.h"
#include "query/sql/optimizer/internal/bound_values.h"
#include "query/sql/optimizer/internal/cost_model.h"
#include "query/sql/optimizer/internal/implication.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/collation_keys.h"

namespace helios::sql::optimizer {
namespace {

using expr::ExprKind;
using expr::ExprPtr;
using Bound = plan::ScanNode::Bound;
using Conjunction = std::vector<const expr::Expr*>;

// An OR inside an AND is multiplied out up to so many arms.
constexpr size_t kMultipliedArmsMax = 32;
constexpr size_t kDisjunctionsMax = 4;

// The position of the column in the table's layout.
uint32_t PositionIn(const plan::ScanNode& scan, int16_t number) {
  const auto& columns = scan.layout->columns;
  const auto found =
      std::ranges::find(columns, static_cast<uint16_t>(number), &hidb::ColumnLayout::id);
  return static_cast<uint32_t>(found - columns.begin());
}

std::vector<Conjunction> ArmsOf(const expr::Expr& condition) {
  std::vector<Conjunction> arms;
  if (condition.kind == ExprKind::kOr) {
    for (const ExprPtr& child : condition.children)
      std::ranges::move(ArmsOf(*child), std::back_inserter(arms));
    return arms;
  }
  if (condition.kind != ExprKind::kAnd) return {{&condition}};
  arms.emplace_back();
  for (const ExprPtr& child : condition.children) {
    std::vector<Conjunction> own = ArmsOf(*child);
    if (own.size() * arms.size() > kMultipliedArmsMax) own = {{child.get()}};
    for (const Conjunction& before : std::exchange(arms, {})) {
      for (const Conjunction& more : own)
        std::ranges::copy(more, std::back_inserter(arms.emplace_back(before)));
    }
  }
  return arms;
}

bool Has(const std::vector<size_t>& numbers, size_t number) {
  return std::ranges::find(numbers, number) != numbers.end();
}

// Whether all bounds give the part one and the same value.
bool FixesPart(const std::vector<Bound>& bounds, size_t part) {
  return !bounds.empty() && std::ranges::all_of(bounds, [&](const Bound& bound) {
    if (part >= bounds[0].equal.size()) return part == bound.equal.size() && bound.next_is_null;
    return part < bound.equal.size() && expr::Equal(*bound.equal[part], *bounds[0].equal[part]);
  });
}

bool ExcludesNulls(const std::vector<Bound>& bounds, size_t part) {
  return !bounds.empty() && std::ranges::all_of(bounds, [part](const Bound& bound) {
    const bool bounds_next = bound.any != nullptr || bound.lower != nullptr ||
                             bound.upper != nullptr || bound.next_is_not_null;
    return part < bound.equal.size() + (bounds_next ? 1 : 0);
  });
}

}  // namespace

double TablePath::Cost(double part) const {
  return start_cost + part * rows * (index != nullptr ? kIndexFetchCost : 1);
}

TablePaths::TablePaths(PassContext& context, Estimator& estimator, AccessPaths& access,
                       const plan::ScanNode& scan)
    : context_(context),
      estimator_(estimator),
      access_(access),
      scan_(scan),
      table_(*context.planner.snapshot->FindTable(scan.table)),
      table_rows_(estimator.TableRows(scan)),
      conjuncts_(plan::SplitAnd(scan.filter == nullptr ? nullptr : scan.filter->Clone())),
      conditions_(ConditionFinder(context, scan).FindAll(conjuncts_)) {
  AddCollationKeys(&conditions_);
  FindDisjunctions();
}

void TablePaths::FindDisjunctions() {
  if (!context_.planner.settings.enable_bitmapscan) return;
  for (size_t i = 0; i < conjuncts_.size() && disjunctions_.size() < kDisjunctionsMax; ++i) {
    if (conjuncts_[i]->kind != ExprKind::kOr) continue;
    Disjunction found{.conjunct = i};
    for (const Conjunction& arm : ArmsOf(*conjuncts_[i])) {
      found.arms.push_back(
          {arm.size(), ConditionFinder(context_, scan_).FindAll(arm, conjuncts_.size())});
      if (found.arms.back().conditions.empty()) break;
      AddCollationKeys(&found.arms.back().conditions);
    }
    if (!found.arms.back().conditions.empty()) disjunctions_.push_back(std::move(found));
  }
}

// Texts with equal bytes have equal keys in an index with a collation, and the key of NULL is NULL.
void TablePaths::AddCollationKeys(std::vector<KeyCondition>* conditions) {
  using Kind = KeyCondition::Kind;
  const catalog::Snapshot& snapshot = *context_.planner.snapshot;
  for (size_t i = conditions->size(); i-- > 0;) {
    const Kind kind = (*conditions)[i].kind;
    if ((*conditions)[i].part != nullptr || kind == Kind::kLower || kind == Kind::kUpper) continue;
    const hidb::ColumnLayout& column = scan_.layout->columns[(*conditions)[i].column];
    if (column.physical != PhysicalType::kVarlen) continue;
    for (const Oid oid : table_.indexes) {
      const catalog::Index* const index = snapshot.FindIndex(oid);
      if (!IsReadable(index)) continue;
      const auto part = std::ranges::find(index->keys, static_cast<int16_t>(column.id),
                                          &catalog::IndexKey::column);
      const catalog::Collation* const collation =
          part == index->keys.end() ? nullptr : KeyCollation(snapshot, table_, *index, *part);
      if (collation == nullptr) continue;
      const KeyCondition& known = (*conditions)[i];
      KeyCondition added{.kind = kind,
                         .conjunct = known.conjunct,
                         .exact = known.exact && collation->deterministic};
      added.part =
          collation_keys_.emplace_back(access_.IndexExpression(table_, *index, *part, scan_)).get();
      if (added.part == nullptr) continue;
      if (kind == Kind::kEqual) added.value = MakeCollationKey(known.value->Clone(), *collation);
      if (kind == Kind::kAny && known.value != nullptr) {
        added.value = MapElements(
            known.value->Clone(),
            MakeCollationKey(std::make_unique<expr::ColumnExpr>(0, column.type), *collation));
      }
      for (const ExprPtr& value : known.values)
        added.values.push_back(MakeCollationKey(value->Clone(), *collation));
      conditions->push_back(std::move(added));
    }
  }
}

std::vector<KeyPart> TablePaths::PartsOf(const catalog::Index* index) const {
  std::vector<KeyPart> parts;
  if (index == nullptr) {
    for (const uint32_t column : scan_.layout->key_columns) parts.push_back({.column = column});
    return parts;
  }
  for (const hidb::IndexPart& stored : access_.LayoutOf(*index, table_)->parts) {
    const catalog::IndexKey& key = index->keys[parts.size()];
    KeyPart& part = parts.emplace_back(
        KeyPart{.descending = stored.descending, .nulls_first = stored.nulls_first});
    if (stored.column >= 0) {
      part.column = static_cast<uint32_t>(stored.column);
    } else {
      part.expression = access_.IndexExpression(table_, *index, key, scan_);
      if (key.column != 0) part.source = PositionIn(scan_, key.column);
    }
  }
  return parts;
}

// The ranges of all arms, where each arm narrows the key.
std::optional<KeyPath> TablePaths::MatchArms(const Disjunction& disjunction,
                                             const std::vector<KeyPart>& parts,
                                             bool is_unique) const {
  const auto is_of_arm = [this](size_t number) { return number >= conjuncts_.size(); };
  KeyPath all{.selectivity = 0};
  bool is_consumed = true;
  bool is_used = true;
  for (const Disjunction::Arm& arm : disjunction.arms) {
    std::optional<KeyPath> one =
        KeyMatcher(estimator_, scan_, conditions_, arm.conditions).Match(parts, is_unique);
    if (!one.has_value()) return std::nullopt;
    const size_t used_count = std::erase_if(one->used, is_of_arm);
    if (used_count == 0) return std::nullopt;
    is_used &= used_count >= arm.conjunct_count;
    for (size_t i = 0; i < arm.conjunct_count; ++i)
      is_consumed &= Has(one->consumed, conjuncts_.size() + i);
    if (all.bounds.empty()) {
      all.used = one->used;
      all.consumed = one->consumed;
    }
    std::erase_if(all.consumed,
                  [&](size_t number) { return is_of_arm(number) || !Has(one->consumed, number); });
    all.selectivity = std::min(1.0, all.selectivity + one->selectivity);
    std::ranges::move(one->bounds, std::back_inserter(all.bounds));
  }
  if (is_consumed) all.consumed.push_back(disjunction.conjunct);
  if (is_used) all.used.push_back(disjunction.conjunct);
  return all;
}

void TablePaths::TrySkipping(TablePath* path) const {
  if (!context_.planner.settings.enable_skipscan || path->parts.size() < 2 ||
      !path->parts[0].column.has_value())
    return;
  std::optional<KeyPath> key =
      KeyMatcher(estimator_, scan_, conditions_).Match(std::span(path->parts).subspan(1), false);
  if (!key.has_value()) return;
  const double cost = estimator_.DistinctOfPosition(scan_, *path->parts[0].column) * kSkipCost;
  if (2 * (cost + key->selectivity * table_rows_) > WholeCost()) return;
  path->key = std::move(*key);
  path->key.consumed.clear();
  path->skips = true;
  path->start_cost += cost;
}

TablePath TablePaths::Match(const catalog::Index* index, const expr::Expr* predicate) {
  TablePath path{.index = index, .parts = PartsOf(index), .start_cost = kScanStartCost};
  const bool is_unique = index == nullptr || index->unique;
  if (auto key = KeyMatcher(estimator_, scan_, conditions_).Match(path.parts, is_unique))
    path.key = std::move(*key);
  for (const Disjunction& disjunction : disjunctions_) {
    auto key = MatchArms(disjunction, path.parts, is_unique);
    if (key.has_value() && key->selectivity <= path.key.selectivity * kArmsSelectivitySlack)
      path.key = std::move(*key);
  }
  if (path.key.bounds.empty()) TrySkipping(&path);
  const bool only_skips_nulls = path.key.used.size() == 1 && path.key.bounds[0].next_is_not_null &&
                                path.key.selectivity > kConditionSelectivity;
  path.is_narrow = predicate != nullptr || (!path.key.bounds.empty() && !only_skips_nulls);
  path.rows = table_rows_ * path.key.selectivity;
  if (predicate != nullptr)
    path.rows = std::max(1.0, path.rows * estimator_.Selectivity(*predicate));
  for (size_t i = 0; i < conjuncts_.size() && !path.drops_rows; ++i) {
    path.drops_rows = !Has(path.key.used, i) &&
                      (predicate == nullptr || !Implies(*predicate, *conjuncts_[i], context_));
  }
  return path;
}

std::vector<TablePath> TablePaths::List() {
  std::vector<TablePath> paths;
  paths.push_back(Match(nullptr, nullptr));
  const std::vector<Bound>& bounds = paths[0].key.bounds;
  const bool is_one_row =
      bounds.size() == 1 && !paths[0].skips && bounds[0].equal.size() == paths[0].parts.size();
  if (is_one_row || !context_.planner.settings.enable_indexscan) return paths;
  for (const Oid oid : table_.indexes) {
    const catalog::Index* const index = context_.planner.snapshot->FindIndex(oid);
    if (!IsReadable(index) || HasOldOrder(table_, *index, context_.planner)) continue;
    ExprPtr predicate;
    if (!index->predicate_sql.empty()) {
      if (!conjuncts_.empty()) predicate = access_.PredicateOf(*index, table_, scan_);
      if (predicate == nullptr || !Implies(conjuncts_, *predicate, context_)) continue;
    }
    paths.push_back(Match(index, predicate.get()));
  }
  return paths;
}

// Where ANALYZE has not been, few rows may pass after all.
double TablePaths::WholeCost() const {
  return kScanStartCost + (table_.analyzed_rows > 0 ? ScanCost(table_rows_) : table_rows_);
}

std::optional<TablePath> TablePaths::FindCheapest() {
  std::optional<TablePath> best;
  if (conjuncts_.empty()) return best;
  const bool takes_any =
      table_rows_ <= kSmallTableRows || !context_.planner.settings.enable_seqscan;
  for (TablePath& path : List()) {
    if (!path.is_narrow || (path.index != nullptr && !takes_any && path.Cost() > WholeCost()))
      continue;
    const auto rank = [](const TablePath& one) {
      return std::pair(one.Cost(), -std::ssize(one.key.used));
    };
    if (!best.has_value() || rank(path) < rank(*best)) best = std::move(path);
  }
  return best;
}

TablePath TablePaths::Current() {
  TablePath path;
  for (const Oid oid : table_.indexes) {
    const catalog::Index* const index = context_.planner.snapshot->FindIndex(oid);
    if (scan_.index != nullptr && index != nullptr && index->storage_id == scan_.index->space)
      path.index = index;
  }
  path.parts = PartsOf(path.index);
  for (const Bound& bound : scan_.bounds) path.key.bounds.push_back(bound.Clone());
  return path;
}

void TablePaths::Take(TablePath path, plan::ScanNode* scan) const {
  scan->path_cost = std::min(path.Cost(), WholeCost());
  // The estimator multiplies this by the selectivity of the filter.
  if (!path.skips) scan->bound_selectivity = path.key.selectivity;
  (path.skips ? scan->skip_bounds : scan->bounds) = std::move(path.key.bounds);
  if (path.index != nullptr) {
    scan->index = access_.LayoutOf(*path.index, table_);
    scan->index_name = path.index->name;
  } else if (const catalog::Constraint* const primary = table_.PrimaryKey();
             primary != nullptr && !table_.primary_key.empty()) {
    scan->index_name = primary->name;
  }
  std::vector<ExprPtr> rest;
  for (size_t i = 0; i < conjuncts_.size(); ++i) {
    if (!Has(path.key.consumed, i)) rest.push_back(conjuncts_[i]->Clone());
  }
  scan->filter = plan::JoinAnd(std::move(rest));
}

// --- orders

bool TablePaths::IsPart(const KeyPart& part, const expr::Expr& value) const {
  if (!part.column.has_value())
    return part.expression != nullptr && IsSameValue(*part.expression, value);
  const auto output = std::ranges::find(scan_.columns, *part.column);
  return output != scan_.columns.end() &&
         IsSameValue(expr::ColumnExpr(scan_.ids[output - scan_.columns.begin()],
                                      scan_.layout->columns[*output].type),
                     value);
}

bool TablePaths::IsNotNull(const KeyPart& part) const {
  const std::optional<uint32_t> position = part.column.has_value() ? part.column : part.source;
  const catalog::Column* const column =
      position.has_value()
          ? table_.FindColumn(static_cast<int16_t>(scan_.layout->columns[*position].id))
          : nullptr;
  return column != nullptr && column->not_null;
}

bool TablePaths::IsFixed(const expr::Expr& value) const {
  if (expr::ContainsSubplan(value)) return false;
  return IsSameForRows(scan_, value, context_.plan) ||
         std::ranges::any_of(conditions_, [&](const KeyCondition& condition) {
           if (condition.kind != KeyCondition::Kind::kEqual &&
               condition.kind != KeyCondition::Kind::kIsNull)
             return false;
           return condition.part != nullptr ? IsSameValue(*condition.part, value)
                                            : IsPart({.column = condition.column}, value);
         });
}

PathOrder TablePaths::OrderOf(const TablePath& path, const std::vector<plan::SortKey>& keys) const {
  static const std::vector<Bound> kNoBounds;
  const std::vector<Bound>& bounds = path.skips ? kNoBounds : path.key.bounds;
  if (path.index != nullptr && !catalog::MethodOf(*path.index).is_ordered) return {};
  // An entry of an index ends with the primary key.
  const std::vector<KeyPart> tail =
      path.index != nullptr ? PartsOf(nullptr) : std::vector<KeyPart>();
  const size_t part_count = path.parts.size() + tail.size();
  const auto part_at = [&](size_t i) -> const KeyPart& {
    return i < path.parts.size() ? path.parts[i] : tail[i - path.parts.size()];
  };
  std::optional<bool> is_backwards;
  size_t next = 0;
  size_t count = 0;
  for (; count < keys.size(); ++count) {
    const plan::SortKey& key = keys[count];
    while (next < part_count && FixesPart(bounds, next)) ++next;
    // Behind a whole primary key, no two rows are equal.
    bool is_settled = next == part_count && !scan_.layout->key_columns.empty();
    for (size_t i = 0; i < next && !is_settled; ++i)
      is_settled = IsPart(part_at(i), *key.expression);
    if (is_settled || IsFixed(*key.expression)) continue;
    if (next == part_count || !IsPart(part_at(next), *key.expression)) break;
    const KeyPart& part = part_at(next);
    const bool reverses = key.descending != part.descending;
    const bool nulls_agree = key.nulls_first == (part.nulls_first != reverses) || IsNotNull(part) ||
                             ExcludesNulls(bounds, next);
    if (is_backwards.value_or(reverses) != reverses || !nulls_agree) break;
    is_backwards = reverses;
    ++next;
  }
  // Keys that are fixed alone do not cut the rows into batches.
  if (!is_backwards.has_value() && count < keys.size()) return {};
  return {count, is_backwards.value_or(false)};
}

}  // namespace helios::sql::optimizer
