#include "query/session/known_tablespaces.h"

#include <algorithm>

namespace helios::compute {

namespace {

// A number above all that are given out.
constexpr Oid kFirstOfGroups = 0x60000000;

}  // namespace

std::vector<Tablespace> ListTablespaces(const EngineOptions& options) {
  std::vector<Tablespace> tablespaces = {{kDefaultTablespace, "pg_default"},
                                         {kGlobalTablespace, "pg_global"}};
  if (options.data_groups == nullptr) return tablespaces;
  for (const hidb::DataGroup& group : options.data_groups->List()) {
    tablespaces.push_back({kFirstOfGroups | group.id, group.name, group.id});
  }
  return tablespaces;
}

std::optional<Tablespace> FindTablespace(const EngineOptions& options, std::string_view name) {
  for (Tablespace& one : ListTablespaces(options)) {
    if (one.name == name) return std::move(one);
  }
  return std::nullopt;
}

Tablespace TablespaceOf(const EngineOptions& options, uint32_t group) {
  if (group == 0) return {kDefaultTablespace, "pg_default"};
  std::vector<Tablespace> known = ListTablespaces(options);
  const auto found = std::ranges::find(known, group, &Tablespace::group);
  return std::move(found == known.end() ? known.front() : *found);
}

}  // namespace helios::compute
