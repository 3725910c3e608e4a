#include "common/catalog/update_time.h"

#include <fmt/format.h>

#include <algorithm>

#include "common/catalog/trigger.h"
#include "common/types/text.h"

namespace helios::catalog {

namespace {

bool SetsTime(const Trigger& trigger, const std::string& column) {
  return trigger.function == kUpdateTimeFunction &&
         std::ranges::count(trigger.arguments, column) != 0;
}

std::string FreeTriggerName(const Table& table, const std::string& column) {
  constexpr std::string_view kEnd = ".on_update";
  std::string name = column + std::string(kEnd);
  const auto is_unfit = [&] {
    return name.size() > kNameBytesMax ||
           std::ranges::count(table.triggers, name, &Trigger::name) != 0;
  };
  for (int number = 1; is_unfit(); ++number) name = fmt::format("time{}{}", number, kEnd);
  return name;
}

}  // namespace

bool HasUpdateTime(const Table& table, const std::string& column) {
  return std::ranges::any_of(table.triggers,
                             [&column](const Trigger& one) { return SetsTime(one, column); });
}

void SetUpdateTime(const std::string& column, Oid oid, Table* table) {
  if (HasUpdateTime(*table, column)) return;
  Trigger trigger;
  trigger.oid = oid;
  trigger.name = FreeTriggerName(*table, column);
  trigger.function = kUpdateTimeFunction;
  trigger.type = Trigger::kEachRow | Trigger::kBefore | Trigger::kUpdate;
  trigger.arguments = {column};
  // They fire in the order of their names.
  const auto place = std::ranges::upper_bound(table->triggers, trigger.name, {}, &Trigger::name);
  table->triggers.insert(place, std::move(trigger));
}

void DropUpdateTime(const std::string& column, Table* table) {
  std::erase_if(table->triggers, [&column](const Trigger& one) {
    return SetsTime(one, column) && one.arguments.size() == 1;
  });
  for (Trigger& trigger : table->triggers) {
    if (SetsTime(trigger, column)) std::erase(trigger.arguments, column);
  }
}

void RenameUpdateTime(const std::string& column, const std::string& new_name, Table* table) {
  for (Trigger& trigger : table->triggers) {
    if (SetsTime(trigger, column)) std::ranges::replace(trigger.arguments, column, new_name);
  }
}

}  // namespace helios::catalog
