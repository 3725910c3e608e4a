#pragma once

#include <cstdint>

#include "common/types/bytea.h"
#include "common/types/datetime/style.h"

namespace helios {

class TimeZone;
class TypeLookup;

// The session's settings that decide how values read and print.
struct TextFormat {
  DateStyle date_style = DateStyle::kIso;
  DateOrder date_order = DateOrder::kMdy;
  IntervalStyle interval_style = IntervalStyle::kPostgres;
  const TimeZone* zone = nullptr;  // Null means UTC.
  ByteaOutput bytea_output = ByteaOutput::kHex;
  int32_t extra_float_digits = 1;
  // PostgreSQL's dialect at version 18, which takes some values that 15 refuses: '1_000'::int.
  bool is_version_18 = false;
  const TypeLookup* lookup = nullptr;
  int64_t now_us = 0;  // The transaction's start, microseconds since 2000-01-01 UTC.
};

}  // namespace helios
