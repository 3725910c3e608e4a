// Functions that the target would take, and that would fail there.
#pragma once

#include "tools/importer/internal/checks.h"
#include "tools/importer/internal/site.h"

namespace helios::importer {

// Notes each function of the source whose body names a function that `trial` lacks, where the
// schema is restored. Bodies are bound only when they run.
Status CheckCalledFunctions(Site& source, Site& trial, Findings& findings);

// Rows are copied with an empty search path, where checks and indexes find no function by its name
// alone.
Status CheckSearchPaths(Site& source, Findings& findings);

}  // namespace helios::importer
