#pragma once

#include <optional>
#include <string_view>

#include "common/base/ids.h"
#include "common/catalog/type_lookup.h"
#include "common/types/datetime/zone.h"
#include "query/exec/trigger_runner.h"

namespace helios::compute {

// The triggers' functions that are built in: those of search_trigger.h and time_trigger.h, and
// suppress_redundant_updates_trigger, which stops updates that change nothing.

// By name, with pg_catalog in front or not; nothing: it is none of them.
std::optional<Oid> FindBuiltInTrigger(std::string_view schema, std::string_view name);
// Empty: it is none of them.
std::string_view BuiltInTriggerName(Oid function);

// The row to go on with. Errors are PostgreSQL's. `now_us`, `zone`: the time of the statement, as
// expr::EvalContext has it. Requires: the trigger has such a function.
Result<Value> FireBuiltInTrigger(const catalog::CatalogTypeLookup& lookup,
                                 const exec::TriggerCall& call, int64_t now_us,
                                 const TimeZone& zone);

}  // namespace helios::compute
