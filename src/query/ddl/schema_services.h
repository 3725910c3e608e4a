#pragma once

#include "query/session/schema_services.h"

namespace helios::compute {

// Those of this module, for all sessions.
const SchemaServices& OwnSchemaServices();

}  // namespace helios::compute
