#pragma once

#include "query/session/settings/settings.h"

namespace helios::compute {

// Whether the session is to look like PostgreSQL 18 where that differs from 15 (ADR 94).
inline bool IsVersion18(const Settings& settings) {
  return settings.Raw("postgresql_version") == "18";
}

}  // namespace helios::compute
