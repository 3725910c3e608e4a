// What MySQL's SHOW and information_schema say of the catalog's objects, one text at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/types/type.h"

namespace helios::compute {

class SessionImpl;

// Nothing is SQL's NULL, also for an object that is not there, or an unknown name of a fact.
using Fact = std::optional<std::string>;

// "columns": their numbers as an array, in the order in which they are shown. "key parts": a count.
Result<Fact> TableFact(SessionImpl& session, Oid table, int32_t, std::string_view name);
// By the column's number.
Result<Fact> ColumnFact(SessionImpl& session, Oid table, int32_t number, std::string_view name);
// `place`: among the parts of all the table's keys, from 1.
Result<Fact> KeyFact(SessionImpl& session, Oid table, int32_t place, std::string_view name);
// `place`: of a parameter, from 1; 0: the routine itself, and its result.
Result<Fact> RoutineFact(SessionImpl& session, Oid routine, int32_t place, std::string_view name);

// "collation"
Result<Fact> SchemaFact(SessionImpl& session, Oid oid, int32_t, std::string_view name);

Result<Fact> RoleFact(SessionImpl& session, Oid oid, int32_t place, std::string_view name);

// Of the table's partitions from 1 on. "count": how many it has.
Result<Fact> PartitionFact(SessionImpl& session, Oid oid, int32_t place, std::string_view name);

}  // namespace helios::compute
