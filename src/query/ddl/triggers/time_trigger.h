#pragma once

#include <optional>
#include <string_view>

#include "common/base/ids.h"
#include "common/catalog/type_lookup.h"
#include "common/types/datetime/zone.h"
#include "query/exec/trigger_runner.h"

namespace helios::compute {

// The trigger's function update_time_trigger('column', …): columns that say when their row has last
// changed. It is HeliosDB's own, and what MySQL's ON UPDATE CURRENT_TIMESTAMP becomes.

// By name, with pg_catalog in front or not; nothing: it is another one.
std::optional<Oid> FindTimeTrigger(std::string_view schema, std::string_view name);
// Empty: it is another one.
std::string_view TimeTriggerName(Oid function);

// The row with the time of the statement in the columns that are named, unless the statement sets
// them itself or changes nothing. `now_us`: as expr::EvalContext has it.
Result<Value> FireTimeTrigger(const exec::TriggerCall& call, int64_t now_us, const TimeZone& zone);

}  // namespace helios::compute
