#include "common/catalog/statistics_object.h"

#include <algorithm>

namespace helios::catalog {

namespace {

std::vector<const StatisticsObject*> AmongUsersOf(const Snapshot& snapshot, Oid oid) {
  std::vector<const StatisticsObject*> found;
  for (const Object* object : snapshot.UsersOf(oid)) {
    if (object->kind() != ObjectKind::kStatistics) continue;
    found.push_back(static_cast<const StatisticsObject*>(object));
  }
  return found;
}

}  // namespace

void StatisticsObject::CheckFacts() {
  const uint32_t all = (uint32_t{1} << std::min(member_count(), kStatisticsMembersMax)) - 1;
  const auto is_set = [all](uint32_t members) { return members != 0 && (members & ~all) == 0; };
  const bool is_complete =
      std::ranges::all_of(facts.distinct, is_set, &JointStatistics::Distinct::members) &&
      std::ranges::all_of(facts.dependencies,
                          [&](const JointStatistics::Dependency& one) {
                            return is_set(one.from) && one.to < member_count();
                          }) &&
      std::ranges::all_of(facts.common,
                          [&](const JointStatistics::Common& one) {
                            return one.values.size() == member_count();
                          }) &&
      (facts.expressions.empty() || facts.expressions.size() == expressions.size()) &&
      std::ranges::all_of(facts.expressions, [](const ColumnStatistics& one) {
        return one.common_values.size() == one.common_fractions.size();
      });
  if (!is_complete) facts = JointStatistics();
}

std::vector<const StatisticsObject*> StatisticsObjects(const Snapshot& snapshot) {
  return AmongUsersOf(snapshot, kPgStatisticExt);
}

std::vector<const StatisticsObject*> StatisticsOf(const Snapshot& snapshot, Oid table) {
  return AmongUsersOf(snapshot, table);
}

const StatisticsObject* FindStatistics(const Snapshot& snapshot, Oid oid) {
  const Object* object = snapshot.Find(oid);
  const bool is_found = object != nullptr && object->kind() == ObjectKind::kStatistics;
  return is_found ? static_cast<const StatisticsObject*>(object) : nullptr;
}

const StatisticsObject* FindStatistics(const Snapshot& snapshot, Oid schema,
                                       std::string_view name) {
  for (const StatisticsObject* object : StatisticsObjects(snapshot)) {
    if (object->schema == schema && object->name == name) return object;
  }
  return nullptr;
}

}  // namespace helios::catalog
