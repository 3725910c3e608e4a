#pragma once

#include <optional>

#include "dialect/mysql/modes.h"
#include "query/sql/parser/normalize.h"

namespace helios::sql::mysql {

// As sql::Normalize, with `?` in the place of constants.
std::optional<NormalizedStatement> Normalize(std::string_view sql, Modes modes);

}  // namespace helios::sql::mysql
