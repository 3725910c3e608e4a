#include "query/session/deferred_definitions.h"

#include <algorithm>

namespace helios::compute {

bool DeferredDefinitions::Entry::Matches(const Key& wanted) const {
  return key.role == wanted.role && (wanted.table.empty() || wanted.table == key.table) &&
         (wanted.parent.empty() || wanted.parent == key.parent);
}

Status DeferredDefinitions::Add(Key key, std::string sql) {
  MemoryReservation memory(memory_);
  HELIOS_TRY(memory.Resize(sizeof(Entry) + key.table.size() + key.parent.size() + sql.size()));
  entries_.push_back({std::move(key), std::move(sql), added_count_++, std::move(memory)});
  return Status::Ok();
}

size_t DeferredDefinitions::Count(const Key& wanted) const {
  return std::ranges::count_if(entries_, [&](const Entry& entry) { return entry.Matches(wanted); });
}

std::optional<std::string> DeferredDefinitions::Take(const Key& wanted) {
  const auto found =
      std::ranges::find_if(entries_, [&](const Entry& entry) { return entry.Matches(wanted); });
  if (found == entries_.end()) return std::nullopt;
  std::string sql = std::move(found->sql);
  entries_.erase(found);
  return sql;
}

void DeferredDefinitions::RollbackTo(uint64_t mark) {
  while (!entries_.empty() && entries_.back().number >= mark) entries_.pop_back();
}

}  // namespace helios::compute
