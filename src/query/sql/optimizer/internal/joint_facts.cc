// The share of rows that fulfil several equalities comes, in this order, from
//
// 1. the most common combinations of values, if they cover at least two of the columns. Rows with
//    other combinations are counted as if the columns were independent.
// 2. functional dependencies. If the values of X decide that of y for a fraction f of the rows,
//    then for those rows y = b says nothing new beside X = a: P(y | X) = f + (1 - f) P(y).
//
// Both are PostgreSQL's rules (its README.mcv and README.dependencies).

#include "query/sql/optimizer/internal/joint_facts.h"

#include <algorithm>
#include <bit>

#include "common/catalog/statistics_object.h"

namespace helios::sql::optimizer {
namespace {

using catalog::JointStatistics;
using catalog::StatisticsObject;

// Combinations that are more than this fraction of the rows become more as the table grows.
constexpr double kGrowingFraction = 0.1;

// The members of the object that are among the columns.
template <typename HasColumn>
uint32_t MembersAmong(const StatisticsObject& object, HasColumn has_column) {
  uint32_t members = 0;
  for (size_t i = 0; i < object.columns.size(); ++i) {
    if (has_column(object.columns[i])) members |= uint32_t{1} << i;
  }
  return members;
}

std::vector<EqualColumn>::iterator FindCondition(std::vector<EqualColumn>& conditions,
                                                 int16_t column) {
  return std::ranges::find(conditions, column, &EqualColumn::column);
}

bool Holds(const StatisticsObject& object, const JointStatistics::Common& common,
           const std::vector<EqualColumn>& conditions) {
  return std::ranges::all_of(conditions, [&](const EqualColumn& condition) {
    const auto member = std::ranges::find(object.columns, condition.column);
    const auto position = static_cast<size_t>(member - object.columns.begin());
    return common.values[position] == condition.key;
  });
}

// Requires: all columns are among the object's.
double ShareByCommon(const StatisticsObject& object, const std::vector<EqualColumn>& conditions) {
  double independent = 1;
  for (const EqualColumn& condition : conditions) independent *= condition.share;
  double hit = 0, base = 0, all = 0;
  for (const JointStatistics::Common& common : object.facts.common) {
    all += common.fraction;
    if (!Holds(object, common, conditions)) continue;
    hit += common.fraction;
    base += common.base_fraction;
  }
  const double others = std::clamp(independent - base, 0.0, std::max(0.0, 1 - all));
  return std::min(1.0, hit + others);
}

// Removes the conditions that the result accounts for; 1: none.
double TakeCommon(const std::vector<const StatisticsObject*>& objects,
                  std::vector<EqualColumn>* conditions) {
  const StatisticsObject* best = nullptr;
  int best_count = 1;
  const auto has_key = [&](int16_t column) {
    const auto found = FindCondition(*conditions, column);
    return found != conditions->end() && found->key.has_value();
  };
  for (const StatisticsObject* object : objects) {
    const int count = std::popcount(MembersAmong(*object, has_key));
    if (object->facts.common.empty() || count <= best_count) continue;
    best = object;
    best_count = count;
  }
  if (best == nullptr) return 1;
  const auto is_other = [&](const EqualColumn& condition) {
    return !condition.key.has_value() ||
           std::ranges::find(best->columns, condition.column) == best->columns.end();
  };
  const auto covered = std::ranges::partition(*conditions, is_other);
  const std::vector<EqualColumn> taken(covered.begin(), covered.end());
  conditions->erase(covered.begin(), covered.end());
  return ShareByCommon(*best, taken);
}

struct FoundDependency {
  const StatisticsObject* object = nullptr;
  const JointStatistics::Dependency* dependency = nullptr;
};

// The one with the most columns, and of those the strongest.
FoundDependency FindStrongest(const std::vector<const StatisticsObject*>& objects,
                              const std::vector<int16_t>& columns) {
  FoundDependency best;
  for (const StatisticsObject* object : objects) {
    const uint32_t members = MembersAmong(*object, [&](int16_t column) {
      return std::ranges::find(columns, column) != columns.end();
    });
    for (const JointStatistics::Dependency& one : object->facts.dependencies) {
      const uint32_t needed = one.from | uint32_t{1} << one.to;
      if ((needed & ~members) != 0) continue;
      const int size = std::popcount(one.from);
      const int best_size = best.dependency == nullptr ? 0 : std::popcount(best.dependency->from);
      if (size < best_size || (size == best_size && one.degree <= best.dependency->degree)) {
        continue;
      }
      best = {object, &one};
    }
  }
  return best;
}

void ApplyDependencies(const std::vector<const StatisticsObject*>& objects,
                       std::vector<EqualColumn>* conditions) {
  // What a dependency decides is not looked at again, so that each column counts once.
  std::vector<int16_t> undecided;
  for (const EqualColumn& condition : *conditions) undecided.push_back(condition.column);
  std::vector<FoundDependency> found;
  while (undecided.size() > 1) {
    const FoundDependency next = FindStrongest(objects, undecided);
    if (next.dependency == nullptr) break;
    std::erase(undecided, next.object->columns[next.dependency->to]);
    found.push_back(next);
  }
  for (auto one = found.rbegin(); one != found.rend(); ++one) {
    const std::vector<int16_t>& columns = one->object->columns;
    double from = 1;
    for (size_t i = 0; i < columns.size(); ++i) {
      if ((one->dependency->from >> i & 1) != 0) {
        from *= FindCondition(*conditions, columns[i])->share;
      }
    }
    double& share = FindCondition(*conditions, columns[one->dependency->to])->share;
    const double degree = one->dependency->degree;
    // Rows where X = a are at most as many as those where y = b, if a decides b.
    const double decided = from <= share || from == 0 ? 1 : share / from;
    share = degree * decided + (1 - degree) * share;
  }
}

}  // namespace

double TakeDistinct(const catalog::Snapshot& snapshot, Oid table, double table_rows,
                    std::vector<int16_t>* columns) {
  const std::vector<const StatisticsObject*> objects = catalog::StatisticsOf(snapshot, table);
  double product = 1;
  while (columns->size() > 1 && !objects.empty()) {
    const StatisticsObject* best = nullptr;
    JointStatistics::Distinct most;
    for (const StatisticsObject* object : objects) {
      const uint32_t members = MembersAmong(*object, [&](int16_t column) {
        return std::ranges::find(*columns, column) != columns->end();
      });
      for (const JointStatistics::Distinct& one : object->facts.distinct) {
        if ((one.members & ~members) != 0 ||
            std::popcount(one.members) <= std::popcount(most.members)) {
          continue;
        }
        best = object;
        most = one;
      }
    }
    if (best == nullptr) break;
    const auto rows_then = static_cast<double>(best->facts.row_count);
    const bool grows = most.count > kGrowingFraction * rows_then;
    product *= std::max(1.0, grows ? most.count * table_rows / rows_then : most.count);
    for (size_t i = 0; i < best->columns.size(); ++i) {
      if ((most.members >> i & 1) != 0) std::erase(*columns, best->columns[i]);
    }
  }
  return product;
}

double ShareOfAll(const catalog::Snapshot& snapshot, Oid table,
                  std::vector<EqualColumn> conditions) {
  double share = 1;
  std::vector<const StatisticsObject*> objects;
  if (conditions.size() > 1) objects = catalog::StatisticsOf(snapshot, table);
  if (!objects.empty()) {
    for (size_t before = 0; before != conditions.size() && conditions.size() > 1;) {
      before = conditions.size();
      share *= TakeCommon(objects, &conditions);
    }
    ApplyDependencies(objects, &conditions);
  }
  for (const EqualColumn& condition : conditions) share *= condition.share;
  return share;
}

}  // namespace helios::sql::optimizer
