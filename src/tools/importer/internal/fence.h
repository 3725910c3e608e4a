// Triggers that refuse all writes to tables for as long as the gate of write_gate.h is closed. The
// gate alone is a default, which some drivers lift in each transaction by BEGIN READ WRITE.
#pragma once

#include "tools/importer/internal/site.h"

namespace helios::importer {

// The schema of the triggers' function, and the name of each trigger.
inline constexpr const char* kFenceName = "heliosdb_fence";

// Waits for those who are writing. Once it returns, no client commits a change to a table.
Status RaiseFence(Site& site, int64_t deadline_us);
// Once writes are allowed, the triggers refuse nothing. This removes them, or fails if a table
// stays in use.
Status RemoveFence(Site& site);

}  // namespace helios::importer
