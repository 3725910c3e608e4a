#pragma once

#include "query/ddl/databases/extension_files.h"

namespace helios::compute {

// The extension earthdistance. It has a domain, so it is made by a script, which the server holds.
ExtensionFiles EarthDistanceExtension();

}  // namespace helios::compute
