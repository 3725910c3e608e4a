#pragma once

#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "query/exec/internal/write/table_writer.h"

namespace helios::exec {

// What TableWriter keeps true of exclusion constraints. All of it does nothing for an index without
// one. Rows that exclude each other share the values that are compared with =, so whoever adds or
// takes away a row first locks those, and under them its range.

// Locks what `is_wanted` says of the rows in `entries`.
Status LockExclusion(RowLocker* locker, const IndexEncoder& index,
                     const IndexEncoder::Entries& entries,
                     const std::function<bool(size_t)>& is_wanted);

// 23P01 when a stored row excludes this one; a deferrable constraint only notes it. Requires: it is
// locked, and has no entry yet.
Status CheckExclusion(QueryState& query, const plan::WriteTarget& target,
                      const plan::IndexTarget& index, const IndexEncoder::Entries& entries,
                      size_t row);

// The same for a deferrable constraint, later: the row with these parts has its entry, unless it
// has gone meanwhile.
Status CheckExclusionNow(QueryState& query, const plan::WriteTarget& target,
                         const plan::IndexTarget& index, const std::vector<Value>& parts);

// 23P01 when two stored rows exclude each other: of a new index that has all its entries.
Status CheckAllExclusions(QueryState& query, const plan::WriteTarget& target,
                          const plan::IndexTarget& index);

bool HasExclusion(const plan::WriteTarget& target);

}  // namespace helios::exec
