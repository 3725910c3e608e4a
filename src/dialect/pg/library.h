#pragma once

#include "query/engine/system_library.h"

namespace helios::compute {

// The schemas pg_catalog and information_schema, and PostgreSQL's functions that ask the session.
const SystemLibrary& PostgreSqlLibrary();

}  // namespace helios::compute
