#pragma once

#include "common/expr/kernel/kernel.h"
#include "common/types/datetime/datetime.h"
#include "common/types/datetime/zone.h"

namespace helios::expr {

inline const TimeZone& ZoneOf(const FunctionCall& call) {
  const TimeZone* zone = call.context.text_format.zone;
  return zone == nullptr ? TimeZone::Utc() : *zone;
}

// clock_timestamp()
int64_t ClockNow(FunctionCall& call);

}  // namespace helios::expr
