// Fields of the catalog that PostgreSQL's grammar has no clause for. They travel through pg_dump as
// options in WITH (...) and as settings of routines, which docs/formats/catalog.md lists.
#pragma once

#include <map>
#include <string>
#include <string_view>

#include "common/catalog/objects.h"
#include "common/catalog/routine.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

using Options = std::map<std::string, std::string>;

inline constexpr char kDefaultCollationOption[] = "default_collation";
// What stands behind MySQL's PARTITION BY (dialect/mysql/parser/partitioning.h).
inline constexpr char kLogicalPartitionsOption[] = "mysql_partitions";
// Writers of all dialects wait for range locks on such a table. It stays an option.
inline constexpr char kRangeLocksOption[] = "range_locks";
inline constexpr char kDisabledConstraintsOption[] = "disabled_constraints";

// With the fields that release 0.2.0 looks for among the options of a record.
Options RecordOptions(const Table& table);
Options RecordOptions(const Index& index);

// With all such fields, for pg_class.reloptions.
Options ShownOptions(const Table& table);
Options ShownOptions(const Snapshot& snapshot, const Index& index);

// Whether MoveOptionsToFields may find something.
bool HasFieldOptions(const Options& options);
// An option stays while its column or constraint is missing, because a dump adds that later.
void MoveOptionsToFields(Table* table);
void MoveOptionsToFields(Index* index);

// With the fields that travel as settings, for pg_proc.proconfig.
Options ShownSettings(const Routine& routine);
bool IsFieldSetting(std::string_view name);
void MoveSettingsToFields(Routine* routine);

}  // namespace helios::catalog
