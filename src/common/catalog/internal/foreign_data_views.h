#pragma once

#include <span>

#include "common/catalog/internal/information_schema.h"

namespace helios::catalog::internal {

// The views of information_schema about foreign tables and their servers.
std::span<const StandardView> ForeignDataViews();

}  // namespace helios::catalog::internal
