#pragma once

#include "tools/importer/import.h"

namespace helios::importer::mysql {

// RunImport for a source of MySQL or MariaDB.
Status Migrate(const Order& order);

}  // namespace helios::importer::mysql
