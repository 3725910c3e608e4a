#pragma once

#include <string_view>

#include "common/base/status.h"
#include "query/session/settings/settings.h"

namespace helios::compute {

// Refuses values that a client of PostgreSQL may rely on and would not get here. The others that
// have no effect change how fast or how a statement runs, never what it does. `canonical` is the
// value as SHOW prints it. `groups` may be null: there are no tablespaces but pg_default.
Status CheckSupported(const SettingDefinition& definition, std::string_view canonical,
                      const hidb::DataGroups* groups);

}  // namespace helios::compute
