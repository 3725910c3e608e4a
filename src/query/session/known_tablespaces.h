#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "query/session/engine_options.h"

// Places that SQL calls tablespaces: `pg_default`, `pg_global`, and each data group by its name.
namespace helios::compute {

inline constexpr Oid kDefaultTablespace = 1663;
inline constexpr Oid kGlobalTablespace = 1664;  // Named in errors only: no table lies there.

struct Tablespace {
  Oid oid = kInvalidOid;  // As in pg_tablespace.
  std::string name;
  uint32_t group = 0;  // hidb::DataGroup
};

std::vector<Tablespace> ListTablespaces(const EngineOptions& options);
// Nothing: there is none of this name.
std::optional<Tablespace> FindTablespace(const EngineOptions& options, std::string_view name);
// The tablespace that a table in this group has for its users.
Tablespace TablespaceOf(const EngineOptions& options, uint32_t group);

}  // namespace helios::compute
