// PostgreSQL cuts names to 63 bytes, and other dialects make longer ones. A text in PostgreSQL's
// dialect keeps its names whole if it uses one of those, so that psql and pg_dump reach all tables.
#pragma once

#include <string_view>

#include "common/catalog/snapshot.h"
#include "query/sql/dialect.h"

namespace helios::sql {

// The mode of PostgreSQL's dialect in which names are not cut.
inline constexpr Modes kLongNames = {1};

// Whether the text has a name of more than 63 bytes that something in the catalog has too.
bool UsesLongName(std::string_view text, const catalog::Snapshot& snapshot);

}  // namespace helios::sql
