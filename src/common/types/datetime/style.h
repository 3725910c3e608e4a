#pragma once

#include <cstdint>

namespace helios {

// How dates and intervals read and print; the names are PostgreSQL's settings.
enum class DateStyle : uint8_t { kIso, kSql, kPostgres, kGerman };
enum class DateOrder : uint8_t { kYmd, kDmy, kMdy };
enum class IntervalStyle : uint8_t { kPostgres, kPostgresVerbose, kSqlStandard, kIso8601 };

}  // namespace helios
