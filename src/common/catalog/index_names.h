// An index has a name in its schema, as in PostgreSQL, and a local name in its table. MySQL and
// T-SQL use the latter, so two tables may each have an index `by_day`.
#pragma once

#include <string>
#include <string_view>

#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

inline const std::string& LocalNameOf(const Index& index) {
  return index.local_name.empty() ? index.name : index.local_name;
}

// In any case of letters. Null: the table has none.
const Index* FindLocalIndex(const Snapshot& snapshot, const Table& table, std::string_view name);

// A name that is free in the table's schema, or that the index has already. It is the local name,
// or `table.name` if that is taken or `begins_with_table`.
std::string ChooseIndexName(const Snapshot& snapshot, const Table& table, const Index& index,
                            bool begins_with_table);

// The local name of an index that comes without one, from a dump or from release 0.2.0: `k` for
// `table.k` and for `k$16400`. The result points into `name`.
std::string_view ImpliedLocalName(const Table& table, std::string_view name);

}  // namespace helios::catalog
